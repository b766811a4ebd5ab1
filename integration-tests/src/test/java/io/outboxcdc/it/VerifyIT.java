package io.outboxcdc.it;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.cli.demo.CommitClock;
import io.outboxcdc.cli.demo.DemoSchema;
import io.outboxcdc.cli.demo.OrderWriters;
import io.outboxcdc.client.ledger.Ledger;
import io.outboxcdc.it.sql.BaseBackup;
import io.outboxcdc.it.sql.PostgresVersion;
import io.outboxcdc.it.sql.TestServer;
import io.outboxcdc.stack.GivenDatabaseConsent;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.PostgresAddress;
import io.outboxcdc.stack.StartupProgress;
import io.outboxcdc.stack.sql.OutboxSql;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.VerifyRun.CLEAN;
import static io.outboxcdc.it.VerifyRun.MONITOR;
import static io.outboxcdc.it.VerifyRun.NOT_CLEAN;
import static io.outboxcdc.it.VerifyRun.PASSWORD;
import static io.outboxcdc.it.VerifyRun.UNDECIDED;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * The check of a running pipeline, on pipelines that are sound and on such as were made to lose events. What would break:
 * trust in a check that sees nothing.
 */
class VerifyIT {

    private static final Duration SOON = Duration.ofMinutes(3);
    private static final Duration RUN = Duration.ofMinutes(5);
    private static final String SECRET_PAYLOAD = "{\"card\": \"4111-not-to-be-shown\"}";
    private static final int NOT_CHECKED = 1;

    private static OutboxPipeline pipeline;
    private static OutboxTable outbox;

    @TempDir
    private Path folder;

    @BeforeAll
    static void start() throws SQLException {
        pipeline = OutboxPipeline.start(TestHome.options(), GivenDatabaseConsent.NONE, StartupProgress.SILENT);
        outbox = new OutboxTable(pipeline.stack().postgres());
        outbox.execute("ALTER ROLE " + MONITOR + " PASSWORD '" + PASSWORD + "'");
    }

    @AfterAll
    static void stop() {
        if (pipeline != null) {
            pipeline.close();
        }
    }

    @Test
    void aSoundPipelineIsCleanByCommitTimeAndByTheWritersCounter() throws Exception {
        writeOrders(500);

        VerifyRun byTime = verify(
                "--aggregate-type",
                "order",
                "--aggregate-type",
                "customer",
                "--aggregate-type",
                "custommer",
                "--since",
                "1h");
        assertThat(byTime.exitCode()).as(byTime.process().everything()).isEqualTo(CLEAN);
        assertThat(byTime.process().output()).contains("Nothing was compared of custommer");
        assertThat(byTime.json().path("order_by").asText()).isEqualTo("commit-time");
        assertThat(byTime.json().path("counts").path("order_not_judged").asLong())
                .isZero();
        assertThat(byTime.json().path("counts").path("rows").asLong()).isEqualTo(500);

        outbox.execute("GRANT SELECT (payload) ON public.outbox TO " + MONITOR);
        VerifyRun byCounter =
                verify("--aggregate-type", "order", "--aggregate-type", "customer", "--order-by", "payload:/version");
        outbox.execute("REVOKE SELECT (payload) ON public.outbox FROM " + MONITOR);
        assertThat(byCounter.exitCode()).as(byCounter.process().everything()).isEqualTo(CLEAN);
        assertThat(byCounter.json().path("counts").path("order_not_judged").asLong())
                .isZero();
    }

    /** What would break: somebody sends events again that are in a topic which was not read. */
    @Test
    void lossesAreSaidToDependOnTheTopicsThatWereNamed() throws Exception {
        insertAndAwait(OutboxRow.of("named"));
        UUID elsewhere = insertAndAwait(OutboxRow.of("unnamed"));

        VerifyRun run =
                verify("--topics", "outbox.event.named", "--aggregate-type", "named", "--aggregate-type", "unnamed");

        assertThat(run.ids("lost")).containsExactly(elsewhere.toString());
        assertThat(run.process().output()).contains("Only topics that match outbox.event.named were read");
    }

    /** What would break: the rows that were never delivered are in no query of the outbox any more, and all is said to be clean. */
    @Test
    void whatUpkeepHasTakenOffUnreadLeavesTheResultUndecided() throws Exception {
        insertAndAwait(OutboxRow.of("sealed"));
        outbox.execute("INSERT INTO outbox_partition (partition_name, range_from, range_to, sealed_at, kept_because)"
                + " VALUES ('outbox_unread', now() - interval '2 days', now() - interval '1 day', now(),"
                + " 'not dropped: slot outbox has confirmed 0/1, not yet 0/2')");
        try {
            VerifyRun all = verify("--aggregate-type", "sealed");
            assertThat(all.exitCode()).as(all.process().everything()).isEqualTo(UNDECIDED);
            assertThat(all.process().output()).contains("Not compared: outbox_unread, which upkeep has taken off");

            VerifyRun later = verify("--aggregate-type", "sealed", "--since", "1h");
            assertThat(later.exitCode()).as(later.process().everything()).isEqualTo(CLEAN);
        } finally {
            outbox.execute("DELETE FROM outbox_partition WHERE partition_name = 'outbox_unread'");
        }
    }

    @Test
    @Tag("also-faults")
    void rowsThatAToleranceOfErrorsSkipsAreLostByTheirIds() throws Exception {
        stopConnector();
        deploy(Map.of("errors.tolerance", "all", "transforms.outbox.on.invalid.event", "fail"));
        UUID before = outbox.insert(OutboxRow.of("tolerant"));
        List<String> skipped =
                List.of(insertBad("tolerant").toString(), insertBad("tolerant").toString());
        UUID after = outbox.insert(OutboxRow.of("tolerant"));

        VerifyRun run = verify("--aggregate-type", "tolerant");

        assertThat(run.exitCode()).as(run.process().everything()).isEqualTo(NOT_CLEAN);
        assertThat(run.ids("lost")).containsExactlyInAnyOrderElementsOf(skipped);
        assertThat(run.process().output()).contains(skipped).doesNotContain(before.toString(), after.toString());
        stopConnector();
        pipeline.deployConnector();
    }

    @Test
    @Tag("also-faults")
    void rowsThatASlotAdvancedByHandSkipsAreLostByTheirIds() throws Exception {
        insertAndAwait(OutboxRow.of("advanced"));
        List<String> skipped = insertBehindTheSlot("advanced", 3);
        outbox.insert(OutboxRow.of("advanced"));

        VerifyRun run = verify("--aggregate-type", "advanced");

        assertThat(run.exitCode()).as(run.process().everything()).isEqualTo(NOT_CLEAN);
        assertThat(run.ids("lost")).containsExactlyInAnyOrderElementsOf(skipped);
        assertThat(run.json().path("slot_state").asText()).isEqualTo("confirmed");

        String page = Files.readString(TestHome.path().resolve("docs/how-to/verify-a-running-pipeline.md"));
        int begin = page.indexOf("WITH again");
        outbox.execute(page.substring(begin, page.indexOf("```", begin))
                .replace(":'ids'", "'{" + String.join(",", skipped) + "}'"));
        VerifyRun after = verify("--aggregate-type", "advanced");
        assertThat(after.ids("lost")).isEmpty();
        assertThat(after.json().path("counts").path("rows").asLong()).isEqualTo(5);
    }

    @Test
    void aRepeatAndAnEventThatCameTooLateAreFoundWhereTheyAre() throws Exception {
        List<String> rows = insertBehindTheSlot("swapped", 2);
        for (String id : List.of(rows.get(1), rows.get(0), rows.get(0))) {
            send("outbox.event.swapped", id);
        }

        VerifyRun run = verify("--aggregate-type", "swapped", "--at-least-once");

        assertThat(run.exitCode()).as(run.process().everything()).isEqualTo(NOT_CLEAN);
        assertThat(run.ids("out_of_order")).containsExactly(rows.get(0));
        assertThat(run.ids("duplicated")).containsExactly(rows.get(0));
        assertThat(run.ids("lost")).isEmpty();
        assertThat(run.json().path("findings").get(0).path("topic").asText()).isEqualTo("outbox.event.swapped");
    }

    @Test
    void repeatsAloneAreNoFaultWhereTheyAreExpected() throws Exception {
        String id = insertBehindTheSlot("repeated", 1).get(0);
        send("outbox.event.repeated", id);
        send("outbox.event.repeated", id);

        assertThat(verify("--aggregate-type", "repeated").exitCode()).isEqualTo(NOT_CLEAN);
        assertThat(verify("--aggregate-type", "repeated", "--at-least-once").exitCode())
                .isEqualTo(CLEAN);
    }

    /** Only then are the topics read a second time, from their beginnings. */
    @Test
    void aLostRowIsFoundSinceATimeAlsoWhereItsTopicHoldsOlderRecords() throws Exception {
        List<String> rows = insertBehindTheSlot("aged", 2);
        send("outbox.event.aged", UUID.randomUUID().toString(), Instant.now().minus(Duration.ofDays(1)));
        send("outbox.event.aged", rows.get(0));

        VerifyRun run = verify("--aggregate-type", "aged", "--since", "1h");

        assertThat(run.exitCode()).as(run.process().everything()).isEqualTo(NOT_CLEAN);
        assertThat(run.ids("lost")).containsExactly(rows.get(1));
    }

    /** What would break: a run before the commit cannot see the row, and the next one leaves it out. */
    @Test
    void aRowOfALongTransactionBelongsToTheTimeOfItsCommit() throws Exception {
        Instant since;
        try (Connection connection = pipeline.stack().postgres().connect();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.execute("INSERT INTO public.outbox (id, aggregate_type, aggregate_id, event_type, payload)"
                    + " VALUES (gen_random_uuid(), 'long', 'l1', 'Begun', '{}')");
            since = Instant.now();
            connection.commit();
        }

        for (String order : List.of("commit-time", "none", "aggregate_id")) {
            VerifyRun run = verify("--aggregate-type", "long", "--since", since.toString(), "--order-by", order);

            assertThat(run.exitCode()).as(run.process().everything()).isEqualTo(CLEAN);
            assertThat(run.process().output()).containsPattern("rows compared +1\\b");
        }
    }

    /** What would break: events are sent again that are in Kafka, behind somebody else's transaction. */
    @Test
    void whatLiesBehindAnOpenTransactionIsOnItsWay() throws Exception {
        insertAndAwait(OutboxRow.of("behind").key("b1"));
        try (KafkaProducer<String, String> other = openTransaction("outbox.event.behind", "b1")) {
            String waiting = outbox.insert(OutboxRow.of("behind").key("b1")).toString();

            VerifyRun run = verify("--aggregate-type", "behind", "--grace", "5s");

            assertThat(run.exitCode()).as(run.process().everything()).isEqualTo(UNDECIDED);
            assertThat(run.ids("on_the_way")).containsExactly(waiting);
            assertThat(run.process().output()).contains("transaction is open in [outbox.event.behind-");
            other.abortTransaction();
        }
        assertThat(verify("--aggregate-type", "behind").exitCode()).isEqualTo(CLEAN);
    }

    /** What would break: all is called clean, and a repeat lies where nothing can be read yet. */
    @Test
    void aTopicThatCannotBeReadToItsEndIsNotClean() throws Exception {
        String id = insertAndAwait(OutboxRow.of("hidden").key("1")).toString();
        try (KafkaProducer<String, String> other = openTransaction("outbox.event.hidden", "1")) {
            send("outbox.event.hidden", id);

            VerifyRun run = verify("--aggregate-type", "hidden", "--grace", "5s");

            assertThat(run.exitCode()).as(run.process().everything()).isEqualTo(UNDECIDED);
            other.abortTransaction();
        }
        assertThat(verify("--aggregate-type", "hidden").ids("duplicated")).containsExactly(id);
    }

    /** What would break: an event is called lost, and sent again, that is in a topic which was not there at first. */
    @Test
    void anOpenTransactionIsWaitedForAlsoInATopicThatIsMadeMeanwhile() throws Exception {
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

        assertThat(waiting.awaitExit(RUN)).as(waiting.everything()).isEqualTo(CLEAN);
    }

    @Test
    void aDeadLetterThatGotThroughAtTheSecondAttemptIsNoRepeat() throws Exception {
        String id = insertAndAwait(OutboxRow.of("retried")).toString();
        send("outbox.dead-letter", id);
        send("outbox.dead-letter", id);

        VerifyRun run = verify("--aggregate-type", "retried");

        assertThat(run.exitCode()).as(run.process().everything()).isEqualTo(CLEAN);
        assertThat(run.process().output()).containsPattern("dead letters sent again +1\\b");
    }

    @Test
    void aPartitionedTableWithTheStockRoutersColumnsIsJudgedByItsCounter() throws Exception {
        outbox.execute("""
                CREATE TABLE public.parts (id uuid, aggregatetype text, aggregateid text, payload jsonb, seq bigint,
                    created_at timestamptz DEFAULT now()) PARTITION BY RANGE (created_at)""");
        outbox.execute(
                "CREATE TABLE public.parts_all PARTITION OF public.parts FOR VALUES FROM ('2000-01-01') TO (MAXVALUE)");
        outbox.execute("GRANT SELECT (id, aggregatetype, aggregateid, seq, created_at) ON public.parts TO " + MONITOR);
        List<String> ids = new ArrayList<>();
        for (int seq = 1; seq <= 3; seq++) {
            String id = UUID.randomUUID().toString();
            ids.add(id);
            outbox.execute("INSERT INTO public.parts (id, aggregatetype, aggregateid, seq) VALUES ('" + id
                    + "', 'part', '1', " + seq + ")");
        }
        for (int sent : List.of(0, 2, 1)) {
            send("parts.topic", ids.get(sent));
        }

        VerifyRun run = verify("--table", "public.parts", "--topics", "parts\\..+", "--order-by", "seq");

        assertThat(run.exitCode()).as(run.process().everything()).isEqualTo(NOT_CLEAN);
        assertThat(run.ids("out_of_order")).containsExactly(ids.get(1));
        assertThat(run.json().path("findings").findValuesAsText("kind")).isSubsetOf("out_of_order", "unknown");
    }

    @Test
    void rowsThatWaitForAStoppedConnectorAreOnTheWayAndThenArrive() throws Exception {
        stopConnector();
        String waiting = outbox.insert(OutboxRow.of("waiting")).toString();

        VerifyRun run = verify("--aggregate-type", "waiting", "--grace", "1s");

        assertThat(run.exitCode()).as(run.process().everything()).isEqualTo(UNDECIDED);
        assertThat(run.ids("on_the_way")).containsExactly(waiting);
        pipeline.deployConnector();
        assertThat(verify("--aggregate-type", "waiting", "--grace", "180s").exitCode())
                .isEqualTo(CLEAN);
    }

    /** What would break: events that only wait for the connector are called lost, and sent again. */
    @Test
    void aStandbyWithoutTheSlotDoesNotTellWhatIsLost() throws Exception {
        insertAndAwait(OutboxRow.of("standby"));
        Path copy = folder.resolve("standby");
        String unread;
        try (TestServer primary = TestServer.start(PostgresVersion.PG18, folder.resolve("primary"))) {
            try (Connection connection = primary.connect()) {
                OutboxSql.inFolder(TestHome.path().resolve("sql")).applyTo(connection);
            }
            unread = new OutboxTable(primary.address())
                    .insert(OutboxRow.of("unread"))
                    .toString();
            BaseBackup.take(primary, copy);
        }
        BaseBackup.makeStandby(copy, "");
        try (TestServer standby = TestServer.start(PostgresVersion.PG18, copy)) {
            VerifyRun run = VerifyRun.of(standby.address(), pipeline.stack().bootstrapServers(), folder);

            assertThat(run.exitCode()).as(run.process().everything()).isEqualTo(UNDECIDED);
            assertThat(run.ids("on_the_way")).containsExactly(unread);
            assertThat(run.process().output()).contains("is on the primary alone");
        }
    }

    @Test
    void aDeadLetterIsReportedAndNeitherPayloadNorPasswordShows() throws Exception {
        String bad = outbox.insertUnchecked(OutboxRow.of("dead/letter").payload(SECRET_PAYLOAD))
                .toString();

        VerifyRun run = verify("--aggregate-type", "dead/letter");

        assertThat(run.exitCode()).as(run.process().everything()).isEqualTo(NOT_CLEAN);
        assertThat(run.ids("dead_lettered")).containsExactly(bad);
        assertThat(run.process().everything() + run.json()).doesNotContain("not-to-be-shown");
    }

    @Test
    void anEventWhoseRowWasCleanedUpIsUnknownAndNotAFault() throws Exception {
        UUID id = insertAndAwait(OutboxRow.of("cleaned"));
        outbox.execute("DELETE FROM public.outbox WHERE id = '" + id + "'");

        VerifyRun whole = verify();

        assertThat(whole.ids("unknown")).contains(id.toString());
        VerifyRun nothing = verify("--aggregate-type", "cleaned");
        assertThat(nothing.exitCode())
                .as("nothing was compared, which proves nothing")
                .isEqualTo(UNDECIDED);
        assertThat(nothing.process().output()).contains("No row was compared");
    }

    @Test
    void whatCannotBeCheckedIsNamedWithoutTheSecret() throws Exception {
        Outboxctl wrongPassword = Outboxctl.start(
                "verify",
                "--bootstrap-servers",
                pipeline.stack().bootstrapServers(),
                "--jdbc-url",
                url(MONITOR) + "&password=wrong-" + PASSWORD);
        assertThat(wrongPassword.awaitExit(RUN)).isEqualTo(NOT_CHECKED);
        assertThat(wrongPassword.errorLines()).singleElement().asString().contains("cannot be reached");
        assertThat(wrongPassword.everything()).doesNotContain(PASSWORD);

        Path client = Files.writeString(
                folder.resolve("client.properties"),
                "default.api.timeout.ms=1500\n"
                        + "request.timeout.ms=1000\nbootstrap.servers=127.0.0.1:1\nsasl.jaas.config=" + PASSWORD
                        + "\n");
        Outboxctl noKafka = Outboxctl.startWith(
                Map.of("PGPASSWORD", PASSWORD),
                "verify",
                "--kafka-config",
                client.toString(),
                "--jdbc-url",
                url(MONITOR) + "&sslpassword=of-a-key");
        assertThat(noKafka.awaitExit(RUN)).isEqualTo(NOT_CHECKED);
        assertThat(noKafka.errorLines()).singleElement().asString().contains("Kafka cannot be read");
        assertThat(noKafka.everything()).doesNotContain(PASSWORD);
    }

    /** What would break: events that wait for the slot of their own database are called lost. */
    @Test
    void aSlotOfAnotherDatabaseIsRefused() throws Exception {
        outbox.execute("CREATE DATABASE billing");
        PostgresAddress given = pipeline.stack().postgres();
        try (Connection connection = new PostgresAddress(
                                given.host(), given.port(), "billing", given.user(), given.password())
                        .connect();
                Statement statement = connection.createStatement()) {
            statement.execute(
                    "CREATE TABLE outbox (id uuid, aggregate_type text, aggregate_id text, created_at timestamptz)");
            statement.execute("GRANT SELECT ON outbox TO " + MONITOR);
        }

        Outboxctl refused = start(url(MONITOR).replace("/" + given.database() + "?", "/billing?"));

        assertThat(refused.awaitExit(RUN)).isEqualTo(NOT_CHECKED);
        assertThat(refused.errors()).contains("slot outbox belongs to database " + given.database(), "--slot");
    }

    @Test
    void aMissingRightIsNamedWithItsGrant() throws Exception {
        outbox.execute("CREATE ROLE visitor LOGIN PASSWORD '" + PASSWORD + "'");

        Outboxctl refused = start(url("visitor"));

        assertThat(refused.awaitExit(RUN)).isEqualTo(NOT_CHECKED);
        assertThat(refused.errorLines())
                .singleElement()
                .asString()
                .contains("GRANT SELECT (id, aggregate_type, aggregate_id, created_at, xmin, xmax, cmin) ON outbox TO"
                        + " visitor");
    }

    private VerifyRun verify(String... more) throws Exception {
        return VerifyRun.of(pipeline.stack(), folder, more);
    }

    private static Outboxctl start(String jdbcUrl, String... more) throws Exception {
        List<String> arguments = new ArrayList<>(
                List.of("verify", "--bootstrap-servers", pipeline.stack().bootstrapServers(), "--jdbc-url", jdbcUrl));
        arguments.addAll(List.of(more));
        return Outboxctl.startWith(Map.of("PGPASSWORD", PASSWORD), arguments.toArray(String[]::new));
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

    private static String url(String user) {
        PostgresAddress address = pipeline.stack().postgres();
        return "jdbc:postgresql://%s:%d/%s?user=%s".formatted(address.host(), address.port(), address.database(), user);
    }

    private static UUID insertAndAwait(OutboxRow row) throws Exception {
        UUID id = outbox.insert(row);
        try (Topics topics = new Topics(pipeline.stack())) {
            topics.await("outbox.event." + row.aggregateType(), id, SOON);
        }
        return id;
    }

    private static void writeOrders(int events) throws Exception {
        try (DemoSchema schema = DemoSchema.create(pipeline.stack().postgres());
                OrderWriters writers = OrderWriters.start(
                        pipeline.stack().postgres(), new Ledger(), new CommitClock(), events, 1_000)) {
            assertThat(writers.await(SOON)).isTrue();
        }
    }

    /** Its headers are no object, which the router refuses. */
    private static UUID insertBad(String aggregateType) throws SQLException {
        return outbox.insertUnchecked(OutboxRow.of(aggregateType).headers("[1]"));
    }

    /**
     * Rows that the connector never sees: while it is stopped the slot is moved over them and its offsets are forgotten.
     * With its offsets kept it would go on without a word as long as the slot holds the WAL from there on, and fail
     * otherwise.
     */
    private static List<String> insertBehindTheSlot(String aggregateType, int rows) throws Exception {
        pipeline.stack().connect().stop(OutboxPipeline.CONNECTOR);
        await().atMost(SOON).until(() -> outbox.slotIsFree());
        List<String> ids = new ArrayList<>();
        for (int i = 0; i < rows; i++) {
            ids.add(outbox.insert(OutboxRow.of(aggregateType)).toString());
        }
        outbox.execute("SELECT pg_replication_slot_advance('outbox', pg_current_wal_lsn())");
        pipeline.stack().connect().deleteOffsets(OutboxPipeline.CONNECTOR);
        pipeline.stack().connect().delete(OutboxPipeline.CONNECTOR);
        pipeline.deployConnector();
        return ids;
    }

    private static void stopConnector() {
        pipeline.stack().connect().delete(OutboxPipeline.CONNECTOR);
        await().atMost(SOON).until(() -> outbox.slotIsFree());
    }

    private static void deploy(Map<String, String> changes) throws IOException {
        ObjectNode config = (ObjectNode) new ObjectMapper()
                .readTree(TestHome.path()
                        .resolve("connector-configs/outbox-connector.json")
                        .toFile());
        changes.forEach(config::put);
        pipeline.stack().connect().put(OutboxPipeline.CONNECTOR, config.toString());
        pipeline.stack().connect().awaitRunning(OutboxPipeline.CONNECTOR, SOON);
    }

    private static void send(String topic, String id) throws Exception {
        send(topic, id, Instant.now());
    }

    private static void send(String topic, String id, Instant time) throws Exception {
        ProducerRecord<String, String> record =
                new ProducerRecord<>(topic, null, time.toEpochMilli(), "1", SECRET_PAYLOAD);
        record.headers().add("id", id.getBytes(UTF_8));
        Map<String, Object> settings =
                Map.of("bootstrap.servers", pipeline.stack().bootstrapServers());
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.send(record).get();
        }
    }
}
