package io.outboxcdc.it.twin;

import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.Releases;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.SequencedEvents;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.pipeline.connect.ConnectClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The README's file needs no change on any supported minor version, and each version resumes at the offset of the one before. */
@Tag("full")
@RequiresProgram("mvn")
class EachDebeziumIT {

    @Test
    void theReadmesConnectorDeliversOnceAcrossARestart(@TempDir Path home) throws Exception {
        try (ReadmePipeline pipeline = new ReadmePipeline(home, ReadmePipeline.OLDEST_DEBEZIUM, false);
                SequencedEvents events =
                        new SequencedEvents(pipeline.stack, pipeline.stack.postgres(), ReadmePipeline.TOPIC, 10, 100)) {
            String fullFile =
                    ConnectorVariant.file("outbox-connector-at-least-once.json").toString();
            Outboxctl.startWith(TestStacks.environment(pipeline.stack), "deploy", fullFile, "--dry-run")
                    .expect(0, SOON);
            pipeline.deploy(Map.of());
            ConnectClient connect = pipeline.stack.connect();
            for (String debezium : Releases.debeziumMinors()) {
                if (!debezium.equals(ReadmePipeline.OLDEST_DEBEZIUM)) {
                    pipeline.stack.connectProcess().stop();
                    pipeline.install(debezium);
                    pipeline.stack.connectProcess().start();
                }
                assertThat(ConnectCalls.plugins(connect))
                        .anyMatch(plugin -> plugin.version().equals(debezium));
                events.write(100);
                pipeline.database.awaitConfirmed(SOON);

                connect.stop(ReadmePipeline.NAME);
                await().atMost(SOON).until(pipeline.database::slotIsFree);
                events.write(100);
                connect.resume(ReadmePipeline.NAME);

                events.assertAllArriveOnce();
                pipeline.database.awaitConfirmed(SOON);

                // A new connector is validated more strictly than a running one.
                connect.delete(ReadmePipeline.NAME);
                await().atMost(SOON).until(pipeline.database::slotIsFree);
                Outboxctl.startWith(TestStacks.environment(pipeline.stack), "deploy", fullFile, "--dry-run")
                        .expect(0, SOON);
                pipeline.deploy(Map.of());
                pipeline.database.awaitConfirmed(SOON);
            }
            assertThat(pipeline.stack.connectProcess().log()).content().doesNotContain("Cannot tune", "HEAP_LIMIT");
        }
    }
}
