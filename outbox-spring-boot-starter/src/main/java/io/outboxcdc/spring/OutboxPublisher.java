package io.outboxcdc.spring;

import io.outboxcdc.client.outbox.Outbox;
import io.outboxcdc.client.outbox.OutboxEvent;
import io.outboxcdc.client.outbox.internal.AggregateLocks;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.util.Assert;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import javax.sql.DataSource;

/**
 * Writes events to the outbox in the current JDBC or JPA transaction, so they are published if and only if it commits.
 * Thread-safe.
 */
public class OutboxPublisher {

    /** A transaction with fewer locks need not ask the server for its limit. */
    private static final int FEW_LOCKS = 200;

    private final Outbox outbox;
    private final OutboxProperties.Lock lock;
    private final ServerOrder server = new ServerOrder();
    private final DataSource dataSource;
    private final JdbcTemplate jdbc;

    /** Creates a publisher for an additional outbox or data source. The data source's transaction manager must be a bean. */
    public OutboxPublisher(Outbox outbox, DataSource dataSource) {
        this(outbox, dataSource, OutboxProperties.Lock.AUTO);
    }

    /** As {@link #OutboxPublisher(Outbox, DataSource)}, with {@code lock} selecting which events lock their aggregate. */
    public OutboxPublisher(Outbox outbox, DataSource dataSource, OutboxProperties.Lock lock) {
        this.outbox = outbox;
        this.lock = lock;
        this.dataSource = dataSource;
        this.jdbc = new JdbcTemplate(dataSource);
    }

    /**
     * Publishes an {@link AggregateEvent} as JSON and returns its id. It first {@linkplain #lock locks} the aggregate if
     * the order {@linkplain OutboxProperties.Lock#AUTO needs that}. Also throws as {@link #publish(OutboxEvent)} does.
     *
     * @throws IllegalArgumentException if the annotation or the aggregate id is missing
     * @throws IllegalStateException if the transaction has also raised this object as an application event
     */
    public UUID publish(Object event) {
        return event instanceof OutboxEvent untyped ? publish(untyped) : publish(event, Map.of());
    }

    /** As {@link #publish(Object)}, with headers whose values are text, numbers or booleans. */
    public UUID publish(Object event, Map<String, ?> headers) {
        Assert.notNull(event, "The event is null.");
        OutboxEvent described = EventDescriptor.of(event.getClass())
                .orElseThrow(() -> new IllegalArgumentException(
                        "Cannot publish " + event.getClass().getName() + ": annotate it with @AggregateEvent."))
                .toEvent(event);
        for (Map.Entry<String, ?> header : headers.entrySet()) {
            described = described.withHeader(header.getKey(), header.getValue());
        }
        return publishTyped(event, described);
    }

    UUID publishTyped(Object source, OutboxEvent event) {
        return inTransaction((transaction, connection) -> {
            EventOrigins.beforeWrite(transaction, source);
            return append(transaction, connection, List.of(event), /* typed= */ true)
                    .get(0);
        });
    }

    /**
     * Publishes {@code payload} as JSON, as {@link #publish(OutboxEvent)} does.
     *
     * @param aggregateType selects the topic
     * @param aggregateId its string form becomes the record key
     */
    public UUID publish(String aggregateType, Object aggregateId, String eventType, Object payload) {
        Assert.notNull(aggregateId, "aggregateId is null. Save the entity first if its id is generated.");
        return publish(OutboxEvent.of(aggregateType, AggregateIds.text(aggregateId, "aggregateId"))
                .withEventType(eventType)
                .withPayload(payload));
    }

    /**
     * Publishes one event and returns its id.
     *
     * @throws org.springframework.transaction.IllegalTransactionStateException if the data source has no transaction,
     *     or it is read-only or has completed, or if it needs a lock that an enclosing transaction of this thread holds
     * @throws io.outboxcdc.client.outbox.InvalidEventException if the event could not be routed
     * @throws org.springframework.dao.DataAccessException if the database rejects it
     */
    public UUID publish(OutboxEvent event) {
        return publishAll(List.of(event)).get(0);
    }

    /** Publishes events in order, in one round trip, and returns their ids. Throws as {@link #publish(OutboxEvent)} does. */
    public List<UUID> publishAll(List<OutboxEvent> events) {
        return inTransaction((transaction, connection) -> append(transaction, connection, events, /* typed= */ false));
    }

    /**
     * Locks an aggregate until the transaction ends. Call it before loading the aggregate to serialize whole updates, and
     * in sorted order to avoid deadlocks. Needs a transaction, as {@link #publish(OutboxEvent)} does.
     */
    public void lock(String aggregateType, Object aggregateId) {
        Assert.notNull(aggregateId, "aggregateId is null.");
        String id = AggregateIds.text(aggregateId, "aggregateId");
        var locks = new AggregateLocks(List.of(AggregateLocks.name(aggregateType, id)));
        inTransaction((transaction, connection) -> {
            HeldLocks.requireNoSelfWait(transaction, locks);
            outbox.lock(connection, aggregateType, id);
            HeldLocks.add(transaction, locks.names());
            return true;
        });
    }

    private List<UUID> append(
            ConnectionHolder transaction, Connection connection, List<OutboxEvent> events, boolean typed)
            throws SQLException {
        boolean locking = switch (lock) {
            case AUTO -> !server.of(connection, outbox.table()).recordsCommitOrder();
            case TYPED -> typed;
            case ALWAYS -> true;
            case NEVER -> false;
        };
        if (!locking && !outbox.locksAggregates()) {
            return outbox.append(connection, events);
        }
        var locks = new AggregateLocks(events.stream()
                .map(event -> AggregateLocks.name(event.aggregateType(), event.aggregateId()))
                .toList());
        HeldLocks.requireNoSelfWait(transaction, locks);
        int total = HeldLocks.countWith(transaction, locks.names());
        if (total > FEW_LOCKS && total > server.of(connection, outbox.table()).lockLimit()) {
            // Locked again for each event, because a rollback to a savepoint may have released the types.
            locks.acquireTypes(connection);
            HeldLocks.add(transaction, locks.types());
            return outbox.withoutAggregateLocks().append(connection, events);
        }
        List<UUID> ids = outbox.withAggregateLocks().append(connection, events);
        HeldLocks.add(transaction, locks.names());
        return ids;
    }

    private interface Work<T> {
        T run(ConnectionHolder transaction, Connection connection) throws SQLException;
    }

    private <T> T inTransaction(Work<T> work) {
        ConnectionHolder transaction = TransactionTracker.requireWritable(dataSource);
        ConnectionCallback<T> callback = connection -> work.run(transaction, connection);
        try {
            return Objects.requireNonNull(jdbc.execute(callback));
        } catch (BadSqlGrammarException e) {
            // Spring's message for a missing table or privilege omits the cause, which has the advice.
            SQLException cause = Objects.requireNonNull(e.getSQLException());
            throw new BadSqlGrammarException(String.valueOf(cause.getMessage()), "INSERT", cause);
        }
    }
}
