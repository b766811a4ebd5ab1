package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.ConvertedOutbox;
import io.outboxcdc.it.fixture.FailedTask;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.StackReset;
import io.outboxcdc.it.fixture.Topics;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.sql.SQLException;
import java.util.UUID;

import static io.outboxcdc.it.fixture.ConnectorVariant.ROUTER;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The slot passes an event only if its topic, its dead letter or a kept row has all of it. */
@Tag("full")
class IncompleteDeadLetterIT extends OperatedPipeline {

    private static final String OVERSIZED = '"' + "x".repeat(1_500_000) + '"';
    private static final String RAISED_LIMIT = "2000000";

    @AfterEach
    void removeConnectors() {
        StackReset.removeConnectors(connect());
    }

    @ParameterizedTest
    @CsvSource({
        "own, connector.class=io.outboxcdc.router.OutboxConnector",
        "tolerant, connector.class=io.debezium.connector.postgresql.PostgresConnector errors.tolerance=all"
    })
    void anOversizedEventOfAnOwnTableArrivesInOrderOnceTheLimitsAreRaised(String name, String settings)
            throws Exception {
        ConvertedOutbox own = new ConvertedOutbox(pipeline.stack(), topics, name)
                .withDeadLetters()
                .start("jsonb", settings);
        UUID invalid = insertAndDelete(own, "", "1");
        UUID before = insertAndDelete(own, "a", "1");
        own.await(own.events(), before);
        UUID oversized = insertAndDelete(own, "a", OVERSIZED);
        UUID after = insertAndDelete(own, "a", "3");

        awaitRefusal(own);
        assertThat(topics.idsOf(own.events())).containsExactly(before);
        raiseLimits(own, own.connector(settings));

        topics.await(own.events(), after, SOON);
        assertThat(topics.idsOf(own.events())).containsExactly(before, oversized, after);
        assertThat(own.await(own.events(), oversized).value()).hasSize(OVERSIZED.length());
        assertThat(topics.idsOf(own.letters())).containsExactly(invalid);
    }

    @Test
    void theShippedTableDeadLettersAnOversizedEventOnlyWhileItsRowExists() throws Exception {
        ConvertedOutbox shipped = startShipped();
        UUID kept = shipped.insert("b", OVERSIZED);
        UUID before = shipped.insert("a", "1");
        shipped.await(shipped.events(), before);
        assertThat(Topics.header(shipped.await(shipped.letters(), kept), "outbox.error.reason"))
                .isEqualTo("RECORD_TOO_LARGE");

        UUID deleted = insertAndDelete(shipped, "a", OVERSIZED);
        UUID after = shipped.insert("a", "3");
        awaitRefusal(shipped);
        raiseLimits(shipped, shipped.connector(""));

        topics.await(shipped.events(), after, SOON);
        assertThat(topics.idsOf(shipped.events())).containsExactly(before, deleted, after);
        assertThat(topics.idsOf(shipped.letters())).containsExactly(kept);
        assertThat(outbox.text("SELECT string_agg(event_id, ' ') FROM outbox_kept_row"))
                .isEqualTo(kept.toString());
    }

    @Test
    void anOversizedEventIsRedrivenAfterAnotherJobHasEmptiedTheTable() throws Exception {
        ConvertedOutbox shipped = startShipped();
        shipped.await(shipped.events(), shipped.insert("a", "1"));
        UUID oversized = shipped.insert("a", OVERSIZED);
        UUID after = shipped.insert("a", "3");
        shipped.await(shipped.letters(), oversized);
        await().atMost(SOON).until(() -> outbox.text("SELECT count(*) FROM outbox_held"), "2"::equals);

        outbox.execute("TRUNCATE outbox");
        raiseLimits(shipped, shipped.connector(""));

        assertThat(shipped.rebuild(oversized, "").value()).asString(UTF_8).isEqualTo(OVERSIZED);
        shipped.await(shipped.events(), after);
        assertThat(topics.idsOf(shipped.events())).hasSize(3).endsWith(oversized, after);
        assertThat(outbox.text("SELECT count(*) FROM outbox_kept_copy")).isEqualTo("0");
    }

    @Test
    void theValueOfADroppedTypeArrivesOnceDebeziumReadsItAsText() throws Exception {
        ConvertedOutbox own = new ConvertedOutbox(pipeline.stack(), topics, "dropped").withDeadLetters();
        own.connector("").createTable(outbox, "jsonb");
        outbox.execute(
                "CREATE TYPE gone AS ENUM ('dropped'); ALTER TABLE dropped ALTER aggregate_type TYPE gone USING NULL");
        UUID undecodable = insertAndDelete(own, "a", "1");
        outbox.execute("ALTER TABLE dropped ALTER aggregate_type TYPE text; DROP TYPE gone");
        UUID after = own.insert("a", "2");
        connect()
                .put(
                        own.name(),
                        own.connector("include.unknown.datatypes=false").json());
        awaitRefusal(own);

        connect()
                .put(own.name(), own.connector("include.unknown.datatypes=true").json());

        topics.await(own.events(), after, SOON);
        assertThat(topics.idsOf(own.events())).containsExactly(undecodable, after);
    }

    @Test
    void anOperatorCanAcceptTheIncompleteDeadLetter() throws Exception {
        ConvertedOutbox own = new ConvertedOutbox(pipeline.stack(), topics, "accepted")
                .withDeadLetters()
                .start("jsonb", "");
        UUID oversized = own.insert("a", OVERSIZED);
        UUID after = own.insert("a", "2");
        awaitRefusal(own);

        connect()
                .put(
                        own.name(),
                        own.connector(ROUTER + "on.incomplete.dead.letter=send").json());

        topics.await(own.events(), after, SOON);
        assertThat(topics.idsOf(own.events())).containsExactly(after);
        assertThat(topics.idsOf(own.letters())).containsExactly(oversized);
    }

    /** Two tests use the shipped table and its topics, so each begins with new ones. */
    private static ConvertedOutbox startShipped() throws Exception {
        StackReset.removeConnectors(connect());
        StackReset.apply(pipeline.stack());
        topics.close();
        topics = new Topics(pipeline.stack().bootstrapServers());
        outbox.dropAllChecks();
        ConvertedOutbox shipped = new ConvertedOutbox(pipeline.stack(), topics, "outbox");
        shipped.connector("").deploy(connect());
        return shipped;
    }

    /** Writes an event as Debezium's guides do. */
    private static UUID insertAndDelete(ConvertedOutbox table, String key, String payload) throws SQLException {
        UUID id = UUID.randomUUID();
        outbox.execute("BEGIN; %s DELETE FROM %s WHERE id = '%s'; COMMIT"
                .formatted(table.insertSql(id, key, payload), table.name(), id));
        return id;
    }

    private static void awaitRefusal(ConvertedOutbox table) {
        assertThat(FailedTask.awaitCause(connect(), table.name())).startsWith("DEAD_LETTER_INCOMPLETE:");
    }

    private static void raiseLimits(ConvertedOutbox table, ConnectorVariant connector) throws Exception {
        kafka().configure(table.events(), "max.message.bytes", RAISED_LIMIT);
        ConnectorVariant raised = connector
                .with("producer.override.max.request.size", RAISED_LIMIT)
                .with(ROUTER + "max.record.bytes", "1900000");
        connect().put(table.name(), raised.json());
    }
}
