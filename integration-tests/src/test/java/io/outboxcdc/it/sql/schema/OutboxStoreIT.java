package io.outboxcdc.it.sql.schema;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.operations.slot.SlotRegistry;
import io.outboxcdc.pipeline.binding.RecordedCluster;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistrations;
import io.outboxcdc.relay.database.ClusterRecord;
import io.outboxcdc.relay.database.Statements;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.SlotRow;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import io.outboxcdc.sql.internal.task.store.Home;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.RowsBeforeSlot;
import io.outboxcdc.sql.internal.task.store.StoredTable;
import io.outboxcdc.sql.internal.task.store.SupportingTable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;

import static io.outboxcdc.sql.TableName.OUTBOX;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The programs must agree on whether an outbox has a slot registry, and on whether a receipt is valid. */
@Tag("ci")
class OutboxStoreIT extends EachPostgresVersion {

    @BeforeEach
    void install() throws SQLException {
        database.apply(SqlScripts.bundled().with("outbox.polling", "on"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            # change                                                                 | exists | readable | owned like the outbox
            SELECT                                                                   | true   | true     | true
            DROP TABLE outbox_slot_log CASCADE                                       | true   | true     | true
            ALTER TABLE outbox_slot DROP receipt CASCADE, DROP delivered_at CASCADE  | true   | true     | true
            ALTER TABLE outbox_slot OWNER TO postgres                                | true   | true     | false
            REVOKE SELECT ON outbox_slot FROM outbox_cdc                             | true   | false    | true
            REVOKE USAGE ON SCHEMA outbox_cdc FROM PUBLIC                            | true   | false    | true
            DROP TABLE outbox_slot CASCADE                                           | false  | false    | false
            DROP TABLE outbox_slot CASCADE; CREATE TABLE outbox_cdc.outbox_slot (room text); GRANT SELECT ON outbox_slot TO PUBLIC | false | false | false
            """)
    void everyReaderFindsTheSameRegistry(String change, boolean exists, boolean readable, boolean owned)
            throws SQLException {
        database.run(change);

        try (Connection cdc = database.connect("outbox_cdc")) {
            StoredTable registry = OutboxStore.open(cdc, OUTBOX).table(SLOT);
            assertThat(List.of(registry.exists(), registry.isReadable(), registry.ownedLikeOutbox()))
                    .containsExactly(exists, readable, owned);
            assertThat(OutboxStore.search(cdc, SLOT)).isEqualTo(exists ? List.of(registry) : List.of());
            assertThat(new CatalogReader(cdc).table(OUTBOX, "").orElseThrow().hasRegistry())
                    .isEqualTo(exists);
            assertThat(SlotRegistrations.read(cdc, OUTBOX, "outbox").isPresent())
                    .isEqualTo(readable);

            SlotRegistry ofRecovery = SlotRegistry.of(cdc, "outbox", List.of(OUTBOX));
            if (exists && !readable) {
                assertThatThrownBy(ofRecovery::read)
                        .isInstanceOfSatisfying(
                                SQLException.class,
                                e -> assertThat(e.getSQLState()).isEqualTo("42501"));
            } else {
                assertThat(ofRecovery.read()).hasSize(exists ? 1 : 0);
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            UPDATE outbox_slot SET owes_events = false               | true
            UPDATE outbox_slot SET registered_at = clock_timestamp() | false
            UPDATE outbox_slot SET delivered_lsn = delivered_lsn + 8 | false
            UPDATE outbox_slot SET receipt = receipt - 'lsn'         | false
            UPDATE outbox_slot SET delivered_at = NULL               | false
            UPDATE outbox_slot SET receipt = 'null'                  | false
            ALTER TABLE outbox_slot DROP receipt CASCADE             | false
            """)
    void everyReaderAcceptsTheSameReceipts(String change, boolean valid) throws SQLException {
        database.run("""
                UPDATE outbox_slot SET delivered_at = clock_timestamp(), delivered_lsn = registered_lsn,
                    receipt = jsonb_build_object('connector', 'outbox', 'cluster', 'A', 'lsn', registered_lsn)""", change);

        try (Connection connection = database.connect()) {
            assertThat(OutboxStore.slots(connection, OUTBOX)
                            .row("outbox")
                            .flatMap(SlotRow::receipt)
                            .isPresent())
                    .isEqualTo(valid);
            assertThat(RecordedCluster.read(connection, List.of("outbox"), List.of())
                            .isPresent())
                    .isEqualTo(valid);
            assertThat(new ClusterRecord(new Statements(connection, OUTBOX)).claim("B"))
                    .isEqualTo(valid ? "A" : "B");
        }
    }

    @Test
    void theStoreKnowsEveryTableOfTheScriptsAndWaitsForNoLock() throws SQLException {
        List<String> installed = database.query(
                "SELECT relname FROM pg_class WHERE relnamespace = 'outbox_cdc'::regnamespace AND relkind IN ('r', 'v') AND starts_with(relname, 'outbox_')");

        try (Connection migration = database.connect();
                Connection monitor = database.connect("outbox_monitor")) {
            SqlTransactions.begin(migration);
            Sql.execute(migration, "LOCK outbox, " + String.join(", ", installed));
            Sql.execute(monitor, "SET lock_timeout = '10s'");
            OutboxStore store = OutboxStore.open(monitor, OUTBOX);

            assertThat(Arrays.stream(SupportingTable.values())
                            .filter(kind -> store.table(kind).exists())
                            .map(kind -> kind.nameBeside(OUTBOX)))
                    .containsExactlyInAnyOrderElementsOf(installed);
        }
    }

    @Test
    void aPrivilegeOnSomeColumnsCountsOnlyForThose() throws SQLException {
        try (Connection cdc = database.connect("outbox_cdc")) {
            StoredTable registry = OutboxStore.probe(cdc, OUTBOX, SLOT);

            assertThat(registry.allows("UPDATE", "receipt")).isTrue();
            assertThat(registry.allows("UPDATE", "owes_events")).isFalse();
            assertThat(registry.allows("UPDATE")).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"It's \"100%\" {mine}", "a_name_of_sixty_three_bytes_which_leaves_no_room_for_any_suffix"})
    void aJournalIsFoundBesideAnOwnTableOfAnyName(String name) throws SQLException {
        TableName own = new TableName("public", name);
        database.run(
                "CREATE TABLE " + own.sql() + " (id uuid)",
                "CREATE TABLE " + new Home(own.schema(), own).sql(SupportingTable.DEAD_LETTER)
                        + " (letter_fingerprint uuid)");

        try (Connection connection = database.connect()) {
            OutboxStore store = OutboxStore.open(connection, own);

            assertThat(Arrays.stream(SupportingTable.values())
                            .filter(kind -> store.table(kind).ownedLikeOutbox()))
                    .containsExactly(SupportingTable.DEAD_LETTER);
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void onlyRowsThatWereWrittenBeforeASlotPrecedeIt(boolean before, boolean after) throws SQLException {
        database.run("SELECT pg_drop_replication_slot('outbox')", before ? Events.INSERT : "SELECT");
        database.run(
                "SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')", after ? Events.INSERT : "SELECT");

        try (Connection connection = database.connect()) {
            RowsBeforeSlot rows = new RowsBeforeSlot(connection, OUTBOX.sql(), "outbox");

            assertThat(rows.exist("outbox")).isEqualTo(before);
            // The horizon can be older than the slot, so it may miss rows. It must never report a later one.
            assertThat(rows.existBeforeHorizon() && !before).isFalse();
        }
    }

    @Test
    void aFailedTransactionIsRolledBackAndRestoresAutoCommit() throws SQLException {
        try (Connection connection = database.connect()) {
            assertThatThrownBy(() -> SqlTransactions.run(connection, () -> {
                        Sql.execute(connection, "DELETE FROM outbox_slot");
                        throw new InterruptedException();
                    }))
                    .isInstanceOf(InterruptedException.class);

            assertThat(connection.getAutoCommit()).isTrue();
            assertThat(Sql.number(connection, "SELECT count(*) FROM outbox_slot"))
                    .isOne();
        }
    }

    @Test
    void aFailedRollbackDoesNotHideTheFirstError() throws SQLException {
        try (Connection connection = database.connect()) {
            assertThatThrownBy(() -> SqlTransactions.run(connection, () -> {
                        long own = Sql.number(connection, "SELECT pg_backend_pid()");
                        database.run("SELECT pg_terminate_backend(" + own + ", 60000)");
                        throw new IllegalStateException();
                    }))
                    .isInstanceOf(IllegalStateException.class)
                    .satisfies(first -> assertThat(first.getSuppressed())
                            .hasOnlyElementsOfType(SQLException.class)
                            .hasSize(1));
        }
    }
}
