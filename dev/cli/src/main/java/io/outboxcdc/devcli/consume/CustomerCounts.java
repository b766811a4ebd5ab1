package io.outboxcdc.devcli.consume;

import io.outboxcdc.client.inbox.InboxMessage;
import io.outboxcdc.client.inbox.MessageHandler;
import io.outboxcdc.devcli.demo.OrderTransaction;
import io.outboxcdc.stack.sql.OutboxSql;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * What the demo's consumer makes of the demo's events: a table that says how often each customer has ordered and moved.
 * Adding one is an effect that a repeat would spoil, so it shows whether each event counts once.
 */
public final class CustomerCounts implements MessageHandler {

    /** The topic with the events of customers. */
    public static final String TOPIC = "outbox.event.customer";

    private static final String INBOX_SCRIPT = "70_inbox.sql";

    private static final String CREATE = """
            DO $create$
            BEGIN
                IF to_regclass('outbox_demo_consumer.customer') IS NULL THEN
                    PERFORM pg_advisory_xact_lock(hashtextextended('outbox_demo_consumer', 0));
                    CREATE SCHEMA IF NOT EXISTS outbox_demo_consumer;
                    CREATE TABLE IF NOT EXISTS outbox_demo_consumer.customer (
                        id text PRIMARY KEY, orders bigint NOT NULL, moves bigint NOT NULL);
                END IF;
            END
            $create$""";

    private static final String ADD = """
            INSERT INTO outbox_demo_consumer.customer AS known (id, orders, moves) VALUES (?, ?, ?)
            ON CONFLICT (id) DO UPDATE SET orders = known.orders + excluded.orders, moves = known.moves + excluded.moves""";

    /**
     * Makes the inbox and the table where they are missing.
     *
     * @param scripts the folder {@code sql/}; asked for only when the inbox is missing
     * @throws SQLException when the database refuses
     * @throws io.outboxcdc.stack.sql.OutboxSqlException when the inbox cannot be made
     */
    public static void prepare(Connection connection, Supplier<Path> scripts) throws SQLException {
        if (!answer(connection, "SELECT to_regclass('public.inbox') IS NOT NULL")) {
            OutboxSql.inFolder(scripts.get()).only(INBOX_SCRIPT).applyTo(connection);
        }
        if (!answer(connection, "SELECT has_table_privilege('public.inbox', 'INSERT')")) {
            throw new SQLException("the role has no access to the inbox. Grant it inbox_consumer.");
        }
        try (Statement statement = connection.createStatement()) {
            statement.execute(CREATE);
        }
    }

    private static boolean answer(Connection connection, String question) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(question)) {
            row.next();
            return row.getBoolean(1);
        }
    }

    @Override
    public void handle(Connection connection, InboxMessage message) throws SQLException {
        // Taken for somebody else's, it would count as handled.
        String type = message.eventType()
                .orElseThrow(() -> new IllegalArgumentException(
                        "The event has no eventType header. Set the router's event.type.header."));
        boolean order = type.equals(OrderTransaction.ORDER_ADDED);
        if (!order && !type.equals(OrderTransaction.ADDRESS_CHANGED)) {
            // Somebody else has customers too.
            return;
        }
        try (PreparedStatement add = connection.prepareStatement(ADD)) {
            add.setString(1, message.keyText().orElseThrow());
            add.setInt(2, order ? 1 : 0);
            add.setInt(3, order ? 0 : 1);
            add.executeUpdate();
        }
    }

    /** The orders of each customer, in one line. */
    public static String orders(Connection connection) throws SQLException {
        List<String> customers = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(
                        "SELECT id || ' ' || orders FROM outbox_demo_consumer.customer ORDER BY length(id), id")) {
            while (row.next()) {
                customers.add(row.getString(1));
            }
        }
        return String.join(", ", customers);
    }
}
