package io.outboxcdc.boot;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A child process whose output goes to a file. */
public record Program(Process process, Path log) implements AutoCloseable {

    public static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();
    public static final Duration PATIENCE = Duration.ofMinutes(5);

    public static Program start(Path folder, Map<String, String> environment, String... command) throws IOException {
        Path log = Files.createTempFile(folder, "output", ".log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().put("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1");
        builder.environment().putAll(environment);
        return new Program(builder.start(), log);
    }

    public String output() throws IOException {
        return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    }

    public void assertSucceeds() throws IOException, InterruptedException {
        assertSucceedsWithin(PATIENCE);
    }

    public void assertSucceedsWithin(Duration timeout) throws IOException, InterruptedException {
        assertThat(process.waitFor(timeout.toSeconds(), TimeUnit.SECONDS))
                .as("Still running after %s s:%n%s", timeout.toSeconds(), output())
                .isTrue();
        assertThat(process.exitValue()).as("%s", output()).isZero();
    }

    /** Waits for output that matches, and returns its first group. */
    public String awaitOutput(String regex) throws IOException {
        Pattern pattern = Pattern.compile(regex);
        await().atMost(PATIENCE)
                .failFast(() -> assertThat(process.isAlive()).as("%s", output()).isTrue())
                .untilAsserted(() -> assertThat(output()).containsPattern(pattern));
        return pattern.matcher(output()).results().findFirst().orElseThrow().group(1);
    }

    @Override
    public void close() throws InterruptedException {
        // A shell does not pass the signal on to its children.
        List<ProcessHandle> children = process.descendants().toList();
        process.destroy();
        if (!process.waitFor(1, TimeUnit.MINUTES)) {
            process.destroyForcibly().waitFor();
        }
        children.forEach(ProcessHandle::destroy);
    }

    static String classPath() {
        return classPathWithout("^$");
    }

    /** This JVM's class path, without the jars whose names contain a match. */
    static String classPathWithout(String regex) {
        Pattern absent = Pattern.compile(regex);
        return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !absent.matcher(new File(entry).getName()).find())
                .map(entry -> new File(entry).getAbsolutePath())
                .collect(Collectors.joining(File.pathSeparator));
    }
}
