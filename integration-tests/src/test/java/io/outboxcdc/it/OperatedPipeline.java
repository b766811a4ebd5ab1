package io.outboxcdc.it;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.stack.LocalStack;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** One stack per class, on which commands run with only the environment that {@code up} prints. */
abstract class OperatedPipeline {
    static final Duration SOON = Duration.ofMinutes(2);
    static final ObjectMapper JSON = new ObjectMapper();

    static SharedPipeline pipeline;
    static OutboxTable outbox;
    static Topics topics;

    @BeforeAll
    static void startStack() {
        pipeline = SharedPipeline.startWithoutConnector();
        outbox = new OutboxTable(pipeline.stack().postgres());
        topics = new Topics(pipeline.stack().bootstrapServers());
    }

    @AfterAll
    static void releaseStack() {
        if (pipeline != null) {
            topics.close();
            pipeline.close();
        }
    }

    static Map<String, String> environment() {
        LocalStack stack = pipeline.stack();
        return Map.of(
                "JDBC_URL",
                stack.postgres().jdbcUrl(),
                "KAFKA_BOOTSTRAP_SERVERS",
                stack.bootstrapServers(),
                "CONNECT_URL",
                stack.connectUrl().toString());
    }

    /** Runs a command line whose arguments contain no spaces. */
    static Outboxctl run(int exitCode, String line) throws Exception {
        Outboxctl run = Outboxctl.startWith(environment(), line.split(" "));
        assertThat(run.awaitExit(SOON)).as(run.everything()).isEqualTo(exitCode);
        return run;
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
