package io.outboxcdc.devcli.demo;

import io.outboxcdc.stack.PostgresAddress;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The demo's business tables, in a schema of their own. Runs at the same time share them, a run after one that was killed
 * goes on with them, and the last one that ends removes them: whoever uses them holds a lock.
 */
public final class DemoSchema implements AutoCloseable {

    /** Customers that exist from the start; few, so that writers meet at the same rows. */
    static final int CUSTOMERS = 8;

    private static final String LOCK = "hashtextextended('outbox_demo', 0)";

    private static final String CREATE = """
            DO $create$
            BEGIN
                IF to_regclass('outbox_demo.writer') IS NULL THEN
                    PERFORM pg_advisory_xact_lock(hashtextextended('outbox_demo', 1));
                    CREATE SCHEMA IF NOT EXISTS outbox_demo;
                    CREATE TABLE IF NOT EXISTS outbox_demo.customer (
                        id text PRIMARY KEY, version bigint NOT NULL DEFAULT 0);
                    CREATE TABLE IF NOT EXISTS outbox_demo.orders (
                        id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
                        customer_id text NOT NULL REFERENCES outbox_demo.customer,
                        status text NOT NULL,
                        version bigint NOT NULL);
                    CREATE INDEX IF NOT EXISTS orders_open ON outbox_demo.orders (id) WHERE status <> 'SHIPPED';
                    CREATE TABLE IF NOT EXISTS outbox_demo.writer (
                        id uuid PRIMARY KEY, transactions bigint NOT NULL DEFAULT 0);
                    INSERT INTO outbox_demo.customer (id)
                        SELECT 'C' || n FROM generate_series(1, %d) AS n ON CONFLICT DO NOTHING;
                END IF;
            END
            $create$""".formatted(CUSTOMERS);

    /** Whoever has just ended may need a moment to let go of the lock. */
    private static final String LAST_ONE =
            "SET lock_timeout = '1s'; SELECT pg_advisory_lock(" + LOCK + "); DROP SCHEMA IF EXISTS outbox_demo CASCADE";

    /** SQLSTATE, see PostgreSQL's documentation, appendix A. */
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

    /** Keeps the tables for as long as the connection is open, and makes them where they are missing. */
    static void enter(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("SELECT pg_advisory_lock_shared(" + LOCK + ")");
            statement.execute(CREATE);
        }
    }

    /**
     * What keeps the demo from using a database; empty when nothing does.
     *
     * <p>A database that cannot be reached is left to whoever uses it next.
     *
     * @param withOutbox whether the outbox must be there, since nobody will make it
     */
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
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement()) {
            statement.execute(LAST_ONE);
        } catch (SQLException e) {
            if (!LOCK_NOT_AVAILABLE.equals(e.getSQLState())) {
                throw e;
            }
        }
    }
}
