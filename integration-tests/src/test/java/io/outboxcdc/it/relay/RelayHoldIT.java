package io.outboxcdc.it.relay;

import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RelayProcess;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.stack.PostgresAddress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Strict order in the relay, counted from Kafka. Retention is zero, so a row that is not kept disappears at once. */
@SuppressWarnings("NullAway.Init") // before all tests
class RelayHoldIT extends OnRelayStack {

    private static final Duration SOON = Duration.ofSeconds(90);
    private static final String LETTERS = "outbox.dead-letter";

    /** What {@code deadletters redrive} does to the rows of all letters, with corrections. */
    private static final String REDRIVE = """
            WITH old AS (DELETE FROM outbox WHERE id::text IN (SELECT event_id FROM outbox_waiting WHERE reason IS NOT NULL) AND %s RETURNING *),
            resolved AS (DELETE FROM outbox_kept_row WHERE event_id IN (SELECT id::text FROM old))
            INSERT INTO outbox (id, aggregate_type, aggregate_id, payload) SELECT id, aggregate_type, aggregate_id, payload FROM old""";

    @BeforeAll
    static void start() throws Exception {
        outbox.execute("ALTER TABLE outbox DROP CONSTRAINT outbox_event_legal");
    }

    @AfterEach
    void reset() throws Exception {
        stack.stopRelays();
        outbox.execute("TRUNCATE outbox, outbox_held, outbox_kept_row");
    }

    @Test
    @Tag("full")
    void aRedrivePrecedesItsFollowersAndADiscardReleasesThem() throws Exception {
        UUID mistyped = write("", "a", 1, true);
        write("order", "a", 2, true);
        UUID invalid = write("order", "a", 3, false);
        write("order", "a", 4, true);
        write("order", "b", 1, true);
        outbox.execute("UPDATE outbox SET created_at = now() - interval '8 days'");
        RelayProcess relay = relay("tools", Map.of()).awaitReady();
        awaitCount("outbox", 4);
        awaitCount("outbox_waiting", 4);
        awaitVersions("order", Map.of("b", List.of(1)));
        relay.awaitMetric("outbox_relay_lag_seconds", 0);

        deadLetters("redrive", mistyped.toString(), "--set", "aggregate_type=order");
        topics.await(LETTERS, invalid, SOON);
        awaitVersions("order", Map.of("a", List.of(1, 2), "b", List.of(1)));

        deadLetters("discard", invalid.toString());
        awaitVersions("order", Map.of("a", List.of(1, 2, 4), "b", List.of(1)));
        awaitCount("outbox_waiting", 0);
    }

    @Test
    @Tag("full")
    void aCrashBeforeTheMarkKeepsTheHoldAndTheRowEvenIfAnotherLetterIsRedrivenMeanwhile() throws Exception {
        UUID first = write("crash", "a", 1, true);
        UUID redriven = write("crash", "a", 2, false);
        write("crash", "a", 3, true);
        UUID held = write("other", "a", 1, false);
        write("other", "a", 2, true);
        try (Connection blocker = stack.parts().postgres().connect();
                Statement statement = blocker.createStatement()) {
            blocker.setAutoCommit(false);
            statement.execute("SELECT FROM outbox WHERE id = '" + first + "' FOR UPDATE");
            RelayProcess dying = relay("dying", Map.of());
            topics.await(LETTERS, held, SOON);
            dying.kill();
        }
        outbox.execute(REDRIVE.formatted("aggregate_type = 'crash'"));

        relay("next", Map.of());

        awaitCount("outbox", 2);
        awaitVersions("crash", Map.of("a", List.of(1, 2, 3)));
        assertThat(versions("other")).isEmpty();
        assertThat(topics.idsOf(LETTERS)).containsOnlyOnce(redriven, held);
    }

    @Test
    @Tag("full")
    void neitherTheLimitNorTurningHoldOffLosesAnEvent() throws Exception {
        for (String key : List.of("a", "b", "c")) {
            write("limit", key, 1, false);
            write("limit", key, 2, true);
        }
        RelayProcess limited =
                relay("limited", Map.of("router.hold.max.aggregates", "2")).awaitReady();
        await().atMost(SOON)
                .until(() -> limited.log().contains("HOLD_LIMIT")
                        && limited.get("health/ready").statusCode() == 503);
        awaitCount("outbox_waiting WHERE reason IS NOT NULL", 2);
        limited.stop();

        RelayProcess off = stack.relay("off", Map.of("router.on.invalid.event", "dead-letter"));
        await().atMost(SOON).until(() -> !off.isAlive());
        assertThat(off.log()).contains("HOLDS_REMAIN");

        relay("raised", Map.of());
        awaitCount("outbox_waiting", 6);
        outbox.execute(REDRIVE.formatted("true"));
        awaitVersions("limit", Map.of("a", List.of(1, 2), "b", List.of(1, 2), "c", List.of(1, 2)));
    }

    @Test
    @Tag("faults")
    void versionsArriveOnceAndInOrderDespiteTenKillsAndConcurrentRedrives() throws Exception {
        outbox.execute("CREATE TABLE account AS SELECT id, 0 AS version FROM generate_series(0, 19) AS id");
        String write = """
                WITH next AS (UPDATE account SET version = version + 1 WHERE id %% 2 = %s RETURNING *, (version + id * 7) %% 200 AS fault)
                INSERT INTO outbox (aggregate_type, aggregate_id, payload, headers)
                SELECT CASE fault WHEN 0 THEN '' ELSE 'kill' END, id, to_jsonb(version), CASE fault WHEN 5 THEN '[]'::jsonb END FROM next;
                SELECT pg_sleep(0.05)""";
        String redrive = REDRIVE.formatted("published_at < 'infinity'")
                .replace("SELECT id, aggregate_type,", "SELECT id, 'kill',");
        List<RelayProcess> relays = List.of(relay("one", Map.of()), relay("two", Map.of()));
        AtomicBoolean running = new AtomicBoolean(true);
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Future<Boolean>> loops = new ArrayList<>();
        try {
            for (String sql : List.of(write.formatted(0), write.formatted(1), "SELECT pg_sleep(0.7); " + redrive)) {
                loops.add(threads.submit(() -> repeat(sql, running)));
            }
            for (int kill = 0; kill < 10; kill++) {
                RelayProcess victim = relays.get(kill % 2);
                await().atMost(SOON).ignoreExceptions().until(() -> victim.metric("outbox_relay_batches_total") > 5);
                victim.killAndRestart();
            }
        } finally {
            running.set(false);
            threads.shutdown();
        }
        for (Future<Boolean> loop : loops) {
            loop.get();
        }
        await().atMost(SOON).until(() -> {
            outbox.execute(redrive);
            return stack.number(
                            "SELECT (SELECT count(*) FROM outbox_waiting) + count(*) FROM outbox WHERE published_at IS NULL")
                    == 0;
        });

        Map<String, List<Integer>> expected = new HashMap<>();
        for (int id = 0; id < 20; id++) {
            int last = (int) stack.number("SELECT version FROM account WHERE id = " + id);
            expected.put(
                    String.valueOf(id), IntStream.rangeClosed(1, last).boxed().toList());
        }
        awaitVersions("kill", expected);
        assertThat(topics.idsOf(LETTERS)).hasSizeGreaterThan(20).doesNotHaveDuplicates();
        System.out.printf(
                "relay hold: %d events, %d letters%n",
                stack.number("SELECT sum(version) FROM account"),
                topics.idsOf(LETTERS).size());
    }

    private static boolean repeat(String sql, AtomicBoolean running) throws SQLException {
        try (Connection connection = stack.parts().postgres().connect();
                Statement statement = connection.createStatement()) {
            while (running.get()) {
                statement.execute(sql);
            }
        }
        return true;
    }

    private static RelayProcess relay(String name, Map<String, String> more) throws Exception {
        Map<String, String> options = new HashMap<>(more);
        options.putAll(Map.of("retention.ms", "0", "cleanup.interval.ms", "500"));
        return stack.relay(name, options);
    }

    private static UUID write(String type, String key, int version, boolean validHeaders) throws SQLException {
        UUID id = UUID.randomUUID();
        outbox.execute(
                "INSERT INTO outbox (id, aggregate_type, aggregate_id, payload, headers) VALUES ('%s', '%s', '%s', '%s', '%s')"
                        .formatted(id, type, key, version, validHeaders ? "{}" : "[]"));
        return id;
    }

    private static void deadLetters(String... arguments) throws Exception {
        PostgresAddress database = stack.parts().postgres();
        List<String> all = new ArrayList<>(List.of("deadletters"));
        all.addAll(List.of(arguments));
        all.addAll(List.of(
                "--yes",
                "--bootstrap-servers",
                stack.parts().bootstrapServers(),
                "--jdbc-url",
                TestStacks.jdbcUrl(database) + "?user=" + database.user() + "&password=" + database.password()));
        Outboxctl.start(all.toArray(String[]::new)).expect(0, SOON);
    }

    private static Map<String, List<Integer>> versions(String type) {
        Map<String, List<Integer>> versions = new HashMap<>();
        topics.records("outbox.event." + type)
                .forEach(record -> versions.computeIfAbsent(new String(record.key(), UTF_8), key -> new ArrayList<>())
                        .add(Integer.valueOf(new String(record.value(), UTF_8))));
        return versions;
    }

    private static void awaitVersions(String type, Map<String, List<Integer>> expected) {
        await().atMost(SOON).untilAsserted(() -> assertThat(versions(type)).isEqualTo(expected));
    }

    private static void awaitCount(String rows, long expected) {
        await(rows)
                .atMost(SOON)
                .untilAsserted(() ->
                        assertThat(stack.number("SELECT count(*) FROM " + rows)).isEqualTo(expected));
    }
}
