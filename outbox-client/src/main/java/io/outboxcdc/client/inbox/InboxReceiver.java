package io.outboxcdc.client.inbox;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.sql.DataSource;

/**
 * The inbox for a framework that owns the poll loop. It deduplicates, retries and keeps order per key as
 * {@link InboxConsumer} does, but with one transaction per message and no threads of its own.
 *
 * <p>Thread-safe, provided that the records of a partition arrive one at a time and in order.
 */
public final class InboxReceiver {

    private final Counters counters = new Counters();
    private final Records records = new Records(counters);
    private final Supplier<Intake> intakes;
    private final InboxProcessor processor;

    /** An intake remembers a handler failure that it could not record, so that redelivery does not run the handler again. */
    private final Map<TopicPartition, Intake> unfinished = new ConcurrentHashMap<>();

    private InboxReceiver(DataSource dataSource, Inbox inbox, RetryPolicy retry, MessageHandler handler) {
        MessageStore store = new MessageStore(inbox.consumer(), retry, inbox.table());
        this.intakes = () -> new Intake(dataSource, inbox, store, handler, false, counters, () -> false);
        this.processor = new InboxProcessor(
                dataSource, inbox.consumer(), store, retry, handler, Outlet.NONE, counters, () -> false);
        processor.limitToOneMessagePerTransaction();
    }

    /**
     * Creates a receiver. The caller must read with {@code isolation.level=read_committed}.
     *
     * @throws IllegalArgumentException if the policy has a dead-letter topic
     */
    public static InboxReceiver of(DataSource dataSource, Inbox inbox, RetryPolicy retry, MessageHandler handler) {
        if (retry.deadLetterTopic().isPresent()) {
            throw new IllegalArgumentException(
                    "InboxReceiver cannot send dead letters. Use RetryPolicy.parkAfter or InboxConsumer.");
        }
        return new InboxReceiver(dataSource, inbox, retry, handler);
    }

    /**
     * Handles a record, stores it for a retry, or skips it as a duplicate. Its offset may be committed afterwards.
     *
     * @throws SQLException if the database is unavailable; deliver the same record again
     */
    public void receive(ConsumerRecord<byte[], byte[]> record) throws SQLException {
        TopicPartition partition = new TopicPartition(record.topic(), record.partition());
        Intake intake = Objects.requireNonNullElseGet(unfinished.remove(partition), intakes);
        try {
            intake.takeOne(records.messages(List.of(record)).get(0));
        } catch (SQLException e) {
            counters.databaseTroubles.increment();
            unfinished.put(partition, intake);
            throw e;
        }
    }

    /**
     * Handles stored messages that are due. Call it periodically, and again at once when it returns true.
     *
     * @return whether any message was due
     */
    public boolean retryDue() throws SQLException {
        try {
            return processor.round();
        } catch (SQLException e) {
            counters.databaseTroubles.increment();
            throw e;
        }
    }

    /** The totals since this receiver was created. */
    public InboxCounts counts() {
        return counters.counts();
    }
}
