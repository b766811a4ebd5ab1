package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Router;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.RouterDefaults;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Warns of rows that the stock router publishes, and that an update to OutboxRouter would treat differently. It goes by the
 * table's definition, because many applications delete each row at once.
 */
record SwitchReview(Pipeline running, Pipeline next, Optional<DatabaseAddress> database) {

    private static final String NOT_NULL = """
            EXISTS (SELECT FROM pg_attribute JOIN pg_class c ON c.oid = attrelid JOIN pg_namespace n ON n.oid = relnamespace
                WHERE nspname = ? AND relname = ? AND attname = ? AND attnotnull)""";

    private static final List<String> EXPANSION_OPTIONS =
            List.of("table.json.payload.null.behavior", "table.json.payload.empty.array.behavior");

    private static final String COMPATIBLE = "stock.compatible";
    private static final String MAX_BYTES = "max.record.bytes";

    /** {@code tables} are the outboxes, or none if they are unknown. */
    List<Problem> findings(List<CatalogTable> tables) {
        if (running.routers().stream().noneMatch(Router::stock)) {
            return List.of();
        }
        return next.routers().stream()
                .filter(router -> !router.stock())
                .flatMap(router -> findings(router, tables).stream())
                .toList();
    }

    private List<Problem> findings(Router router, List<CatalogTable> tables) {
        List<Problem> findings = new ArrayList<>();
        if (!router.isStockCompatible()) {
            findings.addAll(invalidRows(router, tables));
            expansion(router).ifPresent(findings::add);
        }
        recordSize(router).ifPresent(findings::add);
        if (next.chain().renames()) {
            findings.add(Problem.warning(
                    "SWITCH_TOPIC_NAME",
                    object(router),
                    "OutboxRouter rejects a row whose topic name is invalid, even if a later transform would correct the name",
                    "If an aggregate type has a character that Kafka forbids, such as a space, remove it with "
                            + router.setting("route.topic.regex") + " and " + router.setting("route.topic.replacement")
                            + "."));
        }
        return findings;
    }

    private List<Problem> invalidRows(Router router, List<CatalogTable> tables) {
        List<Problem> findings = new ArrayList<>();
        String effect = ": the stock router accepts such a row, but for OutboxRouter it is invalid"
                + (precedesFilter(router) ? ", even if a later filter would drop it" : "");
        String keep = "To keep those records, set " + router.setting(COMPATIBLE) + "=true";
        // No column type rules out a blank text, so this one does not depend on the table.
        findings.add(Problem.warning(
                "SWITCH_INVALID_ROWS",
                object(router),
                "a row may have a blank key, id or aggregate type"
                        + (router.options().text("route.topic.regex").isPresent()
                                ? ", or a type that route.topic.regex does not match"
                                : "")
                        + (router.expandsPayload() ? ", or a payload that cannot be expanded" : "")
                        + effect,
                keep + "."));
        boolean decided = router.options().text("on.null.payload").isPresent()
                || router.options().flag("route.tombstone.on.empty.payload", false);
        if (!decided) {
            nullable(router, ColumnRole.PAYLOAD, tables)
                    .forEach(table -> findings.add(Problem.warning(
                            "SWITCH_NULL_PAYLOAD",
                            object(router),
                            "the payload in " + table + " may be NULL" + effect,
                            keep + ", or only " + router.setting("on.null.payload") + "=publish.")));
        }
        nullable(router, ColumnRole.KEY, tables)
                .forEach(table -> findings.add(Problem.warning(
                        "SWITCH_NULL_KEY",
                        object(router),
                        "the key in " + table + " may be NULL" + effect,
                        keep + ".")));
        return findings;
    }

    private boolean precedesFilter(Router router) {
        return next.settings().list("transforms").stream()
                .dropWhile(alias -> !alias.equals(router.alias()))
                .anyMatch(alias ->
                        next.settings().plugin("transforms." + alias + ".type").equals("Filter"));
    }

    private static Optional<Problem> expansion(Router router) {
        List<String> unset = EXPANSION_OPTIONS.stream()
                .filter(option -> router.options().text(option).isEmpty())
                .map(option -> router.setting(option) + "=ignore")
                .toList();
        if (!router.expandsPayload() || unset.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(Problem.warning(
                "SWITCH_EXPANSION",
                object(router),
                "by default, the stock router omits a payload's null members and empty arrays, but OutboxRouter keeps them",
                "To keep the same records, set " + router.setting(COMPATIBLE) + "=true, or only "
                        + String.join(" and ", unset) + "."));
    }

    /** Only a note with Kafka's default, which is just above the router's. Connect does not reveal whether the worker raises it. */
    private Optional<Problem> recordSize(Router router) {
        long accepted = next.maxRequestBytes() - RouterDefaults.FRAMING_BYTES;
        long limit = router.maxRecordBytes().orElse(Long.MAX_VALUE);
        if (router.options().text(MAX_BYTES).isPresent() || limit >= accepted) {
            return Optional.empty();
        }
        boolean raised = accepted > RouterDefaults.STOCK_MAX_RECORD_BYTES;
        return Optional.of(new Problem(
                "SWITCH_RECORD_SIZE",
                raised ? Problem.Level.WARNING : Problem.Level.INFO,
                object(router),
                "OutboxRouter rejects an event over " + limit
                        + " bytes, but the stock router publishes any that fits the producer's max.request.size",
                "To keep larger events, set " + router.setting(MAX_BYTES) + "=" + accepted
                        + (raised ? "." : ", or more if the worker raises that limit.")));
    }

    private static String object(Router router) {
        return "transform " + router.alias();
    }

    private Stream<String> nullable(Router router, ColumnRole role, List<CatalogTable> tables) {
        if (tables.isEmpty()) {
            return Stream.of("the outbox");
        }
        return tables.stream()
                .filter(table -> table.router(next).filter(router::equals).isPresent())
                .filter(table -> !forbidsNull(
                        table.id(), router.column(role, table.columnNames()).orElse("")))
                .map(table -> table.id().unquoted());
    }

    private boolean forbidsNull(TableName table, String column) {
        try (Connection connection = database.orElseThrow().connect()) {
            return Sql.isTrue(connection, NOT_NULL, table.schema(), table.table(), column);
        } catch (SQLException unproven) {
            return false;
        }
    }
}
