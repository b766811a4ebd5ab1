package io.outboxcdc.it.faults;

import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import org.junit.jupiter.api.Test;

import java.sql.SQLException;
import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Misconfigures a connector under load and corrects it, without losing the events written meanwhile. */
class ConfigurationFaultsIT extends PipelineTrials {

    /** As after a power cut, when all parts start at once. */
    @Test
    void aConnectorThatIsStartedBeforeItsDatabaseDelivers() throws Exception {
        Outcome outcome = stack.repeat("connector started before PostgreSQL", 3, () -> {
            stack.postgres().kill();
            FaultStack.killAndStart(stack.worker());
            await().atMost(SOON).until(() -> stack.stack().connect().isReady());
            Thread.sleep(15_000);
            stack.postgres().start();
        });

        assertThat(outcome).matches(Outcome::keepsThePromise);
    }

    /** A connector's new password is refused by Connect if it is wrong; so this is the other way round. */
    @Test
    void aPasswordThatIsChangedInTheDatabaseAloneFailsTheTaskAndLosesNothing() throws Exception {
        String verifier = stack.text("SELECT rolpassword FROM pg_authid WHERE rolname = '" + LocalStack.CDC_USER + "'");
        try (Trial trial = stack.trialWithoutLoad("password changed in the database alone")) {
            write(trial);
            trial.hurt(() -> {
                setPassword("another");
                stack.execute("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = '"
                        + LocalStack.CDC_USER + "'");
                await().atMost(SOON).until(this::hasFailed);
            });
            write(trial);
            setPassword(verifier);

            assertThat(trial.finish()).matches(Outcome::keepsThePromise);
        }
    }

    /** Connect commits no offset for a record that a transform drops; so the slot would hold all WAL from then on. */
    @Test
    void theSlotMovesOnThoughATransformDropsEveryEvent() throws Exception {
        stack.deployAnew(Map.of(
                "transforms", "outbox,nothing",
                "transforms.nothing.type", "org.apache.kafka.connect.transforms.Filter",
                "transforms.nothing.predicate", "event",
                "predicates", "event",
                "predicates.event.type", "org.apache.kafka.connect.transforms.predicates.TopicNameMatches",
                "predicates.event.pattern", "outbox\\.event\\..*"));
        try (Trial nobodyWaits = stack.trialWithoutLoad("a transform drops every event")) {
            write(nobodyWaits);
            stack.awaitConfirmed();
            assertThat(nobodyWaits.outstanding()).isPositive();
        } finally {
            stack.deployAnew(Map.of());
        }
    }

    /** With the other mode the driver confirms positions that Connect's offsets do not have. */
    @Test
    void aFlushModeThatIsTakenBackLosesNothing() throws Exception {
        try (Trial trial = stack.trialWithoutLoad("lsn.flush.mode changed and changed back")) {
            write(trial);
            trial.hurt(() -> stack.deployAnew(
                    Map.of("lsn.flush.mode", "connector_and_driver", "accept.unsafe.settings", "lsn.flush.mode")));
            write(trial);
            stack.awaitConfirmed();
            stack.execute(
                    "CREATE TABLE IF NOT EXISTS public.neighbour AS SELECT n FROM generate_series(1, 100000) AS n");
            stack.awaitConfirmed();
            stack.deployAnew(Map.of());
            write(trial);

            assertThat(trial.finish()).matches(Outcome::keepsThePromise);
        }
    }

    private void write(Trial trial) throws Exception {
        FaultStack.write(stack.stack().postgres(), trial, 20);
    }

    private void setPassword(String password) throws SQLException {
        stack.execute("ALTER ROLE " + LocalStack.CDC_USER + " PASSWORD '" + password + "'");
    }

    private boolean hasFailed() {
        return stack.stack()
                .connect()
                .status(OutboxPipeline.CONNECTOR)
                .orElseThrow()
                .hasFailed();
    }
}
