package io.outboxcdc.monitor.alert;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.alert.Diagnosis;
import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static io.outboxcdc.health.alert.Diagnosis.Kind.BACKGROUND;
import static io.outboxcdc.health.alert.Diagnosis.Kind.CAUSE;
import static io.outboxcdc.health.alert.Diagnosis.Kind.FINDING;
import static io.outboxcdc.health.alert.Diagnosis.Kind.FORECAST;
import static io.outboxcdc.health.alert.Diagnosis.Kind.STEP;
import static org.assertj.core.api.Assertions.assertThat;

class AlertTest {

    private static final String STATE = "INACTIVE, the connector is stopped. It holds 2 GB of WAL.";
    private static final Diagnosis HEARTBEAT =
            Diagnosis.of(FINDING, "The latest heartbeat is 11 min old.").with(BACKGROUND, STATE);

    @Test
    void alertsAboutOneSlotDoNotRepeatDetails() {
        List<Alert> alerts = List.of(
                alert(AlertRule.SLOT_INACTIVE_LONG, "outbox", Diagnosis.of(BACKGROUND, STATE)),
                alert(AlertRule.HEARTBEAT_DEAD, "outbox", HEARTBEAT),
                alert(AlertRule.SLOT_INACTIVE_LONG, "billing", Diagnosis.of(BACKGROUND, STATE)));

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
        assertThat(alert(AlertRule.HEARTBEAT_DEAD, "outbox", HEARTBEAT).text())
                .isEqualTo("The latest heartbeat is 11 min old. " + STATE);
    }

    @Test
    void theCauseAndTheForecastLeadAndEachStatementKeepsItsLine() {
        Diagnosis detail = Diagnosis.of(STEP, "Run:\nCHECKPOINT;")
                .with(STEP, "Or:\nSELECT 1;\nCHECKPOINT;")
                .with(FORECAST, "The disk is full in 3 min.")
                .with(CAUSE, "A slot is stuck.");
        Alert alert = Alert.withoutRepeats(List.of(alert(AlertRule.DISK_FULL_IN_HOURS, "crm", detail)))
                .get(0);

        assertThat(alert.line())
                .endsWith(
                        "{slot=crm}: A slot is stuck. The disk is full in 3 min. Run:\nCHECKPOINT;\nOr:\nSELECT 1;\nCHECKPOINT;");
    }

    private static Alert alert(AlertRule rule, String slot, Diagnosis detail) {
        return new Alert(rule, Map.of("slot", slot), detail, "", Instant.EPOCH, Optional.empty());
    }
}
