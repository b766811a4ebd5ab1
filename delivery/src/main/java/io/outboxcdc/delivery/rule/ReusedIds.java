package io.outboxcdc.delivery.rule;

import io.outboxcdc.pipeline.Words;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The ids that a row shares with the record of an earlier row, as ranges. It keeps a bounded number of them. Not thread-safe. */
public final class ReusedIds {
    private static final int MAX_KEPT = 100_000;
    private static final int MAX_SHOWN = 20;
    private static final Pattern NUMBER = Pattern.compile("[1-9][0-9]{0,17}");

    /** Shorter ids come first, which sorts numbers by their value. */
    private final Set<String> ids =
            new TreeSet<>(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()));

    public void add(String id) {
        if (ids.size() < MAX_KEPT) {
            ids.add(id);
        }
    }

    /** Single ids, and runs of numbers such as {@code 101-300}. */
    public List<String> ranges() {
        List<String> sorted = List.copyOf(ids);
        List<String> ranges = new ArrayList<>();
        int first = 0;
        for (int i = 0; i < sorted.size(); i++) {
            if (i + 1 == sorted.size() || !follows(sorted.get(i + 1), sorted.get(i))) {
                ranges.add(first == i ? sorted.get(i) : sorted.get(first) + "-" + sorted.get(i));
                first = i + 1;
            }
        }
        return ranges;
    }

    /** Empty if no id was reused. */
    public Optional<String> message() {
        if (ids.isEmpty()) {
            return Optional.empty();
        }
        List<String> ranges = ranges();
        return Optional.of(
                "ID_REUSED: Kafka has another, earlier event under " + (ids.size() == MAX_KEPT ? "at least " : "")
                        + Words.count(ids.size(), "id") + " of the outbox: "
                        + ranges.stream().limit(MAX_SHOWN).collect(Collectors.joining(", "))
                        + (ranges.size() > MAX_SHOWN ? " and others up to " + ranges.getLast() : "")
                        + ". Consumers that deduplicate on the id header drop the newer events."
                        + " See docs/how-to/recover-and-fail-over.md#reused-ids.");
    }

    /** Explains the records that {@link RecordMatcher} cannot attribute. */
    public static String describeUnproven(long events) {
        return "ID_UNPROVEN: For " + Words.count(events, "event")
                + ", neither a time nor the content shows that Kafka's record belongs to the row, and a failover or restore may"
                + " have reused the id. See docs/concepts/how-it-works.md#reused-ids.";
    }

    private static boolean follows(String id, String previous) {
        return NUMBER.matcher(previous).matches() && id.equals(Long.toString(Long.parseLong(previous) + 1));
    }
}
