package io.outboxcdc.demo.consume;

import io.outboxcdc.client.inbox.InboxMessage;
import io.outboxcdc.client.inbox.MessageHandler;
import io.outboxcdc.demo.run.OrderTransaction;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.SqlScripts;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.Supplier;

/** Counts each customer's orders and address changes. An increment is not idempotent, so it would reveal a duplicate. */
public final class CustomerCounts implements MessageHandler {

    public static final String TOPIC = "outbox.event.customer";

    private static final String INBOX_SCRIPT = "70_inbox.sql";

    private static final String CREATE = Sql.script("runtime/demo_consumer_tables.sql");

    private static final String ADD = """
            INSERT INTO outbox_demo_consumer.customer AS known (id, orders, moves) VALUES (?, ?, ?)
            ON CONFLICT (id) DO UPDATE SET orders = known.orders + excluded.orders, moves = known.moves + excluded.moves""";

    /** Creates the inbox, from the folder {@code sql/}, and the table if they are missing. */
    public static void prepare(Connection connection, Supplier<Path> scripts) throws SQLException {
        if (!Sql.isTrue(connection, "SELECT to_regclass('public.inbox') IS NOT NULL")) {
            SqlScripts.inFolder(scripts.get())
                    .only(INBOX_SCRIPT)
                    .with("outbox.shared_roles", "on")
                    .applyTo(connection);
        }
        if (!Sql.isTrue(connection, "SELECT has_table_privilege('public.inbox', 'INSERT')")) {
            throw new SQLException("the role has no access to the inbox. Grant it inbox_consumer.");
        }
        Sql.execute(connection, CREATE);
    }

    @Override
    public void handle(Connection connection, InboxMessage message) throws SQLException {
        // Ignoring the event would mark it as handled.
        String type = message.eventType()
                .orElseThrow(() -> new IllegalArgumentException(
                        "The event has no eventType header. Set the router's event.type.header."));
        boolean order = type.equals(OrderTransaction.ORDER_ADDED);
        if (!order && !type.equals(OrderTransaction.ADDRESS_CHANGED)) {
            // Another application's event.
            return;
        }
        Sql.execute(connection, ADD, message.keyText().orElseThrow(), order ? 1 : 0, order ? 0 : 1);
    }

    /** The orders of each customer, in one line. */
    public static String orders(Connection connection) throws SQLException {
        return String.join(
                ", ",
                Sql.texts(
                        connection,
                        "SELECT id || ' ' || orders FROM outbox_demo_consumer.customer ORDER BY length(id), id"));
    }
}
