package io.outboxcdc.monitor.config;

import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.service.Values;

import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Reads the options of one Connect cluster. */
record ClusterSection(Entries entries) {

    private static final String SERVERS = "bootstrap.servers";

    ConnectTarget read() {
        Map<String, String> kafka = kafka();
        List<String> groups = Values.names(entries.text(Option.CLUSTER_GROUPS));
        if (kafka.isEmpty() && !groups.isEmpty()) {
            entries.problem(
                    Option.CLUSTER_GROUPS,
                    "has no effect without " + entries.of(SERVERS).key(Option.CLUSTER_KAFKA));
        }
        String login = "set " + entries.key(Option.CLUSTER_USER) + " and " + entries.key(Option.CLUSTER_PASSWORD);
        return new ConnectTarget(
                entries.name(),
                entries.httpUrl(Option.CLUSTER_URL, login).orElse(URI.create("")),
                entries.optional(Option.CLUSTER_USER),
                entries.optional(Option.CLUSTER_PASSWORD),
                Set.of(),
                kafka,
                groups);
    }

    /** The Kafka client settings. The broker addresses are validated, because a typo would look like a Kafka outage. */
    private Map<String, String> kafka() {
        String prefix = entries.of("").key(Option.CLUSTER_KAFKA);
        Map<String, String> settings = entries.file().under(prefix);
        settings.keySet().forEach(name -> entries.known().add(prefix + name));
        Entries brokers = entries.of(SERVERS);
        String servers = settings.get(SERVERS);
        if (servers == null) {
            if (!settings.isEmpty()) {
                brokers.problem(
                        Option.CLUSTER_KAFKA,
                        "is missing; under " + prefix + "* there is only "
                                + String.join(", ", new TreeSet<>(settings.keySet())));
            }
        } else if (!servers.contains("${") && !servers.matches("[^,]+:\\d+\\s*(,[^,]+:\\d+\\s*)*")) {
            brokers.problem(
                    Option.CLUSTER_KAFKA,
                    (servers.isBlank() ? "is empty; use" : "must be") + " a comma-separated list of host:port");
        }
        return settings;
    }
}
