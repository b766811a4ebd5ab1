package io.outboxcdc.monitor.config;

import io.outboxcdc.service.HttpUrl;

import java.net.URI;
import java.util.Map;
import java.util.TreeSet;

/** Validates the addresses of other services, without connecting to them. */
final class Addresses {

    private static final String SERVERS = "bootstrap.servers";
    private static final URI NONE = URI.create("");

    private final Entries entries;

    Addresses(Entries entries) {
        this.entries = entries;
    }

    /**
     * A Connect cluster's Kafka client settings. The broker addresses are validated, because a typo would look like a Kafka
     * outage.
     */
    Map<String, String> kafka(String cluster) {
        String prefix = Option.CLUSTER_KAFKA.key(cluster, "");
        Map<String, String> settings = entries.under(prefix);
        String servers = settings.getOrDefault(SERVERS, "");
        if (!settings.isEmpty() && servers.isBlank()) {
            entries.problem(prefix + SERVERS + " is missing; under " + prefix + "* there is only "
                    + String.join(", ", new TreeSet<>(settings.keySet())));
        } else if (!settings.isEmpty()
                && !servers.contains("${")
                && !servers.matches("[^,]+:\\d+\\s*(,[^,]+:\\d+\\s*)*")) {
            entries.problem(prefix + SERVERS + " must be a comma-separated list of host:port");
        }
        return settings;
    }

    /**
     * Parses an HTTP URL. An invalid one is reported as a problem, and yields an empty URI.
     *
     * @param login where to configure the credentials instead
     */
    URI web(String key, String text, String login) {
        try {
            return text.isEmpty() ? NONE : HttpUrl.parse(text, login);
        } catch (IllegalArgumentException e) {
            entries.problem(key + " " + e.getMessage());
            return NONE;
        }
    }
}
