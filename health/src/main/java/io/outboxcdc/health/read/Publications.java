package io.outboxcdc.health.read;

import io.outboxcdc.health.state.PublicationFacts;
import io.outboxcdc.health.state.PublicationFacts.OutboxWrites;
import io.outboxcdc.health.state.SlotFacts;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.OutboxStores;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.Catalog;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.pipeline.postgres.catalog.ServerSettings;
import io.outboxcdc.pipeline.postgres.slot.ComparisonMark;
import io.outboxcdc.pipeline.postgres.slot.PublicationChange;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistrations;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.StoredTable;
import io.outboxcdc.sql.internal.task.store.SupportingTable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads each slot's catalog objects. Remembers the connectors' pipelines, because a sample reads Connect after the database. */
final class Publications {

    private final Map<ExpectedSlot, Pipeline> pipelines = new HashMap<>();
    private final Map<ExpectedSlot, PublicationFacts> latest = new HashMap<>();

    /** Sets the slots to read. */
    void watch(List<ExpectedSlot> slots) {
        pipelines.keySet().retainAll(slots);
        latest.keySet().retainAll(slots);
        slots.forEach(slot -> pipelines.computeIfAbsent(slot, ExpectedSlot::assumedPipeline));
    }

    Map<String, PublicationFacts> read(OutboxStores stores, ServerSettings server, List<SlotFacts> slots)
            throws SQLException {
        Map<String, PublicationFacts> found = new HashMap<>();
        for (Map.Entry<ExpectedSlot, Pipeline> slot : Map.copyOf(pipelines).entrySet()) {
            found.put(slot.getKey().slot(), read(stores, server, slots, slot.getKey(), slot.getValue()));
        }
        return found;
    }

    /** {@code server} and {@code slots} are from the same sample. */
    PublicationFacts read(
            OutboxStores stores,
            ServerSettings server,
            Collection<SlotFacts> slots,
            ExpectedSlot slot,
            Pipeline pipeline)
            throws SQLException {
        pipelines.put(slot, pipeline);
        Connection connection = stores.connection();
        Optional<ReplicationSlot> own = slots.stream()
                .filter(each -> pipeline.slot().equals(Optional.of(each.name())))
                .map(SlotFacts::slot)
                .findFirst();
        CatalogReader reader = new CatalogReader(connection);
        Catalog catalog = reader.read(pipeline, server, own, slot.tableId());
        if (isAnotherPipelinesDefault(stores, slot, pipeline, catalog) || isTableFree(pipeline, catalog)) {
            catalog = reader.read(pipeline, server, own);
        }
        List<TableName> outboxes =
                catalog.tables().stream().map(CatalogTable::id).toList();
        // The marks come first, so that none is ahead of the server's transactions.
        ComparisonMark.Marks marks = new ComparisonMark(connection, slot.slot()).read(stores, outboxes);
        PublicationChange change =
                PublicationChange.read(connection, pipeline.publication().orElse(""), outboxes);
        List<StoredTable> holdViews = new ArrayList<>();
        for (TableName outbox : outboxes.isEmpty() ? List.of(slot.tableId()) : outboxes) {
            holdViews.add(stores.of(outbox).table(SupportingTable.WAITING));
        }
        PublicationFacts found = new PublicationFacts(
                pipeline,
                catalog,
                slot.accepted(),
                writes(connection, pipeline, catalog),
                marks,
                change,
                List.copyOf(holdViews));
        latest.put(slot, found);
        return found;
    }

    /** Empty if heartbeats make the counters needless. Events that are logical messages are not counted. */
    private static Optional<OutboxWrites> writes(Connection connection, Pipeline pipeline, Catalog catalog)
            throws SQLException {
        if (!ConnectorFacts.lacksHeartbeats(pipeline)) {
            return Optional.empty();
        }
        List<OutboxWrites> all = new ArrayList<>();
        for (CatalogTable table : catalog.tables()) {
            // The counters cannot tell which rows pass a filter.
            if (table.rowFilter().isEmpty() && catalog.shards().isEmpty()) {
                all.addAll(Sql.list(
                        connection,
                        ServerSql.WRITES,
                        row -> new OutboxWrites(row.getLong(1), row.getLong(2)),
                        table.id().sql()));
            }
        }
        return Optional.of(new OutboxWrites(
                all.stream().mapToLong(OutboxWrites::inserted).sum(),
                all.stream().mapToLong(OutboxWrites::committed).sum()));
    }

    /** Whether all of a slot's events are logical messages, as last read. */
    boolean isTableFree(ExpectedSlot slot) {
        PublicationFacts known = latest.get(slot);
        return known != null
                && known.pipeline().routesMessages()
                && known.catalog().tables().isEmpty();
    }

    private static boolean isTableFree(Pipeline pipeline, Catalog catalog) {
        return pipeline.routesMessages()
                && pipeline.namedTables().isEmpty()
                && catalog.tables().stream().noneMatch(CatalogTable::published);
    }

    /**
     * Whether the default table belongs to another pipeline, because this connector routes other tables. If the publication
     * is shared or empty, the slot registry decides.
     */
    private static boolean isAnotherPipelinesDefault(
            OutboxStores stores, ExpectedSlot slot, Pipeline pipeline, Catalog catalog) throws SQLException {
        TableName expected = slot.tableId();
        List<TableName> published = catalog.tables().stream()
                .filter(CatalogTable::published)
                .map(CatalogTable::id)
                .toList();
        boolean unroutedDefault = expected.equals(TableName.parse("outbox"))
                && !pipeline.isOutbox(expected)
                && catalog.tables().stream().anyMatch(table -> table.id().equals(expected));
        if (!unroutedDefault || published.equals(List.of(expected))) {
            return false;
        }
        boolean publishesOnlyOthers = !published.isEmpty() && !published.contains(expected);
        return publishesOnlyOthers
                || (!standsForRelay(slot, pipeline, catalog)
                        && SlotRegistrations.read(stores.of(expected).slots(), slot.slot())
                                .isEmpty());
    }

    /** Whether the slot is only the default name of a pipeline that the relay publishes, which registers none. */
    private static boolean standsForRelay(ExpectedSlot slot, Pipeline pipeline, Catalog catalog) {
        return slot.slot().endsWith("outbox")
                && catalog.slot().isEmpty()
                && !pipeline.configured()
                && catalog.tables().stream().allMatch(CatalogTable::ofRelay);
    }

    /** A slot's outboxes as last read; never empty. */
    List<TableName> tables(ExpectedSlot slot) {
        PublicationFacts known = latest.get(slot);
        return known == null ? List.of(slot.tableId()) : known.tables(slot);
    }

    /** The outbox whose registry tracks the slot. */
    TableName table(ExpectedSlot slot) {
        return tables(slot).get(0);
    }
}
