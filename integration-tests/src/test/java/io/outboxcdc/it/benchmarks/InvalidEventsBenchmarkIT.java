package io.outboxcdc.it.benchmarks;

import io.outboxcdc.it.fixture.OnSharedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;

/** Times a healthy event after many others, each of its own aggregate. Invalid ones may delay it ten times as long as valid ones. */
@Tag("benchmark")
class InvalidEventsBenchmarkIT extends OnSharedPipeline {

    private static final int EVENTS = 20_000;
    private static final int WARM_UP = 5_000;
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** The transaction's last row is the healthy event. */
    private static final String WRITE = """
            INSERT INTO outbox (aggregate_type, aggregate_id, payload, headers)
            SELECT '%s', gen_random_uuid(), to_jsonb(repeat('x', 1200)), '%s' FROM generate_series(1, %s);
            INSERT INTO outbox (id, aggregate_type, aggregate_id, payload) VALUES ('%s', 'healthy', 'a', '{}')""";

    @Test
    void invalidEventsDelayAHealthyOneAtMostTenTimesAsLong() throws Exception {
        outbox.dropAllChecks();
        kafka().createTopic("outbox.event.small", Map.of("max.message.bytes", "1024"));
        deployConnector();
        topics.await("outbox.event.healthy", outbox.insert(OutboxRow.of("healthy")), PATIENCE);
        secondsAfter(EVENTS, "valid", "{}");
        secondsAfter(WARM_UP, "valid", "[]");
        secondsAfter(WARM_UP, "small", "{}");

        double valid = secondsAfter(EVENTS, "valid", "{}");
        double rejected = secondsAfter(EVENTS, "valid", "[]");
        double oversized = secondsAfter(EVENTS, "small", "{}");

        System.out.printf(
                Locale.ROOT,
                "After %,d events: valid %.2f s, rejected %.2f s (ratio %.1f), oversized %.2f s (ratio %.1f)%n",
                EVENTS,
                valid,
                rejected,
                rejected / valid,
                oversized,
                oversized / valid);
        assertThat(topics.idsOf("outbox.dead-letter")).hasSize(2 * (WARM_UP + EVENTS));
        assertThat(rejected / valid).isLessThanOrEqualTo(10);
        assertThat(oversized / valid).isLessThanOrEqualTo(10);
    }

    private static double secondsAfter(int events, String type, String headers) throws SQLException {
        UUID healthy = UUID.randomUUID();
        outbox.execute(WRITE.formatted(type, headers, events, healthy));
        long committed = System.nanoTime();
        topics.await("outbox.event.healthy", healthy, PATIENCE);
        double seconds = (System.nanoTime() - committed) / 1e9;
        System.out.printf(Locale.ROOT, "%,d of type %s with headers %s: %.2f s%n", events, type, headers, seconds);
        outbox.awaitConfirmed(PATIENCE);
        return seconds;
    }
}
