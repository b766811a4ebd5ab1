package io.outboxcdc.it.sql.checks;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.PrintedAdvice;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.it.sql.fixture.Upkeep;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Obeys {@code doctor} on a database that also has another team's slot. The application must still be able to write. */
@Tag("full")
class FollowedFindingsIT extends EachPostgresVersion {

    private static final String COLUMNS =
            "(id uuid, aggregate_type text, aggregate_id text, event_type text, payload jsonb, headers jsonb)";

    enum Table {
        SHIPPED,
        OWN,
        OWN_PARTITIONED
    }

    private final Map<String, String> connector = ConnectorVariant.shipped("minimal/outbox-connector.json");

    @TempDir
    Path folder;

    @ParameterizedTest(name = "{1} of {0}")
    @CsvSource(delimiter = '|', textBlock = """
            SHIPPED         | PUBLICATION_BEYOND_INSERTS     | ALTER PUBLICATION outbox SET (publish = 'insert, delete')
            OWN             | TABLE_WITHOUT_REPLICA_IDENTITY | ALTER PUBLICATION outbox SET (publish = 'insert, update')
            OWN_PARTITIONED | PUBLICATION_NOT_VIA_ROOT       | ALTER PUBLICATION outbox SET (publish_via_partition_root = false)
            OWN_PARTITIONED | PUBLICATION_NOT_VIA_ROOT       | ALTER PUBLICATION outbox SET TABLE part
            SHIPPED         | TABLE_GRANTEES                 | CREATE ROLE "Data Team"; GRANT ALL ON outbox TO app, "Data Team", PUBLIC
            OWN             | TABLE_GRANTEES                 | GRANT SELECT ON outbox TO PUBLIC
            SHIPPED         | ROLE_WITHOUT_LOGIN             | ALTER ROLE outbox_cdc NOLOGIN
            OWN             | ROLE_WITHOUT_REPLICATION       | ALTER ROLE outbox_cdc NOREPLICATION
            OWN             | SLOT_MISSING                   | SELECT pg_drop_replication_slot('outbox')
            """)
    void thePrintedStatementsRemoveTheFinding(Table table, String code, String fault) throws Exception {
        install(table);
        database.run(fault);
        PrintedAdvice advice = advice(code);

        database.run(advice.statements());

        assertThat(doctor())
                .filteredOn(found -> found.code().equals(code))
                .noneMatch(found -> found.text().contains(";"));
        database.run("UPDATE outbox SET event_type = 'x'", "DELETE FROM outbox");
        assertBothSlotsGetARow("outbox", 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ALL TABLES", "TABLE outbox, orders, \"Order Log\", visits, full_rows, deferred"})
    void everyPublishedTableWhoseUpdatesFailIsNamed(String tables) throws Exception {
        install(Table.OWN);
        database.run(
                "ALTER TABLE outbox ADD PRIMARY KEY (id)",
                "CREATE TABLE orders (id int PRIMARY KEY); CREATE TABLE \"Order Log\" (line text)",
                "CREATE TABLE deferred (id int PRIMARY KEY DEFERRABLE); CREATE UNLOGGED TABLE scratch (line text)",
                "CREATE TABLE visits (day int) PARTITION BY LIST (day); CREATE TABLE visits_1 PARTITION OF visits DEFAULT",
                "CREATE TABLE full_rows (line text); ALTER TABLE full_rows REPLICA IDENTITY FULL",
                "DROP PUBLICATION outbox; CREATE PUBLICATION outbox FOR " + tables);
        String code = "TABLE_WITHOUT_REPLICA_IDENTITY";

        assertThat(doctor())
                .filteredOn(found -> found.code().equals(code))
                .singleElement()
                .extracting(PrintedAdvice::text)
                .asString()
                .contains("public.\"Order Log\"", "public.deferred", "public.visits_1")
                .doesNotContain("orders", "full_rows", "scratch");

        database.run(advice(code).statements());

        database.run("UPDATE \"Order Log\" SET line = ''", "DELETE FROM visits", "DELETE FROM deferred");
        assertThat(doctor()).noneMatch(found -> found.code().equals(code));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            SLOT_PLUGIN           | plugin.name | SELECT 1
            decimal.handling.mode | none        | ALTER TABLE outbox ADD total numeric
            """)
    void theNamedSettingRemovesTheFinding(String code, String omitted, String fault) throws Exception {
        install(Table.OWN);
        database.run(Events.INSERT, fault);
        connector.remove(omitted);

        connector.putAll(advice(code).settings());

        assertGone(code);
        assertBothSlotsGetARow(connector.get("slot.name"), 2);
    }

    @Test
    void theNamedOptionSelectsARenamedColumn() throws Exception {
        install(Table.OWN);
        database.run("ALTER TABLE outbox RENAME payload TO body");

        connector.put(advice("COLUMN_MISSING").first("Set (\\S+) to one of .*body"), "body");

        assertGone("COLUMN_MISSING");
    }

    @Test
    void theNamedScriptAndCommandCompleteAnEmptyDatabase() throws Exception {
        addNeighbour();
        String[] codes = {"ROLE_MISSING", "TABLE_MISSING", "PUBLICATION_MISSING", "SLOT_MISSING"};
        List<PrintedAdvice> findings = doctor();

        apply(PrintedAdvice.of("ROLE_MISSING", findings).first("[Aa]pply sql/(\\w+\\.sql)"));
        String command = PrintedAdvice.of("TABLE_MISSING", findings).first("run outboxctl ([\\w ]+)");
        Outboxctl.run(Map.of("JDBC_URL", database.url("postgres")), command.split(" ", -1))
                .expect(0);

        assertGone(codes);
        database.run("CREATE ROLE app IN ROLE outbox_writer");
        assertBothSlotsGetARow("outbox", 1);
    }

    @Test
    void anotherSlotNameLeavesTheNeighboursSlotAlone() throws Exception {
        TestDatabase other = databases.create(version);
        install(Table.SHIPPED);
        database.run("DELETE FROM outbox_slot", "SELECT pg_drop_replication_slot('outbox')");
        other.run(
                "SELECT pg_create_logical_replication_slot('outbox', 'test_decoding')",
                "CREATE TABLE theirs AS SELECT 1");
        PrintedAdvice advice = advice("SLOT_DATABASE");

        connector.put(advice.first("Choose another (\\S+)\\. "), "orders");
        database.run("SET " + advice.first("SET (\\S+) to it") + " = orders");
        apply(advice.first("apply sql/(\\S+) and"), advice.first("and sql/(\\w+\\.sql)"));

        assertGone("SLOT_DATABASE", "SLOT_PLUGIN", "SLOT_MISSING", "RETENTION_BLOCKED");
        assertBothSlotsGetARow("orders", 1);
        assertThat(other.query("SELECT data FROM pg_logical_slot_peek_changes('outbox', NULL, NULL)"))
                .anyMatch(change -> change.contains("theirs"));
    }

    @Test
    void maintainRemovesExpiredRowsOnceTheyAreDelivered() throws Exception {
        install(Table.SHIPPED);
        database.run(
                "CALL outbox_maintain()", Events.INSERT, "UPDATE outbox SET created_at = now() - interval '30 days'");
        database.run(advice("RETENTION_BLOCKED").first("(UPDATE [^;]+);"));
        assertGone("RETENTION_BLOCKED");
        Map<String, String> environment = Map.of("JDBC_URL", database.url("postgres"));
        String command = advice("RETENTION_OVERDUE").first("Run outboxctl (\\w+)");

        Outboxctl.run(environment, command);

        assertThat(database.one("SELECT count(*) FROM outbox"))
                .as("undelivered")
                .isEqualTo("1");
        await().atMost(SOON).untilAsserted(() -> {
            new Upkeep(database).confirmAll();
            Outboxctl.run(environment, command);
            assertGone("RETENTION_OVERDUE");
        });
    }

    @Test
    void theNamedScriptRegistersTheSlot() throws Exception {
        install(Table.SHIPPED);
        database.run(Events.INSERT, "DELETE FROM outbox_slot");
        PrintedAdvice advice = advice("RETENTION_BLOCKED");

        database.run(advice.first("(SET [^,]+),"));
        apply(advice.first("apply sql/(\\w+\\.sql)"));

        assertGone("RETENTION_BLOCKED");
        assertBothSlotsGetARow("outbox", 2);
    }

    @Test
    void thePrintedCheckRejectsTextThatWouldBlockTheSlot() throws Exception {
        database.run("CREATE DATABASE legacy TEMPLATE template0 LOCALE 'C' ENCODING 'SQL_ASCII'");
        String url = database.url("postgres").replace("/" + database.name(), "/legacy");
        try (Connection legacy = DriverManager.getConnection(url);
                Statement statement = legacy.createStatement()) {
            statement.execute("CREATE TABLE outbox " + COLUMNS);
            String check = PrintedAdvice.of("DATABASE_ENCODING", doctor(url)).first("(CHECK .*\\)) on each");

            statement.execute("ALTER TABLE outbox ADD " + check.replace("COLUMN", "aggregate_id"));

            statement.execute(Events.INSERT);
            String latin1 = Events.INSERT.replace("'7'", "convert_from('\\xfc', 'SQL_ASCII')");
            assertThatThrownBy(() -> statement.execute(latin1)).hasFieldOrPropertyWithValue("SQLState", "22021");
        } finally {
            database.run("DROP DATABASE legacy WITH (FORCE)");
        }
    }

    private void install(Table table) throws SQLException {
        if (table == Table.SHIPPED) {
            database.apply();
            database.run("CREATE ROLE app IN ROLE outbox_writer");
        } else {
            database.run(
                    "CREATE TABLE outbox " + COLUMNS
                            + (table == Table.OWN
                                    ? ""
                                    : " PARTITION BY HASH (id); CREATE TABLE part PARTITION OF outbox FOR VALUES WITH (MODULUS 1, REMAINDER 0)"),
                    "CREATE ROLE outbox_cdc LOGIN REPLICATION; CREATE ROLE app; GRANT INSERT ON outbox TO app",
                    "CREATE PUBLICATION outbox FOR TABLE outbox WITH (publish = 'insert', publish_via_partition_root = true)",
                    "SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')");
        }
        addNeighbour();
    }

    private void addNeighbour() throws SQLException {
        database.run(
                "CREATE TABLE crm (id int PRIMARY KEY); CREATE PUBLICATION crm FOR TABLE crm",
                "SELECT pg_create_logical_replication_slot('crm', 'pgoutput')");
    }

    private void apply(String... scripts) throws SQLException {
        database.apply(SqlScripts.inFolder(TestDatabase.SCRIPTS).only(scripts));
    }

    private void assertBothSlotsGetARow(String slot, int events) throws SQLException {
        database.run("SET ROLE app", Events.INSERT, "RESET ROLE", "INSERT INTO crm VALUES (1)");

        database.replicate("outbox_cdc").close();
        assertThat(inserts(slot, "outbox")).isEqualTo(events);
        assertThat(inserts("crm", "crm")).isOne();
    }

    private int inserts(String slot, String publication) throws SQLException {
        return Integer.parseInt(database.one("""
                SELECT count(*) FROM pg_logical_slot_peek_binary_changes('%s', NULL, NULL, 'proto_version', '1', 'publication_names', '%s')
                WHERE get_byte(data, 0) = ascii('I')""".formatted(slot, publication)));
    }

    private void assertGone(String... codes) throws IOException {
        assertThat(doctor()).extracting(PrintedAdvice::code).doesNotContain(codes);
    }

    private PrintedAdvice advice(String code) throws IOException {
        return PrintedAdvice.of(code, doctor());
    }

    private List<PrintedAdvice> doctor() throws IOException {
        return doctor(database.url("postgres"));
    }

    private List<PrintedAdvice> doctor(String url) throws IOException {
        connector.put("database.dbname", url.replaceAll(".*/|\\?.*", ""));
        Path file = Files.writeString(folder.resolve("connector.json"), ConnectorVariant.json(connector));
        return PrintedAdvice.in(
                Outboxctl.run(Map.of("JDBC_URL", url), "doctor", "--output=json", "--connector-config=" + file)
                        .json());
    }
}
