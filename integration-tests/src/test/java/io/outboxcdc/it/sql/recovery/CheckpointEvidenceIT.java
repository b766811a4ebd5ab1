package io.outboxcdc.it.sql.recovery;

import io.outboxcdc.it.sql.fixture.AuditedDatabase;
import io.outboxcdc.it.sql.fixture.AuditedRecovery;
import io.outboxcdc.it.sql.fixture.Recovery;
import io.outboxcdc.sql.SqlScripts;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;

/** A recovery finds the losses that a valid checkpoint can hide, above all where an older record has the lost event's id. */
@Tag("full")
class CheckpointEvidenceIT extends AuditedDatabase {

    private static final SqlScripts PARTITIONED = SqlScripts.bundled().with("outbox.partition_by", "day");
    private static final String REPLAYED = "{\"outbox-replay\": \"first\"}";

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLostRowThatSharesItsIdIsReplayed(boolean otherWasDuplicated) throws Exception {
        auditedHistory(PARTITIONED);
        String id = deliver(1).get(0);
        checkpoint();
        insertAgain(id, "{}");
        if (otherWasDuplicated) {
            kafka.publish(ORDERS, List.of(id));
        }
        checkpoint();

        assertReplays(id, id);
    }

    @Test
    void aLostRowThatSharesItsIdWithARowOfAnotherOutboxIsReplayed() throws Exception {
        database.apply();
        database.run(
                "CREATE TABLE second (LIKE outbox INCLUDING DEFAULTS INCLUDING INDEXES)",
                "ALTER TABLE second ALTER headers TYPE json",
                "ALTER PUBLICATION outbox ADD TABLE second",
                "GRANT SELECT ON second TO outbox_monitor");
        connector.replaceAll((key, value) -> value.replaceAll("(public\\W+)outbox\\b", "$1(outbox|second)"));
        audit = newAudit(Long.MAX_VALUE);
        round();
        String id = deliver(1).get(0);
        checkpoint();
        database.run("INSERT INTO second (id, aggregate_type, aggregate_id, payload) VALUES ('" + id
                + "', 'order', 'k1', '{}')");
        kafka.publish(ORDERS, List.of(id));
        checkpoint();

        assertReplays(id, id);
    }

    @Test
    void rowsThatReuseVerifiedIdsAfterThePlanAreReplayed() throws Exception {
        auditedHistory(PARTITIONED);
        List<String> ids = deliver(2);
        checkpoint();
        kafka.publish(ORDERS, ids);

        try (AuditedRecovery recovery = plan()) {
            insertAgain(ids.get(0), "{}");
            insertAgain(ids.get(1), "{}");

            assertThat(recovery.recreateSlot()).containsExactly(ids.get(0), ids.get(1), ids.get(0), ids.get(1));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplayWithoutARecordedOriginIsRepeatedOnlyIfItWasLost(boolean lost) throws Exception {
        auditedHistory(SqlScripts.bundled());
        String id = deliver(1).get(0);
        checkpoint();
        reinsert(id, REPLAYED);
        if (!lost) {
            publish(ORDERS, id, "outbox-replay", "first");
        }
        checkpoint();

        try (AuditedRecovery recovery = plan()) {
            assertThat(recovery.recreateSlot()).isEqualTo(lost ? List.of(id) : List.of());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRejectedRowThatWasReinsertedByHandIsReplayedOnlyIfItWasLost(boolean lost) throws Exception {
        auditedHistory(SqlScripts.bundled());
        String id = reject();
        checkpoint();
        reinsert(id, "{}");
        if (!lost) {
            kafka.publish(ORDERS, List.of(id));
        }
        checkpoint();

        try (AuditedRecovery recovery = plan()) {
            assertThat(recovery.recreateSlot()).isEqualTo(lost ? List.of(id) : List.of());
        }
    }

    @Test
    void aRejectedRowThatWasCorrectedInPlaceIsReplayed() throws Exception {
        auditedHistory(SqlScripts.bundled());
        String id = reject();
        checkpoint();
        database.run("UPDATE outbox SET event_type = 'corrected' WHERE id = '" + id + "'");
        checkpoint();

        assertReplays(id);
    }

    @Test
    void anUnchangedDeadLetterCausesNoFallback() throws Exception {
        auditedHistory(PARTITIONED);
        reject();
        deliver(500);
        checkpoint();
        String lost = write("order", 1).get(0);
        kafka.recordsRead = 0;

        assertReplays(lost);
        assertThat(kafka.recordsRead).isLessThan(20);
    }

    /** Kafka lost the commit marker of one producer, and kept the later record of another. */
    @Test
    void aRecordThatKafkaLostBeforeTheLastVerifiedOneIsReplayed() throws Exception {
        auditedHistory(SqlScripts.bundled());
        long offset = kafka.topic(ORDERS).end;
        String aborted = deliver(2).get(0);
        checkpoint();
        kafka.topic(ORDERS).records.removeIf(record -> record.offset() == offset);
        database.run("""
                UPDATE outbox_slot SET delivered_lsn = registered_lsn, delivered_at = now(),
                    receipt = jsonb_build_object('connector', 'outbox', 'lsn', registered_lsn, 'loss', 'truncated')""");

        assertReplays(aborted);
    }

    private void auditedHistory(SqlScripts scripts) throws Exception {
        start(scripts, Long.MAX_VALUE);
        // Keeps every checkpoint, whatever minute it falls in.
        database.run("CREATE RULE keep AS ON DELETE TO outbox_audit_mark DO INSTEAD NOTHING");
        deliver(5);
        checkpoint();
    }

    private String reject() throws SQLException {
        String id = write("order", 1).get(0);
        publish(
                "outbox.dead-letter",
                id,
                "outbox.source.tx",
                database.one("SELECT xmin FROM outbox WHERE id = '" + id + "'"));
        return id;
    }

    private void publish(String topic, String id, String header, String value) {
        kafka.publish(topic, List.of(id));
        List<ConsumerRecord<byte[], byte[]>> records = kafka.topic(topic).records;
        records.get(records.size() - 1).headers().add(header, value.getBytes(StandardCharsets.UTF_8));
    }

    private void reinsert(String id, String headers) throws SQLException {
        database.run("DELETE FROM outbox WHERE id = '" + id + "'");
        insertAgain(id, headers);
    }

    private void insertAgain(String id, String headers) throws SQLException {
        database.run(
                "INSERT INTO outbox (id, aggregate_type, aggregate_id, payload, headers) VALUES ('%s', 'order', 'k1', '{}', '%s')"
                        .formatted(id, headers));
    }

    private void checkpoint() throws Exception {
        settle();
        settle();
    }

    private AuditedRecovery plan() throws Exception {
        return new AuditedRecovery(Recovery.address(database), connector, kafka);
    }

    private void assertReplays(String... ids) throws Exception {
        try (AuditedRecovery recovery = plan()) {
            assertThat(recovery.recreateSlot()).containsExactly(ids);
        }
    }
}
