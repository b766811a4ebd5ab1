package io.outboxcdc.router.internal.connector.continuity;

import io.debezium.relational.TableId;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.SlotRow;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** The {@code <outbox>_slot} tables of the captured outboxes. A team's own table has none, and older scripts lack some columns. */
record RegistryTables(List<Names> outboxes) {

    /** The names as text are quoted and qualified. {@code log} is empty if the role cannot read it, and {@code writable} lists the columns that it may update. */
    record Names(TableId table, String slots, Optional<String> log, String keepEvents, List<String> writable) {}

    /**
     * Finds the registry's objects. They must belong to the outbox's owner, because the connector's role must not run another
     * role's code.
     */
    private static final String FIND = """
            SELECT nspname, o.relname, format('%I.%I', nspname, r.relname),
                CASE WHEN has_any_column_privilege(l.oid, 'SELECT') THEN format('%I.%I', nspname, l.relname) END,
                (SELECT format('%I.%I', nspname, proname) FROM pg_proc
                 WHERE (pronamespace, proname, proowner) = (n.oid, (o.relname || '_keep_events')::name, o.relowner) LIMIT 1),
                EXISTS (SELECT FROM pg_publication_rel JOIN pg_publication p ON p.oid = prpubid WHERE prrelid = o.oid AND pubname = ?),
                ARRAY(SELECT a.attname::text FROM pg_attribute a WHERE a.attrelid = r.oid AND has_column_privilege(r.oid, a.attnum, 'UPDATE'))
            FROM pg_class r
            JOIN pg_namespace n ON n.oid = r.relnamespace
            JOIN pg_attribute ON attrelid = r.oid AND attname = 'registered_lsn'
            JOIN pg_class o ON (o.relnamespace, o.relname, o.relowner) = (n.oid, left(r.relname, -5)::name, r.relowner)
            JOIN pg_class l ON (l.relnamespace, l.relname, l.relowner) = (n.oid, (r.relname || '_log')::name, r.relowner)
            WHERE right(r.relname, 5) = '_slot' AND has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(r.oid, 'SELECT')
            ORDER BY 3""";

    private static final String DELIVERED =
            "UPDATE %s SET delivered_lsn = ?::pg_lsn, delivered_at = clock_timestamp() WHERE slot_name = ?";

    /**
     * Writes the receipt. After its first write, a stream replaces only its own receipt: a frozen task can wake after its
     * successor, or after a recovery.
     */
    private static final String RECEIPT = """
            UPDATE %s SET delivered_lsn = ?::pg_lsn, delivered_at = clock_timestamp(), receipt = mine FROM (SELECT ?::jsonb) given (mine)
            WHERE slot_name = ? AND (? OR receipt -> 'stream' = mine -> 'stream' AND receipt -> 'loss' IS NULL AND delivered_at > registered_at)""";

    private static final String LOSS =
            "UPDATE %s SET receipt = receipt || ?::jsonb WHERE slot_name = ? AND registered_lsn = ?::pg_lsn";

    private static final String AWAITS_LIST =
            "SELECT FROM %s r WHERE slot_name = ? AND (to_jsonb(r) ->> 'listed_at')::timestamptz = registered_at";

    static RegistryTables find(Session session, StreamSettings settings) throws SQLException {
        List<Optional<Names>> found = session.list(
                FIND,
                row -> row.getBoolean(6)
                                || settings.captures().test(new TableId(null, row.getString(1), row.getString(2)))
                        ? Optional.of(new Names(
                                new TableId(null, row.getString(1), row.getString(2)),
                                row.getString(3),
                                Optional.ofNullable(row.getString(4)),
                                Objects.toString(row.getString(5), ""),
                                List.of((String[]) row.getArray(7).getArray())))
                        : Optional.empty(),
                settings.publication());
        return new RegistryTables(found.stream().flatMap(Optional::stream).toList());
    }

    Optional<SlotRow> read(Session session, String slot) throws SQLException {
        List<SlotRow> all = new ArrayList<>();
        for (Names names : outboxes) {
            SlotRow.read(session.jdbc(), names.slots(), names.log(), slot).ifPresent(all::add);
        }
        return all.stream().min(Comparator.comparingLong(SlotRow::registered));
    }

    /** Whether a recovery has listed events that precede the slot, and no task has finished publishing them. */
    boolean awaitsList(Session session, String slot) throws SQLException {
        for (Names names : outboxes) {
            if (!session.list(AWAITS_LIST.formatted(names.slots()), row -> true, slot)
                    .isEmpty()) {
                return true;
            }
        }
        return false;
    }

    boolean isRecordable() {
        return outboxes.stream().anyMatch(names -> names.writable().contains("delivered_lsn"));
    }

    boolean takesReceipts() {
        return outboxes.stream().anyMatch(names -> names.writable().contains("receipt"));
    }

    /** Records the delivered position in the database, where it survives a deleted offset and is rewound by a restore. */
    void recordDelivered(Session session, String slot, long position, String receipt, boolean first)
            throws SQLException {
        prepareWrite(session);
        for (Names names : outboxes) {
            if (names.writable().contains("receipt")) {
                session.execute(RECEIPT.formatted(names.slots()), new Lsn(position).toString(), receipt, slot, first);
            } else if (names.writable().contains("delivered_lsn")) {
                session.execute(DELIVERED.formatted(names.slots()), new Lsn(position).toString(), slot);
            }
        }
    }

    /**
     * Records Kafka's data loss in the receipt, so that later tasks fail too until it is disproved or the slot is recovered. New
     * records could hide the loss from those tasks' own checks.
     */
    void recordLoss(Session session, String slot, SlotRow registration, String lossJson) throws SQLException {
        prepareWrite(session);
        for (Names names : outboxes) {
            if (names.writable().contains("receipt")) {
                session.execute(
                        LOSS.formatted(names.slots()), lossJson, slot, new Lsn(registration.registered()).toString());
            }
        }
    }

    /** Suspends retention until the slot is recovered. */
    void markReplayPending(Session session, String slot, SlotRow registration) throws SQLException {
        prepareWrite(session);
        for (Names names : outboxes) {
            if (!names.keepEvents().isEmpty()) {
                String sql = "SELECT " + names.keepEvents() + "(?::name, ?::pg_lsn, NULL::pg_lsn)";
                session.ifAllowed(sql, row -> true, slot, new Lsn(registration.registered()).toString());
            }
        }
    }

    /**
     * Prepares the session for a write. Delivery must not wait for a synchronous standby or a lock. A CDC role is often read-only
     * by default.
     */
    private static void prepareWrite(Session session) throws SQLException {
        session.execute("""
                SELECT set_config('synchronous_commit', 'local', false), set_config('lock_timeout', '2s', false),
                    set_config('default_transaction_read_only', 'off', false)""");
    }
}
