package io.outboxcdc.it.sql.recovery;

import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Recovery;
import io.outboxcdc.operations.recovery.SlotReplay;
import io.outboxcdc.operations.slot.Loss;
import io.outboxcdc.operations.slot.SlotContext;
import io.outboxcdc.operations.slot.SlotDatabase;
import io.outboxcdc.operations.slot.SlotOperation;
import io.outboxcdc.pipeline.model.Pipeline;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Slot recovery for tables that our scripts did not create. */
@Tag("ci")
class RedeliveryOfOwnTablesIT extends EachPostgresVersion {
    private static final String STOCK_COLUMNS =
            "aggregatetype text DEFAULT 'order', aggregateid text DEFAULT '7', payload text";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "uuid DEFAULT gen_random_uuid()",
                "bigint GENERATED ALWAYS AS IDENTITY",
                "serial",
                "text DEFAULT md5(random()::text)",
                "bytea DEFAULT uuid_send(gen_random_uuid())"
            })
    void rowsKeepTheirIdsValuesAndOrderWhateverTheNames(String idType) throws SQLException {
        String table = "\"It's $$ 100%?\"";
        database.run(
                "CREATE TABLE " + table + " (\"Id\" " + idType + " PRIMARY KEY, \"order\" text, \"Key\" int, body json,"
                        + " committed boolean DEFAULT true, written text DEFAULT '', nth float DEFAULT random(), place point DEFAULT '(1,2)',"
                        + " event text DEFAULT 'a,\"b\\)', data bytea DEFAULT '\\x00ff', fields int[] DEFAULT '{1,NULL}', target text,"
                        + " twice int GENERATED ALWAYS AS (2 * \"Key\") STORED)");
        for (int n = 1; n <= 3; n++) {
            database.run("INSERT INTO " + table + " (\"order\", \"Key\", body) VALUES ('order', 7, '[ \"key-" + n
                    + "\" ]')");
        }
        String rows = "SELECT t::text FROM " + table + " t ORDER BY 1";
        List<String> before = database.query(rows);
        publish(table);

        for (int run = 0; run < 2; run++) {
            recover(Map.of(
                    "table.field.event.id",
                    "Id",
                    "route.by.field",
                    "order",
                    "table.field.event.key",
                    "Key",
                    "table.field.event.payload",
                    "body"));

            assertThat(Recovery.sent(database)).containsExactly("key-1", "key-2", "key-3");
            assertThat(database.query(rows)).isEqualTo(before);
        }
    }

    @Test
    @Tag("smoke")
    void tablesOfDifferentShapesShareOneOrder() throws SQLException {
        database.run(
                "CREATE TABLE a (id serial PRIMARY KEY, created_at timestamptz DEFAULT now(), " + STOCK_COLUMNS + ")",
                "CREATE TABLE b (" + STOCK_COLUMNS
                        + ", \"createdAt\" timestamp DEFAULT timezone('UTC', now()), id serial PRIMARY KEY)",
                "INSERT INTO b (payload, \"createdAt\") VALUES ('key-0', '2020-01-01')",
                "INSERT INTO a (payload) VALUES ('key-1')",
                "INSERT INTO b (payload) VALUES ('key-2')",
                "INSERT INTO a (payload) VALUES ('key-3')");
        publish("a, b");

        recover(Map.of());

        assertThat(Recovery.sent(database)).containsExactly("key-1", "key-2", "key-3");
    }

    @ParameterizedTest
    @CsvSource({
        "CREATE TABLE child (id int REFERENCES a ON DELETE CASCADE), child_id_fkey",
        "CREATE TRIGGER no_insert BEFORE INSERT ON a FOR EACH ROW EXECUTE FUNCTION skip(), no_insert",
        "CREATE TRIGGER no_delete BEFORE DELETE ON a FOR EACH ROW EXECUTE FUNCTION skip(), no_delete",
        "CREATE TRIGGER append_only BEFORE DELETE ON a EXECUTE FUNCTION forbid(), append_only",
        "CREATE CONSTRAINT TRIGGER at_commit AFTER INSERT ON a INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION forbid(), at_commit",
        "CREATE RULE ignored AS ON INSERT TO a DO INSTEAD NOTHING, ignored",
        "CREATE TABLE orders (id text PRIMARY KEY); ALTER TABLE a ADD FOREIGN KEY (aggregateid) REFERENCES orders NOT VALID, a_aggregateid_fkey",
        "ALTER TABLE a DROP CONSTRAINT a_pkey, replica identity"
    })
    void aTableWhoseRowsCannotBeMovedIsRefusedBeforeTheSlotChanges(String change, String named) throws SQLException {
        database.run(
                "CREATE TABLE a (id serial PRIMARY KEY, " + STOCK_COLUMNS + ")",
                "INSERT INTO a (payload) VALUES ('key-1')",
                "CREATE FUNCTION skip() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END'",
                "CREATE FUNCTION forbid() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE restrict_violation; END'",
                change);
        publish("a");

        assertThatThrownBy(() -> recover(Map.of())).hasMessageContaining(named);
        assertThat(database.query("SELECT slot_name FROM pg_replication_slots")).isEmpty();
        assertThat(database.query("SELECT payload FROM a")).containsExactly("key-1");
    }

    /** Only command numbers order these rows, and small rows fill the gaps on earlier pages. */
    @Test
    void theTrialOfAHarmlessTriggerLeavesTheOrderIntact() throws SQLException {
        database.run(
                "CREATE TABLE a (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), " + STOCK_COLUMNS + ")",
                "DO $$ BEGIN FOR n IN 100..399 LOOP INSERT INTO a (payload) VALUES ('key-' || n || repeat('x', n * n * 37 % 1800)); END LOOP; END $$",
                "CREATE FUNCTION pass() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END'",
                "CREATE TRIGGER pass BEFORE INSERT ON a FOR EACH ROW EXECUTE FUNCTION pass()");
        publish("a");

        recover(Map.of());

        assertThat(Recovery.sent(database)).hasSize(300).isSorted();
    }

    private void publish(String tables) throws SQLException {
        database.run("CREATE PUBLICATION outbox FOR TABLE " + tables);
    }

    private void recover(Map<String, String> routerOptions) throws SQLException {
        Map<String, String> config = new HashMap<>(Map.of(
                "plugin.name",
                "pgoutput",
                "publication.name",
                "outbox",
                "transforms",
                "r",
                "transforms.r.type",
                "OutboxRouter"));
        routerOptions.forEach((option, value) -> config.put("transforms.r." + option, value));
        OutboxTables tables = OutboxTables.of(Optional.of(Pipeline.of(config)));
        Instant since = Instant.now().minusSeconds(3600);
        try (Connection connection = database.connect()) {
            SlotDatabase slot = new SlotDatabase(connection, "outbox", tables.routed(connection));
            SlotContext found = slot.read(Optional.empty());
            SlotReplay redelivery =
                    Recovery.replay(connection, tables, since, found.server().oldestOpen());
            redelivery.rehearse();
            slot.perform(new SlotOperation.Recreate(Optional.of(since)), found, Loss.NONE);
            redelivery.perform("outbox", Recovery.address(database), step -> {});
        }
    }
}
