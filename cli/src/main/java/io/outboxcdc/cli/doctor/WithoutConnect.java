package io.outboxcdc.cli.doctor;

import io.outboxcdc.admin.catalog.Catalog;
import io.outboxcdc.admin.catalog.CatalogReader;
import io.outboxcdc.admin.catalog.Queries;
import io.outboxcdc.admin.catalog.ShardReader;
import io.outboxcdc.admin.check.Checks;
import io.outboxcdc.admin.check.Facts;
import io.outboxcdc.admin.check.Finding;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.admin.model.Shard;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.operations.deploy.DeploymentRequest;
import io.outboxcdc.sql.PipelineNames;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What can be checked while Connect, and with it the connector's configuration, is unavailable. */
final class WithoutConnect {

    private static final String TABLES = """
            SELECT nspname, relname FROM pg_publication p JOIN pg_publication_rel ON prpubid = p.oid
            JOIN pg_class c ON c.oid = prrelid JOIN pg_namespace n ON n.oid = relnamespace WHERE pubname = ?""";

    private WithoutConnect() {}

    static List<Finding> check(DeploymentRequest target) throws InterruptedException {
        List<Finding> findings = new ArrayList<>();
        Optional<Catalog> server = target.facts(Map.of(), List.of(), findings).database();
        if (server.isPresent()) {
            findings.addAll(Checks.run(server.get().server()));
            try (Connection connection = target.database().orElseThrow().connect()) {
                for (String slot : new ShardReader(connection).slots(usualSlot(target.name()))) {
                    findings.addAll(ofSlot(connection, slot));
                }
            } catch (SQLException e) {
                findings.add(Finding.error(
                        "DATABASE", "server", "cannot read PostgreSQL: " + e.getMessage(), "Check --jdbc-url."));
            }
        }
        return findings;
    }

    /** The slot that {@code init} gives this connector, if it could have named it. */
    private static List<String> usualSlot(String connector) {
        try {
            return List.of(PipelineNames.of(Shard.of(connector).base()).slot());
        } catch (IllegalArgumentException otherName) {
            return List.of();
        }
    }

    private static List<Finding> ofSlot(Connection connection, String slot) throws SQLException {
        Pipeline pipeline = Pipeline.withoutConnector(slot, slot);
        List<TableId> tables =
                new Queries(connection).list(TABLES, row -> new TableId(row.getString(1), row.getString(2)), slot);
        Catalog catalog = new CatalogReader(connection).read(pipeline, tables.toArray(TableId[]::new));
        if (catalog.publication().isEmpty()) {
            return List.of(Finding.warning(
                    "NOT_CHECKED",
                    "slot " + slot,
                    "there is no publication " + slot + ", but the connector may use another name",
                    "Pass --connector-config FILE."));
        }
        // A task can be streaming while the REST API is unreachable.
        return Checks.run(pipeline, Facts.none(slot).with(catalog)).stream()
                .filter(found -> !found.code().equals("SLOT_ACTIVE"))
                .toList();
    }
}
