package io.outboxcdc.it.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.fixture.KubernetesPage;
import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.StandInOperator;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.PostgresAddress;
import io.outboxcdc.stack.StartupProgress;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.OperatedPipeline.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Follows the Kubernetes guide on a real stack, with its logins, and with stand-ins for the pods and the operator. */
@Tag("full")
class StrimziPipelineIT {

    private static final String TRACE = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
    private static final List<String> RECOVER =
            KubernetesPage.blocks("Recover a slot").get(0).lines().toList();

    @TempDir
    private static Path folder;

    private static LocalStack stack;
    private static OutboxTable outbox;
    private static Topics topics;
    private static StandInPods pods;
    private static LoggedProcess worker;
    private static StandInOperator operator;

    @BeforeAll
    static void followThePage() throws Exception {
        stack = LocalStack.start(TestHome.options(), StartupProgress.SILENT);
        stack.connectProcess().stop();
        PostgresAddress database = stack.postgres();
        outbox = new OutboxTable(database);
        topics = new Topics(stack.bootstrapServers());
        pods = new StandInPods(folder, stack);
        KubernetesPage.init(
                folder, stack.bootstrapServers(), database.host() + ":" + database.port() + "/" + database.database());
        worker = pods.startWorker();
        outbox.execute("CREATE ROLE billing_app");
        LoggedProcess.start(
                        folder,
                        Map.of("JDBC_URL", database.jdbcUrl(), "PATH", TestHome.path() + ":" + System.getenv("PATH")),
                        "bash",
                        "-euc",
                        KubernetesPage.blocks("Prepare").get(1))
                .awaitExit(0);
        worker.awaitUntil(stack.connect()::isReady);
        String check = KubernetesPage.blocks("Apply").get(1).lines().toList().get(1);
        assertThat(pods.inMonitorPod(check).awaitExit(0))
                .as("the check skips nothing for lack of an address, so it would find unsafe brokers")
                .doesNotContain("--bootstrap-servers", "--connect-url", "--jdbc-url");
        operator = new StandInOperator(stack.connect(), pods.resource("connectors/connector.yml", "KafkaConnector"));
        operator.deploy();
    }

    @AfterAll
    static void stop() {
        if (worker != null) {
            worker.close();
            topics.close();
        }
        if (stack != null) {
            stack.close();
        }
    }

    @Test
    void theWritersTraceSurvivesTheWorkersInterceptorOnlyWithTheOverride() throws Exception {
        assertThat(deliveredTrace()).isEqualTo(TRACE);

        JsonNode without = operator.resource().deepCopy();
        without.withObject("/spec/config").remove("producer.override.interceptor.classes");
        new StandInOperator(stack.connect(), without).deploy();
        worker.awaitUntil(() -> deliveredTrace().equals(NewTraceInterceptor.TRACE));
        operator.deploy();
        worker.awaitUntil(() -> deliveredTrace().equals(TRACE));
    }

    @Test
    void theStepsOfThePageRecoverASlot() throws Exception {
        List<UUID> events = loseSlot("paused");
        operator.reconcile();

        operator.annotate(RECOVER.get(0));
        recoverWhileReconciling(0);
        operator.annotate(RECOVER.get(2));
        operator.reconcile();

        assertDeliveredInOrder("paused", events);
    }

    @Test
    void aRecoveryThatTheOperatorStopsAgainNamesTheAnnotation() throws Exception {
        List<UUID> events = loseSlot("stopped");
        operator.setState("stopped");
        try {
            assertThat(recoverWhileReconciling(4)).contains("Strimzi", StandInOperator.PAUSE);
        } finally {
            operator.setState("running");
        }
        assertDeliveredInOrder("stopped", events);
    }

    @Test
    void theMonitorPodRepairsASlotAlthoughTheOperatorResumesTheConnectorMidway() throws Exception {
        List<UUID> events = loseSlot("watched");
        operator.reconcile();

        try (Connection writer = stack.postgres().connect();
                Statement statement = writer.createStatement()) {
            // Blocks the recovery between its list and the new slot.
            statement.execute("BEGIN; SELECT pg_current_xact_id()");
            try (LoggedProcess recovery = pods.startMonitor()) {
                recovery.awaitOutput("Waiting for open transactions");
                operator.reconcile();
                recovery.awaitUntil(() -> stack.connect()
                        .status("billing")
                        .orElseThrow()
                        .connector()
                        .name()
                        .equals("RUNNING"));
                statement.execute("COMMIT");
                recovery.awaitOutput("RECOVERED");
                assertThat(recovery.log()).doesNotContain("RETRYING");
            }
        }
        assertDeliveredInOrder("watched", events);
    }

    @Test
    void theMonitorPodDeletesExpiredEvents() throws Exception {
        UUID id = delivered(OutboxRow.of("expired"));
        outbox.execute("UPDATE outbox SET created_at = now() - interval '30 days' WHERE id = '" + id + "'");

        try (LoggedProcess monitor = pods.startMonitor()) {
            monitor.awaitUntil(() -> outbox.text("SELECT count(*) FROM outbox WHERE id = '" + id + "'")
                    .equals("0"));
        }
        assertThat(topics.idsOf("billing.event.expired")).containsExactly(id);
    }

    private static String recoverWhileReconciling(int exitCode) throws Exception {
        try (LoggedProcess command = pods.inMonitorPod(RECOVER.get(1) + " --yes")) {
            await().atMost(SOON.multipliedBy(2)).until(() -> {
                operator.reconcile();
                return !command.process().isAlive();
            });
            return command.awaitExit(exitCode);
        }
    }

    /** Returns one event that was delivered and one that was not. Leaves the connector stopped. */
    private static List<UUID> loseSlot(String type) throws Exception {
        UUID before = delivered(OutboxRow.of(type));
        stack.connect().stop("billing");
        await().atMost(SOON).until(() -> !outbox.slotIsRead("billing_outbox"));
        outbox.execute("SELECT pg_drop_replication_slot('billing_outbox')");
        return List.of(before, outbox.insert(OutboxRow.of(type)));
    }

    private static void assertDeliveredInOrder(String type, List<UUID> events) throws Exception {
        UUID after = delivered(OutboxRow.of(type));
        assertThat(topics.idsOf("billing.event." + type)).containsExactly(events.get(0), events.get(1), after);
    }

    private static String deliveredTrace() throws Exception {
        UUID id = outbox.insert(OutboxRow.of("traced").headers("{\"traceparent\": \"" + TRACE + "\"}"));
        return Topics.header(topics.await("billing.event.traced", id, SOON), "traceparent");
    }

    private static UUID delivered(OutboxRow row) throws Exception {
        UUID id = outbox.insert(row);
        topics.await("billing.event." + row.aggregateType(), id, SOON);
        return id;
    }
}
