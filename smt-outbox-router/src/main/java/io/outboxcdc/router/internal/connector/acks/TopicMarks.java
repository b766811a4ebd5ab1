package io.outboxcdc.router.internal.connector.acks;

import java.util.Map;
import java.util.TreeMap;

/**
 * How far Kafka has acknowledged a task's writes to one topic.
 *
 * @param id the topic id; empty until the topic was checked
 */
public record TopicMarks(String id, Map<Integer, Mark> partitions) {

    /**
     * One partition.
     *
     * @param end the offset after the last acknowledged record
     * @param checkedEnd an offset that the partition had reached in leader epoch {@code epoch}
     * @param epoch -1 if unknown
     */
    public record Mark(long end, long checkedEnd, int epoch) {

        /** The highest end offset that the partition is known to have had. */
        public long reached() {
            return Math.max(end, checkedEnd);
        }
    }

    /** Reads what {@link #text} wrote. */
    public static TopicMarks parse(String text) {
        String[] parts = text.split(" ", -1);
        Map<Integer, Mark> partitions = new TreeMap<>();
        for (int i = 1; i < parts.length; i++) {
            String[] numbers = parts[i].split(":", -1);
            long end = Long.parseLong(numbers[1]);
            partitions.put(
                    Integer.valueOf(numbers[0]),
                    new Mark(end, end + Long.parseLong(numbers[2]), Integer.parseInt(numbers[3])));
        }
        return new TopicMarks(parts[0], partitions);
    }

    /** The id, then {@code partition:end:checkedEnd-end:epoch} for each partition. Compact, because it is rewritten often. */
    public String text() {
        StringBuilder text = new StringBuilder(id);
        partitions.forEach((partition, mark) ->
                text.append(" " + partition + ":" + mark.end + ":" + (mark.checkedEnd - mark.end) + ":" + mark.epoch));
        return text.toString();
    }
}
