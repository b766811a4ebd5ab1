package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.model.ConnectorSettings;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Router;
import io.outboxcdc.pipeline.postgres.catalog.Catalog;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.sql.TableName;

import java.util.List;
import java.util.Optional;

/** Whether the connector's filters let new outbox rows through to the router. */
final class CaptureChecks {

    private CaptureChecks() {}

    static void run(Pipeline pipeline, Facts facts, Findings out) {
        ConnectorSettings settings = pipeline.settings();
        // A router may list more tables than the connector captures, as it does while a table is replaced.
        if (pipeline.namesAllTables() && pipeline.namedTables().stream().noneMatch(pipeline::isOutbox)) {
            pipeline.namedTables().forEach(table -> excluded(pipeline, table, out));
        }
        for (CatalogTable table : facts.database().map(Catalog::tables).orElse(List.of())) {
            if (table.relations().stream().noneMatch(relation -> pipeline.isOutbox(relation.id()))) {
                excluded(pipeline, table.id(), out);
            }
        }
        for (Router router : pipeline.routers()) {
            router.messagePrefix()
                    .flatMap(prefix -> settings.excludedBy("message.prefix", prefix))
                    .ifPresent(key -> {
                        String problem = found(settings, key) + "messages with the router's prefix are dropped";
                        out.critical(key, problem, "Allow the prefix in " + router.setting("message.prefix") + ".");
                    });
        }
    }

    static void excluded(Pipeline pipeline, TableName table, Findings out) {
        Optional<String> filter = pipeline.excludedBy(table)
                .or(() -> pipeline.routers().stream()
                        .flatMap(router -> pipeline.chain().tableFilter(router, table).stream())
                        .map(alias -> "transforms." + alias + ".predicate")
                        .findFirst());
        String effect = filter.isPresent() ? " is left out, so its rows are skipped" : " bypasses the router";
        filter.or(() -> pipeline.routers().stream().findFirst().map(CaptureChecks::tableFilter))
                .ifPresent(key -> {
                    String problem = found(pipeline.settings(), key) + "table " + table.unquoted() + effect;
                    out.on("table " + table.unquoted())
                            .critical(key, problem, "Correct " + key + " to allow " + table.unquoted() + ".");
                });
    }

    private static String tableFilter(Router router) {
        return router.setting(router.options().text(Pipeline.TABLES).isPresent() ? Pipeline.TABLES : "predicate");
    }

    private static String found(ConnectorSettings settings, String key) {
        return "the connector has " + key + "=" + settings.text(key).orElse("") + ": ";
    }
}
