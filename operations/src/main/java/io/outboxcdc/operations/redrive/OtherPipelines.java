package io.outboxcdc.operations.redrive;

import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.StoredTable;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.KEPT_ROW;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT;

/**
 * The other pipelines of the same outboxes. All share one journal, in which their dead letters for one row are indistinguishable, so
 * resolving a letter without reinserting its row would give the event up for them too.
 */
record OtherPipelines(LetterSource source) {

    private static final String KEEPING = """
            SELECT slot_name FROM pg_replication_slots WHERE slot_name::text IN (
                SELECT unnest(kept_for) FROM %s WHERE event_id IN (SELECT event_id FROM letter WHERE selected))""";

    /**
     * The other pipelines' slots, without shard suffixes. Every registered slot counts, because a lagging pipeline has not
     * written its dead letter yet.
     */
    Set<String> slots() throws SQLException {
        Set<String> slots = new TreeSet<>();
        HeldLetters.of(source).holdingSlots().forEach(slot -> slots.add(base(slot)));
        for (TableName outbox : source.tableIds()) {
            registered(outbox).forEach(slot -> slots.add(base(slot)));
            keeping(outbox).forEach(slot -> slots.add(base(slot)));
        }
        Optional<String> own = source.outbox().connector().flatMap(Pipeline::slot);
        own.ifPresent(slot -> slots.remove(base(slot)));
        return own.isEmpty() && slots.size() == 1 ? Set.of() : slots;
    }

    /** The slots that need a selected row, and for which retention would not wait after that row is reinserted. */
    List<String> unregistered(TableName outbox) throws SQLException {
        List<String> registered = registered(outbox);
        Set<String> others = slots();
        return keeping(outbox).stream()
                .filter(slot -> others.contains(base(slot)) && !registered.contains(slot))
                .toList();
    }

    private List<String> registered(TableName outbox) throws SQLException {
        return read("SELECT slot_name FROM %s", OutboxStore.probe(source.connection(), outbox, SLOT), "slot_name");
    }

    private List<String> keeping(TableName outbox) throws SQLException {
        return read(KEEPING, OutboxStore.probe(source.connection(), outbox, KEPT_ROW), "kept_for");
    }

    private List<String> read(String query, StoredTable table, String column) throws SQLException {
        return table.has(column) && table.isReadable()
                ? Sql.texts(source.connection(), query.formatted(table.sql()))
                : List.of();
    }

    private static String base(String slot) {
        return Shard.of(slot).base();
    }
}
