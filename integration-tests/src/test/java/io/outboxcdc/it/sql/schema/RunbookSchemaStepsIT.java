package io.outboxcdc.it.sql.schema;

import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.ShardedDatabase;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.Map;

import static io.outboxcdc.it.sql.schema.SchemaCommands.schema;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

/** The steps of the how-to pages that run {@code outboxctl schema apply} on an installed pipeline. */
@Tag("full")
class RunbookSchemaStepsIT extends EachPostgresVersion {

    private static final String REGISTERED = "SELECT slot_name FROM outbox_slot";

    @Test
    void aDroppedPublicationIsRecreated() throws Exception {
        database.apply();
        database.run("SET outbox.allow_publication_drop = on", "DROP PUBLICATION outbox");

        schema(database, "apply").expect(0);

        assertThat(database.query("SELECT pubname || ' ' || tablename FROM pg_publication_tables"))
                .containsExactly("outbox outbox");
    }

    @Test
    void anUpgradedServerGetsANewSlot() throws Exception {
        database.apply();
        database.run(Events.INSERT, "SELECT pg_drop_replication_slot('outbox')", "DELETE FROM outbox_slot");

        schema(database, "apply", "--set=replication=on", "--set=existing_rows=delivered")
                .expect(0);
        database.run(Events.INSERT);

        assertThat(database.query(REGISTERED)).containsExactly("outbox");
        assertThat(database.insertsInSlot()).isOne();
    }

    @Test
    void eventsWithoutATableAreEnabled() throws Exception {
        database.apply();

        schema(database, "apply", "--set=table_free=on").expect(0);

        assertThat(database.one("SELECT outbox_emit('order', '42', 'OrderPlaced', '{}', '{}')"))
                .isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, 2, outbox_1_of_2 outbox_2_of_2", "2, 1, outbox"})
    void anotherNumberOfShardsIsPrepared(int from, int to, String slots, @TempDir Path folder) throws Exception {
        assumeThat(version.isAtLeast(15)).as("row filters").isTrue();
        database.install(SqlScripts.bundled().with("outbox.shards", Integer.toString(from)));
        Outboxctl.run(Map.of(), "init", folder.toString(), "--name=outbox", "--shards=" + to);

        schema(database, "apply", folder.toString(), "--set=shards=" + to, "--set=reshard=on")
                .expect(0);
        ShardedDatabase sharded = new ShardedDatabase(database);
        sharded.migrate("reshard_1_switch");

        assertThat(database.query(REGISTERED)).hasSize(from + to).contains(slots.split(" "));
        assertThat(sharded.write()).containsExactlyInAnyOrderElementsOf(sharded.consume(slots.split(" ")));
    }
}
