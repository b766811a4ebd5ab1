package io.outboxcdc.it.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.sql.fixture.PublicationGuard;
import io.outboxcdc.monitor.SlotMonitor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Excludes rows from a pipeline, and then runs what the monitor and {@code doctor} print. The monitor has only {@code pg_monitor},
 * so it can record nothing in the database. A stock Debezium connector reads another table throughout.
 */
@Tag("full")
class ExcludedRowsIT extends OperatedPipeline {
    private static final String OWN = "own";
    private static final String SHIPPED = "outbox";
    private static final Duration SAMPLES = Duration.ofSeconds(45);
    private static final Pattern COMMAND =
            Pattern.compile("outboxctl ((?:stop|resume|restart|slot recover)(?: own| outbox)?(?: --connector \\w+)?)");
    private static final Pattern STATEMENT = Pattern.compile("(?:ALTER|CREATE|SELECT|SET LOCAL) [^;]+;");
    private static final String SWAP = """
            BEGIN;
            CREATE TABLE copy (LIKE own INCLUDING ALL);
            INSERT INTO copy TABLE own;
            DROP TABLE own;
            ALTER TABLE copy RENAME TO own;
            COMMIT""";
    private static final Map<String, Map<String, String>> SETTINGS = new HashMap<>();

    @TempDir
    static Path folder;

    private static SlotMonitor monitor;
    private static int purchases;

    private final String type = "t" + UUID.randomUUID().toString().substring(0, 8);
    private final List<UUID> written = new ArrayList<>();

    @BeforeAll
    static void deploy() throws Exception {
        outbox.execute("""
                CREATE ROLE watcher LOGIN PASSWORD 'watcher' IN ROLE pg_monitor;
                CREATE TABLE own (LIKE outbox INCLUDING DEFAULTS INCLUDING INDEXES);
                CREATE PUBLICATION own FOR TABLE own WITH (publish = 'insert');
                CREATE TABLE purchases (id int PRIMARY KEY);
                CREATE PUBLICATION neighbour FOR TABLE purchases""");
        outbox.execute("SELECT pg_create_logical_replication_slot('own', 'pgoutput')");
        outbox.execute("SELECT pg_create_logical_replication_slot('neighbour', 'pgoutput')");
        SETTINGS.put(SHIPPED, ConnectorVariant.shipped("outbox-connector.json"));
        SETTINGS.put(
                OWN,
                ConnectorVariant.settings(ConnectorVariant.named(OWN)
                        .with("recovery.rows.kept", "true")
                        .json()));
        SETTINGS.keySet().forEach(name -> configure(name, Map.of()));
        Map<String, String> stock = new HashMap<>(ConnectorVariant.shipped("outbox-connector.json"));
        stock.keySet().removeIf(key -> !key.matches("(database|topic.creation.default).*|plugin.name|snapshot.mode"));
        stock.putAll(Map.of(
                "connector.class", "io.debezium.connector.postgresql.PostgresConnector",
                "topic.prefix", "neighbour",
                "slot.name", "neighbour",
                "publication.name", "neighbour",
                "table.include.list", "public.purchases"));
        connect().put("neighbour", ConnectorVariant.json(stock));
        List.of(OWN, SHIPPED, "neighbour").forEach(name -> ConnectCalls.awaitRunning(connect(), name, SOON));
        startMonitor();
    }

    @AfterAll
    static void stopMonitor() throws Exception {
        monitor.close();
    }

    /** A recovery's verdict covers the whole table, including the duplicates that another test has caused. */
    @BeforeEach
    void emptyTable() throws SQLException {
        outbox.execute("TRUNCATE own");
    }

    @AfterEach
    void theNeighbourStillDelivers() throws Exception {
        outbox.execute("INSERT INTO purchases VALUES (" + ++purchases + ")");
        await().atMost(SOON)
                .untilAsserted(() ->
                        assertThat(topics.records("neighbour.public.purchases")).hasSize(purchases));
    }

    @Test
    void theStepsAfterASwappedTableDeliverEveryEventInOrder() throws Exception {
        deliver(OWN);
        outbox.execute(SWAP);
        write(OWN);

        obey(OWN, "PUBLICATION_WITHOUT_TABLE");

        assertThat(arrived()).isEqualTo(written);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            own    | PUBLICATION_WITHOUT_INSERTS | ALTER PUBLICATION own SET (publish = 'delete')
            own    | PUBLICATION_ROW_FILTER      | ALTER PUBLICATION own SET TABLE own WHERE (aggregate_type = 'none')
            own    | PUBLICATION_MISSING         | DROP PUBLICATION own
            outbox | PUBLICATION_WITHOUT_TABLE   | ALTER PUBLICATION outbox DROP TABLE outbox
            outbox | PUBLICATION_MISSING         | DROP PUBLICATION outbox
            """)
    void theStepsAfterAChangedPublicationDeliverEveryEventInOrder(String name, String code, String change)
            throws Exception {
        deliver(name);
        outbox.execute(PublicationGuard.anyway(change));
        write(name);

        obey(name, code);

        assertThat(arrived()).isEqualTo(written);
    }

    @Test
    void theStepsAfterATableWasPartitionedDeliverEveryEventInOrder() throws Exception {
        deliver(OWN);
        outbox.execute(
                SWAP.replace(
                                "INCLUDING ALL);",
                                "INCLUDING ALL) PARTITION BY HASH (id); CREATE TABLE part PARTITION OF copy FOR VALUES WITH (MODULUS 1, REMAINDER 0);")
                        .replace(
                                "COMMIT",
                                "ALTER PUBLICATION own ADD TABLE own; ALTER PUBLICATION own SET (publish_via_partition_root = false); COMMIT"));
        write(OWN);

        obey(OWN, "PUBLICATION_NOT_VIA_ROOT");

        assertThat(arrived()).isEqualTo(written);
    }

    @Test
    void rowsThatWereReadWithoutAColumnArriveWholeAfterTheSteps() throws Exception {
        deliver(OWN);
        outbox.execute("ALTER PUBLICATION own SET TABLE own (id, aggregate_type, aggregate_id)");
        write(OWN);
        awaitBroken(OWN);
        await().atMost(SAMPLES)
                .untilAsserted(
                        () -> assertThat(connect().status(OWN).toString()).contains("FAILED"));

        obey(OWN, "PUBLICATION_WITHOUT_COLUMN");

        assertThat(arrived()).isEqualTo(written);
    }

    /** The slot keeps such rows without their payload, even after the publication is corrected. */
    @Test
    void rowsThatTheSlotHoldsWithoutAColumnArriveWhole() throws Exception {
        deliver(OWN);
        stop(OWN, OWN);
        outbox.execute("ALTER PUBLICATION own SET TABLE own (id, aggregate_type, aggregate_id)");
        write(OWN);

        obey(OWN, "PUBLICATION_WITHOUT_COLUMN");

        assertThat(arrived()).isEqualTo(written);
        assertThat(topics.records("outbox.event." + type)).allMatch(record -> record.value() != null);
    }

    @ParameterizedTest
    @CsvSource({"own, table.include.list, public.other, false", "outbox, skipped.operations, c, true"})
    void theStepsAfterAWrongFilterOfTheConnectorDeliverEveryEventInOrder(
            String name, String key, String value, boolean needsDebeziumsClass) throws Exception {
        deliver(name);
        stop(name, name);
        // OutboxConnector refuses to skip inserts.
        configure(name, needsDebeziumsClass ? ConnectorVariant.debeziumsClass(Map.of(key, value)) : Map.of(key, value));
        connect().resume(name);
        write(name);
        String end = outbox.walPosition();
        await().atMost(SOON).until(() -> hasConfirmed(name, end));

        obey(name, key);

        assertThat(arrived()).isEqualTo(written);
    }

    @Test
    void aCorrectionWithoutAReplayIsNeverHealthy() throws Exception {
        deliver(OWN);
        outbox.execute("ALTER PUBLICATION own DROP TABLE own");
        write(OWN);
        awaitBroken(OWN);
        outbox.execute("ALTER PUBLICATION own ADD TABLE own");
        write(OWN);
        topics.await("outbox.event." + type, written.get(written.size() - 1), SOON);

        assertPendingAfterRestart(OWN);
        run(0, "slot recover --connector own --dry-run");
        assertPendingAfterRestart(OWN);
        command("slot recover --connector own --yes").expect(0, 3);

        awaitHealthy();
        List<UUID> replayed = written.subList(1, written.size());
        assertThat(arrived()).containsAll(written).endsWith(replayed.toArray(UUID[]::new));
    }

    @Test
    void acceptingTheLossEndsTheFaultWithoutAReplay() throws Exception {
        deliver(OWN);
        outbox.execute("ALTER PUBLICATION own DROP TABLE own");
        write(OWN);
        awaitBroken(OWN);
        run(0, "stop --connector own");
        outbox.execute("ALTER PUBLICATION own ADD TABLE own");
        assertPendingAfterRestart(OWN);

        command("slot recover --connector own --yes --accept-loss --since " + Instant.now())
                .expect(0, 3);

        awaitHealthy();
        deliver(OWN);
        assertThat(arrived()).containsExactly(written.get(0), written.get(4));
    }

    @Test
    void aFaultThatExcludedNoRowEndsWithTheComparison() throws Exception {
        deliver(OWN);
        outbox.execute("ALTER PUBLICATION own DROP TABLE own");
        awaitBroken(OWN);
        outbox.execute("ALTER PUBLICATION own ADD TABLE own");
        assertPendingAfterRestart(OWN);

        assertThat(json(0, "slot recover --connector own").path("status").asText())
                .isEqualTo("nothing-to-do");

        awaitHealthy();
    }

    @Test
    void aPausedConnectorIsNotResumedPastExcludedRows() throws Exception {
        deliver(OWN);
        run(0, "pause --connector own");
        outbox.execute("ALTER PUBLICATION own DROP TABLE own");
        write(OWN);
        assertThat(run(1, "slot recover --connector own --yes").errors()).contains("publication own");
        outbox.execute("ALTER PUBLICATION own ADD TABLE own");
        write(OWN);

        run(0, "slot recover --connector own --yes");

        assertThat(arrived()).isEqualTo(written);
        awaitHealthy();
    }

    @Test
    void healthyChangesNeedNoReplayAndABacklogIsOnlyResumed() throws Exception {
        deliver(OWN);
        awaitHealthy();
        outbox.execute(SWAP.replace("COMMIT", "ALTER PUBLICATION own ADD TABLE own; COMMIT"));
        deliver(OWN);
        // This monitor cannot compare, because it does not know Kafka.
        assertPendingAfterRestart(OWN);
        assertThat(json(0, "slot recover --connector own").path("status").asText())
                .isEqualTo("nothing-to-do");
        outbox.execute("CREATE TABLE other (id int); ALTER PUBLICATION own ADD TABLE other");
        deliver(OWN);
        awaitHealthy();
        for (String halt : List.of("stop", "pause")) {
            run(0, halt + " --connector own");
            write(OWN);
            String rows = outbox.text("SELECT string_agg(xmin::text, ',' ORDER BY id) FROM own");

            assertThat(json(0, "slot recover --connector own --yes")
                            .path("action")
                            .asText())
                    .isEqualTo("resume");

            assertThat(outbox.text("SELECT string_agg(xmin::text, ',' ORDER BY id) FROM own"))
                    .isEqualTo(rows);
        }
        assertThat(arrived()).isEqualTo(written);
    }

    /** Runs the alert's first command, the finding's statements and its last command, with writes between them. */
    private void obey(String name, String code) throws Exception {
        List<String> ofAlert = commands(awaitBroken(name));
        command(ofAlert.get(0)).expect(0);
        write(name);
        JsonNode findings = json(3, "doctor --connector " + name).path("findings");
        String fix = findings.valueStream()
                .filter(finding -> finding.path("code").asText().equals(code))
                .map(finding -> finding.path("fix").asText())
                .findFirst()
                .orElseThrow(() -> new AssertionError(findings));
        List<String> statements =
                STATEMENT.matcher(fix).results().map(MatchResult::group).toList();
        if (statements.isEmpty()) {
            configure(name, Map.of());
        } else {
            outbox.execute(String.join(" ", statements));
        }
        write(name);
        assertPendingAfterRestart(name);
        assertThat(commands(slot(name).path("next").asText())).allMatch(step -> step.startsWith("slot recover"));
        assertThat(commands(String.join(" ", findings.findValuesAsText("fix"))))
                .doesNotContain("resume", "resume --connector own");
        List<String> steps = commands(fix);
        assertThat(steps.get(steps.size() - 1)).isEqualTo(ofAlert.get(ofAlert.size() - 1));

        command(steps.get(steps.size() - 1) + " --yes").expect(0);

        deliver(name);
        awaitHealthy();
        assertThat(command("doctor --connector " + name).text()).doesNotContain("[" + code + "]");
    }

    private static List<String> commands(String advice) {
        return COMMAND.matcher(advice).results().map(found -> found.group(1)).toList();
    }

    private static CommandResult command(String line) {
        return Outboxctl.run(environment(), line.split(" "));
    }

    private static void configure(String name, Map<String, String> changes) {
        Map<String, String> settings = new HashMap<>(SETTINGS.get(name));
        settings.putAll(changes);
        connect().put(name, ConnectorVariant.json(settings));
    }

    private void write(String table) throws SQLException {
        for (int row = 0; row < 3; row++) {
            insert(table);
        }
    }

    private void deliver(String table) throws SQLException {
        topics.await("outbox.event." + type, insert(table), SOON);
    }

    private UUID insert(String table) throws SQLException {
        UUID id = UUID.randomUUID();
        outbox.execute("INSERT INTO %s (id, aggregate_type, aggregate_id, payload) VALUES ('%s', '%s', 'one', '{}')"
                .formatted(table, id, type));
        written.add(id);
        return id;
    }

    private List<UUID> arrived() {
        return topics.idsOf("outbox.event." + type);
    }

    private static boolean hasConfirmed(String slot, String position) throws SQLException {
        return outbox.number("SELECT count(*) FROM pg_replication_slots WHERE slot_name = '" + slot
                        + "' AND confirmed_flush_lsn >= '" + position + "'")
                == 1;
    }

    private static void startMonitor() throws Exception {
        List<String> settings = new ArrayList<>(List.of(
                "sample.interval=1s",
                "databases=shop",
                "database.shop.jdbc.url=" + TestStacks.jdbcUrl(pipeline.stack().postgres()),
                "database.shop.user=watcher",
                "database.shop.password=${env:PASSWORD}",
                "database.shop.slots=outbox,own",
                "database.shop.slot.outbox.connector=main/outbox",
                "database.shop.slot.own.connector=main/own",
                "database.shop.slot.own.table=public.own",
                "connect.clusters=main",
                "connect.main.url=" + pipeline.stack().connectUrl()));
        monitor = TestMonitors.start(folder, Map.of("PASSWORD", "watcher"), settings);
    }

    private static JsonNode slot(String name) throws Exception {
        return TestMonitors.detail(monitor.url())
                .path("slots")
                .valueStream()
                .filter(slot -> slot.path("slot").asText().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the monitor's advice. */
    private static String awaitBroken(String name) throws Exception {
        await().atMost(SAMPLES)
                .ignoreExceptions()
                .untilAsserted(
                        () -> assertThat(slot(name).path("state").asText()).isEqualTo("PUBLICATION_BROKEN"));
        return slot(name).path("next").asText();
    }

    private static void assertPendingAfterRestart(String name) throws Exception {
        monitor.close();
        startMonitor();
        await().atMost(SAMPLES).ignoreExceptions().untilAsserted(() -> {
            JsonNode status = TestMonitors.json(monitor.url(), "api/status");
            assertThat(status.path("conditions"))
                    .anyMatch(condition -> condition.path("name").asText().equals("OutboxEventsOwed")
                            && condition.at("/labels/slot").asText().equals(name));
            assertThat(status.path("verdict").asText()).isNotEqualTo("HEALTHY");
        });
    }

    private static void awaitHealthy() {
        await().atMost(SAMPLES)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(TestMonitors.page(monitor.url(), "api/status"))
                        .contains("\"verdict\":\"HEALTHY\""));
    }
}
