package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.kafka.KafkaAcls;
import io.outboxcdc.pipeline.kafka.KafkaCluster;
import io.outboxcdc.pipeline.model.ConnectorSettings;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.sql.internal.task.MarkerDefect;
import io.outboxcdc.sql.internal.task.OffsetKey;
import io.outboxcdc.sql.internal.task.RouterDefaults;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Whether the brokers can create the pipeline's topics and complete its transactions. */
final class KafkaChecks {

    private KafkaChecks() {}

    static void run(Pipeline pipeline, Facts facts, Findings out) {
        collisions(pipeline, facts.kafka().map(KafkaCluster::topicNames).orElse(Set.of()), out);
        Optional<Boolean> guarded = pipeline.usesOutboxConnector()
                ? facts.deployed()
                        .flatMap(ConnectorFacts::storedOffset)
                        .flatMap(offset -> OffsetKey.DELIVERY_GUARD.findBoolean(offset.values()))
                : Optional.of(false);
        if (pipeline.usesOutboxConnector() && !guarded.orElse(true)) {
            out.warn(
                    "DELIVERY_GUARD_UNAVAILABLE",
                    "the task could not install its delivery guard, so events can overtake a failed write,"
                            + " and it does not detect stalled topics or topic limits",
                    "Use Apache Kafka Connect 3.7 to 4.4. The worker's log has the cause.");
        }
        facts.kafka().ifPresent(kafka -> {
            if (kafka.transactionVersion() >= 2) {
                commitRace(pipeline, facts.deployed().isPresent(), guarded, out.on("brokers"));
            }
            lostMarkers(pipeline, kafka, out.on("brokers"));
            TopicChecks.run(pipeline, kafka, out);
            List<String> denied = KafkaAcls.topics(pipeline).stream()
                    .filter(kafka.denied()::containsKey)
                    .toList();
            if (!denied.isEmpty()) {
                out.on("brokers")
                        .warn(
                                "KAFKA_ACL",
                                "this Kafka login may not read " + String.join(", ", denied)
                                        + ", so they are not checked",
                                kafka.denied().getOrDefault(denied.get(0), ""));
            }
        });
        String key = "producer.override.max.request.size";
        long needed = pipeline.maxRecordBytes().orElse(0L) + RouterDefaults.FRAMING_BYTES;
        if (pipeline.maxRequestBytes() < needed) {
            String problem = "the router's max.record.bytes exceeds the producer's limit of "
                    + pipeline.maxRequestBytes() + " bytes";
            out.errorIf(pipeline.settings().number(key).isPresent(), key, problem, "Set " + key + "=" + needed + ".");
        }
        if (pipeline.routers().stream().anyMatch(router -> router.eventTopics().isEmpty())) {
            out.info(
                    "NOT_CHECKED",
                    "route.topic.replacement could yield any topic, so existing event topics are not checked",
                    "List the aggregate types in OutboxRouter's route.topic.allow.list.");
        }
    }

    /**
     * Transaction version 2 has a race in the producer's commit, which the delivery guard avoids by flushing first. It is reported
     * for every connector, because a worker with exactly-once enabled runs all of them in transactions.
     */
    private static void commitRace(Pipeline pipeline, boolean deployed, Optional<Boolean> guarded, Findings out) {
        boolean optional = pipeline.settings()
                .text("delivery.guard.required")
                .filter("false"::equalsIgnoreCase)
                .isPresent();
        if (guarded.isEmpty() && !optional) {
            // Normally no risk: only an offset can confirm the guard, and a task that requires it does not run without
            // it.
            if (deployed && pipeline.requiresExactlyOnce()) {
                out.info(
                        "TRANSACTION_VERSION",
                        "no stored offset confirms the connector's delivery guard yet, which exactly-once needs on these brokers",
                        "Nothing, unless this note remains after the first offset is stored. Then upgrade the plugin.");
            }
        } else if (!guarded.orElse(false)) {
            out.add(
                    pipeline.requiresExactlyOnce() ? Problem.Level.WARNING : Problem.Level.INFO,
                    "TRANSACTION_VERSION",
                    "the brokers use transaction.version=2 or later: with exactly-once, a race in the producer's commit can hang the task and duplicate events",
                    guarded.isEmpty()
                            ? "No offset confirms the delivery guard, which prevents it. Run outboxctl doctor once the current plugin streams."
                            : pipeline.readsBinlog()
                                    ? "Workers with exactly.once.source.support=disabled are not affected. Otherwise set that, or transaction.version=1."
                                    : "Use io.outboxcdc.router.OutboxConnector with its delivery guard, transaction.version=1, or "
                                            + "workers with exactly.once.source.support=disabled and the at-least-once configuration.");
        }
    }

    private static void lostMarkers(Pipeline pipeline, KafkaCluster kafka, Findings out) {
        ConnectorSettings settings = pipeline.settings();
        if (kafka.exactlyOnceWorkers().orElse(true)
                && MarkerDefect.forbidsTransactions(
                        kafka.metadataLevel(),
                        settings.text(MarkerDefect.OPTION).orElse(""),
                        settings.text(MarkerDefect.ACCEPT_OPTION).orElse(""))) {
            boolean transactional = kafka.exactlyOnceWorkers().isPresent() || pipeline.requiresExactlyOnce();
            out.add(
                    transactional ? Problem.Level.ERROR : Problem.Level.INFO,
                    MarkerDefect.CODE,
                    "the brokers run Kafka " + MarkerDefect.minorVersion(kafka.metadataLevel()) + ", and the workers "
                            + (transactional ? "use" : "may use") + " exactly-once: " + MarkerDefect.EFFECT,
                    MarkerDefect.REMEDY);
        }
    }

    private static void collisions(Pipeline pipeline, Set<String> existing, Findings out) {
        Map<String, String> taken = new HashMap<>();
        existing.forEach(topic -> taken.put(topic.replace('.', '_'), topic));
        for (String topic : pipeline.allowedTopics()) {
            String other = taken.putIfAbsent(topic.replace('.', '_'), topic);
            if (other != null && !other.equals(topic)) {
                String problem = "topic " + topic + " collides with " + other + ": Kafka treats . and _ as equal";
                out.error(
                        "route.topic.allow.list",
                        problem,
                        "Rename the aggregate type, or set route.topic.replacement.");
            }
        }
    }
}
