package io.outboxcdc.it.recovery;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.SequencedEvents;
import io.outboxcdc.it.fixture.WatchedRecovery;
import io.outboxcdc.operations.recovery.DiskGuard;
import io.outboxcdc.operations.recovery.DiskGuard.State;
import io.outboxcdc.operations.recovery.WalPressure;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.service.PostgresUrl;
import io.outboxcdc.stack.LocalStack;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalLong;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A paused task with few events keeps its slot, and confirms nothing. */
@Tag("full")
class ReleasedSlotIT extends WatchedRecovery {
    private static final String TOPIC = "outbox.event.order";
    private static final WalPressure DUE =
            new WalPressure(90, List.of(), OptionalLong.of(100), OptionalDouble.empty(), false, false);

    @Test
    void theTaskReleasesItsSlotAndGetsANewOneOnlyWhenItCanLogIn() throws Exception {
        LocalStack stack = pipeline.stack();
        kafka().createTopic(TOPIC, Map.of());
        pipeline.deployConnector();
        DatabaseAddress address =
                new DatabaseAddress(PostgresUrl.parse(stack.postgres().jdbcUrl(), Map.of()));
        try (SequencedEvents events = new SequencedEvents(stack, stack.postgres(), TOPIC, 10, 100)) {
            DiskGuard guard = new DiskGuard(address, NAME);
            events.write(20);
            events.awaitArrived(20, SOON);
            stack.connect().pause(NAME);
            await().atMost(SOON)
                    .until(() -> stack.connect()
                            .status(NAME)
                            .orElseThrow()
                            .tasks()
                            .get(0)
                            .state()
                            .name()
                            .equals("PAUSED"));
            events.write(20);
            assertThat(outbox.slotIsRead(NAME)).isTrue();

            guard.remember(NAME, Pipeline.of(ConnectorVariant.shipped("outbox-connector.json")));
            // A last confirmation of the earlier events can end the first attempt.
            await().atMost(SOON).until(() -> guard.check(DUE), status -> status.state() == State.DROPPED);
            events.write(20);
            resumeUntilFailed();

            outbox.execute("ALTER ROLE outbox_cdc NOLOGIN");
            Outboxctl service;
            try {
                service = watch();
                service.awaitLine(" WAITING ", SOON);
                assertThat(outbox.number("SELECT count(*) FROM pg_replication_slots"))
                        .isZero();
            } finally {
                outbox.execute("ALTER ROLE outbox_cdc LOGIN");
            }

            service.awaitLine(" RECOVERED ", SOON);
            events.awaitAll();
        }
    }
}
