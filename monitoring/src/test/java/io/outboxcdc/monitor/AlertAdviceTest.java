package io.outboxcdc.monitor;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.state.RecoveryAdvice;
import io.outboxcdc.health.state.SampleBuilder;
import io.outboxcdc.pipeline.postgres.slot.ServiceReport;
import io.outboxcdc.sql.internal.task.TaskReason;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static io.outboxcdc.pipeline.postgres.slot.ServiceReport.Activity.WAITING;
import static org.assertj.core.api.Assertions.assertThat;

/** An alert's whole text, as the log and the page show it, gives no step that is wrong in its situation. */
class AlertAdviceTest {

    private static final String TASK =
            "org.apache.kafka.connect.errors.ConnectException: SLOT_LOST: Slot outbox is lost."
                    + " Now use outboxctl slot recover --connector outbox";
    private static final Map<String, String> OF_CONNECTOR = Map.of("cluster", "main", "connector", "outbox");
    private static final Map<String, String> OF_SLOT = Map.of("database", "shop", "slot", "outbox");

    @Test
    void aFailedTaskLeavesItsRecoveryToTheService() {
        SampleBuilder lost =
                healthy().inactive().walStatus("lost").taskTrace(TASK).registered(0);
        ServiceReport outdated = new ServiceReport(WAITING, "Waiting, because the task has not failed, and more.");

        assertThat(text(AlertRule.TASK_FAILED, OF_CONNECTOR, lost)).contains("slot recover");
        for (ServiceReport report : Set.of(ServiceReport.WATCHING, outdated)) {
            assertThat(text(AlertRule.TASK_FAILED, OF_CONNECTOR, lost.recoveryService(Optional.of(report))))
                    .contains("SLOT_LOST", "Wait for the unattended recovery")
                    .doesNotContain("slot recover", "has not failed");
        }
    }

    @ParameterizedTest
    @CsvSource({"WATCHING, slot recover", "WAITING, slot recover", "RECOVERING, Wait for"})
    void nobodyIsToldToWaitForAServiceThatLeavesAStoppedConnectorAlone(ServiceReport.Activity activity, String step) {
        SampleBuilder stopped = healthy()
                .inactive()
                .walStatus("lost")
                .registered(0)
                .connector("STOPPED", "RUNNING")
                .recoveryService(Optional.of(new ServiceReport(activity, "")));

        assertThat(RecoveryAdvice.or("Run outboxctl slot recover.", stopped.build()))
                .contains(step);
    }

    @Test
    void aGapThatMayBeAWrongAddressIsQuotedBesideAService() {
        String gap = "org.apache.kafka.connect.errors.ConnectException: OFFSET_GAP: Check the address.";
        SampleBuilder attended =
                healthy().inactive().registered(0).recoveryService(Optional.of(ServiceReport.WATCHING));

        for (String trace : Set.of(gap, TaskReason.OTHER_KAFKA_CLUSTER.addTo(gap))) {
            assertThat(text(AlertRule.TASK_FAILED, OF_CONNECTOR, attended.taskTrace(trace)))
                    .contains("Check the address");
        }
    }

    @Test
    void aSlotNameThatTheTaskRefusesIsCorrectedInsteadOfRecovered() {
        SampleBuilder renamed = healthy()
                .slotMissing()
                .taskTrace("org.apache.kafka.common.config.ConfigException: Use the installed slot orders.");

        assertThat(text(AlertRule.SLOT_MISSING, OF_SLOT, renamed))
                .contains("installed slot orders")
                .doesNotContain("slot recover");
        assertThat(text(AlertRule.SLOT_MISSING, OF_SLOT, healthy().slotMissing()))
                .contains("slot recover");
    }

    @Test
    void aRunningTaskWithoutAConnectionMayAwaitARebalance() {
        assertThat(text(AlertRule.SLOT_INACTIVE, OF_SLOT, healthy().inactive()))
                .contains("scheduled.rebalance.max.delay.ms");
    }

    @Test
    void aRejectedPasswordLeadsToItsFile() {
        SampleBuilder refused = healthy()
                .inactive()
                .taskTrace("org.postgresql.util.PSQLException: FATAL: password authentication failed for user \"cdc\"");

        assertThat(text(AlertRule.TASK_FAILED, OF_CONNECTOR, refused))
                .contains("file", "tls-and-kubernetes.md#rotate-passwords");
    }

    private static String text(AlertRule rule, Map<String, String> labels, SampleBuilder state) {
        HealthSample sample = TestSamples.of(state);
        return new AlertDetails(Set.of(), Duration.ofSeconds(60), Map.of(), Map.of())
                .of(sample, TestSamples.measure(sample), Map.of())
                .of(rule, labels, false)
                .text();
    }
}
