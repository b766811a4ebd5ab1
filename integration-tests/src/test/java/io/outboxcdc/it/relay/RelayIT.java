package io.outboxcdc.it.relay;

import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RelayProcess;
import io.outboxcdc.it.fixture.RelayStack;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.relay.database.Database;
import io.outboxcdc.relay.database.IdleLock;
import io.outboxcdc.relay.database.NotificationListener;
import io.outboxcdc.sql.TableName;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.file.Files;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The relay skips no event, and an event that cannot be published does not stop the others. */
@Tag("full")
class RelayIT extends OnRelayStack {

    @AfterEach
    void stopRelays() throws InterruptedException {
        stack.stopRelays();
    }

    @Test
    void eventsWrittenBeforeTheFirstRelayStartedArePublished() throws Exception {
        UUID early = outbox.insert(OutboxRow.of("early"));

        stack.relay("early", Map.of());

        assertThat(topics.await("outbox.event.early", early, SOON).key()).isEqualTo(new byte[] {'1'});
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(stack.number("SELECT count(*) FROM outbox WHERE published_at IS NULL"))
                        .isZero());
    }

    @Test
    void aTransactionThatCommitsLateIsPublishedThoughLaterOnesWere() throws Exception {
        stack.relay("late", Map.of());
        UUID late = UUID.randomUUID();
        try (Connection connection = stack.parts().postgres().connect();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.execute("INSERT INTO outbox (id, aggregate_type, aggregate_id, payload) VALUES ('" + late
                    + "', 'late', 'slow', '{}')");
            // In every shard, all with a higher seq.
            for (int i = 0; i < 40; i++) {
                topics.await(
                        "outbox.event.late", outbox.insert(OutboxRow.of("late").key("k" + i)), SOON);
            }
            connection.commit();
        }

        topics.await("outbox.event.late", late, SOON);
        assertThat(topics.idsOf("outbox.event.late")).hasSize(41).doesNotHaveDuplicates();
    }

    @Test
    void anEventThatTheTopicDoesNotTakeStopsItsAggregateOnlyUntilItIsTaken() throws Exception {
        TestKafka.of(stack.parts()).createTopic("outbox.event.small", Map.of("max.message.bytes", "2000"));
        RelayProcess relay = stack.relay(
                        "failing", Map.of("retry.interval.min.ms", "200", "kafka.compression.type", "none"))
                .awaitReady();
        UUID first = outbox.insert(OutboxRow.of("small").key("a"));
        UUID large = outbox.insert(OutboxRow.of("small").key("a").payload("\"" + "x".repeat(5_000) + "\""));
        UUID behind = outbox.insert(OutboxRow.of("small").key("a"));
        UUID other = outbox.insert(OutboxRow.of("small").key("b"));

        topics.await("outbox.event.small", first, SOON);
        topics.await("outbox.event.small", other, SOON);
        await().atMost(SOON).until(() -> stack.number("SELECT attempts FROM outbox WHERE id = '" + large + "'") >= 2);
        assertThat(topics.idsOf("outbox.event.small")).containsExactlyInAnyOrder(first, other);
        await().atMost(SOON).until(() -> relay.metric("outbox_relay_failed_attempts_total") >= 2);

        TestKafka.of(stack.parts()).configure("outbox.event.small", "max.message.bytes", "1000000");
        topics.await("outbox.event.small", behind, SOON);
        assertThat(topics.idsOf("outbox.event.small"))
                .containsExactlyInAnyOrder(first, other, large, behind)
                .containsSubsequence(first, large, behind);
        assertThat(stack.logs()).doesNotContain("xxxxx");
    }

    /** If each event waited for the topic's metadata, the retries would take all of the relay's time. */
    @Test
    void manyEventsForATopicThatIsNotThereHoldUpNoOther() throws Exception {
        stack.relay("making", Map.of());
        topics.await("outbox.event.present", outbox.insert(OutboxRow.of("present")), SOON);
        stack.stopRelays();
        outbox.execute("INSERT INTO outbox (id, aggregate_type, aggregate_id, payload)"
                + " SELECT gen_random_uuid(), 'absent', n, '{}' FROM generate_series(1, 60000) AS n");
        UUID other = outbox.insert(OutboxRow.of("present"));

        stack.relay("refused", Map.of("topics.create", "false"));

        topics.await("outbox.event.present", other, SOON);
        assertThat(stack.number("SELECT count(*) FROM outbox WHERE aggregate_type = 'absent' AND attempts > 0"))
                .as("one failed event for each time that a shard was acquired")
                .isBetween(1L, 100L);
        stack.stopRelays();
        outbox.execute("DELETE FROM outbox WHERE aggregate_type = 'absent'");
    }

    /** Events are in other shards then, which another instance may have. */
    @Test
    void anInstanceThatWasStartedWithAnotherNumberOfShardsPublishesNothing() throws Exception {
        RelayProcess relay = stack.relay("former", Map.of()).awaitReady();
        await().atMost(SOON).until(() -> stack.number("SELECT count(owner) FROM outbox_shard") == 4);

        outbox.execute("INSERT INTO outbox_shard (shard) VALUES (4)");

        await().atMost(SOON).until(() -> relay.log().contains("the outbox has 5 shards, and had 4"));
        await().atMost(SOON).until(() -> stack.number("SELECT count(owner) FROM outbox_shard") == 0);
        UUID event = outbox.insert(OutboxRow.of("former"));
        // Long enough for some more looks.
        await().during(Duration.ofSeconds(3))
                .atMost(SOON)
                .until(() ->
                        stack.number("SELECT count(*) FROM outbox WHERE published_at IS NULL AND id = '" + event + "'")
                                == 1);
        outbox.execute("DELETE FROM outbox_shard WHERE shard = 4");
        topics.await("outbox.event.former", event, SOON);
    }

    /** With a stale column type, the relay would publish the driver's text form of the bytes. */
    @Test
    void aColumnThatIsAlteredWhileTheRelayRunsIsReadAsWhatItIsNow() throws Exception {
        stack.relay("altered", Map.of());
        topics.await("outbox.event.altered", outbox.insert(OutboxRow.of("altered")), SOON);
        UUID event = UUID.randomUUID();

        outbox.execute("ALTER TABLE outbox ALTER payload TYPE bytea USING convert_to(payload::text, 'UTF8')");
        outbox.execute("INSERT INTO outbox (id, aggregate_type, aggregate_id, payload) VALUES ('" + event
                + "', 'altered', 'a', convert_to('{\"n\": 1}', 'UTF8'))");

        assertThat(topics.await("outbox.event.altered", event, SOON).value())
                .asString(UTF_8)
                .isEqualTo("{\"n\": 1}");
        outbox.execute("ALTER TABLE outbox ALTER payload TYPE jsonb USING convert_from(payload, 'UTF8')::jsonb");
        topics.await("outbox.event.altered", outbox.insert(OutboxRow.of("altered")), SOON);
    }

    /** In the table each has a ninetieth of its size, and all at once are more than the relay's memory. */
    @Test
    void aBacklogOfLargeEventsThatCompressWellIsPublished() throws Exception {
        outbox.execute(
                "INSERT INTO outbox (id, aggregate_type, aggregate_id, payload)"
                        + " SELECT gen_random_uuid(), 'compressed', n, to_jsonb(repeat('x', 900000)) FROM generate_series(1, 400) AS n");

        stack.relay("compressed", Map.of());

        await().atMost(SOON).until(() -> stack.number("SELECT count(*) FROM outbox WHERE published_at IS NULL") == 0);
        outbox.execute("DELETE FROM outbox WHERE aggregate_type = 'compressed'");
    }

    @Test
    void anEventOfAnyTimeIsPublished() throws Exception {
        stack.relay("timeless", Map.of());
        outbox.execute("INSERT INTO outbox (id, aggregate_type, aggregate_id, payload, created_at) VALUES"
                + " (gen_random_uuid(), 'timeless', 't', '{}', 'infinity'),"
                + " (gen_random_uuid(), 'timeless', 't', '{}', '-infinity')");

        topics.await(
                "outbox.event.timeless", outbox.insert(OutboxRow.of("timeless").key("t")), SOON);

        assertThat(topics.idsOf("outbox.event.timeless")).hasSize(3);
        // Retention never reaches a row from the future, and another test expects it to empty the table.
        stack.stopRelays();
        outbox.execute("DELETE FROM outbox WHERE created_at > now()");
    }

    /** The producer would wait for the topic forever, and block the whole shard. */
    @Test
    void aTopicThatIsDeletedIsRecreatedAndTheOthersFlow() throws Exception {
        stack.relay("deleted", Map.of("kafka.max.block.ms", "5000", "kafka.transaction.timeout.ms", "3000"));
        topics.await("outbox.event.deleted", outbox.insert(OutboxRow.of("deleted")), SOON);
        try (Admin admin = TestStacks.admin(stack.parts().bootstrapServers())) {
            admin.deleteTopics(List.of("outbox.event.deleted")).all().get();
            await().atMost(SOON).until(() -> !admin.listTopics().names().get().contains("outbox.event.deleted"));

            outbox.insert(OutboxRow.of("deleted"));
            // Of the same aggregate id, so in the same shard.
            topics.await("outbox.event.kept", outbox.insert(OutboxRow.of("kept")), SOON);

            await().atMost(SOON)
                    .until(() -> stack.number("SELECT count(*) FROM outbox WHERE published_at IS NULL") == 0);
            assertThat(admin.listTopics().names().get()).contains("outbox.event.deleted");
        }
        // Retention keeps the rows of a deleted topic, and another test expects it to empty the table.
        outbox.execute("DELETE FROM outbox WHERE aggregate_type = 'deleted'");
    }

    @Test
    void withDeadLetterAnInvalidEventStopsNothing() throws Exception {
        UUID poison = outbox.insertUnchecked(OutboxRow.of("No Topic").key("p"));
        UUID withoutKey = outbox.insertUnchecked(OutboxRow.of("poison").key(" "));
        UUID follower = outbox.insert(OutboxRow.of("poison").key("p"));

        RelayProcess relay = stack.relay(
                        "poison", Map.of("lease.duration.ms", "60000", "router.on.invalid.event", "dead-letter"))
                .awaitReady();

        topics.await("outbox.event.poison", follower, SOON);
        assertThat(Topics.header(topics.await("outbox.dead-letter", poison, SOON), "outbox.error.reason"))
                .isEqualTo("TOPIC_ILLEGAL");
        assertThat(Topics.header(topics.await("outbox.dead-letter", withoutKey, SOON), "outbox.error.reason"))
                .isEqualTo("KEY_MISSING");
        // A row that breaks the table's check can be marked all the same.
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(stack.number("SELECT count(*) FROM outbox WHERE published_at IS NULL"))
                        .isZero());
        relay.awaitMetric("outbox_relay_dead_letters_total", 2);

        Outboxctl.startWith(
                        Map.of(
                                "JDBC_URL",
                                stack.parts().postgres().jdbcUrl(),
                                "KAFKA_BOOTSTRAP_SERVERS",
                                stack.parts().bootstrapServers()),
                        ("deadletters redrive --yes --set aggregate_id=q " + withoutKey).split(" "))
                .expect(0, SOON);
        topics.await("outbox.event.poison", withoutKey, SOON);
    }

    /** Serialization failures would make lease renewals fail, and move shards between instances. */
    @Test
    void whereTransactionsAreSerializableThoseOfTheRelayAreNot() throws Exception {
        outbox.execute("ALTER ROLE outbox_relay SET default_transaction_isolation = 'serializable'");
        try (Connection relay = new Database(
                        TestStacks.jdbcUrl(stack.parts().postgres()),
                        "outbox_relay",
                        RelayStack.PASSWORD,
                        TableName.OUTBOX)
                .connect()) {
            assertThat(relay.getTransactionIsolation()).isEqualTo(Connection.TRANSACTION_READ_COMMITTED);
        } finally {
            outbox.execute("ALTER ROLE outbox_relay RESET default_transaction_isolation");
        }
    }

    /** By polling alone the event would come as well, only later: so the listener is asked, not Kafka. */
    @Test
    void aWriterCallsTheRelayWhoseShardsSleep() throws Exception {
        AtomicInteger calls = new AtomicInteger();
        Database database = new Database(
                TestStacks.jdbcUrl(stack.parts().postgres()), "outbox_relay", RelayStack.PASSWORD, TableName.OUTBOX);
        try (Connection relay = database.connect();
                NotificationListener listener =
                        new NotificationListener(database, Duration.ofSeconds(1), calls::incrementAndGet)) {
            new Thread(listener, "listener").start();
            await("it listens").atMost(SOON).until(() -> calls.get() == 1);
            for (int shard = 0; shard < 4; shard++) {
                assertThat(new IdleLock(relay, TableName.OUTBOX, shard).begin()).isTrue();
            }

            outbox.insert(OutboxRow.of("calling"));

            await().atMost(SOON).until(() -> calls.get() == 2);
        }
    }

    @Test
    void aShardThatSleepsInAFrozenProcessKeepsWritersCallingForAWhileOnly() throws Exception {
        String sleeping = "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND mode = 'ExclusiveLock'";
        RelayProcess relay = stack.relay("frozen", Map.of()).awaitReady();
        await().atMost(SOON).until(() -> stack.number(sleeping) == 4);

        relay.freeze();

        await().atMost(SOON).until(() -> stack.number(sleeping) == 0);
        relay.thaw();
        topics.await("outbox.event.thawed", outbox.insert(OutboxRow.of("thawed")), SOON);
    }

    @Test
    void anEventWithoutANotificationIsStillPublished() throws Exception {
        outbox.execute("ALTER TABLE outbox DISABLE TRIGGER outbox_wake_relays");
        stack.relay("looking", Map.of());
        // Of each shard a lock: all sleep.
        await().atMost(SOON)
                .until(() ->
                        stack.number("SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND granted") == 4);

        topics.await("outbox.event.silent", outbox.insert(OutboxRow.of("silent")), SOON);
        outbox.execute("ALTER TABLE outbox ENABLE TRIGGER outbox_wake_relays");
    }

    @Test
    void publishedEventsAreRemovedWhenTheirRetentionIsOverAndOthersAreNot() throws Exception {
        // Unresolved letters of other tests would stay too.
        outbox.execute("DELETE FROM outbox_kept_row");
        UUID letter = outbox.insertUnchecked(OutboxRow.of("No Topic").key("kept"));
        UUID event = outbox.insert(OutboxRow.of("retained"));
        stack.relay(
                "cleaning",
                Map.of(
                        "router.on.invalid.event",
                        "dead-letter",
                        "retention.ms",
                        "0",
                        "cleanup.interval.ms",
                        "100",
                        "cleanup.batch.rows",
                        "1"));

        topics.await("outbox.event.retained", event, SOON);
        await().atMost(SOON).until(() -> stack.number("SELECT count(*) FROM outbox WHERE published_at IS NULL") == 0);
        await().during(Duration.ofSeconds(1))
                .atMost(SOON)
                .untilAsserted(() -> assertThat(outbox.text("SELECT string_agg(id::text, ' ') FROM outbox"))
                        .isEqualTo(letter.toString()));
    }

    @Test
    void anOrderlyEndGivesTheShardsBackAtOnce() throws Exception {
        RelayProcess relay =
                stack.relay("orderly", Map.of("lease.duration.ms", "60000")).awaitReady();
        await().atMost(SOON).until(() -> stack.number("SELECT count(owner) FROM outbox_shard") == 4);

        relay.stop();

        assertThat(stack.number("SELECT count(owner) FROM outbox_shard")).isZero();
        assertThat(stack.number("SELECT count(*) FROM outbox_relay")).isZero();
    }

    @Test
    void instancesShareTheShards() throws Exception {
        stack.relay("one", Map.of()).awaitReady();
        await().atMost(SOON).until(() -> stack.number("SELECT count(owner) FROM outbox_shard") == 4);

        stack.relay("two", Map.of()).awaitReady();

        await().atMost(SOON)
                .until(() -> stack.number(
                                "SELECT count(*) FROM (SELECT owner FROM outbox_shard GROUP BY owner HAVING count(*) = 2) o")
                        == 2);
    }

    @Test
    void sqlThatCannotKeepTheRowsOfDeadLettersIsRefusedUntilTheScriptIsApplied() throws Exception {
        outbox.execute("ALTER TABLE outbox_shard DROP letter_batch, DROP kafka_cluster, DROP installation");
        outbox.execute("DROP TABLE outbox_relay_topic");
        UUID event = outbox.insert(OutboxRow.of("outdated"));
        try {
            RelayProcess relay = stack.relay("outdated", Map.of());
            await().atMost(SOON).until(() -> !relay.isAlive());
            assertThat(relay.log()).contains("UPGRADE_REQUIRED");
        } finally {
            outbox.execute("SET outbox.polling = on;"
                    + Files.readString(TestHome.path().resolve("sql/65_polling.sql")));
        }

        stack.relay("upgraded", Map.of());

        topics.await("outbox.event.outdated", event, SOON);
    }

    @Test
    void aDatabaseThatIsNotPreparedIsRefusedWithWhatToDo() throws Exception {
        RelayProcess relay = stack.relay("refused", Map.of("columns", "id,aggregate_type,aggregate_id,payload,none"));

        await().atMost(SOON).until(() -> !relay.isAlive());
        assertThat(relay.log()).contains("public.outbox has no column none").doesNotContain(RelayStack.PASSWORD);
    }
}
