package io.outboxcdc.it.twin;

import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.DiscoveredPipelines;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.DiscoveredPipelines.eventually;
import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;

/** A pipeline needs no option to be watched, although the worker knows its server by another address and Debezium is the oldest. */
@Tag("full")
@RequiresProgram("mvn")
class LonePipelineIT {

    @Test
    void theReadmesPipelineAndASwitchedOneAreFoundAndRestartedAfterTheyHaveFailed(
            @TempDir Path home, @TempDir Path folder) throws Exception {
        try (ReadmePipeline pipeline = new ReadmePipeline(home, ReadmePipeline.OLDEST_DEBEZIUM, false)) {
            Map<String, String> environment = TestStacks.environment(pipeline.stack);
            pipeline.deploy(Map.of("errors.max.retries", "0"));
            fail(pipeline, ReadmePipeline.NAME, ReadmePipeline.NAME);
            try (DiscoveredPipelines monitor = DiscoveredPipelines.start(folder.resolve("readme"), environment)) {
                assertThat(monitor.connectors()).isEqualTo(Map.of("outbox", "outbox"));
                awaitDelivery(pipeline, "outbox");
            }

            pipeline.stack.connect().delete(ReadmePipeline.NAME);
            eventually(() -> assertThat(pipeline.database.slotIsFree()).isTrue());
            pipeline.database.execute("""
                    SELECT pg_drop_replication_slot('outbox'); DROP PUBLICATION outbox; DELETE FROM outbox_slot;
                    CREATE TABLE events (LIKE outbox INCLUDING DEFAULTS); CREATE PUBLICATION dbz_publication FOR TABLE events""");
            pipeline.database.execute("SELECT pg_create_logical_replication_slot('debezium', 'pgoutput')");
            pipeline.stack.connect().put("shop", ConnectorVariant.json(switched(pipeline)));
            eventually(
                    () -> assertThat(pipeline.database.slotIsRead("debezium")).isTrue());
            awaitDelivery(pipeline, "events");
            eventually(() -> assertThat(ConnectCalls.offsets(pipeline.stack.connect(), "shop")
                            .orElse(""))
                    .contains("lsn"));
            fail(pipeline, "shop", "debezium");
            try (DiscoveredPipelines monitor = DiscoveredPipelines.start(folder.resolve("switched"), environment)) {
                assertThat(monitor.connectors()).isEqualTo(Map.of("debezium", "shop"));
                awaitDelivery(pipeline, "events");
            }
        }
    }

    /** Debezium's default names, on a table of the team's own, which has no receipt. */
    private static Map<String, String> switched(ReadmePipeline pipeline) {
        Map<String, String> settings = pipeline.settings();
        settings.keySet().removeIf(key -> key.matches("(slot|publication)\\.name"));
        settings.putAll(Map.of(
                "database.user", pipeline.stack.postgres().user(),
                "database.password", pipeline.stack.postgres().password(),
                "topic.prefix", "shop",
                "table.include.list", "public.events",
                "errors.max.retries", "0"));
        return settings;
    }

    private static void fail(ReadmePipeline pipeline, String connector, String slot) throws Exception {
        pipeline.database.execute(
                "SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots WHERE slot_name = '" + slot + "'");
        eventually(() -> assertThat(
                        pipeline.stack.connect().status(connector).orElseThrow().toString())
                .contains("FAILED"));
    }

    private static void awaitDelivery(ReadmePipeline pipeline, String table) throws Exception {
        String id = pipeline.database.text(
                "INSERT INTO " + table + " (id, aggregate_type, aggregate_id, event_type, payload)"
                        + " VALUES (gen_random_uuid(), 'order', '1', 'Placed', '{}') RETURNING id");
        // The pipeline's own consumer gives up while the task is failed.
        try (Topics topics = new Topics(pipeline.stack.bootstrapServers())) {
            topics.await(ReadmePipeline.TOPIC, UUID.fromString(id), SOON);
        }
    }
}
