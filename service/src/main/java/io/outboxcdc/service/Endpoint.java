package io.outboxcdc.service;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An address that every program takes from a flag or the environment. Each has a generic variable, as {@code outboxctl up} prints
 * it, and one with the prefix {@code OUTBOX_}, which takes precedence.
 */
public enum Endpoint {
    JDBC_URL("--jdbc-url"),
    KAFKA_BOOTSTRAP_SERVERS("--bootstrap-servers"),
    CONNECT_URL("--connect-url");

    private final String flag;

    Endpoint(String flag) {
        this.flag = flag;
    }

    public String flag() {
        return flag;
    }

    public String ownVariable() {
        return "OUTBOX_" + name();
    }

    /** The name of the variable that sets this address. Blank variables count as not set. */
    public Optional<String> variable(Map<String, String> environment) {
        return Stream.of(ownVariable(), name())
                .filter(name -> !environment.getOrDefault(name, "").isBlank())
                .findFirst();
    }

    /** The address in the environment. For the database, an empty URI stands for the libpq variables. */
    public Optional<String> value(Map<String, String> environment) {
        boolean libpq = this == JDBC_URL
                && Stream.of("PGHOST", "PGDATABASE", "PGSERVICE")
                        .anyMatch(name -> !environment.getOrDefault(name, "").isBlank());
        return variable(environment)
                .map(environment::get)
                .map(String::strip)
                .or(() -> libpq ? Optional.of("postgresql://") : Optional.empty());
    }

    /** Whether the prefixed variable is set. */
    public boolean isOverridden(Map<String, String> environment) {
        return variable(environment).filter(ownVariable()::equals).isPresent();
    }

    /**
     * Sets an option of the monitor or the relay from the environment, and returns whether it did. The generic variable only fills a
     * gap in the file: left over in a shell, it would otherwise make a relay publish its events to the wrong broker.
     */
    public boolean applyTo(ConfigurationFile file, String key) {
        if (isOverridden(file.environment())) {
            file.discard(key);
        }
        Optional<String> value = value(file.environment()).filter(found -> !file.has(key));
        value.ifPresent(found -> file.set(key, found));
        return value.isPresent();
    }
}
