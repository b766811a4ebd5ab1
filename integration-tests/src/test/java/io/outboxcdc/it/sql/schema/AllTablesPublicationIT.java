package io.outboxcdc.it.sql.schema;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.it.sql.fixture.Upkeep;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** Under a publication of all tables, PostgreSQL rejects every UPDATE and DELETE of a table without a replica identity. */
@Tag("full")
class AllTablesPublicationIT extends EachPostgresVersion {
    private static final String PUBLISH = "CREATE PUBLICATION everything FOR ALL TABLES";

    private static final Pattern CREATED_TABLE =
            Pattern.compile("CREATE (?:UNLOGGED )?TABLE (?:IF NOT EXISTS )?(?:public|outbox_cdc)\\.(\\w+)");

    /** The tables that exist only during a change to partitions, or inside a maintenance run. */
    private static final Set<String> TRANSIENT = Set.of("outbox_next", "outbox_reduced_copy");

    private static final String TABLES =
            "SELECT oid::regclass FROM pg_class WHERE relkind IN ('r', 'p') AND oid >= 16384 AND relpersistence <> 't'";

    @ParameterizedTest
    @ValueSource(strings = {"current", "0.1.0", "0.9.0"})
    void everyTableAcceptsDeletes(String installed) throws Exception {
        database.install(scripts(installed).with("outbox.polling", "on"));
        database.run(PUBLISH);

        database.install(scripts("current").with("outbox.polling", "on").with("outbox.server_offsets", "on"));
        try {
            createTablesOfFirstUse();

            assertThat(database.query(TABLES)).containsAll(tablesInTheScripts());
            assertThat(tablesThatRejectDeletes()).isEmpty();
        } finally {
            database.run("DROP SCHEMA IF EXISTS outbox_demo, outbox_demo_consumer CASCADE");
        }
    }

    @ParameterizedTest
    @CsvSource({"current, false", "0.9.0, true"})
    void maintenanceDropsExpiredPartitionsAndKeptRowsCanBeErased(
            String installed, boolean upgrade, @TempDir Path folder) throws Exception {
        database.install(scripts(installed));
        database.install(partitioning(installed, folder));
        database.run("ALTER PUBLICATION outbox DROP TABLE outbox_unpartitioned");
        Upkeep upkeep = new Upkeep(database);
        String reduced = upkeep.pastPartition(30);
        database.run(Upkeep.insertFrom(30), "SELECT outbox_keep_rows(array_agg(id::text)) FROM outbox");
        maintain(upkeep);
        assertThat(database.query("SELECT original_xmin FROM " + reduced)).hasSize(1);
        String expired = upkeep.pastPartition(20);
        database.run(Upkeep.insertFrom(20), PUBLISH);

        if (upgrade) {
            database.apply();
        }
        maintain(upkeep);

        assertThat(upkeep.exists(expired)).isFalse();
        assertThat(database.query(TABLES)).contains(reduced, "outbox_unpartitioned");
        assertThat(tablesThatRejectDeletes()).isEmpty();
    }

    private static SqlScripts scripts(String release) throws IOException {
        return release.equals("current")
                ? SqlScripts.inFolder(TestDatabase.SCRIPTS)
                : SchemaUpgradeIT.released(release);
    }

    /** A migration needs the schema of its own release. */
    private static SqlScripts partitioning(String release, Path folder) throws IOException {
        String[] steps = {"migrations/outbox_to_partitions_1_prepare.sql", "migrations/outbox_to_partitions_2_swap.sql"
        };
        if (release.equals("current")) {
            return SqlScripts.migrations().only(steps);
        }
        try (FileSystem zip =
                FileSystems.newFileSystem(Path.of("src/test/resources/released-sql-" + release + ".zip"))) {
            Files.copy(zip.getPath("sql", steps[0]), folder.resolve("1_prepare.sql"));
            Files.copy(zip.getPath("sql", steps[1]), folder.resolve("2_swap.sql"));
        }
        return SqlScripts.inFolder(folder);
    }

    /** One run seals a partition, and a later one drops it after the slot has confirmed the seal. */
    private void maintain(Upkeep upkeep) throws SQLException {
        if (database.one("SELECT to_regproc('outbox_lacks_audit') IS NOT NULL").equals("t")) {
            database.run(Upkeep.WITHOUT_AUDIT);
        }
        for (int run = 0; run < 3; run++) {
            database.run("CALL outbox_maintain()", "SELECT pg_logical_emit_message(true, 'test', '')");
            upkeep.confirmAll();
        }
    }

    /** Runs every script in {@code runtime}, with a name of its own for each placeholder. */
    private void createTablesOfFirstUse() throws IOException, SQLException {
        try (Stream<Path> scripts = Files.list(TestDatabase.SCRIPTS.resolve("runtime"))) {
            for (Path script : scripts.toList()) {
                String prefix = script.getFileName().toString().replace(".sql", "_");
                database.run(Files.readString(script).replaceAll("(?<=[\\s(]):(?=[a-z])", "public." + prefix));
            }
        }
    }

    /** Fails the test when a script creates a table under a setting that the test does not enable. */
    private static Set<String> tablesInTheScripts() throws IOException {
        Set<String> names = new TreeSet<>();
        try (Stream<Path> files = Files.walk(TestDatabase.SCRIPTS)) {
            for (Path script :
                    files.filter(file -> file.toString().endsWith(".sql")).toList()) {
                CREATED_TABLE.matcher(Files.readString(script)).results().forEach(found -> names.add(found.group(1)));
            }
        }
        assertThat(names).contains("outbox_slot_log");
        names.removeAll(TRANSIENT);
        return names;
    }

    /** PostgreSQL checks the replica identity before it looks for rows, and in the same way for an UPDATE. */
    private List<String> tablesThatRejectDeletes() throws SQLException {
        List<String> errors = new ArrayList<>();
        for (String table : database.query(TABLES)) {
            try {
                database.run("DELETE FROM " + table + " WHERE random() < 0");
            } catch (SQLException e) {
                errors.add(table + ": " + e.getMessage());
            }
        }
        return errors;
    }
}
