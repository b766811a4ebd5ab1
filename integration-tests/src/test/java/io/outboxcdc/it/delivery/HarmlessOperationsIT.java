package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.ConvertedOutbox;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.StackReset;
import io.outboxcdc.it.fixture.Topics;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Redrives, releases, discards and signals affect only the events that they concern. */
@Tag("full")
class HarmlessOperationsIT extends OperatedPipeline {
    private static final String CAST =
            "transforms=outbox,cast transforms.cast.type=org.apache.kafka.connect.transforms.Cast$Key transforms.cast.spec=int32";
    private static final String HOLD = "transforms.outbox.on.invalid.event=hold";
    private static final String STOCK = "connector.class=io.debezium.connector.postgresql.PostgresConnector";
    private static final String SMALL = " transforms.outbox.max.record.bytes=4096";
    private static final String LARGE = '"' + "x".repeat(5000) + '"';

    private ConvertedOutbox shop;

    @BeforeEach
    void reset() throws Exception {
        StackReset.removeConnectors(pipeline.stack().connect());
        StackReset.apply(pipeline.stack());
        outbox.dropAllChecks();
        shop = new ConvertedOutbox(pipeline.stack(), topics, "outbox").withDeadLetters();
    }

    @ParameterizedTest
    @CsvSource({"outbox, 15000", "own, 1500"})
    void lettersThatAreRedrivenUnchangedBecomeLettersAgain(String table, int events) throws Exception {
        shop = new ConvertedOutbox(pipeline.stack(), topics, table).withDeadLetters();
        if (table.equals("own")) {
            shop.start("jsonb", CAST);
        } else {
            deploy(CAST);
        }
        insert(events, "CASE WHEN n % 10 = 0 THEN 'x' ELSE '' END || n");
        assertFlows();

        // A new task has published nothing that would vouch for its configuration.
        pipeline.stack().connect().restart(table, false);
        await().atMost(SOON).until(() -> outbox.slotIsRead(table));
        run(3, "deadletters redrive --all --yes --connector=" + table);

        assertFlows();
        assertThat(topics.idsOf(shop.letters())).hasSize(events / 5);
        assertThat(topics.idsOf(shop.events())).hasSize(events / 10 * 9 + 2);
        assertThat(keptRows()).isEqualTo(table.equals("own") ? 0 : events / 10);
    }

    @Test
    void aRedriveWhileTheConnectorIsStoppedDoesNotFailItsNextTask() throws Exception {
        shop = new ConvertedOutbox(pipeline.stack(), topics, "stopped")
                .withDeadLetters()
                .start("jsonb", CAST);
        outbox.execute("CREATE ROLE unrelated LOGIN");
        insert(1500, "CASE WHEN n % 10 = 0 THEN 'x' ELSE '' END || n");
        assertFlows();
        stop("stopped", "stopped");

        run(0, "deadletters redrive --all --yes --wait=0s --connector=stopped");
        pipeline.stack().connect().resume("stopped");

        assertFlows();
        assertThat(topics.idsOf(shop.letters())).hasSize(300);
        assertThat(outbox.text("SELECT has_any_column_privilege('unrelated', 'stopped_dead_letter', 'SELECT')::text"))
                .isEqualTo("false");
    }

    @Test
    void anIncompleteLetterOfAnAbortedTransactionKeepsNoRow() throws Exception {
        deploy(SMALL + " transforms.outbox.table.op.invalid.behavior=fatal transaction.boundary=interval"
                + " transaction.boundary.interval.ms=600000 skipped.operations=none");
        outbox.execute("ALTER PUBLICATION outbox SET (publish = 'insert, update')");
        UUID oversized = shop.insert("a", LARGE);
        outbox.execute("UPDATE outbox SET event_type = 'Changed'");
        shop.awaitFailure();
        assertThat(keptRows()).isOne();

        pipeline.stack().connect().put("outbox", shop.connector("").json());

        topics.await(shop.events(), oversized, SOON);
        assertThat(topics.records(shop.letters())).isEmpty();
        await().atMost(Duration.ofSeconds(15)).until(() -> keptRows() == 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {HOLD, STOCK})
    void aBacklogFromBeforeAColumnWasAddedIsDelivered(String settings) throws Exception {
        outbox.insert(OutboxRow.of("outbox").key("a").headers("[]"));
        UUID follower = shop.insert("a", "1");
        insert(10_000, "n");
        outbox.execute("ALTER TABLE outbox ADD tenant text DEFAULT 'acme'; ALTER PUBLICATION outbox SET TABLE outbox");
        UUID later = shop.insert("b", "1");

        deploy(settings + " transforms.outbox.table.fields.additional.placement=tenant:header");

        assertThat(Topics.headers(shop.await(shop.events(), later))).contains("tenant=acme");
        shop.run("deadletters discard --all --yes");
        assertThat(shop.await(shop.events(), follower).headers().lastHeader("tenant"))
                .isNull();
        assertThat(topics.idsOf(shop.events())).hasSize(10_002);
        assertThat(topics.idsOf(shop.letters())).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", STOCK})
    void aMisspelledColumnLosesNothingEvenIfErrorsAreTolerated(String settings) throws Exception {
        deploy(settings + " errors.tolerance=all accept.unsafe.settings=errors.tolerance"
                + " transforms.outbox.table.fields.additional.placement=tenannt:header");
        UUID id = shop.insert("a", "1");

        await().atMost(Duration.ofSeconds(15)).until(shop::awaitFailure, trace -> trace.contains("tenannt"));

        pipeline.stack().connect().put("outbox", shop.connector(settings).json());
        topics.await(shop.events(), id, SOON);
    }

    @Test
    void aRowThatCannotBeKeptIsNotSkippedEvenIfErrorsAreTolerated() throws Exception {
        deploy(STOCK + SMALL + " errors.tolerance=all");
        assertFlows();
        outbox.execute("ALTER ROLE outbox_cdc CONNECTION LIMIT 0");
        UUID oversized = shop.insert("a", LARGE);
        try {
            assertThat(shop.awaitFailure()).contains("ROW_NOT_KEPT:");
        } finally {
            outbox.execute("ALTER ROLE outbox_cdc CONNECTION LIMIT -1");
        }

        pipeline.stack().connect().restart("outbox", false);

        topics.await(shop.letters(), oversized, SOON);
        assertThat(keptRows()).isOne();
    }

    @Test
    void resolvingALetterKeepsTheRowThatAnotherPipelineNeeds() throws Exception {
        outbox.execute("SELECT pg_create_logical_replication_slot('audit', 'pgoutput')");
        String audit =
                "slot.name=audit topic.prefix=audit transforms.outbox.route.topic.replacement=audit.${routedByValue}"
                        + " transforms.outbox.dead.letter.topic=audit-letters";
        pipeline.stack().connect().put("audit", shop.connector(audit + SMALL).json());
        deploy(SMALL);
        UUID id = shop.insert("a", LARGE);
        topics.await("audit-letters", id, SOON);
        shop.await(shop.letters(), id);

        assertThat(run(1, "deadletters discard --all --yes").everything()).contains("SHARED_OUTBOX", "audit");

        // Retention does not wait for this slot, which is not registered.
        stop("audit", "audit");
        shop.run("deadletters redrive --all --yes --set payload=1");
        shop.await(shop.events(), id);
        assertThat(outbox.text("SELECT kept_for::text FROM outbox_kept_row")).isEqualTo("{audit}");

        pipeline.stack().connect().resume("audit");
        topics.await("audit.outbox", id, SOON);
        await().atMost(SOON).until(() -> keptRows() == 0);
    }

    @Test
    void deliveryByOnePipelineDoesNotResolveTheLetterOfAnother() throws Exception {
        outbox.execute("INSERT INTO outbox_slot (slot_name, publication_name, registered_lsn)"
                + " SELECT slot_name, 'outbox', lsn FROM pg_create_logical_replication_slot('audit', 'pgoutput')");
        deploy(SMALL);
        UUID id = shop.insert("a", LARGE);
        shop.await(shop.letters(), id);
        outbox.execute("DELETE FROM outbox;" + shop.insertSql(id, "a", "1"));
        shop.await(shop.events(), id);

        assertThat(run(3, "deadletters redrive --all --yes").everything()).contains("SHARED_OUTBOX");
        assertThat(run(1, "deadletters discard --all --yes").everything()).contains("SHARED_OUTBOX", "audit");

        run(0, "deadletters discard --all --yes --all-pipelines");
        assertThat(keptRows()).isZero();
    }

    @Test
    void lettersOfAnAbortedTransactionKeepNoRows() throws Exception {
        insert(150, "'x' || n");
        pipeline.stack().connect().put("outbox", shop.connector(CAST).json());
        assertThat(shop.awaitFailure()).contains("TOO_MANY_REJECTIONS:");

        pipeline.stack().connect().put("outbox", shop.connector("").json());

        topics.await(shop.events(), shop.insert("0", "1"), SOON);
        int letters = topics.idsOf(shop.letters()).size();
        assertThat(topics.idsOf(shop.events())).hasSize(151 - letters);
        assertThat(keptRows()).isEqualTo(letters);
    }

    @Test
    void eventsThatWereHeldBeforeAColumnWasAddedAreReleased() throws Exception {
        deploy(HOLD);
        List<UUID> held = hold(10);
        outbox.execute("ALTER TABLE outbox ADD tenant text DEFAULT 'acme'; ALTER PUBLICATION outbox SET TABLE outbox");
        stop("outbox", "outbox");
        pipeline.stack()
                .connect()
                .put(
                        "outbox",
                        shop.connector(HOLD + " transforms.outbox.table.fields.additional.placement=tenant:header")
                                .json());
        pipeline.stack().connect().resume("outbox");

        shop.run("deadletters redrive --all --yes --set-null headers");

        assertThat(Topics.headers(shop.await(shop.events(), held.get(0)))).contains("tenant=acme");
        shop.await(shop.events(), held.get(10));
        assertFlows();
        assertThat(topics.idsOf(shop.events())).hasSize(13).containsSubsequence(held);
    }

    @Test
    void aDiscardThatWouldReleaseAnotherPipelineNeedsConsent() throws Exception {
        outbox.execute("SELECT pg_create_logical_replication_slot('audit', 'pgoutput')");
        deploy(HOLD);
        pipeline.stack()
                .connect()
                .put(
                        "audit",
                        shop.connector(
                                        HOLD + " slot.name=audit topic.prefix=audit"
                                                + " transforms.outbox.route.topic.replacement=audit.${routedByValue} transforms.outbox.dead.letter.topic=audit-letters")
                                .json());
        List<UUID> held = hold(1);
        topics.await("audit-letters", held.get(0), SOON);

        assertThat(run(1, "deadletters discard --all --yes").everything()).contains("SHARED_OUTBOX", "audit");
        assertThat(outbox.text("SELECT count(*) FROM outbox_hold_decision")).isEqualTo("0");

        run(0, "deadletters discard --all --yes --all-pipelines");
        shop.await(shop.events(), held.get(1));
        topics.await("audit.outbox", held.get(1), SOON);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"io.outboxcdc.router.OutboxConnector", "io.debezium.connector.postgresql.PostgresConnector"})
    void aSignalIsNotAnEvent(String connector) throws Exception {
        outbox.execute(
                "CREATE TABLE commands (id text PRIMARY KEY, type text, data text); ALTER PUBLICATION outbox ADD TABLE commands");
        shop.connector("signal.data.collection=public.commands connector.class=" + connector)
                .without(ConnectorVariant.ROUTER + "table.include.list")
                .deploy(pipeline.stack().connect());

        outbox.execute("INSERT INTO commands VALUES ('1', 'log', '{\"message\": \"hello\"}')");

        assertFlows();
        assertThat(topics.records("outbox.public.commands")).hasSize(1);
        assertThat(topics.records(shop.letters())).isEmpty();
    }

    private void deploy(String settings) {
        shop.connector(settings).deploy(pipeline.stack().connect());
    }

    /** Returns the ids of a dead letter and its followers. */
    private List<UUID> hold(int followers) throws SQLException {
        List<UUID> ids = new ArrayList<>(
                List.of(outbox.insert(OutboxRow.of("outbox").key("a").headers("[]"))));
        while (ids.size() <= followers) {
            ids.add(shop.insert("a", "1"));
        }
        assertFlows();
        return ids;
    }

    private void insert(int events, String key) throws SQLException {
        outbox.execute(
                "INSERT INTO %1$s (aggregate_type, aggregate_id, payload) SELECT '%1$s', %2$s, '1' FROM generate_series(1, %3$s) AS n"
                        .formatted(shop.name(), key, events));
    }

    private void assertFlows() throws SQLException {
        shop.await(shop.events(), shop.insert("0", "1"));
    }

    private static int keptRows() throws SQLException {
        return Integer.parseInt(outbox.text("SELECT count(*) FROM outbox_kept_row"));
    }
}
