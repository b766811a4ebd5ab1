package io.outboxcdc.monitor.discovery;

import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What discovery knows. The state file stores these component names.
 *
 * @param database the monitor's address of the database. The bindings say nothing about another one
 * @param doubted the connectors that were seen to read elsewhere, or may have
 * @param defaultTaken whether a connector that is not watched has the default name
 */
public record Bindings(String database, List<Binding> watched, Set<String> doubted, boolean defaultTaken) {

    static Bindings initial(String database, List<Binding> watched) {
        return new Bindings(database, watched, Set.of(), false);
    }

    Optional<Binding> of(String connector) {
        return watched.stream()
                .filter(binding -> binding.connector().equals(connector))
                .findFirst();
    }

    /** The confirmed connectors. After a deletion, another team may have taken the name for its own database. */
    Set<String> bound(Map<String, ConnectorFacts> deployed) {
        return watched.stream()
                .filter(Binding::confirmed)
                .filter(binding -> !binding.deleted()
                        || Optional.ofNullable(deployed.get(binding.connector()))
                                .filter(found -> found.database().equals(binding.address()))
                                .isPresent())
                .map(Binding::connector)
                .collect(Collectors.toSet());
    }
}
