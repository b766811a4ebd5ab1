package io.outboxcdc.stack;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * How one component of the stack is started and stopped.
 *
 * @param name the name shown to users
 * @param command supplies the command line at each start
 * @param environment variables to add to those of this JVM
 * @param folder the working directory
 * @param log the file for standard output and standard error
 * @param isReady the readiness check, which is polled and may take a few seconds
 * @param stopSignal the signal for a clean shutdown
 * @param killSignal see {@link Guardian#launch}
 */
record Part(
        String name,
        Supplier<List<String>> command,
        Map<String, String> environment,
        Path folder,
        Path log,
        BooleanSupplier isReady,
        String stopSignal,
        String killSignal) {

    static final Duration START_TIMEOUT = Duration.ofMinutes(5);
    static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
}
