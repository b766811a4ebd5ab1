package io.outboxcdc.it.verify;

import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.VerifyRun;
import io.outboxcdc.it.sql.fixture.BaseBackup;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.stack.OutboxPipeline;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.VerifyRun.CLEAN;
import static io.outboxcdc.it.fixture.VerifyRun.MONITOR;
import static io.outboxcdc.it.fixture.VerifyRun.UNDECIDED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** With incomplete evidence, {@code verify} reports neither a clean pipeline nor a loss. */
@Tag("full")
class VerifyUndecidedIT extends VerifiedPipeline {

    /** A script with a misspelled type would otherwise pass forever. */
    @Test
    void anAggregateTypeWithoutRowsIsNotCleanBesideOneThatHasSome() throws Exception {
        insertAndAwait(OutboxRow.of("spelt"));

        VerifyRun run = verify("--aggregate-type", "spelt", "--aggregate-type", "missspelt");

        run.result().expect(UNDECIDED);
        assertThat(run.count("rows")).isEqualTo(1);
        assertThat(run.result().output()).contains("No selected row has aggregate type missspelt");
    }

    /** Such an order cannot reveal swapped events. */
    @ParameterizedTest
    @CsvSource({
        "constant, 1, seq, order_tied",
        "half, NULL, seq, order_not_judged",
        "rewritten, 2, commit-time, order_tied"
    })
    void anOrderInWhichAllEventsTieIsNotClean(String table, String second, String order, String count)
            throws Exception {
        List<String> ids =
                List.of(UUID.randomUUID().toString(), UUID.randomUUID().toString());
        createTable(table, "seq bigint");
        outbox.execute("INSERT INTO %s VALUES ('%s', 'tie', '1', now(), 1)".formatted(table, ids.get(0)));
        outbox.execute("INSERT INTO %s VALUES ('%s', 'tie', '1', now(), %s)".formatted(table, ids.get(1), second));
        outbox.execute("ALTER TABLE %s ADD COLUMN rewrites bigint GENERATED ALWAYS AS IDENTITY".formatted(table));
        send("tie." + table, ids.get(1));
        send("tie." + table, ids.get(0));

        VerifyRun run = verify("--table", table, "--topics", "tie." + table, "--order-by", order);

        run.result().expect(UNDECIDED);
        assertThat(run.count(count)).isEqualTo(1);
    }

    /** Kafka's retention can delete a delivered record while the command runs. */
    @Test
    void aRecordThatIsDroppedDuringTheRunIsNotCalledLost() throws Exception {
        String id = UUID.randomUUID().toString();
        createTable("expiring", "seq bigint");
        outbox.execute(
                "INSERT INTO expiring VALUES ('%s', 'expiring', '1', now() - interval '8 days', 1)".formatted(id));
        send("old.expiring", id);
        Outboxctl run;
        try (Connection holder = pipeline.stack().postgres().connect();
                Statement statement = holder.createStatement();
                Admin admin = TestStacks.admin(pipeline.stack().bootstrapServers())) {
            holder.setAutoCommit(false);
            statement.execute("LOCK TABLE expiring");
            run = start(url(MONITOR), "--table", "expiring", "--topics", "old.expiring");
            await().atMost(SOON)
                    .until(() -> statement
                            .executeQuery("SELECT FROM pg_locks WHERE relation = 'expiring'::regclass AND NOT granted")
                            .next());
            admin.deleteRecords(Map.of(new TopicPartition("old.expiring", 0), RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();
        }

        run.expect(UNDECIDED, RUN);
        assertThat(run.output()).contains("has dropped its oldest records");
    }

    /** They are in Kafka, but another producer's transaction hides them. */
    @Test
    void recordsAfterAnOpenTransactionArePending() throws Exception {
        insertAndAwait(OutboxRow.of("behind").key("b1"));
        try (KafkaProducer<String, String> other = openTransaction("outbox.event.behind", "b1")) {
            String waiting = outbox.insert(OutboxRow.of("behind").key("b1")).toString();

            VerifyRun run = verify("--aggregate-type", "behind", "--grace", "5s");

            run.result().expect(UNDECIDED);
            assertThat(run.ids("on_the_way")).containsExactly(waiting);
            assertThat(run.result().output()).contains("transaction is open in [outbox.event.behind-");
            other.abortTransaction();
        }
        verify("--aggregate-type", "behind").result().expect(CLEAN);
    }

    /** The unreadable part could contain a duplicate. */
    @Test
    void aTopicThatCannotBeReadToItsEndIsNotClean() throws Exception {
        String id = insertAndAwait(OutboxRow.of("hidden").key("1")).toString();
        try (KafkaProducer<String, String> other = openTransaction("outbox.event.hidden", "1")) {
            send("outbox.event.hidden", id);

            VerifyRun run = verify("--aggregate-type", "hidden", "--grace", "5s");

            run.result().expect(UNDECIDED);
            other.abortTransaction();
        }
        assertThat(verify("--aggregate-type", "hidden").ids("duplicated")).containsExactly(id);
    }

    @Test
    void anOpenTransactionIsWaitedForAlsoInATopicThatIsCreatedMeanwhile() throws Exception {
        insertAndAwait(OutboxRow.of("earlier"));
        pipeline.stack().connect().stop(OutboxPipeline.CONNECTOR);
        await().atMost(SOON).until(() -> outbox.slotIsFree());
        outbox.insert(OutboxRow.of("fresh").key("1"));
        Outboxctl waiting = start(url(MONITOR), "--aggregate-type", "fresh", "--grace", "180s");
        await().atMost(SOON).until(() -> waiting.errors().contains("waiting for slot"));

        try (KafkaProducer<String, String> other = openTransaction("outbox.event.fresh", "1")) {
            pipeline.stack().connect().resume(OutboxPipeline.CONNECTOR);
            await().atMost(SOON)
                    .until(() -> waiting.everything().matches("(?s).*(open transactions in|rows compared).*"));
            other.abortTransaction();
        }

        waiting.expect(CLEAN, RUN);
    }

    @Test
    void rowsThatWaitForAStoppedConnectorAreOnTheWayAndThenArrive() throws Exception {
        stopConnector();
        String waiting = outbox.insert(OutboxRow.of("waiting")).toString();

        VerifyRun run = verify("--aggregate-type", "waiting", "--grace", "1s");

        run.result().expect(UNDECIDED);
        assertThat(run.ids("on_the_way")).containsExactly(waiting);
        pipeline.deployConnector();
        verify("--aggregate-type", "waiting", "--grace", "180s").result().expect(CLEAN);
    }

    /** Its rows may only be waiting for the connector. */
    @Test
    void aStandbyWithoutTheSlotCannotDetermineLosses() throws Exception {
        insertAndAwait(OutboxRow.of("standby"));
        Path copy = folder.resolve("standby");
        String unread;
        try (TestServer primary = TestServer.start(PostgresVersion.PG18, folder.resolve("primary"))) {
            try (Connection connection = primary.connect()) {
                SqlScripts.inFolder(TestHome.path().resolve("sql")).applyTo(connection);
            }
            unread = new OutboxTable(primary.address())
                    .insert(OutboxRow.of("unread"))
                    .toString();
            BaseBackup.take(primary, copy);
        }
        BaseBackup.makeStandby(copy, "");
        try (TestServer standby = TestServer.start(PostgresVersion.PG18, copy)) {
            VerifyRun run = VerifyRun.of(standby.address(), pipeline.stack().bootstrapServers(), folder);

            run.result().expect(UNDECIDED);
            assertThat(run.ids("on_the_way")).containsExactly(unread);
            assertThat(run.result().output()).contains("does not exist on this standby");
        }
    }

    @Test
    void anOrderThatPlacesNoRowIsNotClean() throws Exception {
        insertAndAwait(OutboxRow.of("unplaced"));

        VerifyRun run = verify("--aggregate-type", "unplaced", "--order-by", "created_at");

        run.result().expect(UNDECIDED);
        assertThat(run.result().output()).contains("created_at gives no position");
    }

    /** They wait for the relay, even though a slot has passed them. */
    @ParameterizedTest
    @CsvSource({"to_the_relay, timestamptz", "to_the_connector, timestamptz DEFAULT now()"})
    void rowsWithoutAMarkAreOnTheWayDuringAHandOver(String table, String mark) throws Exception {
        insertAndAwait(OutboxRow.of("handed"));
        String id = UUID.randomUUID().toString();
        createTable(table, "seq bigint, attempts int, published_at " + mark);
        outbox.execute("INSERT INTO %s VALUES ('%s', 'handed', '1', now(), 1, 0, NULL)".formatted(table, id));

        VerifyRun run = verify("--table", table, "--aggregate-type", "handed", "--grace", "180s");

        run.result().expect(UNDECIDED);
        assertThat(run.ids("on_the_way")).containsExactly(id);
        assertThat(run.result().output()).contains("wait for the polling relay");
    }

    /** With at-least-once delivery, retention can cut through a duplicated batch. */
    @Test
    void aDuplicateWhoseFirstRecordWasDroppedIsNotCalledLate() throws Exception {
        createTable("cut", "seq bigint");
        List<String> ids =
                List.of(UUID.randomUUID().toString(), UUID.randomUUID().toString());
        for (int seq = 0; seq < ids.size(); seq++) {
            outbox.execute("INSERT INTO cut VALUES ('%s', 'cut', '1', now(), %d)".formatted(ids.get(seq), seq));
        }
        kafka().createTopic("old.cut", Map.of("retention.bytes", "1000000"));
        for (int sent : List.of(0, 1, 0, 1)) {
            send("old.cut", ids.get(sent));
        }
        kafka().deleteRecordsBefore("old.cut", 0, 1);

        VerifyRun run = verify("--table", "cut", "--topics", "old.cut", "--order-by", "seq", "--at-least-once");

        run.result().expect(UNDECIDED);
        assertThat(run.ids("not_retained")).containsExactly(ids.get(0));
    }

    /** Somebody else's, in the partition of this key. */
    private static KafkaProducer<String, String> openTransaction(String topic, String key) throws Exception {
        Map<String, Object> settings = Map.of(
                ProducerConfig.BOOTSTRAP_SERVERS_CONFIG,
                pipeline.stack().bootstrapServers(),
                ProducerConfig.TRANSACTIONAL_ID_CONFIG,
                "somebody-else",
                ProducerConfig.TRANSACTION_TIMEOUT_CONFIG,
                (int) RUN.toMillis());
        KafkaProducer<String, String> other =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        other.initTransactions();
        other.beginTransaction();
        other.send(new ProducerRecord<>(topic, key, "not an event")).get();
        return other;
    }
}
