package io.outboxcdc.it.sql.schema;

import io.outboxcdc.client.inbox.Inbox;
import io.outboxcdc.client.inbox.InboxRetention;
import io.outboxcdc.client.inbox.WaitingMessages;
import io.outboxcdc.client.outbox.Outbox;
import io.outboxcdc.client.outbox.OutboxEvent;
import io.outboxcdc.client.upkeep.OutboxUpkeep;
import io.outboxcdc.client.upkeep.UpkeepStep;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.it.sql.fixture.Upkeep;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.SqlScriptException;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.Home;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Scripts, writer, inbox and maintenance under names other than the standard ones. */
@Tag("ci")
class OwnNamesIT extends EachPostgresVersion {

    private static final TableName OUTBOX = new TableName("Billing EU", "order");
    private static final TableName INBOX = new TableName("Billing EU", "Seen-Ids");
    private static final PipelineNames NAMES = new PipelineNames("billing", OUTBOX, INBOX);
    private static final SqlScripts BILLING = SqlScripts.bundled().named(NAMES);

    @AfterEach
    void restoreSchemas() throws SQLException {
        database.run("DROP SCHEMA IF EXISTS \"Billing EU\" CASCADE", "CREATE SCHEMA IF NOT EXISTS public");
    }

    @Test
    @Tag("smoke")
    void eventsAreWrittenPublishedAndExpiredWithoutAPublicSchema() throws Exception {
        database.run("DROP SCHEMA public");
        SqlScripts everything = BILLING.with("outbox.polling", "on").with("outbox.table_free", "on");
        database.install(everything);
        database.install(everything);
        database.run("CREATE ROLE app LOGIN IN ROLE billing_outbox_writer");

        append(database, "app", OUTBOX);
        database.run("UPDATE " + OUTBOX.sql() + " SET created_at = now() - interval '30 days'");

        assertThat(maintain()).extracting(UpkeepStep::kind).containsExactly(UpkeepStep.Kind.KEPT);
        assertThat(consumeSlot("billing_outbox")).isEqualTo("1");
        assertThat(maintain()).extracting(UpkeepStep::kind).containsExactly(UpkeepStep.Kind.DELETED);
        assertThatThrownBy(() -> database.run("DROP PUBLICATION billing_outbox"))
                .hasMessageContaining(OUTBOX.sql());
    }

    @Test
    void aRenamedOutboxMovesToPartitionsThatAreDroppedInTime() throws Exception {
        database.run("DROP SCHEMA public");
        database.install(BILLING);
        database.install(SqlScripts.migrations()
                .named(NAMES)
                .only("migrations/outbox_to_partitions_1_prepare.sql", "migrations/outbox_to_partitions_2_swap.sql"));
        append(database, "postgres", OUTBOX);
        database.run(
                """
                UPDATE %1$s SET range_to = now() - interval '30 days'
                WHERE partition_name = (SELECT min(partition_name) FROM %1$s)""".formatted(Home.own(OUTBOX).sql("partition")),
                "UPDATE " + Home.own(OUTBOX).sql("upkeep") + " SET partition_by = NULL");

        List<String> sealed = Upkeep.objects(maintain(), UpkeepStep.Kind.SEALED);

        assertThat(sealed).singleElement().asString().matches("order_\\d{8}");
        assertThat(consumeSlot("billing_outbox")).isEqualTo("1");
        assertThat(Upkeep.objects(maintain(), UpkeepStep.Kind.DROPPED)).isEqualTo(sealed);
        database.run("CALL " + Home.own(OUTBOX).sql("maintain") + "()");
    }

    @Test
    @Tag("smoke")
    void theInboxInstallsAloneAndDeduplicates() throws Exception {
        database.install(BILLING.only("70_inbox.sql"));
        database.run("CREATE ROLE app LOGIN IN ROLE billing_inbox_consumer");
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setUrl(database.url("app"));
        Inbox inbox = Inbox.of("mail", INBOX);

        assertThat(inbox.handleOnce(source, "m1", connection -> {})).isTrue();
        assertThat(inbox.handleOnce(source, "m1", connection -> {})).isFalse();
        assertThat(WaitingMessages.of(source, "mail", INBOX).failed(1)).isEmpty();
        database.run("GRANT billing_inbox_owner TO app");
        assertThat(InboxRetention.of(source, "mail", Duration.ofDays(1), INBOX).forget("m1"))
                .isTrue();
    }

    @Test
    void twoPipelinesShareASchemaButNotATable() throws Exception {
        TableName events = TableName.parse("events");
        database.install(SqlScripts.bundled().with("outbox.polling", "on"));

        assertThatThrownBy(() -> database.install(BILLING.named(PipelineNames.of("billing"))))
                .isInstanceOfSatisfying(
                        SqlScriptException.class, e -> assertThat(e.sqlState()).contains("42P07"));
        database.install(BILLING.named(new PipelineNames("billing", events, TableName.parse("seen")))
                .with("outbox.polling", "on"));
        append(database, "postgres", events);

        assertThat(consumeSlot("outbox")).isEqualTo("0");
        assertThat(consumeSlot("billing_outbox")).isEqualTo("1");
        try (Connection connection = database.connect()) {
            database.run("SELECT pg_advisory_lock(hashtextextended('outbox upkeep', 0))");
            assertThat(OutboxUpkeep.round(connection, events))
                    .as("each outbox has its own lock")
                    .isEmpty();
        }
    }

    @Test
    void anApplicationTableWithAnInternalNameIsLeftAlone() throws Exception {
        database.run("CREATE TABLE event_slot (room text)", "INSERT INTO event_slot VALUES ('a')");

        database.install(BILLING.named(NAMES.withOutbox(TableName.parse("event"))));

        assertThat(database.one("SELECT s FROM event_slot s")).isEqualTo("(a)");
    }

    @Test
    void servicesOnOneServerCannotReadOrWriteEachOthersEvents() throws Exception {
        TestDatabase other = databases.create(version);
        database.install(BILLING);
        other.install(SqlScripts.bundled().named(PipelineNames.of("shop")));
        database.run("CREATE ROLE app LOGIN IN ROLE billing_outbox_writer, billing_outbox_owner");

        assertThatThrownBy(() -> append(other, "app", TableName.OUTBOX)).hasMessageContaining("42501");
        assertThatThrownBy(() -> other.runAs("app", "SELECT payload FROM outbox"))
                .hasMessageContaining("permission denied");
    }

    private static void append(TestDatabase target, String user, TableName table) throws SQLException {
        try (Connection connection = target.connect(user)) {
            connection.setAutoCommit(false);
            Outbox.builder()
                    .table(table.toString())
                    .build()
                    .append(connection, OutboxEvent.of("Invoice", "7").withPayload(Map.of("total", 1)));
            connection.commit();
        }
    }

    private List<UpkeepStep> maintain() throws Exception {
        database.run("UPDATE " + Home.own(OUTBOX).sql("upkeep") + " SET require_audit = false");
        try (Connection connection = database.connect()) {
            return OutboxUpkeep.round(connection, OUTBOX);
        }
    }

    private String consumeSlot(String slot) throws SQLException {
        return database.one("SELECT count(*) FROM pg_logical_slot_get_binary_changes('" + slot + "', NULL, NULL,"
                + " 'proto_version', '1', 'publication_names', '" + slot + "') WHERE get_byte(data, 0) = ascii('I')");
    }
}
