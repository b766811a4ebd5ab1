package io.outboxcdc.health.sample;

import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.state.ConnectorView;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.SampleBuilder;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.health.state.Thresholds;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

/** Slots that do not advance for a good reason, sampled every five seconds while other tables are written. */
class EvaluatorTest {

    private Evaluator evaluator = evaluator();
    private int second;
    private int confirmedAt;
    private boolean discovered;

    @Test
    void aQuietOutboxIsHealthyUntilAnEventWaits() {
        assertThat(run(3600, () -> quiet(0, 0))).allMatch(EvaluatorTest::isOk);
        assertThat(run(600, () -> quiet(0, 1))).as("an insert was rolled back").allMatch(EvaluatorTest::isOk);
        assertThat(run(55, () -> quiet(1, 1))).as("until the offset flush").allMatch(EvaluatorTest::isOk);
        confirmedAt = second - 55;
        assertThat(run(3600, () -> quiet(1, 1))).allMatch(EvaluatorTest::isOk);

        run(60, () -> quiet(2, 1));
        Sampler.Saved saved = evaluator.save();
        evaluator = evaluator();
        evaluator.restore(saved);

        assertThat(run(60, () -> quiet(2, 1))).last().satisfies(slot -> {
            assertThat(slot.finding().state()).isEqualTo(SlotState.STALLED_DOWNSTREAM);
            assertThat(slot.measures().lag().seconds()).isEqualTo(120);
        });
    }

    @Test
    void theQuietTimeDoesNotBecomeLagWhenConnectIsUnavailableOrTheTaskRestarts() {
        run(3600, () -> quiet(0, 0));

        assertThat(run(600, () -> quiet(0, 0).connectDown("refused"))).allMatch(EvaluatorTest::isOk);
        assertThat(run(20, () -> quiet(0, 0).inactive()))
                .allMatch(slot -> slot.measures().lag().seconds() <= 20);
    }

    @Test
    void aRecoveryIsNoStallWhileItPublishes() {
        assertThat(run(3600, () -> healthy().recovered(second / 60, 100))).allSatisfy(slot -> {
            assertThat(slot.finding().state()).isEqualTo(SlotState.CATCHING_UP);
            assertThat(slot.finding().cause()).contains("of 100 events");
            assertThat(slot.measures().lag().seconds()).isZero();
        });
        assertThat(run(300, () -> healthy().recovered(60, 100)))
                .last()
                .matches(slot -> slot.finding().state() == SlotState.STALLED_DOWNSTREAM);
    }

    @Test
    void aKnownLagStaysKnownUntilTheFlush() {
        confirmedAt = -1;

        assertThat(run(60, () -> healthy().offsetTime(SampleBuilder.NOW.minusSeconds(30))))
                .noneMatch(slot -> slot.measures().lag().atLeast());
    }

    @Test
    void aTaskThatHasReleasedItsSlotIsStalledAndNotMissing() {
        run(5, SampleBuilder::healthy);

        assertThat(run(20, () -> healthy().released())).allSatisfy(slot -> {
            assertThat(slot.finding().state()).isEqualTo(SlotState.BACKPRESSURE);
            assertThat(slot.measures().growth()).hasValue(0);
        });
        assertThat(run(300, () -> healthy().released().offsetAgainstHead(-second * 100L)))
                .noneMatch(slot -> slot.observation().mismatch().readerMissing())
                .last()
                .matches(slot -> slot.finding().state() == SlotState.STALLED_DOWNSTREAM);
        assertThat(run(5, () -> healthy().released().connector("PAUSED", "PAUSED"))
                        .get(0)
                        .finding()
                        .cause())
                .contains("PAUSED");
        assertThat(run(5, () -> healthy().released().kafkaDown().offsetUnreadable())
                        .get(0)
                        .finding()
                        .cause())
                .contains("Kafka does not answer");
    }

    @ParameterizedTest
    @CsvSource({"55, 600, true", "0, 20, true", "90, 600, false", "25, 30, false", "0, 3, false"})
    void theServersFlushLagEstablishesTheLagInOneSample(int flushLag, int connected, boolean known) {
        confirmedAt = -1;

        SlotStatus first = run(5, () -> healthy().walSenderTimeout(60_000).flushLag(flushLag, connected))
                .get(0);

        assertThat(first.measures().lag().atLeast()).isEqualTo(!known);
    }

    @Test
    void aDeliveredBacklogIsNoLagWhileItsOffsetAwaitsTheFlush() {
        Supplier<SampleBuilder> resumed = () -> beating().heartbeat(SampleBuilder.NOW.plusSeconds(second));
        run(880, () -> beating().kafkaDown().offsetUnreadable());

        assertThat(run(60, resumed)).allMatch(slot -> slot.measures().lag().seconds() < 15);

        run(30, () -> beating().inactive());
        assertThat(run(60, resumed))
                .as("the flush never came")
                .allMatch(slot -> slot.measures().lag().seconds() > 900);
    }

    @Test
    void aJobThatNeverConfirmsKeepsItsLagAndIsSeenToReconnect() {
        discovered = true;
        for (int attempt = 1; attempt <= 3; attempt++) {
            run(290, () -> healthy().inactive());
            assertThat(run(10, SampleBuilder::healthy))
                    .allMatch(slot -> slot.measures().lag().seconds() >= second - 10);
        }

        assertThat(run(290, () -> healthy().inactive()))
                .allMatch(slot -> slot.finding().reason().contains("reconnects without progress"));
        assertThat(run(300, () -> healthy().inactive()))
                .last()
                .matches(slot -> slot.finding().state() == SlotState.INACTIVE);
    }

    @Test
    void aFailedTaskLeavesItsSlotWithoutAReader() {
        assertThat(run(5, () -> healthy().inactive().connector("RUNNING", "FAILED")))
                .allMatch(SlotStatus::lacksReader);
        assertThat(run(5, () -> healthy().inactive().connector("STOPPED", "FAILED")))
                .noneMatch(SlotStatus::lacksReader);
    }

    private static SampleBuilder beating() {
        return healthy().config(Map.of("heartbeat.interval.ms", "1000", "heartbeat.action.query", "SELECT 1"));
    }

    private static SampleBuilder quiet(long events, long rolledBack) {
        return healthy().config(Map.of("heartbeat.interval.ms", "5000")).inserted(events, rolledBack);
    }

    private static boolean isOk(SlotStatus slot) {
        return slot.finding().state() == SlotState.OK && slot.measures().lag().seconds() == 0;
    }

    private List<SlotStatus> run(int seconds, Supplier<SampleBuilder> builder) {
        List<SlotStatus> all = new ArrayList<>();
        for (int end = second + seconds; second < end; second += 5) {
            Observation read = builder.get()
                    .wroteMore(second * 100L)
                    .unconfirmed((second - confirmedAt) * 100L)
                    .build();
            all.addAll(evaluator.evaluate(
                    SampleBuilder.NOW.plusSeconds(second),
                    "shop",
                    read.server(),
                    read.headAfterOffset(),
                    List.of(
                            discovered
                                    ? new Evaluator.Input(
                                            ExpectedSlot.discovered("shop", "outbox"),
                                            new ConnectorView.NotWatched(),
                                            Optional.empty(),
                                            Optional.empty())
                                    : new Evaluator.Input(
                                            read.expected(), read.connector(), read.connectorFacts(), read.kafka()))));
        }
        return all;
    }

    private static Evaluator evaluator() {
        return new Evaluator(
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
                Duration.ofSeconds(5));
    }
}
