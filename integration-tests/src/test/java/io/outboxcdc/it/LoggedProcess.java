package io.outboxcdc.it;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A child process with its output in a file. Closing it sends SIGKILL. */
record LoggedProcess(Process process, Path file) implements AutoCloseable {

    static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    static LoggedProcess start(Path folder, Map<String, String> environment, String... command) throws IOException {
        Path file = Files.createTempFile(folder, "process", ".log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(file.toFile());
        // Settings of the developer's shell must not send a test's traces anywhere.
        builder.environment().keySet().removeIf(name -> name.startsWith("OTEL_"));
        builder.environment().putAll(environment);
        return new LoggedProcess(builder.start(), file);
    }

    String output() throws IOException {
        return new String(Files.readAllBytes(file), UTF_8);
    }

    /** Returns the output. */
    String awaitExit(int exitCode) throws IOException, InterruptedException {
        process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        close();
        assertThat(process.exitValue()).as(output()).isEqualTo(exitCode);
        return output();
    }

    /** Fails with the output as soon as the process ends. */
    void awaitUntil(Callable<Boolean> condition) throws IOException {
        try {
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(500))
                    .failFast(() -> !process.isAlive())
                    .until(condition);
        } catch (RuntimeException e) {
            throw new AssertionError(output(), e);
        }
    }

    MatchResult awaitOutput(String regex) throws IOException {
        Pattern pattern = Pattern.compile(regex);
        awaitUntil(() -> pattern.matcher(output()).find());
        return pattern.matcher(output()).results().findFirst().orElseThrow();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
