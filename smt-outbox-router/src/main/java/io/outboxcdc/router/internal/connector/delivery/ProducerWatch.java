package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.router.internal.connector.ConnectorSettings;
import io.outboxcdc.router.internal.connector.DaemonThreads;
import io.outboxcdc.router.internal.connector.acks.KafkaLogs;
import io.outboxcdc.router.internal.connector.acks.LossDetector;
import io.outboxcdc.router.internal.kafka.BatchingSender;
import io.outboxcdc.router.internal.kafka.Brokers;
import io.outboxcdc.router.internal.kafka.KafkaTopicCatalog;
import io.outboxcdc.router.internal.kafka.SendWindow;
import io.outboxcdc.router.internal.upstream.ConnectField;
import io.outboxcdc.sql.internal.task.MarkerDefect;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.network.Selectable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Owns a task's {@link GuardedProducer}, and the admin client and background threads that support it. The <em>watchdog</em> threads
 * fail the producer when a write stalls. The task's thread creates and starts the watch, and any thread may close it.
 */
final class ProducerWatch {

    private static final int ADMIN_TIMEOUT_MILLIS = 10_000;
    private static final long RELEASE_MILLIS = 250;

    private static final Logger LOG = LoggerFactory.getLogger(ProducerWatch.class);

    /** One entry for each running task of this worker. Their number matters, because they share the heap for their batches. */
    private static final Set<ProducerWatch> RUNNING = ConcurrentHashMap.newKeySet();

    final ConnectorSettings settings;
    final AbstractConfig config;
    final Admin admin;
    final KafkaTopicCatalog catalog;
    final Optional<LossDetector> losses;
    final GuardedProducer producer;
    final Optional<String> offsetsTopic; // present only with transactions
    final Optional<PromptFlush> promptFlush;
    final Optional<EarlyOffsets> earlyOffsets;
    private final ScheduledExecutorService watchdog;
    private final ExtraProducers extras = new ExtraProducers();
    private final boolean mayAddProducers;

    ProducerWatch(WorkerTaskAccess worker, ConnectorSettings settings) throws ReflectiveOperationException {
        this.settings = settings;
        offsetsTopic = worker.transactionalOffsetsTopic();
        config = worker.producerConfig();
        earlyOffsets = worker.earlyOffsets();
        Producer<byte[], byte[]> original = worker.producer();
        liftSendBuffer(original);
        admin = adminOf(config);
        // With fewer acks, an acknowledged record can be past the end that Kafka reports.
        losses = Set.of("all", "-1").contains(config.getString(ProducerConfig.ACKS_CONFIG))
                ? Optional.of(new LossDetector(new KafkaLogs(admin, adminSettings(config))))
                : Optional.empty();
        catalog = new KafkaTopicCatalog(admin, !settings.laterTransforms().mayRename(), this::writtenTopics);
        BatchLimit batchLimit = new BatchLimit(config.getInt(ProducerConfig.BATCH_SIZE_CONFIG), catalog);
        PartitionGrouping grouping = PartitionGrouping.of(config, settings, catalog, RUNNING::size);
        FailStop failStop =
                worker.needsFailStop(settings) ? FailStop.atFailedWrite(original) : FailStop.onRequest(original);
        BatchingSender sender = senderFor(original);
        // Each producer would keep its own buffers of a chosen batch size. Otherwise the conditions are those of
        // grouping.
        mayAddProducers = offsetsTopic.isEmpty() && grouping.isAllowed() && sender.grows();
        producer = new GuardedProducer(original, sender, failStop, batchLimit, grouping, offsetsTopic, losses);
        DaemonThreads threads = new DaemonThreads(name(config));
        // Without transactions, the watchdog also sends records, which can block until its second thread sees a stall.
        watchdog = Executors.newScheduledThreadPool(offsetsTopic.isPresent() ? 1 : 2, threads);
        promptFlush = offsetsTopic.isEmpty() && PromptFlush.isNeeded(config)
                ? Optional.of(new PromptFlush(original::flush, threads))
                : Optional.empty();
    }

    private Set<String> writtenTopics() {
        return losses.map(detector -> detector.marks().keySet()).orElse(Set.of());
    }

    private BatchingSender senderFor(Producer<byte[], byte[]> original) {
        long heapBytes = Runtime.getRuntime().maxMemory();
        SendWindow window =
                new SendWindow(config.getLong(ProducerConfig.BUFFER_MEMORY_CONFIG), heapBytes, RUNNING::size);
        boolean chosen = config.originals().containsKey(ProducerConfig.BATCH_SIZE_CONFIG);
        return new BatchingSender(original, window, catalog, !chosen);
    }

    /**
     * Lets the operating system size the socket buffer of new connections, unless the user has chosen a size. Kafka's default of
     * 128 kB limits the bytes per round trip.
     */
    private void liftSendBuffer(Producer<?, ?> original) {
        if (config.originals().containsKey(ProducerConfig.SEND_BUFFER_CONFIG)) {
            return;
        }
        try {
            Object client = ConnectField.NETWORK_CLIENT.of(ConnectField.SENDER.of(original));
            ConnectField.SEND_BUFFER.set(client, Selectable.USE_DEFAULT_BUFFER_SIZE);
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.warn(
                    "Cannot enlarge the send buffer in this Kafka version, which slows distant brokers: {}",
                    e.toString());
        }
    }

    /** The producer's settings reach the same cluster as the same principal. */
    static Admin adminOf(AbstractConfig producer) {
        return Admin.create(adminSettings(producer));
    }

    private static Map<String, Object> adminSettings(AbstractConfig producer) {
        Map<String, Object> settings = new HashMap<>(producer.originals());
        settings.put(AdminClientConfig.CLIENT_ID_CONFIG, name(producer));
        settings.put(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, ADMIN_TIMEOUT_MILLIS);
        settings.put(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, ADMIN_TIMEOUT_MILLIS);
        return settings;
    }

    private static String name(AbstractConfig producer) {
        return producer.getString(ProducerConfig.CLIENT_ID_CONFIG) + "-guard";
    }

    @SuppressWarnings("FutureReturnValueIgnored") // close() cancels it
    void start() {
        RUNNING.add(this);
        if (offsetsTopic.isPresent()) {
            watchdog.execute(() -> OffsetsCompaction.enable(admin, offsetsTopic.orElseThrow()));
            // The brokers can be upgraded under a running task.
            watchdog.scheduleWithFixedDelay(() -> brokerDefect().ifPresent(producer::fail), 1, 1, TimeUnit.MINUTES);
            // The cluster's size and version decide whether a transaction writes to one broker after another.
            repeat(() -> producer.turns().readCluster(admin));
        } else {
            // The producer may still hold records that it has collected, and a paused task does not poll to send them.
            watchdog.scheduleWithFixedDelay(
                    producer::releaseIfIdle, RELEASE_MILLIS, RELEASE_MILLIS, TimeUnit.MILLISECONDS);
        }
        if (mayAddProducers) {
            watchdog.execute(() -> extras.openIfDistant(admin, config, producer.pool()));
        }
        StallDetector detector = new StallDetector(
                producer.pending(),
                topics -> TopicHealth.read(admin, topics),
                producer.pool()::longestThrottle,
                StallDetector.heartbeatTopic(settings.all()));
        long interval = StallDetector.INTERVAL.toMillis();
        watchdog.scheduleWithFixedDelay(
                () -> detector.check().ifPresent(producer::fail), interval, interval, TimeUnit.MILLISECONDS);
    }

    /** Refuses transactions on brokers that can lose a marker. Empty also if the brokers do not answer. */
    Optional<DeliveryException> brokerDefect() {
        try {
            int level = Brokers.metadataLevel(admin);
            if (MarkerDefect.forbidsTransactions(
                    level,
                    Objects.toString(settings.all().get(MarkerDefect.OPTION), ""),
                    Objects.toString(settings.all().get(MarkerDefect.ACCEPT_OPTION), ""))) {
                return Optional.of(new DeliveryException(
                        TaskCode.KAFKA_20734,
                        "The brokers run Kafka %s, and this worker uses exactly-once: %s. %s"
                                .formatted(
                                        MarkerDefect.minorVersion(level), MarkerDefect.EFFECT, MarkerDefect.REMEDY)));
            }
        } catch (ExecutionException e) {
            LOG.info("Cannot check the brokers' version for known defects: {}", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return Optional.empty();
    }

    /** Runs the action now, and then every five minutes. */
    @SuppressWarnings("FutureReturnValueIgnored") // close() cancels it
    void repeat(Runnable action) {
        watchdog.scheduleWithFixedDelay(action, 0, 5, TimeUnit.MINUTES);
    }

    void close() {
        RUNNING.remove(this);
        watchdog.shutdownNow();
        promptFlush.ifPresent(PromptFlush::close);
        admin.close(Duration.ZERO);
        extras.close();
    }
}
