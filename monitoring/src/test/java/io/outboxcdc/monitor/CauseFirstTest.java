package io.outboxcdc.monitor;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.alert.Diagnosis;
import io.outboxcdc.health.metric.Measurement;
import io.outboxcdc.health.metric.Metric;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.state.Backlog;
import io.outboxcdc.health.state.Forecast;
import io.outboxcdc.health.state.SampleBuilder;
import io.outboxcdc.health.verdict.HealthReport;
import io.outboxcdc.monitor.alert.Alert;
import io.outboxcdc.monitor.alert.AlertEngine;
import io.outboxcdc.monitor.incident.Incident;
import io.outboxcdc.monitor.incident.Incidents;
import io.outboxcdc.monitor.incident.Notification;
import io.outboxcdc.monitor.incident.SlotDependencies;
import io.outboxcdc.monitor.serve.Histories;
import io.outboxcdc.monitor.serve.Pages;
import io.outboxcdc.monitor.serve.View;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.postgres.StandbyNames;
import io.outboxcdc.pipeline.postgres.slot.ServiceReport;
import io.outboxcdc.pipeline.postgres.slot.SlotHarms;
import io.outboxcdc.pipeline.postgres.slot.SynchronousCommits;
import io.outboxcdc.pipeline.postgres.slot.SynchronousCommits.Sender;
import io.outboxcdc.pipeline.postgres.slot.VacuumHorizon;
import io.outboxcdc.pipeline.postgres.table.HeldCount;
import io.outboxcdc.service.Request;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.stream.Collectors;

import static io.outboxcdc.health.state.SampleBuilder.NOW;
import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

/** Whichever alert of an incident is the most urgent, the page and the notification lead with the cause, and quote its error once. */
class CauseFirstTest {

    private static final String PASSWORD = "password authentication failed";
    private static final String KAFKA_ERROR = "Kafka does not answer";

    private final AlertDetails details = new AlertDetails(Set.of(), Duration.ZERO, Map.of(), Map.of());
    private final Set<String> disabled = new HashSet<>();
    private final AlertEngine engine = new AlertEngine(new AlertEngine.Settings(
            Duration.ofMinutes(1),
            AlertRule.names().stream().collect(Collectors.toMap(name -> name, name -> Duration.ZERO)),
            disabled));
    private List<Incident> incidents = List.of();
    private View view = View.NONE;
    private Instant now = NOW;

    @Test
    void aKafkaOutageLeadsWithKafkaTheTimeLeftAndOneStep() throws Exception {
        watch(
                1,
                TestSamples.of(
                        healthy().inactive().kafkaDown().offsetUnreadable(),
                        new Forecast(OptionalDouble.of(1080), OptionalDouble.empty())));

        assertThat(firstLine()).containsSubsequence("Kafka", "slot outbox", "18 min", "Next: ", "brokers");
        assertThat(notification().text()).containsOnlyOnce(KAFKA_ERROR);
        assertThat(notification().rule()).isEqualTo(AlertRule.KAFKA_UNREADABLE);
        assertThat(Alert.withoutRepeats(view.alerts()).stream().map(Alert::line).collect(Collectors.joining()))
                .containsOnlyOnce(KAFKA_ERROR);
        assertThat(page().at("/incidents/0/headline").asText()).containsSubsequence("Kafka", "18 min");
        assertThat(shown()).containsOnlyOnce(KAFKA_ERROR);
    }

    @Test
    void theEndOfAnOutageLeadsWithTheCauseThatRemains() {
        watch(1, TestSamples.of(healthy().inactive().kafkaDown().offsetUnreadable()));
        String outage = notification().incident();

        watch(
                2,
                TestSamples.of(
                        healthy().inactive().taskTrace("org.postgresql.util.PSQLException: FATAL: " + PASSWORD)));

        assertThat(incidents)
                .filteredOn(incident -> incident.id().equals(outage))
                .singleElement()
                .satisfies(incident -> assertThat(incident.latest().message())
                        .containsSubsequence("RESOLVED", "still stopped", "shop/outbox", "password", "Kafka", "ended")
                        .doesNotContain("no sign"));
    }

    @Test
    void theEndOfAnOutageNamesIt() {
        watch(1, TestSamples.of(healthy().inactive().kafkaDown().offsetUnreadable()));

        watch(2, TestSamples.of(healthy()));

        assertThat(notification().message())
                .containsSubsequence("RESOLVED", "Kafka", "ended", "no sign of missing events")
                .doesNotContain("still");
    }

    @Test
    void aLateHeartbeatHasTheTitleAndTheRunbookOfAWrongPassword() throws Exception {
        disabled.addAll(Set.of("OutboxReaderMissing", "OutboxSlotInactiveLong"));

        watch(
                1,
                TestSamples.of(healthy()
                        .inactive()
                        .heartbeat(NOW.minusSeconds(600))
                        .taskTrace("org.postgresql.util.PSQLException: FATAL: " + PASSWORD)),
                new Measurement(Metric.HEARTBEAT_OVERDUE_SECONDS, List.of("shop", "outbox"), 400));

        assertThat(page().at("/alerts/0/name").asText()).isEqualTo("OutboxHeartbeatDead");
        assertThat(firstLine())
                .containsSubsequence("Connector outbox", "password", "Next: ", "database.password")
                .doesNotContain("heartbeat");
        assertThat(notification().rule()).isEqualTo(AlertRule.TASK_FAILED);
        assertThat(notification().text()).containsOnlyOnce(PASSWORD);
        assertThat(page().at("/incidents/0/headline").asText())
                .contains("password")
                .doesNotContain("heartbeat");
        assertThat(page().at("/incidents/0/runbook").asText()).isEqualTo("OutboxTaskFailed");
        assertThat(shown()).containsOnlyOnce(PASSWORD);
    }

    @Test
    void aLostSlotNeedsACommandOnlyWithoutARecoveryService() throws Exception {
        watch(1, lostSlot(Optional.empty()));

        assertThat(firstLine()).containsSubsequence("slot outbox", "Next: ", "outboxctl slot recover outbox");
    }

    @ParameterizedTest
    @EnumSource(names = {"WATCHING", "RECOVERING"})
    void aRecoveryServiceAtWorkIsLeftAlone(ServiceReport.Activity activity) throws Exception {
        watch(1, lostSlot(Optional.of(new ServiceReport(activity, ""))));

        assertThat(firstLine()).containsSubsequence("slot outbox", "Next: Wait", "unattended recovery");
        assertThat(notification().text() + page()).doesNotContain("slot recover");
    }

    @Test
    void aRecoveryServiceThatBeginsToWaitPagesWithItsReason() throws Exception {
        watch(1, lostSlot(Optional.of(ServiceReport.WATCHING)));

        watch(3, lostSlot(Optional.of(new ServiceReport(ServiceReport.Activity.WAITING, "Pass --accept-loss."))));

        Notification waiting = notification();
        assertThat(waiting.sequence()).isEqualTo(2);
        assertThat(waiting.pages()).isTrue();
        assertThat(firstLine()).containsSubsequence("slot outbox", "Next: ", "--accept-loss");
        assertThat(page().at("/incidents/0/step").asText()).contains("--accept-loss");

        watch(3, lostSlot(Optional.of(new ServiceReport(ServiceReport.Activity.RECOVERING, ""))));

        assertThat(notification()).isEqualTo(waiting);
    }

    @Test
    void aTransactionThatDelaysTheRecoveryIsNotified() {
        Optional<ServiceReport> running = Optional.of(new ServiceReport(ServiceReport.Activity.RECOVERING, ""));
        watch(1, lostSlot(running));

        watch(
                3,
                TestSamples.of(healthy()
                        .registered(0)
                        .inactive()
                        .walStatus("lost")
                        .recoveryService(running)
                        .writer(90)));

        assertThat(notification().sequence()).isEqualTo(2);
        assertThat(firstLine()).containsSubsequence("Next: ", "recovery must wait", "pid 4711 (billing)");
    }

    @Test
    void aRunningRecoveryGivesTheHeadlineItsProgress() throws IOException {
        watch(1, TestSamples.of(healthy().recovered(120, 500)));

        assertThat(page().at("/slots/0/root_cause").asText()).contains("recovery", "120 of 500");
    }

    @Test
    void anUnreadableKafkaHasItsStepBeforeItsAlertFires() throws IOException {
        disabled.addAll(AlertRule.names());
        watch(1, TestSamples.of(healthy().kafkaDown().offsetUnreadable()));

        assertThat(page().at("/slots/0/problem/fix").asText()).startsWith("Check the brokers");
    }

    @Test
    void aClassifiedFailureGivesTheNextStep() {
        Problem full = Problem.error("CODE", "server", "too many connections", "Raise max_connections.");
        HealthSample sample = new HealthSample(
                NOW,
                Duration.ZERO,
                List.of(new HealthSample.DatabaseStatus(
                        "shop", Reading.failed(full), Optional.empty(), OptionalDouble.empty(), List.of(), Map.of())),
                List.of(),
                List.of());

        Diagnosis text = details.of(sample, List.of(), Map.of())
                .of(AlertRule.DATABASE_UNREADABLE, Map.of("database", "shop"), false);

        assertThat(text.first(Diagnosis.Kind.STEP)).contains("Raise max_connections.");
        assertThat(text.text()).containsOnlyOnce("max_connections").containsIgnoringCase("too many connections");
    }

    @Test
    void aRecoveryThatNeedsKafkaLeadsToKafka() throws Exception {
        watch(
                1,
                TestSamples.of(healthy()
                        .registered(0)
                        .slotMissing()
                        .kafkaDown()
                        .offsetUnreadable()
                        .recoveryService(Optional.of(ServiceReport.WATCHING))));

        assertThat(page().findValuesAsText("step")).isNotEmpty().noneMatch(step -> step.startsWith("Wait"));
        assertThat(page().findValuesAsText("step")).anyMatch(step -> step.contains("Kafka"));
    }

    @Test
    void aReportFromBeforeTheSlotWasDroppedIsNotQuoted() throws Exception {
        ServiceReport earlier = new ServiceReport(ServiceReport.Activity.WAITING, ServiceReport.SLOT_INTACT);

        watch(1, TestSamples.of(healthy().registered(0).slotMissing().recoveryService(Optional.of(earlier))));

        assertThat(firstLine()).contains("Next: Wait").doesNotContain(ServiceReport.SLOT_INTACT);
    }

    @Test
    void aReasonThatNamesAnEventStaysInTheServicesLog() throws Exception {
        watch(
                1,
                lostSlot(Optional.of(
                        new ServiceReport(ServiceReport.Activity.WAITING, "The task refused event private-1."))));

        assertThat(firstLine()).contains("unattended recovery", "log");
        assertThat(page().toString()).doesNotContain("private");
    }

    @Test
    void delayedCommitsLeadWithTheConnectorAndTheSetting() throws Exception {
        SynchronousCommits commits = new SynchronousCommits(
                StandbyNames.parse("*"),
                true,
                OptionalDouble.of(40),
                List.of(
                        new Sender(StandbyNames.CONNECTOR, "outbox", true, "sync", 40),
                        new Sender("db2", "", false, "potential", 0)));

        watch(1, TestSamples.of(healthy().harms(new SlotHarms(commits, List.of()))));

        assertThat(incidents)
                .extracting(Incident::latest)
                .filteredOn(Notification::pages)
                .singleElement()
                .satisfies(paged -> {
                    assertThat(paged.rule()).isEqualTo(AlertRule.COMMITS_DELAYED);
                    assertThat(paged.text().lines().findFirst().orElseThrow())
                            .containsSubsequence(
                                    "Commits", "slot outbox", "synchronous_standby_names", "Next: ", "db2");
                });
    }

    @Test
    void anUnwatchedStandbyThatBlocksVacuumPagesWithAStepForAStandby() throws Exception {
        watch(1, blockingVacuum(healthy(), new VacuumHorizon("db2", false, false, 1_600_000_000, 0)));

        assertThat(notification().rule()).isEqualTo(AlertRule.CATALOG_XMIN_VERY_OLD);
        assertThat(firstLine())
                .containsSubsequence("slot db2", "VACUUM", "Next: ", "standby")
                .doesNotContain("connector", "pg_drop_replication_slot");
        assertThat(page().at("/alerts/0/detail").asText()).contains("pg_drop_replication_slot('db2')");
    }

    @Test
    void anOutboxThatBlocksVacuumIsNotOfferedADrop() throws Exception {
        watch(1, blockingVacuum(healthy().inactive(), new VacuumHorizon("outbox", true, false, 0, 1_600_000_000)));

        assertThat(notification().rule()).isEqualTo(AlertRule.CATALOG_XMIN_VERY_OLD);
        assertThat(firstLine()).containsSubsequence("slot outbox", "VACUUM", "Next: ", "connector");
        assertThat(page().toString()).doesNotContain("pg_drop_replication_slot");
    }

    private static HealthSample blockingVacuum(SampleBuilder sample, VacuumHorizon horizon) {
        return TestSamples.of(sample.harms(new SlotHarms(SynchronousCommits.NONE, List.of(horizon))));
    }

    private static HealthSample lostSlot(Optional<ServiceReport> service) {
        return TestSamples.of(
                healthy().registered(0).inactive().walStatus("lost").recoveryService(service));
    }

    private void watch(int minutes, HealthSample sample, Measurement... more) {
        List<Measurement> measured = new ArrayList<>(TestSamples.measure(sample));
        measured.addAll(List.of(more));
        Backlog backlog =
                new Backlog(Optional.empty(), Reading.known(0L), Reading.known(HeldCount.NONE), Duration.ZERO);
        HealthReport report = HealthReport.of(sample, Map.of("shop/outbox", backlog), List.of());
        for (int i = 0; i < minutes; i++) {
            now = now.plusSeconds(60);
            List<Alert> alerts = engine.evaluate(now, measured, details.of(sample, measured, Map.of()));
            incidents = Incidents.after(incidents, alerts, SlotDependencies.of(sample), now);
            view = view.after(sample, measured, alerts, report, new Histories(Map.of()))
                    .with(Map.of(), incidents, List.of());
        }
    }

    private Notification notification() {
        assertThat(incidents).hasSize(1);
        return incidents.get(0).latest();
    }

    private String firstLine() {
        return notification().text().lines().findFirst().orElseThrow();
    }

    private JsonNode page() throws IOException {
        return new ObjectMapper()
                .readTree(new Pages(() -> view, () -> now, NOW, Duration.ofMinutes(5), false)
                        .at(new Request("/api/detail", Map.of(), null, ""))
                        .body());
    }

    /** The texts of the incident's card with its details, the slot's row and the stages. */
    private String shown() throws IOException {
        JsonNode page = page();
        return page.path("incidents") + " " + page.findValuesAsText("description") + page.findValuesAsText("brief");
    }
}
