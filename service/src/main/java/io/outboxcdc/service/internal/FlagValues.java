package io.outboxcdc.service.internal;

import java.util.Map;
import java.util.Optional;

/** The flags that a command line sets. */
public record FlagValues(Map<String, String> byName) {

    public boolean has(Flag flag) {
        return byName.containsKey(flag.name());
    }

    public Optional<String> value(Flag flag) {
        return Optional.ofNullable(byName.get(flag.name()));
    }
}
