package io.outboxcdc.stack.sql;

import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Router;
import io.outboxcdc.pipeline.model.TableId;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The objects that a connector is about to use, so that they can be checked.
 *
 * @param schema schema of the outbox
 * @param table name of the outbox
 * @param publication {@code publication.name} of the connector
 * @param slot {@code slot.name} of the connector
 * @param role {@code database.user} of the connector
 * @param createdAtPublished whether the router is told to read {@code created_at}, which must then be published
 * @param slotMayBeActive whether the connector is already running, in which case an active slot is expected
 * @deprecated use {@code outboxctl deploy --dry-run}
 */
@Deprecated
public record OutboxTarget(
        String schema,
        String table,
        String publication,
        String slot,
        String role,
        boolean createdAtPublished,
        boolean slotMayBeActive) {

    /** The objects that the shipped scripts create and the shipped connector configuration uses. */
    public static OutboxTarget standard() {
        return new OutboxTarget("public", "outbox", "outbox", "outbox", "outbox_cdc", false, false);
    }

    public OutboxTarget withTable(String otherSchema, String otherTable) {
        return new OutboxTarget(otherSchema, otherTable, publication, slot, role, createdAtPublished, slotMayBeActive);
    }

    public OutboxTarget withPublication(String other) {
        return new OutboxTarget(schema, table, other, slot, role, createdAtPublished, slotMayBeActive);
    }

    public OutboxTarget withSlot(String other) {
        return new OutboxTarget(schema, table, publication, other, role, createdAtPublished, slotMayBeActive);
    }

    public OutboxTarget withRole(String other) {
        return new OutboxTarget(schema, table, publication, slot, other, createdAtPublished, slotMayBeActive);
    }

    /** A copy that requires the publication to include {@code created_at}. */
    public OutboxTarget publishingCreatedAt() {
        return new OutboxTarget(schema, table, publication, slot, role, true, slotMayBeActive);
    }

    /** A copy that accepts an active slot, because the connector is already running. */
    public OutboxTarget whileRunning() {
        return new OutboxTarget(schema, table, publication, slot, role, createdAtPublished, true);
    }

    TableId tableId() {
        return new TableId(schema, table);
    }

    Pipeline pipeline() {
        Map<String, String> config = new HashMap<>(
                Pipeline.withoutConnector(slot, publication).settings().raw());
        Router.SHIPPED.options().raw().forEach((option, value) -> config.put("transforms.outbox." + option, value));
        config.put("transforms", "outbox");
        config.put("transforms.outbox.type", "OutboxRouter");
        config.put("transforms.outbox.table.field.event.timestamp", createdAtPublished ? "created_at" : "");
        config.put("table.include.list", Pattern.quote(tableId().toString()));
        config.putAll(
                Map.of("database.user", role, "snapshot.mode", "no_data", "publication.autocreate.mode", "disabled"));
        return Pipeline.of(config);
    }
}
