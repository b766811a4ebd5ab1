package io.outboxcdc.cli;

import java.util.List;
import java.util.ServiceLoader;
import java.util.stream.Stream;

/** Adds commands to {@code outboxctl}. Implementations are found by {@link ServiceLoader}. */
public interface CommandProvider {

    /** Classes annotated as picocli commands. */
    List<Class<?>> commands();

    /** Whether the message of this failure explains it without a stack trace. */
    boolean isExpected(Exception failure);

    static Stream<CommandProvider> installed() {
        return ServiceLoader.load(CommandProvider.class, CommandProvider.class.getClassLoader()).stream()
                .map(ServiceLoader.Provider::get);
    }
}
