package io.outboxcdc.health.sample;

import io.outboxcdc.health.state.KafkaFacts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

class HeartbeatClockTest {

    private static final Instant SENT = Instant.parse("2026-11-30T12:00:00Z");

    private final HeartbeatClock clock = new HeartbeatClock();

    /** The first two columns are the seconds by which a clock is ahead of the worker's. */
    @ParameterizedTest
    @CsvSource({"0, 0, 2", "600, 0, 2", "-600, 0, 2", "0, 600, 2", "0, -600, 2", "0, 0, 900", "600, 0, 900", "0, 3, 2"})
    void oneWrongClockDoesNotChangeAHeartbeatsAge(long monitor, long database, long age) {
        assertThat(age(monitor, database, age)).isEqualTo(age);
    }

    @Test
    void aStallDoesNotSeemToEndOnceASlowDatabaseClockReachesTheLastHeartbeat() {
        age(0, -600, 2);

        assertThat(age(0, -600, 610)).isEqualTo(610);
    }

    private long age(long monitor, long database, long elapsed) {
        Instant now = SENT.plusSeconds(elapsed + monitor);
        KafkaFacts facts = clock.convert(
                "main/outbox",
                new KafkaFacts(Optional.of(SENT), 0, Map.of()),
                now,
                Duration.ofSeconds(monitor - database));
        return Duration.between(facts.newestHeartbeat().orElseThrow(), now).toSeconds();
    }
}
