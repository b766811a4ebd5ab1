package io.outboxcdc.it.sql.writer;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.it.sql.schema.SchemaUpgradeIT;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;

/** The ids that the database generates are UUIDv7, so that inserts stay at the end of the primary key. */
@Tag("ci")
class EventIdsIT extends EachPostgresVersion {

    private static final String INSERT =
            "INSERT INTO outbox (aggregate_type, aggregate_id, payload) VALUES ('Order', '7', '{}') RETURNING id";

    @Test
    @Tag("smoke")
    void aNewOutboxAndATableFreeEventGetTimeOrderedIds() throws SQLException {
        database.apply(SqlScripts.bundled().with("outbox.table_free", "on"));

        assertTimeOrdered(INSERT);
        assertTimeOrdered("SELECT outbox_emit('Order', '7', 'Placed', '{}')");
        assertThat(database.query(INSERT.replace(
                        "VALUES ('Order', '7', '{}')", "SELECT 'Order', '7', '{}' FROM generate_series(1, 5000)")))
                .hasSize(5000);
    }

    @Test
    void anUpgradeChangesTheDefaultOfEveryPartition() throws Exception {
        database.install(SchemaUpgradeIT.released("0.11.0").with("outbox.partition_by", "day"));
        String partition = database.one(INSERT.replace("RETURNING id", "RETURNING tableoid::regclass"));

        database.apply();

        assertTimeOrdered(INSERT);
        assertTimeOrdered(INSERT.replace("outbox", partition));
    }

    @Test
    void anUpgradeInTheMiddleOfAMoveToPartitionsChangesBothTables() throws Exception {
        database.install(SchemaUpgradeIT.released("0.11.0"));
        try (FileSystem zip = FileSystems.newFileSystem(Path.of("src/test/resources/released-sql-0.11.0.zip"))) {
            database.run(Files.readString(zip.getPath("sql/migrations/outbox_to_partitions_1_prepare.sql")));
        }

        database.apply();
        assertTimeOrdered(INSERT);
        migrate("outbox_to_partitions_2_swap.sql");

        assertTimeOrdered(INSERT);
    }

    @Test
    void anUpgradeKeepsTheUsersOwnDefault() throws Exception {
        database.install(SchemaUpgradeIT.released("0.11.0"));
        database.run("ALTER TABLE outbox ALTER id SET DEFAULT md5('mine')::uuid");

        database.apply();

        assertThat(database.one(INSERT)).isEqualTo(database.one("SELECT md5('mine')::uuid"));
    }

    @Test
    void aUserCanReturnToRandomIds() throws SQLException {
        database.apply();
        database.run("ALTER TABLE outbox ALTER id SET DEFAULT gen_random_uuid()");

        database.apply();

        assertThat(UUID.fromString(database.one(INSERT)).version()).isEqualTo(4);
    }

    /** A dump has the default as text, which must mean the same on the oldest server. */
    @Test
    void theDefaultWorksOnPostgres14() throws SQLException {
        database.apply();
        String dumped = database.one("SELECT column_default FROM information_schema.columns"
                + " WHERE table_name = 'outbox' AND column_name = 'id'");

        TestDatabase oldest = databases.create(PostgresVersion.PG14);

        assertThat(UUID.fromString(oldest.one("SELECT " + dumped)).version()).isEqualTo(7);
    }

    private void migrate(String script) throws IOException, SQLException {
        database.run(Files.readString(TestDatabase.SCRIPTS.resolve("migrations").resolve(script)));
    }

    private void assertTimeOrdered(String generating) throws SQLException {
        long before = System.currentTimeMillis();
        UUID id = UUID.fromString(database.one(generating));

        assertThat(id.version()).isEqualTo(7);
        assertThat(id.variant()).isEqualTo(2);
        assertThat(id.getMostSignificantBits() >>> 16).isBetween(before, System.currentTimeMillis() + 1);
    }
}
