package io.outboxcdc.it.sql.writer;

import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.samples.OutboxEntity;
import io.outboxcdc.it.sql.fixture.ApplicationTables;
import io.outboxcdc.it.sql.fixture.Databases;
import io.outboxcdc.it.sql.fixture.NodeTools;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import jakarta.persistence.EntityManagerFactory;
import org.hibernate.jpa.HibernatePersistenceConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

import java.nio.file.Path;
import java.sql.SQLException;

import static io.outboxcdc.it.sql.fixture.ApplicationTables.OWNER;
import static org.assertj.core.api.Assertions.assertThat;

/** Each ORM writes an event with the manual's mapping, as the owner of an adopted outbox and as a writer of one that we created. */
@Tag("full")
class OrmWritersIT {
    private static final String WRITER = "shop";

    @RegisterExtension
    final Databases databases = new Databases();

    @ParameterizedTest
    @ValueSource(strings = {OWNER, WRITER})
    @Tag("ci")
    void hibernate(String role) throws SQLException {
        TestDatabase database = install(role);
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setUrl(database.url(role));
        OutboxEntity event = new OutboxEntity("order", "42", "{\"total\": 1}");

        try (EntityManagerFactory factory = new HibernatePersistenceConfiguration("shop")
                .managedClass(OutboxEntity.class)
                .property("jakarta.persistence.nonJtaDataSource", source)
                .createEntityManagerFactory()) {
            factory.runInTransaction(entities -> entities.persist(event));
        }

        assertWritten(database, String.valueOf(event.id()));
        assertThat(TestHome.path().resolve("integration-tests/src/test/java/io/outboxcdc/it/samples/OutboxEntity.java"))
                .content()
                .contains(documentedMapping("Hibernate").split(" ", -1));
    }

    @ParameterizedTest
    @CsvSource({"Sequelize, sequelize.js", "TypeORM, typeorm.js"})
    @RequiresProgram({"node", "npm"})
    void node(String orm, String program, @TempDir Path folder) throws Exception {
        NodeTools tools = NodeTools.install(folder);
        TestDatabase database = install(OWNER);
        assertWritten(database, tools.run(program, database, OWNER, ""));

        database.empty();
        install(database, WRITER);
        assertWritten(database, tools.run(program, database, WRITER, ""));

        assertThat(NodeTools.SOURCES.resolve(program)).content().contains(documentedMapping(orm));
    }

    private TestDatabase install(String role) throws SQLException {
        return install(databases.create(PostgresVersion.PG18), role);
    }

    private static TestDatabase install(TestDatabase database, String role) throws SQLException {
        if (role.equals(OWNER)) {
            ApplicationTables.create(database, "outbox");
        }
        database.apply();
        if (role.equals(WRITER)) {
            database.run("CREATE ROLE shop LOGIN IN ROLE outbox_writer");
        }
        return database;
    }

    /** The ORM knows the database's time-ordered id, and has not completed the row with an UPDATE. */
    private static void assertWritten(TestDatabase database, String reported) throws SQLException {
        String id =
                database.one("SELECT id FROM outbox WHERE payload = '{\"total\": 1}' AND uuid_extract_version(id) = 7");
        assertThat(reported).contains(id);
        assertThat(database.insertsInSlot()).isEqualTo(1);
        assertThat(database.one("SELECT outbox_deleted_events('outbox', true)")).isEqualTo("null");
    }

    /** The first code span of the ORM's row. */
    private static String documentedMapping(String orm) {
        String table = DocumentedBlocks.text("docs/how-to/write-events.md#orms");
        return table.substring(table.indexOf("| " + orm)).split("`", 3)[1];
    }
}
