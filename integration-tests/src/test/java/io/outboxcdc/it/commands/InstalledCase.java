package io.outboxcdc.it.commands;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.GeneratedSql;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.internal.task.OutboxName;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.PostgresAddress;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/** A {@link PipelineCase} in its own database, with the files of {@code outboxctl init}. */
record InstalledCase(PipelineCase spec, LocalStack stack, Path folder) {

    /** Returns the connector files. */
    List<String> install() throws IOException, SQLException {
        String delivery = spec.list("init").contains("--at-least-once") ? "--exactly-once=false" : "--exactly-once";
        run(spec.list("init"), "init", folder.toString(), "--name", spec.name(), delivery)
                .expect(0);
        new OutboxTable(stack.postgres()).execute("CREATE DATABASE " + spec.name());
        SqlScripts scripts = GeneratedSql.scripts(folder);
        for (Map.Entry<String, String> setting : spec.map("scripts").entrySet()) {
            scripts = scripts.with(setting.getKey(), setting.getValue());
        }
        try (Connection connection = database().connect()) {
            scripts.applyTo(connection);
        }
        execute("ALTER ROLE %1$s_outbox_cdc REPLICATION PASSWORD '%2$s'; ALTER ROLE %1$s_outbox_monitor PASSWORD '%2$s'"
                .formatted(spec.name(), stack.cdcPassword()));
        execute("GRANT pg_monitor TO " + spec.name() + "_outbox_monitor");
        for (String sql : spec.text("sql", "").split(";", -1)) {
            execute(sql);
        }
        execute("ALTER TABLE IF EXISTS " + spec.text("table", "outbox")
                + " DROP CONSTRAINT IF EXISTS outbox_event_legal, ALTER aggregate_id DROP NOT NULL");
        return configureConnectors();
    }

    SlotMonitor startMonitor() throws Exception {
        Path file = folder.resolve("slot-monitor.properties");
        Files.writeString(file, Files.readString(file).replace("state.file=", "state.file=" + folder + "/"));
        // The cases share a server and stop their connectors on purpose, so each monitor watches only its own slots.
        Files.writeString(file, Files.readString(file).replace(",*\n", "\n"));
        Files.writeString(file, "\nhttp.port=0\nsample.interval=2s\n", StandardOpenOption.APPEND);
        return TestMonitors.start(file, environment());
    }

    UUID write(String type, String keySql) throws SQLException {
        UUID id = UUID.randomUUID();
        execute(spec.write(id, type, keySql));
        return id;
    }

    CommandResult run(List<String> options, String... command) {
        String[] arguments = Stream.concat(Stream.of(command), options.stream()).toArray(String[]::new);
        return Outboxctl.run(environment(), arguments);
    }

    /** The worker is already running, so it has only the shipped variables. */
    private List<String> configureConnectors() throws IOException {
        InitCommandIT.fitToLocalStack(folder);
        List<String> connectors = new ArrayList<>();
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.filter(each -> each.toString().endsWith(".json"))
                    .sorted()
                    .toList()) {
                ObjectNode config = (ObjectNode) OperatedPipeline.JSON.readTree(file.toFile());
                spellOutNames(config);
                spec.configure(config.put("database.dbname", spec.name()));
                connectors.add(Files.writeString(file, config.toString()).toString());
            }
        }
        return connectors;
    }

    /** So that a case can remove a setting, or use Debezium's classes. */
    private static void spellOutNames(ObjectNode config) {
        OutboxName name = new OutboxName(config.remove(OutboxName.OPTION).asText());
        Map<String, String> settings = ConnectorVariant.shipped("outbox-connector-at-least-once.json");
        settings.putAll(name.connectorDefaults());
        name.routerDefaults().forEach((key, value) -> settings.put(ConnectorVariant.ROUTER + key, value));
        settings.put(
                ConnectorVariant.ROUTER + "table.include.list",
                config.path("table.include.list").asText());
        settings.forEach((key, value) -> config.putIfAbsent(key, config.textNode(value)));
    }

    private Map<String, String> environment() {
        Map<String, String> variables = new HashMap<>(OperatedPipeline.environment());
        variables.put("JDBC_URL", database().jdbcUrl());
        variables.put(variablePrefix() + "MONITOR_PASSWORD", stack.cdcPassword());
        return variables;
    }

    private String variablePrefix() {
        return "OUTBOX_" + spec.name().toUpperCase(Locale.ROOT) + "_";
    }

    private void execute(String sql) throws SQLException {
        new OutboxTable(database()).execute(sql);
    }

    private PostgresAddress database() {
        PostgresAddress server = stack.postgres();
        return new PostgresAddress(server.host(), server.port(), spec.name(), server.user(), server.password());
    }
}
