package io.outboxcdc.it.faults;

import io.outboxcdc.delivery.ledger.Verdict;
import io.outboxcdc.it.fixture.TestHome;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Collects the outcomes of all trials, a line each, in {@code integration-tests/target/fault-matrix.md}. Classes can be run one by
 * one, and side by side: a trial that is repeated replaces its line.
 */
public final class FaultTable {

    private static final String HEAD = """
            | Fault | Profile | Events | Faults | Task restarts | Lost | Duplicated | Out of order | Seconds until events flow again |
            | --- | --- | --- | --- | --- | --- | --- | --- | --- |
            """;

    private static final int MOST_OF_A_CELL = 6;

    private FaultTable() {}

    static void add(Outcome outcome) {
        add(
                outcome.name(),
                outcome.profile().label(),
                outcome.verdict(),
                outcome.faults(),
                outcome.taskRestarts(),
                outcome.recoveries());
    }

    /** Adds a trial whose pipeline has no connector, or is judged by its consumers. */
    public static void add(String fault, String way, Verdict verdict, int faults) {
        add(fault, way, verdict, faults, 0, List.of());
    }

    private static synchronized void add(
            String fault, String way, Verdict verdict, int faults, int taskRestarts, List<Duration> recoveries) {
        String trial = "| %s | %s |".formatted(fault, way);
        String line = trial
                + " %d | %d | %d | %d | %d | %d | %s |"
                        .formatted(
                                verdict.committed(),
                                faults,
                                taskRestarts,
                                verdict.lost(),
                                verdict.duplicated(),
                                verdict.outOfOrder(),
                                seconds(recoveries));
        System.out.println(line);
        Path file = TestHome.path().resolve("integration-tests/target/fault-matrix.md");
        // Tests in other processes write to the same file.
        try (FileChannel guard = FileChannel.open(
                        file.resolveSibling("fault-matrix.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock held = guard.lock()) {
            List<String> lines = Files.exists(file)
                    ? new ArrayList<>(Files.readAllLines(file))
                    : new ArrayList<>(HEAD.lines().toList());
            lines.removeIf(each -> each.startsWith(trial));
            lines.add(line);
            Files.write(file, lines);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Each, or of many the fastest, the slowest and the median. */
    private static String seconds(List<Duration> recoveries) {
        if (recoveries.size() <= MOST_OF_A_CELL) {
            return recoveries.stream().map(FaultTable::seconds).collect(Collectors.joining(", "));
        }
        List<Duration> sorted = recoveries.stream().sorted().toList();
        return "%s to %s, half of them within %s"
                .formatted(
                        seconds(sorted.get(0)),
                        seconds(sorted.get(sorted.size() - 1)),
                        seconds(sorted.get((sorted.size() - 1) / 2)));
    }

    private static String seconds(Duration duration) {
        return String.format(Locale.ROOT, "%.1f", duration.toMillis() / 1000.0);
    }
}
