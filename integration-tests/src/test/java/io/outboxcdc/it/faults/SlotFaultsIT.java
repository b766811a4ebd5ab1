package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.sql.fixture.Recovery;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.stack.OutboxPipeline;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Whatever becomes of a slot: nothing is lost after the steps of docs/how-to/recover-and-fail-over.md#recover-a-slot. */
class SlotFaultsIT extends PipelineTrials {

    private static final Duration SOON = Duration.ofMinutes(5);
    private static final Path SCRIPTS = TestHome.path().resolve("sql");

    @TempDir
    private Path folder;

    /** The slot changes while the connector is stopped. The tests of {@code slot recover} run with exactly-once. */
    @Override
    List<Profile> profiles() {
        return List.of(Profile.AT_LEAST_ONCE);
    }

    /** What somebody or something does to the slot of a connector that does not run. */
    enum Mishap {
        DROPPED {
            @Override
            void befall(FaultStack stack) throws SQLException {
                stack.execute("SELECT pg_drop_replication_slot('outbox')");
            }
        },
        MADE_ANEW {
            @Override
            void befall(FaultStack stack) throws SQLException {
                DROPPED.befall(stack);
                stack.execute("SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')");
            }
        },
        ADVANCED {
            @Override
            void befall(FaultStack stack) throws SQLException {
                stack.execute("SELECT pg_replication_slot_advance('outbox', pg_current_wal_lsn())");
            }
        },
        WAL_REMOVED {
            @Override
            void befall(FaultStack stack) throws SQLException {
                stack.execute("ALTER SYSTEM SET max_slot_wal_keep_size = '32MB'");
                stack.execute("SELECT pg_reload_conf()");
                awaitLost(stack, "INSERT INTO public.noise SELECT repeat('x', 8000) FROM generate_series(1, 3000)");
                stack.execute("ALTER SYSTEM RESET max_slot_wal_keep_size");
                stack.execute("SELECT pg_reload_conf()");
            }
        },
        IDLE_FOR_TOO_LONG {
            @Override
            void befall(FaultStack stack) throws SQLException {
                stack.execute("ALTER SYSTEM SET idle_replication_slot_timeout = '1s'");
                stack.execute("SELECT pg_reload_conf()");
                awaitLost(stack, "INSERT INTO public.noise VALUES ('x')");
                stack.execute("ALTER SYSTEM RESET idle_replication_slot_timeout");
                stack.execute("SELECT pg_reload_conf()");
            }
        };

        abstract void befall(FaultStack stack) throws SQLException;

        private static void awaitLost(FaultStack stack, String write) throws SQLException {
            stack.execute("CREATE TABLE IF NOT EXISTS public.noise (text text)");
            await().atMost(SOON).until(() -> {
                stack.execute(write);
                stack.execute("CHECKPOINT");
                return stack.text("SELECT wal_status FROM pg_replication_slots WHERE slot_name = 'outbox'")
                        .equals("lost");
            });
        }
    }

    @ParameterizedTest
    @EnumSource
    void theDocumentedWayLosesNothingAndKeepsTheOrder(Mishap mishap) throws Exception {
        String since = SlotRecovery.now(stack);
        try (Trial trial = stack.trialWithoutLoad("slot " + mishap + ", then the documented way")) {
            write(trial, 20);
            stack.awaitConfirmed();
            stack.stack().connect().stop(OutboxPipeline.CONNECTOR);
            stack.awaitNoReader();
            write(trial, 20);

            trial.hurt(() -> mishap.befall(stack));
            write(trial, 20);
            assertThat(trial.outstanding()).isEqualTo(2 * 20 * 4);
            SlotRecovery.perform(stack, since);
            write(trial, 20);

            assertThat(trial.finish()).matches(Outcome::hasEachOnceInOrder);
        }
    }

    /** By hand nobody asks Kafka: a margin before the time at which the connector was stopped would be repeated. */
    @Test
    void theStepsByHandLoseNothingAndKeepTheOrder() throws Exception {
        try (Trial trial = stack.trialWithoutLoad("slot DROPPED, then the steps by hand without a margin")) {
            write(trial, 20);
            stack.awaitConfirmed();
            stack.stack().connect().stop(OutboxPipeline.CONNECTOR);
            stack.awaitNoReader();
            String stoppedAt = stack.text("SELECT clock_timestamp()");
            write(trial, 20);

            trial.hurt(() -> Mishap.DROPPED.befall(stack));
            recoverByHand(stoppedAt);
            write(trial, 20);

            assertThat(trial.finish()).matches(Outcome::hasEachOnceInOrder);
        }
    }

    /** A slot that is gone or lost is never read again, whoever starts the connector: nothing is skipped in silence. */
    @ParameterizedTest
    @EnumSource(names = {"DROPPED", "WAL_REMOVED", "IDLE_FOR_TOO_LONG"})
    void aConnectorStartedOnALostSlotPublishesNothingAndMakesNoSlot(Mishap mishap) throws Exception {
        String since = SlotRecovery.now(stack);
        try (Trial trial = stack.trialWithoutLoad("slot " + mishap + ", connector started")) {
            write(trial, 5);
            stack.awaitConfirmed();
            stack.stack().connect().stop(OutboxPipeline.CONNECTOR);
            stack.awaitNoReader();
            mishap.befall(stack);
            write(trial, 5);

            trial.hurt(() -> stack.stack().connect().resume(OutboxPipeline.CONNECTOR));
            await().during(Duration.ofSeconds(20)).atMost(SOON).until(() -> trial.outstanding() == 5 * 4);
            assertThat(stack.text("SELECT count(*) FROM pg_replication_slots WHERE wal_status <> 'lost'"))
                    .isEqualTo("0");

            SlotRecovery.perform(stack, since);
            assertThat(trial.finish()).matches(Outcome::hasEachOnceInOrder);
        }
    }

    private void write(Trial trial, int transactions) throws SQLException {
        FaultStack.write(stack.stack().postgres(), trial, transactions);
    }

    /** As the page says it, with the time from which to send again. */
    private void recoverByHand(String since) throws Exception {
        stack.execute("REVOKE INSERT ON outbox FROM outbox_writer");
        stack.execute(
                "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = 'outbox'");
        stack.execute("DELETE FROM outbox_slot WHERE slot_name = 'outbox'");
        apply("40_slot.sql");
        sendAgain(since);
        apply("50_grants.sql");
        stack.stack().connect().deleteOffsets(OutboxPipeline.CONNECTOR);
        stack.stack().connect().resume(OutboxPipeline.CONNECTOR);
    }

    private void sendAgain(String since) throws Exception {
        try (Connection connection = stack.stack().postgres().connect()) {
            Recovery.replayScript(since).applyTo(connection);
        }
    }

    private void apply(String script) throws Exception {
        Path only = Files.createTempDirectory(folder, "script");
        Files.copy(SCRIPTS.resolve(script), only.resolve(script));
        try (Connection connection = stack.stack().postgres().connect()) {
            Sql.execute(connection, "SET outbox.existing_rows = delivered");
            SqlScripts.inFolder(only).applyTo(connection);
        }
    }
}
