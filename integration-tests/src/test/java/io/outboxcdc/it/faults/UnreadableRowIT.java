package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.TaskFailure;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.PostgresAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Rows that never reach the router, in a table without the shipped checks, and the documented recovery from them. */
@Tag("full")
class UnreadableRowIT {

    private static final String INSERT = "INSERT INTO outbox (id, aggregate_type, aggregate_id, event_type, payload)"
            + " VALUES (gen_random_uuid(), 'odd', '1', 'Happened', to_jsonb(%s))";

    @Test
    void textThatIsNotUtf8FailsTheTaskWithTheCause(@TempDir Path folder) throws Exception {
        try (TestServer server = TestServer.start(PostgresVersion.PG18, folder.resolve("server"))) {
            server.run("CREATE DATABASE legacy ENCODING 'SQL_ASCII' LOCALE 'C' TEMPLATE template0");
            PostgresAddress legacy = new PostgresAddress("localhost", server.port(), "legacy", "postgres", "");
            try (FaultStack stack = FaultStack.startOn(legacy, Profile.EXACTLY_ONCE)) {
                new OutboxTable(legacy).dropAllChecks();

                recoverFrom(stack, "convert_from('\\xfc', 'SQL_ASCII')", () -> {
                    ReportedState status = await().atMost(SOON)
                            .until(
                                    () -> stack.stack()
                                            .connect()
                                            .status(OutboxPipeline.CONNECTOR)
                                            .orElseThrow(),
                                    ReportedState::hasFailed);
                    TaskFailure failure =
                            TaskFailure.of(status.tasks().get(0).trace()).orElseThrow();
                    assertThat(failure.cause()).contains("22021", "0xfc", "LSN", "#an-unreadable-row");
                    assertThat(failure.retriable()).isFalse();
                });
            }
        }
    }

    @Test
    void aSixteenthOfTheHeapPassesAndAHugeRowEndsTheLocalWorker() throws Exception {
        try (FaultStack stack = FaultStack.start(Profile.EXACTLY_ONCE)) {
            new OutboxTable(stack.stack().postgres()).dropAllChecks();
            stack.deployAnew(ConnectorVariant.DEAD_LETTERS);
            // One character outside Latin-1 doubles the size of a Java string.
            stack.execute(INSERT.formatted("repeat('x', 20000000) || chr(8364)"));
            stack.awaitConfirmed();

            recoverFrom(stack, "repeat('x', 200000000)", () -> {
                await().atMost(SOON).until(() -> !stack.worker().isAlive());
                assertThat(stack.worker().log()).content().contains("OutOfMemoryError");
            });
        }
    }

    private static void recoverFrom(FaultStack stack, String payload, Trial.Fault expectedOutcome) throws Exception {
        String since = SlotRecovery.now(stack);
        try (Trial trial = stack.trialWithoutLoad("unreadable row " + payload)) {
            FaultStack.write(stack.stack().postgres(), trial, 5);
            stack.execute(INSERT.formatted(payload));
            FaultStack.write(stack.stack().postgres(), trial, 5);
            trial.hurt(expectedOutcome);

            stack.execute("DELETE FROM outbox WHERE aggregate_type = 'odd'");
            stack.awaitNoReader();
            stack.execute("SELECT pg_drop_replication_slot('outbox')");
            if (!stack.worker().isAlive()) {
                FaultStack.killAndStart(stack.worker());
            }
            SlotRecovery.perform(stack, since);
            FaultStack.write(stack.stack().postgres(), trial, 5);

            assertThat(trial.finish()).matches(Outcome::hasEachOnceInOrder);
        }
    }
}
