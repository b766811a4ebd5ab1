package io.outboxcdc.monitor;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.alert.Diagnosis;
import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.sample.Evaluator;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.InsertCount;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.SampleBuilder;
import io.outboxcdc.health.state.Thresholds;
import io.outboxcdc.health.verdict.HealthReport;
import io.outboxcdc.monitor.serve.Histories;
import io.outboxcdc.monitor.serve.TestPages;
import io.outboxcdc.monitor.serve.Trends;
import io.outboxcdc.monitor.serve.View;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

/** What the page says while a connector is paused or has failed, with a sample every five seconds. */
class StallOverTimeTest {

    private static final long MB = 1 << 20;
    private static final int INTERVAL = 5;
    private static final int FLUSH_INTERVAL = 60;
    private static final Map<String, String> OF_SLOT = Map.of("database", "shop", "slot", "outbox");

    private final Evaluator evaluator = new Evaluator(
            List.of(new DatabaseTarget(
                    "shop",
                    "",
                    "",
                    "",
                    List.of(),
                    Optional.empty(),
                    OptionalLong.empty(),
                    Optional.empty(),
                    List.of())),
            Thresholds.USUAL,
            Duration.ofSeconds(INTERVAL));
    private final Trends trends = new Trends();
    private Histories histories = new Histories(Map.of());
    private int second;
    private long written;
    private long confirmed;
    private long events;
    private long room = 2000 * MB;

    @Test
    void theStepToRaiseTheLimitOutlastsTheBurstsUntilItIsTaken() {
        Supplier<SampleBuilder> limited = () -> paused().slotLimit(room).safeWalSize(room - written);

        assertStaysUntilThereIsRoom(limited, sample -> step(sample, AlertRule.SLOT_LOST_SOON, OF_SLOT), "raise");
    }

    @Test
    void theStepToAddSpaceOutlastsTheBurstsUntilItIsTaken() {
        assertStaysUntilThereIsRoom(
                () -> paused().disk(room - written, written),
                sample -> step(sample, AlertRule.DISK_FULL_IN_MINUTES, Map.of("database", "shop")),
                "space");
    }

    private void assertStaysUntilThereIsRoom(
            Supplier<SampleBuilder> state, Function<HealthSample, String> step, String urgentWord) {
        List<Boolean> urgent = new ArrayList<>();
        while (written < room - 100 * MB) {
            written += second % 240 >= 220 ? 60 * MB : MB / 10;
            urgent.add(step.apply(sample(state.get())).contains(urgentWord));
        }
        assertThat(urgent).startsWith(false).contains(true).isSorted();

        room *= 20;
        assertThat(step.apply(sample(state.get()))).contains("resume").doesNotContain(urgentWord);
    }

    @Test
    void aPauseLeavesOnlyLaterEventsUndelivered() {
        deliver(140, 100);
        assertThat(undelivered(deliver(30, 0))).isZero();

        assertThat(undelivered(run(30, 0, StallOverTimeTest::paused))).isZero();
        assertThat(undelivered(run(60, 10, StallOverTimeTest::paused))).isEqualTo(600);
        assertThat(undelivered(run(INTERVAL, 0, () -> beating().inactive())))
                .as("while it resumes")
                .isEqualTo(600);
        assertThat(undelivered(run(INTERVAL, 0, this::streaming))).isZero();
    }

    /** Heartbeats can pass an event that Kafka refuses, so only the slot's position shows what was delivered. */
    @Test
    void aFailureLeavesEveryUnconfirmedEventUndelivered() {
        deliver(140, 100);
        deliver(30, 0);

        assertThat(undelivered(run(30, 0, () -> beating().inactive().connector("RUNNING", "FAILED"))))
                .isBetween(1500L, 2500L);
    }

    private HealthSample deliver(int seconds, int eventsPerSecond) {
        return run(seconds, eventsPerSecond, () -> {
            confirmed = second % FLUSH_INTERVAL == 0 ? written : confirmed;
            return streaming();
        });
    }

    private HealthSample run(int seconds, int eventsPerSecond, Supplier<SampleBuilder> state) {
        HealthSample last = HealthSample.NONE;
        for (int end = second + seconds; second < end; ) {
            written += 1000;
            events += (long) eventsPerSecond * INTERVAL;
            last = sample(state.get());
        }
        return last;
    }

    private HealthSample sample(SampleBuilder state) {
        Instant now = SampleBuilder.NOW.plusSeconds(second);
        second += INTERVAL;
        Observation read = state.wroteMore(written)
                .unconfirmed(written - confirmed)
                .inserts(new InsertCount(events, now.toEpochMilli()))
                .build();
        Evaluator.Input input =
                new Evaluator.Input(read.expected(), read.connector(), read.connectorFacts(), read.kafka());
        List<SlotStatus> slots = evaluator.evaluate(now, "shop", read.server(), Optional.empty(), List.of(input));
        HealthSample sample = new HealthSample(
                now,
                Duration.ZERO,
                List.of(evaluator.status("shop", read.server(), any -> List.of())),
                slots,
                List.of());
        histories = trends.after(sample, Map.of());
        return sample;
    }

    private long undelivered(HealthSample sample) {
        return TestPages.overview(View.NONE.after(sample, List.of(), List.of(), HealthReport.NONE, histories))
                .required("waiting")
                .asLong();
    }

    private static String step(HealthSample sample, AlertRule rule, Map<String, String> labels) {
        return new AlertDetails(Set.of(), Duration.ofSeconds(60), Map.of(), Map.of())
                .of(sample, TestSamples.measure(sample), Map.of())
                .of(rule, labels, false)
                .first(Diagnosis.Kind.STEP)
                .orElseThrow();
    }

    private SampleBuilder streaming() {
        return beating().heartbeat(SampleBuilder.NOW.plusSeconds(second));
    }

    private static SampleBuilder paused() {
        return beating().connector("PAUSED", "PAUSED");
    }

    private static SampleBuilder beating() {
        return healthy().config(Map.of("heartbeat.interval.ms", "1000", "heartbeat.action.query", "SELECT 1"));
    }
}
