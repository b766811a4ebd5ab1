package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.stack.LocalStack;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A pipeline with a monitor that audits it as {@code outbox_monitor}. */
final class AuditedPipeline implements AutoCloseable {

    static final Duration SOON = Duration.ofMinutes(2);
    static final String ALERT = "OutboxEventsMissing";

    private static final Pattern REPAIR = Pattern.compile("Run outboxctl (.+?) to replay them");

    final KafkaIncident incident;
    private final LocalStack stack;
    private final Path folder;
    private SlotMonitor monitor;

    AuditedPipeline(LocalStack stack, Path folder) throws Exception {
        this.stack = stack;
        this.folder = folder;
        incident = new KafkaIncident(stack, Profile.EXACTLY_ONCE, "outbox", new HashMap<>());
        execute("ALTER ROLE outbox_monitor PASSWORD "
                + Sql.literal(stack.postgres().password()));
        // A finding that the next round clears would be a false alarm too.
        execute("CREATE TABLE alarms (finding text); GRANT INSERT ON alarms TO outbox_monitor");
        execute(
                "CREATE FUNCTION note_alarm() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO public.alarms VALUES (NEW::text); RETURN NEW; END'");
        execute(
                "CREATE TRIGGER note AFTER INSERT OR UPDATE ON outbox_audit_event FOR EACH ROW WHEN (NEW.state NOT IN ('held', 'unverified')) EXECUTE FUNCTION note_alarm()");
        startMonitor();
        awaitAudited();
    }

    void startMonitor() throws Exception {
        monitor = TrialMonitor.start(
                folder,
                stack.postgres(),
                stack.connectUrl(),
                "database.shop.password=${env:PASSWORD}",
                "database.shop.audit.interval=1s",
                "alert.resolve.after=1s",
                "connect.main.kafka.bootstrap.servers=" + stack.bootstrapServers());
    }

    void stopMonitor() {
        monitor.close();
    }

    void execute(String sql) throws SQLException {
        try (Connection connection = stack.postgres().connect()) {
            Sql.execute(connection, sql);
        }
    }

    /** Changes the publication for some statements only, past its guard and without a trace in any position. */
    void withPublication(String change, String statements, String undo) throws SQLException {
        execute("BEGIN; SET LOCAL session_replication_role = replica; ALTER PUBLICATION outbox " + change + "; "
                + statements + "; ALTER PUBLICATION outbox " + undo + "; COMMIT");
    }

    void awaitAudited() throws SQLException {
        String xid = incident.query("SELECT pg_current_xact_id()");
        await().atMost(SOON)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(
                        () -> assertThat(incident.query("SELECT max(before_xid) > " + xid + " FROM outbox_audit_mark"))
                                .as(obstacle())
                                .isEqualTo("t"));
    }

    String obstacle() throws SQLException {
        return incident.query("SELECT coalesce(max(obstacle), '') FROM outbox_audit_state");
    }

    void assertNoAlarm() throws SQLException {
        awaitAudited();
        assertThat(incident.query("SELECT string_agg(finding, ' ') FROM alarms"))
                .isNull();
    }

    /** The alert and {@code status} name the loss, the printed command repairs it, and the alert clears. Returns the status. */
    String assertNoticedAndRepaired(int events) throws Exception {
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(
                                incident.query("SELECT count(*) FROM outbox_audit_event WHERE state = 'missing'"))
                        .as(obstacle())
                        .isEqualTo("" + events));
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(alerts()).contains(ALERT, "slot recover --connector outbox"));
        assertThat(incident.query("SELECT outbox_slots_behind(NULL)")).isNotNull();
        assertThat(run(3, "doctor")).contains("[EVENTS_MISSING]");
        String status = run(3, "status");
        Matcher repair = REPAIR.matcher(status);
        assertThat(repair.find()).as(status).isTrue();

        // Exit code 3 reports the duplicates that put the newest event of each aggregate last again.
        assertThat(run(repair.group(1) + " --yes").expect(0, 3).text()).containsPattern("lost +0");

        awaitAudited();
        await().atMost(SOON).untilAsserted(() -> assertThat(alerts()).doesNotContain(ALERT));
        assertThat(incident.query("SELECT count(*) FROM outbox_audit_event")).isEqualTo("0");
        assertThat(incident.query("SELECT outbox_slots_behind(NULL)")).isNull();
        Set<String> lacking = new HashSet<>(List.of(
                incident.query("SELECT string_agg(id::text, ' ') FROM outbox").split(" ")));
        incident.inKafka().values().forEach(ids -> ids.forEach(id -> lacking.remove(id.toString())));
        assertThat(lacking).isEmpty();
        return status;
    }

    String run(int exitCode, String command) {
        return run(command).expect(exitCode).text();
    }

    private CommandResult run(String command) {
        CommandResult result = Outboxctl.run(TestStacks.environment(stack), command.split(" "));
        System.out.println(result.text());
        return result;
    }

    private String alerts() throws IOException {
        return TestMonitors.json(monitor.url(), "/api/detail")
                .required("alerts")
                .toString();
    }

    @Override
    public void close() {
        stopMonitor();
    }
}
