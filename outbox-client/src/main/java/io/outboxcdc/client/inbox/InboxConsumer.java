package io.outboxcdc.client.inbox;

import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;

/**
 * A Kafka consumer that applies the effect of each message once. It commits offsets after the database transaction, and
 * skips the duplicates that a crash causes. A failed message is stored in {@code inbox_message} and retried. Later
 * messages with its key wait in order, and other keys continue. While the database is unavailable, offsets do not
 * advance. If the database loses commits, as in a failover, the consumer rereads their messages.
 *
 * <p>{@link #run()} blocks until {@link #close()}:
 *
 * <pre>{@code
 * InboxConsumer consumer = InboxConsumer.builder("billing", dataSource, handler)
 *         .kafka("bootstrap.servers", "kafka:9092")
 *         .topics("outbox.event.order")
 *         .build();
 * new Thread(consumer, "billing").start();
 * }</pre>
 *
 * <p>It needs one connection, plus one per worker. Instances with the same name form a consumer group.
 */
public final class InboxConsumer implements Runnable, AutoCloseable {

    private static final Duration POLL = Duration.ofMillis(200);

    /** How long {@link #close()} lets the current poll continue. Slow handlers could need minutes to finish it. */
    private static final int POLL_GRACE_SECONDS = 5;

    private static final int HANDLER_GRACE_SECONDS = 25;

    private final InboxConsumerBuilder settings;
    private final Counters counters = new Counters();
    private final AtomicBoolean started = new AtomicBoolean();
    private final CountDownLatch stopping = new CountDownLatch(1);
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean aborted;

    InboxConsumer(InboxConsumerBuilder settings) {
        this.settings = settings;
    }

    /**
     * Returns a builder.
     *
     * @param consumer the name under which messages are claimed, and the default group id; changing it abandons the
     *     claims
     * @param dataSource the database of the inbox and the effects; its role must be able to change the inbox's rows
     */
    public static InboxConsumerBuilder builder(String consumer, DataSource dataSource, MessageHandler handler) {
        return new InboxConsumerBuilder(consumer, dataSource, handler);
    }

    /** Returns the totals since this consumer was created. */
    public InboxCounts counts() {
        return counters.counts();
    }

    /** The assigned partitions that wait because Kafka has deleted their next records. */
    public List<InboxGap> gaps() {
        return List.copyOf(counters.gaps);
    }

    /**
     * Consumes until {@link #close()} or an interrupt. Call it only once.
     *
     * @throws org.apache.kafka.common.KafkaException on a permanent error, such as an invalid group, a missing ACL or a
     *     missing offset
     */
    @Override
    public void run() {
        if (!started.compareAndSet(false, true)) {
            throw new IllegalStateException("A consumer can run only once. Build a new one.");
        }
        MessageStore store = new MessageStore(settings.inbox, settings.retry);
        InboxContext context = new InboxContext(
                settings.dataSource,
                new QueueTransactions(settings.dataSource),
                settings.inbox,
                settings.retry,
                store,
                settings.handler,
                counters,
                () -> aborted);
        boolean interrupted = false;
        try (DeadLetterSink deadLetterSink = DeadLetterSink.of(settings);
                Workers workers = Workers.start(
                        settings.workers, context, InboxProcessor.batching(context, deadLetterSink), () -> true);
                // Declared last and so closed first, which releases the partitions while a worker is still finishing.
                KafkaConsumer<byte[], byte[]> kafka = new KafkaConsumer<>(
                        ConsumerSettings.forConsumer(settings.kafka, settings.inbox.consumer()),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer())) {
            OffsetTracker tracker = new OffsetTracker(kafka, context, ConsumerSettings.startsAtEnd(settings.kafka));
            Consumer<byte[], byte[]> tracked = TrackingProxy.of(kafka, tracker);
            Intake intake = new Intake(context, tracker, settings.storeFirst);
            tracked.subscribe(settings.topics);
            consume(new Partitions(tracked, settings.inbox.consumer()), intake, workers);
            interrupted = intake.wasInterrupted();
        } catch (InterruptException e) {
            Thread.currentThread().interrupt();
        } finally {
            counters.gaps.clear();
            ended.countDown();
        }
        if (interrupted) {
            Failures.logInterrupt(settings.inbox.consumer());
            Thread.currentThread().interrupt();
        }
    }

    private void consume(Partitions partitions, Intake intake, Workers workers) {
        ReconnectTimer backoff = new ReconnectTimer();
        Records reader = new Records(counters);
        while (stopping.getCount() > 0 && !intake.wasInterrupted()) {
            workers.requireAlive();
            ConsumerRecords<byte[], byte[]> records = partitions.poll(POLL, backoff.isWaiting());
            if (records.isEmpty()) {
                continue;
            }
            try {
                List<InboxMessage> messages = reader.messages(records);
                if (intake.take(messages)) {
                    workers.wake(messages.size());
                }
                backoff.reset();
            } catch (ShutdownException e) {
                return;
            } catch (SQLException | RuntimeException e) {
                counters.databaseTroubles.increment();
                Failures.logDatabaseError(settings.inbox.consumer(), backoff.begin(), e);
                partitions.rewind(records);
                continue;
            }
            if (!intake.wasInterrupted()) {
                partitions.commit(records);
            }
        }
    }

    /**
     * Stops {@link #run()} after the current messages, and waits for it. After 5 seconds it stops between two messages,
     * and those of the open transaction are redelivered.
     *
     * @throws IllegalStateException if a handler has not returned after 30 seconds
     */
    @Override
    public void close() {
        stopping.countDown();
        if (!started.get()) {
            return;
        }
        try {
            aborted = !ended.await(POLL_GRACE_SECONDS, TimeUnit.SECONDS);
            if (!ended.await(HANDLER_GRACE_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException("Consumer " + settings.inbox.consumer()
                        + " is still in a handler after 30 s. It stops when the handler returns.");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
