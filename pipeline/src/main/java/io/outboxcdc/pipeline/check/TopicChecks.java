package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.kafka.KafkaCluster;
import io.outboxcdc.pipeline.kafka.KafkaCluster.Topic;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.model.Destination;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Router;
import io.outboxcdc.sql.internal.task.TopicPlan;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

import static io.outboxcdc.sql.internal.task.RouterDefaults.FRAMING_BYTES;

/** Settings of one topic, existing or still to be created, that can reject or lose the pipeline's records. */
record TopicChecks(Pipeline pipeline, String name, Topic topic, boolean exists, Findings out) {

    /** A heartbeat or an offset, with room for an embedded JSON schema. */
    private static final long CONTROL_RECORD_BYTES = 1024;

    /** How far ahead of the clock the router lets a timestamp column be. */
    private static final long HOUR_MILLIS = 3_600_000;

    private static final long LARGE_SEGMENT_BYTES = 64 * 1024 * 1024;

    static void run(Pipeline pipeline, KafkaCluster kafka, Findings out) {
        ProducerBufferCheck.run(pipeline, kafka, out);
        Set<String> names = new TreeSet<>(kafka.topics().keySet());
        names.addAll(pipeline.allowedTopics());
        names.addAll(pipeline.deadLetterTopics());
        pipeline.heartbeatTopic().ifPresent(names::add);
        // Also check the topics of aggregate types that have not occurred yet.
        names.addAll(pipeline.chain().usualEventTopics());
        names.removeIf(name -> !pipeline.writes(name) && !name.contains("*"));
        boolean creates = pipeline.usesOutboxConnector()
                || kafka.brokerSettings().flag("auto.create.topics.enable", true)
                || pipeline.settings().text("topic.creation.default.partitions").isPresent();
        for (String name : names) {
            boolean exists = kafka.topicNames().contains(name);
            Findings ofTopic = out.on((exists ? "topic " : "new topic ") + name);
            Topic topic = exists ? kafka.topics().get(name) : kafka.asCreated(pipeline, name, kind(pipeline, name));
            if (!exists && !creates) {
                ofTopic.add(
                        ofMissing(pipeline, kafka, name),
                        "TOPIC_MISSING",
                        "neither Connect nor the brokers create topic " + name + ": its first record blocks the task",
                        "Create it, or set topic.creation.default.partitions and topic.creation.default.replication.factor.");
            } else if (topic != null) {
                new TopicChecks(pipeline, name, topic, exists, ofTopic).check(kafka);
            }
        }
    }

    private static TopicPlan.Kind kind(Pipeline pipeline, String name) {
        if (Destination.matches(pipeline.deadLetterTopics(), name)) {
            return TopicPlan.Kind.DEAD_LETTERS;
        }
        return pipeline.heartbeatTopic().equals(Optional.of(name)) ? TopicPlan.Kind.HEARTBEATS : TopicPlan.Kind.EVENTS;
    }

    /** Only the heartbeat topic is certain to get a record. A topic that this login may not see can exist nevertheless. */
    private static Problem.Level ofMissing(Pipeline pipeline, KafkaCluster kafka, String name) {
        if (name.contains("*")) {
            return Problem.Level.INFO;
        }
        boolean certain = pipeline.sendsHeartbeats()
                && pipeline.heartbeatTopic().equals(Optional.of(name))
                && !kafka.denied().containsKey(name);
        return certain ? Problem.Level.ERROR : Problem.Level.WARNING;
    }

    private void check(KafkaCluster kafka) {
        boolean deadLetters = kind(pipeline, name) == TopicPlan.Kind.DEAD_LETTERS;
        boolean heartbeats = kind(pipeline, name) == TopicPlan.Kind.HEARTBEATS;
        boolean events = pipeline.isEventTopic(name) || (name.contains("*") && !deadLetters && !heartbeats);
        replication(kafka, heartbeats);
        size(events || deadLetters);
        timestamps(events && pipeline.routers().stream().anyMatch(router -> router.requires(ColumnRole.TIMESTAMP)));
        if (topic.settings().list("cleanup.policy").contains("compact") && (events || deadLetters)) {
            String effect =
                    deadLetters ? "it rejects dead letters without a key" : "only each key's last event is kept";
            out.errorIf(
                    deadLetters,
                    "TOPIC_COMPACTED",
                    out.object() + " is compacted: " + effect,
                    set("cleanup.policy=delete")
                            + (exists
                                    ? " Check its retention.ms first, because Kafka then deletes the older records."
                                    : ""));
        }
        if (deadLetters && expires()) {
            // The router alone cannot see a topic that a later transform chooses.
            out.errorIf(
                    !pipeline.usesOutboxConnector() && pipeline.chain().renames(),
                    "DEAD_LETTERS_EXPIRE",
                    out.object() + " has limited retention: unresolved dead letters disappear, and cannot be redriven",
                    set("retention.ms=-1,retention.bytes=-1")
                            + (exists && pipeline.usesOutboxConnector()
                                    ? " OutboxConnector does so if the limit is the brokers' default, and it has AlterConfigs."
                                    : ""));
        }
        for (Router router : pipeline.routers()) {
            long needed = router.options().number("topic.partitions").orElse(0L);
            if (events && router.places("partition") && topic.partitions() > 0 && topic.partitions() < needed) {
                out.error(
                        "TOPIC_PARTITIONS",
                        out.object() + " has " + topic.partitions() + " of " + needed
                                + " partitions: a row that names a missing one blocks the task",
                        "Add partitions, which moves the keys of rows that name none, or lower "
                                + router.setting("topic.partitions") + ".");
            }
        }
        boolean offsets = !events && !deadLetters && !heartbeats;
        if (offsets
                && pipeline.requiresExactlyOnce()
                && topic.settings().number("segment.bytes").orElse(0L) > LARGE_SEGMENT_BYTES) {
            out.warn(
                    "OFFSETS_TOPIC_SEGMENTS",
                    out.object() + " has large segments, which delay compaction: task starts get slower with uptime",
                    set("segment.bytes=4194304,min.cleanable.dirty.ratio=0.1")
                            + " OutboxConnector does so if it has AlterConfigs.");
        }
        if (exists && topic.settings().raw().isEmpty()) {
            out.info("NOT_CHECKED", "cannot read the settings of " + out.object(), "Grant DescribeConfigs on it.");
        }
    }

    /**
     * Whether the topic's records expire. A new topic inherits the broker's retention, which can be set in three units; the
     * smallest one that is set applies.
     */
    private boolean expires() {
        long period = Stream.of("ms", "minutes", "hours")
                .flatMap(unit -> topic.settings().number("retention." + unit).stream())
                .findFirst()
                .orElse(-1L);
        return period >= 0 || topic.settings().number("retention.bytes").orElse(-1L) >= 0;
    }

    private void replication(KafkaCluster kafka, boolean disposable) {
        int brokers = kafka.brokers();
        String fix = exists
                ? "Add replicas with kafka-reassign-partitions."
                : set("replication.factor=" + Math.min(3, brokers));
        String found = out.object() + " has replication factor " + topic.replicas();
        if (topic.replicas() == 1 && brokers > 1) {
            String effect =
                    disposable ? "the task stalls while that broker is down" : "one lost disk loses its records";
            out.warn("TOPIC_NOT_REPLICATED", found + " on " + brokers + " brokers: " + effect, fix);
        }
        if (!exists && brokers > 0 && topic.replicas() > brokers) {
            out.warn("TOPIC_REPLICATION_FACTOR", found + ": it cannot be created on " + brokers + " live brokers", fix);
        }
        if (topic.replicas() > 0
                && !kafka.capsMinInSync()
                && topic.settings().number("min.insync.replicas").orElse(1L) > topic.replicas()) {
            out.warn("TOPIC_MIN_ISR", found + ", below min.insync.replicas: brokers may reject every write", fix);
        }
    }

    private void size(boolean carriesRows) {
        long limit = topic.settings().number("max.message.bytes").orElse(Long.MAX_VALUE);
        Optional<Long> ofRouter = carriesRows ? pipeline.maxRecordBytes() : Optional.of(CONTROL_RECORD_BYTES);
        long needed = ofRouter.map(bytes -> bytes + FRAMING_BYTES).orElse(pipeline.maxRequestBytes());
        String found = out.object() + " has max.message.bytes=" + limit;
        String batch = "producer.override.batch.size";
        if (limit < needed) {
            String lower = carriesRows
                    ? " Or set OutboxRouter's max.record.bytes to at most " + (limit - FRAMING_BYTES) + "."
                    : "";
            // OutboxConnector tells the router the limits of existing topics, so an oversized event becomes a dead
            // letter.
            boolean handled = exists
                    && pipeline.isEventTopic(name)
                    && !pipeline.deadLetterTopics().isEmpty()
                    && pipeline.usesOutboxConnector();
            out.errorIf(
                    ofRouter.isPresent() && !handled,
                    "TOPIC_MAX_MESSAGE_BYTES",
                    found + ": a larger record is rejected",
                    set("max.message.bytes=" + needed) + lower);
        }
        if (carriesRows && pipeline.settings().number(batch).orElse(0L) > limit) {
            out.warn(batch, found + ": it rejects full batches", "Remove " + batch + ", or lower it to " + limit + ".");
        }
    }

    /**
     * Checks the topic's timestamp limits. Only a timestamp column makes records old; without one they carry the time at which
     * the connector read them.
     */
    private void timestamps(boolean fromColumn) {
        if (topic.settings().keyword("message.timestamp.type", "").equals("logappendtime")) {
            return;
        }
        for (String side : List.of("before", "difference", "after")) {
            String key = "message.timestamp." + side + ".max.ms";
            long needed = fromColumn && !side.equals("after") ? Long.MAX_VALUE : HOUR_MILLIS;
            long limit = topic.settings().number(key).orElse(Long.MAX_VALUE);
            if (limit >= needed) {
                continue;
            }
            String found = out.object() + " has " + key + "=" + limit;
            // Under an hour, a slow broker or a wrong clock can put even the capture time outside the window.
            if (exists && limit >= HOUR_MILLIS && routerReplacesTimes()) {
                out.info(
                        "TOPIC_TIMESTAMP_LIMIT",
                        found + ": an older event gets its capture time instead of the column's",
                        "Make sure that the connector has DescribeConfigs on the topic, or the task fails on such an event.");
            } else {
                out.errorIf(
                        fromColumn && !routerReplacesTimes(),
                        "TOPIC_TIMESTAMP_LIMIT",
                        found + ": a record outside that window is rejected",
                        set(key + "=" + needed));
            }
        }
    }

    /** OutboxConnector tells OutboxRouter the limits of a topic once it exists, but only under the name that the router gives it. */
    private boolean routerReplacesTimes() {
        return pipeline.usesOutboxConnector()
                && !pipeline.chain().renames()
                && pipeline.routers().stream()
                        .noneMatch(router -> router.stock() && router.requires(ColumnRole.TIMESTAMP));
    }

    /** For a new topic, names the connector's keys. Connect refuses them without both counts of the default group. */
    private String set(String settings) {
        if (exists) {
            return "Set " + settings + " on the topic.";
        }
        String prefix = TopicPlan.prefix(pipeline.settings().raw(), name);
        List<String> keys = new ArrayList<>();
        for (String setting : settings.split(",", -1)) {
            keys.add(prefix + setting);
        }
        for (String count : List.of(TopicPlan.PARTITIONS, TopicPlan.REPLICAS)) {
            String key = TopicPlan.DEFAULT_GROUP + count;
            if (pipeline.settings().text(key).isEmpty() && keys.stream().noneMatch(set -> set.startsWith(key + "="))) {
                keys.add(key + "=-1");
            }
        }
        return "Set " + String.join(", ", keys) + " in the connector.";
    }
}
