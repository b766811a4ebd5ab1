package io.outboxcdc.pipeline.postgres.table;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.Home;
import io.outboxcdc.sql.internal.task.store.OutboxStore;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.PARTITION;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.UPKEEP;

/** Finds stuck retention, which raises no error while the outbox grows. It skips the tables that the role cannot read. */
public record RetentionCheck(Connection connection, TableName outbox) {

    /**
     * Finds registered slots that block retention until an operator acts. It repeats conditions of {@code outbox_slots_behind},
     * which only the owner may call.
     */
    private static final String REGISTERED_SLOTS = """
            SELECT slot_name, CASE WHEN s.slot_type IS NULL THEN 'does not exist'
                WHEN s.database IS DISTINCT FROM current_database() THEN 'is not a logical slot of this database'
                WHEN s.wal_status = 'lost' THEN 'is lost'
                WHEN to_jsonb(r) ->> 'owes_events' = 'true' THEN 'has a replay pending' ELSE '' END
            FROM %s r LEFT JOIN pg_replication_slots s USING (slot_name) ORDER BY 1""";

    /** The time before which rows should have been removed. It allows for maintenance that runs only daily. */
    private static final String DEADLINE = "(SELECT now() - retention - interval '25 hours' FROM %2$s)";

    private static final String OVERDUE_PARTITION =
            "SELECT concat('partition ', partition_name, ' (' || kept_because || ')') FROM %1$s"
                    + " WHERE dropped_at IS NULL AND range_to < " + DEADLINE
                    + " AND NOT (sealed_at IS NOT NULL AND archived_at IS NULL AND (SELECT keep_sealed FROM %2$s)) ORDER BY range_to LIMIT 1";

    private static final String OVERDUE_ROW = "SELECT 'a row created at ' || created_at FROM %1$s WHERE created_at < "
            + DEADLINE + " ORDER BY created_at LIMIT 1";

    /** Whether the oldest row can be found cheaply. Without an index, that would scan the table. */
    private static final String OLDEST_ROW_IS_READABLE = """
            SELECT EXISTS (SELECT FROM pg_class c JOIN pg_attribute ON attrelid = c.oid AND attname = 'created_at'
                JOIN pg_index ON indrelid = c.oid AND indkey[0] = attnum AND indisvalid AND indpred IS NULL
                WHERE c.oid = to_regclass(?) AND relkind = 'r'
                    AND has_column_privilege(c.oid, attnum, 'SELECT') AND NOT row_security_active(c.oid))""";

    private record RegisteredSlot(String name, String problem) {}

    /** Returns the findings. It omits faults of {@code slot} and its shards, which have their own findings and alerts. */
    List<Problem> run(OutboxStore store, String slot) throws SQLException {
        if (!store.canRead(SLOT, UPKEEP)) {
            return List.of();
        }
        String registry = store.home().sql(SLOT);
        List<RegisteredSlot> registered = Sql.list(
                connection,
                REGISTERED_SLOTS.formatted(registry),
                row -> new RegisteredSlot(row.getString(1), row.getString(2)));
        if (registered.isEmpty() && new CatalogReader(connection).slot(slot).isPresent()) {
            return List.of(blocked(
                    "no slot is registered",
                    "SET outbox.slot_name = " + Sql.literal(slot) + ", then apply sql/50_grants.sql."));
        }
        List<String> own = Shard.of(slot).all().stream().map(Shard::slot).toList();
        List<Problem> blockers = registered.stream()
                .filter(other -> !other.problem.isEmpty() && !own.contains(other.name))
                .map(other -> blockedBy(other, registry))
                .toList();
        if (!blockers.isEmpty()) {
            return blockers;
        }
        Optional<Problem> unaudited = missingAudit(store.home());
        return unaudited.isPresent()
                ? List.of(unaudited.get())
                : oldestOverdue(store).stream().map(this::overdue).toList();
    }

    /** A finding if expired rows wait for an audit that is not running. */
    public Optional<Problem> missingAudit() throws SQLException {
        return missingAudit(OutboxStore.locate(connection, outbox));
    }

    private Optional<Problem> missingAudit(Home home) throws SQLException {
        String function = home.sql("lacks_audit") + "()";
        if (!Sql.isTrue(connection, "has_function_privilege(to_regprocedure(?), 'EXECUTE')", function)) {
            return Optional.empty();
        }
        return Sql.first(
                connection, "SELECT cause, fix FROM " + function, row -> blocked(row.getString(1), row.getString(2)));
    }

    private List<String> oldestOverdue(OutboxStore store) throws SQLException {
        if (Sql.isTrue(connection, OLDEST_ROW_IS_READABLE, outbox.sql())) {
            return Sql.texts(
                    connection, OVERDUE_ROW.formatted(outbox.sql(), store.home().sql(UPKEEP)));
        }
        return store.canRead(PARTITION)
                ? Sql.texts(
                        connection,
                        OVERDUE_PARTITION.formatted(
                                store.home().sql(PARTITION), store.home().sql(UPKEEP)))
                : List.of();
    }

    private Problem blockedBy(RegisteredSlot slot, String registry) {
        return blocked(
                "the registered slot " + slot.name + " " + slot.problem,
                "If a connector of this database needs that slot, follow docs/how-to/recover-and-fail-over.md#recover-a-slot. If it is retired, or this"
                        + " database is a copy: DELETE FROM " + registry + " WHERE slot_name = "
                        + Sql.literal(slot.name) + ";");
    }

    private Problem blocked(String cause, String fix) {
        return Problem.warning(
                "RETENTION_BLOCKED",
                "table " + outbox.unquoted(),
                "retention removes nothing from " + outbox.unquoted() + ", because " + cause,
                fix);
    }

    private Problem overdue(String oldest) {
        return Problem.warning(
                "RETENTION_OVERDUE",
                "table " + outbox.unquoted(),
                "table " + outbox.unquoted() + " still has " + oldest + ", which expired over a day ago",
                "Run outboxctl maintain for this outbox, which removes it or prints the reason."
                        + " Then schedule maintenance; see docs/how-to/maintain.md#retention.");
    }
}
