package io.outboxcdc.router.internal.connector.offset;

import io.outboxcdc.sql.internal.task.OffsetKey;

import java.util.AbstractMap;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** An offset with additional keys. A view, because every record has one and Connect reads only the last of a batch. */
public final class LabelledOffset extends AbstractMap<String, Object> {

    private final Map<String, ?> offset;
    private final Supplier<Map<String, ?>> labels;
    private final long start;

    /** {@code start} is the stream's start LSN, which is used as {@code lsn_commit} until the stream has read a commit. */
    public LabelledOffset(Map<String, ?> offset, Supplier<Map<String, ?>> labels, long start) {
        this.offset = offset;
        this.labels = labels;
        this.start = start;
    }

    @Override
    public Set<Map.Entry<String, Object>> entrySet() {
        Map<String, Object> all = new HashMap<>(offset);
        all.putAll(labels.get());
        all.putIfAbsent(OffsetKey.COMMIT.key, start);
        if (!OffsetKey.PROCESSED.isIn(all)) {
            // Before the first message, Debezium sets this LSN to the end of the WAL. The stock connector would resume
            // there and skip events.
            OffsetKey.LSN.put(all, OffsetKey.QUIET_SINCE.isIn(all) ? OffsetKey.COMMIT.number(all) : start);
        }
        return Collections.unmodifiableMap(all).entrySet();
    }
}
