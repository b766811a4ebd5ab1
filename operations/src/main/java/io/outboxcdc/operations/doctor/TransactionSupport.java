package io.outboxcdc.operations.doctor;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.kafka.KafkaClients;
import io.outboxcdc.pipeline.kafka.KafkaCluster;
import io.outboxcdc.pipeline.kafka.KafkaClusterReader;
import io.outboxcdc.pipeline.model.ConnectorSettings;
import io.outboxcdc.sql.internal.task.MarkerDefect;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Whether Connect workers can enable exactly-once on these brokers. A worker that cannot begin a transaction runs none of its
 * source connectors, so this has to be known before a worker is changed.
 *
 * @param log empty until the cluster's first transaction has created it
 */
public record TransactionSupport(KafkaCluster kafka, Optional<Log> log) {

    public static final String NOT_CHECKED = "NOT_CHECKED";

    private static final String LOG = "__transaction_state";
    private static final String FACTOR = "transaction.state.log.replication.factor";
    private static final String MIN_ISR = "transaction.state.log.min.isr";
    private static final String MAX_TIMEOUT = "transaction.max.timeout.ms";
    private static final String BROKERS = "brokers";

    /** The producer's default, which the workers' leader and their other connectors use. */
    private static final long TIMEOUT_MILLIS = 60_000;

    /** The partition of the transaction log that has the fewest in-sync replicas to spare. */
    public record Log(long inSync, long minInSync) {}

    /** Only reads: asking for a transaction coordinator would create the log. */
    public static TransactionSupport read(Map<?, ?> client) throws InterruptedException {
        KafkaCluster kafka = KafkaClusterReader.read(client, List.of());
        Admin admin = Admin.create(
                KafkaClients.withTimeout(client, KafkaClients.timeout(client).orElse(KafkaClients.TIMEOUT)));
        try {
            return new TransactionSupport(kafka, readLog(admin, kafka.capsMinInSync()));
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    private static Optional<Log> readLog(Admin admin, boolean capped) throws InterruptedException {
        Optional<TopicDescription> topic = KafkaClients.answer(
                        admin.describeTopics(List.of(LOG)).allTopicNames())
                .map(topics -> topics.get(LOG));
        long minInSync = Optional.ofNullable(KafkaClients.configs(admin, ConfigResource.Type.TOPIC, List.of(LOG))
                        .get(LOG))
                .map(config -> config.get(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG))
                .map(entry -> Long.valueOf(entry.value()))
                .orElse(1L);
        return topic.flatMap(found -> found.partitions().stream()
                .map(partition -> new Log(
                        partition.isr().size(),
                        capped ? Math.min(minInSync, partition.replicas().size()) : minInSync))
                .min(Comparator.comparingLong(log -> log.inSync() - log.minInSync())));
    }

    public List<Problem> findings() {
        List<Problem> findings = new ArrayList<>();
        if (kafka.brokerSettings().number(FACTOR).isEmpty()) {
            findings.add(Problem.warning(
                    NOT_CHECKED,
                    BROKERS,
                    "cannot read the brokers' settings, so it is unknown whether they can run transactions",
                    "Pass --kafka-config with a login that has DescribeConfigs on the cluster."));
        } else {
            log.map(TransactionSupport::ofExistingLog).orElseGet(this::ofNewLog).ifPresent(findings::add);
        }
        if (kafka.brokerSettings().number(MAX_TIMEOUT).orElse(TIMEOUT_MILLIS) < TIMEOUT_MILLIS) {
            findings.add(Problem.error(
                    MAX_TIMEOUT,
                    BROKERS,
                    "the brokers refuse transactions with the producer's default timeout of " + TIMEOUT_MILLIS + " ms",
                    onBrokers(MAX_TIMEOUT + "=" + TIMEOUT_MILLIS)));
        }
        if (kafka.mayLoseTransactionMarkers()) {
            findings.add(Problem.error(
                    MarkerDefect.CODE,
                    BROKERS,
                    "the brokers run Kafka " + MarkerDefect.minorVersion(kafka.metadataLevel()) + ": "
                            + MarkerDefect.EFFECT,
                    "Keep at-least-once. If all brokers run a release with the fix, pass --accept KAFKA_20734,"
                            + " and set the connector's " + MarkerDefect.OPTION + " to that release."));
        }
        if (kafka.transactionVersion() >= 2) {
            findings.add(Problem.warning(
                    "TRANSACTION_VERSION",
                    BROKERS,
                    "with transaction.version=2 or later, a race in the producer's commit can hang a source connector"
                            + " other than OutboxConnector, and duplicate its records",
                    "If the workers run such connectors, move the outbox to other workers, or downgrade that feature;"
                            + " see docs/how-to/install.md#1-check-the-brokers."));
        }
        return findings;
    }

    private static Optional<Problem> ofExistingLog(Log log) {
        return log.inSync() >= log.minInSync()
                ? Optional.empty()
                : Optional.of(Problem.error(
                        "TOPIC_MIN_ISR",
                        "topic " + LOG,
                        "a partition of %s has %d in-sync replicas, below its min.insync.replicas=%d: transactions may fail"
                                .formatted(LOG, log.inSync(), log.minInSync()),
                        "Start the brokers that are down, or lower min.insync.replicas on that topic."));
    }

    private Optional<Problem> ofNewLog() {
        ConnectorSettings settings = kafka.brokerSettings();
        long factor = settings.number(FACTOR).orElse(1L);
        long minInSync = settings.number(MIN_ISR).orElse(1L);
        if (factor > kafka.brokers()) {
            return Optional.of(Problem.error(
                    "TOPIC_REPLICATION_FACTOR",
                    "new topic " + LOG,
                    "%s=%d needs that many brokers, but the cluster has %d: with exactly-once, no source connector would deliver"
                            .formatted(FACTOR, factor, kafka.brokers()),
                    "Start any broker that is down. Otherwise: "
                            + onBrokers("%s=%d and %s=%d"
                                    .formatted(FACTOR, kafka.brokers(), MIN_ISR, Math.max(1, kafka.brokers() - 1)))));
        }
        if (minInSync > factor && !kafka.capsMinInSync()) {
            return Optional.of(Problem.error(
                    "TOPIC_MIN_ISR",
                    "new topic " + LOG,
                    "%s=%d exceeds %s=%d: transactions may fail".formatted(MIN_ISR, minInSync, FACTOR, factor),
                    onBrokers(MIN_ISR + "=" + Math.max(1, factor - 1))));
        }
        return Optional.empty();
    }

    private static String onBrokers(String settings) {
        return "Set " + settings + " on every broker, and restart them one by one.";
    }
}
