package io.outboxcdc.it.sql.retention;

import io.outboxcdc.client.upkeep.UpkeepStep.Kind;
import io.outboxcdc.it.fixture.DocumentedSql;
import io.outboxcdc.it.sql.fixture.ConstantWriters;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.it.sql.fixture.Upkeep;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

import static io.outboxcdc.it.sql.fixture.Upkeep.objects;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The steps of docs/how-to/maintain.md#partition-an-existing-outbox, as far as a database shows them. */
@Tag("ci")
class PartitionMoveIT extends EachPostgresVersion {
    private static final String PUBLISHED = "SELECT DISTINCT array_to_string(array(SELECT attname FROM pg_attribute"
            + " WHERE attrelid = prrelid AND attnum = ANY (prattrs) ORDER BY attnum), ',') FROM pg_publication_rel";

    @SuppressWarnings("NullAway.Init") // before each test
    private Upkeep upkeep;

    @BeforeEach
    void createOutbox() throws SQLException {
        upkeep = Upkeep.of(database, "none");
        database.run("CREATE ROLE shop LOGIN", "GRANT outbox_writer TO shop", "CREATE ROLE legacy LOGIN");
        database.run("GRANT INSERT ON outbox TO legacy", "CREATE TABLE business (n int)");
    }

    @Test
    @Tag("smoke")
    void noEventIsLostAndNoWriterIsStoppedByIt() throws Exception {
        try (ConstantWriters writers = ConstantWriters.start(database, 3, "2s");
                Connection late = database.connect();
                Statement statement = late.createStatement();
                PreparedStatement prepared = late.prepareStatement(Events.INSERT)) {
            for (int i = 0; i < 10; i++) {
                prepared.execute();
            }
            // A transaction that has written before the swap, elsewhere, and writes an event after it.
            late.setAutoCommit(false);
            statement.execute("INSERT INTO business VALUES (1)");
            prepare();
            writers.awaitProgress();
            swap();
            prepared.execute();
            writers.awaitProgress();
            late.commit();
            writers.close();

            assertThat(writers.failures()).isEmpty();
            assertThat(upkeep.confirmAll()).isEqualTo((int) writers.written() + 11);
            assertThat(database.one("SELECT count(*) FROM (SELECT id FROM outbox UNION ALL SELECT id FROM"
                            + " outbox_unpartitioned) e"))
                    .isEqualTo(Long.toString(writers.written() + 11));
        }
    }

    @Test
    void privilegesChecksAndPublishedColumnsAreTheSame() throws Exception {
        prepare();
        prepare();
        swap();
        swap();

        database.runAs("shop", Events.INSERT);
        database.runAs("legacy", Events.INSERT);
        assertThatThrownBy(() -> database.runAs("shop", Events.insertWith("aggregate_type", "'a b'")))
                .hasMessageContaining("event refused by \"outbox_aggregate_type_legal\"");
        for (String role : List.of("shop", "legacy")) {
            assertThatThrownBy(() ->
                            database.runAs(role, Events.INSERT.replace("INTO outbox", "INTO outbox_unpartitioned")))
                    .hasMessageContaining("permission denied");
        }
        assertThatThrownBy(() -> database.run(Events.INSERT.replace("INTO outbox", "INTO outbox_unpartitioned")))
                .hasMessageContaining("outbox_sealed");
        assertThat(upkeep.confirmAll()).isEqualTo(2);
        if (version.isAtLeast(15)) {
            assertThat(database.query(PUBLISHED))
                    .containsExactly("id,aggregate_type,aggregate_id,event_type,payload,headers");
        }
        assertThat(upkeep.round()).singleElement().asString().startsWith("kept outbox_unpartitioned: the retention");
    }

    @Test
    void columnPrivilegesAndLaterGrantsAreCopied() throws Exception {
        database.run(
                "CREATE ROLE careful LOGIN",
                "GRANT INSERT (id, aggregate_type, aggregate_id, event_type, payload) ON outbox TO careful");
        prepare();
        database.run("CREATE ROLE late LOGIN", "GRANT INSERT ON outbox TO late WITH GRANT OPTION");
        database.runAs("late", "GRANT INSERT ON outbox TO legacy");
        swap();

        for (String writer : List.of("careful", "late", "legacy")) {
            database.runAs(writer, Events.INSERT);
        }
        assertThat(database.queryAs("outbox_monitor", "SELECT aggregate_id FROM outbox WHERE xmin IS NOT NULL"))
                .hasSize(3);
        assertThatThrownBy(() -> database.runAs("careful", "SELECT payload FROM outbox"))
                .hasMessageContaining("permission denied");
    }

    @Test
    void aColumnThatWasAddedSinceHasToBeInBoth() throws Exception {
        prepare();
        database.run("ALTER TABLE outbox ADD COLUMN tenant text");
        prepare();

        assertThatThrownBy(this::swap).hasMessageContaining("column tenant is not the same in public.outbox_next");
        database.run("ALTER TABLE outbox_next ADD COLUMN tenant text");
        swap();
    }

    /** Both would stay with the old table: a writer would be refused, or let in where nobody is. */
    @Test
    void foreignKeysAndPoliciesAreNamed() throws Exception {
        database.run(
                "CREATE TABLE cause (event uuid CONSTRAINT of_event REFERENCES outbox)",
                "CREATE POLICY tenants ON outbox USING (true)");
        prepare();

        assertThatThrownBy(this::swap)
                .hasMessageContaining("foreign key of_event of public.cause")
                .hasMessageContaining("policy tenants on table public.outbox");
    }

    /** As when all migrations are applied at each start of an application. */
    @Test
    void appliedAgainWhenTheOldTableIsMissingItDoesNothing() throws Exception {
        prepare();
        swap();
        database.run("DROP TABLE outbox_unpartitioned", Events.INSERT);
        String state = """
                SELECT concat_ws(' ', oid, relname, relacl) FROM pg_class WHERE relnamespace::regnamespace::text ~ '^public$|_cdc'
                UNION ALL SELECT p::text FROM pg_publication_rel p
                UNION ALL SELECT p::text FROM outbox_partition p
                UNION ALL SELECT o::text FROM outbox o ORDER BY 1""";
        List<String> before = database.query(state);

        swap();

        assertThat(database.query(state)).isEqualTo(before);
        database.run(Events.INSERT);
        assertThat(upkeep.confirmAll()).isEqualTo(2);
    }

    /** It would go on with the old table, which is closed. */
    @Test
    void aViewIsRecreatedInTheTransactionOfTheSwap() throws Exception {
        String view = "CREATE VIEW orders AS SELECT id, aggregate_type, aggregate_id, event_type, payload FROM outbox";
        database.run(view);
        prepare();

        assertThatThrownBy(this::swap).hasMessageContaining("on view public.orders uses public.outbox");
        database.run("BEGIN", "DROP VIEW orders", script("2_swap"), view, "COMMIT");

        database.run(Events.INSERT.replace("INTO outbox", "INTO orders"));
        assertThat(upkeep.confirmAll()).isEqualTo(1);
    }

    @Test
    void anotherKindOfPartitionsThanThoseThatArePreparedIsRefusedUntilTheStepIsUndone() throws Exception {
        prepare();
        database.run("SET outbox.partition_by = 'hour'");

        assertThatThrownBy(this::prepare)
                .hasMessageContaining("is \"hour\" and public.outbox_next is partitioned by day")
                .hasMessageContaining("undo this step");
        database.run(DocumentedSql.of("how-to/maintain.md#retention", "Partition an existing outbox")
                .get(0));
        prepare();
        database.run("RESET outbox.partition_by");
        prepare();

        assertThat(database.one("SELECT partition_by FROM outbox_upkeep")).isEqualTo("hour");
        assertThat(database.one("SELECT count(*) > 100 FROM pg_inherits WHERE inhparent = 'outbox_next'::regclass"))
                .isEqualTo("t");
    }

    /** It would not find what it has not published yet. */
    @Test
    void anOutboxThatTheRelayPublishesIsNotMoved() throws Exception {
        database.apply(SqlScripts.inFolder(TestDatabase.SCRIPTS).with("outbox.polling", "on"));
        database.run("ALTER TABLE outbox ALTER COLUMN published_at DROP DEFAULT");

        assertThatThrownBy(this::prepare).hasMessageContaining("the polling relay publishes public.outbox");
    }

    @Test
    void theOldTableIsDroppedLikeASealedPartitionAndTheScriptsApplyAgain() throws Exception {
        database.run(Events.INSERT);
        prepare();
        swap();
        assertThat(database.one("SELECT partition_by FROM outbox_upkeep")).isEqualTo("day");

        database.run("UPDATE outbox_partition SET range_to = now() - interval '30 days'"
                + " WHERE partition_name = 'outbox_unpartitioned'");
        assertThat(upkeep.round())
                .singleElement()
                .asString()
                .startsWith("kept outbox_unpartitioned: slot outbox has confirmed");
        assertThat(upkeep.confirmAll()).isEqualTo(1);
        assertThat(objects(upkeep.round(), Kind.DROPPED)).containsExactly("outbox_unpartitioned");

        database.apply();
        database.run(Events.INSERT);
        assertThat(upkeep.confirmAll()).isEqualTo(1);
    }

    @Test
    void maintenanceBetweenTheStepsHarmsNothing() throws Exception {
        database.run("UPDATE outbox_upkeep SET retention = '1 hour'", Events.INSERT);
        prepare();

        assertThat(upkeep.round()).isEmpty();
        upkeep.call();
        swap();

        database.run(Events.INSERT);
        assertThat(upkeep.confirmAll()).isEqualTo(2);
        assertThat(database.query("SELECT partition_name FROM outbox_partition WHERE sealed_lsn IS NOT NULL"))
                .containsExactly("outbox_unpartitioned");
    }

    @Test
    void aSwapThatIsNotPreparedIsRefused() throws Exception {
        assertThatThrownBy(this::swap).hasMessageContaining("public.outbox_next is not ready");

        prepare();
        swap();
        assertThatThrownBy(this::prepare).hasMessageContaining("public.outbox is partitioned already");
    }

    @Test
    void aSwapThatNeverFindsAGapChangesNothing() throws Exception {
        prepare();
        try (Connection open = database.connect();
                Statement insert = open.createStatement();
                ConstantWriters writers = ConstantWriters.start(database, 2, "2s")) {
            open.setAutoCommit(false);
            insert.execute(Events.INSERT);
            // The shortest way through all attempts.
            database.run("UPDATE outbox_upkeep SET lock_timeout_ms = 1");

            assertThatThrownBy(() -> database.run(
                            script("2_swap").replace("attempts constant int := 100", "attempts constant int := 5")))
                    .hasMessageContaining("could not lock public.outbox in 5 attempts")
                    .hasMessageContaining("Nothing has changed");

            writers.awaitProgress();
            assertThat(writers.failures()).isEmpty();
            open.commit();
        }
        assertThat(database.one("SELECT relkind FROM pg_class WHERE oid = 'outbox'::regclass"))
                .isEqualTo("r");
        swap();
        database.run(Events.INSERT);
    }

    private void prepare() throws SQLException, IOException {
        database.run(script("1_prepare"));
    }

    private void swap() throws SQLException, IOException {
        database.run(script("2_swap"));
    }

    private static String script(String step) throws IOException {
        return Files.readString(TestDatabase.SCRIPTS.resolve("migrations/outbox_to_partitions_" + step + ".sql"));
    }
}
