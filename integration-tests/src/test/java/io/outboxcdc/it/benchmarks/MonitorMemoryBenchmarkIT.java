package io.outboxcdc.it.benchmarks;

import io.outboxcdc.it.fixture.InstalledArchive;
import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The peak resident memory of monitors that watch ten slots under writes, while their pages and metrics are requested. */
@Tag("benchmark")
@EnabledOnOs(OS.LINUX)
class MonitorMemoryBenchmarkIT {

    private static final Duration RUN = Duration.ofSeconds(Integer.getInteger("monitor.seconds", 150));
    private static final String JAR = TestHome.path() + "/monitoring/target/slot-monitor.jar";
    private static final List<String> PATHS =
            List.of("", "api/detail", "api/status", "metrics", "docs/how-to/react-to-a-slot-alert.md");

    @TempDir
    Path folder;

    @Test
    void bothLaunchersStayUnder128MiB() throws Exception {
        String launcher = InstalledArchive.unpack(folder).home() + "/bin/slot-monitor";
        try (TestServer server = TestServer.start(PostgresVersion.PG18, folder.resolve("data"));
                LoggedProcess plain = start(server, Map.of(), LoggedProcess.JAVA, "-jar", JAR);
                LoggedProcess archive = start(server, Map.of(), launcher);
                LoggedProcess image = start(
                        server,
                        Map.of("OUTBOX_CLASSPATH", JAR),
                        TestHome.path() + "/monitoring/src/main/docker/slot-monitor")) {
            server.run(
                    "SELECT pg_create_logical_replication_slot('slot' || n, 'pgoutput') FROM generate_series(1, 10) n");
            for (LoggedProcess monitor : List.of(plain, archive, image)) {
                monitor.awaitUntil(
                        () -> TestMonitors.page(url(monitor), "api/status").contains("slot10"));
            }
            Instant end = Instant.now().plus(RUN);
            await().forever().pollInterval(Duration.ofSeconds(1)).until(() -> {
                server.run("SELECT pg_logical_emit_message(true, 'load', repeat('x', 100000))");
                for (LoggedProcess monitor : List.of(plain, archive, image)) {
                    for (String path : PATHS) {
                        assertThat(TestMonitors.page(url(monitor), path)).isNotEmpty();
                    }
                }
                return Instant.now().isAfter(end);
            });

            System.out.printf(
                    "Peak MiB: java -jar %d, archive %d, image %d%n", peak(plain), peak(archive), peak(image));
            assertThat(Math.max(peak(archive), peak(image))).isLessThan(Math.min(128, peak(plain)));
        }
    }

    private LoggedProcess start(TestServer server, Map<String, String> environment, String... program)
            throws IOException {
        // The run then takes as many samples as an hour does, after which the history is thinned.
        Path file = Files.writeString(Files.createTempFile(folder, "monitor", ".properties"), "sample.interval=200ms");
        Stream<String> flags = Stream.of(
                file.toString(), "--port=0", "--jdbc-url=postgres://postgres@127.0.0.1:" + server.port() + "/postgres");
        String[] command = Stream.concat(Stream.of(program), flags).toArray(String[]::new);
        return LoggedProcess.start(Files.createTempDirectory(folder, "monitor"), environment, command);
    }

    private static long peak(LoggedProcess monitor) throws IOException {
        String status = Files.readString(Path.of("/proc/" + monitor.process().pid() + "/status"));
        return Long.parseLong(status.replaceFirst("(?s).*VmHWM:\\s*(\\d+).*", "$1")) / 1024;
    }

    private static URI url(LoggedProcess monitor) {
        return URI.create(monitor.awaitOutput("runs at (\\S+)").group(1));
    }
}
