package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.check.Findings;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Router;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.sql.internal.task.RouterDefaults;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Warns of rows that the stock router publishes, and that an update to OutboxRouter would treat differently. It goes by the
 * table's definition, because many applications delete each row at once.
 */
record SwitchChecks(Pipeline next, Router router, Findings out) {

    private static final String NOT_NULL = """
            EXISTS (SELECT FROM pg_attribute JOIN pg_class c ON c.oid = attrelid JOIN pg_namespace n ON n.oid = relnamespace
                WHERE nspname = ? AND relname = ? AND attname = ? AND attnotnull)""";

    private static final List<String> EXPANSION_OPTIONS =
            List.of("table.json.payload.null.behavior", "table.json.payload.empty.array.behavior");

    private static final String COMPATIBLE = "stock.compatible";
    private static final String MAX_BYTES = "max.record.bytes";

    /** {@code tables} are the outboxes, or none if they are unknown. */
    static void run(Pipeline running, Pipeline next, List<CatalogTable> tables, CheckSession session, Findings out) {
        for (Router router : next.routers()) {
            if (!router.stock() && running.routers().stream().anyMatch(Router::stock)) {
                new SwitchChecks(next, router, out.on("transform " + router.alias())).run(tables, session);
            }
        }
    }

    private void run(List<CatalogTable> tables, CheckSession session) {
        if (!router.isStockCompatible()) {
            invalidRows(tables, session);
            expansion();
        }
        recordSize();
        if (next.chain().renames()) {
            out.warn(
                    "SWITCH_TOPIC_NAME",
                    "OutboxRouter rejects a row whose topic name is invalid, even if a later transform would correct the name",
                    "If an aggregate type has a character that Kafka forbids, such as a space, remove it with "
                            + router.setting("route.topic.regex") + " and " + router.setting("route.topic.replacement")
                            + ".");
        }
    }

    private void invalidRows(List<CatalogTable> tables, CheckSession session) {
        boolean precedesFilter = next.settings().list("transforms").stream()
                .dropWhile(alias -> !alias.equals(router.alias()))
                .anyMatch(alias ->
                        next.settings().plugin("transforms." + alias + ".type").equals("Filter"));
        String effect = ": the stock router accepts such a row, but for OutboxRouter it is invalid"
                + (precedesFilter ? ", even if a later filter would drop it" : "");
        String keep = "To keep those records, set " + router.setting(COMPATIBLE) + "=true";
        // No column type rules out a blank text, so this one does not depend on the table.
        out.warn(
                "SWITCH_INVALID_ROWS",
                "a row may have a blank key, id or aggregate type"
                        + (router.options().text("route.topic.regex").isPresent()
                                ? ", or a type that route.topic.regex does not match"
                                : "")
                        + (router.expandsPayload() ? ", or a payload that cannot be expanded" : "")
                        + effect,
                keep + ".");
        if (router.options().text("on.null.payload").isEmpty()
                && !router.options().flag("route.tombstone.on.empty.payload", false)) {
            String fix = keep + ", or only " + router.setting("on.null.payload") + "=publish.";
            for (String table : nullable(ColumnRole.PAYLOAD, tables, session)) {
                out.warn("SWITCH_NULL_PAYLOAD", "the payload in " + table + " may be NULL" + effect, fix);
            }
        }
        for (String table : nullable(ColumnRole.KEY, tables, session)) {
            out.warn("SWITCH_NULL_KEY", "the key in " + table + " may be NULL" + effect, keep + ".");
        }
    }

    private void expansion() {
        List<String> unset = EXPANSION_OPTIONS.stream()
                .filter(option -> router.options().text(option).isEmpty())
                .map(option -> router.setting(option) + "=ignore")
                .toList();
        if (router.expandsPayload() && !unset.isEmpty()) {
            out.warn(
                    "SWITCH_EXPANSION",
                    "by default, the stock router omits a payload's null members and empty arrays, but OutboxRouter keeps them",
                    "To keep the same records, set " + router.setting(COMPATIBLE) + "=true, or only "
                            + String.join(" and ", unset) + ".");
        }
    }

    /** Only a note with Kafka's default, which is just above the router's. Connect does not reveal whether the worker raises it. */
    private void recordSize() {
        long accepted = next.maxRequestBytes() - RouterDefaults.FRAMING_BYTES;
        long limit = router.maxRecordBytes().orElse(Long.MAX_VALUE);
        if (router.options().text(MAX_BYTES).isEmpty() && limit < accepted) {
            boolean raised = accepted > RouterDefaults.STOCK_MAX_RECORD_BYTES;
            out.add(
                    raised ? Problem.Level.WARNING : Problem.Level.INFO,
                    "SWITCH_RECORD_SIZE",
                    "OutboxRouter rejects an event over " + limit
                            + " bytes, but the stock router publishes any that fits the producer's max.request.size",
                    "To keep larger events, set " + router.setting(MAX_BYTES) + "=" + accepted
                            + (raised ? "." : ", or more if the worker raises that limit."));
        }
    }

    private List<String> nullable(ColumnRole role, List<CatalogTable> tables, CheckSession session) {
        List<String> nullable = new ArrayList<>(tables.isEmpty() ? List.of("the outbox") : List.of());
        for (CatalogTable table : tables) {
            String column = router.column(role, table.columnNames()).orElse("");
            if (table.router(next).equals(Optional.of(router))
                    && !session.ask(open -> Sql.isTrue(
                                    open,
                                    NOT_NULL,
                                    table.id().schema(),
                                    table.id().table(),
                                    column))
                            .orElse(false)) {
                nullable.add(table.id().unquoted());
            }
        }
        return nullable;
    }
}
