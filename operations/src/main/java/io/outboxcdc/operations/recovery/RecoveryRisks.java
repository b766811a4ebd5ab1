package io.outboxcdc.operations.recovery;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.operations.slot.OtherChanges;
import io.outboxcdc.operations.slot.SlotRegistry;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.check.Checks;
import io.outboxcdc.pipeline.check.Facts;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.catalog.Catalog;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.pipeline.postgres.slot.SynchronizedStandbys;
import io.outboxcdc.sql.internal.task.RecoveryOption;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** What keeps a recovery from working, and what it may be unable to restore. */
record RecoveryRisks(Connection connection, Pipeline pipeline) {
    /** The findings under which a replay would be misdirected, duplicated or early. A gap in another shard does not affect it. */
    private static final Set<String> SHARD_BLOCKERS =
            Set.of("SHARD_NAMES", "SHARD_OVERLAP", "SHARD_COUNT", Checks.CUTOVER_PENDING);

    /**
     * One problem for each inactive slot in {@code synchronized_standby_slots}. Reading or advancing a failover slot would wait
     * for it indefinitely.
     */
    static List<String> unavailableStandbys(Connection connection, String slot) throws SQLException {
        return SynchronizedStandbys.unavailable(connection, slot).stream()
                .map(standby -> "synchronized_standby_slots names " + standby
                        + ", which no standby is reading, so the slot could deliver nothing."
                        + " Start that standby, or remove it from the setting and reload.")
                .toList();
    }

    /**
     * The problems that prevent a recovery. A replay that is not published would release the rows to retention without delivering
     * them. A column list or a filter of the connector blocks only if the slot is usable: the operator may have accepted it, and
     * a lost slot delivers nothing at all.
     */
    List<String> blockers(String slot, List<MappedTable> tables, boolean slotIsUsable) throws SQLException {
        Catalog catalog = new CatalogReader(connection).read(pipeline);
        boolean inserts = catalog.publication()
                .filter(found -> found.operations().contains("insert"))
                .isPresent();
        boolean viaRoot =
                catalog.publication().filter(Catalog.Publication::viaRoot).isPresent();
        List<String> blockers = new ArrayList<>(unavailableStandbys(connection, slot));
        for (CatalogTable table : catalog.tables()) {
            boolean routed = viaRoot || table.leaves().stream().allMatch(leaf -> pipeline.isOutbox(leaf.id()));
            boolean logged = table.leaves().stream().allMatch(CatalogTable.Relation::logged);
            boolean knownFilter = !catalog.shards().isEmpty()
                    || tables.stream()
                            .anyMatch(each -> each.id().equals(table.id())
                                    && each.rowFilter().isPresent());
            if (!inserts
                    || !table.published()
                    || !routed
                    || !logged
                    || (table.rowFilter().isPresent() && !knownFilter)) {
                blockers.add("publication " + pipeline.publication().orElse("") + " does not deliver all inserts of "
                        + table.id().unquoted() + ". Fix that first; outboxctl doctor names the statement.");
            }
        }
        boolean checksFilters = slotIsUsable && blockers.isEmpty();
        Checks.run(pipeline, Facts.none("").with(catalog)).stream()
                .filter(found -> (found.blocksDeployment() && SHARD_BLOCKERS.contains(found.code()))
                        || (checksFilters && excludesEvents(found)))
                .forEach(found -> blockers.add(found.toString()));
        return blockers;
    }

    /** The rows that a row filter excludes are not events. */
    private static boolean excludesEvents(Problem finding) {
        return finding.level() == Problem.Level.CRITICAL && !finding.code().equals("PUBLICATION_ROW_FILTER");
    }

    /**
     * Why the tables may lack an undelivered change; empty if only our retention has deleted rows, which waits for the slot.
     *
     * @param intact whether the slot has skipped nothing so far. The answer is then about losing it now
     */
    List<String> possibleLosses(String slot, List<MappedTable> tables, boolean intact) throws SQLException {
        List<String> losses = new ArrayList<>(changesWithoutRows(tables));
        boolean stated =
                pipeline.settings().keyword(RecoveryOption.ROWS_KEPT, "").equals("true");
        for (MappedTable table : tables) {
            SlotRegistry registry = SlotRegistry.of(connection, slot, List.of(table.id()));
            if (!registry.outboxes().isEmpty() && registry.read().isEmpty()) {
                // Our retention does not wait for an unregistered slot, so no statement of the operator covers it.
                losses.add("no slot registration protects the rows of "
                        + table.id().unquoted() + ", so undelivered ones may have been deleted");
            } else if (!stated) {
                new Deletions(connection, table.id())
                        .ofUndelivered(slot, intact)
                        .ifPresent(deletion ->
                                losses.add(deletion + " (if no row is ever deleted before its delivery, set "
                                        + RecoveryOption.ROWS_KEPT + "=true on the connector)"));
            }
        }
        return losses;
    }

    private List<String> changesWithoutRows(List<MappedTable> tables) throws SQLException {
        List<String> losses = new ArrayList<>();
        OtherChanges others = new OtherChanges(pipeline);
        others.loss(connection, MappedTable.ids(tables)).ifPresent(losses::add);
        if (others.capturesMessages()) {
            losses.add("events written as logical decoding messages exist only in the WAL");
        }
        return losses;
    }
}
