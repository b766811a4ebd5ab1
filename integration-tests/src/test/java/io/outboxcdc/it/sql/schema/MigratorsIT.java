package io.outboxcdc.it.sql.schema;

import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.sql.fixture.ApplicationTables;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.NodeTools;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import liquibase.Liquibase;
import liquibase.database.jvm.JdbcConnection;
import liquibase.resource.DirectoryResourceAccessor;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.sql.fixture.ApplicationTables.OWNER;
import static io.outboxcdc.it.sql.schema.SchemaCommands.schema;
import static org.assertj.core.api.Assertions.assertThat;

/** The same migrations build a production database, a test database beside it, and one on a default server. */
@Tag("full")
class MigratorsIT extends EachPostgresVersion {
    private static final String CHANGELOG = """
            databaseChangeLog:
              - changeSet:
                  id: tables
                  author: shop
                  changes:
                    - sqlFile: {path: V1__orders.sql}
                    - sqlFile: {path: V2__outbox.sql}
                    - sqlFile: {path: V3__inbox.sql}
            """;

    private interface Migrator {
        void migrate(TestDatabase target) throws Exception;
    }

    @TempDir
    Path migrations;

    @BeforeEach
    void writeMigrations() throws IOException {
        Files.writeString(migrations.resolve("V1__orders.sql"), "CREATE TABLE orders AS SELECT 1 AS id");
        Files.writeString(migrations.resolve("V2__outbox.sql"), ApplicationTables.migration("outbox"));
        Files.writeString(migrations.resolve("V3__inbox.sql"), ApplicationTables.migration("inbox"));
    }

    @Test
    @Tag("ci")
    void flyway() throws Exception {
        assertBuildsEachDatabase(target -> Flyway.configure()
                .dataSource(target.url(OWNER), OWNER, "")
                .locations("filesystem:" + migrations)
                .group(true)
                .load()
                .migrate());
    }

    @Test
    void liquibase() throws Exception {
        Files.writeString(migrations.resolve("changelog.yaml"), CHANGELOG);

        assertBuildsEachDatabase(target -> {
            try (Liquibase liquibase = new Liquibase(
                    "changelog.yaml",
                    new DirectoryResourceAccessor(migrations),
                    new JdbcConnection(target.connect(OWNER)))) {
                liquibase.update();
            }
        });
    }

    @Test
    @RequiresProgram({"node", "npm"})
    void knex(@TempDir Path folder) throws Exception {
        NodeTools tools = NodeTools.install(folder);

        assertBuildsEachDatabase(target -> tools.run("knex.js", target, OWNER, migrations.toString()));
    }

    private void assertBuildsEachDatabase(Migrator migrator) throws Exception {
        ApplicationTables.giveToOwner(database);
        migrator.migrate(database);
        schema(database, "apply").expect(0);

        for (TestDatabase target : List.of(
                database, databases.create(version), databases.create(version, Map.of("wal_level", "replica")))) {
            ApplicationTables.giveToOwner(target);
            migrator.migrate(target);
            target.runAs(OWNER, Events.INSERT, "INSERT INTO inbox VALUES ('billing', '1')");
        }

        assertThat(database.insertsInSlot()).isEqualTo(1);
        schema(database, "status").expect(0);
    }
}
