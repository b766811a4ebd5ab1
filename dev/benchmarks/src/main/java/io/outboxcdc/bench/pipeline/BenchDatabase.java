package io.outboxcdc.bench.pipeline;

import io.outboxcdc.stack.PostgresAddress;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;

/** A database with an outbox, and the SQL that fills it. Aggregate ids are numbers. */
record BenchDatabase(PostgresAddress address) {

    static final String TOPIC = "outbox.event.order";

    private static final String INSERT = "INSERT INTO %s (aggregate_type, aggregate_id, event_type, payload) ";

    /** Parameters: aggregate id and payload. */
    static String insertInto(String table) {
        return INSERT.formatted(table) + "VALUES ('order', ?, 'OrderPlaced', ?::jsonb)";
    }

    void execute(String... statements) throws SQLException {
        try (Connection connection = address.connect();
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    void fill(int events, int payloadBytes, int rowsPerTransaction) throws SQLException {
        try (Connection connection = address.connect();
                Statement statement = connection.createStatement();
                PreparedStatement orders = connection.prepareStatement(
                        "INSERT INTO orders SELECT n - 1, json::jsonb FROM unnest(?) WITH ORDINALITY AS o (json, n)")) {
            statement.execute(
                    "SET synchronous_commit = off; CREATE TEMP TABLE orders (n int PRIMARY KEY, payload jsonb)");
            orders.setArray(
                    1,
                    connection.createArrayOf("text", Orders.ofSize(payloadBytes).toArray()));
            orders.execute();
            statement.execute("""
                    DO $$ BEGIN
                        FOR i IN 1..%s LOOP
                            %s SELECT 'order', i %% 10000, 'OrderPlaced', payload FROM orders WHERE n = i %% %s;
                            IF i %% %s = 0 THEN COMMIT; END IF;
                        END LOOP;
                    END $$""".formatted(events, INSERT.formatted("outbox"), Orders.COUNT, rowsPerTransaction));
        }
    }

    /** Waits until the slot's reader has left. */
    void dropSlot(String slot) throws SQLException {
        execute("SET statement_timeout = '2min'", """
                DO $$ BEGIN
                    WHILE (SELECT active FROM pg_replication_slots WHERE slot_name = '%1$s') LOOP
                        PERFORM pg_sleep(0.02);
                    END LOOP;
                    PERFORM pg_drop_replication_slot('%1$s');
                END $$""".formatted(slot));
    }
}
