package io.outboxcdc.it.benchmarks;

import io.outboxcdc.it.fixture.MonitorProcess;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.ReleasedBuild;
import io.outboxcdc.it.fixture.RetainedHistory;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.WatchedPipeline;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;

/**
 * Times the everyday commands in turns with those of the last release, on an outbox with a week's events and beside a monitor. Times
 * each other command once, before and after that history is loaded.
 */
@Tag("benchmark")
class CommandTimeBenchmarkIT extends RetainedHistory {

    private static final int EVENTS = Integer.getInteger("commands.events", 1_200_000);
    private static final int ROUNDS = Integer.getInteger("commands.rounds", 3);

    /** Kafka must not expire the oldest records during the run. */
    private static final Duration HISTORY = Duration.ofDays(7).minusHours(1);

    /** {@code ID} stands for a recent event, and {@code TYPE} for its aggregate type. */
    private static final List<String> OTHERS = List.of(
            "list",
            "schema status",
            "schema apply",
            "deploy FILE --dry-run",
            "find ID",
            "verify --since=1h",
            "verify",
            "audit list",
            "deadletters list",
            "holds list",
            "inbox list",
            "maintain",
            "replay --aggregate-type=TYPE --aggregate-id=k1 --dry-run",
            "replay ID --yes",
            "stop --yes",
            "slot drop outbox --accept-loss",
            "resume");

    @TempDir
    private Path folder;

    @Test
    void timeOfEachCommand() throws Exception {
        Path release = ReleasedBuild.V0_12_0.home();
        // Records the class archive, so that both tables use it.
        seconds(TestHome.path(), "doctor");
        // Another topic, because the history's records must be in the order of their times.
        Map<String, Double> small = timeOthers("invoice");

        outbox.execute("DELETE FROM outbox");
        load(0, EVENTS, HISTORY.dividedBy(EVENTS));
        audit();
        try (MonitorProcess _ = startMonitor()) {
            run(0, "status --wait=1min");
            for (String command : List.of("--help", "doctor", "status")) {
                compare(command, release);
            }
        }

        timeOthers("order")
                .forEach((command, seconds) -> System.out.printf(
                        Locale.ROOT,
                        "%-58s %5.1f s with a few events, %5.1f s with %,d%n",
                        command,
                        small.get(command),
                        seconds,
                        EVENTS));
    }

    private void compare(String command, Path release) throws Exception {
        List<Double> released = new ArrayList<>();
        List<Double> ours = new ArrayList<>();
        // The first run has no class archive, and that of doctor or status records one.
        Shell.run("rm -f cli/target/classes-*.jsa", Map.of());
        double first = seconds(TestHome.path(), command);
        for (int round = 0; round < ROUNDS; round++) {
            released.add(seconds(release, command));
            ours.add(seconds(TestHome.path(), command));
        }
        System.out.printf(
                Locale.ROOT,
                "%s: ratio %.2f, %s beside the release's %s. First run: ratio %.2f, %.2f s%n",
                command,
                median(ours) / median(released),
                describe(ours),
                describe(released),
                first / median(released),
                first);
    }

    private Map<String, Double> timeOthers(String aggregateType) throws Exception {
        UUID id = delivered(OutboxRow.of(aggregateType).key("k1"));
        Path file = folder.resolve("connector.json");
        JSON.writeValue(
                file.toFile(),
                Map.of("name", NAME, "config", connect().config(NAME).orElseThrow()));
        Map<String, Double> times = new LinkedHashMap<>();
        for (String command : OTHERS) {
            String line = command.replace("ID", id.toString())
                    .replace("TYPE", aggregateType)
                    .replace("FILE", file.toString());
            times.put(command, seconds(TestHome.path(), line));
        }
        return times;
    }

    private double seconds(Path home, String line) throws Exception {
        long start = System.nanoTime();
        Outboxctl.startScript(home.resolve("outboxctl"), environment(), line.split(" "))
                .expect(0, SOON);
        double seconds = (System.nanoTime() - start) / 1e9;
        System.out.printf(
                Locale.ROOT, "  %tT %s %s: %.2f s%n", System.currentTimeMillis(), home.getFileName(), line, seconds);
        return seconds;
    }

    private MonitorProcess startMonitor() throws Exception {
        outbox.execute("ALTER ROLE outbox_monitor PASSWORD '" + WatchedPipeline.SECRET + "'");
        List<String> settings = List.of(
                "http.port=0",
                "state.file=" + folder.resolve("state.json"),
                "databases=shop",
                "database.shop.jdbc.url=" + TestStacks.jdbcUrl(pipeline.stack().postgres()),
                "database.shop.password=${env:" + WatchedPipeline.PASSWORD + "}",
                "database.shop.slots=outbox",
                "database.shop.slot.outbox.connector=main/outbox",
                "connect.clusters=main",
                "connect.main.url=" + pipeline.stack().connectUrl(),
                "connect.main.kafka.bootstrap.servers=" + pipeline.stack().bootstrapServers());
        return MonitorProcess.start(
                Files.write(folder.resolve("monitor.properties"), settings), folder.resolve("monitor.log"));
    }

    private static String describe(List<Double> seconds) {
        List<Double> sorted = seconds.stream().sorted().toList();
        return String.format(Locale.ROOT, "%.2f s (%.2f-%.2f)", median(seconds), sorted.getFirst(), sorted.getLast());
    }

    private static double median(List<Double> seconds) {
        return seconds.stream().sorted().toList().get(seconds.size() / 2);
    }
}
