package io.outboxcdc.monitor.incident;

import io.outboxcdc.health.state.Forecast;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.Optional;

import static io.outboxcdc.health.alert.AlertRule.DISK_FULL_IN_MINUTES;
import static io.outboxcdc.health.alert.AlertRule.DISK_NEARLY_FULL;
import static io.outboxcdc.health.alert.AlertRule.HEARTBEAT_DEAD;
import static io.outboxcdc.health.alert.AlertRule.HEARTBEAT_OLD;
import static io.outboxcdc.health.alert.AlertRule.KAFKA_UNREADABLE;
import static io.outboxcdc.health.alert.AlertRule.PUBLICATION_BROKEN;
import static io.outboxcdc.health.alert.AlertRule.READER_MISSING;
import static io.outboxcdc.health.alert.AlertRule.SLOT_LOST;
import static io.outboxcdc.health.alert.AlertRule.SLOT_LOST_SOON;
import static io.outboxcdc.health.alert.AlertRule.TASK_FAILED;
import static org.assertj.core.api.Assertions.assertThat;

/** An open incident must not hide a second fault, a new cause or a limit. */
class PostponedNewsTest {

    private final Timeline timeline = new Timeline();

    @BeforeEach
    void stopDelivery() {
        timeline.flow = SlotDependencies.Flow.STOPPED;
    }

    @Test
    void theTimeLeftIsSentAtOnceSoonAfterAPage() {
        timeline.fail("a", "password").fire(120, "a", READER_MISSING);

        slotLostIn(100).fire(60, "a", SLOT_LOST_SOON).watch(20);

        assertThat(timeline.received.get(2).text()).contains("100 s", "OutboxSlotLostSoon");
        assertThat(timeline.told())
                .containsExactly("WARNING TASK_FAILED", "PAGE READER_MISSING", "UPDATE SLOT_LOST_SOON");
    }

    @Test
    void aLimitThatComesMuchSoonerThanAnnouncedIsCorrectedOnce() {
        slotLostIn(3300).fire(0, "a", SLOT_LOST_SOON).watch(2);

        slotLostIn(140).pass(5).pass(15);
        assertThat(timeline.last().text()).contains("2 min 20 s");
        assertThat(slotLostIn(0).watch(20).told()).containsExactly("PAGE SLOT_LOST_SOON", "UPDATE SLOT_LOST_SOON");
    }

    @Test
    void neitherOneBurstNorALimitThatComesAsAnnouncedIsNews() {
        slotLostIn(3300).fire(0, "a", SLOT_LOST_SOON);

        slotLostIn(100).pass(5).pass(5);
        for (int minutes = 55; minutes >= 0; minutes--) {
            slotLostIn(60 * minutes).watch(1);
        }

        assertThat(timeline.told()).containsExactly("PAGE SLOT_LOST_SOON");
    }

    @Test
    void aDiskThatIsNearAgainAfterHoursOfCalmPagesOnceMore() {
        timeline.fillingDisk.add("a");
        diskFullIn(900).fire(0, "a", DISK_FULL_IN_MINUTES);

        diskFullIn(8 * 3600).watch(60);
        diskFullIn(3000).watch(5);
        assertThat(timeline.received).hasSize(1);

        assertThat(diskFullIn(2600).watch(20).told())
                .containsExactly("PAGE DISK_FULL_IN_MINUTES", "PAGE DISK_FULL_IN_MINUTES");
    }

    @Test
    void aPageKeepsItsPlaceWhenItMovesToAnotherIncident() {
        kafkaOutage()
                .fire(1, "b", PUBLICATION_BROKEN)
                .fire(60, "b", READER_MISSING)
                .watch(5);
        timeline.permanentFailures.add("b");

        assertThat(timeline.watch(5).last().message()).contains("pipeline main/b", "OutboxReaderMissing");
    }

    @Test
    void theLimitOfARecreatedSlotIsSentAtOnce() {
        timeline.fire(0, "a", SLOT_LOST_SOON).fire(60, "a", SLOT_LOST).end(60, "a", SLOT_LOST_SOON, SLOT_LOST);

        assertThat(timeline.fire(60, "a", SLOT_LOST_SOON).told()).endsWith("PAGE SLOT_LOST", "UPDATE SLOT_LOST_SOON");
    }

    @Test
    void theTimeLeftOfANearlyFullDiskIsSentAtOnce() {
        timeline.fire(0, "a", DISK_NEARLY_FULL).fire(60, "a", DISK_FULL_IN_MINUTES);

        assertThat(timeline.told()).containsExactly("PAGE DISK_NEARLY_FULL", "UPDATE DISK_FULL_IN_MINUTES");
    }

    @Test
    void anExpectedSymptomIsNamedLaterAndPagesOnlyIfNoPagedAlertRemains() {
        timeline.fire(0, "a", SLOT_LOST_SOON).fire(60, "a", HEARTBEAT_DEAD).watch(30);
        assertThat(timeline.told()).containsExactly("PAGE SLOT_LOST_SOON", "UPDATE HEARTBEAT_DEAD");

        timeline.fire(0, "b", PUBLICATION_BROKEN).fire(60, "b", HEARTBEAT_DEAD).end(60, "b", PUBLICATION_BROKEN);
        assertThat(timeline.watch(9).told()).endsWith("PAGE PUBLICATION_BROKEN", "PAGE HEARTBEAT_DEAD");
    }

    @Test
    void aPermanentFailureDuringAnOutagePagesUnderItsOwnSubject() {
        kafkaOutage().fire(180, "b", HEARTBEAT_DEAD);
        timeline.kafkaDown = false;
        timeline.permanentFailures.add("b");

        timeline.fail("b", "password").end(60, "a", KAFKA_UNREADABLE).end(1, "b", HEARTBEAT_OLD);

        assertThat(timeline.subjects())
                .containsExactly(
                        "WARNING cluster main", "PAGE cluster main", "PAGE pipeline main/b", "RESOLVED cluster main");
        assertThat(timeline.received.get(2).text()).contains("password");
        assertThat(timeline.last().text()).contains("still stopped", "main/b");
    }

    @Test
    void aBrokenPublicationDuringAnOutagePagesUnderItsOwnSubject() {
        kafkaOutage().fire(60, "b", PUBLICATION_BROKEN);

        assertThat(timeline.subjects()).endsWith("PAGE cluster main", "PAGE pipeline main/b");
    }

    @Test
    void aTaskThatFailsForAnotherReasonNotifiesAgain() {
        timeline.fail("a", "password").fail("a", "record too large");
        assertThat(timeline.last().text()).contains("record too large");

        timeline.end(60, "a", TASK_FAILED).pass(20).fail("a", "topic missing");
        assertThat(timeline.last().text()).contains("topic missing");

        timeline.end(60, "a", TASK_FAILED).pass(20).fail("a", "topic missing").watch(20);
        assertThat(timeline.told()).containsExactly("WARNING TASK_FAILED", "UPDATE TASK_FAILED", "UPDATE TASK_FAILED");
    }

    @Test
    void theEndOfTheDisksIncidentSaysThatDeliveryIsStillStopped() {
        timeline.fire(0, "a", DISK_FULL_IN_MINUTES).end(60, "a", DISK_FULL_IN_MINUTES);

        assertThat(timeline.last().message())
                .startsWith("RESOLVED database main")
                .contains("still stopped", "main/a");
    }

    private Timeline diskFullIn(int seconds) {
        timeline.forecast = Optional.of(Forecast.Event.fullDisk(seconds));
        return timeline;
    }

    private Timeline slotLostIn(int seconds) {
        timeline.forecast = Optional.of(new Forecast.Event("the slot is lost", seconds));
        return timeline;
    }

    private Timeline kafkaOutage() {
        timeline.kafkaDown = true;
        return timeline.fire(60, "b", HEARTBEAT_OLD).fire(60, "a", KAFKA_UNREADABLE);
    }
}
