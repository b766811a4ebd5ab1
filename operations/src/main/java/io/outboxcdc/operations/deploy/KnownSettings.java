package io.outboxcdc.operations.deploy;

import io.debezium.connector.postgresql.PostgresConnector;
import io.outboxcdc.pipeline.model.ConnectorSettings;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.router.OutboxConnector;
import io.outboxcdc.router.OutboxRouter;
import org.apache.kafka.connect.source.SourceRecord;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The setting names of the bundled connector and router, for a check without a worker. */
final class KnownSettings {

    /** What Kafka Connect 4.3 itself reads of a source connector's configuration. */
    private static final Set<String> OF_CONNECT = Set.of(
            "name",
            "connector.class",
            "connector.plugin.version",
            "tasks.max",
            "tasks.max.enforce",
            "config.action.reload",
            "errors.log.enable",
            "errors.log.include.messages",
            "errors.retry.delay.max.ms",
            "errors.retry.timeout",
            "errors.tolerance",
            "exactly.once.support",
            "transaction.boundary",
            "transaction.boundary.interval.ms",
            "offsets.storage.topic",
            "transforms",
            "predicates",
            "key.converter",
            "value.converter",
            "header.converter");

    /** Prefixes under which plugins and clients define their own names. */
    private static final List<String> OPEN = List.of(
            "key.converter.",
            "value.converter.",
            "header.converter.",
            "predicates.",
            "producer.override.",
            "admin.override.",
            "consumer.override.");

    private static final List<String> OF_EVERY_TRANSFORM = List.of("type", "predicate", "negate", "plugin.version");

    private static final Set<String> CONNECTORS =
            Set.of(OutboxConnector.class.getName(), PostgresConnector.class.getName());

    private KnownSettings() {}

    /**
     * The valid setting names for this configuration. All settings of a connector or transform that is not bundled count as
     * valid.
     */
    static Set<String> of(Map<String, String> settings) {
        if (!CONNECTORS.contains(settings.getOrDefault("connector.class", "").trim())) {
            return settings.keySet();
        }
        Set<String> known = new HashSet<>(OF_CONNECT);
        PostgresConnector connector =
                Pipeline.of(settings).usesOutboxConnector() ? new OutboxConnector() : new PostgresConnector();
        known.addAll(connector.config().names());
        settings.keySet().stream()
                .filter(name -> OPEN.stream().anyMatch(name::startsWith))
                .forEach(known::add);
        Arrays.stream(settings.getOrDefault("transforms", "").split(",", -1))
                .map(alias -> "transforms." + alias.strip() + ".")
                .forEach(prefix -> addTransform(settings, prefix, known));
        return known;
    }

    private static void addTransform(Map<String, String> settings, String prefix, Set<String> known) {
        OF_EVERY_TRANSFORM.forEach(name -> known.add(prefix + name));
        if (new ConnectorSettings(settings).plugin(prefix + "type").equals("OutboxRouter")) {
            new OutboxRouter<SourceRecord>().config().names().forEach(name -> known.add(prefix + name));
        } else {
            settings.keySet().stream().filter(name -> name.startsWith(prefix)).forEach(known::add);
        }
    }
}
