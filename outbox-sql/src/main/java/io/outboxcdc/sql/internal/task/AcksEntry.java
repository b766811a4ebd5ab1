package io.outboxcdc.sql.internal.task;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A second entry in Connect's offsets. It holds the positions that Kafka has acknowledged, so that the connector's offset can omit
 * the idle partitions. Immutable.
 *
 * <p>The offset's {@link OffsetKey#ACKS} then begins with a <em>reference</em>: {@code +7,orders <topic id> 0:412} means "entry 7 or a
 * later one, plus this position". An entry counts only for an offset that refers to it, so replacing the offset also discards it.
 * The two are usually in different Kafka partitions, so Kafka can lose the entry alone. It is then missing, or has a lower number.
 *
 * @param number grows with each write; 0 if the entry is missing or has no number
 */
public record AcksEntry(long number, String acks) {

    /** The only key of the entry's source partition. Its value is the {@code topic.prefix}. */
    public static final String PARTITION_KEY = "outbox_acks_of";

    public static final AcksEntry NONE = new AcksEntry(0, "");

    private static final String NUMBER_KEY = "outbox_acks_number";

    /** Earlier releases wrote a {@code +} without a number, which accepts any entry. */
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

    public String reference() {
        return "+" + number;
    }

    public static boolean isNeededBy(Map<String, ?> offset) {
        return REFERENCE.matcher(OffsetKey.ACKS.text(offset)).lookingAt();
    }

    /**
     * Returns a copy of the offset in which the reference is removed, and the entry's acknowledgements are appended. If the entry is
     * missing or too old, the copy keeps the reference, which {@link #isLost} detects.
     */
    public static Map<String, Object> resolve(Map<String, ?> offset, Supplier<Map<String, ?>> storedEntry) {
        Map<String, Object> resolved = new HashMap<>(offset);
        String offsetAcks = OffsetKey.ACKS.text(offset);
        Matcher reference = REFERENCE.matcher(offsetAcks);
        if (reference.lookingAt()) {
            AcksEntry entry = of(storedEntry.get());
            if (!entry.acks.isEmpty() && entry.number >= requiredNumber(reference)) {
                OffsetKey.ACKS.put(resolved, offsetAcks.substring(reference.end()) + "," + entry.acks);
            }
        }
        return resolved;
    }

    /**
     * Whether {@link #resolve} has left a reference in this {@link OffsetKey#ACKS}, which shows that Kafka has lost the entry. A
     * reference without a number proves no loss: its release let an operator copy the offset to another connector without the entry.
     */
    public static boolean isLost(String resolvedAcks) {
        Matcher reference = REFERENCE.matcher(resolvedAcks);
        return reference.lookingAt() && requiredNumber(reference) > 0;
    }

    private static long requiredNumber(Matcher reference) {
        return reference.group(1).isEmpty() ? 0 : Long.parseLong(reference.group(1));
    }
}
