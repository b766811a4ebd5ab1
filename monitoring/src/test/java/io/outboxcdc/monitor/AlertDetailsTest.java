package io.outboxcdc.monitor;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.metric.Measurement;
import io.outboxcdc.health.metric.Metric;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.state.Forecast;
import io.outboxcdc.health.state.SampleBuilder;
import io.outboxcdc.monitor.alert.AlertEngine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;

import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

/** An alert's details name the component at fault, and its resolution describes the current state. */
class AlertDetailsTest {

    private static final long GB = 1L << 30;
    private static final Map<String, String> SLOT = Map.of("database", "shop", "slot", "outbox");

    @Test
    void deadLettersOfASlotThatIsWellAreCounted() {
        String text = said(healthy(), AlertRule.DEAD_LETTERS, SLOT, false);

        assertThat(text)
                .startsWith("1 row in the last ten minutes; other rows flow.")
                .doesNotContain("OK", "up to date");
    }

    @Test
    void aDeadLetterAlertDoesNotClaimDeliveryWhileTheSlotIsInactive() {
        assertThat(said(healthy().inactive(), AlertRule.DEAD_LETTERS, SLOT, false))
                .startsWith("1 row in the last ten minutes.")
                .containsSubsequence("INACTIVE", "outboxctl deadletters list", "Get the connector running")
                .doesNotContain("flow");
    }

    @Test
    void aSpillAlertQuotesTheFilesThatRaisedIt() {
        HealthSample sample = TestSamples.of(healthy(), Forecast.NONE, OptionalDouble.empty());
        List<Measurement> measurements =
                List.of(new Measurement(Metric.SPILL_ON_DISK_BYTES, List.of("shop", "outbox"), (double) (6 * GB)));

        String text = new AlertDetails(Set.of(), Duration.ofSeconds(60), Map.of(), Map.of())
                .of(sample, measurements, Map.of())
                .of(AlertRule.SPILL_STORM, SLOT, false)
                .text();

        assertThat(text).contains("6.0 GB");
    }

    @Test
    void aFillingDiskIsAttributedToTheTransactionThatRetainsWal() {
        String text = said(
                healthy().retained(3 * GB).writer(7200),
                AlertRule.DISK_FULL_IN_A_DAY,
                Map.of("database", "shop"),
                false);

        assertThat(text)
                .containsSubsequence(
                        "WAL is held by the transaction of pid 4711 (billing)", "the WAL disk will be full in 5 h.")
                .contains("pg_terminate_backend(4711)")
                .doesNotContain("Get the connector running");
    }

    @Test
    void walThatOthersRetainIsNotAttributedToTheConnector() {
        assertThat(said(
                        healthy().inactive().retained(30 * GB).standbyHolds(20 * GB),
                        AlertRule.WAL_HELD_MUCH,
                        Map.of("database", "shop"),
                        false))
                .containsSubsequence("WAL is held by physical slot berlin (20.0 GB, inactive).", "\nStart the standby")
                .doesNotContain("outbox");
    }

    @Test
    void aResolvedAlertShowsTheCurrentStateWithoutAdvice() {
        assertThat(said(healthy(), AlertRule.SLOT_INACTIVE, SLOT, true))
                .isEqualTo("Now: OK, the connector is up to date.\nIt holds 0 bytes of WAL.");
    }

    @Test
    void aResolvedDiskAlertShowsFreeSpaceAndWalHolders() {
        Map<String, String> shop = Map.of("database", "shop");

        assertThat(said(healthy().disk(60 * GB, GB), AlertRule.DISK_FULL_IN_MINUTES, shop, true))
                .startsWith("Now 60.0 GB of the WAL disk are free")
                .endsWith("No WAL is retained any more.");
        assertThat(said(healthy().disk(60 * GB, GB).retained(GB), AlertRule.DISK_FULL_IN_MINUTES, shop, true))
                .endsWith("Most WAL is held by logical slot outbox (1.0 GB).");
    }

    @Test
    void onlyADatabaseThatWasSilentAnswersAgain() {
        Map<String, String> shop = Map.of("database", "shop");

        assertThat(said(healthy(), AlertRule.DATABASE_UNREADABLE, shop, true)).isEqualTo("It is reachable again.");
        assertThat(said(healthy(), AlertRule.ARCHIVER_FAILING, shop, true))
                .isEqualTo("Now: 0 WAL files to archive, and the archiver works.");
    }

    @Test
    void aResolvedAlertNamesTheFaultThatReplacesIt() {
        assertThat(said(
                        healthy().kafkaDown().unconfirmed(GB).standstill(Duration.ofMinutes(5)),
                        AlertRule.SLOT_INACTIVE,
                        SLOT,
                        true))
                .startsWith("Now: STALLED_DOWNSTREAM");
    }

    @ParameterizedTest
    @EnumSource(names = {"SLOT_MISSING", "SLOT_LOST", "OFFSET_GAP", "OFFSET_AHEAD", "PUBLICATION_BROKEN"})
    void aResolvedAlertExplainsHowToFindMissingEvents(AlertRule rule) {
        assertThat(said(healthy(), rule, SLOT, true)).contains("may be missing", "outboxctl verify", "Now: OK");
    }

    @ParameterizedTest
    @EnumSource(names = {"SLOT_MISSING", "SLOT_LOST", "OFFSET_GAP"})
    void aResolvedAlertWarnsOfMissingEventsOnlyUntilTheyAreReplayed(AlertRule rule) {
        assertThat(said(healthy().registered(0).replayPending(), rule, SLOT, true))
                .contains("may be missing");
        assertThat(said(healthy().registered(0), rule, SLOT, true))
                .contains("outboxctl verify")
                .doesNotContain("may be missing");
    }

    @Test
    void aFailedTaskIsNotBlamedOnKafkaWhenOnlyTheMonitorCannotReachIt() {
        Map<String, String> connector = Map.of("cluster", "main", "connector", "outbox");
        SampleBuilder failed =
                healthy().taskFailure("PSQLException: Connection refused.").kafkaDown();

        assertThat(said(failed, AlertRule.TASK_FAILED, connector, false))
                .contains("PSQLException: Connection refused.")
                .doesNotContain("Kafka");
        assertThat(said(failed, AlertRule.KAFKA_UNREADABLE, Map.of("cluster", "main"), false))
                .startsWith("Kafka does not answer")
                .contains("Kafka Connect can reach it", "connect.main.kafka.*")
                .doesNotContain("no event is delivered");
        assertThat(said(failed.offsetUnreadable(), AlertRule.TASK_FAILED, connector, false))
                .containsSubsequence("Kafka does not answer", "Connection refused");
    }

    @Test
    void aTaskThatFailsForAnotherReasonIsReportedAgain() {
        Map<String, String> connector = Map.of("cluster", "main", "connector", "outbox");

        String first = details(healthy().taskFailure("LSN flush timed out for 0/1A2B3C8"))
                .reason(AlertRule.TASK_FAILED, connector);

        assertThat(details(healthy().taskFailure("LSN flush timed out for 0/FFFFFF0"))
                        .reason(AlertRule.TASK_FAILED, connector))
                .isEqualTo(first);
        assertThat(details(healthy().taskFailure("password authentication failed"))
                        .reason(AlertRule.TASK_FAILED, connector))
                .isNotEqualTo(first);
    }

    /** Each unsuccessful restart would otherwise notify again. */
    @Test
    void aRepeatedTaskFailureIsNotNewWhenOnlyObjectNamesDiffer() {
        Map<String, String> connector = Map.of("cluster", "main", "connector", "outbox");

        assertThat(details(healthy().taskFailure("FutureTask@5e8c92f4 of client 0c1d-beef-77a0 was rejected"))
                        .reason(AlertRule.TASK_FAILED, connector))
                .isEqualTo(details(healthy().taskFailure("FutureTask@61e4705b of client 9d2e-41ab-cafe was rejected"))
                        .reason(AlertRule.TASK_FAILED, connector));
    }

    @Test
    void theAlertsOfAFailedTaskNameTheFix() {
        SampleBuilder failed = healthy()
                .inactive()
                .taskTrace("org.postgresql.util.PSQLException: FATAL: password authentication failed for user \"cdc\"");

        assertThat(said(failed, AlertRule.READER_MISSING, SLOT, false)).contains("database.password");
        assertThat(said(failed, AlertRule.TASK_FAILED, Map.of("cluster", "main", "connector", "outbox"), false))
                .contains("database.password");
    }

    private static String said(SampleBuilder sample, AlertRule rule, Map<String, String> labels, boolean over) {
        return details(sample).of(rule, labels, over).text();
    }

    private static AlertEngine.Details details(SampleBuilder sample) {
        HealthSample healthSample = TestSamples.of(sample, Forecast.NONE, OptionalDouble.of(18_000));
        List<Measurement> measurements =
                List.of(new Measurement(Metric.DEAD_LETTERS_RECENTLY, List.of("shop", "outbox"), 1));
        return new AlertDetails(Set.of(), Duration.ofSeconds(60), Map.of(), Map.of())
                .of(healthSample, measurements, Map.of());
    }
}
