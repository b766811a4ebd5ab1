package io.outboxcdc.admin.internal.read;

import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A Connect cluster to read.
 *
 * @param connectors those whose offsets are read
 * @param kafka client settings; empty if Kafka is not monitored
 * @param groups the consumer groups whose lag is read
 */
public record ConnectTarget(
        String name,
        URI url,
        Optional<String> user,
        Optional<String> password,
        Set<String> connectors,
        Map<String, String> kafka,
        List<String> groups) {

    public ConnectTarget watching(Set<String> names) {
        return new ConnectTarget(name, url, user, password, names, kafka, groups);
    }

    @Override
    public String toString() {
        return "Connect cluster " + name + " at " + url;
    }
}
