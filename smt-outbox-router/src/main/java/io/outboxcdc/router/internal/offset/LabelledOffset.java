package io.outboxcdc.router.internal.offset;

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

    /** {@code start} stands in for the last commit until the stream has had one. */
    public LabelledOffset(Map<String, ?> offset, Supplier<Map<String, ?>> labels, long start) {
        this.offset = offset;
        this.labels = labels;
        this.start = start;
    }

    @Override
    public Set<Map.Entry<String, Object>> entrySet() {
        Map<String, Object> all = new HashMap<>(offset);
        all.putAll(labels.get());
        all.putIfAbsent(SourceOffset.COMMIT, start);
        if (!all.containsKey(SourceOffset.PROCESSED)) {
            // Debezium's own class would resume at this LSN, so it must not be the end of the WAL.
            all.put(SourceOffset.LSN, start);
        }
        return Collections.unmodifiableMap(all).entrySet();
    }
}
