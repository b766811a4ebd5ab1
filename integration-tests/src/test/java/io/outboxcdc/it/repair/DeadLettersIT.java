package io.outboxcdc.it.repair;

import io.outboxcdc.it.commands.OwnTableCommandsIT;
import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.it.fixture.VerifyRun;
import io.outboxcdc.it.fixture.WatchedPipeline;
import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.pipeline.deadletter.DeadLetterReader;
import io.outboxcdc.pipeline.kafka.TopicScanner;
import io.outboxcdc.sql.TableName;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The dead-letter commands on a running pipeline. Each test leaves all letters resolved. */
@Tag("full")
class DeadLettersIT extends OperatedPipeline {

    private static final String BAD = "'not a topic'";
    private static final String REDRIVE = "deadletters redrive --yes ";
    private static final String INSERT = "INSERT INTO outbox (aggregate_type, aggregate_id, payload) ";

    private static TopicScanner kafka;
    private static DeadLetterReader reader;

    @BeforeAll
    static void deploy() throws SQLException {
        outbox.dropAllChecks();
        deployWithDeadLetters();
        kafka = new TopicScanner(Map.of("bootstrap.servers", pipeline.stack().bootstrapServers()));
        reader = new DeadLetterReader(kafka);
    }

    @AfterAll
    static void closeKafka() {
        kafka.close();
    }

    @AfterEach
    void discardTheRest() throws Exception {
        run(0, "deadletters discard --all --yes");
        assertThat(unresolved()).isEmpty();
    }

    @Test
    @Tag("smoke")
    void lettersAreRedrivenOnceOrDiscardedAndVerifyIsClean() throws Exception {
        UUID good = insert("'order'", "a");
        UUID unwanted = insert("'order'", " ");
        UUID first = insert(BAD, "a");
        UUID second = insert(BAD, "a");
        awaitUnresolved(3);
        String redrive = REDRIVE + asOwner() + "--reason=topic-illegal --set aggregate_type=order";

        assertThat(json(3, "deadletters list --limit=2").findValuesAsText("id"))
                .containsExactly(unwanted.toString(), first.toString());
        assertThat(run(3, "deadletters list").output()).containsPattern("^POSITION +TIME +STATE +REASON +ID");
        assertThat(run(0, "deadletters show " + first).output())
                .contains("TOPIC_ILLEGAL")
                .doesNotContain("secret");
        assertThat(run(0, "deadletters show --payload " + first).output()).contains("secret");
        assertThat(blocked("--all")).isEqualTo("STILL_INVALID:3");
        assertThat(blocked(second + " --set aggregate_type=order")).isEqualTo("HELD_BACK:1");
        for (String invalid : List.of("colour=red", "payload={", "id=" + good)) {
            run(2, redrive + " --set " + invalid);
        }
        run(2, "deadletters discard --all");
        run(0, redrive + " --dry-run");
        assertThat(json(0, redrive).path("redriven").asInt()).isEqualTo(2);
        assertThat(json(0, redrive).path("status").asText()).isEqualTo("nothing-to-do");
        assertThat(unresolved()).isEqualTo(Map.of("KEY_MISSING", 1L));
        run(3, "verify --aggregate-type=order");
        run(0, "deadletters discard --yes " + unwanted);

        run(0, "verify --aggregate-type=order");
        assertThat(topics.idsOf("outbox.event.order")).containsExactly(good, first, second);
        assertThat(json(3, "find " + unwanted).path("status").asText()).isEqualTo("discarded");
        assertThat(
                        outbox.text(
                                "SELECT tableowner || has_table_privilege('outbox_monitor', tablename, 'SELECT') FROM pg_tables WHERE tablename = 'outbox_dead_letter'"))
                .isEqualTo("outbox_ownertrue");
    }

    @Test
    void laterEventsRequireOutOfOrderEvenAfterTheRowsAreDeleted() throws Exception {
        UUID late = insert(BAD, "b");
        UUID later = insert("'cart'", "b");
        topics.await("outbox.event.cart", later, SOON);
        awaitUnresolved(1);
        String options = "--all --set aggregate_type=cart";

        assertThat(blocked(options)).isEqualTo("OUT_OF_ORDER:1");
        outbox.execute("DELETE FROM outbox WHERE aggregate_id = 'b'");
        assertThat(blocked(options)).isEqualTo("ROW_MISSING:1");
        assertThat(blocked(options + " --rebuild")).isEqualTo("OUT_OF_ORDER:1");
        run(0, REDRIVE + options + " --rebuild --out-of-order");

        assertThat(topics.await("outbox.event.cart", late, SOON).value())
                .asString(UTF_8)
                .isEqualTo("{\"secret\": 1.50}");
    }

    @Test
    void aLetterThatWasReinsertedByHandIsOnlyMarked() throws Exception {
        UUID id = insert(BAD, "c");
        outbox.execute(
                "WITH old AS (DELETE FROM outbox WHERE aggregate_id = 'c' RETURNING *) INSERT INTO outbox SELECT id, 'manual', aggregate_id, event_type, payload FROM old");
        topics.await("outbox.event.manual", id, SOON);
        awaitUnresolved(1);

        assertThat(json(0, REDRIVE + asOwner() + "--all")
                        .path("already_delivered")
                        .asInt())
                .isEqualTo(1);

        assertThat(unresolved()).isEmpty();
        run(0, "verify --aggregate-type=manual");
    }

    @Test
    void aRejectedRowHoldsBackOnlyItsAggregateAndASecondRejectionKeepsItsPlace() throws Exception {
        UUID first = insert(BAD, "d");
        UUID second = insert(BAD, "d");
        UUID other = insert(BAD, "e");
        awaitUnresolved(3);
        outbox.execute("ALTER TABLE outbox ADD CONSTRAINT newer CHECK (id <> '" + first + "') NOT VALID");

        assertThat(blocked("--all --set aggregate_type=bill")).isEqualTo("HELD_BACK:1,ROW_REJECTED:1");
        outbox.execute("ALTER TABLE outbox DROP CONSTRAINT newer");
        run(3, REDRIVE + first + " --set aggregate_type=bill --set headers=[]");
        awaitUnresolved(2);
        run(0, REDRIVE + "--all --set aggregate_type=bill --set-null headers");

        run(0, "verify --aggregate-type=bill");
        assertThat(topics.idsOf("outbox.event.bill")).hasSize(3).contains(other).containsSubsequence(first, second);
    }

    @Test
    void ownTableWithItsOwnTypesIsRebuiltAndARowWithoutAnIdGetsOne() throws Exception {
        outbox.execute(
                "CREATE TABLE \"Events\" (\"Id\" bigint, kind text, \"Key\" text, body bytea, at timestamp DEFAULT '2026-01-02 03:04:05.678901', day date DEFAULT '2026-01-02')");
        outbox.execute("CREATE PUBLICATION own FOR TABLE \"Events\" WITH (publish = 'insert')");
        outbox.execute("SELECT pg_create_logical_replication_slot('own', 'pgoutput')");
        String field = "transforms.outbox.table.field.event.";
        OwnTableCommandsIT.start(
                "own",
                "public.Events",
                Map.of(
                        field + "id",
                        "Id",
                        field + "key",
                        "Key",
                        field + "payload",
                        "body",
                        "transforms.outbox.on.invalid.event",
                        "dead-letter",
                        "transforms.outbox.route.by.field",
                        "kind"));
        outbox.execute(
                "INSERT INTO \"Events\" VALUES (1, 'a b', 'it''s', '\\x00ff'), (NULL, 'own', 'k', '\\x01'); DELETE FROM \"Events\" WHERE \"Id\" = 1");
        run(3, "verify --connector=own");
        assertThat(unresolved())
                .as("letters of another table in the shared topic")
                .isEmpty();

        run(0, REDRIVE + "--connector=own 1 --rebuild --set kind=own");
        run(0, REDRIVE + "--connector=own --reason=ID_MISSING --set Id=2");

        run(0, "verify --connector=own --aggregate-type=own");
        assertThat(topics.records("outbox.event.own"))
                .extracting(record ->
                        Topics.header(record, "id") + ":" + HexFormat.of().formatHex(record.value()))
                .containsExactlyInAnyOrder("1:00ff", "2:01");
        assertThat(outbox.text("SELECT count(*) || ' ' || count(DISTINCT (at, day)) FROM \"Events\""))
                .isEqualTo("2 1");
        stop("own", "own");
    }

    @Test
    void theMonitorCountsLettersUntilTheyAreResolved(@TempDir Path folder) throws Exception {
        outbox.execute("ALTER ROLE outbox_monitor PASSWORD '" + VerifyRun.PASSWORD + "'");
        insert(BAD, "f");
        insert("'unkeyed'", " ");
        Path file = Files.write(
                folder.resolve("monitor.properties"),
                List.of(
                        "sample.interval=500ms",
                        "http.port=0",
                        "state.file=" + folder.resolve("state"),
                        "databases=shop",
                        "database.shop.jdbc.url="
                                + TestStacks.jdbcUrl(pipeline.stack().postgres()),
                        "database.shop.password=" + VerifyRun.PASSWORD,
                        "database.shop.slots=outbox",
                        "database.shop.slot.outbox.connector=main/outbox",
                        "connect.clusters=main",
                        "connect.main.url=" + pipeline.stack().connectUrl(),
                        "connect.main.kafka.bootstrap.servers="
                                + pipeline.stack().bootstrapServers()));

        try (SlotMonitor monitor = WatchedPipeline.monitor(file)) {
            String total = "dead_letters_unresolved{database=\"shop\",slot=\"outbox\"} ";
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(TestMonitors.page(monitor.url(), "metrics"))
                            .contains(total + 2, "KEY_MISSING"));
            run(0, "deadletters discard --reason=KEY_MISSING --yes");
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(TestMonitors.page(monitor.url(), "metrics"))
                            .contains(total + 1, "TOPIC_ILLEGAL")
                            .doesNotContain("KEY_MISSING"));
        }
    }

    @Test
    void hundredThousandLettersAreRedrivenOnceAndInOrderInASmallHeapDespiteAKill() throws Exception {
        int letters = 100_000;
        outbox.execute(INSERT + "SELECT " + BAD + ", 'bulk-' || n % 100, to_jsonb(n) FROM generate_series(1, " + letters
                + ") AS n");
        awaitUnresolved(letters);
        Map<String, String> smallHeap = new HashMap<>(environment());
        smallHeap.put("_JAVA_OPTIONS", "-Xmx256m");
        String[] redrive = (REDRIVE + "--all --set aggregate_type=bulk").split(" ");

        Outboxctl killed = Outboxctl.spawn(smallHeap, redrive);
        killed.awaitLine(".*Redriven: 40000 of.*", SOON.multipliedBy(2));
        killed.signal("KILL");
        killed.awaitExit(SOON);
        assertThat(unresolved().get("TOPIC_ILLEGAL")).isBetween(1L, 60_000L);
        CommandResult rerun = Outboxctl.spawn(smallHeap, redrive).expect(0, SOON.multipliedBy(2));

        assertThat(rerun.output()).contains("Redriven: 2000 of");
        assertThat(unresolved()).isEmpty();
        run(0, "verify --aggregate-type=bulk");
        assertThat(topics.records("outbox.event.bulk").stream()
                        .map(record -> Integer.valueOf(new String(record.value(), UTF_8)))
                        .collect(Collectors.groupingBy(number -> number % 100)))
                .hasSize(100)
                .allSatisfy((key, numbers) ->
                        assertThat(numbers).hasSize(letters / 100).isSorted().doesNotHaveDuplicates());
    }

    private static UUID insert(String type, String key) throws SQLException {
        return UUID.fromString(
                outbox.text(INSERT + "VALUES (%s, '%s', '{\"secret\": 1.50}') RETURNING id".formatted(type, key)));
    }

    private static String blocked(String options) throws Exception {
        return json(3, REDRIVE + options).path("blocked").toString().replaceAll("[{}\"]", "");
    }

    private static Map<String, Long> unresolved() throws SQLException {
        try (Connection connection = pipeline.stack().postgres().connect()) {
            return reader.unresolved(connection, List.of(TableName.parse("outbox")), List.of("outbox.dead-letter"));
        }
    }

    private static void awaitUnresolved(long letters) {
        await().atMost(SOON)
                .until(
                        () -> unresolved().values().stream()
                                .mapToLong(Long::longValue)
                                .sum(),
                        count -> count == letters);
    }

    private static String asOwner() {
        return "--jdbc-url=" + pipeline.stack().postgres().jdbcUrl() + "&options=-c%20role%3Doutbox_owner ";
    }
}
