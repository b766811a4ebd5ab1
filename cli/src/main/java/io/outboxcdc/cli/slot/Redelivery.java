package io.outboxcdc.cli.slot;

import io.outboxcdc.cli.verify.Arrivals;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;

/**
 * Sends events of the outbox again, in their order, through a slot that was made anew. Writers wait meanwhile and are not
 * refused, so what they commit comes after what is sent again. The login has to be a member of {@code outbox_owner} with
 * REPLICATION, or a superuser. Not thread-safe.
 */
public final class Redelivery {

    /**
     * That in which the events of the table {@code again} are sent. The number of the command (cmin) only decides among equal times: a DELETE
     * that is rolled back overwrites it, and a function that an INSERT calls writes first with a higher one. The place in the table is the
     * last resort: a later row can lie before an earlier one, in a gap.
     */
    static final String ORDER = "committed, written, nth, place";

    private static final String LOCK_NOT_AVAILABLE = "55P03";
    private static final int TRIES = 12;

    /**
     * The commit's time where the server keeps it, else {@code created_at}: when the row was written. A row that is older than its
     * table comes from a dump, whose tables are filled in any order. Nobody alters the table's system columns, so they are as old as it.
     */
    private static final String COMMITTED = """
            CASE WHEN NOT current_setting('track_commit_timestamp')::bool THEN created_at
                WHEN created_at < (SELECT pg_xact_commit_timestamp(a.xmin) FROM pg_attribute AS a
                    WHERE a.attrelid = event.tableoid AND a.attnum = -1) THEN created_at
                ELSE coalesce(pg_xact_commit_timestamp(event.xmin), created_at) END""";

    /**
     * What began before and was committed since then belongs to it; only a server that keeps commit times can tell. So does what was
     * not committed when the former slot was looked at, whatever time is given. A number that lies ahead is two thousand million old.
     */
    private static final String SINCE = " WHERE (greatest(created_at, " + COMMITTED + ") >= ?"
            + " OR age(event.xmin) >= 0 AND pg_current_xact_id()::text::bigint - age(event.xmin) >= ?)";

    /**
     * The rules of the outbox may have been made stricter since an event was written. All are tried at once, and one by one only where
     * one is refused.
     */
    private static final String TRY = """
            DO $$
            DECLARE
                event record;
            BEGIN
                INSERT INTO trial (%1$s) SELECT %1$s FROM again;
            EXCEPTION WHEN check_violation OR not_null_violation THEN
                FOR event IN SELECT * FROM again LOOP
                    BEGIN
                        INSERT INTO trial (%1$s) VALUES (%2$s);
                    EXCEPTION WHEN check_violation OR not_null_violation THEN
                        INSERT INTO refused VALUES (event.id::text, SQLERRM, event.from_relid, event.place);
                    END;
                END LOOP;
            END
            $$""";

    /**
     * What is sent again shares one commit, so {@code created_at} has to tell its order the next time: no event keeps a time before that of an
     * earlier one of its aggregate. One that lies ahead is not handed on, since upkeep would keep all rows that have it.
     */
    private static final String KEEP_TIMES_IN_ORDER = """
            UPDATE again SET created_at = earlier.latest
            FROM (SELECT ctid AS at, max(created_at) FILTER (WHERE created_at <= statement_timestamp())
                    OVER (PARTITION BY aggregate_type, aggregate_id ORDER BY %s) AS latest FROM again) AS earlier
            WHERE again.ctid = earlier.at AND again.created_at < earlier.latest""".formatted(ORDER);

    /**
     * A partitioned outbox takes an id twice, as from a writer's retry, but not with one time. Those behind the repeat move with it, and keep
     * their place.
     */
    private static final String KEEP_KEYS_APART = """
            UPDATE again SET created_at = again.created_at + moved.steps * interval '1 microsecond'
            FROM (SELECT at, count(*) FILTER (WHERE repeats) OVER (PARTITION BY created_at ORDER BY %1$s) AS steps
                FROM (SELECT ctid AS at, created_at, %1$s,
                    row_number() OVER (PARTITION BY id, created_at ORDER BY %1$s) > 1 AS repeats FROM again) AS event) AS moved
            WHERE again.ctid = moved.at AND moved.steps > 0""".formatted(ORDER);

    /** The row is moved, never copied: a copy could not be told from a writer's retry the next time. */
    private static final String TAKE_OUT =
            "DELETE FROM %s AS event USING again WHERE event.id = again.id AND event.tableoid = again.from_relid AND event.ctid = again.place";

    /** One statement for each event, so that their numbers tell the order among equal times. */
    private static final String WRITE = """
            DO $$
            DECLARE
                event record;
            BEGIN
                FOR event IN SELECT * FROM again ORDER BY %s LOOP
                    INSERT INTO public.outbox (%s) VALUES (%s);
                END LOOP;
            END
            $$""";

    private static final String COLUMNS = """
            SELECT string_agg(quote_ident(attname), ', ' ORDER BY attnum) AS names,
                string_agg('event.' || quote_ident(attname), ', ' ORDER BY attnum) AS of_event
            FROM (%s) AS writable
            """.formatted(EventTable.WRITABLE_COLUMNS);

    private final Connection connection;
    private final String slot;
    private final long oldestOpen;
    private boolean leavesOutArrived;

    /**
     * For the slot {@code slot}, over a connection in auto-commit mode.
     *
     * @param oldestOpen the first transaction that had not ended when the former slot was looked at; its events and those of later ones
     *     are always sent
     */
    public Redelivery(Connection connection, String slot, long oldestOpen) {
        this.connection = connection;
        this.slot = slot;
        this.oldestOpen = oldestOpen;
    }

    /** An event that the outbox does not take any more, and the rule that refuses it. */
    public record Refusal(String id, String reason) {}

    /**
     * What would be sent again.
     *
     * @param events how many; those that are refused are not among them
     * @param repeats how many of them are known to be in Kafka, and follow a missing one of their aggregate
     * @param byCommit whether in the order of their commits; else, since the server does not keep these, in that of
     *     {@code created_at}
     */
    public record Rehearsal(long events, long repeats, List<Refusal> refused, boolean byCommit) {}

    /**
     * Looks what has arrived in Kafka since then, and leaves that out from now on. Once, and while the connector is stopped: what it
     * delivers later is sent again.
     *
     * @return the event topics that were read
     */
    public List<String> leaveOut(Arrivals arrivals, Instant since) throws SQLException, InterruptedException {
        List<String> topics = ArrivedIds.load(connection, arrivals, since);
        leavesOutArrived = true;
        return topics;
    }

    /** Finds out what {@link #perform} would send, and sends nothing. */
    public Rehearsal rehearse(Instant since) throws SQLException {
        connection.setAutoCommit(false);
        try {
            gather(EventTable.all(connection), since);
            List<Refusal> refused = new ArrayList<>();
            try (Statement query = connection.createStatement();
                    ResultSet row = query.executeQuery("SELECT id, reason FROM refused ORDER BY id")) {
                while (row.next()) {
                    refused.add(new Refusal(row.getString(1), row.getString(2)));
                }
            }
            return new Rehearsal(
                    gathered(), leavesOutArrived ? ArrivedIds.repeats(connection) : 0, refused, keepsCommitTimes());
        } finally {
            connection.rollback();
            connection.setAutoCommit(true);
        }
    }

    /**
     * Sends them again, but for those that are refused, and registers the slot for upkeep, all or nothing.
     *
     * @param other a second connection to the database, in auto-commit mode
     * @return how many events there were
     */
    public long perform(Instant since, String publication, Connection other) throws SQLException {
        connection.setAutoCommit(false);
        try {
            lockOutbox();
            // All events so far are committed now, and are sent again: the slot begins behind them.
            advanceToEnd(other);
            long events = write(since);
            register(publication);
            connection.commit();
            return events;
        } finally {
            connection.rollback();
            connection.setAutoCommit(true);
        }
    }

    /** In short tries: while one waits for a long transaction, all writers wait behind it. */
    private void lockOutbox() throws SQLException {
        for (int attempt = 1; ; attempt++) {
            try {
                execute(connection, "SET LOCAL lock_timeout = '5s'");
                execute(connection, "LOCK TABLE public.outbox IN SHARE ROW EXCLUSIVE MODE");
                return;
            } catch (SQLException e) {
                connection.rollback();
                if (attempt == TRIES || !LOCK_NOT_AVAILABLE.equals(e.getSQLState())) {
                    throw e;
                }
            }
        }
    }

    private void advanceToEnd(Connection other) throws SQLException {
        // Its commit takes to disk what was committed before without waiting for that.
        execute(
                other,
                "SELECT pg_logical_emit_message(true, '" + SlotDatabase.LOG_PREFIX + "', 'events are sent again')");
        try (PreparedStatement advance =
                other.prepareStatement("SELECT pg_replication_slot_advance(?, pg_current_wal_flush_lsn())")) {
            advance.setString(1, slot);
            advance.execute();
        }
    }

    private long write(Instant since) throws SQLException {
        List<EventTable> tables = EventTable.all(connection);
        Columns columns = gather(tables, since);
        for (EventTable table : tables) {
            execute(connection, TAKE_OUT.formatted(table.name()));
        }
        execute(connection, KEEP_TIMES_IN_ORDER);
        execute(connection, KEEP_KEYS_APART);
        execute(connection, WRITE.formatted(ORDER, columns.names(), columns.ofEvent()));
        return gathered();
    }

    private boolean keepsCommitTimes() throws SQLException {
        try (Statement query = connection.createStatement();
                ResultSet row = query.executeQuery("SHOW track_commit_timestamp")) {
            row.next();
            return row.getString(1).equals("on");
        }
    }

    private long gathered() throws SQLException {
        try (Statement query = connection.createStatement();
                ResultSet row = query.executeQuery("SELECT count(*) FROM again")) {
            row.next();
            return row.getLong(1);
        }
    }

    private record Columns(String names, String ofEvent) {}

    /** Into a table of the transaction, with the refused ones in another. */
    private Columns gather(List<EventTable> tables, Instant since) throws SQLException {
        String names;
        String ofEvent;
        try (PreparedStatement query = connection.prepareStatement(COLUMNS);
                ResultSet row = query.executeQuery()) {
            row.next();
            names = row.getString("names");
            ofEvent = row.getString("of_event");
        }
        execute(
                connection,
                "CREATE TEMPORARY TABLE again ON COMMIT DROP AS SELECT " + names
                        + ", created_at AS committed, created_at AS written, 0::bigint AS nth, ctid AS place, tableoid AS from_relid"
                        + " FROM public.outbox WITH NO DATA");
        for (EventTable table : tables) {
            copy(table, since);
        }
        if (leavesOutArrived) {
            ArrivedIds.leaveOut(connection, tables);
        }
        execute(
                connection,
                "CREATE TEMPORARY TABLE trial (LIKE public.outbox INCLUDING CONSTRAINTS INCLUDING DEFAULTS"
                        + " INCLUDING IDENTITY INCLUDING GENERATED) ON COMMIT DROP");
        execute(
                connection,
                "CREATE TEMPORARY TABLE refused (id text, reason text, from_relid oid, place tid) ON COMMIT DROP");
        execute(connection, TRY.formatted(names, ofEvent));
        execute(connection, "DELETE FROM again WHERE (from_relid, place) IN (SELECT from_relid, place FROM refused)");
        return new Columns(names, ofEvent);
    }

    private void copy(EventTable table, Instant since) throws SQLException {
        try (PreparedStatement copy = connection.prepareStatement("INSERT INTO again SELECT " + table.values() + ", "
                + COMMITTED + ", created_at, cmin::text::bigint, ctid, tableoid FROM " + table.name() + " AS event"
                + SINCE)) {
            copy.setObject(1, at(since));
            copy.setLong(2, oldestOpen);
            if (copy.executeLargeUpdate() > 0) {
                table.checkColumns();
            }
        }
    }

    /** As 50_grants.sql does it. */
    private void register(String publication) throws SQLException {
        try (PreparedStatement row = connection.prepareStatement("INSERT INTO public.outbox_slot"
                + " (slot_name, publication_name, registered_lsn)"
                + " SELECT slot_name, ?, confirmed_flush_lsn FROM pg_replication_slots WHERE slot_name = ?"
                + " ON CONFLICT (slot_name) DO UPDATE SET publication_name = excluded.publication_name,"
                + " registered_lsn = excluded.registered_lsn, registered_at = now(), owes_events = false,"
                + " counted_since = NULL, transactions = NULL, unread_lsn = NULL, publication_oid = NULL")) {
            row.setString(1, publication);
            row.setString(2, slot);
            row.executeUpdate();
        }
    }

    private static OffsetDateTime at(Instant time) {
        return time.atOffset(ZoneOffset.UTC);
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
