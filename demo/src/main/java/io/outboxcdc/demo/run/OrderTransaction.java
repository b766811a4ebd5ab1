package io.outboxcdc.demo.run;

import io.outboxcdc.client.outbox.Outbox;
import io.outboxcdc.client.outbox.OutboxEvent;
import io.outboxcdc.delivery.ledger.Aggregate;
import io.outboxcdc.pipeline.postgres.Sql;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * One business transaction: rows of customers and orders are changed and their events appended. Each change raises the
 * row's version under its lock, and the lock is held until commit, so the version is the order of the aggregate's
 * events. Locks are taken customer first, then order, so that writers do not deadlock.
 */
public final class OrderTransaction {

    private static final Outbox OUTBOX = Outbox.create();

    /** An appended event, which commits or rolls back with the transaction. */
    record Appended(UUID id, Aggregate aggregate, long version) {}

    /** Event types of customers. */
    public static final String ORDER_ADDED = "OrderAdded";

    public static final String ADDRESS_CHANGED = "AddressChanged";

    /** How many events {@link #placeOrder} appends. */
    static final int EVENTS_OF_AN_ORDER = 2;

    private final Connection connection;
    private final List<Appended> appended = new ArrayList<>();

    OrderTransaction(Connection connection) {
        this.connection = connection;
    }

    List<Appended> appended() {
        return List.copyOf(appended);
    }

    /** A customer gives a new address: one event. */
    void changeAddress(String customerId) throws SQLException {
        appendCustomerEvent(customerId, ADDRESS_CHANGED);
    }

    /** A customer places an order: two events, of two aggregates. */
    void placeOrder(String customerId) throws SQLException {
        appendCustomerEvent(customerId, ORDER_ADDED);
        changeOrder("""
                INSERT INTO outbox_demo.orders (customer_id, status, version) VALUES (?, 'PLACED', 1)
                RETURNING id, status, version""", customerId);
    }

    /** Advances the oldest open order: one event. False if no order is open. */
    boolean advanceOrder() throws SQLException {
        return changeOrder("""
                UPDATE outbox_demo.orders SET version = version + 1,
                    status = CASE status WHEN 'PLACED' THEN 'PAID' WHEN 'PAID' THEN 'PACKED' ELSE 'SHIPPED' END
                WHERE id = (SELECT id FROM outbox_demo.orders WHERE status <> 'SHIPPED' ORDER BY id LIMIT 1 FOR UPDATE)
                RETURNING id, status, version""");
    }

    private void appendCustomerEvent(String customerId, String eventType) throws SQLException {
        String update = "UPDATE outbox_demo.customer SET version = version + 1 WHERE id = ? RETURNING version";
        append(new Aggregate("customer", customerId), Sql.number(connection, update, customerId), eventType);
    }

    /** Appends the event of the order that the statement returns. False if it returns none. */
    private boolean changeOrder(String sql, Object... values) throws SQLException {
        int before = appended.size();
        Sql.forEach(connection, sql, this::appendOrderEvent, values);
        return appended.size() > before;
    }

    private void appendOrderEvent(ResultSet order) throws SQLException {
        String eventType = switch (order.getString("status")) {
            case "PLACED" -> "OrderPlaced";
            case "PAID" -> "OrderPaid";
            case "PACKED" -> "OrderPacked";
            default -> "OrderShipped";
        };
        append(new Aggregate("order", "O" + order.getLong("id")), order.getLong("version"), eventType);
    }

    private void append(Aggregate aggregate, long version, String eventType) throws SQLException {
        UUID event = OUTBOX.append(
                connection,
                OutboxEvent.of(aggregate.type(), aggregate.id())
                        .withEventType(eventType)
                        .withPayload(Map.of(aggregate.type(), aggregate.id(), "version", version))
                        .withHeader("traceparent", TraceContext.newTraceparent())
                        .withHeader("tenant", "demo"));
        appended.add(new Appended(event, aggregate, version));
    }
}
