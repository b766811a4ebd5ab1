package io.outboxcdc.router.internal.connector.acks;

import io.outboxcdc.router.internal.connector.acks.TopicMarks.Mark;
import io.outboxcdc.sql.internal.task.AcksEntry;

import java.util.HashMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The offset label that lists the acknowledgements since the last receipt, so that no stored offset passes a record whose place
 * in Kafka is unknown. Its text is {@code topic id partition:end partition:end}, with commas between topics.
 *
 * @param covers the topics that the label lists
 * @param receipt the acknowledged offsets that the slot's receipt in the database already has
 * @param reference names the {@link AcksEntry} that has them instead; empty for none
 */
public record AcksLabel(Predicate<String> covers, Map<String, TopicMarks> receipt, String reference) {

    public static final AcksLabel OFF = new AcksLabel(topic -> false, Map.of());

    private static final Pattern TOPIC = Pattern.compile("([^ ,]+) ([^ ,]*) ([^,]+)");
    private static final Pattern PARTITION = Pattern.compile("\\b(\\d{1,9}):(\\d{1,18})\\b");

    public AcksLabel(Predicate<String> covers, Map<String, TopicMarks> receipt) {
        this(covers, receipt, "");
    }

    /** A label that omits what the entry has. */
    static AcksLabel after(AcksEntry entry, Predicate<String> covers) {
        return new AcksLabel(covers, merge(Map.of(), entry.acks()), entry.reference());
    }

    /** The label's value; empty if the receipt already has all these offsets. */
    public String text(PartitionEnds reached) {
        StringJoiner all = new StringJoiner(",");
        if (!reference.isEmpty()) {
            all.add(reference);
        }
        reached.topics.forEach((name, topic) -> {
            String partitions = covers.test(name) ? unrecorded(name, topic) : "";
            if (!partitions.isEmpty()) {
                all.add(name + " " + topic.id + partitions);
            }
        });
        return all.toString();
    }

    /**
     * Returns the acknowledged offsets of {@code receipt}, advanced to those in {@code label}. If their topic ids differ, the
     * topic was recreated, and the label's entry is ignored. Within the label, a topic's first id counts.
     */
    public static Map<String, TopicMarks> merge(Map<String, TopicMarks> receipt, String label) {
        Map<String, TopicMarks> merged = new HashMap<>(receipt);
        Matcher topic = TOPIC.matcher(label);
        while (topic.find()) {
            String id = topic.group(2);
            TopicMarks known = merged.getOrDefault(topic.group(1), new TopicMarks(id, Map.of()));
            if (isSameTopic(known.id(), id)) {
                merged.put(
                        topic.group(1),
                        new TopicMarks(id.isEmpty() ? known.id() : id, advance(known.partitions(), topic.group(3))));
            }
        }
        return merged;
    }

    private static Map<Integer, Mark> advance(Map<Integer, Mark> known, String partitions) {
        Map<Integer, Mark> marks = new HashMap<>(known);
        PARTITION
                .matcher(partitions)
                .results()
                .forEach(found -> marks.merge(
                        Integer.valueOf(found.group(1)),
                        new Mark(Long.parseLong(found.group(2)), 0, -1),
                        (old, listed) -> new Mark(Math.max(old.end(), listed.end()), old.checkedEnd(), old.epoch())));
        return marks;
    }

    private String unrecorded(String name, PartitionEnds.Topic topic) {
        TopicMarks known = receipt.get(name);
        Map<Integer, Mark> marks = known != null && isSameTopic(known.id(), topic.id) ? known.partitions() : Map.of();
        StringBuilder text = new StringBuilder();
        for (int partition = 0; partition < topic.ends.length; partition++) {
            Mark mark = marks.get(partition);
            if (topic.ends[partition] > (mark == null ? 0 : mark.reached())) {
                text.append(' ').append(partition).append(':').append(topic.ends[partition]);
            }
        }
        return text.toString();
    }

    private static boolean isSameTopic(String id, String other) {
        return id.isEmpty() || other.isEmpty() || id.equals(other);
    }
}
