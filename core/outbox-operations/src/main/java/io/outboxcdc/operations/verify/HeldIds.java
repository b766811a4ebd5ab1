package io.outboxcdc.operations.verify;

import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.internal.read.HoldTables;
import io.outboxcdc.client.ledger.Finding;
import io.outboxcdc.client.ledger.Finding.Kind;
import io.outboxcdc.client.ledger.Tally;
import io.outboxcdc.operations.table.MappedTable;
import io.outboxcdc.operations.topic.EventId;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.LongStream;

/** The events that wait after a dead letter. The slot has passed them, yet they are pending and not lost. */
final class HeldIds {

    /** The ids as sorted digests, because there can be millions. */
    private long[] digests = new long[0];

    private long seemingLost;
    private long seemingRemoved;
    private long matched;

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

    Finding corrected(Finding finding, String id) {
        Kind kind = finding.kind();
        if ((kind != Kind.LOST && kind != Kind.NOT_RETAINED && kind != Kind.ON_THE_WAY) || !contains(id)) {
            return finding;
        }
        matched++;
        seemingLost += kind == Kind.LOST ? 1 : 0;
        seemingRemoved += kind == Kind.NOT_RETAINED ? 1 : 0;
        return new Finding(Kind.ON_THE_WAY, finding.id(), finding.at(), finding.times());
    }

    /** A copy of the tally in which held events count as pending, instead of lost or expired. */
    Tally corrected(Tally tally) {
        Map<Kind, Long> found = new HashMap<>(tally.found());
        found.merge(Kind.LOST, -seemingLost, Long::sum);
        found.merge(Kind.NOT_RETAINED, -seemingRemoved, Long::sum);
        found.merge(Kind.ON_THE_WAY, seemingLost + seemingRemoved, Long::sum);
        return new Tally(
                tally.committed(),
                found,
                tally.sentAgain(),
                tally.withoutSequence(),
                tally.tied(),
                tally.ordered(),
                tally.spreadAggregates());
    }

    /** How many of the compared events are held. */
    long matched() {
        return matched;
    }

    private static long digest(String id) {
        UUID digest = UUID.nameUUIDFromBytes(
                EventId.parse(id).map(UUID::toString).orElse(id).getBytes(StandardCharsets.UTF_8));
        return digest.getMostSignificantBits() ^ digest.getLeastSignificantBits();
    }
}
