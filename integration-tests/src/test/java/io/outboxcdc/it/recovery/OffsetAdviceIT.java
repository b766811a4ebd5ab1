package io.outboxcdc.it.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.sql.internal.task.Lsn;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Runs what {@code deploy} and the monitor print about a missing slot or a wrong offset, each time for a new table of the user's. */
@Tag("full")
class OffsetAdviceIT extends OperatedPipeline {
    private static final Pattern STATEMENT = Pattern.compile("(?:CREATE|SELECT) [^;]+;");
    private static final Pattern DELETE_OFFSET = Pattern.compile("outboxctl (stop --connector \\w+ --delete-offset)");

    private final String name = "t" + UUID.randomUUID().toString().substring(0, 8);
    private final List<UUID> written = new ArrayList<>();
    private ConnectorVariant connector = ConnectorVariant.named(name).with("recovery.rows.kept", "true");

    @TempDir
    private Path folder;

    @AfterEach
    void removePipeline() throws SQLException {
        dropSlot(name, name);
        connect().delete(name);
    }

    @Test
    void theStatementsForAFirstPublicationAndSlotStartAPipeline() throws Exception {
        outbox.execute("CREATE TABLE " + name + " (LIKE outbox INCLUDING DEFAULTS INCLUDING INDEXES)");
        String refusal = deploy().expect(1).errors();

        for (String code : List.of("PUBLICATION_MISSING", "SLOT_MISSING")) {
            outbox.execute(first(STATEMENT, line(refusal, code)).group());
        }
        write();
        deploy().expect(0);

        assertDelivered();
    }

    @ParameterizedTest
    @CsvSource({"OFFSET_AHEAD, true", "OFFSET_AHEAD, false", "OFFSET_PASSED, true", "OFFSET_PASSED, false"})
    void theAdviceForAnOffsetThatWasMovedForwardLosesNothing(String code, boolean ourClass) throws Exception {
        connector = ourClass ? connector : connector.withDebeziumsClass();
        startAndStop();
        write();
        moveOffset(code.equals("OFFSET_AHEAD") ? 1L << 40 : 0);
        String advice = line(deploy().expect(1).errors(), code);

        if (ourClass) {
            CommandResult accepted = deploy(
                    first(Pattern.compile("--accept \\w+"), advice).group().split(" "));
            if (accepted.exitCode() != 0) {
                assertThat(accepted.errors()).contains("slot recover");
                run(0, "slot recover --yes --connector " + name);
            }
        } else {
            run(0, first(DELETE_OFFSET, advice).group(1) + " --yes");
            // On this table, only the offset showed that the first row was delivered.
            assertThat(deploy().expect(1).errors()).contains("[ROWS_BEFORE_SLOT]");
            deploy("--accept", "ROWS_BEFORE_SLOT").expect(0);
        }

        assertDelivered();
    }

    @Test
    void deletingTheOffsetOfAnotherSlotStartsAtThisOne() throws Exception {
        startAndStop();
        outbox.execute("SELECT pg_drop_replication_slot('" + name + "')");
        outbox.execute("SELECT pg_create_logical_replication_slot('" + name + "', 'pgoutput')");
        outbox.execute("CREATE TABLE " + name + "_slot (LIKE outbox_slot INCLUDING ALL); INSERT INTO " + name
                + "_slot SELECT slot_name, slot_name, confirmed_flush_lsn FROM pg_replication_slots WHERE slot_name = '"
                + name + "'");
        write();
        moveOffset(0);

        String advice = line(deploy().expect(1).errors(), "OFFSET_OF_ANOTHER_SLOT");
        run(0, first(DELETE_OFFSET, advice).group(1) + " --yes");
        deploy().expect(0);

        assertDelivered();
    }

    @Test
    void theMonitorsAdviceForAnEditedOffsetLosesNothing() throws Exception {
        startAndStop();
        List<String> settings = List.of(
                "sample.interval=500ms",
                "databases=shop",
                "database.shop.jdbc.url=" + TestStacks.jdbcUrl(pipeline.stack().postgres()),
                "database.shop.password=${env:PASSWORD}",
                "database.shop.slots=" + name,
                "database.shop.slot." + name + ".table=public." + name,
                "database.shop.slot." + name + ".connector=main/" + name,
                "connect.clusters=main",
                "connect.main.url=" + pipeline.stack().connectUrl());
        outbox.execute("ALTER ROLE outbox_monitor PASSWORD 'watcher'");
        try (SlotMonitor monitor = TestMonitors.start(folder, Map.of("PASSWORD", "watcher"), settings)) {
            awaitState(monitor, "INACTIVE");
            write();
            moveOffset(0);
            String advice = awaitState(monitor, "OFFSET_AHEAD");

            run(0, first(DELETE_OFFSET, advice).group(1) + " --yes");
            // On this table, only the offset showed that the first row was delivered.
            String refusal = run(
                            1,
                            first(Pattern.compile("outboxctl (resume --connector \\w+)"), advice)
                                    .group(1))
                    .errors();
            run(
                    0,
                    first(Pattern.compile("outboxctl (slot recover --connector \\w+)"), refusal)
                                    .group(1) + " --yes");

            assertDelivered();
            awaitState(monitor, "OK");
        }
    }

    @Test
    void theRecoveryForAnOffsetOfAnotherServerLosesNothing() throws Exception {
        startAndStop();
        write();
        JsonNode offsets = JSON.readTree(ConnectCalls.offsets(connect(), name).orElseThrow());
        String system = outbox.text("SELECT system_identifier FROM pg_control_system()");
        ConnectCalls.setOffsets(
                connect(), name, "{\"offsets\": " + offsets.toString().replace(system, "7000") + "}");
        connect().resume(name);
        await().atMost(SOON)
                .untilAsserted(
                        () -> assertThat(connect().status(name).toString()).contains("OFFSET_OF_ANOTHER_SERVER"));

        run(0, "slot recover --yes --connector " + name);

        assertDelivered();
    }

    @Test
    void aBacklogOfDebeziumsClassIsOnlyResumed() throws Exception {
        connector = connector.withDebeziumsClass();
        startAndStop();
        write();

        assertThat(json(0, "slot recover --yes --connector " + name)
                        .path("action")
                        .asText())
                .isEqualTo("resume");

        assertDelivered();
    }

    private void startAndStop() throws Exception {
        connector.createTable(outbox, "jsonb");
        deploy().expect(0);
        topics.await("outbox.event." + name, insert(), SOON);
        String end = outbox.walPosition();
        await().atMost(SOON)
                .until(() -> outbox.number("SELECT count(*) FROM pg_replication_slots WHERE slot_name = '" + name
                                + "' AND confirmed_flush_lsn >= '" + end + "'")
                        == 1);
        stop(name, name);
    }

    /** Moves the offset to this many bytes after the end of the WAL, and its time far back, as after a restore. */
    private void moveOffset(long bytes) throws Exception {
        long position = Lsn.parse(outbox.walPosition()).position() + bytes;
        outbox.execute("CREATE TEMPORARY TABLE later ()");
        JsonNode offsets = JSON.readTree(ConnectCalls.offsets(connect(), name).orElseThrow());
        ObjectNode offset = (ObjectNode) offsets.path(0).path("offset");
        List.of("lsn", "lsn_proc", "lsn_commit").forEach(key -> offset.put(key, position));
        offset.put("ts_usec", 0);
        ConnectCalls.setOffsets(connect(), name, "{\"offsets\": " + offsets + "}");
    }

    private CommandResult deploy(String... options) throws Exception {
        Path file = Files.writeString(folder.resolve("connector.json"), connector.json());
        List<String> arguments = new ArrayList<>(List.of("deploy", file.toString(), "--connector", name));
        arguments.addAll(List.of(options));
        return Outboxctl.run(environment(), arguments.toArray(String[]::new));
    }

    private static String line(String output, String code) {
        return first(Pattern.compile("\\[" + code + "].*"), output).group();
    }

    private static MatchResult first(Pattern pattern, String text) {
        Matcher matcher = pattern.matcher(text);
        assertThat(matcher.find()).as("%s in %s", pattern, text).isTrue();
        return matcher;
    }

    /** Returns the monitor's advice. */
    private static String awaitState(SlotMonitor monitor, String state) throws Exception {
        await().atMost(SOON)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(TestMonitors.detail(monitor.url())
                                .at("/slots/0/state")
                                .asText())
                        .isEqualTo(state));
        return TestMonitors.detail(monitor.url()).at("/slots/0/next").asText();
    }

    private void write() throws SQLException {
        for (int row = 0; row < 3; row++) {
            insert();
        }
    }

    private UUID insert() throws SQLException {
        UUID id = UUID.randomUUID();
        outbox.execute(
                "INSERT INTO %1$s (id, aggregate_type, aggregate_id, payload) VALUES ('%2$s', '%1$s', 'one', '{}')"
                        .formatted(name, id));
        written.add(id);
        return id;
    }

    private void assertDelivered() throws SQLException {
        topics.await("outbox.event." + name, insert(), SOON);
        assertThat(topics.idsOf("outbox.event." + name)).isEqualTo(written);
    }
}
