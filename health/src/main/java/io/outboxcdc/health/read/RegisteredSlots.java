package io.outboxcdc.health.read;

import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Finds the slots that the outboxes of a database have registered, whether or not they exist. */
final class RegisteredSlots {

    /** A standby has its primary's registries, but need not have the slots. */
    private static final String OUTBOXES = """
        SELECT n.nspname, left(c.relname, -length('_slot'))
        FROM pg_class c
        JOIN pg_namespace n ON n.oid = c.relnamespace
        JOIN pg_attribute a ON a.attrelid = c.oid AND a.attname = 'registered_lsn'
        WHERE c.relkind = 'r' AND c.relname = ANY (?::name[]) AND NOT pg_is_in_recovery()
          AND has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'SELECT')
        ORDER BY 1, 2""";

    private RegisteredSlots() {}

    /** The target's own slots, then the other registered ones. */
    static List<ExpectedSlot> addTo(DatabaseTarget target, Connection connection, SuffixSearch search)
            throws SQLException {
        Map<String, ExpectedSlot> slots = new LinkedHashMap<>();
        target.slots().forEach(slot -> slots.put(slot.slot(), slot));
        Object registries = search.names(connection, "_slot");
        for (TableName outbox :
                Sql.list(connection, OUTBOXES, row -> new TableName(row.getString(1), row.getString(2)), registries)) {
            String query = "SELECT slot_name, publication_name FROM "
                    + Sql.related(outbox, "slot").sql() + " ORDER BY 1";
            for (Map.Entry<String, String> row :
                    Sql.list(connection, query, each -> Map.entry(each.getString(1), each.getString(2)))) {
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
