package io.outboxcdc.it.guides;

import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.routing.WireContractIT;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** The Node.js example, set up by the commands of its README. */
@Tag("full")
@RequiresProgram({"node", "npm", "psql"})
class NodeExampleIT extends OperatedPipeline {

    private static final String EXAMPLE = "examples/node-billing";
    private static final String TOPIC = "outbox.event.order";

    /** Blocks the consumer between its effect and its commit while the test holds the lock. */
    private static final String GATE = """
            CREATE FUNCTION billing.gate() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_advisory_xact_lock(1); RETURN NULL; END';
            CREATE TRIGGER gate AFTER INSERT ON billing.invoices FOR EACH ROW WHEN (NEW.order_number = '43') EXECUTE FUNCTION billing.gate();
            SELECT pg_advisory_lock(1)""";

    private static final String AT_GATE = " FROM pg_locks WHERE locktype = 'advisory' AND objid = 1 AND NOT granted";

    private static Path copy;

    @BeforeAll
    static void followTheReadme(@TempDir Path root) throws Exception {
        pipeline.deployConnector();
        delivered(OutboxRow.of("lz4"));
        copy = Files.createDirectories(root.resolve(EXAMPLE));
        Files.createSymbolicLink(root.resolve("outboxctl"), TestHome.path().resolve("outboxctl"));
        Shell.run("cp " + EXAMPLE + "/*.{js,json,sql} \"$COPY\"", Map.of("COPY", copy.toString()));
        LoggedProcess.start(
                        copy,
                        environment(),
                        "bash",
                        "-ec",
                        DocumentedBlocks.of(EXAMPLE + "/README.md", "sh").get(0))
                .awaitExit(0);
    }

    @Test
    void eachEffectIsAppliedOnceAcrossALostConnectionAKillAndAReplay() throws Exception {
        try (Connection gate = pipeline.stack().postgres().connect();
                Statement statement = gate.createStatement();
                LoggedProcess consumer = node(TOPIC, "node", "consume.js")) {
            consumer.awaitUntil(() -> invoices().equals("42:12.50"));
            statement.execute(GATE);
            node(TOPIC, "node", "write.js", "43", "1").awaitExit(0);
            consumer.awaitUntil(() -> outbox.text("SELECT count(pg_terminate_backend(pid, 30000))" + AT_GATE)
                    .equals("1"));
            consumer.awaitUntil(() -> outbox.text("SELECT count(*)" + AT_GATE).equals("1"));
        }
        assertThat(invoices()).isEqualTo("42:12.50");

        sendAndAbort("42");
        run(0, "replay --aggregate-type=order --yes");
        // These follow the aborted record and the duplicates in their partitions.
        for (String key : List.of("42", "43")) {
            delivered(OutboxRow.of("order").key(key).eventType("OrderPlaced").payload("{\"total\": 99}"));
        }
        assertThat(topics.idsOf(TOPIC)).hasSize(6);

        try (LoggedProcess consumer = node(TOPIC, "node", "consume.js")) {
            consumer.awaitUntil(() -> invoices().matches(".*42:99.*43:99"));
            consumer.process().destroy();
            consumer.awaitExit(0);
        }
        assertThat(invoices()).isEqualTo("42:12.50 42:99 43:1 43:99");
    }

    @Test
    void theDefaultCodecFailsTheConsumerWithTheDocumentedError() throws Exception {
        assertThat(node("outbox.event.lz4", "node", "consume.js").awaitExit(1))
                .contains("LZ4 compression not implemented");
    }

    @Test
    void theExamplePassesItsTypeCheckAndUsesTheDocumentedClaim() throws Exception {
        node(TOPIC, "npm", "run", "check").awaitExit(0);

        assertThat(copy.resolve("consume.js"))
                .content()
                .contains(DocumentedBlocks.of(WireContractIT.PAGE, "sql").get(0).strip());
        assertThat(copy.resolve("package-lock.json")).content().doesNotContain("\"resolved\"");
    }

    private static void sendAndAbort(String key) throws Exception {
        ProducerRecord<String, String> record = new ProducerRecord<>(TOPIC, key, "{\"total\": 7}");
        record.headers().add("id", "aborted".getBytes(UTF_8)).add("eventType", "OrderPlaced".getBytes(UTF_8));
        kafka().sendAndAbort("aborted", record);
    }

    private static String invoices() throws SQLException {
        return outbox.text(
                "SELECT coalesce(string_agg(order_number || ':' || total, ' ' ORDER BY order_number, total), '') FROM billing.invoices");
    }

    private static LoggedProcess node(String topic, String... command) throws IOException {
        Map<String, String> variables = new HashMap<>(environment());
        variables.put("DATABASE_URL", pipeline.stack().postgres().jdbcUrl().substring("jdbc:".length()));
        variables.put("TOPIC", topic);
        return LoggedProcess.start(copy, variables, command);
    }
}
