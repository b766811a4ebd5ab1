package io.outboxcdc.spring;

import io.outboxcdc.client.outbox.Outbox;
import io.outboxcdc.client.outbox.OutboxEvent;
import io.outboxcdc.client.outbox.internal.AggregateLocks;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.util.Assert;
import org.springframework.util.function.SingletonSupplier;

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

    private final Outbox outbox;
    private final SingletonSupplier<Outbox> typedOutbox;
    private final DataSource dataSource;
    private final JdbcTemplate jdbc;

    /** Creates a publisher for an additional outbox or data source. The data source's transaction manager must be a bean. */
    public OutboxPublisher(Outbox outbox, DataSource dataSource) {
        this(outbox, dataSource, OutboxProperties.Lock.TYPED);
    }

    /** As {@link #OutboxPublisher(Outbox, DataSource)}, with {@code lock} selecting which events lock their aggregate. */
    public OutboxPublisher(Outbox outbox, DataSource dataSource, OutboxProperties.Lock lock) {
        this.outbox = lock == OutboxProperties.Lock.ALWAYS ? outbox.withAggregateLocks() : outbox;
        // Lazy, because test doubles that extend this class pass no outbox.
        this.typedOutbox =
                SingletonSupplier.of(() -> lock == OutboxProperties.Lock.NEVER ? outbox : outbox.withAggregateLocks());
        this.dataSource = dataSource;
        this.jdbc = new JdbcTemplate(dataSource);
    }

    /**
     * Publishes an {@link AggregateEvent} as JSON and returns its id. By default, it first {@linkplain #lock locks} the
     * aggregate. Also throws as {@link #publish(OutboxEvent)} does.
     *
     * @throws IllegalArgumentException if the annotation or the aggregate id is missing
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
        return publishTyped(described);
    }

    UUID publishTyped(OutboxEvent event) {
        return append(typedOutbox.obtain(), List.of(event)).get(0);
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
        return append(outbox, events);
    }

    /**
     * Locks an aggregate until the transaction ends. Call it before loading the aggregate to serialize whole updates, and
     * in sorted order to avoid deadlocks. Needs a transaction, as {@link #publish(OutboxEvent)} does.
     */
    public void lock(String aggregateType, Object aggregateId) {
        Assert.notNull(aggregateId, "aggregateId is null.");
        String id = AggregateIds.text(aggregateId, "aggregateId");
        inTransaction(List.of(AggregateLocks.name(aggregateType, id)), connection -> {
            outbox.lock(connection, aggregateType, id);
            return true;
        });
    }

    private List<UUID> append(Outbox writer, List<OutboxEvent> events) {
        List<String> locks = writer.locksAggregates()
                ? events.stream()
                        .map(event -> AggregateLocks.name(event.aggregateType(), event.aggregateId()))
                        .toList()
                : List.of();
        return inTransaction(locks, connection -> writer.append(connection, events));
    }

    /** Runs {@code work}, which takes the named aggregate locks. */
    private <T> T inTransaction(List<String> locks, ConnectionCallback<T> work) {
        ConnectionHolder transaction = TransactionTracker.requireWritable(dataSource);
        ConnectionCallback<T> guarded = connection -> {
            HeldLocks.requireNoSelfWait(transaction, locks);
            return work.doInConnection(connection);
        };
        T result = Objects.requireNonNull(jdbc.execute(guarded));
        HeldLocks.add(transaction, locks);
        return result;
    }
}
