package io.outboxcdc.it.sql;

import io.outboxcdc.admin.catalog.Catalog;
import io.outboxcdc.admin.catalog.CatalogReader;
import io.outboxcdc.admin.check.Checks;
import io.outboxcdc.admin.check.Facts;
import io.outboxcdc.admin.check.Finding;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.admin.model.Shard;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.sql.SqlScripts;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Installs and inspects a sharded outbox with the standard names. */
record ShardedDatabase(TestDatabase database) {

    static SqlScripts scripts(int shards) {
        return SqlScripts.bundled().with("outbox.shards", String.valueOf(shards));
    }

    void prepare(int shards) throws SQLException {
        database.install(scripts(shards).with("outbox.reshard", "on"));
    }

    void migrate(String script) throws SQLException {
        database.install(SqlScripts.migrations().only("migrations/" + script + ".sql"));
    }

    /** Writes one event for each of 40 aggregates, and returns their keys. */
    List<String> write() throws SQLException {
        return database.query(
                "INSERT INTO outbox (aggregate_type, aggregate_id, payload) SELECT 'Order', 'key-' || n, '{}' FROM generate_series(1, 40) n RETURNING aggregate_id");
    }

    /** Reads and confirms these slots, and returns the keys of their events. */
    List<String> consume(String... slots) throws SQLException {
        database.run("SET synchronous_commit = on", "SELECT pg_logical_emit_message(true, 'heartbeat', '')");
        List<String> keys = new ArrayList<>();
        for (String slot : slots) {
            keys.addAll(database.query("SELECT substring(encode(data, 'escape') FROM 'key-[0-9]+') FROM "
                    + Recovery.CHANGES.replace("peek", "get").replace("outbox", slot)));
        }
        return keys;
    }

    static String[] slots(int count) {
        return new Shard("outbox", 1, count).all().stream().map(Shard::slot).toArray(String[]::new);
    }

    List<String> replayPending() throws SQLException {
        database.run("SELECT outbox_look_at_slots()");
        return database.query("SELECT slot_name FROM outbox_slot WHERE owes_events ORDER BY 1");
    }

    /** The critical findings and those about shards, as the connector of this slot gets them. */
    List<String> findings(String slot) throws SQLException {
        Pipeline pipeline = Pipeline.withoutConnector(slot, slot);
        try (Connection connection = database.connect("outbox_monitor")) {
            Catalog catalog = new CatalogReader(connection).read(pipeline, TableId.parse("public.outbox"));
            return Checks.run(pipeline, Facts.none("").with(catalog)).stream()
                    .filter(found -> found.code().startsWith("SHARD") || found.severity() == Finding.Level.CRITICAL)
                    .map(found -> found.severity() + " " + found.code() + " " + found.object())
                    .toList();
        }
    }

    /** Recreates a slot with a replay, and returns the exit code. */
    int recreate(String slot) throws SQLException {
        return change("recreate", slot, "--replay-since=1h");
    }

    int change(String command, String slot, String option) throws SQLException {
        return CommandResult.of(
                        Map.of(),
                        "slot",
                        command,
                        slot,
                        "--confirm=" + slot,
                        "--without-connector",
                        option,
                        "--accept-loss",
                        "--server=" + database.one("SELECT system_identifier FROM pg_control_system()"),
                        "--jdbc-url=" + database.url("postgres"))
                .exitCode();
    }
}
