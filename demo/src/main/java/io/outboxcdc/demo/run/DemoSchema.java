package io.outboxcdc.demo.run;

import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.stack.PostgresAddress;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The demo's business tables. Concurrent runs share them under a lock, and the last run to end drops them. */
public final class DemoSchema implements AutoCloseable {

    /** The number of customers in {@code demo_tables.sql}. It is small, so that writers contend for the same rows. */
    static final int CUSTOMERS = 8;

    private static final String LOCK = "hashtextextended('outbox_demo', 0)";

    private static final String CREATE = Sql.script("runtime/demo_tables.sql");

    /** A run that has just ended may still hold the lock briefly. */
    private static final String DROP_IF_UNUSED =
            "SET lock_timeout = '1s'; SELECT pg_advisory_lock(" + LOCK + "); DROP SCHEMA IF EXISTS outbox_demo CASCADE";

    private static final String LOCK_NOT_AVAILABLE = "55P03";

    private final PostgresAddress database;
    private final Connection user;

    private DemoSchema(PostgresAddress database, Connection user) {
        this.database = database;
        this.user = user;
    }

    /**
     * Creates the tables, if they are not there.
     *
     * @throws SQLException when the database refuses, for instance because the user may not create a schema
     */
    public static DemoSchema create(PostgresAddress database) throws SQLException {
        Connection user = database.connect();
        try {
            enter(user);
            return new DemoSchema(database, user);
        } catch (SQLException e) {
            user.close();
            throw e;
        }
    }

    /** Creates any missing tables, and prevents their removal while the connection is open. */
    static void enter(Connection connection) throws SQLException {
        Sql.execute(connection, "SELECT pg_advisory_lock_shared(" + LOCK + ")");
        Sql.execute(connection, CREATE);
    }

    /** Why the demo cannot use a database. Empty if it can, or if the database is unreachable, which its next user reports. */
    public static Optional<String> check(PostgresAddress database, boolean withOutbox) {
        List<String> missing = new ArrayList<>();
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement();
                ResultSet rights = statement.executeQuery("""
                        SELECT quote_ident(current_user) AS me, quote_ident(current_database()) AS here,
                               to_regclass('public.outbox') IS NULL AS without_outbox,
                               has_database_privilege(current_database(), 'CREATE') AS may_create,
                               coalesce(has_table_privilege(to_regclass('public.outbox'), 'INSERT'), true) AS may_insert
                        """)) {
            rights.next();
            if (withOutbox && rights.getBoolean("without_outbox")) {
                return Optional.of(database + " has no table public.outbox. Check the"
                        + " database in --jdbc-url, or apply the scripts in sql/.");
            }
            if (!rights.getBoolean("may_create")) {
                missing.add("GRANT CREATE ON DATABASE " + rights.getString("here") + " TO " + rights.getString("me")
                        + "; (the demo creates its own schema)");
            }
            if (!rights.getBoolean("may_insert")) {
                missing.add("GRANT outbox_writer TO " + rights.getString("me") + "; (the demo writes events)");
            }
        } catch (SQLException e) {
            return Optional.empty();
        }
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of("the demo lacks privileges in " + database + ". As an administrator, run: "
                        + String.join(" ", missing));
    }

    /** Removes the tables, unless another run uses them. */
    @Override
    public void close() throws SQLException {
        user.close();
        try (Connection connection = database.connect()) {
            Sql.execute(connection, DROP_IF_UNUSED);
        } catch (SQLException e) {
            if (!LOCK_NOT_AVAILABLE.equals(e.getSQLState())) {
                throw e;
            }
        }
    }
}
