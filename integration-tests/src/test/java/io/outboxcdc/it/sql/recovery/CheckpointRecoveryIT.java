package io.outboxcdc.it.sql.recovery;

import io.outboxcdc.it.fixture.TableReads;
import io.outboxcdc.it.sql.fixture.AuditedDatabase;
import io.outboxcdc.it.sql.fixture.AuditedRecovery;
import io.outboxcdc.it.sql.fixture.Recovery;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.SqlScripts;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** A checkpoint shortens a recovery, and never changes what it replays. */
@Tag("full")
class CheckpointRecoveryIT extends AuditedDatabase {

    private static final SqlScripts PARTITIONED = SqlScripts.bundled().with("outbox.partition_by", "day");
    private static final String BACKDATED = insert("late", 1, "now() - interval '3 days'");

    @Test
    @Tag("smoke")
    void verifiedRecordsAreNotReadAgain() throws Exception {
        auditedHistory();
        List<String> lost = write("order", 3);
        kafka.recordsRead = 0;

        assertReplays(lost, true);
        assertThat(kafka.recordsRead).isLessThan(20);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theWindowsSinceTheLastSweepAreNotReadAgainUnlessTheySkippedARow(boolean backdated) throws Exception {
        auditedHistory();
        audit = newAudit(0);
        if (backdated) {
            kafka.publish("outbox.event.late", database.query(insert("late", 1, "now() - interval '5 minutes'")));
        }
        deliver(500);
        checkpoint();
        List<String> lost = write("order", 3);
        kafka.recordsRead = 0;

        assertReplays(lost, true);

        assertThat(kafka.recordsRead).isBetween(backdated ? 500L : 0L, backdated ? 1100L : 30L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withoutCheckpointsTheTableIsReadTwice(boolean partitioned) throws Exception {
        database.install(partitioned ? PARTITIONED : SqlScripts.bundled());
        deliver(40_000);
        database.run("ANALYZE outbox");
        List<String> lost = write("order", 10);

        assertThat(TableReads.of(database::connect, () -> assertReplays(lost, false)))
                .isBetween(80_000L, 81_000L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBackdatedRowIsReplayedEvenIfIncompleteCheckpointsFollow(boolean audited) throws Exception {
        auditedHistory();
        List<String> lost = database.query(BACKDATED);
        if (audited) {
            audit = newAudit(0);
            assertThat(missing()).isEmpty();
        }

        assertReplays(lost, false);
    }

    @Test
    void aTransactionThatOutlastsAuditRoundsAndThePlanIsReplayed() throws Exception {
        auditedHistory();
        try (Connection writer = database.connect()) {
            writer.setAutoCommit(false);
            List<String> lost = new ArrayList<>(Sql.texts(writer, insert("slow", 1, "now()")));
            for (int i = 0; i < 3; i++) {
                deliver(1);
                confirm("%");
                round();
            }
            try (AuditedRecovery recovery = plan()) {
                assertThat(recovery.usedCheckpoint()).isTrue();
                writer.commit();
                lost.addAll(database.query(BACKDATED));

                assertThat(recovery.recreateSlot()).containsExactlyInAnyOrderElementsOf(lost);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void verifiedRecordsThatKafkaLosesAreReplayed(boolean afterThePlan) throws Exception {
        auditedHistory();
        List<String> lost = deliver(5);
        checkpoint();
        Runnable restoreBroker = () -> {
            kafka.topic(ORDERS).truncate(500);
            kafka.publish(
                    ORDERS,
                    Stream.generate(() -> UUID.randomUUID().toString()).limit(9).toList());
        };
        if (!afterThePlan) {
            restoreBroker.run();
        }
        try (AuditedRecovery recovery = plan()) {
            if (afterThePlan) {
                restoreBroker.run();
            }

            assertThat(recovery.recreateSlot()).isEqualTo(lost);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"deleted", "compacted", "rerouted"})
    void noCheckpointCountsForSuchATopic(String change) throws Exception {
        List<String> history = auditedHistory();
        switch (change) {
            case "deleted" -> kafka.visible.remove(ORDERS);
            case "compacted" -> kafka.topic(ORDERS).settings.put("cleanup.policy", "compact");
            default -> connector.put("transforms.outbox.route.topic.replacement", "moved.${routedByValue}");
        }
        kafka.topic(ORDERS).records.clear();

        assertReplays(history, false);
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "accepted"})
    void aLossThatTheAuditFoundIsReplayedWithItsVerifiedFollower(String state) throws Exception {
        auditedHistory();
        List<String> expected = new ArrayList<>(write("order", 1));
        checkpoint();
        expected.addAll(deliver(1));
        checkpoint();
        database.run("UPDATE outbox_audit_event SET state = '" + state + "'");

        assertReplays(expected, true);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rowsFromBeforeTheAuditAreCompared(boolean delivered) throws Exception {
        database.apply();
        List<String> early = write("early", 2);
        audit = newAudit(Long.MAX_VALUE);
        round();
        if (delivered) {
            kafka.publish("outbox.event.early", early);
        }
        deliver(5);
        checkpoint();

        assertReplays(delivered ? List.of() : early, delivered);
    }

    @Test
    void anUpdatedRowIsNotTakenForALostOne() throws Exception {
        auditedHistory();
        database.run("UPDATE outbox SET event_type = 'redacted' WHERE aggregate_id = 'k7'");

        try (AuditedRecovery recovery = plan()) {
            assertThat(recovery.recreateSlot()).isEmpty();
        }
    }

    @Test
    void verifiedRowsInASlotThatWentBackAreNotDuplicated() throws Exception {
        start();
        database.run("SELECT pg_copy_logical_replication_slot('outbox', 'lagging')");
        deliver(50);
        for (int i = 0; i < 4; i++) {
            confirm("outbox");
            round();
        }
        database.run(
                "SELECT pg_drop_replication_slot('outbox')",
                "SELECT pg_copy_logical_replication_slot('lagging', 'outbox')",
                "SELECT pg_drop_replication_slot('lagging')");
        List<String> pending = write("order", 1);

        try (AuditedRecovery recovery = plan()) {
            assertThat(recovery.keepSlot()).isEqualTo(pending);
            assertThat(recovery.usedCheckpoint()).isTrue();
        }
    }

    @Test
    void aReinsertedRowIsNotVerifiedByItsOldDeadLetter() throws Exception {
        auditedHistory();
        List<String> redriven = write("rejected", 1);
        kafka.publish("outbox.dead-letter", redriven);
        checkpoint();
        // The letter names no transaction, so the row counts as redriven. Its record never arrives.
        connector.put("transforms.outbox.route.topic.regex", "(?<routedByValue>.+)");
        assertReplays(redriven, false);
        connector.remove("transforms.outbox.route.topic.regex");
        checkpoint();

        assertReplays(redriven, true);
    }

    @Test
    void theRowsOfAnAttachedTableAreCompared() throws Exception {
        start(PARTITIONED, Long.MAX_VALUE);
        database.run("CREATE TABLE imported (LIKE outbox INCLUDING ALL)");
        List<String> lost = database.query(insert("old", 1, "'2001-06-01'").replace("INTO outbox", "INTO imported"));
        deliver(5);
        checkpoint();
        assertReplays(List.of(), true);
        database.run("ALTER TABLE outbox ATTACH PARTITION imported FOR VALUES FROM ('2001-01-01') TO ('2002-01-01')");
        checkpoint();

        assertReplays(lost, false);
    }

    @Test
    void checkpointsThatALogicalRestoreCopiedAreIgnored() throws Exception {
        auditedHistory();
        database.run(
                "DROP RULE keep ON outbox_audit_mark",
                "WITH dump AS (DELETE FROM outbox_audit_mark RETURNING *) INSERT INTO outbox_audit_mark TABLE dump");

        assertReplays(write("order", 1), false);
    }

    @Test
    void aVerifiedRecordDoesNotCountAsANewRowWithItsId() throws Exception {
        start(PARTITIONED, Long.MAX_VALUE);
        String id = deliver(1).get(0);
        checkpoint();
        kafka.publish(ORDERS, List.of(id));
        database.run("INSERT INTO outbox (id, aggregate_type, aggregate_id, payload) VALUES ('" + id
                + "', 'order', 'other', '{}')");

        try (AuditedRecovery recovery = plan()) {
            assertThat(recovery.recreateSlot()).containsExactly(id, id);
        }
    }

    @ParameterizedTest
    @CsvSource({"bigint, -9223372036854775808", "int, 7", "text, 'it''s'", "char(9), x", "text,"})
    void lostRowsAreFoundByIdsOfAnyType(String type, @Nullable String id) throws Exception {
        database.apply();
        database.run(
                "CREATE TABLE own (id " + type
                        + ", aggregate_type text, aggregate_id text, event_type text, payload jsonb, headers jsonb)",
                "ALTER TABLE own REPLICA IDENTITY FULL",
                "ALTER PUBLICATION outbox ADD TABLE own",
                "INSERT INTO own VALUES ('123456789', 'order', 'key-1'), (" + (id == null ? "NULL" : Sql.literal(id))
                        + ", 'order', 'key-2')");
        connector.replaceAll((key, value) -> value.replaceAll("(public\\W+)outbox", "$1own"));
        kafka.publish(ORDERS, List.of("123456789"));

        try (AuditedRecovery recovery = plan()) {
            recovery.recreateSlot();
        }

        assertThat(Recovery.sent(database)).containsExactly("key-2");
    }

    private List<String> auditedHistory() throws Exception {
        start();
        // Keeps every checkpoint, whatever minute it falls in.
        database.run(
                "CREATE RULE keep AS ON DELETE TO outbox_audit_mark WHERE current_user = 'outbox_monitor' DO INSTEAD NOTHING");
        List<String> ids = deliver(500);
        checkpoint();
        return ids;
    }

    private void checkpoint() throws Exception {
        settle();
        settle();
    }

    private AuditedRecovery plan() throws Exception {
        return new AuditedRecovery(Recovery.address(database), connector, kafka);
    }

    private void assertReplays(List<String> expected, boolean fromCheckpoint) throws Exception {
        try (AuditedRecovery recovery = plan()) {
            assertThat(recovery.recreateSlot()).isEqualTo(expected);
            assertThat(recovery.usedCheckpoint()).isEqualTo(fromCheckpoint);
        }
    }
}
