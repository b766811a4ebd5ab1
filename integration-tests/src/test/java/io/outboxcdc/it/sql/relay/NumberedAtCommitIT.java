package io.outboxcdc.it.sql.relay;

import io.outboxcdc.it.fixture.DocumentedSql;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.it.sql.schema.SchemaUpgradeIT;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The relay publishes by {@code seq}, which must therefore be the commit order of writers that take no lock. */
@Tag("ci")
class NumberedAtCommitIT extends EachPostgresVersion {

    private static final SqlScripts RELAY = SqlScripts.bundled()
            .only("10_roles.sql", "15_event_rules.sql", "20_outbox.sql", "55_holds.sql", "65_polling.sql")
            .with("outbox.polling", "on");

    private static final String TRIGGERS =
            "SELECT tgrelid::regclass::text FROM pg_trigger WHERE tgname = 'outbox_number_at_commit'";

    @Test
    @Tag("smoke")
    void aWriterWithOnlyItsRoleGetsTheNumbersOfItsCommit() throws SQLException {
        database.apply(RELAY);
        database.run("CREATE ROLE shop LOGIN IN ROLE outbox_writer");

        try (Connection slow = database.connect("shop")) {
            execute(slow, "BEGIN", insert(2), insert(3), "SAVEPOINT s", insert(9), "ROLLBACK TO s", insert(4));
            database.runAs("shop", insert(1));
            execute(slow, "COMMIT");
        }

        assertThat(order()).containsExactly("1", "2", "3", "4");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWriterInTheReplicaRoleGetsTheNumbersOfItsCommit(boolean upgraded) throws Exception {
        if (upgraded) {
            database.install(SchemaUpgradeIT.released("0.11.0").with("outbox.polling", "on"));
            database.run("ALTER TABLE outbox ALTER published_at DROP DEFAULT");
        }
        database.apply(RELAY);
        database.run(
                "CREATE ROLE shop LOGIN IN ROLE outbox_writer",
                "ALTER ROLE shop SET session_replication_role = replica");

        try (Connection superuser = database.connect();
                Connection writer = database.connect("shop")) {
            execute(superuser, "SET session_replication_role = replica", "BEGIN", insert(3));
            execute(writer, "BEGIN", insert(2));
            database.run(insert(1));
            execute(writer, "COMMIT");
            execute(superuser, "COMMIT");
        }

        assertThat(order()).containsExactly("1", "2", "3");
    }

    /** A restore or a subscription copies rows in their physical order, and sets the sequence afterwards. */
    @Test
    void rowsThatAreCopiedInTheReplicaRoleKeepTheirNumbers() throws SQLException {
        database.apply(RELAY);

        database.run(
                "BEGIN",
                "SET LOCAL session_replication_role = replica",
                "INSERT INTO outbox (aggregate_type, aggregate_id, payload, seq) OVERRIDING SYSTEM VALUE"
                        + " VALUES ('order', '7', '2', 20), ('order', '7', '1', 10)",
                "SELECT setval(pg_get_serial_sequence('outbox', 'seq'), 20)",
                "COMMIT");

        assertThat(order()).containsExactly("1", "2");
    }

    @Test
    void aRowThatItsWriterUpdatesOrDeletesKeepsTheOrder() throws SQLException {
        database.apply(RELAY);

        try (Connection slow = database.connect()) {
            execute(slow, "BEGIN", insert(2), insert(3), insert(9));
            execute(slow, "UPDATE outbox SET headers = '{}' WHERE payload = '3'");
            execute(slow, "DELETE FROM outbox WHERE payload = '9'");
            database.run(insert(1));
            execute(slow, "COMMIT");
        }

        assertThat(order()).containsExactly("1", "2", "3");
    }

    @Test
    void twoPhaseCommitNumbersAtPrepare() throws SQLException {
        database.apply(RELAY.with("outbox.polling_notify", "off"));

        try (Connection slow = database.connect()) {
            execute(slow, "BEGIN", insert(2));
            database.run(insert(1));
            execute(slow, "PREPARE TRANSACTION 'numbered'");
        }
        database.run("COMMIT PREPARED 'numbered'", insert(3));

        assertThat(order()).containsExactly("1", "2", "3");
    }

    /** The statistics of a tiny table invite a sequential scan, whose predicate lock would cover all other events. */
    @Test
    void serializableWritersDoNotConflict() throws SQLException {
        database.apply(RELAY.with("outbox.polling_notify", "off"));
        database.run(insert(1), "ANALYZE outbox");
        String begin = "BEGIN ISOLATION LEVEL SERIALIZABLE";

        try (Connection first = database.connect();
                Connection second = database.connect()) {
            execute(second, begin, insert(3));
            execute(first, begin, insert(2), "PREPARE TRANSACTION 'serializable'");
            try {
                assertThat(database.query("SELECT locktype FROM pg_locks WHERE mode = 'SIReadLock'"))
                        .isEmpty();
                execute(second, "COMMIT");
            } finally {
                database.run("COMMIT PREPARED 'serializable'");
            }
        }

        assertThat(order()).containsExactly("1", "2", "3");
    }

    @Test
    void aTransactionMayHaveMoreAggregatesThanTheServerHasLocks() throws SQLException {
        database.apply(RELAY);

        database.run("INSERT INTO outbox (aggregate_type, aggregate_id, payload)"
                + " SELECT 'product', n, to_jsonb(n) FROM generate_series(1, 20000) AS n");

        assertThat(order()).hasSize(20_000).map(Integer::valueOf).isSorted();
    }

    @Test
    void anEventIsCheckedOnceAlsoAfterTheLimitsHaveChanged() throws SQLException {
        database.apply(RELAY);
        database.apply(RELAY.only("20_outbox.sql").with("outbox.max_record_bytes", "5000"));

        database.run("SET track_functions = 'pl'", "BEGIN", insert(1), "SET CONSTRAINTS ALL IMMEDIATE", """
                CREATE TABLE calls AS SELECT funcname, calls FROM pg_stat_xact_user_functions""", "COMMIT");

        assertThat(database.query("SELECT funcname || ' ' || calls FROM calls"))
                .contains("outbox_event_is_legal 1", "outbox_number_at_commit 1");
    }

    @Test
    void theOwnerAndAWritersTriggerAreStillChecked() throws SQLException {
        database.apply(RELAY);
        String invalid = "INSERT INTO public.outbox (aggregate_type, aggregate_id, payload) VALUES ('a b', '7', '{}')";
        database.run(
                "CREATE TABLE orders (id int)",
                "CREATE FUNCTION emit() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN " + invalid
                        + "; RETURN NULL; END$$",
                "CREATE TRIGGER emit AFTER INSERT ON orders EXECUTE FUNCTION emit()");

        for (String write : List.of("SET ROLE outbox_owner; " + invalid, "INSERT INTO orders VALUES (1)")) {
            assertThatThrownBy(() -> database.run(write)).as(write).hasMessageContaining("outbox_aggregate_type_legal");
        }
    }

    @Test
    void nobodyElseMayUseTheFunction() throws SQLException {
        database.apply(RELAY);

        assertThat(database.query("SELECT rolname FROM pg_roles WHERE rolname LIKE 'outbox%'"
                        + " AND has_function_privilege(oid, 'outbox_number_at_commit()', 'EXECUTE')"))
                .containsExactly("outbox_owner");
    }

    @Test
    void onlyTheRelaysRowsAreUpdatedAcrossBothCutovers() throws SQLException {
        database.apply(SqlScripts.bundled().with("outbox.polling", "on"));
        List<String> steps = DocumentedSql.of("how-to/run-the-polling-relay.md", "Switch between polling and CDC");

        database.run(insert(1), steps.get(0), insert(2));
        database.run("ALTER TABLE outbox ALTER published_at SET DEFAULT now()", insert(3));

        // The relay's row has drawn a second number.
        assertThat(database.query("SELECT seq FROM outbox ORDER BY payload")).containsExactly("1", "3", "4");
    }

    @Test
    void aPipelineWithOtherNamesHasATriggerOfTheSameName() throws SQLException {
        database.run("CREATE SCHEMA billing");
        database.apply(RELAY.named(PipelineNames.of("billing").withOutbox(TableName.parse("billing.events"))));

        database.run(insert(1).replace("outbox", "billing.events"));

        assertThat(database.query(TRIGGERS)).containsExactly("billing.events");
        assertThat(database.query("SELECT seq FROM billing.events")).containsExactly("2");
    }

    @Test
    void aPartitionedOutboxLeavesTheTriggerBehind() throws Exception {
        database.apply(SqlScripts.bundled().with("outbox.polling", "on"));

        try (Connection connection = database.connect();
                Statement prepare = connection.createStatement()) {
            prepare.execute(migration("outbox_to_partitions_1_prepare.sql"));
            for (SQLWarning each = prepare.getWarnings(); each != null; each = each.getNextWarning()) {
                assertThat(each.getMessage()).doesNotContain("outbox_number_at_commit");
            }
        }
        database.run(migration("outbox_to_partitions_2_swap.sql"), insert(1));

        assertThat(database.query(TRIGGERS)).containsExactly("outbox_unpartitioned");
        assertThat(order()).containsExactly("1");
    }

    @Test
    void theRemovalScriptDropsIt() throws Exception {
        database.apply(RELAY);
        assertThat(database.query(TRIGGERS)).containsExactly("outbox");

        database.run(migration("uninstall.sql"), insert(1));

        assertThat(database.query(TRIGGERS)).isEmpty();
        assertThat(database.query("SELECT proname FROM pg_proc WHERE proname LIKE 'outbox%'"))
                .isEmpty();
    }

    private List<String> order() throws SQLException {
        return database.query("SELECT payload::text FROM outbox ORDER BY seq");
    }

    private static String migration(String name) throws IOException {
        return Files.readString(TestDatabase.SCRIPTS.resolve("migrations").resolve(name));
    }

    private static String insert(int n) {
        return "INSERT INTO outbox (aggregate_type, aggregate_id, payload) VALUES ('order', '7', '" + n + "')";
    }

    private static void execute(Connection connection, String... statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String each : statements) {
                statement.execute(each);
            }
        }
    }
}
