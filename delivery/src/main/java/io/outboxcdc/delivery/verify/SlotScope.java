package io.outboxcdc.delivery.verify;

import io.outboxcdc.delivery.verify.OutboxDatabase.RowsRead;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.operation.ProgressLog;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.ShardReader;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The slots that deliver the compared rows.
 *
 * @param awaited the slots to wait for
 * @param lostShards lost or missing slots, which must not make the pending rows of other shards look lost
 */
record SlotScope(List<String> awaited, List<String> lostShards) {

    static SlotScope read(Connection connection, VerifyOptions options, RowsRead rows) throws SQLException {
        ShardReader reader = new ShardReader(connection);
        List<String> slots = new ArrayList<>();
        for (String slot : reader.slots(options.slots())) {
            if (isRelevant(connection, Shard.of(slot), options, rows)) {
                slots.add(slot);
            }
        }
        if (slots.stream().map(Shard::of).noneMatch(Shard::isPartial)) {
            return new SlotScope(slots, List.of());
        }
        List<String> lost = reader.lostSlots(options.slots()).stream()
                .filter(slots::contains)
                .toList();
        return new SlotScope(slots.stream().filter(slot -> !lost.contains(slot)).toList(), lost);
    }

    DeliveryState await(Connection connection, RowsRead rows, Duration atMost, ProgressLog progress)
            throws SQLException, InterruptedException {
        DeliveryState state = DeliveryState.await(connection, awaited, rows, atMost, progress);
        return state == DeliveryState.CONFIRMED
                ? DeliveryState.await(connection, lostShards, rows, atMost, progress)
                : state;
    }

    /** Whether the comparison must wait for this shard. A search for one event depends only on that event's shard. */
    private static boolean isRelevant(Connection connection, Shard shard, VerifyOptions options, RowsRead rows)
            throws SQLException {
        if (!shard.isPartial() || options.eventId().isEmpty() || rows.rows() == 0) {
            return true;
        }
        List<String> id = List.of(options.eventId().get());
        return Sql.isTrue(
                connection,
                rows.tables().stream()
                        .map(table -> "EXISTS (SELECT FROM " + table.name() + " WHERE " + table.idIn(id) + " AND "
                                + shard.filter() + ")")
                        .collect(Collectors.joining(" OR ")));
    }
}
