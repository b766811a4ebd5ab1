package io.outboxcdc.it.platforms.brokers;

import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;

import static java.nio.charset.StandardCharsets.UTF_8;

/** A process that can be killed and restarted. Its log covers all runs. */
final class Daemon {

    private final ProcessBuilder builder;
    private final Path log;
    private @Nullable Process process;

    Daemon(Path folder, Map<String, String> environment, String... command) {
        log = folder.resolve(Path.of(command[0]).getFileName() + ".log");
        builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().keySet().retainAll(Set.of("PATH"));
        builder.environment().putAll(environment);
    }

    /** Does nothing while it runs. */
    void start() throws IOException {
        if (!isAlive()) {
            process = builder.start();
        }
    }

    boolean isAlive() {
        return process != null && process.isAlive();
    }

    /** Runs it until it exits, and returns the log. */
    String run() throws IOException {
        start();
        await(() -> !isAlive());
        return log();
    }

    String log() throws IOException {
        return new String(Files.readAllBytes(log), UTF_8);
    }

    /** Fails with the end of the log as soon as the process exits. */
    void await(Callable<Boolean> condition) throws IOException {
        AtomicBoolean exited = new AtomicBoolean();
        try {
            Awaitility.await()
                    .pollInSameThread()
                    .dontCatchUncaughtExceptions()
                    .atMost(Duration.ofMinutes(3))
                    .ignoreExceptions()
                    .failFast(() -> exited.getAndSet(!isAlive()) && !isAlive())
                    .until(condition);
        } catch (RuntimeException e) {
            String text = log();
            throw new AssertionError(log + ": " + text.substring(Math.max(0, text.length() - 3_000)), e);
        }
    }

    /** SIGKILL, also to its children. */
    void kill() {
        if (process != null && process.isAlive()) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().onExit().join();
        }
    }
}
