package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.connect.offset.Cadence;
import io.outboxcdc.pipeline.connect.offset.WorkerSettings;
import io.outboxcdc.pipeline.model.Pipeline;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

import static io.outboxcdc.health.state.SampleBuilder.NOW;
import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

/** A slot that advances rarely by configuration is healthy, and one that misses its turn is not. */
class CadenceTest {

    private static final Cadence DEFAULT_WORKER = new Cadence(Duration.ofSeconds(1), Duration.ofMinutes(1));
    private static final Cadence RARE_HEARTBEAT = new Cadence(Duration.ofSeconds(30), Duration.ZERO);
    private static final TimeLag NONE = new TimeLag(0, false);

    @ParameterizedTest
    @CsvSource({
        "1000, required, poll, , , 0", "1000, requested, poll, true, 60, 0", "1000, requested, poll, false, 1, 0",
        "1000, requested, poll, , , 61", "1000, requested, poll, false, 300, 301", "30000, required, poll, , , 30",
        "0, requested, poll, , , 60", "${env:BEAT}, required, poll, , , 60", "1000, required, interval, true, 20, 21"
    })
    void followsTheConnectorAndTheWorker(
            String heartbeat, String support, String boundary, Boolean exactlyOnce, Long flush, long interval) {
        Pipeline pipeline = Pipeline.of(Map.of(
                "heartbeat.interval.ms", heartbeat, "exactly.once.support", support, "transaction.boundary", boundary));
        WorkerSettings worker = new WorkerSettings(
                Optional.ofNullable(exactlyOnce), Optional.ofNullable(flush).map(Duration::ofSeconds));

        assertThat(Cadence.of(pipeline, worker).confirmationInterval()).hasSeconds(interval);
    }

    @ParameterizedTest
    @CsvSource({"300000, , 300", "1000, , 60", "300000, 20, 20"})
    void aConnectorCanDeclareALongerFlushIntervalThatItsOffsetsDoNotShow(String declared, Long recorded, long flush) {
        WorkerSettings worker = new WorkerSettings(
                Optional.empty(), Optional.ofNullable(recorded).map(Duration::ofSeconds));

        assertThat(Cadence.of(Pipeline.of(Map.of("offset.flush.interval.ms", declared)), worker)
                        .offsetFlush())
                .hasSeconds(flush);
    }

    @Test
    void thereIsNoLagBetweenTwoOffsetFlushes() {
        for (int second = 0; second <= 60; second++) {
            Observation sample = observe(waiting(DEFAULT_WORKER, second).heartbeat(NOW), second + 2);

            assertThat(state(sample)).isEqualTo(SlotState.OK);
            assertThat(sample.lag()).isEqualTo(NONE);
        }
    }

    @Test
    void thereIsNoLagBetweenTwoHeartbeats() {
        for (int second = 0; second <= 30; second++) {
            Observation sample =
                    observe(waiting(RARE_HEARTBEAT, second).heartbeat(NOW.minusSeconds(second)), second + 30);

            assertThat(state(sample)).isEqualTo(SlotState.OK);
            assertThat(sample.lag()).isEqualTo(NONE);
        }
    }

    @Test
    void aMissedFlushIsAStallEvenIfHeartbeatsArrive() {
        Observation sample = observe(waiting(DEFAULT_WORKER, 95).heartbeat(NOW), 95);

        assertThat(state(sample)).isEqualTo(SlotState.STALLED_DOWNSTREAM);
        assertThat(sample.lag().seconds()).isEqualTo(95);
    }

    @Test
    void lateHeartbeatsOrAKafkaOutageShowAStallBeforeTheFlushIsDue() {
        assertThat(state(observe(waiting(DEFAULT_WORKER, 35).heartbeat(NOW.minusSeconds(20)), 35)))
                .isEqualTo(SlotState.CATCHING_UP);
        assertThat(state(observe(waiting(DEFAULT_WORKER, 35).heartbeat(NOW.minusSeconds(35)), 35)))
                .isEqualTo(SlotState.STALLED_DOWNSTREAM);
        assertThat(state(observe(waiting(DEFAULT_WORKER, 35).kafkaDown().offsetUnreadable(), 35)))
                .isEqualTo(SlotState.STALLED_DOWNSTREAM);
    }

    @Test
    void unsentWalAndAnInactiveSlotAreLag() {
        assertThat(DeliveryLag.of(
                                waiting(DEFAULT_WORKER, 5).heartbeat(NOW).build(),
                                new TimeLag(50, false),
                                new TimeLag(40, false))
                        .seconds())
                .isEqualTo(40);
        assertThat(observe(waiting(DEFAULT_WORKER, 20).inactive(), 20).lag().seconds())
                .isEqualTo(20);
    }

    @Test
    void aShortObservationNeedsEvidenceOfARecentOffset() {
        assertThat(isEstablished(waiting(DEFAULT_WORKER, 4).offsetTime(NOW.minusSeconds(55))))
                .isTrue();
        assertThat(isEstablished(waiting(DEFAULT_WORKER, 4)
                        .offsetTime(NOW.minusSeconds(600))
                        .heartbeat(NOW)))
                .isFalse();
        assertThat(isEstablished(waiting(RARE_HEARTBEAT, 4).heartbeat(NOW.minusSeconds(25))))
                .isTrue();
        assertThat(isEstablished(waiting(RARE_HEARTBEAT, 4).heartbeat(NOW.minusSeconds(40))))
                .isFalse();
    }

    private static SampleBuilder waiting(Cadence cadence, int seconds) {
        return healthy().cadence(cadence).unconfirmed(4096).standstill(Duration.ofSeconds(seconds));
    }

    private static Observation observe(SampleBuilder builder, int confirmedAge) {
        Observation sample = builder.build();
        return sample.with(DeliveryLag.of(sample, new TimeLag(confirmedAge, false), NONE), sample.idleUntil());
    }

    private static boolean isEstablished(SampleBuilder builder) {
        return !DeliveryLag.of(builder.build(), new TimeLag(4, true), NONE).atLeast();
    }

    private static SlotState state(Observation sample) {
        return new StateDecision(Thresholds.USUAL).of(sample).state();
    }
}
