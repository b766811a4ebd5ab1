package io.outboxcdc.it.sql.recovery;

import io.outboxcdc.it.sql.fixture.ConstantWriters;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.it.sql.fixture.Upkeep;
import io.outboxcdc.operations.slot.SlotContext;
import io.outboxcdc.operations.slot.SlotDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

import static io.outboxcdc.it.sql.fixture.Recovery.CHANGES;
import static io.outboxcdc.it.sql.fixture.Recovery.recover;
import static io.outboxcdc.it.sql.fixture.Recovery.recoverByHand;
import static io.outboxcdc.it.sql.fixture.Recovery.sent;
import static org.assertj.core.api.Assertions.assertThat;

/** Replays the undelivered events of a lost slot, completely and in order. */
@Tag("ci")
class RedeliveryIT extends EachPostgresVersion {

    @Test
    @Tag("smoke")
    void eventsAreReplayedInTheirOrderAndBeforeAllLaterOnes() throws Exception {
        database.apply();
        database.run(event("1"), "BEGIN", event("2"), event("3"), "COMMIT");
        database.loseSlot();
        database.run(event("4"));

        assertThat(recoverLast(Duration.ofHours(1))).isEqualTo(4);

        database.run(event("5"));
        assertThat(database.query("SELECT substring(encode(data, 'escape') FROM 'key-([0-9])') FROM " + CHANGES))
                .containsExactly("1", "2", "3", "4", "5");
        assertThat(database.one("SELECT outbox_cdc.outbox_slots_behind(NULL)"))
                .as("registered for upkeep")
                .isEqualTo("null");
    }

    /** A batch that the driver has rewritten to one statement. */
    @Test
    void eventsOfOneStatementKeepTheirOrderEachTimeThatTheyAreReplayed() throws Exception {
        database.apply();
        database.run(
                Events.insertWith("aggregate_id", "'key-' || n") + " FROM generate_series(100, 399) AS n",
                Events.insertWith("aggregate_id", "'key-' || n") + " FROM generate_series(400, 699) AS n");

        for (int time = 0; time < 3; time++) {
            database.run("SELECT pg_drop_replication_slot('outbox')");
            assertThat(recoverLast(Duration.ofHours(1))).isEqualTo(600);
        }

        assertThat(database.query("SELECT substring(encode(data, 'escape') FROM 'key-([0-9]+)') FROM " + CHANGES))
                .containsExactlyElementsOf(
                        IntStream.range(100, 700).mapToObj(Integer::toString).toList());
    }

    /** A small row goes into the gap that a large one has left on an earlier page. */
    @ParameterizedTest
    @CsvSource({"none, off", "none, on", "day, off", "day, on"})
    void eventsOfOneStatementKeepTheirOrderWhereverTheyLieInTheTable(String partitionBy, String commitTimes)
            throws Exception {
        TestDatabase shop = withCommitTimes(commitTimes);
        Upkeep.of(shop, partitionBy);
        shop.run("""
                INSERT INTO outbox (id, aggregate_type, aggregate_id, payload)
                SELECT gen_random_uuid(), 'order', '7', jsonb_build_array('key-' || n, repeat('x', n * n * 37 % 1800))
                FROM generate_series(100, 399) AS n""");
        List<String> written =
                IntStream.range(100, 400).mapToObj(n -> "key-" + n).toList();
        assertThat(shop.query("SELECT payload ->> 0 FROM outbox ORDER BY ctid")).isNotEqualTo(written);
        shop.run("SELECT pg_drop_replication_slot('outbox')");

        recover(shop, Instant.now().minus(Duration.ofHours(1)));

        assertThat(sent(shop)).isEqualTo(written);
    }

    /** A DELETE that is rolled back is what an interrupted attempt leaves behind. */
    @Test
    void eventsKeepTheirOrderRegardlessOfCommandIds() throws Exception {
        TestDatabase shop = withCommitTimes("on");
        shop.apply();
        shop.run(
                "CREATE FUNCTION inner_event() RETURNS text LANGUAGE sql AS $$" + event("3") + "; SELECT 'key-4'$$",
                "BEGIN",
                event("1"),
                event("2"),
                Events.insertWith("aggregate_id", "inner_event()"),
                event("5"),
                "COMMIT");
        shop.run("BEGIN", "DELETE FROM outbox WHERE aggregate_id = 'key-5'", "ROLLBACK");
        shop.run("SELECT pg_drop_replication_slot('outbox')");

        recover(shop, Instant.now().minus(Duration.ofHours(1)));

        assertThat(sent(shop)).containsExactly("key-1", "key-2", "key-3", "key-4", "key-5");
    }

    /** The first two get a new time, and their partitions go one after the other. */
    @ParameterizedTest
    @CsvSource({"off", "on"})
    void anAggregateThatReachesIntoFormerPartitionsKeepsItsOrderEachTime(String commitTimes) throws Exception {
        TestDatabase shop = withCommitTimes(commitTimes);
        Upkeep upkeep = Upkeep.of(shop, "day");
        String oldest = upkeep.pastPartition(30);
        upkeep.pastPartition(29);
        shop.run(
                Upkeep.insertFrom(30).replace("'{}'", "'\"key-1\"'"),
                Upkeep.insertFrom(29).replace("'{}'", "'\"key-2\"'"),
                "INSERT INTO outbox (id, aggregate_type, aggregate_id, payload)"
                        + " VALUES (gen_random_uuid(), 'Order', '7', '\"key-3\"')");
        upkeep.round();

        for (int time = 0; time < 2; time++) {
            recover(shop, Instant.now().minus(Duration.ofDays(40)));

            assertThat(sent(shop)).containsExactly("key-1", "key-2", "key-3");
            shop.run("DROP TABLE IF EXISTS " + oldest);
        }
    }

    /** The aggregate's row lock orders the writes, not the begins. The server keeps no commit times. */
    @Test
    void eventsOfATransactionThatBeganFirstAndWroteLastComeLast() throws Exception {
        database.apply();
        try (Connection early = database.connect();
                Statement statement = early.createStatement()) {
            early.setAutoCommit(false);
            statement.execute("SELECT 1");
            database.run(event("1"));
            statement.execute(event("2"));
            early.commit();
        }
        database.run("SELECT pg_drop_replication_slot('outbox')");

        recoverLast(Duration.ofHours(1));

        assertThat(database.query("SELECT substring(encode(data, 'escape') FROM 'key-([0-9])') FROM " + CHANGES))
                .containsExactly("1", "2");
    }

    /** The transaction began before the time that the operator gives, and was committed after it. */
    @Test
    void eventsOfALongTransactionAreReplayedByTheTimeOfItsCommit() throws Exception {
        TestDatabase shop = databases.create(version, Map.of("wal_level", "logical", "track_commit_timestamp", "on"));
        shop.apply();
        shop.run("BEGIN", event("1"), "SELECT pg_sleep(0.1)");
        Instant since = Instant.now();
        shop.run("SELECT pg_sleep(0.1)", "COMMIT", "SELECT pg_drop_replication_slot('outbox')");

        assertThat(recover(shop, since)).isEqualTo(1);
    }

    /** pg_restore fills tables in parallel, so its commit order says nothing about the events. */
    @Test
    void thoseOfADumpKeepTheirOrderWhicheverPartitionWasRestoredFirst() throws Exception {
        TestDatabase shop = withCommitTimes("on");
        Upkeep upkeep = Upkeep.of(shop, "day");
        upkeep.pastPartition(30);
        upkeep.pastPartition(29);
        shop.run(Upkeep.insertFrom(29).replace("'7'", "'key-2'"));
        shop.run(Upkeep.insertFrom(30).replace("'7'", "'key-1'"));
        shop.run(event("3"), "SELECT pg_drop_replication_slot('outbox')");

        assertThat(recover(shop, Instant.now().minus(Duration.ofDays(40)))).isEqualTo(3);

        assertThat(shop.query("SELECT substring(encode(data, 'escape') FROM 'key-([0-9])') FROM " + CHANGES))
                .containsExactly("1", "2", "3");
    }

    /** Events that commit after the old slot was inspected are in neither slot. */
    @Test
    void eventsOfATransactionThatWasOpenAreReplayedWhateverTimeIsGiven() throws Exception {
        database.apply();
        database.run(event("1"));
        try (Connection writer = database.connect();
                Statement insert = writer.createStatement();
                Connection connection = database.connect()) {
            writer.setAutoCommit(false);
            insert.execute(event("2"));
            SlotContext found = new SlotDatabase(connection, "outbox").read(Optional.empty());
            writer.commit();

            assertThat(recover(database, found, Instant.now().plusSeconds(60))).isEqualTo(1);
        }
        assertThat(database.query("SELECT substring(encode(data, 'escape') FROM 'key-([0-9])') FROM " + CHANGES))
                .containsExactly("2");
    }

    @Test
    void concurrentWritersWaitAndLoseNothing() throws Exception {
        database.apply();
        try (ConstantWriters writers = ConstantWriters.start(database, 2, "30s")) {
            database.run("SELECT pg_drop_replication_slot('outbox')");
            writers.awaitProgress();

            recoverLast(Duration.ofHours(1));

            writers.awaitProgress();
            assertThat(writers.failures()).isEmpty();
        }
        assertThat(database.insertsInSlot()).isEqualTo(Integer.parseInt(database.one("SELECT count(*) FROM outbox")));
    }

    @Test
    void eventsInPartitionsThatWereDetachedAreReplayedToo() throws Exception {
        Upkeep upkeep = Upkeep.of(database, "day");
        String partition = upkeep.pastPartition(30);
        database.run(Upkeep.insertFrom(30), Events.INSERT);
        upkeep.round();
        assertThat(upkeep.isAttached(partition)).isFalse();

        for (int time = 0; time < 2; time++) {
            assertThat(recoverLast(Duration.ofDays(40))).isEqualTo(2);

            assertThat(database.insertsInSlot()).isEqualTo(2);
        }
    }

    /** A query of the outbox does not see its rows any more, and upkeep would drop it after the next slot has confirmed. */
    @Test
    void eventsInAPartitionThatIsHalfDetachedAreReplayedToo() throws Exception {
        Upkeep upkeep = Upkeep.of(database, "day");
        String partition = upkeep.pastPartition(30);
        database.run(Upkeep.insertFrom(30), Events.INSERT);
        upkeep.interruptDetach(partition);
        assertThat(database.one("SELECT count(*) FROM outbox WHERE created_at < now() - interval '20 days'"))
                .isEqualTo("0");
        database.run("SELECT pg_drop_replication_slot('outbox')");

        assertThat(recoverLast(Duration.ofDays(40))).isEqualTo(2);

        assertThat(database.insertsInSlot()).isEqualTo(2);
    }

    @Test
    void eventsInAPartitionThatIsClosedAndStillAttachedAreReplayedToo() throws Exception {
        Upkeep upkeep = Upkeep.of(database, "day");
        String partition = upkeep.pastPartition(30);
        database.run(
                Upkeep.insertFrom(30),
                Events.INSERT,
                "SELECT FROM outbox_cdc.outbox_close_partition()",
                "SELECT pg_drop_replication_slot('outbox')");
        assertThat(upkeep.isAttached(partition)).isTrue();

        assertThat(recoverLast(Duration.ofDays(40))).isEqualTo(2);

        assertThat(database.insertsInSlot()).isEqualTo(2);
    }

    /** The steps of docs/how-to/recover-and-fail-over.md#recover-a-slot. */
    @Test
    void aManualReplayKeepsTheOrderAcrossPartitions(@TempDir Path slot) throws Exception {
        Upkeep upkeep = Upkeep.of(database, "day");
        for (int days : List.of(30, 29, 28)) {
            upkeep.pastPartition(days);
            database.run(Upkeep.insertFrom(days).replace("'7'", "'key-" + (31 - days) + "'"));
            if (days == 30) {
                upkeep.round();
            }
        }
        database.run(event("4"), event("5"));
        upkeep.interruptDetach("outbox_past_29");

        for (int time = 0; time < 2; time++) {
            recoverByHand(database, slot);

            assertThat(sent(database)).containsExactly("key-1", "key-2", "key-3", "key-4", "key-5");
        }
    }

    private TestDatabase withCommitTimes(String setting) throws SQLException {
        return databases.create(
                version, Map.of("wal_level", "logical", "synchronous_commit", "on", "track_commit_timestamp", setting));
    }

    private static String event(String key) {
        return Events.insertWith("aggregate_id", "'key-" + key + "'");
    }

    private long recoverLast(Duration back) throws SQLException {
        return recover(database, Instant.now().minus(back));
    }
}
