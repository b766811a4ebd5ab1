package io.outboxcdc.pipeline.postgres.catalog;

import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.ShardPublication.Phase;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.ShardNames;
import io.outboxcdc.sql.internal.task.SlotRow;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.SlotTable;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads a pipeline's shards from the catalogs. It needs no privileges. */
public record ShardReader(Connection connection) {

    private static final String PUBLICATIONS = """
            SELECT pubname, m.schemas, m.tables, m.filters, note = 'resharding: prepared' AS prepared, closed_at
            FROM pg_publication p
            CROSS JOIN obj_description(p.oid, 'pg_publication') AS note
            CROSS JOIN CAST(substring(note FROM '^resharding: closed at ([0-9A-F]+/[0-9A-F]+)$') AS pg_lsn) AS closed_at
            CROSS JOIN LATERAL (
                SELECT coalesce(array_agg(nspname::text), '{}') AS schemas, coalesce(array_agg(relname::text), '{}') AS tables,
                    coalesce(array_agg(CASE WHEN prqual IS NULL THEN 'true'
                        WHEN EXISTS (SELECT FROM pg_locks WHERE relation = c.oid AND mode = 'AccessExclusiveLock') THEN ''
                        ELSE coalesce(pg_get_expr(prqual, c.oid), '') END), '{}') AS filters
                FROM (SELECT prrelid, prqual FROM pg_publication_rel WHERE prpubid = p.oid
                    UNION ALL SELECT oid, NULL FROM pg_class WHERE p.puballtables AND relkind IN ('r', 'p')
                    UNION ALL SELECT t.oid, NULL FROM pg_publication_namespace JOIN pg_class t ON relnamespace = pnnspid
                        WHERE pnpubid = p.oid AND relkind IN ('r', 'p')) AS r (relid, prqual)
                JOIN pg_class c ON c.oid = relid JOIN pg_namespace n ON n.oid = relnamespace WHERE p.pubinsert) AS m
            WHERE pubname = ANY (?) ORDER BY length(pubname), pubname
            """;

    /** A former slot's position counts only while a connector streams it, or once all new shards have advanced past the cutover. */
    private static final String WAS_READ = """
            EXISTS (SELECT FROM pg_replication_slots JOIN pg_stat_replication ON pid = active_pid
                WHERE slot_name = ? AND application_name <> 'Outbox continuity check')
            OR (SELECT bool_and(confirmed_flush_lsn > ?::pg_lsn) FROM pg_replication_slots JOIN pg_publication p ON pubname = slot_name
                WHERE %s = ? AND coalesce(obj_description(p.oid, 'pg_publication'), '') !~ '^resharding: ')
            """.formatted(ShardNames.baseSql("pubname"));

    /** The publications of the pipeline that a slot or publication belongs to; empty if it has no shards. */
    public List<ShardPublication> publications(String name) throws SQLException {
        return publications(name, Sql.texts(connection, "SELECT pubname FROM pg_publication"));
    }

    /** {@code all} has the names of the database's publications. */
    List<ShardPublication> publications(String name, List<String> all) throws SQLException {
        List<Shard> shards = all.stream()
                .map(Shard::of)
                .filter(shard -> shard.base().equals(Shard.of(name).base()))
                .toList();
        if (shards.stream().noneMatch(Shard::isPartial)
                || connection.getMetaData().getDatabaseMajorVersion() < 15) {
            return List.of();
        }
        return Sql.list(connection, PUBLICATIONS, this::publication, (Object)
                shards.stream().map(Shard::slot).toArray(String[]::new));
    }

    /**
     * Expands slot names to the slots that deliver their rows, whether or not those exist. A name without a shard suffix stands
     * for all shards. Slots from before a resharding are included until they are drained.
     */
    public List<String> slots(List<String> names) throws SQLException {
        Set<String> slots = new LinkedHashSet<>();
        for (String name : names) {
            List<ShardPublication> all = publications(name);
            boolean expand = !Shard.of(name).isPartial() && all.stream().anyMatch(found -> found.phase() == Phase.OPEN);
            if (!expand) {
                slots.add(name);
            }
            for (ShardPublication found : all) {
                if (found.phase() == Phase.DRAINING) {
                    slots.add(found.shard().slot());
                } else if (expand && found.phase() == Phase.OPEN) {
                    found.shard().all().forEach(shard -> slots.add(shard.slot()));
                }
            }
        }
        return List.copyOf(slots);
    }

    /** Those of {@link #slots} that are lost or missing. */
    public List<String> lostSlots(List<String> names) throws SQLException {
        List<String> lost = new ArrayList<>();
        for (String slot : slots(names)) {
            if (new CatalogReader(connection)
                    .slot(slot)
                    .map(ReplicationSlot::lost)
                    .orElse(true)) {
                lost.add(slot);
            }
        }
        return lost;
    }

    private ShardPublication publication(ResultSet row) throws SQLException {
        List<String> schemas = Sql.array(row, "schemas");
        List<String> tables = Sql.array(row, "tables");
        List<String> conditions = Sql.array(row, "filters");
        Map<TableName, Optional<String>> filters = new HashMap<>();
        for (int i = 0; i < tables.size(); i++) {
            // A table is listed twice if its schema is published too, which overrides its filter.
            filters.merge(
                    new TableName(schemas.get(i), tables.get(i)),
                    Optional.of(conditions.get(i)).filter(text -> !text.isEmpty()),
                    (one, other) -> Optional.of("true"));
        }
        Shard shard = Shard.of(row.getString("pubname"));
        String database = connection.getCatalog();
        Optional<ReplicationSlot> usable = new CatalogReader(connection)
                .slot(shard.slot())
                .filter(slot -> !slot.lost() && slot.database().equals(database));
        String closedAt = row.getString("closed_at");
        Phase phase = row.getBoolean("prepared") ? Phase.PREPARED : Phase.OPEN;
        if (closedAt != null) {
            phase = isDrained(shard, usable, closedAt, filters.keySet()) ? Phase.DRAINED : Phase.DRAINING;
        }
        return new ShardPublication(
                shard,
                phase,
                filters,
                usable.isPresent(),
                usable.flatMap(ReplicationSlot::activePid).isPresent());
    }

    /**
     * Whether a former slot is drained, by the rule that the new shards' tasks apply. Without access to the slot registry, the
     * slot's position decides.
     */
    private boolean isDrained(Shard shard, Optional<ReplicationSlot> slot, String closedAt, Set<TableName> tables)
            throws SQLException {
        long cutover = Lsn.parse(closedAt).position();
        Optional<Long> confirmed =
                slot.map(found -> found.confirmed().map(Lsn::position).orElse(0L));
        for (TableName table : tables) {
            SlotTable slots = OutboxStore.slots(connection, table);
            if (slots.registry().isReadable()) {
                boolean wasRead = Sql.isTrue(connection, WAS_READ, shard.slot(), closedAt, shard.base());
                return SlotRow.isDrained(slots.row(shard.slot()), cutover, confirmed, wasRead);
            }
        }
        return confirmed.orElse(0L) >= cutover;
    }
}
