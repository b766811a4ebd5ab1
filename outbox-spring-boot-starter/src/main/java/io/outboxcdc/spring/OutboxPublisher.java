package io.outboxcdc.spring;

import io.outboxcdc.client.outbox.Outbox;
import io.outboxcdc.client.outbox.OutboxEvent;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.util.Assert;

import java.util.List;
import java.util.Objects;
import java.util.UUID;
import javax.sql.DataSource;

/**
 * Writes events to the outbox in the current JDBC or JPA transaction, so they are published if and only if it commits.
 * Thread-safe.
 */
public class OutboxPublisher {

    private final Outbox outbox;
    private final DataSource dataSource;
    private final JdbcTemplate jdbc;

    /** For an additional outbox or data source. Its transaction manager must be a bean. */
    public OutboxPublisher(Outbox outbox, DataSource dataSource) {
        this.outbox = outbox;
        this.dataSource = dataSource;
        this.jdbc = new JdbcTemplate(dataSource);
    }

    /**
     * Publishes {@code payload} as JSON, as {@link #publish(OutboxEvent)} does.
     *
     * @param aggregateType selects the topic
     * @param aggregateId its string form becomes the record key
     */
    public UUID publish(String aggregateType, Object aggregateId, String eventType, Object payload) {
        Assert.notNull(aggregateId, "aggregateId is null. Save the entity first if its id is generated.");
        return publish(OutboxEvent.of(aggregateType, aggregateId.toString())
                .withEventType(eventType)
                .withPayload(payload));
    }

    /**
     * Publishes one event and returns its id.
     *
     * @throws org.springframework.transaction.IllegalTransactionStateException if the data source has no transaction,
     *     or it is read-only or has completed
     * @throws io.outboxcdc.client.outbox.InvalidEventException if the event could not be routed
     * @throws org.springframework.dao.DataAccessException if the database rejects it
     */
    public UUID publish(OutboxEvent event) {
        return publishAll(List.of(event)).get(0);
    }

    /** Publishes events in order, as one JDBC batch, and returns their ids. Throws as {@link #publish(OutboxEvent)} does. */
    public List<UUID> publishAll(List<OutboxEvent> events) {
        TransactionTracker.requireWritable(dataSource);
        ConnectionCallback<List<UUID>> append = connection -> outbox.append(connection, events);
        return Objects.requireNonNull(jdbc.execute(append));
    }
}
