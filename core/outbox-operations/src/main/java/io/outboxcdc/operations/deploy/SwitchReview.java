package io.outboxcdc.operations.deploy;

import io.outboxcdc.admin.catalog.CatalogTable;
import io.outboxcdc.admin.check.Finding;
import io.outboxcdc.admin.internal.jdbc.DatabaseAddress;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.model.ColumnRole;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.admin.model.Router;
import io.outboxcdc.admin.model.TableId;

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

    /** {@code tables} are the outboxes, or none if they are unknown. */
    List<Finding> findings(List<CatalogTable> tables) {
        if (running.routers().stream().noneMatch(Router::stock)) {
            return List.of();
        }
        return next.routers().stream()
                .filter(router -> !router.stock())
                .flatMap(router -> findings(router, tables).stream())
                .toList();
    }

    private List<Finding> findings(Router router, List<CatalogTable> tables) {
        List<Finding> findings = new ArrayList<>();
        String object = "transform " + router.alias();
        String effect = ": the stock router publishes such a row, but for OutboxRouter it is invalid";
        boolean decided = router.options().text("on.null.payload").isPresent()
                || router.options().flag("route.tombstone.on.empty.payload", false);
        if (!decided) {
            nullable(router, ColumnRole.PAYLOAD, tables)
                    .forEach(table -> findings.add(Finding.warning(
                            "SWITCH_NULL_PAYLOAD",
                            object,
                            "the payload in " + table + " may be NULL" + effect,
                            "To keep those records, set " + router.setting("on.null.payload") + "=publish.")));
        }
        nullable(router, ColumnRole.KEY, tables)
                .forEach(table -> findings.add(Finding.warning(
                        "SWITCH_NULL_KEY",
                        object,
                        "the key in " + table + " may be NULL" + effect,
                        "Check that the application gives every event a key.")));
        List<String> unset = EXPANSION_OPTIONS.stream()
                .filter(option ->
                        router.expandsPayload() && router.options().text(option).isEmpty())
                .map(option -> router.setting(option) + "=ignore")
                .toList();
        if (!unset.isEmpty()) {
            findings.add(Finding.warning(
                    "SWITCH_EXPANSION",
                    object,
                    "by default, the stock router omits a payload's null members and empty arrays, but OutboxRouter keeps them",
                    "To keep the same records, set " + String.join(" and ", unset) + "."));
        }
        return findings;
    }

    private Stream<String> nullable(Router router, ColumnRole role, List<CatalogTable> tables) {
        if (tables.isEmpty()) {
            return Stream.of("the outbox");
        }
        return tables.stream()
                .filter(table -> table.router(next).filter(router::equals).isPresent())
                .filter(table -> !forbidsNull(
                        table.id(), router.column(role, table.columnNames()).orElse("")))
                .map(table -> table.id().toString());
    }

    private boolean forbidsNull(TableId table, String column) {
        try (Connection connection = database.orElseThrow().connect()) {
            return Sql.isTrue(connection, NOT_NULL, table.schema(), table.name(), column);
        } catch (SQLException unproven) {
            return false;
        }
    }
}
