package io.outboxcdc.it.sql.schema;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.operations.schema.InstalledNames;
import io.outboxcdc.operations.schema.SchemaReader;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.Home;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.StoredTable;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.replication.PGReplicationStream;

import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.KEPT_ROW;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The application's schema has only the outbox, also after an upgrade, and the move harms neither writers nor neighbours. */
@Tag("ci")
class OwnSchemaIT extends EachPostgresVersion {

    private static final String RULES = "15_event_rules.sql";

    /** What a dump of the schema would list, apart from what belongs to a table. */
    private static final String IN_SCHEMA = """
            SELECT relname FROM pg_class WHERE relnamespace = '%1$s'::regnamespace
            UNION ALL SELECT proname FROM pg_proc WHERE pronamespace = '%1$s'::regnamespace""";

    private static final String EVENT =
            "INSERT INTO %s (aggregate_type, aggregate_id, payload) VALUES ('%s', '1', '{}')";

    @ParameterizedTest
    @ValueSource(strings = {"none", "0.1.0", "0.3.0", "0.9.0", "0.12.0"})
    void theApplicationsSchemaHasOnlyTheOutbox(String earlier) throws Exception {
        if (!earlier.equals("none")) {
            database.install(released(earlier));
        }

        database.install(current());

        assertThat(database.query(IN_SCHEMA.formatted("public")))
                .containsExactlyInAnyOrder("outbox", "outbox_pkey", "outbox_created_at");
        assertThat(database.query("SELECT tgname FROM pg_trigger WHERE tgrelid = 'outbox'::regclass"))
                .containsExactlyInAnyOrder("outbox_on_delete", "outbox_on_update", "outbox_on_truncate");
    }

    @ParameterizedTest
    @CsvSource({
        "outbox, public, outbox",
        "shop, Shop Floor, Event-Log",
        "long, schema_of_63_bytes_45678901234567890123456789012345678901234567, outbox"
    })
    void whatTheEarlierReleaseInstalledWorksIfTheUpgradeStopsAfterTheMove(String name, String schema, String table)
            throws Exception {
        PipelineNames names = PipelineNames.of(name).withOutbox(new TableName(schema, table));
        TableName outbox = names.outbox();
        database.install(
                released("0.12.0").named(names).with("outbox.polling", "on").with("outbox.table_free", "on"));
        database.run(
                "CREATE ROLE app LOGIN IN ROLE " + names.role("writer"),
                "SELECT %s('{kept}')".formatted(outbox.related("keep_rows").sql()));
        Home home = Home.own(outbox);

        try (Connection task = database.connect(names.role("cdc"))) {
            StoredTable found = OutboxStore.probe(task, outbox, KEPT_ROW);
            Map<String, String> settings = read(names);

            database.install(current().named(names).only(RULES));

            assertThat(found.follow(task).sql()).isEqualTo(home.sql(KEPT_ROW)).isNotEqualTo(found.sql());
            assertThat(OutboxStore.search(task, SLOT))
                    .map(slots -> slots.outbox(TableName::new))
                    .containsExactly(outbox);
            assertThat(read(names)).isEqualTo(settings).containsEntry("outbox.slot_name", names.slot());
        }
        database.runAs(
                "app",
                EVENT.formatted(outbox.sql(), "order"),
                "SELECT %s('order', '1', 'Placed', '{}')"
                        .formatted(outbox.related("emit").sql()));
        assertFails("23514", () -> database.runAs("app", EVENT.formatted(outbox.sql(), "no topic")));
        database.runAs(names.role("cdc"), "SELECT %s('{later}')".formatted(home.sql("keep_rows")));
        database.run("CALL %s()".formatted(home.sql("maintain")));
        assertThat(database.query("SELECT event_id FROM " + home.sql(KEPT_ROW)))
                .containsExactlyInAnyOrder("kept", "later");
        try (Connection admin = database.connect()) {
            assertThat(InstalledNames.resolve(admin, Optional.empty(), Optional.empty(), Optional.empty())
                            .outbox())
                    .isEqualTo(outbox);
        }
    }

    @Test
    void objectsOfTheApplicationAndOfANeighbourStayWhateverTheirNames() throws Exception {
        PipelineNames neighbour = PipelineNames.of("eu").withOutbox(new TableName("public", "outbox_eu"));
        database.install(released("0.12.0"));
        database.install(released("0.12.0").named(neighbour));
        database.run(
                "CREATE TABLE outbox_origin (country text)",
                "CREATE TABLE outbox_shard (size int)",
                "CREATE FUNCTION outbox_lock(door text) RETURNS int LANGUAGE sql AS 'SELECT 1'");
        List<String> others = database.query(IN_SCHEMA.formatted("public")).stream()
                .filter(object -> object.startsWith("outbox_eu"))
                .toList();

        database.install(current());

        assertThat(database.query(IN_SCHEMA.formatted("public")))
                .containsAll(others)
                .contains("outbox_origin", "outbox_shard", "outbox_lock")
                .doesNotContain("outbox_slot");
        try (Connection admin = database.connect()) {
            assertThat(OutboxStore.search(admin, SLOT))
                    .map(StoredTable::sql)
                    .containsExactly("\"outbox_cdc\".\"outbox_slot\"", "\"public\".\"outbox_eu_slot\"");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"lsn": "0/8"}                         | off | true  | false
            {"lsn": "0/8"}                         | off | false | true
            {"lsn": "0/8", "follows_tables": true} | off | true  | true
            null                                   | off | true  | true
            null                                   | on  | true  | false
            null                                   | on  | false | true
            """)
    @SuppressWarnings("try") // the stream only has to be open
    void theMoveWaitsOnlyForAReaderThatWouldLoseItsTables(
            String receipt, String debeziumServer, boolean reading, boolean moves) throws Exception {
        database.install(released("0.12.0").with("outbox.server_offsets", debeziumServer));
        database.run("UPDATE outbox_slot SET delivered_lsn = '0/8', receipt = '" + receipt + "'");

        try (Connection replication = database.replicate("outbox_cdc");
                PGReplicationStream stream =
                        reading ? TestDatabase.outboxStream(replication).start() : null) {
            if (moves) {
                database.install(current());
            } else {
                assertFails("55006", () -> database.install(current()));
            }
        }

        assertThat(database.one("SELECT to_regnamespace('outbox_cdc') IS NOT NULL"))
                .isEqualTo(moves ? "t" : "f");
        assertThat(database.one("SELECT count(*) FROM outbox_slot")).isEqualTo("1");
    }

    @Test
    void aSchemaOfThatNameWithOtherContentsIsNotTakenOver() throws Exception {
        database.run("CREATE SCHEMA outbox_cdc", "CREATE TABLE outbox_cdc.secrets (value text)");

        assertFails("42P06", () -> database.install(current()));

        database.run("ALTER SCHEMA outbox_cdc RENAME TO mine");
        database.install(current());
        assertThat(database.one("SELECT has_schema_privilege('outbox_cdc', 'mine', 'USAGE')"))
                .isEqualTo("f");
    }

    @Test
    void theNewSchemaShowsPayloadsToTheSameReadersAsTheApplications() throws Exception {
        database.run(
                "CREATE ROLE backup",
                "CREATE ROLE reports",
                "REVOKE ALL ON SCHEMA public FROM PUBLIC",
                "GRANT USAGE ON SCHEMA public TO backup",
                "ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT SELECT ON TABLES TO backup",
                "ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT SELECT ON SEQUENCES TO backup",
                "ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO reports");

        database.install(current());

        String readable = "SELECT DISTINCT has_table_privilege('%s', oid, 'SELECT') FROM pg_class"
                + " WHERE relnamespace = 'outbox_cdc'::regnamespace AND relkind IN ('r', 'v', 'S')";
        assertThat(database.query(readable.formatted("backup"))).containsExactly("t");
        assertThat(database.query(readable.formatted("reports"))).containsExactly("f");
    }

    @Test
    void theOwnerOfAnAdoptedOutboxCanStillDumpTheDatabase() throws Exception {
        database.run("CREATE ROLE shop LOGIN", "ALTER DATABASE " + database.name() + " OWNER TO shop");
        database.runAs("shop", Files.readString(TestDatabase.SCRIPTS.resolve("application/outbox.sql")));

        database.install(current());

        assertThat(database.queryAs("shop", """
                SELECT DISTINCT (has_table_privilege(oid, 'SELECT'), has_table_privilege(oid, 'INSERT, UPDATE, DELETE'))
                FROM pg_class WHERE relnamespace = 'outbox_cdc'::regnamespace AND relkind IN ('r', 'v', 'S')""")).containsExactly("(t,f)");
    }

    private Map<String, String> read(PipelineNames names) throws SQLException {
        try (Connection admin = database.connect()) {
            return new SchemaReader(admin).settings(names);
        }
    }

    private static void assertFails(String sqlState, ThrowingCallable action) {
        assertThatThrownBy(action).satisfies(thrown -> {
            Throwable cause = thrown instanceof SQLException ? thrown : thrown.getCause();
            assertThat(((SQLException) cause).getSQLState())
                    .as(thrown.getMessage())
                    .isEqualTo(sqlState);
        });
    }

    private static SqlScripts released(String release) throws IOException {
        return withoutInbox(SchemaUpgradeIT.released(release));
    }

    private static SqlScripts current() {
        return withoutInbox(SqlScripts.bundled());
    }

    private static SqlScripts withoutInbox(SqlScripts scripts) {
        return scripts.only(scripts.texts().keySet().stream()
                .filter(name -> !name.contains("inbox"))
                .toArray(String[]::new));
    }
}
