package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.connector.continuity.Session;
import io.outboxcdc.router.internal.connector.continuity.StreamSettings;
import io.outboxcdc.sql.internal.task.Jdbc.RowMapper;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import io.outboxcdc.sql.internal.task.store.RowSecurity;
import io.outboxcdc.sql.internal.task.store.StoredTable;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs transactions on the hold tables of one slot, which store the events that wait for an earlier dead letter. It connects on
 * demand. Only the task's thread calls it, except that the thread that stores offsets reads {@link #version}.
 *
 * <p>{@link #list}, {@link #exists} and {@link #execute} do not commit, so call them inside {@link #transaction}, {@link #fenced}
 * or {@link #write}. In their SQL, {@code {held}} names the table {@code <outbox>_held}, and {@code {slot}} is the slot's name.
 */
final class HoldSession implements AutoCloseable {

    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\w+)}");
    private static final Pattern PARAMETER = Pattern.compile("(?<!:):(\\w+)"); // not a cast
    private static final String UNDEFINED_TABLE = "42P01";

    /** This SQLSTATE makes the stream restart from its stored offset. */
    private static final String RETRY = "40001";

    private static final int TABLE_SCAN_TIMEOUT_MILLIS = 5 * 60_000;

    /**
     * Forces index scans, because the tables can grow faster than their statistics are updated, and makes writes as durable as
     * the server allows.
     */
    private static final String CONFIGURE = """
            SELECT set_config('enable_seqscan', 'off', false), set_config('enable_bitmapscan', 'off', false), set_config('jit', 'off', false),
                set_config('plan_cache_mode', 'force_custom_plan', false), set_config('search_path', 'pg_catalog, pg_temp', false),
                set_config('default_transaction_isolation', 'read committed', false), set_config('synchronous_commit', 'on', false),
                set_config('idle_in_transaction_session_timeout', '30s', false), set_config('default_transaction_read_only', 'off', false)""";

    static final RowMapper<UUID> KEY = row -> row.getObject(1, UUID.class);
    static final RowMapper<Aggregate> AGGREGATE = row -> new Aggregate(KEY.map(row), row.getString(2));

    @FunctionalInterface
    interface Work<T> {
        T run() throws SQLException;
    }

    @FunctionalInterface
    interface Statements {
        void run(Session session) throws SQLException;
    }

    private final StreamSettings settings;
    private StoredTable tables;
    private @Nullable Session session;

    // The fencing token, as stored in the slot's row of <outbox>_hold_reader. Each stream starts with a higher
    // firstStep, which reveals a takeover. The version counts writes, which reveals one that a failover has lost.
    private long firstStep;
    private volatile long version;

    HoldSession(StreamSettings settings, StoredTable tables) {
        this.settings = settings;
        this.tables = tables;
    }

    /** Sets the fencing token that the starting stream has stored. Call it before {@link #fenced} or {@link #write}. */
    void claimed(long firstStep, long version) {
        this.firstStep = firstStep;
        this.version = version;
    }

    /** Allows sequential scans until the connection is closed. */
    void allowTableScans() throws SQLException {
        Session connected = connected();
        connected.execute(
                "SELECT set_config('enable_seqscan', 'on', false), set_config('statement_timeout', '0', false)");
        connected.jdbc().setNetworkTimeout(Runnable::run, TABLE_SCAN_TIMEOUT_MILLIS);
    }

    long version() {
        return version;
    }

    /** Runs a {@link #fenced} transaction that increments the version. Use it for changes that an offset will depend on. */
    <T> T write(Work<T> work) throws SQLException {
        long next = version + 1;
        T result = fenced(() -> {
            execute("UPDATE {hold_reader} SET version = ? WHERE slot_name = {slot}", next);
            return work.run();
        });
        version = next;
        return result;
    }

    /** Runs a transaction that first locks the slot's row, and fails if the row no longer has the stream's fencing token. */
    <T> T fenced(Work<T> work) throws SQLException {
        String lock = "SELECT FROM {hold_reader} WHERE (slot_name, first_step, version) = ({slot}, ?, ?) FOR UPDATE";
        return transaction(() -> {
            if (!exists(lock, firstStep, version)) {
                throw new SQLException(
                        "The holds of slot " + settings.slot() + " were changed by another task or a failover.", RETRY);
            }
            return work.run();
        });
    }

    /** Runs statements that the next transaction commits with its own. After an error it disconnects, which rolls back. */
    void begin(Statements statements) throws SQLException {
        try {
            statements.run(connected());
        } catch (RowSecurity.HiddenRowsException e) {
            close();
            throw TaskHolds.failure(e);
        } catch (SQLException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Commits the work. After an error it disconnects, which rolls back. */
    <T> T transaction(Work<T> work) throws SQLException {
        try {
            T result = work.run();
            connected().jdbc().commit();
            return result;
        } catch (SQLException | RuntimeException e) {
            close();
            throw e;
        }
    }

    <T> List<T> list(String sql, RowMapper<T> reader, Object... parameters) throws SQLException {
        Session open = connected();
        // The slot's name needs no escaping, because Debezium accepts only letters, digits and underscores in it.
        String named = PLACEHOLDER
                .matcher(sql)
                .replaceAll(name -> Matcher.quoteReplacement(
                        name.group(1).equals("slot") ? "'" + settings.slot() + "'" : tables.related(name.group(1))));
        try {
            return open.list(named, reader, parameters);
        } catch (SQLException e) {
            throw wereMoved(open, e) ? new SQLException("An upgrade has moved the hold tables.", RETRY, e) : e;
        }
    }

    private boolean wereMoved(Session open, SQLException error) throws SQLException {
        if (!UNDEFINED_TABLE.equals(error.getSQLState())) {
            return false;
        }
        open.jdbc().rollback();
        return !tables.follow(open.jdbc()).equals(tables);
    }

    /** Runs SQL with named parameters, such as {@code :step}. */
    <T> List<T> list(String sql, Map<String, ?> values, RowMapper<T> reader) throws SQLException {
        Stream<?> inOrder = PARAMETER.matcher(sql).results().map(name -> values.get(name.group(1)));
        return list(PARAMETER.matcher(sql).replaceAll("?"), reader, inOrder.toArray());
    }

    boolean exists(String query, Object... parameters) throws SQLException {
        return !list(query + " LIMIT 1", row -> true, parameters).isEmpty();
    }

    /** Returns the number of changed rows. */
    long execute(String statement, Object... parameters) throws SQLException {
        String counting = "WITH changed AS (" + statement + " RETURNING 1) SELECT count(*) FROM changed";
        return list(counting, row -> row.getLong(1), parameters).get(0);
    }

    @Override
    public void close() {
        Utils.closeQuietly(session, "connection for held events");
        session = null;
    }

    private Session connected() throws SQLException {
        if (session == null) {
            session = Session.plain(settings);
            session.execute(CONFIGURE);
            tables = tables.follow(session.jdbc());
            RowSecurity.requireAllRows(session.jdbc(), tables.outbox(), RowSecurity.Tables.FOR_HOLDS);
            SqlTransactions.begin(session.jdbc());
        }
        return session;
    }
}
