package io.outboxcdc.monitor;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.alert.Diagnosis;
import io.outboxcdc.health.metric.Measurement;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.state.Forecast;
import io.outboxcdc.health.state.SampleBuilder;
import io.outboxcdc.monitor.alert.Alert;
import io.outboxcdc.monitor.alert.AlertEngine;
import io.outboxcdc.monitor.incident.Incident;
import io.outboxcdc.monitor.incident.Incidents;
import io.outboxcdc.monitor.incident.SlotDependencies;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;

import static io.outboxcdc.health.state.SampleBuilder.NOW;
import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

/** A notification says what broke, by name; whether events are safe; the time left; and one step that fits in that time. */
class NotificationTextTest {

    private static final long MB = 1 << 20;
    private static final long GB = 1 << 30;
    private static final String PASSWORD =
            "org.postgresql.util.PSQLException: FATAL: password authentication failed for user \"cdc\"";

    private final AlertDetails details =
            new AlertDetails(Set.of(), Duration.ofSeconds(60), Map.of("shop", "db:5432"), Map.of("main", "kafka:9092"));

    @ParameterizedTest
    @EnumSource
    void everyAlertHasAShortTextWithOneStep(AlertRule rule) {
        String text = text(rule, healthy().inactive().retained(GB).disk(50 * GB, GB), Forecast.NONE);

        assertThat(text)
                .containsPattern("\\A[A-Z][^\\n]*\\. Next: ")
                .containsOnlyOnce("Next: ")
                .endsWith(rule.alertName())
                .hasSizeLessThan(600);
    }

    @Test
    void aFailedTaskNamesItsConnectorAndTheFix() {
        for (AlertRule rule : List.of(AlertRule.TASK_FAILED, AlertRule.READER_MISSING)) {
            assertThat(text(rule, healthy().inactive().taskTrace(PASSWORD), Forecast.NONE))
                    .containsPattern("Connector outbox")
                    .containsSubsequence(
                            "Next: Correct database.user",
                            "password authentication failed",
                            "stopped for shop/outbox",
                            "safe")
                    .doesNotContain("doctor");
        }
    }

    @Test
    void anOutageOfKafkaNamesTheBrokers() {
        assertThat(text(AlertRule.KAFKA_UNREADABLE, healthy().kafkaDown().offsetUnreadable(), Forecast.NONE))
                .contains("kafka:9092", "Kafka does not answer", "Next: Check the brokers")
                .doesNotContain("Delivery continues");
    }

    @Test
    void aSymptomOfAnOutageHasItsStepAndItsAddress() {
        SampleBuilder withoutKafka = healthy().inactive().kafkaDown().offsetUnreadable();

        assertThat(text(AlertRule.SLOT_LOST_SOON, withoutKafka, slotLostIn(1330)))
                .containsSubsequence("Next: Check the brokers", "kafka:9092", "Kafka does not answer", "db:5432")
                .doesNotContain("connector running");
        assertThat(text(AlertRule.SLOT_INACTIVE, healthy().inactive().connectDown("refused"), Forecast.NONE))
                .containsSubsequence("Next: Check the Connect workers", "efused", "db:5432");
        assertThat(text(AlertRule.DISK_FULL_IN_MINUTES, withoutKafka.retained(GB), diskFullIn(2400)))
                .containsSubsequence("WAL disk", "Kafka", "Next: Check the brokers", "db:5432");
    }

    @Test
    void withSecondsLeftAHigherLimitJoinsTheStepOfAnOutage() {
        SampleBuilder nearLimit = healthy()
                .inactive()
                .kafkaDown()
                .offsetUnreadable()
                .slotLimit(100 * MB)
                .retained(90 * MB)
                .disk(50 * GB, GB);

        assertThat(text(AlertRule.SLOT_LOST_SOON, nearLimit, slotLostIn(37)))
                .containsSubsequence("Kafka", "Next: ", "ALTER SYSTEM SET max_slot_wal_keep_size", "db:5432");
    }

    @Test
    void onlyEventsThatAreRowsOfTheOutboxAreCalledSafeAfterALoss() {
        assertThat(text(AlertRule.SLOT_LOST, healthy().walStatus("lost"), Forecast.NONE))
                .containsSubsequence(
                        "slot outbox", "Next: ", "outboxctl slot recover outbox", "db:5432", "safe in the outbox");
        for (SampleBuilder other : List.of(
                healthy().walStatus("lost").serverChange("another server"),
                healthy().publicationWithoutTable())) {
            assertThat(text(AlertRule.SLOT_LOST, other, Forecast.NONE))
                    .contains("may be missing")
                    .doesNotContain("safe");
        }
        assertThat(text(AlertRule.EVENTS_MISSING, healthy(), Forecast.NONE))
                .contains("may be missing")
                .doesNotContain("safe");
    }

    @Test
    void withSecondsLeftTheStepIsAHigherLimitIfTheDiskHasRoom() {
        SampleBuilder nearLimit =
                healthy().inactive().taskTrace(PASSWORD).slotLimit(100 * MB).retained(90 * MB);

        assertThat(text(AlertRule.SLOT_LOST_SOON, nearLimit.disk(50 * GB, GB), slotLostIn(37)))
                .containsSubsequence("37 s", "Next: ", "\nALTER SYSTEM SET max_slot_wal_keep_size = '200MB';\n");
        assertThat(text(AlertRule.SLOT_LOST_SOON, nearLimit, slotLostIn(3000)))
                .contains("50 min", "Next: Correct database.user");
        assertThat(text(AlertRule.SLOT_LOST_SOON, nearLimit.disk(110 * MB, 110 * MB), slotLostIn(37)))
                .doesNotContain("ALTER SYSTEM");
    }

    @Test
    void aFillingDiskGetsOneStepAndNoStatements() {
        SampleBuilder filling = healthy().inactive().disk(50 * GB, 102 * MB).retained(102 * MB);

        assertThat(text(AlertRule.DISK_FULL_IN_MINUTES, filling, diskFullIn(2400)))
                .containsSubsequence("WAL disk", "slot outbox", "40 min", "Next: ", "Get the connector running")
                .doesNotContain("pg_sleep", "ALTER SYSTEM", "too little room");
        assertThat(text(AlertRule.DISK_FULL_IN_MINUTES, filling, diskFullIn(90)))
                .containsSubsequence("90 s", "Next: Get the connector running", "Add space");
    }

    @Test
    void withMinutesLeftTheStepOfTheCauseStillComesFirst() {
        SampleBuilder paused = healthy().connector("PAUSED", "PAUSED").retained(90 * MB);

        assertThat(text(AlertRule.DISK_FULL_IN_MINUTES, paused.disk(50 * GB, 102 * MB), diskFullIn(90)))
                .containsSubsequence("is paused", "Next: ", "outboxctl resume", "Add space");
        assertThat(text(AlertRule.SLOT_LOST_SOON, paused.slotLimit(100 * MB), slotLostIn(37)))
                .containsSubsequence("is paused", "Next: ", "outboxctl resume", "ALTER SYSTEM");
    }

    @Test
    void aFaultBesideDeliverySaysThatDeliveryContinues() {
        assertThat(text(AlertRule.PARTITIONS_END_SOON, healthy().partitionsAhead(0.1), Forecast.NONE))
                .containsSubsequence("Next: Run outboxctl maintain", "Delivery continues");
    }

    @Test
    void delayedCommitsDoNotSayThatDeliveryContinues() {
        assertThat(text(AlertRule.COMMITS_DELAYED, healthy(), Forecast.NONE)).doesNotContain("Delivery continues");
    }

    @Test
    void aPossibleLossNeverAdvisesToStartTheConnector() {
        assertThat(text(AlertRule.OFFSET_AHEAD, healthy().inactive(), Forecast.NONE))
                .doesNotContain("running", "restart");
    }

    @Test
    void anOptionalDestructiveStepIsLeftToThePage() {
        assertThat(text(
                        AlertRule.HELD_BY_TRANSACTION,
                        healthy().retained(3 * GB).writer(7200),
                        Forecast.NONE))
                .contains("pid 4711", "safe", "owner")
                .doesNotContain("pg_terminate_backend");
    }

    @Test
    void aSecondCauseIsSentAlthoughTheAlertNeverResolved() {
        AlertEngine engine = new AlertEngine(new AlertEngine.Settings(Duration.ofMinutes(1), Map.of(), Set.of()));
        List<Incident> incidents = List.of();
        for (int second = 0; second <= 300; second += 10) {
            SampleBuilder state = second >= 200
                    ? healthy()
                            .inactive()
                            .taskTrace("org.apache.kafka.common.errors.RecordTooLargeException: too large")
                    : second >= 180 ? healthy() : healthy().inactive().taskTrace(PASSWORD);
            HealthSample sample = TestSamples.of(state);
            List<Measurement> measured = TestSamples.measure(sample);
            Instant now = NOW.plusSeconds(second);
            List<Alert> alerts = engine.evaluate(now, measured, details.of(sample, measured, Map.of()));
            incidents = Incidents.after(incidents, alerts, SlotDependencies.of(sample), now);
        }

        assertThat(incidents).singleElement().satisfies(incident -> {
            assertThat(incident.latest().sequence()).isEqualTo(3);
            assertThat(incident.latest().text())
                    .contains("RecordTooLargeException")
                    .doesNotContain("password");
        });
    }

    private static Forecast slotLostIn(double seconds) {
        return new Forecast(OptionalDouble.of(seconds), OptionalDouble.empty());
    }

    private static Forecast diskFullIn(double seconds) {
        return new Forecast(OptionalDouble.empty(), OptionalDouble.of(seconds));
    }

    private String text(AlertRule rule, SampleBuilder state, Forecast forecast) {
        HealthSample sample = TestSamples.of(state, forecast);
        Map<String, String> labels = new LinkedHashMap<>();
        rule.condition()
                .of()
                .labels()
                .forEach(name -> labels.put(
                        name, Map.of("database", "shop", "cluster", "main").getOrDefault(name, "outbox")));
        Diagnosis detail =
                details.of(sample, TestSamples.measure(sample), Map.of()).of(rule, labels, false);
        Alert alert = new Alert(rule, labels, detail, "", NOW, Optional.empty());
        return Incidents.after(List.of(), List.of(alert), SlotDependencies.of(sample), NOW)
                .get(0)
                .latest()
                .text();
    }
}
