package io.outboxcdc.cli.verify;

import io.outboxcdc.cli.topics.EventId;
import io.outboxcdc.client.ledger.Aggregate;
import io.outboxcdc.client.ledger.Reconciliation;
import io.outboxcdc.client.ledger.Sequence;
import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/** The database's side: rows in one snapshot, and a position of the WAL behind which all of them lie. */
final class OutboxDatabase implements AutoCloseable {

    /**
     * What was read.
     *
     * @param rows how many were asked for
     * @param position a position in the WAL after the commit of every row that was read
     * @param order what the order was read from
     * @param readAt the server's time then
     * @param absentTypes aggregate types that were asked for and that no row has
     * @param published where the polling relay publishes: the query that says whether it has published all of these rows
     * @param marked whether the table has the relay's marks, whoever publishes now
     */
    record RowsRead(
            long rows,
            String position,
            OrderSource order,
            Instant readAt,
            List<String> absentTypes,
            Optional<String> published,
            boolean marked) {}

    private static final String SCHEME = "jdbc:postgresql:";
    private static final int FETCH_ROWS = 5_000;
    private static final String INSUFFICIENT_PRIVILEGE = "42501";

    /** Not its syntax, a character that jsonb cannot hold, or nested deeper than the server's stack. */
    private static final Set<String> NO_JSON = Set.of("22P02", "22P05", "54001");

    private final Connection connection;

    private OutboxDatabase(Connection connection) {
        this.connection = connection;
    }

    static OutboxDatabase connect(VerifyOptions options) {
        if (!isUnderstood(options.jdbcUrl())) {
            // The driver's own message would repeat the URL, and with it a password.
            throw new CannotVerifyException(
                    "--jdbc-url is no JDBC URL of PostgreSQL. Expected " + SCHEME + "//host:port/database?user=...");
        }
        Properties properties = new Properties();
        options.password().ifPresent(password -> properties.setProperty("password", password));
        properties.setProperty("loginTimeout", "10");
        properties.setProperty("ApplicationName", "outboxctl verify");
        properties.setProperty("defaultRowFetchSize", Integer.toString(FETCH_ROWS));
        try {
            return new OutboxDatabase(DriverManager.getConnection(options.jdbcUrl(), properties));
        } catch (SQLException e) {
            throw new CannotVerifyException("The database of --jdbc-url cannot be reached: " + e.getMessage());
        }
    }

    private static boolean isUnderstood(String jdbcUrl) {
        try {
            DriverManager.getDriver(jdbcUrl);
            return jdbcUrl.startsWith(SCHEME);
        } catch (SQLException e) {
            return false;
        }
    }

    Connection connection() {
        return connection;
    }

    RowsRead readInto(Reconciliation ledger, TopicRetention retention, VerifyOptions options, VerifyProgress progress) {
        try {
            // Rows that a policy hides from this role would look as if they were not there.
            text("SELECT set_config('row_security', 'off', false)");
            connection.setAutoCommit(false);
            connection.setReadOnly(true);
            connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            // The first query takes the snapshot; a position that is asked for after it lies behind every row in it.
            OutboxColumns columns = OutboxColumns.read(connection, options.table());
            OrderSource order = order(options.orderBy(), columns.relayed());
            columns.check(order);
            String position = text("SELECT (CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn()"
                    + " ELSE pg_current_wal_insert_lsn() END)::text");
            Instant readAt = Instant.parse(
                    text("SELECT to_char(clock_timestamp() AT TIME ZONE 'UTC', 'YYYY-MM-DD\"T\"HH24:MI:SS.US\"Z\"')"));
            Set<String> absentTypes = new TreeSet<>(options.aggregateTypes());
            long rows = read(columns, order, ledger, retention, options, progress, absentTypes);
            Optional<String> published = columns.relayed()
                    ? Optional.of(columns.isPublishedUpTo(text(columns.lastUnpublished())))
                    : Optional.empty();
            connection.commit();
            connection.setAutoCommit(true);
            return new RowsRead(rows, position, order, readAt, List.copyOf(absentTypes), published, columns.marked());
        } catch (SQLException e) {
            throw new CannotVerifyException(
                    "The rows of %s cannot be read: %s".formatted(options.table(), e.getMessage()), e);
        }
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (SQLException e) {
            throw new CannotVerifyException("The connection to the database cannot be closed: " + e.getMessage(), e);
        }
    }

    private OrderSource order(Optional<OrderSource> wanted, boolean relayed) throws SQLException {
        if (relayed) {
            if (wanted.filter(OrderSource.CommitTime.class::isInstance).isPresent()) {
                throw new CannotVerifyException("--order-by is commit-time, which the polling relay overwrites when it"
                        + " marks a row. Leave the option out: the order is then judged by the column seq.");
            }
            return wanted.orElse(OutboxColumns.RELAYS_ORDER);
        }
        boolean commitTimes = keepsCommitTimes();
        if (!commitTimes
                && wanted.filter(OrderSource.CommitTime.class::isInstance).isPresent()) {
            throw new CannotVerifyException("--order-by is commit-time, and the server does not keep commit times."
                    + " Set track_commit_timestamp = on (rows written from then on can be judged), or name a counter.");
        }
        return wanted.orElse(commitTimes ? new OrderSource.CommitTime() : new OrderSource.None());
    }

    private boolean keepsCommitTimes() throws SQLException {
        return text("SELECT current_setting('track_commit_timestamp')").equals("on");
    }

    private long read(
            OutboxColumns columns,
            OrderSource order,
            Reconciliation ledger,
            TopicRetention retention,
            VerifyOptions options,
            VerifyProgress progress,
            Set<String> absentTypes)
            throws SQLException {
        boolean sinceCommit = options.since().isPresent() && !columns.relayed() && keepsCommitTimes();
        if (TakenOffPartitions.areHidden(connection, options.table())) {
            throw refusal(columns, order, sinceCommit, true);
        }
        RowChoice choice = RowChoice.of(options, columns, sinceCommit);
        try (PreparedStatement query = connection.prepareStatement(columns.query(order, choice))) {
            for (int i = 0; i < choice.values().size(); i++) {
                query.setObject(i + 1, choice.values().get(i));
            }
            long count = 0;
            long all = 0;
            try (ResultSet rows = query.executeQuery()) {
                while (rows.next()) {
                    if (rows.getBoolean(7)) {
                        absentTypes.remove(note(rows, columns, ledger, retention));
                        count++;
                    } else {
                        noteNeighbour(rows, ledger, retention);
                    }
                    progress.count("rows read", ++all);
                }
            }
            return count;
        } catch (SQLException e) {
            if (INSUFFICIENT_PRIVILEGE.equals(e.getSQLState())) {
                connection.rollback();
                throw refusal(columns, order, sinceCommit, false);
            }
            if (order instanceof OrderSource.Member member && NO_JSON.contains(String.valueOf(e.getSQLState()))) {
                // The server's message quotes the payload.
                throw new CannotVerifyException(
                        ("A row of %s has no JSON in column %s, which --order-by names. Name another"
                                        + " source of the order, or leave the row out by --aggregate-type.")
                                .formatted(columns.table(), member.column()));
            }
            throw e;
        }
    }

    /** Returns its aggregate type. */
    private static String note(ResultSet row, OutboxColumns columns, Reconciliation ledger, TopicRetention retention)
            throws SQLException {
        UUID id = EventId.parse(row.getString(1))
                .orElseThrow(() -> new CannotVerifyException("Column id of table %s (%s) holds a value that is no UUID;"
                                .formatted(columns.table(), columns.types().get("id"))
                        + " the check knows events by UUIDs only."));
        long createdAt = createdAt(row);
        Aggregate aggregate = aggregate(row);
        ledger.committed(id, aggregate, createdAt, retention.holds(aggregate.type(), createdAt), sequence(row));
        return aggregate.type();
    }

    private static void noteNeighbour(ResultSet row, Reconciliation ledger, TopicRetention retention)
            throws SQLException {
        // Ids of another kind are no reason to refuse: a window may be chosen to leave them out.
        Optional<UUID> id = EventId.parse(orEmpty(row.getString(1)));
        if (id.isPresent()) {
            Aggregate aggregate = aggregate(row);
            ledger.neighbour(id.get(), aggregate, retention.holds(aggregate.type(), createdAt(row)), sequence(row));
        }
    }

    private static long createdAt(ResultSet row) throws SQLException {
        long micros = row.getLong(4);
        return row.wasNull() ? Long.MIN_VALUE : micros;
    }

    private static Aggregate aggregate(ResultSet row) throws SQLException {
        return new Aggregate(orEmpty(row.getString(2)), orEmpty(row.getString(3)));
    }

    private static @Nullable Sequence sequence(ResultSet row) throws SQLException {
        long major = row.getLong(5);
        return row.wasNull() ? null : new Sequence(major, row.getLong(6));
    }

    private static String orEmpty(@Nullable String text) {
        return text == null ? "" : text;
    }

    private CannotVerifyException refusal(
            OutboxColumns columns, OrderSource order, boolean sinceCommit, boolean partitionsHidden)
            throws SQLException {
        String role = text("SELECT quote_ident(current_user)");
        return new CannotVerifyException("Role %s may not read what the check needs of %s. Let its owner run: %s;%s"
                .formatted(
                        role,
                        columns.table(),
                        columns.grant(role, order, sinceCommit),
                        partitionsHidden
                                ? " GRANT SELECT ON public.outbox_partition, public.outbox_slot TO " + role + ";"
                                : ""));
    }

    private String text(String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            row.next();
            return row.getString(1);
        }
    }
}
