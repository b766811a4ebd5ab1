package io.outboxcdc.monitor.alert;

import io.outboxcdc.health.internal.alert.AlertRule;
import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

class AlertTest {

    private static final String STATE = "INACTIVE, the connector is stopped. It holds 2 GB of WAL.";

    @Test
    void alertsAboutOneSlotDoNotRepeatDetails() {
        List<Alert> alerts = List.of(
                alert(AlertRule.SLOT_INACTIVE_LONG, "outbox", STATE),
                alert(AlertRule.HEARTBEAT_DEAD, "outbox", "The latest heartbeat is 11 min old.\n" + STATE),
                alert(AlertRule.SLOT_INACTIVE_LONG, "billing", STATE));

        List<Alert> together = Alert.withoutRepeats(alerts);

        assertThat(together)
                .extracting(Alert::text)
                .containsExactly(STATE, "The latest heartbeat is 11 min old.", STATE);
        assertThat(together.get(1).line())
                .isEqualTo("PAGE OutboxHeartbeatDead {slot=outbox}: A heartbeat is"
                        + " five minutes overdue. The latest heartbeat is 11 min old.");
    }

    @Test
    void aSingleAlertHasAllDetailsInOneLine() {
        assertThat(alert(AlertRule.HEARTBEAT_DEAD, "outbox", "The latest heartbeat is 11 min old.\n" + STATE)
                        .text())
                .isEqualTo("The latest heartbeat is 11 min old. " + STATE);
    }

    @Test
    void aForecastLeadsAndEachStatementKeepsItsLine() {
        String detail =
                "At the current rate, the disk is full in 3 min.\nRun:\nCHECKPOINT;\nOr:\nSELECT 1;\nCHECKPOINT;";

        Alert alert = Alert.withoutRepeats(List.of(alert(AlertRule.DISK_FULL_IN_HOURS, "crm", detail)))
                .get(0);

        assertThat(alert.line()).endsWith("{slot=crm}: " + detail.replaceFirst("\n", " "));
    }

    private static Alert alert(AlertRule rule, String slot, String detail) {
        return new Alert(rule, Map.of("slot", slot), detail, "", Instant.EPOCH, Optional.empty());
    }
}
