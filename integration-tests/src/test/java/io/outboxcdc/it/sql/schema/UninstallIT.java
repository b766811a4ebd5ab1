package io.outboxcdc.it.sql.schema;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.ScriptFolder;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.SqlScriptException;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

import static io.outboxcdc.it.sql.schema.SchemaCommands.schema;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Compares the catalog, so an object that is missing from the lists in uninstall.sql fails here. */
@Tag("full")
class UninstallIT extends EachPostgresVersion {

    private static final SqlScripts UNINSTALL = SqlScripts.migrations().only("migrations/uninstall.sql");
    private static final SqlScripts OUTBOX = SqlScripts.bundled()
            .only(ScriptFolder.all().stream()
                    .filter(name -> !name.contains("inbox"))
                    .toArray(String[]::new));
    private static final String DELIVER =
            "SELECT pg_replication_slot_advance(slot_name, pg_current_wal_lsn()) FROM pg_replication_slots";

    /** Everything except the tables of events, and their unconditional indexes and sequence. */
    private static final String CATALOG = """
            WITH events AS (SELECT attrelid FROM pg_attribute JOIN pg_class c ON c.oid = attrelid
                WHERE attname = 'payload' AND relname ~ '^(outbox|Order Events)(_[0-9]+|_unpartitioned)*$')
            SELECT relname FROM pg_class WHERE relnamespace::regnamespace::text ~ '^public$|_cdc' AND oid NOT IN (TABLE events) AND relname !~ '_seq_seq$'
                AND oid NOT IN (SELECT indexrelid FROM pg_index WHERE indrelid IN (TABLE events) AND indpred IS NULL)
            UNION ALL SELECT proname FROM pg_proc WHERE oid >= 16384
            UNION ALL SELECT typname FROM pg_type WHERE oid >= 16384 AND typrelid = 0 AND typelem = 0
            UNION ALL SELECT conname FROM pg_constraint WHERE oid >= 16384 AND contype = 'c'
            UNION ALL SELECT tgname FROM pg_trigger
            UNION ALL SELECT polname FROM pg_policy
            UNION ALL SELECT evtname FROM pg_event_trigger
            UNION ALL SELECT pubname FROM pg_publication
            UNION ALL SELECT slot_name FROM pg_replication_slots
            ORDER BY 1""";

    @Test
    @Tag("smoke")
    void onlyTheOutboxAndItsRowsRemain() throws Exception {
        database.install(OUTBOX.with("outbox.polling", "on").with("outbox.table_free", "on"));
        database.run(
                "SET ROLE outbox_owner",
                Sql.script("runtime/dead_letter_journal.sql").replace(":journal", "outbox_cdc.outbox_dead_letter"),
                Sql.script("runtime/row_origin.sql").replace(":table", "outbox_cdc.outbox_origin"),
                "CREATE TABLE outbox_archive ()",
                "RESET ROLE");
        database.run(Events.INSERT, DELIVER, "SELECT pg_logical_emit_message(true, 'heartbeat', '')");

        database.install(UNINSTALL);
        database.install(UNINSTALL);

        assertThat(database.query(CATALOG)).containsExactly("outbox_archive");
        assertThat(database.query("SELECT id FROM outbox")).hasSize(1);
        assertThat(database.one("SELECT has_table_privilege('outbox_writer', 'outbox', 'INSERT')"))
                .isEqualTo("f");
        schema(database, "apply", "--set=existing_rows=delivered").expect(0);
        database.run(Events.INSERT);
        assertThat(database.insertsInSlot()).isOne();
    }

    @Test
    void aRenamedPartitionedPipelineIsRemovedBesideAnother() throws Exception {
        database.apply();
        List<String> other = database.query(CATALOG);
        PipelineNames names = PipelineNames.of("shop").withOutbox(new TableName("public", "Order Events"));
        database.install(OUTBOX.named(names).with("outbox.shards", version.isAtLeast(15) ? "2" : "1"));
        String insert = Events.INSERT.replaceFirst("outbox", "\"Order Events\"");
        database.run(insert);
        database.install(SqlScripts.migrations()
                .named(names)
                .only("migrations/outbox_to_partitions_1_prepare.sql", "migrations/outbox_to_partitions_2_swap.sql"));
        database.run(insert, DELIVER, Events.INSERT);

        database.install(UNINSTALL.named(names));

        assertThat(database.query(CATALOG))
                .filteredOn(name -> !name.matches("Order Events_(partition|upkeep).*"))
                .isEqualTo(other);
        assertThat(database.query("TABLE \"Order Events\" UNION ALL TABLE \"Order Events_unpartitioned\""))
                .hasSize(2);
        database.install(OUTBOX.named(names).with("outbox.existing_rows", "delivered"));
        database.run("UPDATE \"Order Events_cdc\".\"Order Events_upkeep\" SET make_ahead = '10 days'");
        assertThat(database.query("SELECT \"Order Events_cdc\".\"Order Events_make_partitions\"()"))
                .isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"uninstall", "reshard_1_switch", "reshard_2_retire"})
    void aScriptWithTheDefaultNamesLeavesANamedPipelineAlone(String script) throws Exception {
        database.install(OUTBOX.named(PipelineNames.of("shop")));
        List<String> before = database.query(CATALOG);

        assertThatThrownBy(() -> database.install(SqlScripts.migrations().only("migrations/" + script + ".sql")))
                .isInstanceOfSatisfying(
                        SqlScriptException.class,
                        refusal -> assertThat(refusal.sqlState()).contains("42809"));

        assertThat(database.query(CATALOG)).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            slot outbox     | SET synchronous_commit = off; INSERT INTO outbox (aggregate_type, aggregate_id, payload) VALUES ('a', '1', '{}')
            slot outbox     | SELECT outbox_emit('a', '1', NULL, '{}')
            slot outbox     | SELECT pg_drop_replication_slot('outbox')
            no slot         | DELETE FROM outbox_slot
            relay           | UPDATE outbox SET published_at = NULL
            outbox_kept_row | SELECT outbox_keep_rows('{1}')
            outbox_waiting  | INSERT INTO outbox_held VALUES (DEFAULT, 'outbox', gen_random_uuid(), 'a', '1', 1, '1', '1', NULL, now(), 1)
            """)
    void anUndeliveredEventPreventsIt(String reason, String statement) throws Exception {
        database.install(OUTBOX.with("outbox.polling", "on").with("outbox.table_free", "on"));
        database.run(Events.INSERT, DELIVER, statement);
        List<String> before = database.query(CATALOG);

        assertThatThrownBy(() -> database.install(UNINSTALL)).hasMessageContainingAll(reason, "outbox.accept_loss");

        assertThat(database.query(CATALOG)).isEqualTo(before);
        database.install(UNINSTALL.with("outbox.accept_loss", "on"));
        assertThat(database.query(CATALOG)).doesNotContain("outbox_slot");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE VIEW mine AS TABLE outbox_slot",
                "CREATE TABLE mine (); ALTER PUBLICATION outbox ADD TABLE mine"
            })
    void aDependentObjectPreventsIt(String statement) throws Exception {
        database.apply();
        database.run(statement);
        List<String> before = database.query(CATALOG);

        assertThatThrownBy(() -> database.install(UNINSTALL)).hasMessageContaining("mine");

        assertThat(database.query(CATALOG)).isEqualTo(before);
    }
}
