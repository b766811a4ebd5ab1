package io.outboxcdc.bench.pipeline;

import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.stack.PostgresAddress;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.OptionalDouble;

/** A database with an outbox, and the SQL that fills it. Aggregate ids are numbers. */
record BenchDatabase(PostgresAddress address) {

    private static final String BUSINESS_WRITES = """
            INSERT INTO purchase SELECT head, 'new', payload FROM orders WHERE n = head %% %s;
            UPDATE purchase SET status = 'paid' WHERE id = head - 1;""".formatted(Orders.COUNT);

    private static final String INSERT = "INSERT INTO %s (aggregate_type, aggregate_id, event_type, payload) ";

    /** Parameters: aggregate type, aggregate id and payload, for each row. */
    static String insertInto(String table, int rows) {
        return INSERT.formatted(table) + "VALUES "
                + String.join(", ", Collections.nCopies(rows, "(?, ?, 'OrderPlaced', ?::jsonb)"));
    }

    /** Creates another database on this server, and applies the scripts to it. */
    BenchDatabase create(String name, SqlScripts scripts) throws SQLException {
        execute("CREATE DATABASE " + name);
        PostgresAddress other =
                new PostgresAddress(address.host(), address.port(), name, address.user(), address.password());
        try (Connection connection = other.connect()) {
            scripts.with("outbox.shared_roles", "on").applyTo(connection);
        }
        return new BenchDatabase(other);
    }

    /** Adds what the contenders need besides the outbox. */
    void addContenderObjects() throws SQLException {
        execute(
                "CREATE TABLE purchase (id int PRIMARY KEY, status text, details jsonb)",
                "CREATE PUBLICATION " + ConnectorConfigs.STOCK_PUBLICATION
                        + " FOR TABLE outbox WITH (publish = 'insert')");
        createShardPublications(Scenario.SHARDS_2.shards());
        createShardPublications(Scenario.SHARDS_4.shards());
    }

    String text(String query) throws SQLException {
        try (Connection connection = address.connect();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            row.next();
            return row.getString(1);
        }
    }

    void execute(String... statements) throws SQLException {
        try (Connection connection = address.connect();
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    void fill(Scenario scenario, int events, int rowsPerTransaction) throws SQLException {
        fill(scenario, events, scenario.payloadBytes, rowsPerTransaction, 10_000);
    }

    void fillOneAggregate(int events, int payloadBytes, int rowsPerTransaction) throws SQLException {
        fill(Scenario.HELD, events, payloadBytes, rowsPerTransaction, 1);
    }

    private void fill(Scenario scenario, int events, int payloadBytes, int rowsPerTransaction, int aggregates)
            throws SQLException {
        try (Connection connection = address.connect();
                Statement statement = connection.createStatement();
                PreparedStatement orders = connection.prepareStatement(
                        "INSERT INTO orders SELECT n - 1, json::jsonb FROM unnest(?) WITH ORDINALITY AS o (json, n)")) {
            statement.execute(
                    "SET synchronous_commit = off; SET plan_cache_mode = force_generic_plan; SET enable_seqscan = off; CREATE TEMP TABLE orders (n int PRIMARY KEY, payload jsonb)");
            orders.setArray(
                    1,
                    connection.createArrayOf("text", Orders.ofSize(payloadBytes).toArray()));
            orders.execute();
            statement.execute("""
                    DO $$ BEGIN
                        FOR head IN 1..%1$s BY %4$s LOOP
                            %2$s SELECT '%6$s' || %7$s, i %% %5$s, 'OrderPlaced', (SELECT payload FROM orders WHERE n = i %% %3$s)
                            FROM generate_series(head, least(head + %4$s - 1, %1$s)) i;
                            %8$s
                            COMMIT;
                        END LOOP;
                    END $$""".formatted(
                            events,
                            INSERT.formatted("outbox"),
                            Orders.COUNT,
                            rowsPerTransaction,
                            aggregates,
                            scenario.shape.typePrefix(),
                            scenario.shape.topicOfBacklog(),
                            scenario == Scenario.DRAIN_BUSINESS ? BUSINESS_WRITES : ""));
        }
    }

    /** Creates the publications of a sharded outbox, with the columns and the row filter of {@code 30_publication.sql}. */
    private void createShardPublications(int shards) throws SQLException {
        String columns =
                text("SELECT array_to_string(attnames, ', ') FROM pg_publication_tables WHERE pubname = 'outbox'");
        for (int shard = 0; shard < shards; shard++) {
            execute("""
                    CREATE PUBLICATION %s FOR TABLE outbox (%s)
                    WHERE (abs(hashtext(coalesce(aggregate_id, '')) %% %s) = %s) WITH (publish = 'insert')
                    """.formatted(shardPublication(shard, shards), columns, shards, shard));
        }
    }

    static String shardPublication(int shard, int shards) {
        return "shard_" + shards + "_" + shard;
    }

    /**
     * Adds the slot to {@code outbox_slot}, as {@code 50_grants.sql} does. A connector records its deliveries only for a slot
     * that is listed there.
     */
    void register(String slot, String publication) throws SQLException {
        execute("""
                INSERT INTO outbox_cdc.outbox_slot (slot_name, publication_name, registered_lsn)
                SELECT slot_name, '%s', confirmed_flush_lsn FROM pg_replication_slots WHERE slot_name = '%s'
                """.formatted(publication, slot));
    }

    /** The mean CPU time of the running WAL senders; empty without one. */
    OptionalDouble walSenderCpuMillis() throws SQLException {
        return Arrays.stream(text("SELECT coalesce(string_agg(pid::text, ' '), '') FROM pg_stat_replication")
                        .split(" "))
                .filter(pid -> !pid.isEmpty())
                .flatMap(pid ->
                        ProcessHandle.of(Long.parseLong(pid))
                                .flatMap(process -> process.info().totalCpuDuration())
                                .stream())
                .mapToLong(Duration::toMillis)
                .average();
    }

    /** Waits until the slot is inactive, then drops and unregisters it. */
    void dropSlot(String slot) throws SQLException {
        execute("SET statement_timeout = '2min'", """
                DO $$ BEGIN
                    WHILE (SELECT active FROM pg_replication_slots WHERE slot_name = '%1$s') LOOP
                        PERFORM pg_sleep(0.02);
                    END LOOP;
                    PERFORM pg_drop_replication_slot('%1$s');
                    DELETE FROM outbox_cdc.outbox_slot WHERE slot_name = '%1$s';
                END $$""".formatted(slot));
    }
}
