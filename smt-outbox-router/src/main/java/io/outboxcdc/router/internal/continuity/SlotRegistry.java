package io.outboxcdc.router.internal.continuity;

import io.debezium.relational.TableId;
import io.outboxcdc.router.internal.continuity.ServerFacts.Registration;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** The {@code <outbox>_slot} tables of the captured outboxes. A team's own table has none, and older scripts lack some columns. */
record SlotRegistry(List<Names> outboxes) {

    /** Quoted and qualified. */
    record Names(String slots, String log, String keepEvents) {}

    /** Only what the outbox's owner owns: the connector's role must not run another role's code. */
    private static final String FIND = """
            SELECT nspname, o.relname, format('%I.%I', nspname, r.relname), format('%I.%I', nspname, l.relname),
                (SELECT format('%I.%I', nspname, proname) FROM pg_proc
                 WHERE (pronamespace, proname, proowner) = (n.oid, (o.relname || '_keep_events')::name, o.relowner) LIMIT 1),
                EXISTS (SELECT FROM pg_publication_rel JOIN pg_publication p ON p.oid = prpubid WHERE prrelid = o.oid AND pubname = ?)
            FROM pg_class r
            JOIN pg_namespace n ON n.oid = r.relnamespace
            JOIN pg_attribute ON attrelid = r.oid AND attname = 'registered_lsn'
            JOIN pg_class o ON (o.relnamespace, o.relname, o.relowner) = (n.oid, left(r.relname, -5)::name, r.relowner)
            JOIN pg_class l ON (l.relnamespace, l.relname, l.relowner) = (n.oid, (r.relname || '_log')::name, r.relowner)
            WHERE right(r.relname, 5) = '_slot' AND has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(r.oid, 'SELECT')
            ORDER BY 3""";

    private static final String READ = """
            SELECT registered_lsn - '0/0', (j ->> 'owes_events')::boolean,
                CASE WHEN (j ->> 'delivered_at')::timestamptz > registered_at THEN (j ->> 'delivered_lsn')::pg_lsn - '0/0' END,
                (SELECT has_column_privilege(attrelid, attnum, 'UPDATE') FROM pg_attribute
                 WHERE attrelid = r.tableoid AND attname = 'delivered_lsn')
            FROM %s r, to_jsonb(r) j WHERE slot_name = ?""";

    private static final String MOVED_ON_PURPOSE = """
            SELECT FROM %s r JOIN %s l USING (slot_name) JOIN pg_replication_slots s USING (slot_name)
            WHERE slot_name = ? AND logged_at > greatest(registered_at, delivered_at)
              AND (action = 'recreate' OR action = 'advance' AND to_lsn >= confirmed_flush_lsn)""";

    static SlotRegistry find(Session session, StreamSettings settings) throws SQLException {
        List<Optional<Names>> found = session.list(
                FIND,
                row -> row.getBoolean(6)
                                || settings.captures().test(new TableId(null, row.getString(1), row.getString(2)))
                        ? Optional.of(
                                new Names(row.getString(3), row.getString(4), Objects.toString(row.getString(5), "")))
                        : Optional.empty(),
                settings.publication());
        return new SlotRegistry(found.stream().flatMap(Optional::stream).toList());
    }

    Optional<Registration> read(Session session, String slot) throws SQLException {
        List<Registration> all = new ArrayList<>();
        for (Names names : outboxes) {
            boolean moved = session.ifAllowed(MOVED_ON_PURPOSE.formatted(names.slots(), names.log()), row -> true, slot)
                    .isPresent();
            boolean neverDecoded = session.ifAllowed(
                            "SELECT total_txns = 0 FROM pg_stat_replication_slots WHERE slot_name = ?",
                            row -> row.getBoolean(1),
                            slot)
                    .orElse(true);
            all.addAll(session.list(
                    READ.formatted(names.slots()),
                    row -> new Registration(
                            row.getLong(1), row.getLong(3), row.getBoolean(4), row.getBoolean(2), moved, neverDecoded),
                    slot));
        }
        return all.stream().min(Comparator.comparingLong(Registration::at));
    }

    /** Keeps the evidence in the database, where it survives a deleted offset and is rewound by a restore. */
    void recordDelivered(Session session, String slot, long position) throws SQLException {
        for (Names names : outboxes) {
            write(
                    session,
                    "UPDATE " + names.slots() + " SET delivered_lsn = ?::pg_lsn, delivered_at = clock_timestamp()"
                            + " WHERE slot_name = ? RETURNING 1",
                    Continuity.text(position),
                    slot);
        }
    }

    /** Suspends retention until the slot is recovered. */
    void markReplayPending(Session session, String slot, long registeredAt) throws SQLException {
        for (Names names : outboxes) {
            if (!names.keepEvents().isEmpty()) {
                write(
                        session,
                        "SELECT " + names.keepEvents() + "(?::name, ?::pg_lsn, NULL::pg_lsn)",
                        slot,
                        Continuity.text(registeredAt));
            }
        }
    }

    /** Delivery must not wait for a synchronous standby or a lock, or depend on a writable server. */
    private static void write(Session session, String sql, Object... parameters) throws SQLException {
        session.one(
                "SELECT set_config('synchronous_commit', 'local', false), set_config('lock_timeout', '2s', false)",
                row -> true);
        session.ifAllowed(sql, row -> true, parameters);
    }
}
