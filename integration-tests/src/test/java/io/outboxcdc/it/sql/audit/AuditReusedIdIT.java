package io.outboxcdc.it.sql.audit;

import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.sql.fixture.AuditedDatabase;
import io.outboxcdc.it.sql.fixture.AuditedRecovery;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.service.PostgresUrl;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** An earlier record with a row's id must not hide the loss of the row's own record. */
@Tag("full")
class AuditReusedIdIT extends AuditedDatabase {

    private static final String LETTERS = "outbox.dead-letter";
    private static final String COPY =
            "INSERT INTO outbox (id, aggregate_type, aggregate_id, payload) SELECT id, aggregate_type, aggregate_id, '[]' FROM ";

    @Test
    void aLostReplayIsMissingUntilThatReplayArrives() throws Exception {
        start();
        List<String> ids = deliver(3);
        for (int count = 1; count <= 2; count++) {
            replay(count);
            publishReplay(ids.subList(1, 3), count);
            assertThat(missing()).containsExactly(ids.get(0));

            // This makes the audit read the earlier records again.
            database.run("UPDATE outbox SET payload = '[]'");
            assertThat(missing()).containsExactly(ids.get(0));

            try (AuditedRecovery recovery = recovery()) {
                assertThat(recovery.recreateSlot()).containsExactly(ids.get(0));
            }
            publishReplay(ids.subList(0, 1), count);
            assertThat(missing()).isEmpty();
        }
    }

    @Test
    void aSweepFindsOneLostReplayAmongManyOldRows() throws Exception {
        start(SqlScripts.bundled().with("outbox.partition_by", "day"), 0);
        List<String> ids = database.query(insert("order", 10_000, "now() - interval '5 hours'"));
        kafka.publish(ORDERS, ids);
        replay(1);
        publishReplay(ids.subList(1, ids.size()), 1);
        settle();

        database.run(
                "UPDATE outbox_audit_mark SET taken_at = taken_at - interval '61 min', written_xid = DEFAULT WHERE complete");

        assertThat(missing()).containsExactly(ids.get(0));
    }

    @Test
    @Tag("smoke")
    void aSecondRowWithAnIdNeedsItsOwnRecord() throws Exception {
        start(SqlScripts.bundled().with("outbox.partition_by", "day"), 0);
        List<String> ids = deliver(2);
        settle();

        database.run(COPY + "outbox");
        kafka.publish(ORDERS, ids.subList(1, 2));
        assertThat(missing()).containsExactly(ids.get(0));

        kafka.publish(ORDERS, ids.subList(0, 1));
        settle();
        database.run("UPDATE outbox SET payload = '{}'");
        assertThat(missing()).isEmpty();
    }

    @Test
    void aDiscardedDeadLetterDoesNotAccountForANewRow() throws Exception {
        start();
        List<String> ids = write("order", 1);
        kafka.publish(LETTERS, ids);
        settle();
        database.run(
                Sql.script("runtime/dead_letter_journal.sql").replace(":journal", "outbox_cdc.outbox_dead_letter"),
                "GRANT SELECT ON outbox_dead_letter TO pg_monitor",
                "INSERT INTO outbox_dead_letter SELECT '', 0, 0, 0, id, id, '', 'discarded', now() FROM outbox");

        database.run("WITH old AS (DELETE FROM outbox RETURNING *) " + COPY + "old");

        assertThat(missing()).isEqualTo(ids);
        try (AuditedRecovery recovery = recovery()) {
            assertThat(recovery.recreateSlot()).isEqualTo(ids);
        }
        kafka.publish(ORDERS, ids);
        assertThat(missing()).isEmpty();
    }

    @Test
    void aDeadLetteredRowThatMayOnlyHaveBeenUpdatedIsUnverified() throws Exception {
        start();
        kafka.publish(LETTERS, write("order", 1));
        settle();

        database.run("UPDATE outbox SET payload = '[]'");

        assertThat(missing()).isEmpty();
        assertThat(facts().progress().orElseThrow().unverified()).isEqualTo(1);
    }

    private AuditedRecovery recovery() throws Exception {
        return new AuditedRecovery(
                new DatabaseAddress(PostgresUrl.parse(database.url("postgres"), Map.of())), connector, kafka);
    }

    private void replay(int count) {
        String command = "replay --since=1d --rate=100000 --yes --name=r" + count;
        Outboxctl.run(Map.of("JDBC_URL", database.url("postgres")), command.split(" "))
                .expect(0);
    }

    private void publishReplay(List<String> ids, int count) {
        int earlier = kafka.topic(ORDERS).records.size();
        kafka.publish(ORDERS, ids);
        kafka.topic(ORDERS).records.stream()
                .skip(earlier)
                .forEach(record -> record.headers()
                        .add("outbox-replay", ("r" + count).getBytes(UTF_8))
                        .add("outbox-replay-count", Integer.toString(count).getBytes(UTF_8)));
    }
}
