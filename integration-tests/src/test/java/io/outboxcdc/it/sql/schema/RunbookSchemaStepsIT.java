package io.outboxcdc.it.sql.schema;

import io.outboxcdc.cli.Outboxctl;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.ShardedDatabase;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Map;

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

        SchemaRun.of(database, "apply").exits(0);

        assertThat(database.query("SELECT pubname || ' ' || tablename FROM pg_publication_tables"))
                .containsExactly("outbox outbox");
    }

    @Test
    void anUpgradedServerGetsANewSlot() throws Exception {
        database.apply();
        database.run(Events.INSERT, "SELECT pg_drop_replication_slot('outbox')", "DELETE FROM outbox_slot");

        SchemaRun.of(database, "apply", "--set=replication=on").exits(0);
        database.run(Events.INSERT);

        assertThat(database.query(REGISTERED)).containsExactly("outbox");
        assertThat(database.insertsInSlot()).isOne();
    }

    @Test
    void eventsWithoutATableAreEnabled() throws Exception {
        database.apply();

        SchemaRun.of(database, "apply", "--set=table_free=on").exits(0);

        assertThat(database.one("SELECT outbox_emit('order', '42', 'OrderPlaced', '{}', '{}')"))
                .isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, 2, outbox_1_of_2 outbox_2_of_2", "2, 1, outbox"})
    void anotherNumberOfShardsIsPrepared(int from, int to, String slots, @TempDir Path folder) throws Exception {
        assumeThat(version.isAtLeast(15)).as("row filters").isTrue();
        database.install(SqlScripts.bundled().with("outbox.shards", Integer.toString(from)));
        PrintWriter console = new PrintWriter(new StringWriter());
        Outboxctl.run(Map.of(), console, console, "init", folder.toString(), "--name=outbox", "--shards=" + to);

        SchemaRun.of(database, "apply", folder.toString(), "--set=shards=" + to, "--set=reshard=on")
                .exits(0);
        ShardedDatabase sharded = new ShardedDatabase(database);
        sharded.migrate("reshard_1_switch");

        assertThat(database.query(REGISTERED)).hasSize(from + to).contains(slots.split(" "));
        assertThat(sharded.write()).containsExactlyInAnyOrderElementsOf(sharded.consume(slots.split(" ")));
    }
}
