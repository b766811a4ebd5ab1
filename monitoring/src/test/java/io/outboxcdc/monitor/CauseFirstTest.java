package io.outboxcdc.monitor;

import java.util.HashSet;
import io.outboxcdc.health.internal.alert.AlertRule;
import java.util.Set;
import io.outboxcdc.health.internal.metric.Measurement;
import io.outboxcdc.health.internal.metric.Metric;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.OptionalDouble;
import io.outboxcdc.monitor.serve.Histories;
import io.outboxcdc.monitor.internal.incident.SlotDependencies;
import java.io.IOException;
import io.outboxcdc.monitor.internal.incident.Incidents;
import io.outboxcdc.monitor.internal.incident.Incident;
import io.outboxcdc.monitor.serve.View;
import java.util.stream.Collectors;
import java.util.Map;
import io.outboxcdc.monitor.alert.AlertEngine;
import io.outboxcdc.health.internal.state.Backlog;
import io.outboxcdc.health.internal.verdict.HealthReport;
import io.outboxcdc.admin.internal.state.Reading;
import io.outboxcdc.monitor.alert.Alert;
import java.util.List;
import io.outboxcdc.monitor.internal.incident.Notification;
import io.outboxcdc.health.internal.sample.HealthSample;
import org.junit.jupiter.api.Test;
import io.outboxcdc.health.internal.state.Forecast;
import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.monitor.serve.Pages;
import java.time.Duration;
import java.util.Optional;
import io.outboxcdc.admin.internal.state.HeldCount;
import java.time.Instant;
import java.util.ArrayList;
import static io.outboxcdc.health.internal.state.SampleBuilder.NOW;
import static io.outboxcdc.health.internal.state.SampleBuilder.healthy;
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
        watch(1, TestSamples.of(healthy().inactive().kafkaDown().offsetUnreadable(), new Forecast(OptionalDouble.of(1080), OptionalDouble.empty())));

        assertThat(firstLine()).containsSubsequence("Kafka", "slot outbox", "18 min", "Next: ", "brokers");
        assertThat(notification().text()).containsOnlyOnce(KAFKA_ERROR);
        assertThat(notification().rule()).isEqualTo(AlertRule.KAFKA_UNREADABLE);
        assertThat(Alert.withoutRepeats(view.alerts()).stream().map(Alert::line).collect(Collectors.joining())).containsOnlyOnce(KAFKA_ERROR);
        assertThat(page().at("/incidents/0/headline").asText()).containsSubsequence("Kafka", "18 min");
        assertThat(shown()).containsOnlyOnce(KAFKA_ERROR);
    }

    @Test
    void aLateHeartbeatHasTheTitleAndTheRunbookOfAWrongPassword() throws Exception {
        disabled.addAll(Set.of("OutboxReaderMissing", "OutboxSlotInactiveLong"));

        watch(1, TestSamples.of(healthy().inactive().heartbeat(NOW.minusSeconds(600)).taskTrace("org.postgresql.util.PSQLException: FATAL: " + PASSWORD)), new Measurement(Metric.HEARTBEAT_OVERDUE_SECONDS, List.of("shop", "outbox"), 400));

        assertThat(page().at("/alerts/0/name").asText()).isEqualTo("OutboxHeartbeatDead");
        assertThat(firstLine()).containsSubsequence("password", "connector outbox", "Next: ", "database.password").doesNotContain("heartbeat");
        assertThat(notification().rule()).isEqualTo(AlertRule.TASK_FAILED);
        assertThat(notification().text()).containsOnlyOnce(PASSWORD);
        assertThat(page().at("/incidents/0/headline").asText()).contains("password").doesNotContain("heartbeat");
        assertThat(page().at("/incidents/0/runbook").asText()).isEqualTo("OutboxTaskFailed");
        assertThat(shown()).containsOnlyOnce(PASSWORD);
    }

    // SERVICE
    private void watch(int minutes, HealthSample sample, Measurement... more) {
        List<Measurement> measured = new ArrayList<>(TestSamples.measure(sample));
        measured.addAll(List.of(more));
        Backlog backlog = new Backlog(Optional.empty(), Reading.known(0L), Reading.known(HeldCount.NONE));
        HealthReport report = HealthReport.of(sample, Map.of("shop/outbox", backlog), List.of());
        for (int i = 0; i < minutes; i++) {
            now = now.plusSeconds(60);
            List<Alert> alerts = engine.evaluate(now, measured, details.of(sample, measured, Map.of()));
            incidents = Incidents.after(incidents, alerts, SlotDependencies.of(sample), now);
            view = view.after(sample, measured, alerts, report, new Histories(Map.of())).with(Map.of(), incidents, List.of());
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
        return new ObjectMapper().readTree(new Pages(() -> view, () -> now, NOW, Duration.ofMinutes(5), false).at("/api/detail", null).body());
    }

    /** The texts of the incident's card with its details, the slot's row and the stages. */
    private String shown() throws IOException {
        JsonNode page = page();
        return page.path("incidents") + " " + page.findValuesAsText("description") + page.findValuesAsText("brief");
    }
}
