package io.outboxcdc.client.inbox;

import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import static org.assertj.core.api.Assertions.assertThat;

class LaneSchedulerTest {

    private static final LaneHead HEAD = new LaneHead(new UUID(1, 1), 1, "1", new TopicPartition("orders", 0), false);

    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger looks = new AtomicInteger();

    /** As with 100,000 keys that wait for their next attempt: else those that are due would wait for such looks. */
    @Test
    void aSlowEmptyScanDelaysTheNextOne() throws SQLException {
        LaneScheduler scheduler = scheduler(Duration.ofSeconds(2), List.of());

        look(scheduler);
        look(scheduler);
        assertThat(looks).hasValue(1);

        nanos.addAndGet(Duration.ofSeconds(8).toNanos());
        look(scheduler);
        assertThat(looks).hasValue(2);
    }

    @Test
    void newMessagesAreFoundByTheNextScanWhenScansAreFastOrProductive() throws SQLException {
        for (LaneScheduler scheduler :
                List.of(scheduler(Duration.ofMillis(2), List.of()), scheduler(Duration.ofSeconds(2), List.of(HEAD)))) {
            looks.set(0);
            look(scheduler);
            look(scheduler);
            assertThat(looks).hasValue(2);
        }
    }

    @Test
    void aLaneIsHandedOutAgainOnlyAfterItsRelease() throws SQLException {
        LaneScheduler scheduler = scheduler(Duration.ZERO, List.of(HEAD));

        assertThat(scheduler.reserve()).containsExactly(HEAD);
        assertThat(scheduler.reserve()).isEmpty();

        scheduler.release(List.of(HEAD));
        assertThat(scheduler.reserve()).containsExactly(HEAD);
    }

    private LaneScheduler scheduler(Duration look, List<LaneHead> found) {
        return new LaneScheduler(
                query -> {
                    looks.incrementAndGet();
                    nanos.addAndGet(look.toNanos());
                    return new LaneScheduler.Page(found, look.toNanos());
                },
                1,
                partition -> true,
                nanos::get);
    }

    private static void look(LaneScheduler scheduler) throws SQLException {
        scheduler.release(scheduler.reserve());
    }
}
