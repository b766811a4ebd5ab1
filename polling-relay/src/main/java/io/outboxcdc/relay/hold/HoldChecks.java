package io.outboxcdc.relay.hold;

import io.outboxcdc.relay.database.OutboxLayout;
import io.outboxcdc.relay.database.Statements;
import io.outboxcdc.sql.internal.task.store.Home;

import java.sql.SQLException;
import java.util.Optional;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.HELD;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.WAITING;

/** Refuses to publish where that would strand held events, or let later ones overtake them. */
public final class HoldChecks {

    private static final String REMAIN = "HOLDS_REMAIN: aggregates are still held."
            + " Set router.on.invalid.event=hold until their dead letters are redriven or discarded.";

    private HoldChecks() {}

    /** Returns the reason why this instance must not start, if there is one. */
    public static Optional<String> atStart(Statements sql, OutboxLayout layout, boolean holding) throws SQLException {
        if (holding && !sql.probe(HELD).allows("INSERT")) {
            return Optional.of(
                    "HOLD_TABLES_MISSING: router.on.invalid.event=hold, the default, needs "
                            + Home.own(sql.table()).name(HELD)
                            + " and privileges on it. Run outboxctl schema apply, or apply sql/55_holds.sql and then"
                            + " sql/65_polling.sql. To let later events overtake a dead letter, set router.on.invalid.event=dead-letter.");
        }
        if (!sql.probe(HELD).isReadable()) {
            return Optional.empty();
        }
        if (!layout.takenOver()
                && sql.exists("SELECT FROM {outbox_held} WHERE slot_name <> '' AND removed_step IS NULL")) {
            return Optional.of("HOLDS_REMAIN: a connector still holds aggregates in "
                    + Home.own(sql.table()).name(WAITING)
                    + ", and the relay cannot release them. Run that connector until their dead letters are resolved.");
        }
        return !holding && sql.exists(HoldSql.ANY) ? Optional.of(REMAIN) : Optional.empty();
    }

    /**
     * Fails if the shard has held events. An instance without {@code hold} can acquire a shard from one that uses it.
     */
    public static void requireNone(Statements sql, int shards, int shard) throws SQLException {
        if (sql.probe(HELD).isReadable() && sql.exists(HoldSql.ANY_OF_SHARD, shards, shard)) {
            throw new SQLException(REMAIN);
        }
    }
}
