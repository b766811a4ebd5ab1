package io.outboxcdc.it.repair;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.OnSharedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.stack.OutboxPipeline;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.Connection;
import java.sql.Statement;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * {@code slot recreate} compares the outbox with Kafka. It replays every missing event, and leaves no older event as
 * the last of its aggregate.
 */
@Tag("full")
class SendingAgainIT extends OnSharedPipeline {

    private static final String EVENTS = "outbox.event.";

    @BeforeAll
    static void start() {
        deployWithDeadLetters();
    }

    @BeforeEach
    void emptyTheOutbox() throws Exception {
        outbox.execute("DELETE FROM outbox");
    }

    @Test
    void eventsInKafkaAreNotReplayedHoweverManyThereAre() throws Exception {
        outbox.execute("INSERT INTO outbox (id, aggregate_type, aggregate_id, event_type, payload)"
                + " SELECT gen_random_uuid(), 'many', n, 'Counted', '{}' FROM generate_series(1, 12000) AS n");
        delivered("many");
        loseTheSlot();
        UUID missing = outbox.insert(OutboxRow.of("many"));

        assertThat(sendAgain()).contains("Replays 1 event, after comparing ", EVENTS + "many");

        delivered("many");
        assertThat(topics.idsOf(EVENTS + "many"))
                .hasSize(12_003)
                .doesNotHaveDuplicates()
                .contains(missing);
    }

    @Test
    void neitherAnAbortedRecordNorADeadLetterCountsAsArrived() throws Exception {
        UUID first = delivered("unseen");
        UUID corrected = outbox.insertUnchecked(OutboxRow.of("un/seen"));
        topics.await("outbox.dead-letter", corrected, SOON);
        loseTheSlot();
        outbox.execute("DELETE FROM outbox WHERE id = '" + corrected + "'");
        outbox.insertAll(Map.of(corrected, OutboxRow.of("unseen")));
        UUID aborted = outbox.insert(OutboxRow.of("unseen"));
        produceAndAbort(EVENTS + "unseen", aborted);

        sendAgain();

        UUID last = delivered("unseen");
        assertThat(topics.idsOf(EVENTS + "unseen")).containsExactly(first, corrected, aborted, last);
    }

    @Test
    void afterAGapOnlyThatAggregatesLaterEventsAreDuplicated() throws Exception {
        UUID first = delivered("gap");
        loseTheSlot();
        UUID skipped = outbox.insert(OutboxRow.of("gap"));
        replaceTheSlotWithoutReplay();
        pipeline.stack().connect().resume(OutboxPipeline.CONNECTOR);
        UUID ofAnother = outbox.insert(OutboxRow.of("gap").key("another"));
        topics.await(EVENTS + "gap", ofAnother, SOON);
        UUID later = delivered("gap");
        loseTheSlot();

        assertThat(sendAgain()).contains("Replays 2 events", "Kafka already has 1 of them");

        UUID last = delivered("gap");
        assertThat(topics.idsOf(EVENTS + "gap"))
                .containsOnlyOnce(ofAnother)
                .filteredOn(id -> !id.equals(ofAnother))
                .containsExactly(first, later, skipped, later, last);
    }

    @Test
    void anEventThatItsTopicHasDroppedDoesNotGetTheLastWord() throws Exception {
        UUID older = delivered("cut");
        UUID newer = delivered("cut");
        ConsumerRecord<byte[], byte[]> kept = topics.await(EVENTS + "cut", newer, SOON);
        kafka().deleteRecordsBefore(kept.topic(), kept.partition(), kept.offset());
        loseTheSlot();

        sendAgain();

        UUID last = delivered("cut");
        assertThat(topics.idsOf(EVENTS + "cut")).containsExactly(newer, older, newer, last);
    }

    @Test
    void aDeadLetterIsNotAGap() throws Exception {
        topics.await(
                "outbox.dead-letter",
                outbox.insertUnchecked(OutboxRow.of("sound").headers("[1]")),
                SOON);
        UUID later = delivered("sound");
        loseTheSlot();

        sendAgain();

        UUID last = delivered("sound");
        assertThat(topics.idsOf(EVENTS + "sound")).containsExactly(later, last);
    }

    /** With the key of a partitioned outbox. */
    @Test
    void rowsThatShareAnIdAreAllSentSinceARecordMayBeOfEither() throws Exception {
        outbox.execute("ALTER TABLE outbox DROP CONSTRAINT outbox_pkey, ADD PRIMARY KEY (id, created_at)");
        try {
            UUID old = delivered("retried");
            Instant since = Instant.now();
            UUID single = delivered("retried");
            loseTheSlot();
            UUID skipped = outbox.insert(OutboxRow.of("skipped"));
            replaceTheSlotWithoutReplay();
            pipeline.stack().connect().resume(OutboxPipeline.CONNECTOR);
            outbox.insertAll(Map.of(skipped, OutboxRow.of("retried")));
            topics.await(EVENTS + "retried", skipped, SOON);
            loseTheSlot();
            outbox.insertAll(Map.of(old, OutboxRow.of("retried")));

            assertThat(sendAgain(since.toString())).contains("Replayed 3 events");

            UUID last = delivered("retried");
            assertThat(topics.idsOf(EVENTS + "retried")).containsExactly(old, single, skipped, skipped, old, last);
            topics.await(EVENTS + "skipped", skipped, SOON);
            assertThat(outbox.text("SELECT count(*) FROM outbox")).isEqualTo("6");
        } finally {
            outbox.execute("DELETE FROM outbox; ALTER TABLE outbox DROP CONSTRAINT outbox_pkey, ADD PRIMARY KEY (id)");
        }
    }

    @Test
    void columnsOfOnesOwnAreNotTakenForThoseOfTheComparison() throws Exception {
        delivered("own");
        loseTheSlot();
        outbox.execute("ALTER TABLE outbox ADD delivered boolean, ADD behind_gap boolean, ADD origin text");

        assertThat(sendAgain()).contains("Replayed 0 events");

        outbox.execute("ALTER TABLE outbox DROP delivered, DROP behind_gap, DROP origin");
    }

    @Test
    void nothingIsDoneWhereTheConnectorWasStartedWhileTheCommandWaited() throws Exception {
        delivered("meanwhile");
        stopAndForgetTheOffsets();
        Outboxctl refused;
        try (Connection open = pipeline.stack().postgres().connect();
                Statement statement = open.createStatement()) {
            statement.execute("BEGIN; SELECT pg_current_xact_id()");
            refused = recreate(brokers(), "1h");
            refused.awaitLine("Waiting for open transactions", SOON);
            pipeline.stack().connect().resume(OutboxPipeline.CONNECTOR);
            delivered("meanwhile");
            pipeline.stack().connect().stop(OutboxPipeline.CONNECTOR);
            await().atMost(SOON).until(outbox::slotIsFree);
        }

        refused.expect(1, SOON);
        assertThat(refused.errors()).contains("is unchanged", "Kafka Connect stores offset");
        pipeline.stack().connect().resume(OutboxPipeline.CONNECTOR);
    }

    @Test
    void nothingChangesWhileKafkaIsUnavailable() throws Exception {
        delivered("unasked");
        loseTheSlot();

        Outboxctl refused = recreate("no-port", "1h");

        assertThat(refused.awaitExit(SOON)).isEqualTo(1);
        assertThat(refused.errors()).contains("is unchanged", "Without --bootstrap-servers");
        assertThat(outbox.text("SELECT count(*) FROM pg_replication_slots")).isEqualTo("0");
        assertThat(sendAgain()).contains("Replayed 0 events");
    }

    private static UUID delivered(String type) throws Exception {
        UUID id = outbox.insert(OutboxRow.of(type));
        topics.await(EVENTS + type, id, SOON);
        return id;
    }

    private static void loseTheSlot() throws Exception {
        stopAndForgetTheOffsets();
        outbox.execute("SELECT pg_drop_replication_slot('outbox')");
    }

    private static void replaceTheSlotWithoutReplay() throws Exception {
        // Registering a new slot without a replay makes the task accept the gap.
        outbox.execute("SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')");
        outbox.execute("UPDATE outbox_slot SET registered_lsn = pg_current_wal_lsn(), registered_at = now()");
    }

    private static void stopAndForgetTheOffsets() throws Exception {
        pipeline.stack().connect().stop(OutboxPipeline.CONNECTOR);
        await().atMost(SOON).until(outbox::slotIsFree);
        pipeline.stack().connect().deleteOffsets(OutboxPipeline.CONNECTOR);
    }

    private static void produceAndAbort(String topic, UUID id) throws Exception {
        ProducerRecord<String, String> record = new ProducerRecord<>(topic, "{}");
        record.headers().add("id", id.toString().getBytes(UTF_8));
        kafka().sendAndAbort("aborting", record);
    }

    private static String sendAgain() throws Exception {
        return sendAgain("1h");
    }

    private static String sendAgain(String since) throws Exception {
        CommandResult done = recreate(brokers(), since).expect(0, SOON);
        pipeline.stack().connect().resume(OutboxPipeline.CONNECTOR);
        return done.output();
    }

    private static Outboxctl recreate(String kafka, String since) throws Exception {
        return Outboxctl.start(
                "slot",
                "recreate",
                "outbox",
                "--replay-since=" + since,
                "--accept-loss",
                "--confirm=outbox",
                "--server=" + outbox.text("SELECT system_identifier FROM pg_control_system()"),
                "--jdbc-url=" + pipeline.stack().postgres().jdbcUrl(),
                "--connect-url=" + pipeline.stack().connectUrl(),
                "--bootstrap-servers=" + kafka);
    }

    private static String brokers() {
        return pipeline.stack().bootstrapServers();
    }
}
