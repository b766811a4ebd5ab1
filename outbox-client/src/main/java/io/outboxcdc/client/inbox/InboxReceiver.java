package io.outboxcdc.client.inbox;

import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

import java.io.Closeable;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;

/**
 * The inbox for a framework that owns the poll loop. It deduplicates, retries and keeps order per key as
 * {@link InboxConsumer} does, but with one transaction per message, and no threads unless you {@linkplain #startWorkers start workers}.
 *
 * <p>Thread-safe, provided that the records of a partition arrive one at a time and in order.
 */
public final class InboxReceiver {

    private final Counters counters = new Counters();
    private final Records records = new Records(counters);
    private final InboxContext context;
    private final TrackingProxy.Receiver withoutOffsets;
    private final InboxProcessor processor;
    private volatile @Nullable Workers workers;

    private InboxReceiver(DataSource dataSource, Inbox inbox, RetryPolicy retry, MessageHandler handler) {
        this.context = new InboxContext(
                dataSource,
                new QueueTransactions(dataSource),
                inbox,
                retry,
                new MessageStore(inbox, retry),
                handler,
                counters,
                () -> false);
        this.withoutOffsets = receiver(Claims.withoutOffsets(inbox));
        this.processor = InboxProcessor.oneByOne(context);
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
     * Wraps a Kafka consumer, so that it rereads what the database loses in a failover or restore, and stops a partition at a
     * {@linkplain #gaps gap}. Use only the returned consumer afterwards.
     *
     * @param kafka has a {@code group.id} and {@code enable.auto.commit=false}
     * @throws IllegalArgumentException if it has already subscribed
     */
    public ReceivingConsumer attach(Consumer<byte[], byte[]> kafka) {
        return attach(kafka, false);
    }

    /**
     * As {@link #attach}, but a group starts at the end of each existing topic for which it has no offsets. Use it in place of
     * {@code auto.offset.reset=latest}, which also skips the first records of partitions that are added later.
     *
     * @param kafka also has {@code auto.offset.reset=earliest}
     */
    public ReceivingConsumer attachAtEnd(Consumer<byte[], byte[]> kafka) {
        return attach(kafka, true);
    }

    private ReceivingConsumer attach(Consumer<byte[], byte[]> kafka, boolean atEnd) {
        if (!kafka.subscription().isEmpty()) {
            throw new IllegalArgumentException(
                    "The consumer has already subscribed. Attach it first, and subscribe with the returned consumer.");
        }
        OffsetTracker tracker = new OffsetTracker(kafka, context, atEnd);
        Workers running = workers;
        return TrackingProxy.of(
                kafka,
                tracker,
                running == null
                        ? receiver(tracker)
                        : new PollStorage(new Intake(context, tracker, true), counters, running));
    }

    /**
     * Handles different keys in parallel. Consumers that are attached afterwards only store their records, and these threads
     * handle them, with their retries. Each thread needs a connection. Call it at most once.
     *
     * @param active the threads take no further message while it is false
     * @return stops the threads, and waits up to 30 seconds for their handlers
     */
    public Closeable startWorkers(int number, BooleanSupplier active) {
        if (number < 1 || workers != null) {
            throw new IllegalArgumentException("Start the workers only once, and at least one.");
        }
        Workers started = Workers.start(number, context, processor, active);
        workers = started;
        return () -> started.close(Duration.ofSeconds(30));
    }

    private TrackingProxy.Receiver receiver(Claims claims) {
        // Keep the Intake of a failed call. It remembers a handler failure that it could not record, so that redelivery
        // does not rerun the handler.
        Map<TopicPartition, Intake> unfinished = new ConcurrentHashMap<>();
        return record -> {
            TopicPartition partition = new TopicPartition(record.topic(), record.partition());
            Intake intake = Objects.requireNonNullElseGet(
                    unfinished.remove(partition), () -> new Intake(context, claims, false));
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

    /** The assigned partitions that wait because Kafka has deleted their next records. */
    public List<InboxGap> gaps() {
        return List.copyOf(counters.gaps);
    }
}
