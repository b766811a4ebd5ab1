package io.outboxcdc.it.sql.retention;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.Recovery;
import io.outboxcdc.it.sql.fixture.SimulatedWorker;
import io.outboxcdc.it.sql.fixture.Upkeep;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Instant;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** Retention keeps the rows that dead letters need, and only those. */
@Tag("ci")
class KeptRowsIT extends EachPostgresVersion {
    private static final String EXPIRED = "INSERT INTO outbox (aggregate_type, aggregate_id, payload, created_at)"
            + " VALUES ('Order', '%s', to_jsonb(repeat('x', %s)), now() - interval '30 days')";

    @ParameterizedTest
    @CsvSource({"none, false", "none, true", "day, false", "day, true"})
    @Tag("smoke")
    void rowsStayUntilTheirReasonEnds(String partitionBy, boolean bySql) throws Exception {
        Upkeep upkeep = Upkeep.of(database, partitionBy);
        String table = partitionBy.equals("none") ? "outbox" : upkeep.pastPartition(30);
        String keys = "SELECT aggregate_id FROM " + table;
        database.run(
                "UPDATE outbox_upkeep SET batch_rows = 2",
                EXPIRED.formatted("letter", 1),
                EXPIRED.formatted("held", 1),
                EXPIRED.formatted("large", 950_000),
                EXPIRED.formatted("delivered", 500_000),
                "INSERT INTO outbox_held (slot_name, hold_key, aggregate_type, aggregate_id, place, event_id, source_lsn, added_step)"
                        + " SELECT 'outbox', id, '', '', 1, id, '', 1 FROM outbox WHERE aggregate_id = 'held'");
        database.runAs(
                "outbox_cdc",
                "SELECT outbox_keep_rows('{%1$s, %1$s, NULL, no-uuid}')"
                        .formatted(database.one("SELECT id FROM outbox WHERE aggregate_id = 'letter'")));

        expire(upkeep, bySql);
        assertThat(database.query(keys)).containsExactlyInAnyOrder("letter", "held", "large");
        assertThat(upkeep.round().toString()).contains("outbox_kept_row");

        // A crash empties the unlogged table.
        database.run("DELETE FROM outbox_kept_row", "DELETE FROM outbox_held", "TRUNCATE outbox_large_row");
        expire(upkeep, bySql);
        database.run("UPDATE outbox_large_row SET checked_for = '{another_pipeline}'");
        expire(upkeep, bySql);
        assertThat(database.query(keys)).containsExactly("large");

        database.run(
                bySql
                        ? "UPDATE outbox_upkeep SET large_row_bytes = NULL"
                        : "UPDATE outbox_large_row SET checked_for = '{outbox}'");
        expire(upkeep, bySql);
        assertThat(database.query("SELECT id FROM outbox")).isEmpty();
        assertThat(upkeep.exists("outbox_past_30")).isFalse();
    }

    @Test
    void aRowOfAReducedPartitionKeepsItsPositionAndIsNotPublishedByTheReduction() throws Exception {
        database = databases.create(
                version, Map.of("wal_level", "logical", "synchronous_commit", "on", "track_commit_timestamp", "on"));
        Upkeep upkeep = Upkeep.of(database, "day");
        for (int n = 1; n <= 2; n++) {
            database.run(Events.insertWith("payload", "'\"key-" + n + "\"'"));
        }
        database.run(
                "SELECT outbox_keep_rows(array_agg(id::text)) FROM outbox WHERE payload = '\"key-1\"'",
                "UPDATE outbox_partition SET range_from = '2020-01-01', range_to = '2020-01-02' WHERE now() BETWEEN range_from AND range_to",
                "SELECT outbox_detach_partition(closed) FROM outbox_close_partition()",
                "SELECT outbox_make_partitions()",
                Events.insertWith("payload", "'\"key-3\"'"));
        upkeep.confirmAll();

        upkeep.call();
        assertThat(database.insertsInSlot()).isZero();

        Recovery.recover(database, Instant.EPOCH);
        assertThat(Recovery.sent(database)).containsExactly("key-1", "key-3");
    }

    @Test
    void theEntryOfAnAbortedLetterEndsWhenItsEventIsCommittedUnlessOthersNeedIt() throws Exception {
        database.apply();
        String kept = "SELECT event_id FROM outbox_kept_row";
        String aborted = SimulatedWorker.storedId(database);
        String shared = SimulatedWorker.storedId(database);
        String again = SimulatedWorker.storedId(database);
        try (SimulatedWorker worker = new SimulatedWorker(database, "outbox", true)) {
            worker.config.put("transforms.r.on.invalid.event", "dead-letter");
            worker.config.put("transforms.r.max.record.bytes", "4096");
            for (String id : List.of(aborted, shared, again)) {
                worker.wal.add(new SimulatedWorker.Row(id, "order", id, "x".repeat(5000)));
            }
            worker.restart();
            worker.config.remove("transforms.r.max.record.bytes");
            worker.poll(3, 3);
            database.run("SET outbox_script.slot = 'other'; SELECT outbox_keep_rows('{" + shared + "}')");
            worker.poll(3, 3);
            assertThat(database.query(kept)).hasSize(3);

            worker.wal.add(new SimulatedWorker.Row(again, "order", again, "x".repeat(2_000_000)));
            worker.deliver();
            worker.deliver();

            assertThat(worker.ids("outbox.event.order")).hasSize(3);
            assertThat(database.query(kept)).containsExactlyInAnyOrder(shared, again);
        }
    }

    private static void expire(Upkeep upkeep, boolean bySql) throws Exception {
        for (int run = 0; run < 3; run++) {
            upkeep.confirmAll();
            if (bySql) {
                upkeep.call();
            } else {
                upkeep.round();
            }
        }
    }
}
