package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.model.ConnectorSettings;
import io.outboxcdc.pipeline.model.ConverterKind;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Router;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/** Refuses an update that can send an aggregate's new events to another partition than its earlier ones. */
final class KeyReview {

    private static final String CONVERTER = "key.converter";

    /** These write text and bytes unchanged. */
    private static final Set<ConverterKind> VERBATIM =
            EnumSet.of(ConverterKind.OUTBOX, ConverterKind.STRING, ConverterKind.BYTES);

    private static final List<String> PARTITIONER =
            List.of("producer.override.partitioner.class", "producer.override.partitioner.ignore.keys");

    /** A setting of Debezium that decides how the values of some column types are represented. */
    private record Representation(String types, String setting, String byDefault) {}

    private static final List<Representation> REPRESENTATIONS = List.of(
            new Representation("bytea", "binary.handling.mode", "bytes"),
            new Representation("numeric.*", "decimal.handling.mode", "precise"),
            new Representation("date|time.*", "time.precision.mode", "adaptive"));

    private KeyReview() {}

    /** {@code tables} are the outboxes, or none if they are unknown. */
    static List<Problem> findings(Pipeline running, Pipeline next, List<CatalogTable> tables) {
        Map<String, Object> before = inputs(running, tables);
        Map<String, Object> after = inputs(next, tables);
        Set<String> changed = new TreeSet<>();
        after.forEach((setting, value) -> {
            if (!before.getOrDefault(setting, value).equals(value)) {
                changed.add(setting);
            }
        });
        if (tables.isEmpty() && running.routers().size() == 1 && next.routers().size() == 1) {
            changed.addAll(ofRouter(
                    running.routers().get(0), next.routers().get(0), router -> router.candidates(ColumnRole.KEY)));
        }
        for (CatalogTable table : tables) {
            table.router(running)
                    .ifPresent(old -> table.router(next)
                            .ifPresent(now -> changed.addAll(ofRouter(
                                    old,
                                    now,
                                    router -> router.column(ColumnRole.KEY, table.columnNames()).stream()
                                            .toList()))));
        }
        return changed.stream().map(KeyReview::finding).toList();
    }

    private static Problem finding(String setting) {
        return Problem.error(
                "KEYS_CHANGE",
                "setting " + setting,
                "the change of " + setting
                        + " can change the records' keys or partitions: an aggregate's new events can then overtake its earlier ones",
                "Keep the former value. Otherwise pause the writers, wait until the consumers have read every event,"
                        + " and deploy with --accept KEYS_CHANGE.");
    }

    /** What decides a key's bytes and its partition outside the router, by setting. */
    private static Map<String, Object> inputs(Pipeline pipeline, List<CatalogTable> tables) {
        ConnectorSettings settings = pipeline.settings();
        Map<String, Object> inputs = new HashMap<>();
        inputs.put(CONVERTER, encoding(pipeline));
        inputs.put("transforms", keyTransforms(settings));
        PARTITIONER.forEach(setting -> inputs.put(setting, settings.keyword(setting, "false")));
        for (CatalogTable table : tables) {
            String type = table.router(pipeline)
                    .flatMap(router -> router.column(ColumnRole.KEY, table.columnNames()))
                    .flatMap(table::column)
                    .map(CatalogTable.Column::type)
                    .orElse("");
            REPRESENTATIONS.stream()
                    .filter(mode -> type.matches(mode.types))
                    .forEach(mode -> inputs.put(mode.setting, settings.keyword(mode.setting, mode.byDefault)));
        }
        return inputs;
    }

    private static String encoding(Pipeline pipeline) {
        ConverterKind kind = pipeline.converter("key");
        ConnectorSettings options = pipeline.settings().under(CONVERTER + ".");
        if (VERBATIM.contains(kind)) {
            return options.keyword("converter.encoding", "utf8").replace("-", "");
        }
        return kind == ConverterKind.JSON
                ? "JSON, with schemas: " + options.flag("schemas.enable", true)
                : pipeline.settings().plugin(CONVERTER).replaceFirst("Converter$", "");
    }

    /** The settings of the transforms whose class names say that they set the key or the partition. */
    private static List<Map<String, String>> keyTransforms(ConnectorSettings settings) {
        return settings.list("transforms").stream()
                .map(alias -> settings.under("transforms." + alias + "."))
                .filter(transform -> transform.plugin("type").matches(".*(Key|Partition).*"))
                .map(ConnectorSettings::raw)
                .toList();
    }

    private static List<String> ofRouter(Router old, Router now, Function<Router, List<String>> keyColumns) {
        List<String> changed = new ArrayList<>();
        List<String> before = keyColumns.apply(old);
        if (!before.isEmpty() && Collections.disjoint(before, keyColumns.apply(now))) {
            changed.add(now.setting(ColumnRole.KEY.option()));
        }
        if (!partitionColumns(old).equals(partitionColumns(now))) {
            changed.add(now.setting(Router.PLACEMENTS));
        }
        return changed;
    }

    private static List<String> partitionColumns(Router router) {
        return router.placements().stream()
                .filter(placement -> placement.target().equals("partition"))
                .map(Router.Placement::column)
                .toList();
    }
}
