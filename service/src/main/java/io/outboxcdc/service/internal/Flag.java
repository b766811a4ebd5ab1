package io.outboxcdc.service.internal;

import java.util.function.Consumer;

/**
 * A command-line option of the monitor or the relay.
 *
 * @param label stands for the value in the help; empty if the flag takes none
 * @param validator throws {@link IllegalArgumentException} for an invalid value, without quoting a secret
 */
public record Flag(String name, String label, String description, Consumer<String> validator) {

    /** The exit code for invalid arguments. */
    public static final int USAGE_EXIT_CODE = 2;

    public static final Flag CHECK = withoutValue("--check", "validates the configuration and exits");

    public static Flag withoutValue(String name, String description) {
        return new Flag(name, "", description, value -> {});
    }

    public String usage() {
        return "  %-27s %s".formatted(name + " " + label, description);
    }
}
