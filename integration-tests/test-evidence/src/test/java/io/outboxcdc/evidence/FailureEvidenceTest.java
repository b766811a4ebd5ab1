package io.outboxcdc.evidence;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.Semaphore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

/** Runs the nested classes in a JVM of their own, as a build would. */
class FailureEvidenceTest {

    /** Keeps an IDE or a build from running the nested classes directly. */
    private static final String LAUNCHED = "evidence.launched";

    @TempDir
    Path folder;

    private String console = "";

    @Test
    void aFailedClassKeepsItsOwnLinesOfADeletedLog() throws Exception {
        assertThat(run(Passing.class, Failing.class)).isZero();

        assertThat(keptLogs(Passing.class)).doesNotExist();
        assertThat(keptLogs(Failing.class).resolve("server.log")).hasContent("failing");
        assertThat(console).contains("server.log", "  failing");
    }

    @Test
    void aTestThatIgnoresItsTimeoutLeavesItsLogsAndThreadsAndEndsTheJvm() throws Exception {
        assertThat(run(Hanging.class)).isEqualTo(1);

        assertThat(keptLogs(Hanging.class).resolve("server.log")).hasContent("hanging");
        assertThat(console).contains("Semaphore.acquireUninterruptibly", "  hanging");
    }

    private Path keptLogs(Class<?> test) {
        return folder.resolve("target/surefire-reports/" + test.getName() + "-logs");
    }

    private int run(Class<?>... tests) throws IOException, InterruptedException {
        ProcessBuilder command = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + folder,
                "-Djunit.jupiter.execution.timeout.default=" + (tests[0] == Hanging.class ? 5 : 300),
                "-cp",
                System.getProperty("java.class.path"),
                Launch.class.getName());
        for (Class<?> test : tests) {
            command.command().add(test.getName());
        }
        Process jvm =
                command.directory(folder.toFile()).redirectErrorStream(true).start();
        console = new String(jvm.getInputStream().readAllBytes(), UTF_8);
        return jvm.waitFor();
    }

    private static Path log(String line) throws IOException {
        Path log = Path.of("server.log");
        Files.writeString(log, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        Path link = Path.of(System.getProperty("outbox.log.links")).resolve(log);
        if (Files.notExists(link)) {
            Files.createLink(link, log);
        }
        return log;
    }

    static final class Launch {
        private Launch() {}

        public static void main(String[] tests) {
            System.setProperty(LAUNCHED, "true");
            for (String test : tests) {
                LauncherFactory.create()
                        .execute(LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClass(test))
                                .build());
            }
        }
    }

    @EnabledIfSystemProperty(named = LAUNCHED, matches = "true")
    static class Passing {
        @Test
        void passes() throws IOException {
            assertThat(log("passing")).exists();
        }
    }

    @EnabledIfSystemProperty(named = LAUNCHED, matches = "true")
    static class Failing {
        @Test
        void fails() throws IOException {
            Files.delete(log("failing"));
            throw new AssertionError("On purpose");
        }
    }

    @EnabledIfSystemProperty(named = LAUNCHED, matches = "true")
    static class Hanging {
        @Test
        void hangs() throws IOException {
            log("hanging");
            new Semaphore(0).acquireUninterruptibly();
        }
    }
}
