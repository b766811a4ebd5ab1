package io.outboxcdc.it.verify;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.delivery.ledger.Ledger;
import io.outboxcdc.demo.run.CommitClock;
import io.outboxcdc.demo.run.DemoSchema;
import io.outboxcdc.demo.run.OrderWriters;
import io.outboxcdc.demo.run.OutagePolicy;
import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.MockConnect;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.VerifyRun;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.PostgresAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.VerifyRun.CLEAN;
import static io.outboxcdc.it.fixture.VerifyRun.MONITOR;
import static io.outboxcdc.it.fixture.VerifyRun.NOT_CLEAN;
import static io.outboxcdc.it.fixture.VerifyRun.PASSWORD;
import static io.outboxcdc.it.fixture.VerifyRun.UNDECIDED;
import static org.assertj.core.api.Assertions.assertThat;

/** Runs {@code verify} on healthy pipelines, and on pipelines that were made to lose, duplicate or reorder events. */
@Tag("ci")
class VerifyIT extends VerifiedPipeline {

    private static final int NOT_CHECKED = 1;

    @Test
    @Tag("smoke")
    void aSoundPipelineIsCleanByCommitTimeAndByTheWritersCounter() throws Exception {
        writeOrders(500);

        VerifyRun byTime = verify("--aggregate-type", "order", "--aggregate-type", "customer", "--since", "1h");
        byTime.assertClean();
        assertThat(byTime.json().path("order_by").asText()).isEqualTo("commit-time");
        assertThat(byTime.count("order_not_judged")).isZero();
        assertThat(byTime.count("rows")).isEqualTo(500);

        outbox.execute("GRANT SELECT (payload) ON public.outbox TO " + MONITOR);
        VerifyRun byCounter =
                verify("--aggregate-type", "order", "--aggregate-type", "customer", "--order-by", "payload:/version");
        outbox.execute("REVOKE SELECT (payload) ON public.outbox FROM " + MONITOR);
        byCounter.assertClean();
        assertThat(byCounter.count("order_not_judged")).isZero();
    }

    /** An operator might otherwise replay events that are in an unread topic. */
    @Test
    void theReportNotesThatLossesDependOnTheSelectedTopics() throws Exception {
        insertAndAwait(OutboxRow.of("named"));
        UUID elsewhere = insertAndAwait(OutboxRow.of("unnamed"));

        VerifyRun run =
                verify("--topics", "outbox.event.named", "--aggregate-type", "named", "--aggregate-type", "unnamed");

        assertThat(run.ids("lost")).containsExactly(elsewhere.toString());
        assertThat(run.result().output()).contains("Only topics that match outbox.event.named were read");
    }

    @Test
    @Tag("faults")
    void rowsThatAToleranceOfErrorsSkipsAreLostByTheirIds() throws Exception {
        stopConnector();
        deploy(Map.of(
                "errors.tolerance",
                "all",
                "accept.unsafe.settings",
                "errors.tolerance",
                "transforms.outbox.on.invalid.event",
                "fail"));
        UUID before = outbox.insert(OutboxRow.of("tolerant"));
        List<String> skipped =
                List.of(insertBad("tolerant").toString(), insertBad("tolerant").toString());
        UUID after = outbox.insert(OutboxRow.of("tolerant"));

        VerifyRun run = verify("--aggregate-type", "tolerant");

        run.result().expect(NOT_CLEAN);
        assertThat(run.ids("lost")).containsExactlyInAnyOrderElementsOf(skipped);
        assertThat(run.result().output()).contains(skipped).doesNotContain(before.toString(), after.toString());
        stopConnector();
        pipeline.deployConnector();
    }

    @Test
    @Tag("faults")
    @Tag("smoke")
    void rowsThatASlotAdvancedByHandSkipsAreLostByTheirIds() throws Exception {
        insertAndAwait(OutboxRow.of("advanced"));
        List<String> skipped = insertBehindTheSlot("advanced", 3);
        outbox.insert(OutboxRow.of("advanced"));

        VerifyRun run = verify("--aggregate-type", "advanced");

        run.result().expect(NOT_CLEAN);
        assertThat(run.ids("lost")).containsExactlyInAnyOrderElementsOf(skipped);
        assertThat(run.json().path("slot_state").asText()).isEqualTo("confirmed");

        outbox.execute("""
                WITH again AS (DELETE FROM outbox WHERE id = ANY ('{%s}'::uuid[]) RETURNING *)
                INSERT INTO outbox (id, aggregate_type, aggregate_id, event_type, payload, headers)
                SELECT id, aggregate_type, aggregate_id, event_type, payload, headers FROM again ORDER BY created_at
                """.formatted(String.join(",", skipped)));
        VerifyRun after = verify("--aggregate-type", "advanced");
        assertThat(after.ids("lost")).isEmpty();
        assertThat(after.count("rows")).isEqualTo(5);
    }

    @Test
    void aDuplicateAndAnEventThatCameTooLateAreFoundWhereTheyAre() throws Exception {
        List<String> rows = insertBehindTheSlot("swapped", 2);
        for (String id : List.of(rows.get(1), rows.get(0), rows.get(0))) {
            send("outbox.event.swapped", id);
        }

        VerifyRun run = verify("--aggregate-type", "swapped", "--at-least-once");

        run.result().expect(NOT_CLEAN);
        assertThat(run.ids("out_of_order")).containsExactly(rows.get(0));
        assertThat(run.ids("duplicated")).containsExactly(rows.get(0));
        assertThat(run.ids("lost")).isEmpty();
        assertThat(run.json().path("findings").get(0).path("topic").asText()).isEqualTo("outbox.event.swapped");
    }

    @Test
    void duplicatesAloneAreNoFaultWhereTheyAreExpected() throws Exception {
        String id = insertBehindTheSlot("repeated", 1).get(0);
        send("outbox.event.repeated", id);
        send("outbox.event.repeated", id);

        verify("--aggregate-type", "repeated").result().expect(NOT_CLEAN);
        verify("--aggregate-type", "repeated", "--at-least-once").result().expect(CLEAN);
        for (boolean exactlyOnce : List.of(true, false)) {
            try (MockConnect connect = new MockConnect()) {
                Map<String, String> config = ConnectorVariant.shipped("outbox-connector.json");
                config.put("database.dbname", pipeline.stack().postgres().database());
                connect.put("outbox", config, "RUNNING", Map.of("lsn", 1, "exactly_once", exactlyOnce));

                verify("--aggregate-type", "repeated", "--connect-url", connect.url(), "--connector", "outbox")
                        .result()
                        .expect(exactlyOnce ? NOT_CLEAN : CLEAN);
            }
        }
    }

    @Test
    void aDeadLetterThatGotThroughAtTheSecondAttemptIsNotADuplicate() throws Exception {
        String id = insertAndAwait(OutboxRow.of("retried")).toString();
        send("outbox.dead-letter", id);
        send("outbox.dead-letter", id);

        VerifyRun run = verify("--aggregate-type", "retried");

        run.assertClean();
        assertThat(run.result().output()).containsPattern("dead letters redriven +1\\b");
    }

    @Test
    void aPartitionedTableWithTheStockRoutersColumnsIsEvaluatedByItsCounter() throws Exception {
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

        run.result().expect(NOT_CLEAN);
        assertThat(run.ids("out_of_order")).containsExactly(ids.get(1));
        assertThat(run.json().path("findings").findValuesAsText("kind")).isSubsetOf("out_of_order", "unknown");
    }

    @Test
    void aDeadLetterIsReportedAndNeitherPayloadNorPasswordShows() throws Exception {
        String bad = outbox.insertUnchecked(OutboxRow.of("dead/letter").key(" ").payload(SECRET_PAYLOAD))
                .toString();

        VerifyRun run = verify("--aggregate-type", "dead/letter");

        run.result().expect(NOT_CLEAN);
        assertThat(run.ids("dead_lettered")).containsExactly(bad);
        assertThat(run.result().everything() + run.json()).doesNotContain("not-to-be-shown");
    }

    @Test
    void anEventWhoseRowWasCleanedUpIsUnknownAndNotAFault() throws Exception {
        UUID id = insertAndAwait(OutboxRow.of("cleaned"));
        outbox.execute("DELETE FROM public.outbox WHERE id = '" + id + "'");

        VerifyRun whole = verify();

        assertThat(whole.ids("unknown")).contains(id.toString());
        assertThat(whole.result().output()).contains("recover-and-fail-over.md#after-a-failover");
        VerifyRun nothing = verify("--aggregate-type", "cleaned");
        assertThat(nothing.result().exitCode())
                .as("nothing was compared, which proves nothing")
                .isEqualTo(UNDECIDED);
        assertThat(nothing.result().output()).contains("No row was compared");
    }

    @Test
    void aFailedCheckIsReportedWithoutTheSecret() throws Exception {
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
        assertThat(noKafka.errorLines()).singleElement().asString().contains("Kafka refuses connections");
        assertThat(noKafka.everything()).doesNotContain(PASSWORD);
    }

    @Test
    void settingsThatOnlyKafkasAdminClientRefusesAreNamedInOneLine() throws Exception {
        Path client = Files.writeString(folder.resolve("client.properties"), "bootstrap.controllers=127.0.0.1:1\n");

        Outboxctl run = start(url(MONITOR), "--kafka-config", client.toString());

        assertThat(run.awaitExit(RUN)).isEqualTo(NOT_CHECKED);
        assertThat(run.errorLines()).singleElement().asString().contains("bootstrap.controllers");
    }

    /** By that slot's position, pending events would count as lost. */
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

    /** A script would otherwise read a stale verdict. */
    @Test
    void aRunThatFailsLeavesNoEarlierReport() throws Exception {
        Path report = Files.writeString(folder.resolve("earlier.json"), "{\"verdict\":\"clean\"}");

        Outboxctl failed = start(url("nobody"), "--json", report.toString());

        assertThat(failed.awaitExit(RUN)).isEqualTo(NOT_CHECKED);
        assertThat(report).isEmptyFile();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aReportThatTheStandardOutputDoesNotTakeIsAFailure() throws Exception {
        insertAndAwait(OutboxRow.of("unheard"));

        CommandResult run = Outboxctl.startScript(
                        Path.of("sh"),
                        Map.of("PGPASSWORD", PASSWORD),
                        "-c",
                        "exec \"$0\" \"$@\" >/dev/full",
                        TestHome.path().resolve("outboxctl").toString(),
                        "verify",
                        "--jdbc-url",
                        url(MONITOR),
                        "--bootstrap-servers",
                        pipeline.stack().bootstrapServers(),
                        "--aggregate-type",
                        "unheard",
                        "--json",
                        "-")
                .expect(NOT_CHECKED, RUN);
        assertThat(run.errors()).contains("the standard output cannot be written");
    }

    @ParameterizedTest
    @CsvSource({"bytea, 'which is bytea'", "text, 'has no JSON in column payload'"})
    void aPayloadThatTheServerCannotParseIsRefusedWithAdvice(String type, String advice) throws Exception {
        String table = "deep_" + type;
        createTable(table, "payload " + type);
        outbox.execute("INSERT INTO %s VALUES (gen_random_uuid(), 'deep', '1', now(), repeat('[', 100000)::%s)"
                .formatted(table, type));

        Outboxctl run = start(url(MONITOR), "--table", table, "--order-by", "payload:/version");

        assertThat(run.awaitExit(RUN)).isEqualTo(NOT_CHECKED);
        assertThat(run.errors()).contains(advice);
    }

    @Test
    void aHiddenListOfPartitionsAndAPayloadThatIsNotJsonAreNamedWithoutItsText() throws Exception {
        try (TestServer server = TestServer.start(PostgresVersion.PG14, folder.resolve("server"))) {
            server.run(
                    "CREATE TABLE outbox (id uuid, aggregate_type text, aggregate_id text, payload text) PARTITION BY LIST (aggregate_type)",
                    "CREATE TABLE outbox_rest PARTITION OF outbox DEFAULT",
                    "CREATE TABLE outbox_partition (sealed_lsn pg_lsn)",
                    "CREATE TABLE outbox_slot (registered_lsn pg_lsn)",
                    "INSERT INTO outbox VALUES (gen_random_uuid(), 'order', '1', '{not-to-be-shown')",
                    "CREATE ROLE reader LOGIN",
                    "GRANT SELECT ON outbox TO reader");
            String url = TestStacks.jdbcUrl(server.address()) + "?user=";

            Outboxctl hidden = start(url + "reader");
            assertThat(hidden.awaitExit(RUN)).isEqualTo(NOT_CHECKED);
            assertThat(hidden.errors())
                    .contains("GRANT SELECT ON public.outbox_partition, public.outbox_slot TO reader;");

            Outboxctl noJson = start(url + "postgres", "--order-by", "payload:/version");
            assertThat(noJson.awaitExit(RUN)).isEqualTo(NOT_CHECKED);
            assertThat(noJson.errors())
                    .contains("has no JSON in column payload")
                    .doesNotContain("{not");
        }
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

    private static void writeOrders(int events) throws Exception {
        try (DemoSchema schema = DemoSchema.create(pipeline.stack().postgres());
                OrderWriters writers = OrderWriters.start(
                        pipeline.stack().postgres(),
                        new Ledger(),
                        new CommitClock(),
                        events,
                        1_000,
                        OutagePolicy.FATAL)) {
            assertThat(writers.await(SOON)).isTrue();
        }
    }

    /** Its headers are no object, which the router refuses. */
    private static UUID insertBad(String aggregateType) throws SQLException {
        return outbox.insertUnchecked(OutboxRow.of(aggregateType).headers("[1]"));
    }

    private static void deploy(Map<String, String> changes) throws IOException {
        ObjectNode config = (ObjectNode) new ObjectMapper()
                .readTree(ConnectorVariant.file("outbox-connector.json").toFile());
        changes.forEach(config::put);
        pipeline.stack().connect().put(OutboxPipeline.CONNECTOR, config.toString());
        ConnectCalls.awaitRunning(pipeline.stack().connect(), OutboxPipeline.CONNECTOR, SOON);
    }
}
