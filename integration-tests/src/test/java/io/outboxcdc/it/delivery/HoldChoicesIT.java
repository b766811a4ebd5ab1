package io.outboxcdc.it.delivery;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.ConvertedOutbox;
import io.outboxcdc.it.fixture.FailedTask;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.PrintedAdvice;
import io.outboxcdc.it.fixture.StackReset;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.ConnectorVariant.ROUTER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** With {@code on.invalid.event} unset, no event overtakes an invalid one. A task that cannot hold fails, and names the choices. */
@Tag("full")
class HoldChoicesIT extends OperatedPipeline {

    private static final String CODE = "EVENT_INVALID";

    @TempDir
    Path folder;

    @AfterEach
    void removeConnectors() {
        StackReset.removeConnectors(connect());
    }

    @Test
    @Tag("ci")
    void theShippedPipelineKeepsTheOrderOfAnEventThatItsTopicRefuses() throws Exception {
        String topic = "outbox.event.order";
        kafka().createTopic(topic, Map.of("max.message.bytes", "20000"));
        pipeline.deployConnector();
        OutboxRow event = OutboxRow.of("order").key("a");
        UUID first = outbox.insert(event);
        UUID refused = outbox.insert(event.payload('"' + "x".repeat(30_000) + '"'));
        UUID third = outbox.insert(event);
        delivered(OutboxRow.of("customer"));
        assertThat(topics.idsOf(topic)).containsExactly(first);

        kafka().configure(topic, "max.message.bytes", "1048588");
        connect().restart("outbox", false); // the task would learn the new limit only after a while
        run(0, "deadletters redrive --yes " + refused);

        topics.await(topic, third, SOON);
        assertThat(topics.idsOf(topic)).containsExactly(first, refused, third);
    }

    @Test
    @Tag("ci")
    void installingTheTablesAsTheErrorSaysKeepsTheOrder() throws Exception {
        ConvertedOutbox own = new ConvertedOutbox(pipeline.stack(), topics, "own");
        ConnectorVariant connector = withOwnRoles(own);
        connector.deploy(connect());
        List<UUID> events = writeValidInvalidValid(own);
        PrintedAdvice error = new PrintedAdvice(CODE, FailedTask.awaitCause(connect(), own.name()));
        assertThat(error.text()).startsWith(CODE + ":");

        run(0, error.first("outboxctl (holds install .*)"));

        topics.await(own.events(), own.insert("b", "{}"), SOON);
        assertThat(topics.idsOf(own.events())).contains(events.get(0)).doesNotContain(events.get(2));
        assertThat(findings(1, connector.withDebeziumsClass())).contains("HOLDS_REMAIN");
        run(0, "deadletters redrive --all --yes --connector=own --set-null headers");
        topics.await(own.events(), events.get(2), SOON);
        assertThat(topics.idsOf(own.events())).containsSubsequence(events).hasSize(4);
        assertThat(findings(0, connector.withDebeziumsClass())).doesNotContain("HOLDS_REMAIN");
    }

    @Test
    void installingTheTablesAsDeploySaysEndsItsWarning() throws Exception {
        ConnectorVariant connector = withOwnRoles(new ConvertedOutbox(pipeline.stack(), topics, "planned"));
        PrintedAdvice warning =
                PrintedAdvice.of(CODE, PrintedAdvice.in(json(0, "deploy --dry-run " + file(connector))));
        String install = warning.first("outboxctl (holds install .*)")
                .replace("FILE", file(connector).toString());

        run(0, install);
        run(0, install);

        assertThat(findings(0, connector)).doesNotContain(CODE);
        assertThat(outbox.text("SELECT has_table_privilege('outbox_monitor', 'planned_cdc.planned_waiting', 'SELECT')"))
                .isEqualTo("t");
        run(0, "schema apply --only=outbox --table=planned");
        assertThat(outbox.text("SELECT to_regclass('planned_cdc.planned_slot') IS NULL"))
                .isEqualTo("t");
    }

    @ParameterizedTest
    @CsvSource({
        "overtaken, connector.class=io.outboxcdc.router.OutboxConnector",
        "stock, connector.class=io.debezium.connector.postgresql.PostgresConnector errors.tolerance=all"
    })
    void choosingDeadLettersAsTheErrorSaysLetsLaterEventsOvertake(String name, String settings) throws Exception {
        ConvertedOutbox own = new ConvertedOutbox(pipeline.stack(), topics, name).start("jsonb", settings);
        List<UUID> events = writeValidInvalidValid(own);
        assertThat(FailedTask.awaitCause(connect(), name))
                .startsWith(CODE + ":")
                .contains("dead-letter");
        assertThat(topics.idsOf(own.events())).doesNotContain(events.get(2));

        connect()
                .put(
                        name,
                        own.connector(settings)
                                .with(ROUTER + "on.invalid.event", "dead-letter")
                                .json());

        topics.await(own.events(), events.get(2), SOON);
        assertThat(topics.idsOf(own.events())).containsExactly(events.get(0), events.get(2));
        assertThat(topics.idsOf(own.letters())).containsExactly(events.get(1));
    }

    @Test
    void theOffsetOfAFrozenWorkerIsReplacedByTheSlotsPosition() throws Exception {
        ConvertedOutbox own = new ConvertedOutbox(pipeline.stack(), topics, "frozen");
        ConnectorVariant connector = withOwnRoles(own);
        run(0, "holds install --connector-config " + file(connector));
        outbox.execute("SELECT pg_copy_logical_replication_slot('frozen', 'unconfirmed')");
        connector.deploy(connect());
        List<UUID> events = writeValidInvalidValid(own);
        own.await(own.events(), own.insert("b", "{}"));
        dropSlot("frozen", "frozen");
        // As a successor leaves them that started before the offset was stored, and has undone its steps.
        outbox.execute("SELECT pg_copy_logical_replication_slot('unconfirmed', 'frozen')");
        outbox.execute("""
                DELETE FROM frozen_cdc.frozen_held;
                UPDATE frozen_cdc.frozen_hold_reader SET undone_after = first_step, undone_before = 2 * first_step,
                    first_step = 2 * first_step, committed_step = 2 * first_step, version = version + 1""");

        connect().resume("frozen");

        await().atMost(SOON).until(() -> outbox.number("SELECT count(*) FROM frozen_cdc.frozen_waiting") == 2);
        own.await(own.events(), own.insert("b", "{}"));
        run(0, "deadletters redrive --all --yes --connector=frozen --set-null headers");
        own.await(own.events(), events.get(2));
        assertThat(topics.idsOf(own.events()).stream().distinct()).containsSubsequence(events);
    }

    @Test
    void aSnapshotHoldsLikeTheStream() throws Exception {
        ConvertedOutbox own = new ConvertedOutbox(pipeline.stack(), topics, "snapshot");
        ConnectorVariant connector =
                withOwnRoles(own).with("snapshot.mode", "initial").without(ROUTER + "snapshot.events");
        outbox.execute("GRANT SELECT ON snapshot TO snapshot_login");
        run(0, "holds install --connector-config " + file(connector));
        List<UUID> events = writeValidInvalidValid(own);

        connector.deploy(connect());

        own.await(own.letters(), events.get(1));
        UUID streamed = own.insert("a", "{}");
        own.await(own.events(), own.insert("b", "{}"));
        run(0, "deadletters redrive --all --yes --connector=snapshot --set-null headers");
        own.await(own.events(), streamed);
        assertThat(topics.idsOf(own.events()))
                .containsSubsequence(events.get(0), events.get(1), events.get(2), streamed)
                .hasSize(5);
    }

    /** The limit postpones the rest of the batch, which must include the changes that bypass the router. */
    @Test
    void aRouterWithAPredicateHolds() throws Exception {
        ConvertedOutbox own = new ConvertedOutbox(pipeline.stack(), topics, "chosen");
        ConnectorVariant connector = withPredicate(withOwnRoles(own), "TopicNameMatches")
                .with("predicates.outbox.pattern", ".*\\.chosen")
                .without(ROUTER + "table.include.list")
                .with("table.include.list", "public.chosen,public.customer");
        outbox.execute("CREATE TABLE customer (id int PRIMARY KEY); ALTER PUBLICATION chosen ADD TABLE customer");
        run(0, "holds install --connector-config " + file(connector));
        List<UUID> events = writeValidInvalidValid(own);
        outbox.execute("""
                INSERT INTO customer VALUES (1);
                INSERT INTO chosen (id, aggregate_type, aggregate_id, payload, headers) VALUES (gen_random_uuid(), 'chosen', 'b', '1', '[]');
                INSERT INTO customer VALUES (2)""");

        connect()
                .put(
                        "chosen",
                        connector.with(ROUTER + "hold.max.aggregates", "1").json());
        assertThat(FailedTask.awaitCause(connect(), "chosen")).startsWith("HOLD_LIMIT:");
        connect()
                .put("chosen", connector.without(ROUTER + "hold.max.aggregates").json());
        UUID healthy = own.insert("c", "{}");
        topics.await(own.events(), healthy, SOON);
        assertThat(topics.idsOf(own.events())).containsExactly(events.get(0), healthy);
        assertThat(topics.idsOf(own.letters())).hasSize(2);
        assertThat(topics.records("chosen.public.customer")).hasSize(2);

        run(0, "deadletters redrive --yes --connector=chosen --set-null headers " + events.get(1));
        topics.await(own.events(), events.get(2), SOON);
        assertThat(topics.idsOf(own.events())).containsSubsequence(events).hasSize(4);
    }

    @Test
    void theInstallationIsRefusedUntilTheNamedSettingIsGone() throws Exception {
        ConnectorVariant connector = withPredicate(
                        withOwnRoles(new ConvertedOutbox(pipeline.stack(), topics, "refused")), "RecordIsTombstone")
                .with(ROUTER + "negate", "true");

        assertThat(run(1, "holds install --connector-config " + file(connector)).everything())
                .contains("HOLD_UNSUPPORTED", ROUTER + "predicate");
        assertThat(outbox.text("SELECT to_regclass('refused_cdc.refused_held') IS NULL"))
                .isEqualTo("t");

        run(
                0,
                "holds install --connector-config "
                        + file(connector.without(ROUTER + "predicate").without(ROUTER + "negate")));
    }

    @Test
    void oneDiscardEndsAQueueOfOversizedEvents() throws Exception {
        ConvertedOutbox own = new ConvertedOutbox(pipeline.stack(), topics, "queue");
        ConnectorVariant connector = withOwnRoles(own);
        run(0, "holds install --connector-config " + file(connector));
        kafka().createTopic(own.events(), Map.of("max.message.bytes", "2000"));
        connector.deploy(connect());
        for (int i = 0; i < 7; i++) {
            own.insert("a", '"' + "x".repeat(3_000) + '"');
        }
        UUID valid = own.insert("a", "{}");
        await().atMost(SOON).until(() -> outbox.number("SELECT count(*) FROM queue_cdc.queue_waiting") == 8);
        await().atMost(SOON).until(() -> topics.idsOf(own.letters()).size() == 1);

        JsonNode redrive = json(3, "deadletters redrive --all --yes --connector=queue --set payload=1");
        assertThat(redrive.path("still_held").asInt()).isEqualTo(7);
        await().atMost(SOON).until(() -> topics.idsOf(own.letters()).size() == 2);
        stop("queue", "queue");
        JsonNode stopped = json(3, "deadletters discard --all --yes --connector=queue");
        assertThat(stopped.path("still_held").asInt()).isEqualTo(6);
        connect().resume("queue");
        await().atMost(SOON).until(() -> topics.idsOf(own.letters()).size() == 3);

        JsonNode discard = json(0, "deadletters discard --all --yes --connector=queue");

        assertThat(discard.path("discarded").asInt()).isEqualTo(5);
        topics.await(own.events(), valid, SOON);
        assertThat(topics.idsOf(own.events())).hasSize(2);
        run(0, "deadletters list --connector=queue");
        kafka().configure(own.events(), "max.message.bytes", "1048588"); // or deploy would refuse other connectors
    }

    @Test
    void oneRedriveCorrectsTheTypeOfAWholeQueue() throws Exception {
        ConvertedOutbox own = new ConvertedOutbox(pipeline.stack(), topics, "mistyped");
        ConnectorVariant connector = withOwnRoles(own).with(ROUTER + "route.topic.allow.list", "retyped");
        run(0, "holds install --connector-config " + file(connector));
        List<UUID> events = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            events.add(own.insert("a", String.valueOf(i)));
        }
        connector.deploy(connect());
        own.await(own.letters(), events.getFirst());
        await().atMost(SOON).until(() -> outbox.number("SELECT count(*) FROM mistyped_cdc.mistyped_waiting") == 8);

        JsonNode redrive = json(0, "deadletters redrive --all --yes --connector=mistyped --set aggregate_type=retyped");

        assertThat(redrive.path("redriven").asInt()).isEqualTo(8);
        assertThat(topics.idsOf("outbox.event.retyped")).isEqualTo(events);
        run(0, "deadletters list --connector=mistyped");
    }

    @Test
    void aDiscardByReasonLeavesAFollowerWithAnotherReason() throws Exception {
        ConvertedOutbox own = new ConvertedOutbox(pipeline.stack(), topics, "mixed");
        ConnectorVariant connector = withOwnRoles(own);
        run(0, "holds install --connector-config " + file(connector));
        kafka().createTopic(own.events(), Map.of("max.message.bytes", "2000"));
        UUID oversized = own.insert("a", '"' + "x".repeat(3_000) + '"');
        List<UUID> events = writeValidInvalidValid(own);
        connector.deploy(connect());
        own.await(own.letters(), oversized);
        await().atMost(SOON).until(() -> outbox.number("SELECT count(*) FROM mixed_cdc.mixed_waiting") == 4);

        JsonNode discard = json(3, "deadletters discard --reason=RECORD_TOO_LARGE --yes --connector=mixed");

        assertThat(discard.path("discarded").asInt()).isOne();
        assertThat(discard.path("still_held").asInt()).isEqualTo(2);
        own.await(own.events(), events.get(0));
        assertThat(topics.idsOf(own.events())).hasSize(1);
        kafka().configure(own.events(), "max.message.bytes", "1048588"); // or deploy would refuse other connectors
    }

    private static ConnectorVariant withPredicate(ConnectorVariant connector, String type) {
        return connector
                .with("predicates", "outbox")
                .with("predicates.outbox.type", "org.apache.kafka.connect.transforms.predicates." + type)
                .with(ROUTER + "predicate", "outbox");
    }

    /** Creates a table whose owner and login have none of the shipped roles. */
    private static ConnectorVariant withOwnRoles(ConvertedOutbox table) throws Exception {
        ConnectorVariant connector = table.connector("database.user=" + table.name() + "_login");
        connector.createTable(outbox, "jsonb");
        outbox.execute(
                "CREATE ROLE %1$s_login LOGIN REPLICATION PASSWORD '%2$s'; CREATE ROLE %1$s_app; ALTER TABLE %1$s OWNER TO %1$s_app"
                        .formatted(table.name(), pipeline.stack().cdcPassword()));
        return connector;
    }

    private static List<UUID> writeValidInvalidValid(ConvertedOutbox table) throws Exception {
        UUID first = table.insert("a", "1");
        UUID invalid = UUID.randomUUID();
        outbox.execute(
                "INSERT INTO %1$s (id, aggregate_type, aggregate_id, payload, headers) VALUES ('%2$s', '%1$s', 'a', '2', '[]')"
                        .formatted(table.name(), invalid));
        return List.of(first, invalid, table.insert("a", "3"));
    }

    private List<String> findings(int exitCode, ConnectorVariant connector) throws Exception {
        return PrintedAdvice.in(json(exitCode, "deploy --dry-run " + file(connector))).stream()
                .map(PrintedAdvice::code)
                .toList();
    }

    private Path file(ConnectorVariant connector) throws Exception {
        String name = ConnectorVariant.settings(connector.json()).getOrDefault("slot.name", "");
        return Files.writeString(
                folder.resolve("connector.json"), connector.with("name", name).json());
    }
}
