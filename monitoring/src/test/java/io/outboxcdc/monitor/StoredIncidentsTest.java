package io.outboxcdc.monitor;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.alert.Diagnosis;
import io.outboxcdc.health.metric.Measurement;
import io.outboxcdc.health.metric.Metric;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.state.Forecast;
import io.outboxcdc.health.state.SampleBuilder;
import io.outboxcdc.monitor.alert.Alert;
import io.outboxcdc.monitor.alert.AlertEngine;
import io.outboxcdc.monitor.alert.NotificationQueue;
import io.outboxcdc.monitor.incident.Incident;
import io.outboxcdc.monitor.incident.Incidents;
import io.outboxcdc.monitor.incident.Notification;
import io.outboxcdc.monitor.incident.SlotDependencies;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.stream.Collectors;

import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

/** Each fixture was written by a monitor of that release, during a real incident that it had paged for. */
class StoredIncidentsTest {

    private static final long MB = 1 << 20;

    @Test
    void aRejectedPasswordContinuesWithoutAnotherNotification() {
        StateFile.State state = new StateFile(StoredStateTest.FIXTURES.resolve("0.8.0/monitor-state-incident.json"))
                .read()
                .orElseThrow();
        StateFile.SavedIncidents saved = state.incidents().orElseThrow();
        Notification page = saved.open().get(0).latest();
        AlertEngine engine = new AlertEngine(new AlertEngine.Settings(Duration.ofMinutes(1), Map.of(), Set.of()));
        engine.restore(state.alerts(), Duration.ofMinutes(1));
        HealthSample sample = TestSamples.of(
                healthy()
                        .inactive()
                        .taskTrace(
                                "org.postgresql.util.PSQLException: FATAL: password authentication failed for user \"outbox_cdc\""));
        List<Measurement> measured = TestSamples.measure(sample);
        AlertDetails details = new AlertDetails(Set.of(), Duration.ZERO, Map.of(), Map.of());

        List<Incident> incidents = saved.open();
        for (int minute = 1; minute <= 30; minute++) {
            Instant now = state.written().orElseThrow().plusSeconds(60L * minute);
            List<Alert> alerts = engine.evaluate(now, measured, details.of(sample, measured, Map.of()));
            incidents = Incidents.after(incidents, alerts, SlotDependencies.of(sample), now);
        }

        assertThat(page.rule()).isEqualTo(AlertRule.READER_MISSING);
        assertThat(incidents).singleElement().satisfies(incident -> {
            assertThat(incident.latest()).isEqualTo(page);
            assertThat(incident.group().alerts()).hasSize(4).noneMatch(Alert::clearing);
        });
        assertThat(saved.receivers())
                .containsEntry("webhook", new NotificationQueue.Saved<>(Map.of(page.key(), page.reason()), List.of()));
    }

    @Test
    void aRewordedCauseIsNotSentAgainButALaterCauseIs() {
        StateFile.State state = new StateFile(StoredStateTest.FIXTURES.resolve("0.8.0/monitor-state-incident.json"))
                .read()
                .orElseThrow();
        AlertEngine engine = new AlertEngine(new AlertEngine.Settings(Duration.ofMinutes(1), Map.of(), Set.of()));
        engine.restore(state.alerts(), Duration.ofMinutes(1));
        List<Measurement> measured =
                TestSamples.measure(TestSamples.of(healthy().inactive().taskFailure("refused")));
        String told = state.receivers().get("log").told().get("OutboxTaskFailed{cluster=main, connector=outbox}");
        List<String> reasons = new ArrayList<>();

        for (int minute = 1; minute <= 6; minute++) {
            String wording = minute <= 3 ? "the same cause in new words" : "another cause";
            AlertEngine.Details details = new AlertEngine.Details() {
                @Override
                public Diagnosis of(AlertRule rule, Map<String, String> labels, boolean ended) {
                    return Diagnosis.NONE;
                }

                @Override
                public String reason(AlertRule rule, Map<String, String> labels) {
                    return wording;
                }
            };
            engine.evaluate(state.written().orElseThrow().plusSeconds(60L * minute), measured, details).stream()
                    .filter(alert -> alert.rule() == AlertRule.TASK_FAILED)
                    .forEach(alert -> reasons.add(alert.reason()));
        }

        assertThat(reasons).containsExactly(told, told, told, told, "another cause", "another cause");
    }

    /** That release kept the disk and the stopped connector in two incidents, and saved no headroom. The job's runs move the forecast. */
    @Test
    void aFillingDiskContinuesWithoutAnotherNotification() {
        StateFile.State state = new StateFile(StoredStateTest.FIXTURES.resolve("0.10.0/monitor-state-incident.json"))
                .read()
                .orElseThrow();
        List<Incident> incidents = state.incidents().orElseThrow().open();
        List<Notification> sent = incidents.stream().map(Incident::latest).toList();
        AlertEngine engine = new AlertEngine(new AlertEngine.Settings(Duration.ofMinutes(1), Map.of(), Set.of()));
        engine.restore(state.alerts(), Duration.ofMinutes(1));
        AlertDetails details = new AlertDetails(Set.of(), Duration.ZERO, Map.of(), Map.of());
        SampleBuilder stopped = healthy()
                .database("main")
                .inactive()
                .connector("STOPPED", "UNASSIGNED")
                .retained(1440 * MB)
                .disk(1632 * MB, 1440 * MB);
        List<Alert> alerts = List.of();

        for (int minute = 1; minute <= 30; minute++) {
            HealthSample sample = TestSamples.of(
                    stopped, new Forecast(OptionalDouble.empty(), OptionalDouble.of(minute % 5 == 0 ? 800 : 4000)));
            List<Measurement> measured = new ArrayList<>(TestSamples.measure(sample));
            measured.add(new Measurement(Metric.LAG_SECONDS, List.of("main", "outbox"), 700));
            measured.add(new Measurement(Metric.RETAINED_RATIO, List.of("main", "outbox"), 0.47));
            Instant now = state.written().orElseThrow().plusSeconds(60L * minute);
            alerts = engine.evaluate(now, measured, details.of(sample, measured, Map.of()));
            incidents = Incidents.after(incidents, alerts, SlotDependencies.of(sample), now);
        }

        assertThat(sent).hasSize(2).allMatch(Notification::pages);
        assertThat(incidents).extracting(Incident::latest).isEqualTo(sent);
        assertThat(alerts).hasSize(7).noneMatch(Alert::clearing);
        assertThat(state.receivers())
                .containsEntry(
                        "log",
                        new NotificationQueue.Saved<>(
                                alerts.stream().collect(Collectors.toMap(Alert::key, Alert::reason)), List.of()));
    }

    /** Two of its warnings have joined since the last notification, and the state's texts are worded differently now. */
    @Test
    void aKafkaOutageContinuesWithoutAnotherNotificationOfTheIncidentOrOfAnAlert() {
        StateFile.State state = new StateFile(StoredStateTest.FIXTURES.resolve("0.9.0/monitor-state-incident.json"))
                .read()
                .orElseThrow();
        List<Incident> incidents = state.incidents().orElseThrow().open();
        Notification update = incidents.get(0).latest();
        AlertEngine engine = new AlertEngine(new AlertEngine.Settings(Duration.ofMinutes(1), Map.of(), Set.of()));
        engine.restore(state.alerts(), Duration.ofMinutes(1));
        HealthSample sample = TestSamples.of(
                healthy()
                        .database("main")
                        .inactive()
                        .kafkaDown("Kafka does not answer within 2 s: Timeout expired while fetching topic metadata")
                        .offsetUnreadable(),
                new Forecast(OptionalDouble.of(1200), OptionalDouble.empty()));
        List<Measurement> measured = new ArrayList<>(TestSamples.measure(sample));
        measured.add(new Measurement(Metric.HEARTBEAT_OVERDUE_SECONDS, List.of("main", "outbox"), 90));
        AlertDetails details = new AlertDetails(Set.of(), Duration.ZERO, Map.of(), Map.of());
        List<Alert> alerts = List.of();

        // After nine minutes, the two warnings would be overdue.
        for (int minute = 1; minute <= 8; minute++) {
            Instant now = state.written().orElseThrow().plusSeconds(60L * minute);
            alerts = engine.evaluate(now, measured, details.of(sample, measured, Map.of()));
            incidents = Incidents.after(incidents, alerts, SlotDependencies.of(sample), now);
        }

        assertThat(update.sequence()).isEqualTo(2);
        assertThat(incidents).singleElement().extracting(Incident::latest).isEqualTo(update);
        assertThat(alerts).hasSize(5).noneMatch(Alert::clearing);
        assertThat(state.receivers())
                .containsEntry(
                        "log",
                        new NotificationQueue.Saved<>(
                                alerts.stream().collect(Collectors.toMap(Alert::key, Alert::reason)), List.of()));
    }
}
