package io.outboxcdc.it.sql.recovery;

import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.Recovery;
import io.outboxcdc.it.sql.fixture.Upkeep;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;

/** What {@code replay} puts into the slot. */
@Tag("full")
class ReplayIT extends EachPostgresVersion {
    @Test
    @Tag("smoke")
    void rowsOfDetachedPartitionsAreReplayedInOrderAndARejectedRowStopsNoOther() throws Exception {
        Upkeep upkeep = Upkeep.of(database, "day");
        upkeep.pastPartition(30);
        database.run(
                Upkeep.insertFrom(30).replace("'7'", "'key-1'"),
                Events.insertWith("aggregate_id", "'key-' || n") + " FROM generate_series(2, 4) AS n");
        upkeep.round();
        database.run("ALTER TABLE outbox ADD CONSTRAINT newer CHECK (aggregate_id <> 'key-3') NOT VALID");

        assertThat(replay(3, "--since=40d --rate=2 --yes")).contains("newer");

        assertThat(Recovery.sent(database))
                .containsExactly("key-1", "key-2", "key-3", "key-4", "key-1", "key-2", "key-4");
        assertThat(database.one("SELECT count(*) FROM outbox")).isEqualTo("4");
    }

    @Test
    @Tag("smoke")
    void onlyANewNameRepeatsAReplay() throws SQLException {
        database.apply();
        database.run(Events.INSERT);

        for (String name : List.of("first", "first", "it's\\second")) {
            replay(0, "--since=1h --yes --name=" + name);
        }

        assertThat(database.insertsInSlot()).isEqualTo(3);
        assertThat(database.one("SELECT headers ->> 'outbox-replay' FROM outbox"))
                .isEqualTo("it's\\second");
    }

    @Test
    void nothingChangesWithoutASelectionAConfirmationAndASlot() throws SQLException {
        database.apply();
        database.run(Events.INSERT);

        assertThat(replay(2, "--yes")).contains("--aggregate-type");
        assertThat(replay(2, "--since=1h")).contains("--yes");
        assertThat(replay(1, "--since=1h --yes --slot=absent")).contains("absent");
        replay(0, "--since=1h --yes --dry-run");
        replay(0, "--until=1h --yes");

        assertThat(database.insertsInSlot()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"on, clock_timestamp(), 3", "on, clock_timestamp(), 1", "on, now(), 2", "off, now(), 1"})
    void aReplayedEventKeepsItsPositionInLaterReplaysAndRecoveries(String commitTimes, String time, int first)
            throws SQLException {
        database = databases.create(
                version,
                Map.of("wal_level", "logical", "synchronous_commit", "on", "track_commit_timestamp", commitTimes));
        database.apply();
        database.run("ALTER TABLE outbox ALTER created_at SET DEFAULT " + time);
        writeInOneTransaction(1, 3);

        replay(0, "--yes " + id(first));
        replay(0, "--yes --aggregate-id=7");
        assertThat(Recovery.sent(database)).endsWith("key-1", "key-2", "key-3");

        replay(0, "--yes " + id(first));
        Recovery.recover(database, Instant.EPOCH);
        assertThat(Recovery.sent(database)).containsExactly("key-1", "key-2", "key-3");
    }

    @Test
    void aRowThatWasReplayedWithoutARecordOfItsPositionFollowsItsPredecessors() throws SQLException {
        database = databases.create(
                version, Map.of("wal_level", "logical", "synchronous_commit", "on", "track_commit_timestamp", "on"));
        database.apply();
        writeInOneTransaction(1, 3);
        database.run("UPDATE outbox SET headers = '{\"outbox-replay\": \"old\"}' WHERE id = '" + id(3) + "'");

        for (String name : List.of("first", "second")) {
            replay(0, "--yes --aggregate-id=7 --name=" + name);
            assertThat(Recovery.sent(database)).endsWith("key-1", "key-2", "key-3");
        }
    }

    /** The rolled-back deletion overwrites the command number, which alone orders these rows. */
    @ParameterizedTest
    @ValueSource(strings = {"TABLE outbox", "ALL TABLES"})
    void aFailedReplayLeavesTheOrderIntact(String published) throws SQLException {
        ownTable(published);
        writeInOneTransaction(1, 3);
        database.run(
                "CREATE FUNCTION forbid() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE restrict_violation; END'",
                "CREATE TRIGGER forbid BEFORE INSERT ON outbox FOR EACH ROW EXECUTE FUNCTION forbid()");
        replay(1, "--yes " + id(1));
        database.run("DROP TRIGGER forbid ON outbox");

        replay(0, "--yes --aggregate-id=7");

        assertThat(Recovery.sent(database)).containsExactly("key-1", "key-2", "key-3", "key-1", "key-2", "key-3");
    }

    @Test
    void aRecoverySinceATimeIncludesOlderRowsThatWereReplayedAfterIt() throws SQLException {
        database.apply();
        database.run(Upkeep.insertFrom(3));
        replay(0, "--yes --aggregate-id=7");

        assertThat(Recovery.recover(database, Instant.now().minusSeconds(3600))).isOne();
    }

    @Test
    void aRepeatedReplaySaysWhatItSkipsAndHowToIncludeIt() throws SQLException {
        database.apply();
        writeInOneTransaction(1, 5);
        replay(0, "--yes --aggregate-id=7");
        writeInOneTransaction(6, 7);

        assertThat(replay(0, "--yes --aggregate-id=7 --output=json"))
                .contains("\"replayed\":2", "\"ALREADY_REPLAYED\":5", "--name");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{secret", "[\"secret\"]", "{\"secret\": \"\\u0000\"}"})
    void aRowWhoseHeadersCannotTakeTheMarkerIsNamedAndStopsNoOther(String headers) throws SQLException {
        ownTable("TABLE outbox");
        writeInOneTransaction(1, 5);
        database.run("UPDATE outbox SET headers = '" + headers + "' WHERE id = '" + id(3) + "'");

        assertThat(replay(3, "--yes --aggregate-id=7"))
                .contains("HEADERS_INVALID", id(3))
                .doesNotContain("secret");

        assertThat(Recovery.sent(database)).hasSize(9).endsWith("key-1", "key-2", "key-4", "key-5");
    }

    @Test
    void unresolvedLettersAndHeldAggregatesAreSkippedWithoutKafkaToo() throws SQLException {
        database.apply();
        writeInOneTransaction(1, 2);
        database.run(
                Events.insertWith("aggregate_id", "'other'"),
                "SELECT outbox_keep_rows('{" + id(2) + "}')",
                "INSERT INTO outbox_held (slot_name, hold_key, aggregate_type, aggregate_id, place, event_id, source_lsn, added_step, reason)"
                        + " VALUES ('outbox', gen_random_uuid(), '', '7', 1, '" + id(2) + "', '', 1, 'TOPIC_ILLEGAL')");

        assertThat(replay(3, "--yes --since=1h --output=json"))
                .contains("\"replayed\":1", "\"DEAD_LETTER\":1", "\"HELD\":1");
    }

    @Test
    void anAggregateWhoseHoldIsEndingIsReplayedOnceItHasEnded() throws Exception {
        database.apply();
        writeInOneTransaction(1, 2);
        release(2);

        Outboxctl replay = Outboxctl.startWith(environment(), "replay", "--yes", "--aggregate-id=7");
        replay.awaitLine("Waiting .*", SOON);
        assertThat(database.insertsInSlot()).isEqualTo(2);
        database.run("DELETE FROM outbox_held");

        replay.expect(0, SOON);
        assertThat(Recovery.sent(database)).containsExactly("key-1", "key-2", "key-1", "key-2");
    }

    @Test
    void aHoldThatDoesNotEndInTimeConcernsOnlyItsOwnAggregate() throws SQLException {
        database.apply();
        writeInOneTransaction(1, 2);
        database.run(Events.insertWith("aggregate_id", "'other'"));
        release(2);

        assertThat(replay(0, "--yes --aggregate-id=other --wait=1h")).doesNotContain("Waiting", "HELD");
        assertThat(replay(3, "--yes --aggregate-id=7 --wait=1s --output=json"))
                .contains("\"replayed\":0", "\"HELD\":2");
    }

    @Test
    void anIdentityColumnNamedSeqKeepsItsValues() throws SQLException {
        ownTable("TABLE outbox");
        writeInOneTransaction(1, 5);

        replay(0, "--yes --aggregate-id=7");

        assertThat(database.query("SELECT seq FROM outbox ORDER BY payload")).containsExactly("1", "2", "3", "4", "5");
    }

    @Test
    void positionsOfDeletedRowsArePrunedAndTheOthersStay() throws SQLException {
        database.apply();
        writeInOneTransaction(1, 3);
        replay(0, "--yes --aggregate-id=7");
        database.run(
                "DELETE FROM outbox WHERE id = '" + id(1) + "'", "UPDATE outbox_origin SET checked_at = '2020-01-01'");

        replay(0, "--yes " + id(2));

        assertThat(database.one("SELECT count(*) FROM outbox_origin")).isEqualTo("2");
    }

    @Test
    void aRoleThatCannotRecordPositionsIsWarnedAndStillReplays() throws SQLException {
        database.apply();
        writeInOneTransaction(1, 1);
        database.run("REVOKE CREATE ON SCHEMA outbox_cdc FROM outbox_owner");

        assertThat(replay(
                        0,
                        "--yes --aggregate-id=7 --jdbc-url=" + database.url("postgres")
                                + "&options=-c%20role%3Doutbox_owner"))
                .contains("outbox_origin");

        assertThat(database.insertsInSlot()).isEqualTo(2);
    }

    private void ownTable(String published) throws SQLException {
        database.run(
                "CREATE TABLE outbox (id uuid PRIMARY KEY, aggregate_type text, aggregate_id text, event_type text, payload text,"
                        + " headers text, seq bigint GENERATED ALWAYS AS IDENTITY)",
                "CREATE PUBLICATION outbox FOR " + published,
                "SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')");
    }

    private void writeInOneTransaction(int first, int last) throws SQLException {
        database.run("DO $$ BEGIN FOR n IN %s..%s LOOP %s; END LOOP; END $$"
                .formatted(first, last, Events.insertWith("payload", "to_jsonb('key-' || n)")));
    }

    private String id(int number) throws SQLException {
        return database.one("SELECT id FROM outbox WHERE payload::text = '\"key-" + number + "\"'");
    }

    /** Stores a held event as the task leaves it between sending it and committing its offset. */
    private void release(int event) throws SQLException {
        database.run(
                "INSERT INTO outbox_held (slot_name, hold_key, aggregate_type, aggregate_id, place, event_id, source_lsn, added_step, removed_step)"
                        + " SELECT 'outbox', gen_random_uuid(), aggregate_type, aggregate_id, 1, id, '', 1, 2 FROM outbox WHERE id = '"
                        + id(event) + "'");
    }

    private String replay(int exitCode, String options) {
        return Outboxctl.run(environment(), ("replay " + options).split(" "))
                .expect(exitCode)
                .text();
    }

    private Map<String, String> environment() {
        return Map.of("JDBC_URL", database.url("postgres"));
    }
}
