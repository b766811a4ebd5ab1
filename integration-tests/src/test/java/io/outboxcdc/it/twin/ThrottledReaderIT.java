package io.outboxcdc.it.twin;

import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.SequencedEvents;
import io.outboxcdc.it.fixture.TestKafka;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static io.outboxcdc.it.twin.ReadmePipeline.NAME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A reader that Kafka only slows down keeps its connection, but not at the cost of the WAL limit. */
@Tag("full")
@RequiresProgram("mvn")
class ThrottledReaderIT {

    @Test
    void itDisconnectsOnlyWhenACheckpointNeedsThat(@TempDir Path home) throws Exception {
        try (ReadmePipeline pipeline = new ReadmePipeline(home, ReadmePipeline.OLDEST_DEBEZIUM, false);
                SequencedEvents events = new SequencedEvents(
                        pipeline.stack, pipeline.stack.postgres(), ReadmePipeline.TOPIC, 10, 10_000)) {
            OutboxTable server = pipeline.database;
            server.execute("ALTER SYSTEM SET max_slot_wal_keep_size = '128MB'");
            server.execute("SELECT pg_reload_conf()");
            pipeline.deploy(Map.of("max.queue.size", "2100", "producer.override.buffer.memory", "1100000"));
            int reader = pipeline.readerPort(NAME);
            // A full batch of 20 MB now takes several minutes.
            TestKafka.of(pipeline.stack).throttle(NAME, 100_000.0);

            events.writeInOneTransaction(10_000);

            await().atMost(SOON)
                    .during(Duration.ofSeconds(70))
                    .pollInterval(Duration.ofSeconds(2))
                    .until(() -> pipeline.readerPort(NAME) == reader);
            for (int segment = 0; segment < 12; segment++) {
                server.execute("SELECT pg_current_xact_id(), pg_switch_wal()");
            }
            server.execute("SET statement_timeout = '45s'; CHECKPOINT");
            assertThat(server.text("SELECT wal_status FROM pg_replication_slots"))
                    .isEqualTo("lost");
        }
    }
}
