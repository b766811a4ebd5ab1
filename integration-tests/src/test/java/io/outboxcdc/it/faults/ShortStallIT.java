package io.outboxcdc.it.faults;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.delivery.ledger.Aggregate;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.internal.task.StalledReader;
import io.outboxcdc.stack.OutboxPipeline;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A task that has closed its replication connection continues with the next change, so even at-least-once has no duplicate. */
class ShortStallIT extends PipelineTrials {

    private static final Aggregate ORDER = new Aggregate("order", "large");

    /** A task that restarted to reconnect would fail. */
    private static final Map<String, String> SMALL_QUEUE =
            Map.of("max.queue.size", "200", "max.batch.size", "100", "errors.max.retries", "0");

    @Test
    void aPauseInsideATransactionDuplicatesNothing() throws Exception {
        stack.deployAnew(SMALL_QUEUE);
        assertPauseIsHarmless();
    }

    @Test
    void aDriverThatConfirmsKeepalivesSkipsNothing() throws Exception {
        stack.deployAnew(Map.of(
                "max.queue.size",
                "200",
                "max.batch.size",
                "100",
                "lsn.flush.mode",
                "connector_and_driver",
                "accept.unsafe.settings",
                "lsn.flush.mode"));
        assertPauseIsHarmless();
    }

    @Test
    void aSlotThatWasAdvancedDuringAPauseIsAGap() throws Exception {
        stack.deployAnew(Map.of("max.queue.size", "200", "max.batch.size", "100"));
        try (Trial trial = stack.trialWithoutLoad("slot advanced during a pause")) {
            stack.awaitConfirmed();
            pauseAndWrite(trial);
            stack.execute("SELECT pg_replication_slot_advance('outbox', pg_current_wal_lsn())");

            stack.stack().connect().resume(OutboxPipeline.CONNECTOR);

            await().atMost(SOON)
                    .until(() -> Files.readString(stack.worker().log()).contains("OFFSET_GAP:"));
            Shell.run("./outboxctl slot recover --yes", TestStacks.environment(stack.stack()));
            assertThat(trial.finish()).matches(Outcome::hasEachOnceInOrder);
        }
    }

    @Test
    void aBrieflyFrozenBrokerRaisesNoPage(@TempDir Path folder) throws Exception {
        Map<String, String> settings = new HashMap<>(SMALL_QUEUE);
        settings.put("producer.override.buffer.memory", "2000000");
        stack.deployAnew(settings);
        stack.execute("ALTER ROLE outbox_monitor PASSWORD "
                + Sql.literal(stack.stack().postgres().password()));
        try (Trial trial = stack.trialWithoutLoad("broker frozen with a full queue");
                SlotMonitor monitor = TrialMonitor.start(
                        folder,
                        stack.stack().postgres(),
                        stack.stack().connectUrl(),
                        "database.shop.password=${env:PASSWORD}",
                        "alert.resolve.after=10m");
                Connection connection = stack.connect()) {
            awaitHealthy(monitor, true);
            stack.broker().freeze();
            try {
                trial.committed(ORDER, FaultStack.insert(connection, ORDER.type(), ORDER.id(), 20_000));
                stack.awaitNoReader();
                awaitHealthy(monitor, false);
            } finally {
                stack.broker().thaw();
            }

            assertThat(trial.finish()).matches(Outcome::hasEachOnceInOrder);
            awaitHealthy(monitor, true);
            // An alert that fired at any time would still be clearing.
            JsonNode alerts = TestMonitors.detail(monitor.url()).required("alerts");
            assertThat(alerts.findValuesAsText("severity")).as("%s", alerts).doesNotContain("page");
        }
    }

    private static void awaitHealthy(SlotMonitor monitor, boolean healthy) {
        await().atMost(Duration.ofMinutes(1)).ignoreException(IOException.class).untilAsserted(() -> {
            String state = TestMonitors.states(TestMonitors.json(monitor.url(), "api/status"))
                    .get("outbox");
            assertThat("OK".equals(state)).as(state).isEqualTo(healthy);
        });
    }

    private void assertPauseIsHarmless() throws Exception {
        try (Trial trial = stack.trialWithoutLoad("pause with a full queue")) {
            pauseAndWrite(trial);

            stack.stack().connect().resume(OutboxPipeline.CONNECTOR);

            Outcome outcome = trial.finish();
            assertThat(outcome).matches(Outcome::hasEachOnceInOrder);
            assertThat(outcome.taskRestarts()).isZero();
            stack.awaitConfirmed();
            await().atMost(SOON).until(() -> stallNotices() == 0);
        }
    }

    /** Leaves whole transactions and a part of one in the queue. */
    private void pauseAndWrite(Trial trial) throws SQLException {
        stack.stack().connect().pause(OutboxPipeline.CONNECTOR);
        await().atMost(SOON)
                .until(() -> !stack.stack()
                        .connect()
                        .status(OutboxPipeline.CONNECTOR)
                        .toString()
                        .contains("RUNNING"));
        FaultStack.write(stack.stack().postgres(), trial, 10);
        try (Connection connection = stack.connect()) {
            trial.committed(ORDER, FaultStack.insert(connection, ORDER.type(), ORDER.id(), 2_000));
        }
        stack.awaitNoReader();
        await().atMost(SOON).until(() -> stallNotices() == 1);
    }

    private long stallNotices() throws SQLException {
        return stack.number(
                "SELECT count(*) FROM pg_stat_activity WHERE application_name = '" + StalledReader.PREFIX + "outbox'");
    }
}
