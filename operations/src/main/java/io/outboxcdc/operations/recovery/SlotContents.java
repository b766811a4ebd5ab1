package io.outboxcdc.operations.recovery;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.operations.recovery.selection.MissingEvents;
import io.outboxcdc.operations.recovery.selection.SlotRows;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.slot.OtherChanges;
import io.outboxcdc.operations.slot.SlotStream;
import io.outboxcdc.operations.slot.SlotStream.Change;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.ReplicationMessage.Kind;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads what a slot holds: rows of the outboxes, and other changes that the connector would publish. */
final class SlotContents implements SlotStream.Listener {
    private final Connection connection;
    private final List<MappedTable> tables;
    private final SlotRows rows;
    private final Optional<OtherChanges> others;
    private final Map<TableName, Optional<MappedTable>> outboxes = new HashMap<>();
    private final boolean marksWithMessage;
    private boolean otherChanges;

    /** @param marksWithMessage see {@link SlotStream#readToMessage} */
    SlotContents(MissingEvents missing, boolean marksWithMessage) throws SQLException {
        this.marksWithMessage = marksWithMessage;
        this.connection = missing.scope().connection();
        this.tables = missing.scope().tables();
        this.rows = missing.slotRows();
        this.others = missing.scope().outbox().connector().map(OtherChanges::new);
    }

    /** Queues the rows that were committed since the last call, and returns the position reached. */
    Lsn queueNext(SlotStream stream, ReplayQueue queue) throws SQLException {
        rows.clear();
        Lsn position = marksWithMessage ? stream.readToMessage(this) : stream.readToEnd(this);
        rows.addTo(queue);
        return position;
    }

    /** The rows of the last reading. */
    SlotRows rows() {
        return rows;
    }

    /**
     * Whether the slot holds something that the queue cannot replace: a deleted row, a table-free event, or another captured change.
     *
     * @param exceptArrived whether to disregard deleted rows that Kafka has
     */
    boolean exceedsQueue(ReplayQueue queue, boolean exceptArrived) throws SQLException {
        return otherChanges || rows.exceed(queue, exceptArrived);
    }

    @Override
    public Optional<String> idColumn(TableName table) throws SQLException {
        return outboxOf(table).map(outbox -> outbox.column(ColumnRole.ID).name());
    }

    @Override
    public void changed(Change change, long transaction) throws SQLException {
        TableName table = change.table();
        String text = change.text();
        if (table == null) {
            otherChanges |= text != null
                    && others.filter(each -> each.capturesMessage(text)).isPresent();
        } else if (text != null) {
            rows.add(outboxOf(table).orElseThrow(), text, transaction);
        } else {
            otherChanges |= outboxOf(table).isPresent() ? change.kind() == Kind.INSERT : isCaptured(table);
        }
    }

    private boolean isCaptured(TableName table) {
        return others.filter(each -> each.captures(table)).isPresent();
    }

    /** The outbox that a changed table belongs to. Without {@code publish_via_partition_root}, a change names the partition. */
    private Optional<MappedTable> outboxOf(TableName table) throws SQLException {
        Optional<MappedTable> known = outboxes.get(table);
        if (known != null) {
            return known;
        }
        List<String> ancestors = Sql.texts(
                connection,
                "SELECT relid::text FROM pg_partition_ancestors("
                        + "(SELECT c.oid FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE nspname = ? AND relname = ?))",
                table.schema(),
                table.table());
        Optional<MappedTable> found = tables.stream()
                .filter(each -> each.id().equals(table) || ancestors.contains(each.name()))
                .findFirst();
        outboxes.put(table, found);
        return found;
    }
}
