package io.outboxcdc.it.monitor;

import io.outboxcdc.it.fixture.DiscoveredPipelines;
import io.outboxcdc.it.fixture.SequencedEvents;
import io.outboxcdc.it.fixture.ServiceLogins;
import io.outboxcdc.it.fixture.WatchedRecovery;
import io.outboxcdc.pipeline.postgres.AdvisoryLock;
import io.outboxcdc.stack.LocalStack;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.Connection;
import java.util.Map;

import static io.outboxcdc.it.fixture.DiscoveredPipelines.eventually;
import static org.assertj.core.api.Assertions.assertThat;

/** The monitor recovers a lost slot if it is given the login for that, and only then. */
@Tag("full")
class OneServiceIT extends WatchedRecovery {
    private static final String TOPIC = "outbox.event.order";

    @TempDir
    Path folder;

    @Test
    void aLostSlotIsRecoveredOnceAndOnlyByAMonitorWithTheLogin() throws Exception {
        LocalStack stack = pipeline.stack();
        kafka().createTopic(TOPIC, Map.of());
        pipeline.deployConnector();
        Map<String, String> logins = ServiceLogins.create(stack);
        try (SequencedEvents events = new SequencedEvents(stack, stack.postgres(), TOPIC, 10, 100)) {
            loseSlot(events);

            try (DiscoveredPipelines superuser = DiscoveredPipelines.start(folder.resolve("url"), environment());
                    Connection connection = stack.postgres().connect()) {
                eventually(() -> assertThat(superuser.alerts()).contains("OutboxSlotMissing"));
                superuser.awaitSamples(5);
                assertThat(AdvisoryLock.recoveryService(NAME).isHeld(connection))
                        .isFalse();
                assertThat(recoveries()).isZero();
                assertThat(superuser.idleJobs()).contains("database.main.recovery.user", "database.main.upkeep.user");
            }

            try (DiscoveredPipelines weak = DiscoveredPipelines.start(
                    folder.resolve("weak"),
                    logins,
                    "database.main.recovery.user=outbox_maintenance",
                    "database.main.recovery.password=${env:OUTBOX_MAINTENANCE_PASSWORD}")) {
                eventually(() -> assertThat(weak.idleJobs()).contains("REPLICATION"));
                assertThat(recoveries()).isZero();
            }

            try (DiscoveredPipelines service = DiscoveredPipelines.start(folder.resolve("service"), logins)) {
                events.awaitArrived(events.written(), SOON);
                assertThat(recoveries()).isOne();

                watch().awaitLine(" STREAMING ", SOON);
                loseSlot(events);

                events.assertAllArriveOnce();
                assertThat(recoveries()).isEqualTo(2);
                assertThat(service.connectors()).containsEntry(NAME, NAME);
                eventually(() -> assertThat(service.idleJobs()).isEqualTo("[]"));
            }
        }
    }

    private static void loseSlot(SequencedEvents events) throws Exception {
        events.write(20);
        events.awaitArrived(events.written(), SOON);
        dropSlot(NAME, NAME);
        events.write(50);
        pipeline.stack().connect().resume(NAME);
    }

    private static long recoveries() throws Exception {
        return outbox.number("SELECT count(*) FROM outbox_slot_log WHERE action = 'recreate'");
    }
}
