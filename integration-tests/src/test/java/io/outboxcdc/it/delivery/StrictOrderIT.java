package io.outboxcdc.it.delivery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.it.commands.InitCommandIT;
import io.outboxcdc.it.fixture.GeneratedSql;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.VerifyRun;
import io.outboxcdc.it.fixture.WatchedPipeline;
import io.outboxcdc.monitor.SlotMonitor;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A pipeline from {@code init --strict-order}, with its own names. Each test uses its own topic, and leaves nothing held. */
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class StrictOrderIT extends OperatedPipeline {

    private static final String NAMED = " --connector=strict";
    private static final String REDRIVE = "deadletters redrive --yes" + NAMED + " ";
    private static final String RECOVER = "slot recover --yes" + NAMED;
    private static final String SLOT = "strict_outbox";

    @TempDir
    static Path folder;

    @BeforeAll
    static void deploy() throws Exception {
        install(1);
        outbox.execute(
                "ALTER ROLE strict_outbox_cdc PASSWORD '" + pipeline.stack().cdcPassword() + "'");
        run(0, "deploy " + folder.resolve("connector.json"));
    }

    @Test
    @Tag("smoke")
    void followersWaitVisiblyUntilTheirLetterIsRedrivenOrDiscarded() throws Exception {
        UUID first = write("order", "a");
        UUID corrected = writeInvalid("order", "a");
        UUID third = write("order", "a");
        UUID discarded = writeInvalid("order", "a");
        UUID fifth = write("order", "a");
        awaitEvents("customer", write("customer", "a"));
        awaitLetter(corrected);

        awaitEvents("order", first);
        JsonNode figures = json(3, "status" + NAMED).path("figures");
        assertThat(figures.path("held_aggregates").asInt()).isEqualTo(1);
        assertThat(figures.path("held_events").asInt()).isEqualTo(3);
        assertThat(json(4, "find " + third + NAMED).path("status").asText()).isEqualTo("held");
        JsonNode verified = json(3, "verify --aggregate-type=order" + NAMED);
        assertThat(verified.findValue("held").asInt()).isEqualTo(3);
        assertThat(verified.findValue("lost").asInt()).isZero();

        run(0, REDRIVE + corrected + " --set-null headers");
        awaitLetter(discarded);
        awaitEvents("order", first, corrected, third);
        run(0, "deadletters discard --yes " + discarded + NAMED);
        awaitEvents("order", first, corrected, third, fifth);
        awaitWaiting(0);
        run(0, "verify --aggregate-type=order" + NAMED);
    }

    @Test
    void aMissingTypeHoldsItsKeyAndAWrongKeyLeavesItsAggregate() throws Exception {
        UUID mistyped = write("", "b");
        UUID misplaced = writeInvalid("cart", "b");
        UUID last = write("cart", "b");
        awaitLetter(mistyped);

        run(0, REDRIVE + mistyped + " --set aggregate_type=cart");
        awaitLetter(misplaced);
        run(0, REDRIVE + misplaced + " --set aggregate_type=wish --set aggregate_id=other --set-null headers");

        awaitEvents("cart", mistyped, last);
        awaitEvents("wish", misplaced);
    }

    @Test
    void holdsSurviveTheLossOfTheSlot() throws Exception {
        UUID letter = writeInvalid("lost", "c");
        UUID held = write("lost", "c");
        awaitLetter(letter);
        awaitWaiting(2);
        dropSlot("strict", SLOT);
        UUID missed = write("lost", "c");

        run(3, RECOVER);
        run(0, REDRIVE + letter + " --set-null headers");

        awaitEvents("lost", letter, held, missed, write("lost", "c"));
    }

    @Test
    void aHoldThatTheDatabaseLostFailsTheTaskUntilItIsRecovered() throws Exception {
        UUID letter = writeInvalid("rewound", "d");
        awaitLetter(letter);
        UUID follower = write("rewound", "d");
        awaitEvents("marker", write("marker", "m"));
        stop("strict", SLOT);
        // As on a promoted standby that lacks the connector's last commit.
        outbox.execute(
                "DELETE FROM outbox_cdc_strict.outbox_held WHERE reason IS NULL; UPDATE outbox_cdc_strict.outbox_hold_reader SET version = version - 1");
        pipeline.stack().connect().resume("strict");
        await().atMost(SOON)
                .until(() ->
                        pipeline.stack().connect().status("strict").toString().contains("OFFSET_GAP:"));

        run(3, RECOVER);
        run(0, REDRIVE + letter + " --set-null headers");

        awaitEvents("rewound", letter, follower, write("rewound", "d"));
    }

    @Test
    void theMonitorCountsHeldEventsAndRetentionKeepsTheirRows() throws Exception {
        UUID letter = writeInvalid("old", "e");
        UUID follower = write("old", "e");
        awaitEvents("old", write("old", "delivered"));
        outbox.execute(
                "UPDATE strict.outbox SET created_at = created_at - interval '8 days' WHERE aggregate_type = 'old'");
        outbox.execute("UPDATE outbox_cdc_strict.outbox_upkeep SET require_audit = false");
        outbox.execute("ALTER ROLE strict_outbox_monitor PASSWORD '" + VerifyRun.PASSWORD + "'");
        Path file = Files.write(
                folder.resolve("watching.properties"),
                List.of(
                        "sample.interval=500ms",
                        "http.port=0",
                        "state.file=" + folder.resolve("state"),
                        "databases=shop",
                        "database.shop.jdbc.url="
                                + TestStacks.jdbcUrl(pipeline.stack().postgres()),
                        "database.shop.user=strict_outbox_monitor",
                        "database.shop.password=" + VerifyRun.PASSWORD,
                        "database.shop.slots=" + SLOT,
                        "database.shop.slot." + SLOT + ".connector=main/strict",
                        "connect.clusters=main",
                        "connect.main.url=" + pipeline.stack().connectUrl()));
        String labels = "{database=\"shop\",slot=\"" + SLOT + "\"} ";

        try (SlotMonitor monitor = WatchedPipeline.monitor(file)) {
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(TestMonitors.page(monitor.url(), "metrics"))
                            .contains("held_aggregates" + labels + 1, "held_events" + labels + 1));
            await().atMost(SOON)
                    .until(() -> !outbox.text("SELECT deleted FROM outbox_cdc_strict.outbox_delete_old()")
                            .equals("0"));
            assertThat(outbox.text(
                            "SELECT string_agg(aggregate_id, ',') FROM strict.outbox WHERE aggregate_type = 'old'"))
                    .isEqualTo("e,e");

            run(0, REDRIVE + letter + " --set-null headers");

            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(TestMonitors.page(monitor.url(), "metrics"))
                            .contains("held_aggregates" + labels + 0));
        }
        topics.await("strict.event.old", follower, SOON);
        assertThat(topics.idsOf("strict.event.old")).hasSize(3).containsSubsequence(letter, follower);
    }

    @Test
    void anOwnTableHoldsAfterARowWithoutAnId() throws Exception {
        run(0, "init " + folder.resolve("own") + " --name=own --table=Events --strict-order");
        InitCommandIT.fitToLocalStack(folder.resolve("own"));
        outbox.execute(
                "CREATE TABLE \"Events\" (id uuid, aggregate_type text, aggregate_id bigint, event_type text, payload bytea, headers json, amount numeric DEFAULT 1.5, tags text[] DEFAULT '{a}')");
        try (Connection connection = pipeline.stack().postgres().connect()) {
            GeneratedSql.scripts(folder.resolve("own"))
                    .only("10_roles.sql", "15_event_rules.sql", "55_holds.sql")
                    .applyTo(connection);
        }
        outbox.execute("ALTER ROLE own_outbox_cdc PASSWORD '" + pipeline.stack().cdcPassword() + "'");
        outbox.execute("GRANT SELECT ON \"Events\" TO own_outbox_cdc");
        outbox.execute("CREATE PUBLICATION own_outbox FOR TABLE \"Events\" WITH (publish = 'insert')");
        outbox.execute("SELECT pg_create_logical_replication_slot('own_outbox', 'pgoutput')");
        UUID given = UUID.randomUUID();
        UUID follower = UUID.randomUUID();
        outbox.execute("INSERT INTO \"Events\" VALUES (NULL, 'a', 7, 'T', '\\x01'), ('" + follower
                + "', 'a', 7, 'T', '\\x00ff')");
        pipeline.stack().connect().put("own", Files.readString(folder.resolve("own/connector.json")));
        await().atMost(SOON).until(() -> !topics.records("own.dead-letter").isEmpty());

        run(0, "deadletters redrive --all --yes --connector=own --set id=" + given);

        assertThat(topics.await("own.event.a", follower, SOON).value()).containsExactly(0, -1);
        assertThat(topics.idsOf("own.event.a")).containsExactly(given, follower);
        pipeline.stack().connect().delete("own");
    }

    @ParameterizedTest
    @CsvSource({
        "connector.class,io.debezium.connector.postgresql.PostgresConnector",
        "transforms.outbox.message.prefix,outbox",
        "heartbeat.interval.ms,0"
    })
    void aConfigurationThatCannotHoldIsRefused(String setting, String value) throws Exception {
        ObjectNode config =
                (ObjectNode) JSON.readTree(folder.resolve("connector.json").toFile());
        Path file = Files.writeString(
                folder.resolve("refused.json"), config.put(setting, value).toString());

        assertThat(run(1, "deploy --dry-run " + file).everything()).contains("HOLD_UNSUPPORTED");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void newShardsTakeOverTheHolds() throws Exception {
        Map<String, List<UUID>> events = new HashMap<>();
        for (String key : List.of("s1", "s2", "s3", "s4", "s5", "s6")) {
            events.put(key, new ArrayList<>(List.of(writeInvalid(key, key), write(key, key))));
        }
        awaitWaiting(12);
        install(2);
        outbox.execute(GeneratedSql.migration(folder, "reshard_1_switch"));
        for (String key : events.keySet()) {
            events.get(key).add(write(key, key));
        }
        for (String shard : List.of("1-of-2", "2-of-2")) {
            pipeline.stack()
                    .connect()
                    .put("strict-" + shard, Files.readString(folder.resolve("connector-" + shard + ".json")));
        }
        awaitWaiting(18);
        assertThat(outbox.text("SELECT string_agg(DISTINCT slot_name, ',') FROM outbox_cdc_strict.outbox_waiting"))
                .isEqualTo(SLOT + "_1_of_2," + SLOT + "_2_of_2");

        run(0, REDRIVE + "--all --set-null headers");

        events.forEach((key, ids) -> awaitEvents(key, ids.toArray(UUID[]::new)));
    }

    private static void install(int shards) throws Exception {
        run(0, "init " + folder + " --name=strict --schema=strict --strict-order --force --shards=" + shards);
        InitCommandIT.fitToLocalStack(folder);
        try (Connection connection = pipeline.stack().postgres().connect()) {
            GeneratedSql.scripts(folder).with("outbox.reshard", "on").applyTo(connection);
        }
        outbox.execute("ALTER TABLE strict.outbox DROP CONSTRAINT outbox_event_legal");
    }

    private static UUID write(String type, String key) throws SQLException {
        return insert(type, key, "{}");
    }

    private static UUID writeInvalid(String type, String key) throws SQLException {
        return insert(type, key, "[]");
    }

    private static UUID insert(String type, String key, String headers) throws SQLException {
        return UUID.fromString(outbox.text(
                "INSERT INTO strict.outbox (aggregate_type, aggregate_id, payload, headers) VALUES ('%s', '%s', '{}', '%s') RETURNING id"
                        .formatted(type, key, headers)));
    }

    private static void awaitLetter(UUID id) {
        topics.await("strict.dead-letter", id, SOON);
    }

    private static void awaitWaiting(int events) {
        await().atMost(SOON)
                .until(() -> outbox.text("SELECT count(*) FROM outbox_cdc_strict.outbox_waiting")
                        .equals(String.valueOf(events)));
    }

    private static void awaitEvents(String type, UUID... ids) {
        topics.await("strict.event." + type, ids[ids.length - 1], SOON);
        assertThat(topics.idsOf("strict.event." + type)).containsExactly(ids);
    }
}
