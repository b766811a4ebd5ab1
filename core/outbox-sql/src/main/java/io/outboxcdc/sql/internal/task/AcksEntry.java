package io.outboxcdc.sql.internal.task;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * A second entry in Connect's offsets, for the acknowledgements of idle partitions. It counts only for an offset that refers to it,
 * so that replacing the offset also discards it.
 */
public final class AcksEntry {

    /** The only key of the entry's source partition. Its value is the {@code topic.prefix}. */
    public static final String PARTITION_KEY = "outbox_acks_of";

    /** Begins an {@link OffsetKey#ACKS} that omits what the entry has. Earlier releases skip it. */
    public static final String REFERENCE = "+";

    private AcksEntry() {}

    public static Map<String, String> partition(String topicPrefix) {
        return Map.of(PARTITION_KEY, topicPrefix);
    }

    public static boolean isNeededBy(Map<String, ?> offset) {
        return OffsetKey.ACKS.text(offset).startsWith(REFERENCE);
    }

    /** A copy of the offset, with the entry's acknowledgements after its own. If the entry is missing, the reference stays. */
    public static Map<String, Object> resolve(Map<String, ?> offset, Supplier<Map<String, ?>> entry) {
        Map<String, Object> resolved = new HashMap<>(offset);
        String idle = isNeededBy(offset) ? OffsetKey.ACKS.text(entry.get()) : "";
        if (!idle.isEmpty()) {
            OffsetKey.ACKS.put(resolved, OffsetKey.ACKS.text(offset).substring(REFERENCE.length()) + "," + idle);
        }
        return resolved;
    }
}
