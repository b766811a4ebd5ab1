package io.outboxcdc.operations.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.check.Findings;
import io.outboxcdc.pipeline.connect.reader.ConnectorOffsets;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.model.ConnectorSettings;
import io.outboxcdc.pipeline.model.ConverterKind;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Router;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.OffsetKey;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;

import static io.outboxcdc.sql.internal.task.ConnectorDefaults.NO_MESSAGES;
import static io.outboxcdc.sql.internal.task.ConnectorDefaults.PREFIXES;

/** What an update from the {@code running} settings to the {@code next} would break. */
record UpdateChecks(Pipeline running, Pipeline next, Findings out) {

    private static final String DROP = "slot.drop.on.stop";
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

    /**
     * An update stops the task under its old settings, so correcting a setting does not protect that stop.
     *
     * @param hasTask whether a task is running or paused
     * @param offsets reads the connector's offsets, which can be slow
     */
    void stop(boolean hasTask, Supplier<JsonNode> offsets) {
        // A file that keeps the setting already has an error about it.
        if (hasTask && !next.settings().flag(DROP, false)) {
            droppedSlot(out.object(), running).ifPresent(out.all()::add);
        }
        if (publishesSnapshot(running) && !publishesSnapshot(next)) {
            // An idle connector without heartbeats has no offset either, so its absence is only a warning.
            Optional<Map<String, Object>> offset = offset(offsets);
            if (offset.isEmpty() || new ConnectorOffset(offset.get()).isOfUnfinishedSnapshot()) {
                out.errorIf(
                        offset.isPresent(),
                        "STOP_ENDS_SNAPSHOT",
                        (offset.isPresent()
                                        ? "the snapshot has not finished"
                                        : "no stored offset shows that the snapshot has finished")
                                + ": the new settings would not publish its remaining rows",
                        "Change snapshot.mode or snapshot.events only after the connector has begun to stream.");
            }
        }
        if (hasTask && driverConfirms(running) && !driverConfirms(next)) {
            out.warn(
                    "STOP_PASSES_OFFSET",
                    "the running task has lsn.flush.mode=connector_and_driver: it can leave the slot past its stored offset, which the new task may report as a gap",
                    "If the new task fails with OFFSET_GAP, run outboxctl slot recover.");
        }
    }

    /** For a connector that has a task. */
    static Optional<Problem> droppedSlot(String subject, Pipeline running) {
        if (running.readsBinlog() || !running.settings().flag(DROP, false)) {
            return Optional.empty();
        }
        return Optional.of(
                Problem.error(
                        "STOP_DROPS_SLOT",
                        subject,
                        "the running task has " + DROP + "=true: stopping it drops slot "
                                + running.slot().orElse("") + " with its undelivered events",
                        "Keep a copy of the slot: docs/how-to/switch-from-the-stock-router.md#if-the-connector-drops-its-slot"));
    }

    private static boolean publishesSnapshot(Pipeline pipeline) {
        return !pipeline.readsBinlog()
                && pipeline.takesSnapshot()
                && pipeline.routers().stream().noneMatch(Router::dropsSnapshot);
    }

    private static boolean driverConfirms(Pipeline pipeline) {
        return pipeline.settings().keyword("lsn.flush.mode", "").equals("connector_and_driver");
    }

    /** A switch from Debezium's connector class to ours. {@code plugins} is the worker's {@code /connector-plugins}. */
    void connectorClass(JsonNode plugins, Supplier<JsonNode> offsets) {
        if (running.usesOutboxConnector() || !next.usesOutboxConnector()) {
            return;
        }
        PluginVersions debezium = PluginVersions.of(plugins, "PostgresConnector");
        if (debezium.areBefore(3, 2)) {
            out.on("worker")
                    .error(
                            "DEBEZIUM_VERSION",
                            "OutboxConnector cannot start on the worker's Debezium " + debezium
                                    + ", so this update would stop delivery",
                            "Upgrade to Debezium 3.2 or later, or switch only the router:"
                                    + " docs/how-to/switch-from-the-stock-router.md#keep-debeziums-connector-class");
            return;
        }
        Findings ofClass = out.on("connector.class");
        if (running.differsFrom(next, PREFIXES)
                && next.settings().list(PREFIXES).contains(NO_MESSAGES)) {
            ofClass.warn(
                    PREFIXES,
                    "Debezium's class publishes logical messages, but OutboxConnector will drop them",
                    "If you consume any, list their prefixes in " + PREFIXES + ".");
        }
        // An idle connector keeps the offset of the version that it was upgraded from.
        if (debezium.areBefore(3, 7)
                || offset(offsets).filter(UpdateChecks::lacksRowCount).isPresent()) {
            ofClass.warn(
                    "SWITCH_DUPLICATES",
                    "an offset from Debezium before 3.7 does not count the rows at its position: the switch can duplicate the last event,"
                            + " or the last rows of a COPY, even with exactly-once",
                    "Check that consumers deduplicate on the id header:"
                            + " docs/how-to/switch-from-the-stock-router.md#check-your-debezium-version");
        }
    }

    private static boolean lacksRowCount(Map<String, Object> offset) {
        return OffsetKey.TYPE.text(offset).equals("INSERT") && !OffsetKey.ROWS.isIn(offset);
    }

    private Optional<Map<String, Object>> offset(Supplier<JsonNode> offsets) {
        return new ConnectorOffsets(offsets.get()).current(running.topicPrefix().orElse(""));
    }

    /** Refuses what can send an aggregate's new events to another partition than its earlier ones. {@code tables} may be unknown. */
    void keys(List<CatalogTable> tables) {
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
        changed.forEach(setting -> out.on("setting " + setting)
                .error(
                        "KEYS_CHANGE",
                        "the change of " + setting
                                + " can change the records' keys or partitions: an aggregate's new events can then overtake its earlier ones",
                        "Keep the former value. Otherwise pause the writers, wait until the consumers have read every event,"
                                + " and deploy with --accept KEYS_CHANGE."));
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
