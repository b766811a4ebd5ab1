package io.outboxcdc.operations.doctor;

import io.outboxcdc.operations.deploy.DeploymentRequest;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.check.Checks;
import io.outboxcdc.pipeline.check.Facts;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.SlotNames;
import io.outboxcdc.pipeline.postgres.catalog.Catalog;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.catalog.ShardReader;
import io.outboxcdc.sql.TableName;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What can be checked while Connect, and with it the connector's configuration, is unavailable. */
final class WithoutConnect {

    private WithoutConnect() {}

    static List<Problem> check(DeploymentRequest target) throws InterruptedException {
        List<Problem> findings = new ArrayList<>();
        Optional<Catalog> server =
                target.facts(Map.of(), List.of(), Optional::empty, findings).database();
        if (server.isPresent()) {
            findings.addAll(Checks.run(server.get().server()));
            try (Connection connection = target.database().orElseThrow().connect()) {
                for (String slot : new ShardReader(connection)
                        .slots(SlotNames.usualSlot(target.name()).stream().toList())) {
                    findings.addAll(ofSlot(connection, slot));
                }
            } catch (SQLException e) {
                findings.add(Problem.error(
                        "DATABASE", "server", "cannot read PostgreSQL: " + e.getMessage(), "Check --jdbc-url."));
            }
        }
        return findings;
    }

    private static List<Problem> ofSlot(Connection connection, String slot) throws SQLException {
        Pipeline pipeline = Pipeline.withoutConnector(slot, slot);
        List<TableName> tables = new CatalogReader(connection).publishedTables(slot);
        Catalog catalog = new CatalogReader(connection).read(pipeline, tables.toArray(TableName[]::new));
        if (catalog.publication().isEmpty()) {
            return List.of(Problem.warning(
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
