package io.outboxcdc.monitor;

import io.outboxcdc.health.internal.alert.AlertRule;
import io.outboxcdc.health.internal.metric.Measurement;
import io.outboxcdc.health.internal.sample.HealthSample;
import io.outboxcdc.monitor.alert.Alert;
import io.outboxcdc.monitor.alert.AlertEngine;
import io.outboxcdc.monitor.alert.NotificationQueue;
import io.outboxcdc.monitor.internal.incident.Incident;
import io.outboxcdc.monitor.internal.incident.Incidents;
import io.outboxcdc.monitor.internal.incident.Notification;
import io.outboxcdc.monitor.internal.incident.SlotDependencies;
import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;

import static io.outboxcdc.health.internal.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

/** The fixture was written by a monitor of that release, whose connector's password had been rejected. It had warned and paged. */
class ReleasedStateTest {

    private static final Path FIXTURE = Path.of("src/test/resources/io/outboxcdc/monitor/state-0.8.0.json");

    @Test
    void anOpenIncidentContinuesWithoutAnotherNotification() {
        StateFile.State state = new StateFile(FIXTURE).read().orElseThrow();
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
}
