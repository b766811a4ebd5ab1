package io.outboxcdc.it.sql.retention;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.it.fixture.PrintedAdvice;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.PublicationGuard;
import io.outboxcdc.it.sql.fixture.Upkeep;
import io.outboxcdc.monitor.SlotMonitor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The maintenance that the monitor schedules, and its alerts before missing partitions block writers. */
@Tag("full")
class ScheduledUpkeepIT extends EachPostgresVersion {

    @TempDir
    private Path folder;

    private final HttpClient client = HttpClient.newHttpClient();

    @SuppressWarnings("NullAway.Init") // before each test
    private Upkeep upkeep;

    @BeforeEach
    void createOutbox() throws SQLException {
        upkeep = Upkeep.of(database, "day");
        database.run("GRANT inbox_owner TO " + Upkeep.ROLE);
    }

    @Test
    @Tag("smoke")
    void itMakesAndDropsPartitionsAndForgetsClaims() throws Exception {
        String old = upkeep.pastPartition(30);
        database.run(
                "UPDATE outbox_upkeep SET make_ahead = '20 days'",
                "INSERT INTO inbox (consumer, message_id, claimed_at) VALUES"
                        + " ('billing.v1', 'old', now() - interval '3 days'), ('billing.v1', 'new', now()),"
                        + " ('mail', 'old', now() - interval '3 days')");

        try (SlotMonitor monitor = start(
                "database.test.upkeep.user=" + Upkeep.ROLE,
                "database.test.upkeep.interval=200ms",
                "database.test.upkeep.inbox.consumers=billing.v1",
                "database.test.upkeep.inbox.window=2d")) {
            await().atMost(SOON)
                    .until(() -> database.one("SELECT count(*) FROM inbox").equals("2"));
            upkeep.confirmAll();
            await().atMost(SOON).until(() -> !upkeep.exists(old));

            assertThat(database.one(
                            "SELECT string_agg(consumer || ' ' || message_id, ', ' ORDER BY consumer) FROM inbox"))
                    .isEqualTo("billing.v1 new, mail old");
            assertThat(database.one("SELECT max(range_to) > now() + interval '20 days' FROM outbox_partition"))
                    .isEqualTo("t");
            await().atMost(SOON)
                    .until(() -> metric(monitor, "upkeep_rounds_total\\{database=\"test\",outcome=\"done\"}") > 1);
            assertThat(metric(monitor, "upkeep_failing\\{database=\"test\"}")).isZero();
        }
    }

    @Test
    void withoutALoginForItNothingIsDone() throws Exception {
        database.run("UPDATE outbox_upkeep SET make_ahead = '20 days'");

        try (SlotMonitor monitor = start()) {
            await().atMost(SOON).until(() -> metric(monitor, "samples_total") > 3);

            assertThat(metrics(monitor)).doesNotContain("outbox_slot_upkeep_failing{");
            assertThat(database.one("SELECT count(*) FROM outbox_partition")).isEqualTo("9");
        }
    }

    @Test
    void aRoundThatFailsIsCountedAndAlertedAndTheNextOnesContinue() throws Exception {
        database.run("REVOKE outbox_owner FROM " + Upkeep.ROLE);

        try (SlotMonitor monitor = start(
                "database.test.upkeep.user=" + Upkeep.ROLE,
                "database.test.upkeep.interval=200ms",
                "alert.OutboxUpkeepFailing.for=1s",
                "alert.resolve.after=1s")) {
            await().atMost(SOON).until(() -> alerts(monitor).contains("OutboxUpkeepFailing"));
            assertThat(alerts(monitor)).contains("The last maintenance run failed: ERROR: permission denied");
            assertThat(metric(monitor, "upkeep_rounds_total\\{database=\"test\",outcome=\"failed\"}"))
                    .isPositive();

            database.run("GRANT outbox_owner TO " + Upkeep.ROLE);
            await().atMost(SOON).until(() -> metric(monitor, "upkeep_failing\\{database=\"test\"}") == 0);
            await().atMost(SOON).until(() -> !alerts(monitor).contains("OutboxUpkeepFailing"));
        }
    }

    @Test
    void rowsThatWaitForAMissingAuditAreAlertedWhileOtherMaintenanceContinues() throws Exception {
        String old = upkeep.pastPartition(30);
        database.run(
                Upkeep.WITH_AUDIT,
                "INSERT INTO inbox (consumer, message_id, claimed_at) VALUES ('mail', 'old', now() - interval '1 year')");

        try (SlotMonitor monitor = start(
                "database.test.upkeep.user=" + Upkeep.ROLE,
                "database.test.upkeep.interval=200ms",
                "database.test.upkeep.inbox.consumers=mail",
                "alert.OutboxUpkeepFailing.for=0s")) {
            await().atMost(SOON).until(() -> alerts(monitor).contains("OutboxUpkeepFailing"));
            assertThat(upkeep.isAttached(old)).isTrue();
            assertThat(database.query("SELECT 1 FROM inbox")).isEmpty();

            database.run(new PrintedAdvice("", alerts(monitor)).first("(UPDATE [^;]+);"));
            await().atMost(SOON).until(() -> metric(monitor, "upkeep_failing\\{database=\"test\"}") == 0);
        }
    }

    @Test
    void missingFuturePartitionsAreReportedBeforeTheLastOneEnds() throws Exception {
        try (SlotMonitor monitor =
                start("alert.OutboxPartitionsShort.for=0s", "alert.OutboxPartitionsEndSoon.for=0s")) {
            await().atMost(SOON).until(() -> metric(monitor, "samples_total") > 1);
            assertThat(ahead(monitor)).as("upkeep has run").isGreaterThanOrEqualTo(1);
            assertThat(alerts(monitor)).doesNotContain("OutboxPartitions");
        }
        dropPartitionsFromDayOn(4);
        try (SlotMonitor monitor =
                start("alert.OutboxPartitionsShort.for=0s", "alert.OutboxPartitionsEndSoon.for=0s")) {
            await().atMost(SOON).until(() -> alerts(monitor).contains("OutboxPartitionsShort"));
            assertThat(ahead(monitor)).isBetween(0.4, 0.6);
            assertThat(alerts(monitor))
                    .contains("The outbox has partitions for the next 3 days")
                    .doesNotContain("EndSoon");
        }
        dropPartitionsFromDayOn(0);
        try (SlotMonitor monitor =
                start("alert.OutboxPartitionsShort.for=0s", "alert.OutboxPartitionsEndSoon.for=0s")) {
            await().atMost(SOON).until(() -> alerts(monitor).contains("OutboxPartitionsEndSoon"));
            assertThat(ahead(monitor)).isZero();
        }
    }

    @Test
    void aGapBetweenPartitionsCountsAsTheirEndAndADefaultPartitionHasNone() throws Exception {
        database.run("DO $$ BEGIN EXECUTE 'DROP TABLE ' || (SELECT partition_name FROM outbox_partition"
                + " WHERE range_from > now() ORDER BY range_from LIMIT 1); END $$");
        try (SlotMonitor monitor = start()) {
            await().atMost(SOON).until(() -> metric(monitor, "samples_total") > 1);
            assertThat(ahead(monitor)).isLessThan(0.15);
        }
        database.run("CREATE TABLE rest PARTITION OF outbox DEFAULT");
        try (SlotMonitor monitor = start()) {
            await().atMost(SOON).until(() -> metric(monitor, "samples_total") > 1);
            assertThat(ahead(monitor)).isInfinite();
        }
    }

    /** Upkeep has never looked before, so that it cannot know by itself. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            SELECT pg_drop_replication_slot('outbox')   | OutboxSlotMissing       | SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')
            ALTER PUBLICATION outbox DROP TABLE outbox  | OutboxPublicationBroken | ALTER PUBLICATION outbox ADD TABLE outbox
            ALTER PUBLICATION outbox SET (publish = '') | OutboxPublicationBroken | ALTER PUBLICATION outbox SET (publish = 'insert')
            """)
    void skippedEventsAreKeptAndReportedUntilTheGapIsResolved(String fault, String alert, String repair)
            throws Exception {
        String old = upkeep.pastPartition(30);
        try (SlotMonitor monitor = start("alert.OutboxEventsOwed.for=0s")) {
            await().atMost(SOON).until(() -> metric(monitor, "database_up\\{database=\"test\"}") == 1);
            assertThat(alerts(monitor)).doesNotContain("OutboxEventsOwed");

            database.run(PublicationGuard.anyway(fault), Upkeep.insertFrom(30));
            await().atMost(SOON).until(() -> alerts(monitor).contains(alert));
            database.run(repair);

            await().atMost(SOON).until(() -> alerts(monitor).contains("OutboxEventsOwed"));
        }
        removeWhatMayGo();
        assertThat(upkeep.exists(old)).isTrue();

        database.run("UPDATE outbox_slot SET owes_events = false, compared_xid = DEFAULT");
        removeWhatMayGo();
        assertThat(upkeep.exists(old)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"action.keep=off", "database.test.slot.outbox.publication=misspelt"})
    void aMonitorWithoutPrivilegesOrWithTheWrongNameRecordsNothing(String setting) throws Exception {
        database.run(PublicationGuard.anyway("ALTER PUBLICATION outbox DROP TABLE outbox"));
        try (SlotMonitor monitor = start(setting)) {
            await().atMost(SOON).until(() -> alerts(monitor).contains("OutboxPublicationBroken"));
        }

        assertThat(database.one("SELECT owes_events FROM outbox_slot")).isEqualTo("f");
    }

    @Test
    void aNoteOfAFormerRegistrationOrOfAMoveThatOutboxctlHasCountedIsLeftOut() throws SQLException {
        String note = "SELECT outbox_keep_events(slot_name, registered_lsn - %d, '%s') FROM outbox_slot";
        database.run(
                "INSERT INTO outbox_slot_log (action, slot_name, to_lsn, lost) VALUES ('advance', 'outbox', 'F/1', 'no event')");

        assertThat(database.queryAs("outbox_monitor", note.formatted(1, "F/2"))).containsExactly("f");
        assertThat(database.queryAs("outbox_monitor", note.formatted(0, "F/1"))).containsExactly("f");
        assertThat(database.queryAs("outbox_monitor", note.formatted(0, "F/2"))).containsExactly("t");
    }

    private void removeWhatMayGo() throws Exception {
        upkeep.round();
        upkeep.confirmAll();
        upkeep.round();
    }

    private void dropPartitionsFromDayOn(int day) throws SQLException {
        database.run("DO $$ DECLARE p record; BEGIN FOR p IN SELECT partition_name AS name FROM outbox_partition"
                + " WHERE dropped_at IS NULL AND to_regclass('public.' || partition_name) IS NOT NULL"
                + " AND range_to > date_trunc('day', now(), 'UTC') + interval '" + day + " days'"
                + " LOOP EXECUTE 'DROP TABLE ' || p.name; END LOOP; END $$");
    }

    private SlotMonitor start(String... more) throws Exception {
        List<String> lines = new ArrayList<>(List.of(
                "sample.interval=200ms",
                "databases=test",
                "database.test.jdbc.url=" + database.url("outbox_monitor").replaceFirst("\\?.*", ""),
                "database.test.slots=outbox"));
        lines.addAll(List.of(more));
        return TestMonitors.start(folder, Map.of(), lines);
    }

    private double ahead(SlotMonitor monitor) throws Exception {
        return metric(monitor, "outbox_partitions_ahead_ratio\\{database=\"test\",slot=\"outbox\"}");
    }

    private String metrics(SlotMonitor monitor) throws Exception {
        return text(monitor, "metrics");
    }

    private String alerts(SlotMonitor monitor) throws Exception {
        return new ObjectMapper()
                .readTree(text(monitor, "api/detail"))
                .required("alerts")
                .toString();
    }

    /** The value of a series; -1 while it is not there. */
    private double metric(SlotMonitor monitor, String series) throws Exception {
        Matcher line =
                Pattern.compile("(?m)^outbox_slot_" + series + " (\\S+)$").matcher(metrics(monitor));
        return line.find() ? Double.parseDouble(line.group(1).replace("Inf", "Infinity")) : -1;
    }

    private String text(SlotMonitor monitor, String path) throws Exception {
        return client.send(
                        HttpRequest.newBuilder(URI.create(monitor.url() + path)).build(), BodyHandlers.ofString())
                .body();
    }
}
