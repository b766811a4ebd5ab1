package io.outboxcdc.it.stored.recorder;

import io.outboxcdc.it.fixture.MonitorProcess;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.TestWebhook;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static io.outboxcdc.it.stored.recorder.Recording.JSON;
import static org.awaitility.Awaitility.await;

/** The monitor audits the pipeline, misses two events, and notifies of its incidents. */
record MonitorSteps(RecordedPipeline pipeline, Path work) {

    /** Leaves the connector stopped. */
    void recordFindingsAndState() throws Exception {
        Path state = work.resolve("monitor.state");
        pipeline.outbox.execute("ALTER ROLE outbox_monitor PASSWORD 'monitor'");
        pipeline.outbox.execute("ALTER ROLE outbox_recovery PASSWORD 'recovery'");
        try (TestWebhook webhook = new TestWebhook();
                MonitorProcess monitor = MonitorProcess.start(
                        pipeline.recording.home(), configuration(state, webhook), work.resolve("monitor.log"))) {
            pipeline.awaitTrue("EXISTS (TABLE outbox_audit_mark)");
            pipeline.awaitTrue("connector_settings IS NOT NULL FROM outbox_slot");
            pipeline.outbox.execute("SELECT outbox_look_at_deletions()");
            pipeline.awaitTrue("passed_lsn IS NOT NULL FROM outbox_deletion");
            pipeline.write("audited", "invoice", "2");
            pipeline.events.put("missing", pipeline.outbox.insertUnpublished());
            UUID accepted = pipeline.outbox.insertUnpublished();
            pipeline.awaitTrue("count(*) = 2 FROM outbox_audit_event WHERE state = 'missing'");
            pipeline.run("audit accept --yes " + accepted);
            pipeline.events.put("accepted", accepted);

            pipeline.awaitConfirmed(RecordedPipeline.NAME);
            pipeline.stop(RecordedPipeline.NAME);
            await().atMost(SOON)
                    .until(() -> Files.exists(state)
                            && !JSON.readTree(state.toFile())
                                    .at("/incidents/receivers/webhook/told")
                                    .isEmpty());
            monitor.stop();
        }
        Files.copy(state, pipeline.recording.file("monitor-state.json"));
    }

    private Path configuration(Path state, TestWebhook webhook) throws Exception {
        String text = """
                http.port=0
                sample.interval=1s
                state.file=%s
                databases=main
                database.main.jdbc.url=%s
                database.main.password=monitor
                database.main.recovery.user=outbox_recovery
                database.main.recovery.password=recovery
                database.main.audit.enabled=on
                database.main.audit.interval=1s
                connect.clusters=main
                connect.main.url=%s
                connect.main.kafka.bootstrap.servers=%s
                alert.webhook.url=%s
                alert.incidents=on
                """.formatted(
                        state,
                        TestStacks.jdbcUrl(pipeline.stack.postgres()),
                        pipeline.stack.connectUrl(),
                        pipeline.stack.bootstrapServers(),
                        webhook.url());
        return Files.writeString(work.resolve("monitor.properties"), text);
    }
}
