package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.connect.offset.Cadence;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.time.Instant;
import java.util.OptionalLong;

import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

class RetentionTest {

    private static final long MB = 1 << 20;

    private final RetentionTrack track = new RetentionTrack();
    private final TimeSeries heads = new TimeSeries(0);

    @ParameterizedTest
    @CsvSource({
        "9000, 170, 60, 0, FINE, 0",
        "9000, 1200, 600, 0, FINE, 0",
        "900, 9000, 60, 0, OVERDUE, 0",
        "1100, 185, 60, 0, COSTLY, 0",
        "5000, 230, 60, 0, COSTLY, 0",
        "5000, 300, 60, 0, CRITICAL, 0",
        "5000, 300, 60, 50000, COSTLY, 0",
        "5000, 300, 60, 10000, COSTLY, 7",
        "900, 300, 60, 2000, OVERDUE, 7"
    })
    void ageAndBytesDecideTheLevel(
            long megabytes, int age, int flush, long limit, Retention.Level level, double growth) {
        Retention found = Retention.of(
                megabytes * MB,
                age,
                new Retention.Trend(false, 7),
                new Cadence(Duration.ZERO, Duration.ofSeconds(flush)),
                new Retention.Limits(1024 * MB, limit == 0 ? OptionalLong.empty() : OptionalLong.of(limit * MB)));

        assertThat(found).isEqualTo(new Retention(level, megabytes * MB, age, growth));
    }

    @Test
    void aBurstOnAnIdleServerIsNotOld() {
        take(0, 1, 1);
        take(3000, 1, 1);

        assertThat(take(3005, 900, 900).level()).isEqualTo(Retention.Level.FINE);
    }

    @Test
    void aHolderIsFineWhileItCatchesUpAndNotOnceItStops() {
        take(0, 900, 900);
        assertThat(take(600, 900, 900).isCostly()).isTrue();
        assertThat(take(800, 900, 500).isCostly()).isFalse();
        assertThat(take(980, 900, 500).isCostly()).isTrue();
    }

    @Test
    void confirmedWalOfAnIdleServerCountsOnlyOnceItGrowsOrNearsALimit() {
        take(0, healthy().retained(900 * MB));

        assertThat(take(600, healthy().retained(900 * MB)).isCostly()).isFalse();
        assertThat(take(605, healthy().retained(900 * MB).slotLimit(2000 * MB)).isCostly())
                .isTrue();
        assertThat(take(610, healthy().retained(900 * MB).writer(600)).isCostly())
                .isTrue();
        assertThat(take(615, healthy().wroteMore(20 * MB).retained(920 * MB)).isCostly())
                .isTrue();
    }

    @Test
    void aFewUnconfirmedBytesCountOnceTheirConfirmationIsOverdue() {
        take(0, healthy().retained(900 * MB));
        take(600, healthy().retained(900 * MB));
        SampleBuilder checkpointed =
                healthy().wroteMore(200).retained(900 * MB + 200).unconfirmed(200);

        assertThat(take(660, checkpointed).isCostly()).isFalse();
        assertThat(take(800, checkpointed).isCostly()).isTrue();
    }

    private Retention take(int second, long written, long retained) {
        return take(second, healthy().wroteMore(written * MB).unconfirmed(retained * MB));
    }

    private Retention take(int second, SampleBuilder sample) {
        ServerFacts server = sample.maxWal(64 * MB).server();
        heads.add(second * 1000L, server.head().position());
        return track.after(Instant.ofEpochSecond(second), server.holders().get(0), Cadence.CONTINUOUS, server, heads);
    }
}
