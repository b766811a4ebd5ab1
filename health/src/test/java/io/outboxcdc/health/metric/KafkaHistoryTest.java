package io.outboxcdc.health.metric;

import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.sample.SlotStatus.Measures;
import io.outboxcdc.health.state.SampleBuilder;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.health.state.StateFinding;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.health.state.SampleBuilder.NOW;
import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

/** Tracks heartbeats and dead letters across samples and restarts, and expects heartbeats only where they are enabled. */
class KafkaHistoryTest {

    private static final Instant LATER = NOW.plusSeconds(600);

    @Test
    void noHeartbeatIsExpectedWhenHeartbeatsAreDisabled() {
        assertThat(ageLater(healthy().kafkaUp(0).config(Map.of()))).isZero();
        assertThat(ageLater(healthy().kafkaUp(0).config(Map.of("heartbeat.interval.ms", "0"))))
                .isZero();
    }

    @Test
    void disabledHeartbeatsAreNotExpectedWhileConnectIsUnavailable() {
        KafkaHistory watch = new KafkaHistory();
        watch.take(healthSample(NOW, healthy().kafkaUp(0).config(Map.of())));
        watch.take(healthSample(LATER, healthy().kafkaUp(0).connectDown("refused")));

        assertThat(watch.heartbeatAge("shop/outbox", LATER)).isZero();
    }

    @Test
    void noHeartbeatIsExpectedFromAnUnseenConnector() {
        assertThat(ageLater(healthy().kafkaUp(0).connectDown("refused"))).isZero();
    }

    @Test
    void withoutAnyHeartbeatTheAgeCountsFromTheFirstSample() {
        assertThat(ageLater(healthy().kafkaUp(0).config(Map.of("heartbeat.interval.ms", "5000"))))
                .isEqualTo(600);
    }

    /** The alert would otherwise resolve during the outage, and fire again a minute later. */
    @Test
    void theHeartbeatAgeSurvivesARestartWhileKafkaIsUnavailable() {
        KafkaHistory killed = new KafkaHistory();
        killed.take(healthSample(NOW, beating().kafkaUp(0)));
        killed.take(healthSample(LATER, beating().kafkaDown()));

        KafkaHistory next = new KafkaHistory();
        Instant restarted = LATER.plusSeconds(3600);
        next.restore(killed.save(), Duration.between(LATER, restarted));
        next.take(healthSample(restarted, beating().kafkaDown()));

        assertThat(next.heartbeatAge("shop/outbox", restarted))
                .as("without the time in which no monitor ran")
                .isEqualTo(600);
    }

    @Test
    void disabledHeartbeatsAreRememberedAcrossARestartWhileConnectIsUnavailable() {
        KafkaHistory killed = new KafkaHistory();
        killed.take(healthSample(NOW, healthy().kafkaUp(0).config(Map.of())));

        KafkaHistory next = new KafkaHistory();
        next.restore(killed.save(), Duration.ZERO);
        next.take(healthSample(LATER, healthy().kafkaUp(0).connectDown("refused")));

        assertThat(next.heartbeatAge("shop/outbox", LATER)).isZero();
    }

    private static SampleBuilder beating() {
        return healthy().config(Map.of("heartbeat.interval.ms", "5000"));
    }

    /** An alert that lasted longer after a restart would hide the next dead letter. */
    @Test
    void deadLettersFromBeforeTheFirstSampleAreRecentForTenMinutes() {
        KafkaHistory watch = new KafkaHistory();
        Instant restarted = NOW.plusSeconds(480);
        watch.take(healthSample(restarted, healthy().kafkaUp(3)));
        assertThat(watch.deadLettersRecently("shop/outbox", restarted)).isEqualTo(3);

        watch.take(healthSample(LATER, healthy().kafkaUp(3)));
        assertThat(watch.deadLettersRecently("shop/outbox", LATER)).isZero();
        assertThat(watch.deadLetters("shop/outbox")).isEqualTo(3);
    }

    private static double ageLater(SampleBuilder sample) {
        KafkaHistory watch = new KafkaHistory();
        for (Instant time : List.of(NOW, LATER)) {
            watch.take(healthSample(time, sample));
        }
        return watch.heartbeatAge("shop/outbox", LATER);
    }

    private static HealthSample healthSample(Instant time, SampleBuilder sample) {
        SlotStatus slot = new SlotStatus(new StateFinding(SlotState.OK, "", ""), time, sample.build(), Measures.NONE);
        return new HealthSample(time, Duration.ZERO, List.of(), List.of(slot), List.of());
    }
}
