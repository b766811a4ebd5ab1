package io.outboxcdc.sql.internal.task;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A second entry in Connect's offsets, for the acknowledgements of idle partitions. It counts only for an offset that refers to it,
 * so that replacing the offset also discards it.
 *
 * <p>The entry and the offset are usually in different partitions, so Kafka can lose one and keep the other. An offset therefore names
 * the number of an entry that Kafka had stored. A later entry serves as well, but an earlier one shows a loss.
 *
 * @param number grows with each write; 0 if the entry is missing or has no number
 */
public record AcksEntry(long number, String acks) {

    /** The only key of the entry's source partition. Its value is the {@code topic.prefix}. */
    public static final String PARTITION_KEY = "outbox_acks_of";

    public static final AcksEntry NONE = new AcksEntry(0, "");

    private static final String NUMBER_KEY = "outbox_acks_number";

    /** Begins an {@link OffsetKey#ACKS} that omits what the entry has. Earlier releases skip the number, or the whole reference. */
    private static final Pattern REFERENCE = Pattern.compile("\\+(\\d{0,18})");

    public static Map<String, String> partition(String topicPrefix) {
        return Map.of(PARTITION_KEY, topicPrefix);
    }

    public static AcksEntry of(Map<String, ?> stored) {
        return new AcksEntry(
                stored.get(NUMBER_KEY) instanceof Number number ? number.longValue() : 0, OffsetKey.ACKS.text(stored));
    }

    public Map<String, Object> toOffset() {
        return Map.of(NUMBER_KEY, number, OffsetKey.ACKS.key, acks);
    }

    /** The start of an {@link OffsetKey#ACKS} that omits what this entry has. */
    public String reference() {
        return "+" + number;
    }

    public static boolean isNeededBy(Map<String, ?> offset) {
        return REFERENCE.matcher(OffsetKey.ACKS.text(offset)).lookingAt();
    }

    /**
     * Whether the {@link OffsetKey#ACKS} of a {@linkplain #resolve resolved} offset shows that Kafka has lost the entry. A reference
     * without a number does not, because such an offset could be copied to another connector alone.
     */
    public static boolean isLost(String resolvedAcks) {
        Matcher reference = REFERENCE.matcher(resolvedAcks);
        return reference.lookingAt() && number(reference) > 0;
    }

    /**
     * A copy of the offset, with the entry's acknowledgements after its own. If the entry is missing, or earlier than the one that the
     * offset names, the reference stays.
     */
    public static Map<String, Object> resolve(Map<String, ?> offset, Supplier<Map<String, ?>> stored) {
        Map<String, Object> resolved = new HashMap<>(offset);
        String own = OffsetKey.ACKS.text(offset);
        Matcher reference = REFERENCE.matcher(own);
        if (reference.lookingAt()) {
            AcksEntry entry = of(stored.get());
            if (!entry.acks.isEmpty() && entry.number >= number(reference)) {
                OffsetKey.ACKS.put(resolved, own.substring(reference.end()) + "," + entry.acks);
            }
        }
        return resolved;
    }

    private static long number(Matcher reference) {
        return reference.group(1).isEmpty() ? 0 : Long.parseLong(reference.group(1));
    }
}
