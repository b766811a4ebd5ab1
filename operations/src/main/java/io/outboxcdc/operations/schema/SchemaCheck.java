package io.outboxcdc.operations.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.sql.internal.task.SqlTransactions;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Compares the schema's version with the plugin's. A mismatch never blocks a deployment, since every upgrade passes through one. */
public final class SchemaCheck {

    private static final String CODE = "SCHEMA_VERSION";
    private static final String ROUTER = "io.outboxcdc.router.OutboxRouter";

    /** The connector class reports Debezium's version, so the router's stands for the whole plugin. */
    private static final Predicate<String> PLUGIN_CLASS = Pattern.compile(
                    "(io\\.outboxcdc\\.router\\.)?Outbox(Router|Connector)")
            .asMatchPredicate();

    private SchemaCheck() {}

    /** Reports nothing for tables that the scripts did not install. Leaves a transaction open. */
    public static List<Problem> run(Connection connection, Pipeline pipeline, SchemaVersion plugin)
            throws SQLException {
        List<Problem> findings = new ArrayList<>();
        // In a transaction, so that a pooler does not keep the setting.
        SqlTransactions.begin(connection);
        Sql.execute(connection, "SET LOCAL lock_timeout = '5s'");
        for (CatalogTable table : new CatalogReader(connection).outboxTables(pipeline)) {
            compare(new SchemaReader(connection).outbox(table.id()), plugin).ifPresent(findings::add);
        }
        return findings;
    }

    public static Problem notChecked(SQLException e) {
        return Problem.info(
                "NOT_CHECKED",
                "schema",
                "cannot compare the schema's version with the plugin's: " + e.getMessage(),
                "Run outboxctl schema status as the pipeline's monitor or owner role.");
    }

    /** Of several installed versions, Connect runs the newest unless the connector pins one. */
    public static Optional<SchemaVersion> pluginVersion(JsonNode plugins, Map<String, String> settings) {
        boolean usesPlugin = settings.values().stream().anyMatch(PLUGIN_CLASS);
        List<SchemaVersion> versions = new ArrayList<>();
        for (JsonNode plugin : plugins) {
            String type = plugin.path("class").asText();
            String version = plugin.path("version").asText();
            if (type.equals(ROUTER) && usesPlugin) {
                if (settings.entrySet().stream()
                        .anyMatch(pin -> pin.getKey().endsWith("plugin.version") && version.equals(pin.getValue()))) {
                    return SchemaVersion.parse(version);
                }
                SchemaVersion.parse(version).ifPresent(versions::add);
            }
        }
        return versions.stream().max(Comparator.naturalOrder());
    }

    static Optional<Problem> compare(Installation schema, SchemaVersion plugin) {
        String object = "table " + schema.table();
        String problem = "the worker's plugin is " + plugin + ", but " + schema;
        return switch (schema.comparedWith(plugin)) {
            case NOT_INSTALLED, CURRENT -> Optional.empty();
            case OUTDATED, INCOMPLETE ->
                Optional.of(Problem.warning(
                        CODE,
                        object,
                        problem + ". Safeguards that need the newer schema are inactive",
                        "Run outboxctl schema apply from release " + plugin + "."));
            case NEWER ->
                Optional.of(Problem.warning(CODE, object, problem, "Upgrade the plugin: see docs/how-to/upgrade.md."));
        };
    }
}
