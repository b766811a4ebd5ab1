package io.outboxcdc.monitor.incident;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.alert.Severity;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;

import static io.outboxcdc.health.alert.AlertRule.DEAD_LETTERS_UNRESOLVED;
import static io.outboxcdc.health.alert.AlertRule.DISK_FULL_IN_HOURS;
import static io.outboxcdc.health.alert.AlertRule.EVENTS_MISSING;
import static io.outboxcdc.health.alert.AlertRule.EVENTS_OWED;
import static io.outboxcdc.health.alert.AlertRule.HEARTBEAT_DEAD;
import static io.outboxcdc.health.alert.AlertRule.HEARTBEAT_OLD;
import static io.outboxcdc.health.alert.AlertRule.KAFKA_UNREADABLE;
import static io.outboxcdc.health.alert.AlertRule.LAG_HIGH;
import static io.outboxcdc.health.alert.AlertRule.LAG_VERY_HIGH;
import static io.outboxcdc.health.alert.AlertRule.READER_MISSING;
import static io.outboxcdc.health.alert.AlertRule.SLOT_LOST;
import static io.outboxcdc.health.alert.AlertRule.SLOT_LOST_IN_HOURS;
import static io.outboxcdc.health.alert.AlertRule.SLOT_LOST_SOON;
import static io.outboxcdc.health.alert.AlertRule.SLOT_UNRESERVED;
import static io.outboxcdc.health.alert.AlertRule.STALLED_DOWNSTREAM;
import static io.outboxcdc.health.alert.AlertRule.TASK_FAILED;
import static org.assertj.core.api.Assertions.assertThat;

class IncidentsTest {

    private final Timeline timeline = new Timeline();

    @Test
    void aKafkaOutageIsOneIncidentForAllPipelinesUntilTheyDeliver() {
        kafkaOutage()
                .fire(180, "a", HEARTBEAT_DEAD)
                .fire(60, "b", LAG_HIGH, HEARTBEAT_DEAD, TASK_FAILED)
                .end(60, "b", TASK_FAILED);
        timeline.kafkaDown = false;
        timeline.end(120, "a", KAFKA_UNREADABLE).fire(60, "a", READER_MISSING).fire(180, "b", LAG_VERY_HIGH);

        assertThat(timeline.repairAll().told())
                .containsExactly("WARNING HEARTBEAT_OLD", "PAGE KAFKA_UNREADABLE", "RESOLVED");
        assertThat(timeline.received)
                .extracting(Notification::incident)
                .containsOnly(timeline.received.get(0).incident());
    }

    @Test
    void aStallThatOutlastsItsCausePagesUnderItsOwnSubject() {
        kafkaOutage().fire(180, "a", HEARTBEAT_DEAD);
        timeline.kafkaDown = false;
        timeline.end(60, "a", KAFKA_UNREADABLE).end(1, "b", STALLED_DOWNSTREAM).watch(11);

        assertThat(timeline.told())
                .filteredOn(told -> told.startsWith("PAGE"))
                .containsExactly("PAGE KAFKA_UNREADABLE", "PAGE HEARTBEAT_DEAD");
        assertThat(timeline.subjects()).endsWith("PAGE pipeline main/a");
    }

    @Test
    void aChangedPasswordIsOneWarningAndOnePage() {
        timeline.flow = SlotDependencies.Flow.STOPPED;
        timeline.permanentFailures.add("a");
        timeline.fail("a", "password")
                .fire(120, "a", READER_MISSING, AlertRule.SLOT_INACTIVE)
                .watch(5);

        assertThat(timeline.repairAll().told())
                .containsExactly("WARNING TASK_FAILED", "PAGE READER_MISSING", "RESOLVED");
    }

    @Test
    void aPauseThatLosesTheSlotResolvesOnlyWhenEventsFlow() {
        timeline.flow = SlotDependencies.Flow.STOPPED;
        timeline.fire(45, "a", SLOT_LOST_IN_HOURS)
                .fire(15, "a", STALLED_DOWNSTREAM)
                .fire(30, "a", SLOT_LOST_SOON)
                .fire(210, "a", HEARTBEAT_DEAD)
                .fire(60, "a", SLOT_UNRESERVED)
                .fire(60, "a", SLOT_LOST)
                .end(60, "a", SLOT_LOST_IN_HOURS, SLOT_LOST_SOON, SLOT_UNRESERVED, STALLED_DOWNSTREAM)
                .fire(240, "a", EVENTS_OWED, TASK_FAILED);
        timeline.firing.clear();

        assertThat(timeline.pass(3600).told())
                .containsExactly("WARNING SLOT_LOST_IN_HOURS", "PAGE SLOT_LOST_SOON", "PAGE SLOT_LOST");
        assertThat(timeline.repairAll().received).hasSize(4);
        assertThat(timeline.received.get(3).message())
                .startsWith("RESOLVED")
                .contains("outboxctl verify --connector a");
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "SLOT_LOST",
                "OFFSET_GAP",
                "OFFSET_AHEAD",
                "EVENTS_MISSING",
                "PUBLICATION_BROKEN",
                "DISK_FULL_IN_MINUTES",
                "RETAINED_TOO_MUCH",
                "DATABASE_UNREADABLE",
                "PARTITIONS_END_SOON",
                "BLOCKED_BY_STANDBY",
                "RECOVERY_SERVICE_GONE",
                "ARCHIVER_FAILING"
            })
    void aLossAFullDiskOrAnUnrelatedFaultNotifiesAtOnce(AlertRule rule) {
        kafkaOutage().fire(1, "a", DISK_FULL_IN_HOURS).fire(1, "b", SLOT_LOST).fire(1, "a", rule);

        assertThat(timeline.told()).hasSize(5).last().asString().endsWith(rule.name());
        assertThat(timeline.received.get(4).pages()).isEqualTo(rule.severity() == Severity.PAGE);
    }

    @Test
    void anOutageDoesNotAbsorbAnEarlierOrMuchLaterStall() {
        timeline.fire(0, "a", READER_MISSING);
        timeline.kafkaDown = true;
        timeline.fire(60, "a", KAFKA_UNREADABLE).fire(3600, "b", READER_MISSING);

        assertThat(timeline.received)
                .extracting(each -> each.subject().name())
                .containsExactly("main/a", "main", "main/b");
    }

    @Test
    void anotherSlotsIncidentStaysOpenWhileItsClientIsStopped() {
        timeline.flow = SlotDependencies.Flow.STOPPED;
        timeline.fire(0, "etl", SLOT_LOST_SOON).end(70, "etl", SLOT_LOST_SOON).fire(25, "etl", AlertRule.SLOT_INACTIVE);

        assertThat(timeline.repairAll().told()).containsExactly("PAGE SLOT_LOST_SOON", "RESOLVED");
    }

    @ParameterizedTest
    @EnumSource
    void theEndOfAnotherConcernSaysWhetherDeliveryIsStopped(SlotDependencies.Flow flow) {
        timeline.flow = flow;
        timeline.fire(0, "a", AlertRule.RECOVERY_SERVICE_GONE).end(60, "a", AlertRule.RECOVERY_SERVICE_GONE);

        assertThat(timeline.received.get(1).message().contains("stopped"))
                .isEqualTo(flow == SlotDependencies.Flow.STOPPED);
    }

    @Test
    void anOldPageDoesNotHideANewStall() {
        timeline.fire(0, "a", EVENTS_MISSING).fire(3600, "a", HEARTBEAT_OLD).fire(240, "a", HEARTBEAT_DEAD);

        assertThat(timeline.told())
                .containsExactly("PAGE EVENTS_MISSING", "UPDATE HEARTBEAT_OLD", "PAGE HEARTBEAT_DEAD");
    }

    @Test
    void anOldDeadLetterDoesNotKeepAStallOpen() {
        timeline.fire(0, "a", DEAD_LETTERS_UNRESOLVED)
                .fire(5, "a", READER_MISSING)
                .end(60, "a", READER_MISSING);

        assertThat(timeline.told()).endsWith("PAGE READER_MISSING", "RESOLVED");
    }

    @Test
    void aSecondLossInOneIncidentPagesAgain() {
        timeline.fire(0, "a", SLOT_LOST, LAG_HIGH).end(60, "a", SLOT_LOST).fire(5, "a", SLOT_LOST);

        assertThat(timeline.told()).containsExactly("PAGE SLOT_LOST", "PAGE SLOT_LOST");
    }

    @Test
    void aPageThatTheReceiverRefusedIsNotReplacedByAnUpdate() throws IOException {
        timeline.refusing = true;
        timeline.fire(0, "a", READER_MISSING).fire(3600, "a", SLOT_LOST_SOON).restart();
        timeline.refusing = false;

        assertThat(timeline.pass(60).pass(5).told()).containsExactly("PAGE READER_MISSING", "UPDATE SLOT_LOST_SOON");
    }

    @Test
    void aFillingDiskIsListedBeforeOlderIncidents() {
        timeline.fire(0, "b", LAG_HIGH).fire(5, "a", SLOT_LOST_SOON).fire(5, "a", AlertRule.DISK_FULL_IN_MINUTES);

        assertThat(timeline.incidents.stream().sorted(Incident.URGENT_FIRST))
                .extracting(incident -> incident.group().subject().name())
                .containsExactly("main", "main/a", "main/b");
    }

    @Test
    void aDiskThatAStoppedPipelineFillsIsPartOfItsIncident() {
        timeline.flow = SlotDependencies.Flow.STOPPED;
        timeline.fillingDisk.add("a");
        timeline.fire(0, "a", AlertRule.DISK_FULL_IN_MINUTES, DISK_FULL_IN_HOURS)
                .fire(70, "a", AlertRule.SLOT_INACTIVE)
                .fire(480, "a", AlertRule.SLOT_INACTIVE_LONG)
                .fire(200, "a", AlertRule.RETAINED_TOO_MUCH)
                .end(60, "a", AlertRule.DISK_FULL_IN_MINUTES, DISK_FULL_IN_HOURS);

        assertThat(timeline.repairAll().subjects())
                .containsExactly("PAGE pipeline main/a", "UPDATE pipeline main/a", "RESOLVED pipeline main/a");
    }

    @Test
    void aDiskThatAnOutageFillsPagesInTheOutagesIncident() {
        timeline.fillingDisk.add("a");

        kafkaOutage().fire(60, "a", DISK_FULL_IN_HOURS);

        assertThat(timeline.told()).endsWith("PAGE KAFKA_UNREADABLE", "PAGE DISK_FULL_IN_HOURS");
        assertThat(timeline.incidents).hasSize(1);
    }

    @Test
    void aDiskThatStillFillsAfterThePipelineHasCaughtUpPagesUnderItsDatabase() {
        timeline.fillingDisk.add("a");
        timeline.fire(0, "a", DISK_FULL_IN_HOURS);

        timeline.fillingDisk.clear();

        assertThat(timeline.pass(5).subjects())
                .containsExactlyInAnyOrder("PAGE pipeline main/a", "RESOLVED pipeline main/a", "PAGE database main");
    }

    private Timeline kafkaOutage() {
        timeline.kafkaDown = true;
        timeline.flow = SlotDependencies.Flow.STOPPED;
        return timeline.fire(60, "a", HEARTBEAT_OLD)
                .fire(30, "b", STALLED_DOWNSTREAM)
                .fire(30, "a", KAFKA_UNREADABLE);
    }
}
