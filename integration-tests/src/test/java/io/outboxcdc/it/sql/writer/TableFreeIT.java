package io.outboxcdc.it.sql.writer;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Events as logical messages: who may emit them, and what the function refuses. */
@Tag("ci")
class TableFreeIT extends EachPostgresVersion {
    private static final String EMIT = "SELECT outbox_emit('Order', '7', 'OrderPlaced', '{\"total\": 1.10}')";

    private void apply() throws SQLException {
        database.apply(SqlScripts.inFolder(TestDatabase.SCRIPTS).with("outbox.table_free", "on"));
        database.run("CREATE ROLE shop LOGIN", "GRANT outbox_writer TO shop", "CREATE ROLE stranger LOGIN");
    }

    @Test
    void itIsOffUnlessRequested() throws SQLException {
        database.apply();
        database.run("CREATE ROLE stranger LOGIN");

        assertThat(database.query("SELECT proname FROM pg_proc WHERE proname = 'outbox_emit'"))
                .isEmpty();
        database.runAs("stranger", "SELECT pg_logical_emit_message(true, 'x', 'y')");
    }

    @Test
    void onlyThePipelinesRolesMayEmit() throws SQLException {
        apply();

        database.runAs("shop", EMIT);
        database.runAs("outbox_cdc", "SELECT pg_logical_emit_message(false, 'heartbeat', '')");
        database.runAs("outbox_monitor", "SELECT pg_logical_emit_message(false, 'heartbeat', '')");
        for (String forbidden : List.of(
                EMIT,
                "SELECT pg_logical_emit_message(true, 'outbox', '{}')",
                "SELECT pg_logical_emit_message(true, 'outbox', '{}'::bytea)")) {
            assertThatThrownBy(() -> database.runAs("stranger", forbidden))
                    .as(forbidden)
                    .hasMessageContaining("permission denied");
        }
        assertThatThrownBy(() -> database.runAs("outbox_monitor", EMIT)).hasMessageContaining("permission denied");
    }

    @Test
    void applyingItAgainChangesNothing() throws SQLException {
        String state = """
                SELECT format('%s %s %s %s', oid::regprocedure, proowner::regrole, proacl, md5(prosrc)) FROM pg_proc
                WHERE proname IN ('outbox_emit', 'pg_logical_emit_message') ORDER BY 1""";
        apply();
        List<String> first = database.query(state);

        database.apply(SqlScripts.inFolder(TestDatabase.SCRIPTS).with("outbox.table_free", "on"));
        assertThat(database.query(state)).isEqualTo(first).hasSize(3);
        database.apply();
        assertThat(database.query(state)).isEqualTo(first);
    }

    @Test
    @Tag("smoke")
    void theMessageIsTheRowAsJsonInTheSlot() throws SQLException {
        apply();

        String id = database.queryAs(
                        "shop",
                        "SELECT outbox_emit('Order', 'größe/7', NULL, '{\"total\": 1.10}', '{\"tenant\": \"acme\"}')")
                .get(0);

        assertThat(database.one("SELECT encode(substring(data FROM position('{\"id'::bytea IN data)), 'escape')"
                        + " FROM pg_logical_slot_peek_binary_changes('outbox', NULL, NULL, 'proto_version', '1',"
                        + " 'publication_names', 'outbox', 'messages', 'true') WHERE get_byte(data, 0) = ascii('M')"
                        + " AND position('{'::bytea IN substring(data FROM 11)) > 0"))
                .contains(id, "\"event_type\" : null", "\"payload\" : {\"total\": 1.10}", "{\"tenant\": \"acme\"}");
    }

    @Test
    void messagesAndRowsOfDifferentSubtransactionsKeepTheirOrder() throws SQLException {
        apply();
        String row =
                "INSERT INTO outbox (id, aggregate_type, aggregate_id, payload) VALUES (gen_random_uuid(), 'a', '7', '\"n%d\"');";
        String message = "SELECT outbox_emit('a', '7', 'x', '\"n%d\"');";
        String inSavepoint = "SAVEPOINT s; %s RELEASE s;";

        database.run(("BEGIN;" + row + inSavepoint.formatted(message) + row + message + inSavepoint.formatted(row)
                        + inSavepoint.formatted(message) + inSavepoint.formatted(row) + "COMMIT")
                .formatted(1, 2, 3, 4, 5, 6, 7));

        assertThat(
                        database.query(
                                "SELECT substring(encode(data, 'escape') FROM '\"(n[0-9])\"')"
                                        + " FROM pg_logical_slot_peek_binary_changes('outbox', NULL, NULL, 'proto_version', '1',"
                                        + " 'publication_names', 'outbox', 'messages', 'true') WHERE encode(data, 'escape') ~ '\"n[0-9]\"'"))
                .containsExactly("n1", "n2", "n3", "n4", "n5", "n6", "n7");
    }

    @Test
    void theTablesRulesAlsoApplyToMessages() throws SQLException {
        apply();
        Map<String, String> refused = Map.of(
                "SELECT outbox_emit('a/b', '7', 'x', '{}')", "event refused by \"outbox_aggregate_type_legal\"",
                "SELECT outbox_emit('..', '7', 'x', '{}')", "event refused by \"outbox_aggregate_type_legal\"",
                "SELECT outbox_emit(NULL, '7', 'x', '{}')", "cannot emit the event: aggregate_type is NULL",
                "SELECT outbox_emit(repeat('x', 237), '7', 'x', '{}')",
                        "event refused by \"outbox_aggregate_type_length\"",
                "SELECT outbox_emit('a', E' \\t\\u2003', 'x', '{}')",
                        "event refused by \"outbox_aggregate_id_not_blank\"",
                "SELECT outbox_emit('a', NULL, 'x', '{}')", "cannot emit the event: aggregate_id is NULL",
                "SELECT outbox_emit('a', '7', 'x', NULL)", "cannot emit the event: payload is NULL",
                "SELECT outbox_emit('a', '7', 'x', '{}', '[]')", "event refused by \"outbox_headers_object\"",
                "SELECT outbox_emit('a', '7', 'x', '{}', '{}', NULL)", "cannot emit the event: id is NULL");

        refused.forEach((sql, problem) ->
                assertThatThrownBy(() -> database.runAs("shop", sql)).as(sql).hasMessageContaining(problem));
        database.runAs("shop", "SELECT outbox_emit('a', '7', 'x', 'null', 'null')");
    }

    @Test
    void theTopicsPrefixLimitsTheAggregateTypeAsInTheTable() throws SQLException {
        apply();

        database.apply(SqlScripts.inFolder(TestDatabase.SCRIPTS)
                .with("outbox.table_free", "on")
                .with("outbox.topic_prefix", "shop.outbox.event."));

        database.runAs("shop", "SELECT outbox_emit(repeat('x', 231), '7', 'x', '{}')");
        assertThatThrownBy(() -> database.runAs("shop", "SELECT outbox_emit(repeat('x', 232), '7', 'x', '{}')"))
                .hasMessageContaining("event refused by \"outbox_aggregate_type_length\"");
    }

    @Test
    void aMessageThatIsTooLargeIsRefused() throws SQLException {
        apply();

        database.runAs("shop", "SELECT outbox_emit('a', '7', 'x', to_jsonb(repeat('x', 449000)))");
        assertThatThrownBy(() ->
                        database.runAs("shop", "SELECT outbox_emit('a', '7', 'x', to_jsonb(repeat('é', 225000)))"))
                .hasMessageContaining("but the limit is 450000");
    }

    @Test
    void wrongSettingsAndMissingPrivilegesAreRefused() throws SQLException, IOException {
        SqlScripts scripts = SqlScripts.inFolder(TestDatabase.SCRIPTS);

        assertThatThrownBy(() -> database.apply(scripts.with("outbox.table_free", "maybe")))
                .hasMessageContaining("outbox.table_free");
        assertThatThrownBy(() -> database.apply(scripts.with("outbox.max_message_bytes", "1MB")))
                .hasMessageContaining("outbox.max_message_bytes");
        apply();
        String script = Files.readString(TestDatabase.SCRIPTS.resolve("60_table_free.sql"));
        assertThatThrownBy(() -> database.runAs("shop", "SET outbox.table_free = 'on'", script))
                .hasMessageContaining("role shop cannot revoke EXECUTE on");
    }
}
