package io.outboxcdc.it.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.PrintedAdvice;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.monitor.SlotMonitor;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A publication changes and is corrected while nothing watches. Only rows and records can tell whether events were skipped. */
@Tag("full")
class ChangedPublicationIT extends OperatedPipeline {

    private static final String OWN = "own";
    private static final String SHIPPED = "outbox";
    private static final Duration SAMPLES = Duration.ofSeconds(45);
    private static final Pattern RECOVER = Pattern.compile("outboxctl (slot recover[\\w -]*)");

    @TempDir
    Path folder;

    private final String type = "t" + UUID.randomUUID().toString().substring(0, 8);
    private final List<UUID> written = new ArrayList<>();
    private Function<UUID, String> aggregate = UUID::toString;

    @BeforeAll
    static void deploy() throws Exception {
        outbox.execute("""
                CREATE TABLE own (LIKE outbox INCLUDING DEFAULTS INCLUDING INDEXES);
                GRANT SELECT ON own TO outbox_monitor;
                CREATE PUBLICATION own FOR TABLE own WITH (publish = 'insert')""");
        outbox.execute("SELECT pg_create_logical_replication_slot('own', 'pgoutput')");
        connect().put(SHIPPED, ConnectorVariant.json(ConnectorVariant.shipped("outbox-connector.json")));
        ConnectorVariant.named(OWN).with("recovery.rows.kept", "true").deploy(connect());
        List.of(OWN, SHIPPED).forEach(name -> ConnectCalls.awaitRunning(connect(), name, SOON));
    }

    /** A recovery's verdict covers the whole table, including the duplicates that another test has caused. */
    @BeforeEach
    void emptyTables() throws SQLException {
        outbox.execute("TRUNCATE own, outbox");
        outbox.passDeletions();
    }

    @ParameterizedTest
    @ValueSource(strings = {SHIPPED, OWN})
    void withoutAMonitorStatusFailsUntilItsRemedyHasDeliveredTheSkippedEvents(String name) throws Exception {
        deliver(name);
        stop(name, name);
        skipTwoEvents(name);
        connect().resume(name);
        deliver(name);

        JsonNode status = json(3, "status --connector " + name);

        assertThat(status.path("status").asText()).isEqualTo("failing");
        obey(status.path("cause").asText());
        run(0, "status --connector " + name);
    }

    @ParameterizedTest
    @CsvSource({"outbox, true, 3, not-clean", "own, true, 3, not-clean", "outbox, false, 0, clean"})
    void aRecoveryIsNotCleanIfALaterEventOfTheAggregateHasOvertakenAReplayedOne(
            String name, boolean oneAggregate, int exitCode, String verdict) throws Exception {
        aggregate = oneAggregate ? id -> "42" : UUID::toString;
        deliver(name);
        skipTwoEvents(name);
        deliver(name);

        JsonNode report = json(exitCode, "slot recover --yes --connector " + name);

        assertThat(report.path("verdict").asText()).isEqualTo(verdict);
        assertThat(report.path("lost").asLong()).isZero();
        assertThat(arrived()).containsAll(written);
    }

    @Test
    void theMonitorPagesOnlyForTheChangeThatSkippedEvents() throws Exception {
        deliver(OWN);
        try (SlotMonitor monitor = startMonitor(OWN)) {
            awaitVerdict(monitor, "HEALTHY");

            recreateInOneTransaction(OWN);
            await().atMost(SAMPLES)
                    .pollInterval(Duration.ofMillis(50))
                    .until(() -> verdict(monitor).equals("DEGRADED"));
            awaitVerdict(monitor, "HEALTHY");
            assertThat(TestMonitors.detail(monitor.url()).path("alerts")).isEmpty();

            skipTwoEvents(OWN);
            deliver(OWN);
            awaitVerdict(monitor, "FAILING");
            assertThat(TestMonitors.detail(monitor.url()).path("alerts").findValuesAsText("name"))
                    .contains("OutboxPublicationBroken");

            obey(TestMonitors.detail(monitor.url()).at("/slots/0/next").asText());
            awaitVerdict(monitor, "HEALTHY");
        }
    }

    @Test
    void aHarmlessChangeSuspendsRetentionOnlyUntilTheMonitorOrMaintenanceHasCompared() throws Exception {
        deliver(SHIPPED);
        recreateInOneTransaction(SHIPPED);
        deliver(SHIPPED);

        run(0, "status --connector outbox");
        assertThat(isRetentionSuspended()).isTrue();

        try (SlotMonitor monitor = startMonitor(SHIPPED)) {
            await().atMost(SAMPLES).until(() -> !isRetentionSuspended());
            awaitVerdict(monitor, "HEALTHY");
        }

        recreateInOneTransaction(SHIPPED);
        assertThat(isRetentionSuspended()).isTrue();
        run(0, "maintain --connector outbox");
        assertThat(isRetentionSuspended()).isFalse();
        assertThat(arrived()).containsExactlyInAnyOrderElementsOf(written);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMonitorWithoutSelectNamesTheGrantWithWhichItDecides(boolean skips) throws Exception {
        outbox.execute("REVOKE ALL ON own FROM outbox_monitor");
        deliver(OWN);
        try (SlotMonitor monitor = startMonitor(OWN)) {
            awaitVerdict(monitor, "HEALTHY");
            if (skips) {
                skipTwoEvents(OWN);
            } else {
                recreateInOneTransaction(OWN);
            }
            deliver(OWN);

            String status = await().atMost(SOON)
                    .until(() -> TestMonitors.page(monitor.url(), "api/status"), page -> page.contains("denied"));
            outbox.execute(new PrintedAdvice("", status).first("(GRANT SELECT [^;]+);"));

            awaitVerdict(monitor, skips ? "FAILING" : "HEALTHY");
        } finally {
            outbox.execute("GRANT SELECT ON own TO outbox_monitor");
            obey("outboxctl slot recover --connector own");
        }
    }

    @Test
    void aTableWithoutItsRowsProvesNothing() throws Exception {
        deliver(OWN);
        recreateInOneTransaction(OWN);
        outbox.execute("DELETE FROM own");
        await().atMost(SOON).until(() -> outbox.number("SELECT pg_stat_get_tuples_deleted('own'::regclass)") > 0);

        JsonNode status = json(3, "status --connector own");

        assertThat(status.path("status").asText()).isEqualTo("degraded");
        obey(status.path("cause").asText());
        run(0, "status --connector own");
    }

    /** No sample can see this gap. */
    private void skipTwoEvents(String name) throws SQLException {
        outbox.execute(
                "BEGIN; SET LOCAL outbox.allow_publication_drop = on; ALTER PUBLICATION %1$s DROP TABLE %1$s; %2$s; %3$s; ALTER PUBLICATION %1$s ADD TABLE %1$s; COMMIT"
                        .formatted(name, insert(name), insert(name)));
    }

    private void recreateInOneTransaction(String name) throws SQLException {
        outbox.execute("""
                BEGIN;
                SET LOCAL outbox.allow_publication_drop = on;
                DROP PUBLICATION %1$s;
                CREATE PUBLICATION %1$s FOR TABLE %1$s WITH (publish = 'insert', publish_via_partition_root = true);
                %2$s;
                COMMIT""".formatted(name, insert(name)));
    }

    private void obey(String advice) {
        Matcher command = RECOVER.matcher(advice);
        assertThat(command.find()).as(advice).isTrue();
        // A replay repeats the later events of an aggregate, which the command reports with exit code 3.
        Outboxctl.run(environment(), (command.group(1) + " --yes").split(" ")).expect(0, 3, 4);
        await().atMost(SOON).untilAsserted(() -> assertThat(arrived()).containsAll(written));
    }

    private void deliver(String table) throws SQLException {
        outbox.execute(insert(table));
        topics.await("outbox.event." + type, written.get(written.size() - 1), SOON);
    }

    private String insert(String table) {
        UUID id = UUID.randomUUID();
        written.add(id);
        return "INSERT INTO %s (id, aggregate_type, aggregate_id, payload) VALUES ('%s', '%s', '%s', '{}')"
                .formatted(table, id, type, aggregate.apply(id));
    }

    private List<UUID> arrived() {
        return topics.idsOf("outbox.event." + type);
    }

    private static boolean isRetentionSuspended() throws SQLException {
        return outbox.number("SELECT count(outbox_slots_behind(NULL))") == 1;
    }

    private SlotMonitor startMonitor(String name) throws Exception {
        outbox.execute("ALTER ROLE outbox_monitor LOGIN PASSWORD 'watcher'");
        return TestMonitors.start(
                folder,
                Map.of("PASSWORD", "watcher"),
                List.of(
                        "sample.interval=1s",
                        "databases=shop",
                        "database.shop.jdbc.url="
                                + TestStacks.jdbcUrl(pipeline.stack().postgres()),
                        "database.shop.user=outbox_monitor",
                        "database.shop.password=${env:PASSWORD}",
                        "database.shop.slots=" + name,
                        "database.shop.slot.%1$s.connector=main/%1$s".formatted(name),
                        "database.shop.slot.%1$s.table=public.%1$s".formatted(name),
                        "connect.clusters=main",
                        "connect.main.url=" + pipeline.stack().connectUrl(),
                        "connect.main.kafka.bootstrap.servers="
                                + pipeline.stack().bootstrapServers()));
    }

    private static String verdict(SlotMonitor monitor) throws Exception {
        return TestMonitors.json(monitor.url(), "api/status").path("verdict").asText();
    }

    private static void awaitVerdict(SlotMonitor monitor, String expected) {
        await().atMost(SAMPLES)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(verdict(monitor))
                        .as(TestMonitors.page(monitor.url(), "api/status"))
                        .isEqualTo(expected));
    }
}
