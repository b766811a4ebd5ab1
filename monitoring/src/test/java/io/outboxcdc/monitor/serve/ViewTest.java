package io.outboxcdc.monitor.serve;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.verdict.HealthReport;
import io.outboxcdc.monitor.alert.Alert;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

class ViewTest {

    @Test
    void aRecentAlertEndsWhenItsConditionClearedAndIsListedOnce() {
        Instant cleared = Instant.EPOCH.plusSeconds(30);
        View firing = after(View.NONE, 5, List.of(alert(Optional.empty())));

        View resolved = after(firing, 90, List.of(alert(Optional.of(cleared))));

        assertThat(firing.resolved()).isEmpty();
        assertThat(resolved.alerts()).isEmpty();
        assertThat(after(resolved, 95, List.of()).resolved())
                .extracting(Alert::resolved)
                .containsExactly(Optional.of(cleared));
    }

    private static Alert alert(Optional<Instant> resolved) {
        return new Alert(AlertRule.LAG_HIGH, Map.of(), "", "", Instant.EPOCH, resolved);
    }

    private static View after(View before, long second, List<Alert> alerts) {
        HealthSample healthSample =
                new HealthSample(Instant.ofEpochSecond(second), Duration.ZERO, List.of(), List.of(), List.of());
        return before.after(healthSample, List.of(), alerts, HealthReport.NONE, Histories.NONE);
    }
}
