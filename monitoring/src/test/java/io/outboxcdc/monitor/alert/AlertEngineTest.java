package io.outboxcdc.monitor.alert;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.alert.Diagnosis;
import io.outboxcdc.health.metric.Measurement;
import io.outboxcdc.health.metric.Metric;
import io.outboxcdc.health.state.SlotState;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import static io.outboxcdc.health.alert.Diagnosis.Kind.FINDING;
import static io.outboxcdc.health.alert.Diagnosis.Kind.STEP;
import static org.assertj.core.api.Assertions.assertThat;

class AlertEngineTest {

    private static final Instant BEGIN = Instant.parse("2026-03-01T12:00:00Z");
    private static final AlertEngine.Settings SETTINGS =
            new AlertEngine.Settings(Duration.ofSeconds(60), Map.of(), Set.of());

    private final AlertEngine engine = new AlertEngine(SETTINGS);

    @Test
    void aConditionHasToHoldForItsTime() {
        assertThat(at(0, lag(100))).isEmpty();
        assertThat(at(299, lag(100))).isEmpty();
        assertThat(at(300, lag(100))).singleElement().satisfies(alert -> {
            assertThat(alert.rule()).isEqualTo(AlertRule.LAG_HIGH);
            assertThat(alert.since()).isEqualTo(BEGIN);
            assertThat(alert.labels()).isEqualTo(Map.of("database", "shop", "slot", "outbox"));
        });
    }

    @Test
    void anInterruptedConditionResetsItsTimer() {
        at(0, lag(100));
        at(200, lag(10));

        assertThat(at(300, lag(100))).isEmpty();
    }

    @Test
    void aValueThatFlapsAroundItsThresholdIsOneAlert() {
        at(0, lag(100));
        at(300, lag(100));

        assertThat(at(310, lag(59)).get(0).resolved()).isEmpty();
        assertThat(at(340, lag(61)).get(0).resolved()).isEmpty();
        assertThat(at(350, lag(59)).get(0).resolved()).isEmpty();
        assertThat(at(409, lag(59)).get(0).resolved()).isEmpty();
        assertThat(at(410, lag(59)))
                .singleElement()
                .satisfies(alert -> assertThat(alert.resolved()).contains(BEGIN.plusSeconds(350)));
        assertThat(at(415, lag(59))).isEmpty();
    }

    @Test
    void aClockThatWasSetBackDoesNotPutAnEndOff() {
        at(3600, lag(100));
        at(3900, lag(100));
        at(3910, lag(10));

        at(10, lag(10));

        assertThat(at(70, lag(10)))
                .singleElement()
                .satisfies(alert -> assertThat(alert.resolved()).isPresent());
    }

    @Test
    void anUnreadableSourceDoesNotResolveAnAlert() {
        at(0, state(SlotState.LOST));

        assertThat(at(5, state(SlotState.UNKNOWN)).get(0).resolved()).isEmpty();
        assertThat(at(600, state(SlotState.UNKNOWN)).get(0).resolved()).isEmpty();
        assertThat(at(605, state(SlotState.OK)).get(0).resolved()).isEmpty();
        assertThat(at(665, state(SlotState.OK)).get(0).resolved()).isPresent();
    }

    @Test
    void aBrokenPublicationHidesNeitherAnInactiveSlotNorItsImminentLoss() {
        List<Measurement> sample = new ArrayList<>(state(SlotState.PUBLICATION_BROKEN));
        sample.add(slot(Metric.ACTIVE, 0));
        sample.add(slot(Metric.SAFE_WAL_BYTES, -1));
        at(0, sample);

        assertThat(at(600, sample))
                .extracting(Alert::rule)
                .containsExactly(AlertRule.SLOT_UNRESERVED, AlertRule.SLOT_INACTIVE, AlertRule.SLOT_INACTIVE_LONG);
    }

    @Test
    void anUnreadableSampleDoesNotResetTheTimer() {
        at(0, state(SlotState.INACTIVE));
        at(60, state(SlotState.UNKNOWN));
        assertThat(at(65, state(SlotState.INACTIVE))).isEmpty();

        assertThat(at(120, state(SlotState.INACTIVE))).extracting(Alert::rule).containsExactly(AlertRule.SLOT_INACTIVE);
    }

    @Test
    void unobservedMinutesDoNotCountTowardTheDuration() {
        at(0, state(SlotState.INACTIVE));
        at(5, state(SlotState.UNKNOWN));
        at(130, state(SlotState.UNKNOWN));

        assertThat(at(135, state(SlotState.INACTIVE))).isEmpty();
    }

    @Test
    void aFailedTaskIsNotResolvedWithoutDataFromConnect() {
        at(0, failedTasks(1, 1));

        assertThat(at(5, failedTasks(0, 0)).get(0).resolved()).isEmpty();
        assertThat(at(100, failedTasks(0, 0)).get(0).resolved()).isEmpty();
        assertThat(at(105, failedTasks(1, 0)).get(0).resolved()).isEmpty();
        assertThat(at(165, failedTasks(1, 0)).get(0).resolved()).isPresent();
    }

    @Test
    void aFullDiskIsNotResolvedWhileTheDatabaseIsUnreadableEvenAfterARestart() {
        at(0, disk(1, 600));
        at(5, disk(1, 600));
        AlertEngine next = new AlertEngine(SETTINGS);
        next.restore(engine.save(), Duration.ofSeconds(30));

        List<Alert> later = next.evaluate(
                BEGIN.plusSeconds(600), disk(0, Double.POSITIVE_INFINITY), (rule, labels, over) -> Diagnosis.NONE);
        next.evaluate(
                BEGIN.plusSeconds(700), disk(0, Double.POSITIVE_INFINITY), (rule, labels, over) -> Diagnosis.NONE);
        List<Alert> still = next.evaluate(
                BEGIN.plusSeconds(800), disk(0, Double.POSITIVE_INFINITY), (rule, labels, over) -> Diagnosis.NONE);

        assertThat(List.of(later, still))
                .allSatisfy(alerts -> assertThat(alerts)
                        .filteredOn(alert -> alert.rule() == AlertRule.DISK_FULL_IN_MINUTES)
                        .singleElement()
                        .satisfies(alert -> assertThat(alert.resolved()).isEmpty()));
    }

    @Test
    void anAlertIsMarkedAsClearingOnlyWhileItClears() {
        at(0, state(SlotState.LOST));

        assertThat(at(5, state(SlotState.OK)).get(0).detail().text())
                .isEqualTo("The condition has been clear since 2026-03-01T12:00:05Z.\nnow");
        assertThat(at(10, state(SlotState.UNKNOWN)).get(0).detail().text()).isEqualTo("found");
        assertThat(at(15, state(SlotState.LOST)).get(0).detail().text()).isEqualTo("found");
    }

    @Test
    void aResolvedAlertHasItsEndTimeAndTheCurrentState() {
        at(0, lag(100));
        at(300, lag(100));
        at(310, lag(10));

        assertThat(at(370, lag(10)))
                .singleElement()
                .satisfies(alert -> assertThat(alert.line())
                        .endsWith("previously: Delivery lag is high. It ended at 2026-03-01T12:05:10Z. now"));
    }

    /** If it stayed open, its next occurrence would not be sent. */
    @Test
    void anAlertAboutWhatIsNotALongerMeasuredEnds() {
        at(0, lag(100));
        at(300, lag(100));

        assertThat(at(305, List.of()))
                .singleElement()
                .satisfies(alert -> assertThat(alert.resolved()).isEmpty());
        assertThat(at(365, List.of()))
                .singleElement()
                .satisfies(alert -> assertThat(alert.resolved()).isPresent());
        assertThat(at(370, List.of())).isEmpty();
    }

    @Test
    void aClockThatIsSetBackDoesNotPutAnAlertOff() {
        at(7200, lag(100));

        at(0, lag(100));

        assertThat(at(300, lag(100))).hasSize(1);
    }

    @Test
    void anAlertSurvivesARestart() {
        at(0, lag(100));
        AlertEngine next = new AlertEngine(SETTINGS);
        next.restore(engine.save(), Duration.ofSeconds(30));

        assertThat(next.evaluate(BEGIN.plusSeconds(300), lag(100), (rule, labels, over) -> Diagnosis.NONE))
                .hasSize(1);
    }

    @Test
    void anotherReasonCountsOnceItHasLastedAMinute() {
        assertThat(inactive(0, "no Kafka")).isEqualTo("no Kafka");
        assertThat(inactive(100, "stopped")).isEqualTo("no Kafka");
        assertThat(inactive(110, "no Kafka")).isEqualTo("no Kafka");
        assertThat(inactive(120, "stopped")).isEqualTo("no Kafka");
        assertThat(inactive(179, "stopped")).isEqualTo("no Kafka");
        assertThat(inactive(180, "stopped")).isEqualTo("stopped");
        assertThat(inactive(185, "no Kafka")).isEqualTo("stopped");
    }

    @Test
    void aResentAlertNotesThatItsReasonChanged() {
        inactive(0, "no Kafka");
        inactive(100, "stopped");
        assertThat(alert(159, "stopped").text()).isEqualTo("what to do");

        assertThat(alert(160, "stopped").text()).isEqualTo("The cause has changed. what to do");
        assertThat(alert(165, "no Kafka").text()).startsWith("The cause has changed");
    }

    /** The reason that the alert is told with. */
    private String inactive(long second, String found) {
        return alert(second, found).reason();
    }

    private Alert alert(long second, String found) {
        return engine.evaluate(BEGIN.plusSeconds(second), state(SlotState.LOST), new AlertEngine.Details() {
                    @Override
                    public Diagnosis of(AlertRule rule, Map<String, String> labels, boolean over) {
                        return Diagnosis.of(STEP, "what to do");
                    }

                    @Override
                    public String reason(AlertRule rule, Map<String, String> labels) {
                        return found;
                    }
                })
                .get(0);
    }

    /** Two brief occurrences around a long stop of the monitor must not page. */
    @Test
    void timeBetweenTwoRunsDoesNotCountTowardTheDuration() {
        at(0, lag(100));
        AlertEngine next = new AlertEngine(SETTINGS);
        next.restore(engine.save(), Duration.ofHours(3));

        assertThat(next.evaluate(BEGIN.plusSeconds(10_800), lag(100), (rule, labels, over) -> Diagnosis.NONE))
                .isEmpty();
    }

    @Test
    void aRuleThatIsSwitchedOffIsNotRaised() {
        AlertEngine quiet = new AlertEngine(new AlertEngine.Settings(
                Duration.ZERO, Map.of("OutboxLagHigh", Duration.ZERO), Set.of("OutboxLagHigh")));

        assertThat(quiet.evaluate(BEGIN, lag(100), (rule, labels, over) -> Diagnosis.NONE))
                .isEmpty();
    }

    @Test
    void databaseConditionsCombineWithThoseOfItsSlot() {
        List<Measurement> held = List.of(
                slot(Metric.RETAINED_RATIO, 0),
                slot(Metric.RETAINED_BYTES, 60e9),
                new Measurement(Metric.DISK_KNOWN, List.of("other"), 0),
                new Measurement(Metric.DISK_KNOWN, List.of("shop"), 1));
        at(0, held);
        assertThat(at(60, held)).extracting(Alert::rule).containsExactly(AlertRule.RETAINED_MUCH);

        List<Measurement> unknown = List.of(
                slot(Metric.RETAINED_RATIO, 0),
                slot(Metric.RETAINED_BYTES, 60e9),
                new Measurement(Metric.DISK_KNOWN, List.of("shop"), 0));
        at(65, unknown);
        assertThat(at(125, unknown)).extracting(Alert::rule).contains(AlertRule.RETAINED_TOO_MUCH);
    }

    private List<Alert> at(long second, List<Measurement> measurements) {
        return engine.evaluate(
                BEGIN.plusSeconds(second),
                measurements,
                (rule, labels, over) -> Diagnosis.of(FINDING, over ? "now" : "found"));
    }

    private static List<Measurement> lag(double seconds) {
        return List.of(slot(Metric.LAG_SECONDS, seconds));
    }

    private static List<Measurement> state(SlotState found) {
        return Stream.of(SlotState.values())
                .map(state ->
                        new Measurement(Metric.STATE, List.of("shop", "outbox", state.name()), state == found ? 1 : 0))
                .toList();
    }

    private static List<Measurement> failedTasks(double connectUp, double tasks) {
        return List.of(
                new Measurement(Metric.CONNECT_UP, List.of("other"), 1),
                new Measurement(Metric.CONNECT_UP, List.of("main"), connectUp),
                new Measurement(Metric.CONNECTOR_FAILED_TASKS, List.of("main", "outbox"), tasks));
    }

    private static List<Measurement> disk(double databaseUp, double seconds) {
        return List.of(
                new Measurement(Metric.DATABASE_UP, List.of("shop"), databaseUp),
                new Measurement(Metric.DISK_FULL_ETA_SECONDS, List.of("shop"), seconds));
    }

    private static Measurement slot(Metric metric, double value) {
        return new Measurement(metric, List.of("shop", "outbox"), value);
    }
}
