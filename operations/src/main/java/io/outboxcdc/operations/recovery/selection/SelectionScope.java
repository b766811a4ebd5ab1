package io.outboxcdc.operations.recovery.selection;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.operations.replay.RowOrder;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.postgres.catalog.ShardPublication;
import io.outboxcdc.pipeline.postgres.catalog.ShardReader;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The rows that a selection considers, and the session that holds its temporary tables.
 *
 * @param since the earliest write or commit time of a row
 * @param oldestOpen the oldest transaction that was open when the old slot was read; its events and later ones are always considered
 */
public record SelectionScope(
        Connection connection,
        String slot,
        OutboxTables outbox,
        List<MappedTable> tables,
        Optional<Instant> since,
        long oldestOpen) {
    /** A transaction id that seems to be in the future has wrapped around, and is excluded as very old. */
    private static final String SINCE =
            " AND (%s OR age(event.xmin) >= 0 AND pg_current_xact_id()::text::bigint - age(event.xmin) >= %s)";

    public static SelectionScope of(
            Connection connection, String slot, OutboxTables outbox, Optional<Instant> since, long oldestOpen)
            throws SQLException {
        return new SelectionScope(connection, slot, outbox, outbox.selected(connection), since, oldestOpen);
    }

    /** The condition for the considered rows. The row of another shard would be delivered twice. */
    String includes(RowOrder order) {
        return Shard.of(slot).filter() + " AND " + order.table().published()
                + since.map(time -> SINCE.formatted(order.since(time), oldestOpen))
                        .orElse("");
    }

    /** The replayed rows must reach this slot, and no other shard. */
    void requireOwnRows() throws SQLException {
        Shard shard = Shard.of(slot);
        List<ShardPublication> all = new ShardReader(connection).publications(slot);
        boolean delivers = all.stream()
                .anyMatch(found -> found.shard().equals(shard)
                        && found.phase() == ShardPublication.Phase.OPEN
                        && tables.stream()
                                .allMatch(table -> found.filter(table.id())
                                        .map(shard.filter()::equals)
                                        .orElse(true)));
        if (!all.isEmpty() && !delivers) {
            throw new SQLException(
                    "publication " + slot
                            + " would not deliver a replay: it is not a current shard, or has the wrong row filter. Run outboxctl doctor.");
        }
    }
}
