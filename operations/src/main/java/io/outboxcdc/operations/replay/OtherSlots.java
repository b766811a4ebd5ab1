package io.outboxcdc.operations.replay;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.postgres.Sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Finds the slots of other pipelines, which also receive every reinserted row. */
public final class OtherSlots {
    /**
     * Selects the slots that may read the outbox. A slot does not record its publication, so it is ruled out only if a
     * publication of the same name lacks the table.
     */
    private static final String READERS = """
            SELECT slot_name FROM pg_replication_slots s, (SELECT ?::regclass AS outbox) AS given
            WHERE database = current_database() AND NOT temporary AND wal_status IS DISTINCT FROM 'lost'
                AND (NOT EXISTS (SELECT FROM pg_publication WHERE pubname = slot_name) OR EXISTS (
                    SELECT FROM pg_publication_tables JOIN pg_namespace n ON nspname = schemaname
                        JOIN pg_class c ON relnamespace = n.oid AND relname = tablename
                    WHERE pubname = slot_name AND outbox IN (c.oid, pg_partition_root(c.oid))))""";

    private OtherSlots() {}

    public static List<String> read(Connection connection, List<MappedTable> tables, List<String> own)
            throws SQLException {
        Set<String> slots = new TreeSet<>();
        for (MappedTable table : tables) {
            slots.addAll(Sql.texts(connection, READERS, table.id().sql()));
        }
        own.forEach(name -> slots.removeIf(
                slot -> Shard.of(slot).base().equals(Shard.of(name).base())));
        return List.copyOf(slots);
    }

    public static String warning(List<String> slots, boolean marked) {
        return "Other slots that may read the outbox receive these events again, " + (marked ? "with" : "without")
                + " a replay header: " + String.join(", ", slots) + ". Their consumers must deduplicate on the id.";
    }
}
