package io.outboxcdc.it.recovery;

import io.outboxcdc.it.fixture.BackgroundAudit;
import io.outboxcdc.it.fixture.SequencedEvents;
import io.outboxcdc.it.fixture.WalLimit;
import io.outboxcdc.it.fixture.WatchedRecovery;
import io.outboxcdc.stack.LocalStack;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** Recovers from an outage that wrote more WAL than the limit, without losing the new slot to the same limit. */
@Tag("ci")
class WalLimitRecoveryIT extends WatchedRecovery {
    private static final String TOPIC = "outbox.event.order";
    private static final int BACKLOG = 30_000;

    @Test
    void reinsertionIsRefusedAndAListDeliversUnderTheSameLimit() throws Exception {
        LocalStack stack = pipeline.stack();
        WalLimit.disableOutboxAutovacuum(outbox);
        kafka().createTopic(TOPIC, Map.of());
        pipeline.deployConnector();
        try (SequencedEvents events = new SequencedEvents(stack, stack.postgres(), TOPIC, 100, 1_800);
                BackgroundAudit audit = new BackgroundAudit(stack, stack.postgres())) {
            events.write(100);
            audit.assertNoAlarm();
            stop(NAME, NAME);
            events.write(BACKLOG);
            try (WalLimit limit = WalLimit.of(outbox, 32)) {
                limit.enforce(NAME);
                deploy(Map.of("connector.class", "io.debezium.connector.postgresql.PostgresConnector"));
                assertThat(run(1, "slot recover --yes").errors()).contains("[WAL_LIMIT]", "max_slot_wal_keep_size");
                assertThat(outbox.number("SELECT count(*) FROM outbox_slot_log"))
                        .isZero();

                deploy(Map.of());
                resumeUntilFailed();
                events.keepWriting(50);
                watch().awaitLine(" RECOVERED ", SOON);

                events.assertAllArriveOnce();
                audit.assertNoAlarm();
                assertThat(outbox.number("SELECT count(*) FROM outbox_slot_log WHERE action = 'recreate'"))
                        .isOne();

                stop(NAME, NAME);
                assertThat(run(1, "replay --since=1h --yes").errors()).contains("[WAL_LIMIT]");
                assertThat(outbox.number("SELECT pg_stat_get_tuples_deleted('outbox'::regclass)"))
                        .isZero();
            }
        }
    }
}
