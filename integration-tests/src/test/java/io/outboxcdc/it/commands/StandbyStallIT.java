package io.outboxcdc.it.commands;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OnSharedPipeline;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestStacks;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** {@code doctor} names a standby that blocks delivery. Infrequent heartbeats shorten its wait. */
@Tag("full")
class StandbyStallIT extends OnSharedPipeline {

    @Test
    void aMissingStandbyIsNamedAsTheCause() throws Exception {
        ConnectorVariant waiting = ConnectorVariant.named("waiting").with("heartbeat.interval.ms", "60000");
        waiting.createTable(outbox, "jsonb");
        outbox.execute("SELECT pg_drop_replication_slot('waiting')");
        outbox.execute("SELECT pg_create_logical_replication_slot('waiting', 'pgoutput', failover => true)");
        waiting.deploy(pipeline.stack().connect());
        await().atMost(SOON).until(() -> outbox.slotIsRead("waiting"));
        try {
            outbox.execute("ALTER SYSTEM SET synchronized_standby_slots = 'standby_down'");
            outbox.execute("SELECT pg_reload_conf()");

            // The slot can still advance once, up to the WAL that was sent before.
            String output = doctor();
            assertThat(output.contains("DELIVERY_") ? output : doctor())
                    .containsPattern("\\[DELIVERY_NOT_SEEN].*standby_down");
        } finally {
            outbox.execute("ALTER SYSTEM RESET synchronized_standby_slots");
            outbox.execute("SELECT pg_reload_conf()");
        }
    }

    private static String doctor() {
        return Outboxctl.run(
                        TestStacks.environment(
                                pipeline.stack(), pipeline.stack().postgres().jdbcUrl()),
                        "doctor",
                        "--connector=waiting")
                .output();
    }
}
