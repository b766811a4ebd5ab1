package io.outboxcdc.router.internal.connector.offset;

import io.outboxcdc.sql.internal.task.HoldPosition;
import io.outboxcdc.sql.internal.task.ListPosition;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

import java.util.AbstractMap;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * The offset that Connect gets with a record: its position in the WAL, and all that the task adds. It is built only when read, because
 * Connect reads just the last of a batch, and because routing and sending the record still change the hold version and the
 * acknowledgements. Every read rebuilds it, on any thread.
 */
public final class RecordOffset extends AbstractMap<String, Object> {

    /** Adds the keys of a stream and its task to an offset. One instance serves a whole batch. */
    @FunctionalInterface
    public interface Labels {
        Labels NONE = offset -> {};

        void addTo(Map<String, Object> offset);
    }

    private final Map<String, ?> position;
    private final Labels labels;
    private final @Nullable ListPosition list;
    private final long holdStep;
    private final @Nullable LongSupplier holdVersion;

    private RecordOffset(
            Map<String, ?> position,
            Labels labels,
            @Nullable ListPosition list,
            long holdStep,
            @Nullable LongSupplier holdVersion) {
        this.position = position;
        this.labels = labels;
        this.list = list;
        this.holdStep = holdStep;
        this.holdVersion = holdVersion;
    }

    /** For a row of a recovery list. */
    public static RecordOffset listed(Map<String, ?> position, ListPosition list) {
        return new RecordOffset(position, Labels.NONE, list, 0, null);
    }

    /** A {@link #listed} row keeps its own place in the list. A streamed record follows {@code wholeList}, if there is one. */
    public static RecordOffset labelled(Map<String, ?> offset, Labels labels, @Nullable ListPosition wholeList) {
        return offset instanceof RecordOffset row
                ? new RecordOffset(row.position, labels, row.list, 0, null)
                : new RecordOffset(offset, labels, wholeList, 0, null);
    }

    /** Adds a {@link HoldPosition}. This comes last. */
    public static RecordOffset stepped(Map<String, ?> offset, long step, LongSupplier version) {
        return offset instanceof RecordOffset read
                ? new RecordOffset(read.position, read.labels, read.list, step, version)
                : new RecordOffset(offset, Labels.NONE, null, step, version);
    }

    /** The hold step (sequence number) in the record's offset; 0 if it has none. */
    public static long stepOf(ConnectRecord<?> record) {
        return record instanceof SourceRecord source && source.sourceOffset() instanceof RecordOffset offset
                ? offset.holdStep
                : 0;
    }

    @Override
    public Set<Map.Entry<String, Object>> entrySet() {
        Map<String, Object> all = new HashMap<>(position);
        labels.addTo(all);
        // An unfinished list marks the system identifier, so it must follow the labels.
        if (list != null) {
            list.addTo(all);
        }
        if (holdVersion != null) {
            new HoldPosition(holdStep, holdVersion.getAsLong()).addTo(all);
        }
        return Collections.unmodifiableMap(all).entrySet();
    }
}
