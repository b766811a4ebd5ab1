package io.outboxcdc.it;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A child process that can be restarted, with the output of all its runs in one file. Closing it sends SIGKILL. */
public class LoggedProcess implements AutoCloseable {

    public static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int REPORTED_CHARACTERS = 20_000;

    private final ProcessBuilder builder;
    private final Path file;
    private @Nullable Process process;

    /** Prepares a process, which {@link #start()} starts. */
    public LoggedProcess(ProcessBuilder builder, Path file, Map<String, String> environment) {
        this.builder =
                builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(file.toFile()));
        this.file = file;
        // Settings of the developer's shell must not send a test's traces anywhere.
        builder.environment().keySet().removeIf(name -> name.startsWith("OTEL_"));
        builder.environment().putAll(environment);
    }

    public static LoggedProcess start(Path folder, Map<String, String> environment, String... command)
            throws IOException {
        Path file = Files.createTempFile(folder, "process", ".log");
        LoggedProcess started =
                new LoggedProcess(new ProcessBuilder(command).directory(folder.toFile()), file, environment);
        started.start();
        return started;
    }

    /** Prepares a process that inherits only {@code PATH}. */
    public static LoggedProcess isolated(Path folder, Map<String, String> environment, String... command) {
        ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
        builder.environment().keySet().retainAll(Set.of("PATH"));
        return new LoggedProcess(builder, folder.resolve(Path.of(command[0]).getFileName() + ".log"), environment);
    }

    /** A JVM with only the quick compiler, for a quick start. */
    public static ProcessBuilder java(int heapMegabytes, String... arguments) {
        ProcessBuilder builder = new ProcessBuilder(JAVA, "-Xmx" + heapMegabytes + "m", "-XX:TieredStopAtLevel=1");
        builder.command().addAll(List.of(arguments));
        return builder;
    }

    /** Does nothing while it runs. */
    public final void start() {
        try {
            if (!isAlive()) {
                process = builder.start();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The current or last run. */
    public final Process process() {
        return Objects.requireNonNull(process, "not started");
    }

    public final boolean isAlive() {
        return process != null && process.isAlive();
    }

    public final String log() {
        try {
            return new String(Files.readAllBytes(file), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs it until it exits, and returns the log. */
    public final String run() {
        start();
        awaitUntil(() -> !isAlive());
        return log();
    }

    /** Returns the log. */
    public final String awaitExit(int exitCode) throws InterruptedException {
        process().waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        kill();
        assertThat(process().exitValue()).as(log()).isEqualTo(exitCode);
        return log();
    }

    /** Retries a condition that throws. Fails with the end of the log if it is still false after the process has exited. */
    public final void awaitUntil(Callable<Boolean> condition) {
        AtomicBoolean exited = new AtomicBoolean();
        try {
            await().pollInSameThread()
                    .dontCatchUncaughtExceptions()
                    .atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(200))
                    .ignoreExceptions()
                    .failFast(() -> exited.getAndSet(!isAlive()) && !isAlive())
                    .until(condition);
        } catch (RuntimeException e) {
            String text = log();
            throw new AssertionError(file + ": " + text.substring(Math.max(0, text.length() - REPORTED_CHARACTERS)), e);
        }
    }

    public final MatchResult awaitOutput(String regex) {
        Pattern pattern = Pattern.compile(regex);
        if (!pattern.matcher(log()).find()) {
            awaitUntil(() -> pattern.matcher(log()).find());
        }
        return pattern.matcher(log()).results().findFirst().orElseThrow();
    }

    /** Sends a signal, such as {@code STOP}. */
    final void signal(String name) throws IOException, InterruptedException {
        Shell.run("kill -s " + name + " " + process().pid(), Map.of());
    }

    /** Sends SIGTERM, and returns the exit code. */
    final int stop() throws InterruptedException {
        process().destroy();
        if (!process().waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw new IllegalStateException("The process does not end: " + logWithThreads());
        }
        return process().exitValue();
    }

    /** The log of a JVM, with the thread dump that SIGQUIT makes it print. */
    final String logWithThreads() {
        try {
            if (isAlive()) {
                signal("QUIT");
                await().pollDelay(Duration.ofSeconds(1)).until(() -> true);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return log();
    }

    /** SIGKILL, also to its children. */
    public final void kill() {
        if (isAlive()) {
            List<ProcessHandle> children = process().descendants().toList();
            process().destroyForcibly().onExit().join();
            children.forEach(ProcessHandle::destroyForcibly);
        }
    }

    public final void killAndRestart() {
        kill();
        start();
    }

    @Override
    public final void close() {
        kill();
    }
}
