package io.outboxcdc.it.compat;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.MonitorProcess;
import io.outboxcdc.it.fixture.NumberedLoad;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.ReleasedBuild;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.it.fixture.VerifyRun;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.StartupProgress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The documented upgrade, first the schema and then the plugin, while writers continue and a dead letter is unresolved. */
@Tag("full")
@RequiresProgram({"git", "tar", "mvn"})
class UpgradeUnderLoadIT {

    private static final String ORDERS = "outbox.event.order";
    private static final String LETTERS = "outbox.dead-letter";

    private static final String FINDINGS =
            "SELECT string_agg(concat_ws(' ', event_id, state, found_at), ',' ORDER BY event_id) FROM outbox_audit_event WHERE state IN ('missing', 'accepted')";
    private static final String CHECKPOINTS =
            "SELECT string_agg(concat_ws(' ', before_xid, taken_at, verified, unverified, missing, starts, ends), ',' ORDER BY before_xid) FROM outbox_audit_mark";

    @TempDir
    Path plugins;

    @TempDir
    Path folder;

    private LocalStack stack;
    private OutboxTable outbox;
    private Topics topics;

    @AfterEach
    void stop() {
        if (stack != null) {
            topics.close();
            stack.close();
        }
    }

    @Test
    void holdsCheckpointsAndFindingsSurviveTogether() throws Exception {
        assertAuditedPipelineSurvives(ReleasedBuild.V0_10_0);
    }

    @Test
    void anOffsetWithoutTheSlotsNameSurvives() throws Exception {
        assertAuditedPipelineSurvives(ReleasedBuild.V0_9_0);
    }

    @Test
    void theFirstFormatOfIdlePartitionsSurvives() throws Exception {
        assertAuditedPipelineSurvives(ReleasedBuild.V0_8_0);
    }

    @Test
    void theFirstFormatOfKeepaliveOffsetsSurvives() throws Exception {
        assertAuditedPipelineSurvives(ReleasedBuild.V0_7_0);
    }

    @Test
    void aPipelineWithAHeartbeatQuerySurvives() throws Exception {
        assertAuditedPipelineSurvives(ReleasedBuild.V0_6_0);
    }

    @Test
    void theFirstFormatOfAcceptedFindingsSurvives() throws Exception {
        assertAuditedPipelineSurvives(ReleasedBuild.V0_5_0);
    }

    @Test
    void theFirstFormatOfCheckpointsAndFindingsSurvives() throws Exception {
        assertAuditedPipelineSurvives(ReleasedBuild.V0_4_0);
    }

    private void assertAuditedPipelineSurvives(ReleasedBuild release) throws Exception {
        start(release, "hold");
        List<UUID> held = new ArrayList<>();
        List<UUID> skipped = new ArrayList<>();
        try (MonitorProcess monitor = auditor(release.home())) {
            awaitDelivery();
            awaitAudited();
            held.addAll(List.of(writeLetter(), outbox.insert(OutboxRow.of("order"))));
            skipped.addAll(List.of(outbox.insertUnpublished(), outbox.insertUnpublished()));
            awaitAudited();
            monitor.stop();
        }
        outbox.execute("UPDATE outbox_audit_event SET state = 'accepted' WHERE event_id = '" + skipped.get(1) + "'");
        String findings = outbox.text(FINDINGS);
        String checkpoints = outbox.text(CHECKPOINTS);
        long verified = verifiedEvents();
        assertThat(findings).contains(skipped.get(0) + " missing", skipped.get(1) + " accepted");

        upgradeUnderLoad();

        assertThat(outbox.text(CHECKPOINTS)).isEqualTo(checkpoints);
        assertThat(outbox.text(FINDINGS)).isEqualTo(findings);
        held.add(outbox.insert(OutboxRow.of("order")));
        awaitWaiting(3);
        assertThat(topics.idsOf(ORDERS)).isEmpty();
        try (MonitorProcess monitor = auditor(TestHome.path())) {
            awaitAudited();
            assertThat(verifiedEvents())
                    .as(monitor.log())
                    .isGreaterThan(verified + topics.idsOf("outbox.event.load").size());
            assertRedriveDelivers(held.get(0), held);
            awaitAudited();
            assertThat(outbox.text(FINDINGS)).isEqualTo(findings);
            assertThat(run(3, "doctor")).contains("[EVENTS_MISSING]");
        }
    }

    @Test
    void heldEventsStillWaitForTheirLetter() throws Exception {
        start(ReleasedBuild.V0_3_0, "hold");
        UUID letter = writeLetter();
        UUID before = outbox.insert(OutboxRow.of("order"));
        awaitWaiting(2);

        upgradeUnderLoad();

        UUID after = outbox.insert(OutboxRow.of("order"));
        awaitWaiting(3);
        assertThat(topics.idsOf(ORDERS)).isEmpty();
        assertRedriveDelivers(letter, List.of(letter, before, after));
        awaitWaiting(0);
    }

    @ParameterizedTest
    @EnumSource(ReleasedBuild.class)
    void aDeadLetterCanStillBeRedriven(ReleasedBuild release) throws Exception {
        start(release, "dead-letter");
        UUID letter = writeLetter();

        upgradeUnderLoad();

        assertRedriveDelivers(letter, List.of(letter));
    }

    private void start(ReleasedBuild release, String onInvalidEvent) throws Exception {
        Path home = release.home();
        ReleasedBuild.installPlugin(home, plugins);
        stack = LocalStack.start(
                TestHome.options().withWorkerSettings(Map.of("plugin.path", plugins.toString())),
                StartupProgress.SILENT);
        topics = new Topics(stack);
        outbox = new OutboxTable(stack.postgres());
        try (Connection connection = stack.postgres().connect()) {
            SqlScripts.inFolder(home.resolve("sql")).applyTo(connection);
        }
        outbox.execute("ALTER ROLE outbox_cdc PASSWORD '" + stack.cdcPassword() + "'");
        Map<String, String> connector =
                ConnectorVariant.settings(Files.readString(home.resolve("connector-configs/outbox-connector.json")));
        connector.put("transforms.outbox.on.invalid.event", onInvalidEvent);
        stack.connect().put("outbox", ConnectorVariant.json(connector));
    }

    private void upgradeUnderLoad() throws Exception {
        try (NumberedLoad load = new NumberedLoad(stack.postgres(), "load")) {
            load.awaitProgress();
            run(3, "schema status");
            run(0, "schema apply");
            run(0, "schema status");
            awaitDelivery();

            stack.connectProcess().stop();
            ReleasedBuild.installPlugin(TestHome.path(), plugins);
            stack.connectProcess().start();
            awaitDelivery();
            load.assertDelivered(topics);
        }
    }

    private void assertRedriveDelivers(UUID letter, List<UUID> expected) throws Exception {
        run(0, "deadletters redrive --all --set-null headers --yes");
        topics.await(ORDERS, expected.get(expected.size() - 1), SOON);
        assertThat(topics.idsOf(ORDERS)).isEqualTo(expected);
        assertThat(topics.idsOf(LETTERS)).containsExactly(letter);
    }

    private UUID writeLetter() throws Exception {
        UUID letter = outbox.insertUnchecked(OutboxRow.of("order").headers("[]"));
        topics.await(LETTERS, letter, SOON);
        return letter;
    }

    private MonitorProcess auditor(Path home) throws Exception {
        outbox.execute("ALTER ROLE outbox_monitor PASSWORD '" + VerifyRun.PASSWORD + "'");
        Path configuration = Files.write(
                folder.resolve("monitor.properties"),
                List.of(
                        "http.port=0",
                        "sample.interval=500ms",
                        "databases=shop",
                        "database.shop.jdbc.url=" + TestStacks.jdbcUrl(stack.postgres()),
                        "database.shop.password=" + VerifyRun.PASSWORD,
                        "database.shop.audit.enabled=on",
                        "database.shop.audit.interval=1s",
                        "database.shop.slots=outbox",
                        "database.shop.slot.outbox.connector=main/outbox",
                        "connect.clusters=main",
                        "connect.main.url=" + stack.connectUrl(),
                        "connect.main.kafka.bootstrap.servers=" + stack.bootstrapServers()));
        return MonitorProcess.start(home, configuration, folder.resolve("monitor.log"));
    }

    private void awaitAudited() throws Exception {
        String audited = "SELECT max(before_xid) > %s FROM outbox_audit_mark"
                .formatted(outbox.text("SELECT pg_current_xact_id()"));
        await().atMost(SOON).until(() -> outbox.text(audited), "t"::equals);
    }

    private long verifiedEvents() throws Exception {
        return Long.parseLong(outbox.text("SELECT max(verified) FROM outbox_audit_mark"));
    }

    private void awaitDelivery() throws Exception {
        topics.await("outbox.event.marker", outbox.insert(OutboxRow.of("marker")), SOON);
    }

    private void awaitWaiting(int events) {
        await().atMost(SOON)
                .until(() -> outbox.text("SELECT count(*) FROM outbox_waiting"), String.valueOf(events)::equals);
    }

    private String run(int exitCode, String line) throws Exception {
        return Outboxctl.startWith(TestStacks.environment(stack), line.split(" "))
                .expect(exitCode, SOON)
                .output();
    }
}
