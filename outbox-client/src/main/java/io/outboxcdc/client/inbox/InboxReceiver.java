package io.outboxcdc.client.inbox;

import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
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
    private final DataSource dataSource;
    private final Inbox inbox;
    private final Function<Claims, Intake> intakes;
    private final TrackingProxy.Receiver withoutOffsets;
    private final InboxProcessor processor;

    private InboxReceiver(DataSource dataSource, Inbox inbox, RetryPolicy retry, MessageHandler handler) {
        MessageStore store = new MessageStore(inbox.consumer(), retry, inbox.table());
        this.dataSource = dataSource;
        this.inbox = inbox;
        this.intakes = claims -> new Intake(dataSource, inbox, claims, store, handler, false, counters, () -> false);
        this.withoutOffsets = receiver(Claims.withoutOffsets(inbox));
        this.processor = new InboxProcessor(
                dataSource, inbox.consumer(), store, retry, handler, DeadLetterSink.NONE, counters, () -> false);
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
     * This method does not detect that the database has lost commits; {@link #attach} does.
     *
     * @throws SQLException if the database is unavailable; deliver the same record again
     */
    public void receive(ConsumerRecord<byte[], byte[]> record) throws SQLException {
        withoutOffsets.receive(record);
    }

    /**
     * Wraps a Kafka consumer, so that it rereads what the database loses in a failover or restore. Use only the returned consumer afterwards.
     *
     * @param kafka has a {@code group.id} and {@code enable.auto.commit=false}
     * @throws IllegalArgumentException if it has already subscribed
     */
    public ReceivingConsumer attach(Consumer<byte[], byte[]> kafka) {
        if (!kafka.subscription().isEmpty()) {
            throw new IllegalArgumentException(
                    "The consumer has already subscribed. Attach it first, and subscribe with the returned consumer.");
        }
        OffsetTracker tracker = new OffsetTracker(kafka, dataSource, inbox);
        return TrackingProxy.of(kafka, tracker, receiver(tracker));
    }

    private TrackingProxy.Receiver receiver(Claims claims) {
        // Keep the Intake of a failed call. It remembers a handler failure that it could not record, so that redelivery
        // does not rerun the handler.
        Map<TopicPartition, Intake> unfinished = new ConcurrentHashMap<>();
        return record -> {
            TopicPartition partition = new TopicPartition(record.topic(), record.partition());
            Intake intake = Objects.requireNonNullElseGet(unfinished.remove(partition), () -> intakes.apply(claims));
            try {
                intake.takeOne(records.messages(List.of(record)).get(0));
            } catch (SQLException e) {
                counters.databaseTroubles.increment();
                unfinished.put(partition, intake);
                throw e;
            }
        };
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
