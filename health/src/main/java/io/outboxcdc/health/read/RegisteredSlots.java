package io.outboxcdc.health.read;

import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.postgres.OutboxStores;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.StoredTable;

import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT;

/** Finds the slots that the outboxes of a database have registered, whether or not they exist. */
final class RegisteredSlots {

    private RegisteredSlots() {}

    /** The target's own slots, then the other registered ones. */
    static List<ExpectedSlot> addTo(DatabaseTarget target, OutboxStores stores, SuffixSearch search)
            throws SQLException {
        Map<String, ExpectedSlot> slots = new LinkedHashMap<>();
        target.slots().forEach(slot -> slots.put(slot.slot(), slot));
        for (TableName outbox : search.outboxes(stores, SLOT)) {
            StoredTable registry = stores.of(outbox).table(SLOT);
            if (!registry.isReadable()) {
                continue;
            }

            // A standby has its primary's registries, but need not have the slots.
            String query = "SELECT slot_name, publication_name FROM " + registry.sql()
                    + " WHERE NOT pg_is_in_recovery() ORDER BY 1";
            for (Map.Entry<String, String> row :
                    Sql.list(stores.connection(), query, each -> Map.entry(each.getString(1), each.getString(2)))) {
                ExpectedSlot known =
                        slots.getOrDefault(row.getKey(), ExpectedSlot.discovered(target.name(), row.getKey()));
                if (known.kind() != ExpectedSlot.Kind.OUTBOX) {
                    String table = known.tableId().equals(outbox) ? known.table() : outbox.sql();
                    slots.put(
                            known.slot(),
                            new ExpectedSlot(
                                    target.name(),
                                    known.slot(),
                                    row.getValue(),
                                    table,
                                    known.connector(),
                                    known.failoverRequired(),
                                    known.declared(),
                                    known.accepted()));
                }
            }
        }
        return List.copyOf(slots.values());
    }
}
