package io.outboxcdc.it;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;

import static org.awaitility.Awaitility.await;

/** One stack per class, on which commands run with only the environment that {@code up} prints. */
abstract class OperatedPipeline extends OnSharedPipeline {
    static final Duration SOON = Duration.ofMinutes(2);
    static final ObjectMapper JSON = new ObjectMapper();

    static Map<String, String> environment() {
        return TestStacks.environment(pipeline.stack());
    }

    /** Runs a command line whose arguments contain no spaces. */
    static Outboxctl run(int exitCode, String line) throws Exception {
        return Outboxctl.startWith(environment(), line.split(" ")).expect(exitCode, SOON);
    }

    static JsonNode json(int exitCode, String line) throws Exception {
        return JSON.readTree(run(exitCode, line + (line.startsWith("verify") ? " --json=-" : " --output=json"))
                .output());
    }

    static UUID delivered(OutboxRow row) throws SQLException {
        UUID id = outbox.insert(row);
        topics.await("outbox.event." + row.aggregateType(), id, SOON);
        return id;
    }

    static void stop(String connector, String slot) {
        pipeline.stack().connect().stop(connector);
        await().atMost(SOON).until(() -> !outbox.slotIsRead(slot));
    }

    static void dropSlot(String connector, String slot) throws SQLException {
        stop(connector, slot);
        outbox.execute("SELECT pg_drop_replication_slot('" + slot + "')");
    }
}
