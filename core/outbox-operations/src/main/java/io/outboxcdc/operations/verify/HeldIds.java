package io.outboxcdc.operations.verify;

import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.internal.read.HoldTables;
import io.outboxcdc.operations.table.MappedTable;
import io.outboxcdc.operations.topic.EventId;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;

/** The events that wait after a dead letter. The slot has passed them, yet they are pending and not lost. */
final class HeldIds {

    /** The ids as sorted digests, because there can be millions. */
    private long[] digests = new long[0];

    /**
     * Reads the ids of the held events. Call it after the slot has confirmed the rows and before the topics are read, so that an
     * event released meanwhile is found either here or in Kafka.
     */
    void read(Connection connection, List<MappedTable> tables, VerifyOptions options) throws SQLException {
        HoldTables holds = HoldTables.of(
                connection,
                tables.stream().map(MappedTable::id).toList()::contains,
                options.tables().pipeline().holdsAggregates());
        if (holds.isEmpty()) {
            return;
        }
        LongStream.Builder found = LongStream.builder();
        // The driver streams rows only inside a transaction.
        connection.setAutoCommit(false);
        Sql.forEach(
                connection,
                "SELECT event_id FROM " + holds.waiting(options.slots()) + " AS waiting WHERE reason IS NULL",
                row -> found.add(digest(row.getString(1))));
        connection.setAutoCommit(true);
        digests = found.build().sorted().toArray();
    }

    boolean contains(String id) {
        return digests.length > 0 && Arrays.binarySearch(digests, digest(id)) >= 0;
    }

    private static long digest(String id) {
        UUID digest = UUID.nameUUIDFromBytes(
                EventId.parse(id).map(UUID::toString).orElse(id).getBytes(StandardCharsets.UTF_8));
        return digest.getMostSignificantBits() ^ digest.getLeastSignificantBits();
    }
}
