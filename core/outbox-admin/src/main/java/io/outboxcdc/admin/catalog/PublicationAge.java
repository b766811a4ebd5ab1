package io.outboxcdc.admin.catalog;

import io.outboxcdc.admin.catalog.Catalog.Publication;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.model.TableId;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * Checks whether a publication is newer than its slot. The indication is that the slot's {@code catalog_xmin} precedes the
 * publication. A new slot inherits that value from the server's oldest slot, so this is conclusive only if the server has a
 * single slot.
 */
final class PublicationAge {

    private static final String REGISTRY = """
            SELECT FROM pg_attribute WHERE attrelid = to_regclass(?) AND attname = 'owes_events'
                AND NOT EXISTS (SELECT FROM pg_locks WHERE relation = attrelid AND mode = 'AccessExclusiveLock')""";

    /**
     * Whether the slot was registered after the publication last changed, with no replay pending. That shows the publication to
     * be older, because the scripts create the publication, then the slot, and then register it.
     */
    private static final String REGISTERED_LATER = """
            SELECT age(r.xmin) BETWEEN 0 AND age(p.xmin) AND NOT r.owes_events FROM %s r, pg_publication p WHERE r.slot_name = ? AND p.oid = ?""";

    private static final String OTHER_SLOTS =
            "SELECT FROM pg_replication_slots WHERE slot_name <> ? AND catalog_xmin IS NOT NULL";

    private PublicationAge() {}

    static Publication review(Publication found, Connection connection, String slot, List<CatalogTable> tables)
            throws SQLException {
        for (CatalogTable table : tables) {
            TableId registry = Sql.related(table.id(), "slot");
            if (new CatalogReader(connection).isReadable(registry)
                    && Sql.hasRows(connection, REGISTRY, registry.sql())) {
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
        boolean alone = !Sql.hasRows(connection, OTHER_SLOTS, slot);
        return with(found, alone, !alone);
    }

    private static Publication with(Publication found, boolean younger, boolean unknown) {
        return new Publication(found.oid(), found.operations(), found.viaRoot(), found.tables(), younger, unknown);
    }
}
