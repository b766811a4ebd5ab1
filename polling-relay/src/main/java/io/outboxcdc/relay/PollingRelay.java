package io.outboxcdc.relay;

import io.outboxcdc.relay.config.Configuration;
import io.outboxcdc.relay.core.AggregateKey;
import io.outboxcdc.relay.core.EventRow;
import io.outboxcdc.relay.database.CleanUp;
import io.outboxcdc.relay.database.NotificationListener;
import io.outboxcdc.relay.database.OutboxLayout;
import io.outboxcdc.relay.database.ShardTable;
import io.outboxcdc.relay.database.Statements;
import io.outboxcdc.relay.hold.HoldChecks;
import io.outboxcdc.relay.publish.ClusterCheck;
import io.outboxcdc.relay.publish.TopicWatch;
import io.outboxcdc.relay.publish.Topics;
import io.outboxcdc.relay.publish.TransactionCheck;
import io.outboxcdc.relay.serve.Counts;
import io.outboxcdc.relay.serve.Pages;
import io.outboxcdc.relay.serve.RelayMetric;
import io.outboxcdc.relay.shard.RelayContext;
import io.outboxcdc.relay.shard.Shards;
import io.outboxcdc.router.internal.connector.acks.KafkaLogs;
import io.outboxcdc.service.ConfigurationException;
import io.outboxcdc.service.Daemons;
import io.outboxcdc.service.ReadOnlyServer;
import io.outboxcdc.sql.internal.task.OutboxName;
import org.apache.kafka.clients.admin.Admin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** An instance of the relay that runs until it is closed. Any number of them may run on one outbox. Thread-safe. */
public final class PollingRelay implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PollingRelay.class);
    private static final int TICKS_PER_LEASE = 4;
    private static final Duration RECONNECT = Duration.ofSeconds(1);
    private static final long BROKER_CHECK_SECONDS = 5;

    private final Counts counts;
    private final Admin admin;
    private final TransactionCheck transactions;
    private final Shards shards;
    private final ReadOnlyServer server;
    private final NotificationListener listener;
    private final TopicWatch topicWatch;
    private final CleanUp cleanUp;
    private final ScheduledExecutorService timers;

    /** Apart from the timers, which a stop waits for. */
    private final ScheduledExecutorService brokerWatch =
            Executors.newSingleThreadScheduledExecutor(Daemons.named("relay-brokers"));

    private boolean closed;

    private PollingRelay(RelayContext context) throws IOException {
        Configuration configuration = context.configuration();
        this.admin = context.admin();
        this.counts = context.counts();
        this.transactions = context.transactions();
        this.shards = new Shards(context, ManagementFactory.getRuntimeMXBean().getName() + " " + UUID.randomUUID());
        counts.compute(RelayMetric.LAG_SECONDS, shards::lagSeconds);
        this.topicWatch = context.topicWatch();
        counts.compute(RelayMetric.LOST_TOPICS, topicWatch::lostTopics);
        Configuration.Retention retention = configuration.retention();
        this.cleanUp = new CleanUp(
                configuration.database(),
                retention.keep(),
                retention.batchRows(),
                configuration.routerSettings().maxRecordBytes());
        this.listener = new NotificationListener(configuration.database(), RECONNECT, shards::wake);
        this.timers = Executors.newScheduledThreadPool(3, Daemons.named("relay-timer"));
        this.server = ReadOnlyServer.start(
                configuration.httpAddress(),
                configuration.httpPort(),
                Optional.empty(),
                new Pages(counts, shards::readinessProblem));
    }

    /**
     * Validates the outbox and starts publishing.
     *
     * @throws ConfigurationException listing every reason why the relay cannot use the outbox
     * @throws IOException if the HTTP port cannot be opened
     * @throws SQLException if the database is unavailable
     * @throws org.apache.kafka.common.KafkaException if the Kafka client settings are invalid
     */
    public static PollingRelay start(Configuration configuration)
            throws ConfigurationException, IOException, SQLException {
        List<String> problems = new ArrayList<>();
        OutboxLayout layout;
        try (Connection connection = configuration.database().connect()) {
            layout = OutboxLayout.read(connection, configuration.database().table(), configuration.columns(), problems)
                    .orElseThrow(
                            () -> new ConfigurationException("The database " + configuration.database(), problems));
            Statements sql = new Statements(connection, layout.table());
            HoldChecks.atStart(sql, layout, configuration.holdLimit().isPresent())
                    .ifPresent(problems::add);
            if (!problems.isEmpty()) {
                throw new ConfigurationException("The database " + configuration.database(), problems);
            }
        }
        checkColumns(layout, configuration);
        if (!layout.role().endsWith("outbox_relay")) {
            LOG.warn(
                    "Logged in as {}: rows that violate the table's check constraint cannot be marked as"
                            + " published, and block their shard. Use the pipeline's outbox_relay role.",
                    layout.role());
        }
        configuration.warnings().forEach(LOG::warn);
        Admin admin = Admin.create(configuration.kafka().admin());
        try {
            PollingRelay relay = new PollingRelay(checkKafka(configuration, layout, admin));
            relay.begin(configuration);
            return relay;
        } catch (ConfigurationException | IOException | SQLException | RuntimeException e) {
            admin.close(Duration.ZERO);
            throw e;
        }
    }

    /** A Kafka that is down does not prevent the start, because each shard checks again before it publishes. */
    private static RelayContext checkKafka(Configuration configuration, OutboxLayout layout, Admin admin)
            throws ConfigurationException, SQLException {
        ClusterCheck cluster = new ClusterCheck(configuration.kafka());
        TransactionCheck transactions = new TransactionCheck(admin, configuration.delivery());
        try (Connection connection = configuration.database().connect()) {
            Statements sql = new Statements(connection, layout.table());
            if (cluster.refresh(sql)) {
                transactions.refresh();
            }
            Optional<String> problem = cluster.compare(sql).or(transactions::refusal);
            if (problem.isPresent()) {
                throw new ConfigurationException("The database " + configuration.database(), List.of(problem.get()));
            }
            String installation = ShardTable.installation(sql);
            if (!installation.isEmpty()) {
                requireChosenTopics(configuration, ShardTable.pipelineName(sql));
            }
            return new RelayContext(
                    configuration,
                    layout,
                    installation,
                    admin,
                    new Topics(admin, configuration.topics()),
                    cluster,
                    new TopicWatch(
                            cluster, new KafkaLogs(admin, configuration.kafka().admin())),
                    transactions,
                    new Counts());
        }
    }

    /**
     * The default topics are those of the pipeline {@code outbox}. Others cannot be implied, because the commands cannot read a
     * relay's settings, and would look for its events in the wrong topics.
     */
    private static void requireChosenTopics(Configuration configuration, Optional<String> pipeline)
            throws ConfigurationException {
        if (pipeline.isEmpty() || configuration.router().containsKey("route.topic.replacement")) {
            return;
        }
        OutboxName name = new OutboxName(pipeline.get());
        throw new ConfigurationException(
                "The database " + configuration.database(),
                List.of(
                        ("pipeline %s would share its topics with other pipelines. Set router.route.topic.replacement=%s$1"
                                        + " and router.dead.letter.topic=%s, and give outboxctl these topics in --topics and --dead-letter-topic")
                                .formatted(name.name(), name.eventTopicPrefix(), name.deadLetterTopic())));
    }

    /** The router validates the columns at its first row, so routing a dummy row reveals errors at startup. */
    private static void checkColumns(OutboxLayout layout, Configuration configuration) throws ConfigurationException {
        // Validates the unchanged options first, so that an invalid one fails with the router's own message.
        RelayContext.records(configuration, layout, configuration.router());
        Map<String, String> options = new HashMap<>(configuration.router());
        options.put("on.invalid.event", "dead-letter");
        EventRow row = new EventRow(
                0,
                "",
                new AggregateKey(null, null),
                0,
                Instant.EPOCH,
                Collections.nCopies(layout.columns().size(), null),
                Map.of());
        try {
            RelayContext.records(configuration, layout, options).of(row, Instant.EPOCH);
        } catch (RuntimeException e) {
            throw new ConfigurationException(
                    "The database " + configuration.database(), List.of(String.valueOf(e.getMessage())));
        }
    }

    private void begin(Configuration configuration) {
        long tick = configuration.lease().toMillis() / TICKS_PER_LEASE;
        var ticking = timers.scheduleWithFixedDelay(shards::tick, 0, tick, TimeUnit.MILLISECONDS);
        var measuring = timers.scheduleWithFixedDelay(shards::measure, tick, tick, TimeUnit.MILLISECONDS);
        long interval = configuration.retention().interval().toMillis();
        var cleaning = timers.scheduleWithFixedDelay(this::deleteExpired, interval, interval, TimeUnit.MILLISECONDS);
        var watching = brokerWatch.scheduleWithFixedDelay(
                transactions::refresh, BROKER_CHECK_SECONDS, BROKER_CHECK_SECONDS, TimeUnit.SECONDS);
        assert !watching.isDone() && !ticking.isDone() && !measuring.isDone() && !cleaning.isDone();
        Daemons.named("relay-listener").newThread(listener).start();
    }

    /** The base URL of the metrics and health endpoints. */
    public URI url() {
        return server.url();
    }

    private void deleteExpired() {
        if (shards.isWithdrawn()) {
            return;
        }
        try {
            try (Connection connection = cleanUp.database().connect()) {
                topicWatch.check(new Statements(connection, cleanUp.database().table()));
            }
            int removed;
            do {
                removed = cleanUp.run();
                counts.add(RelayMetric.REMOVED, removed);
            } while (removed == cleanUp.batchRows() && !timers.isShutdown());
        } catch (SQLException | RuntimeException e) {
            LOG.warn("Failed to delete expired events: {}", e.toString());
        }
    }

    /** Stops after the current batches. Further calls do nothing. */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        listener.close();
        brokerWatch.shutdownNow();
        timers.shutdown();
        try {
            if (!timers.awaitTermination(10, TimeUnit.SECONDS)) {
                timers.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        shards.close();
        admin.close(Duration.ofSeconds(1));
        server.close();
    }
}
