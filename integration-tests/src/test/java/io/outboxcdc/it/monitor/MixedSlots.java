package io.outboxcdc.it.monitor;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.it.fixture.SqlDatabase;
import io.outboxcdc.it.sql.fixture.BaseBackup;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.PostgresAddress;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.awaitility.Awaitility.await;

/** Adds the slots of an ordinary server to a stack: stock Debezium, a subscription, a physical standby and an abandoned slot. */
final class MixedSlots implements AutoCloseable {

    private final LocalStack stack;
    private final SqlDatabase server;
    private final TestServer standby;

    MixedSlots(LocalStack stack, Path folder) throws Exception {
        this.stack = stack;
        PostgresAddress address = stack.postgres();
        server = address::connect;
        String login = "host=127.0.0.1 port=%d user=%s password=%s"
                .formatted(address.port(), address.user(), address.password());
        server.execute("CREATE ROLE dba LOGIN PASSWORD 'dba-secret' IN ROLE pg_monitor");
        for (String name : List.of("crm", "reports")) {
            server.execute("CREATE DATABASE " + name);
            database(name)
                    .execute(
                            "CREATE TABLE customers (id bigserial PRIMARY KEY); CREATE TABLE rare (id bigserial PRIMARY KEY)");
        }
        SqlDatabase crm = database("crm");
        crm.execute("CREATE PUBLICATION reports FOR TABLE customers");
        crm.execute(
                "SELECT pg_create_logical_replication_slot(name, 'pgoutput') FROM unnest('{reports,old_etl}'::name[]) name");
        // A subscription to its own server cannot create its slot.
        database("reports")
                .execute("CREATE SUBSCRIPTION reports CONNECTION '" + login
                        + " dbname=crm' PUBLICATION reports WITH (create_slot = false)");
        startDebezium("debezium", "public.customers", Map.of());

        server.execute("SELECT pg_create_physical_replication_slot('standby', true)");
        Path copy = folder.resolve("standby");
        BaseBackup.take(server, Path.of(server.text("SHOW data_directory")), copy);
        BaseBackup.makeStandby(
                copy, "primary_conninfo = '" + login + "'\nprimary_slot_name = standby\nmax_wal_senders = 20\n");
        Files.writeString(copy.resolve("pg_hba.conf"), "host all all localhost trust\n");
        standby = TestServer.start(
                PostgresVersion.valueOf("PG" + server.number("SHOW server_version_num") / 10_000), copy);
        awaitActive("standby");
        awaitActive("reports");
    }

    /** Starts Debezium's own connector on a table of {@code crm}, with its defaults. */
    void startDebezium(String name, String table, Map<String, String> more) throws Exception {
        PostgresAddress address = stack.postgres();
        Map<String, String> config = new HashMap<>(more);
        config.put("connector.class", "io.debezium.connector.postgresql.PostgresConnector");
        config.put("plugin.name", "pgoutput");
        config.put("database.hostname", address.host());
        config.put("database.port", String.valueOf(address.port()));
        config.put("database.user", address.user());
        config.put("database.password", address.password());
        config.put("database.dbname", "crm");
        config.put("table.include.list", table);
        config.put("topic.prefix", name);
        config.put("slot.name", name);
        config.put("topic.creation.default.partitions", "1");
        config.put("topic.creation.default.replication.factor", "1");
        stack.connect().put(name, new ObjectMapper().writeValueAsString(config));
        awaitActive(name);
    }

    SqlDatabase database(String name) {
        PostgresAddress address = stack.postgres();
        return new PostgresAddress(address.host(), address.port(), name, address.user(), address.password())::connect;
    }

    /** The URL of a login that has only {@code pg_monitor}. */
    String monitorUrl() {
        return "postgresql://dba:dba-secret@127.0.0.1:" + stack.postgres().port() + "/crm";
    }

    private void awaitActive(String slot) {
        await().atMost(SOON)
                .until(() -> server.number(
                                "SELECT count(*) FROM pg_replication_slots JOIN pg_stat_replication ON pid = active_pid WHERE state = 'streaming' AND slot_name = '"
                                        + slot + "'")
                        == 1);
    }

    @Override
    public void close() throws Exception {
        standby.close();
    }
}
