package io.outboxcdc.it.monitor.simulation;

import io.outboxcdc.health.state.Retention;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs seeded days through the engine and through fixed byte thresholds, and counts who pages when. */
final class Simulation {

    static final String KEEPS_UP = "Paged: the slot keeps up";
    static final String LATE = "Paged late: losses, counted from the last batch job's start";
    static final String BLIND_KEEPS_UP = "No limit: paged although the slot keeps up";
    static final String UNANNOUNCED = "No limit: the disk filled without an alert a minute before";
    static final String MISJUDGED = "Forecast off by over 25%: ";

    private static final int[] THRESHOLDS_GB = {1, 5};

    /** The hour of {@code OutboxSlotLostSoon}, less the 25% that a forecast may be off. */
    private static final int HORIZON_SECONDS = 2700;

    /** By row of the report, the cases, and the seeds that each policy got wrong: the monitor, then the thresholds. */
    private final Map<String, Integer> cases = new TreeMap<>();

    private final Map<String, List<List<Integer>>> wrong = new HashMap<>();
    private long seconds;

    Simulation(int firstSeed, int slotDays) {
        for (int seed = firstSeed; seconds < (long) slotDays * Day.SECONDS; seed++) {
            run(seed);
        }
    }

    void assertGuarantees() {
        for (String row :
                List.of(KEEPS_UP, LATE, BLIND_KEEPS_UP, UNANNOUNCED, MISJUDGED + "a minute into a visible stall")) {
            assertThat(wrong).containsKey(row);
            assertThat(wrong.get(row).get(0)).as("seeds: %s", row).isEmpty();
        }
    }

    String report() {
        StringBuilder text = new StringBuilder(seconds / Day.SECONDS
                + " slot-days. Cases, then the monitor, 1 GB and 5 GB, then the monitor's first seeds\n");
        cases.forEach((row, count) -> text.append("%s | %d | %s | %s%n"
                .formatted(
                        row,
                        count,
                        wrong.get(row).stream().map(List::size).toList(),
                        wrong.get(row).get(0).stream().limit(12).toList())));
        return text.toString();
    }

    private void run(int seed) {
        Day day = new Day(seed);
        List<Sample> trace = day.trace();
        Sample last = trace.get(trace.size() - 1);
        BitSet alerts = new BitSet();
        List<BitSet> pages = new ArrayList<>(List.of(monitor(seed, day, trace, alerts)));
        for (int gigabytes : THRESHOLDS_GB) {
            BitSet above = new BitSet();
            trace.stream()
                    .filter(sample -> sample.retained() > gigabytes * Sample.GB)
                    .forEach(sample -> above.set(sample.second()));
            pages.add(above);
        }
        if (day.blind) {
            withoutLimit(seed, day, trace, pages, alerts);
            return;
        }
        if (last.retained() >= day.limit) {
            // A quiet outbox or a long transaction can lose a slot without a fault.
            int onset = day.faultAt < last.second()
                    ? day.faultAt
                    : trace.stream()
                            .filter(sample -> sample.head() >= last.restart())
                            .findFirst()
                            .orElseThrow()
                            .second();
            loss("Paged late: losses, counted from the stall's start", seed, onset, last.second(), pages);
            loss(LATE, seed, Math.max(onset, day.lastSurgeBefore(last.second())), last.second(), pages);
        }
        if (last.retained() < day.limit || last.second() > day.faultAt) {
            // A long transaction or a quiet outbox that uses a third of the limit cannot be told from one that will
            // lose the slot.
            boolean near = trace.stream()
                    .anyMatch(sample -> sample.second() < day.faultAt
                            && sample.retained() * 3 >= day.limit
                            && (day.client == Client.QUIET || day.hadTransactionBefore(sample.second())));
            count(
                    near ? "Paged: a transaction or a quiet outbox held over a third of the limit" : KEEPS_UP,
                    seed,
                    pages.stream()
                            .map(times -> !times.get(0, day.faultAt).isEmpty())
                            .toList());
        }
    }

    private void withoutLimit(int seed, Day day, List<Sample> trace, List<BitSet> pages, BitSet alerts) {
        Sample last = trace.get(trace.size() - 1);
        if (last.retained() >= day.limit) {
            count(
                    UNANNOUNCED,
                    seed,
                    Stream.concat(Stream.of(alerts), pages.stream().skip(1))
                            .map(times -> times.get(last.second() - 150, last.second() - 59)
                                    .isEmpty())
                            .toList());
        }
        long held = trace.stream()
                .filter(sample -> sample.second() < day.faultAt
                        && (day.client == Client.QUIET || day.hadTransactionBefore(sample.second())))
                .mapToLong(Sample::retained)
                .max()
                .orElse(0);
        count(
                held > Retention.CRITICAL_MULTIPLE * Sample.GB
                        ? "No limit: paged for a transaction or a quiet outbox that held over 4 GB"
                        : BLIND_KEEPS_UP,
                seed,
                pages.stream()
                        .map(times -> !times.get(0, day.faultAt).isEmpty())
                        .toList());
        if (held <= Sample.GB) {
            count(
                    "No limit: warned although the slot keeps up",
                    seed,
                    List.of(!alerts.get(0, day.faultAt).isEmpty()));
        }
    }

    /** The seconds at which a page was firing. Once a fault has paged, the rest of the day is neither sampled nor counted. */
    private BitSet monitor(int seed, Day day, List<Sample> trace, BitSet alerts) {
        Engine engine = new Engine(day.client, day.blind ? OptionalLong.empty() : OptionalLong.of(day.limit));
        BitSet pages = new BitSet();
        for (Sample sample : trace) {
            seconds += 5;
            boolean skipped =
                    sample.second() % 30 != 0 && day.isUneventful(sample.second()) && sample.retained() * 4 < day.limit;
            if (skipped || day.isMonitorDown(sample.second())) {
                continue;
            }
            if (day.isMonitorDown(sample.second() - 5)) {
                engine.restart();
            }
            Engine.Result result = engine.take(sample);
            pages.set(sample.second(), result.pages());
            alerts.set(sample.second(), !result.firing().isEmpty());
            if (!day.blind) {
                forecast(seed, day, sample, result);
            }
            if (result.pages() && sample.second() > day.faultAt + 120) {
                pages.set(sample.second(), Day.SECONDS);
                alerts.set(sample.second(), Day.SECONDS);
                break;
            }
        }
        return pages;
    }

    private void forecast(int seed, Day day, Sample sample, Engine.Result result) {
        int stalled = sample.second() - day.faultAt;
        boolean hidden = day.fault == Day.Fault.SILENT && day.client != Client.CONTINUOUS;
        int due = hidden ? 120 : 60;
        if (stalled > due
                || stalled <= due - 5
                || !Set.of(Day.Fault.STOP, Day.Fault.BLOCKED, Day.Fault.SILENT).contains(day.fault)
                || !day.isSteady(day.faultAt - 5, sample.second())) {
            return;
        }
        double left = (day.limit - sample.retained()) / day.rate(sample.second());
        // The monitor discards forecasts beyond 30 days.
        if (left > 0 && left < 20 * Day.SECONDS) {
            count(
                    MISJUDGED
                            + (hidden
                                    ? "two minutes into a silent stall, " + day.client
                                    : "a minute into a visible stall"),
                    seed,
                    List.of(Math.abs(result.secondsLeft() - left) > left / 4));
        }
    }

    private void loss(String row, int seed, int onset, int lost, List<BitSet> pages) {
        if (lost - onset > 300) {
            int deadline = Math.max((onset + lost) / 2, lost - HORIZON_SECONDS);
            count(
                    row,
                    seed,
                    pages.stream()
                            .map(times -> times.get(onset, deadline + 1).isEmpty())
                            .toList());
        }
    }

    private void count(String row, int seed, List<Boolean> failed) {
        cases.merge(row, 1, Integer::sum);
        List<List<Integer>> seeds = wrong.computeIfAbsent(
                row,
                first -> failed.stream()
                        .<List<Integer>>map(policy -> new ArrayList<>())
                        .toList());
        IntStream.range(0, failed.size())
                .filter(failed::get)
                .forEach(policy -> seeds.get(policy).add(seed));
    }
}
