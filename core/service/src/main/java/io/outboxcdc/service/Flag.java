package io.outboxcdc.service;

import java.util.function.Consumer;

/**
 * A command-line option of the monitor or the relay.
 *
 * @param label stands for the value in the help; empty if the flag takes none
 * @param validator throws {@link IllegalArgumentException} for an invalid value, without quoting a secret
 */
public record Flag(String name, String label, String description, Consumer<String> validator) {

    public static Flag withoutValue(String name, String description) {
        return new Flag(name, "", description, value -> {});
    }

    static Flag of(Endpoint endpoint) {
        String description = "or %s; %s if the file sets none".formatted(endpoint.ownVariable(), endpoint);
        return new Flag(endpoint.flag(), "VALUE", description, value -> {});
    }

    String usage() {
        return "  %-27s %s".formatted(name + " " + label, description);
    }
}
