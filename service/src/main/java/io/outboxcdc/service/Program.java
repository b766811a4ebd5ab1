package io.outboxcdc.service;

import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** The monitor or the relay: a picocli command with its name and its own flags, which {@link Launcher} runs. */
public interface Program {

    /** The addresses for which the program has a flag. */
    List<Endpoint> endpoints();

    default boolean takesSeveralFiles() {
        return false;
    }

    /** The value of an option that two files set differently; empty if that is an error. */
    default Optional<String> merge(String key, String first, String second) {
        return Optional.empty();
    }

    /** Throws {@link IllegalArgumentException} if the program's own flags are invalid, without quoting a secret. */
    default void validateFlags() {}

    /** Returns the exit code. The message of a checked exception is printed without a stack trace, so it must state the cause and the fix. */
    int run(ConfigurationFile file) throws ConfigurationException, IOException, SQLException, InterruptedException;
}
