package io.outboxcdc.pipeline.postgres.catalog;

import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.Catalog.Publication;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.StoredTable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT;

/**
 * Checks whether a publication is newer than its slot. The indication is that the slot's {@code catalog_xmin} precedes the
 * publication. A new slot inherits that value from the server's oldest slot or open transaction, so the indication needs
 * further evidence.
 */
final class PublicationAge {

    private static final String LOCKED =
            "SELECT FROM pg_locks WHERE relation = to_regclass(?) AND mode = 'AccessExclusiveLock'";

    /**
     * Whether the slot was registered after the publication last changed, with no replay pending. That shows the publication to
     * be older, because the scripts create the publication, then the slot, and then register it. The position 0/1 is that of a
     * first slot whose earlier rows are all to be published.
     */
    private static final String REGISTERED_LATER = """
            SELECT age(r.xmin) BETWEEN 0 AND age(p.xmin) AND (NOT r.owes_events OR r.registered_lsn = '0/1')
            FROM %s r, pg_publication p WHERE r.slot_name = ? AND p.oid = ?""";

    private static final String OTHER_SLOTS =
            "SELECT FROM pg_replication_slots WHERE slot_name <> ? AND catalog_xmin IS NOT NULL";

    /** Whether no transaction before the publication's own can explain the slot's {@code catalog_xmin}. */
    private static final String CREATED_NEXT =
            "SELECT FROM pg_replication_slots, pg_publication p WHERE slot_name = ? AND p.oid = ? AND p.xmin = catalog_xmin";

    /** Statistics can lag or be reset, and a vacuum can truncate the file, so either counts. A locked table's size is not read. */
    private static final String WRITTEN = """
            SELECT FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE nspname = ? AND relname = ? AND CASE
                WHEN pg_stat_get_tuples_inserted(c.oid) > 0 THEN true
                WHEN EXISTS (SELECT FROM pg_locks WHERE relation = c.oid AND mode = 'AccessExclusiveLock') THEN true
                ELSE pg_relation_size(c.oid) > 0 END""";

    private PublicationAge() {}

    static Publication review(Publication found, Connection connection, String slot, List<CatalogTable> tables)
            throws SQLException {
        for (CatalogTable table : tables) {
            StoredTable registry = OutboxStore.probe(connection, table.id(), SLOT);
            if (registry.isReadable()
                    && registry.has("owes_events")
                    && !Sql.hasRows(connection, LOCKED, registry.sql())) {
                Optional<Boolean> later = Sql.first(
                        connection,
                        REGISTERED_LATER.formatted(registry.sql()),
                        row -> row.getBoolean(1),
                        slot,
                        found.oid());
                if (later.isPresent()) {
                    return with(found, !later.get(), false);
                }
            }
        }
        // Once a row could have been skipped, a possible loss outweighs a possible false warning.
        boolean younger = !Sql.hasRows(connection, OTHER_SLOTS, slot)
                && (Sql.hasRows(connection, CREATED_NEXT, slot, found.oid()) || mayHaveHadRows(connection, tables));
        return with(found, younger, !younger);
    }

    private static boolean mayHaveHadRows(Connection connection, List<CatalogTable> tables) throws SQLException {
        for (CatalogTable table : tables) {
            for (CatalogTable.Relation leaf : table.leaves()) {
                if (Sql.hasRows(
                        connection, WRITTEN, leaf.id().schema(), leaf.id().table())) {
                    return true;
                }
            }
        }
        return false;
    }

    private static Publication with(Publication found, boolean younger, boolean unknown) {
        return new Publication(found.oid(), found.operations(), found.viaRoot(), found.tables(), younger, unknown);
    }
}
