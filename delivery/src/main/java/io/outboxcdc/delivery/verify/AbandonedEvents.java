package io.outboxcdc.delivery.verify;

import io.outboxcdc.delivery.ledger.Finding;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.connect.offset.Divergence;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Finds the events whose rows were lost in a failover or restore. Retention removes the oldest rows, and a failover the newest: these
 * events were captured after the last one that still has a row, and before the task left the old history.
 */
final class AbandonedEvents implements FindingSink {

    static final int LIMIT = 100_000;

    record Event(String id, Place place) {}

    private record Capture(UUID key, long time) {}

    /** The times at which the tasks noticed the failover or restore, one per shard. */
    private final LongSummaryStatistics divergedAt;

    private final Queue<Capture> newest = new PriorityQueue<>(Comparator.comparingLong(Capture::time));
    private final Set<UUID> keys = new HashSet<>();
    private final Map<UUID, Event> withoutRow = new HashMap<>();

    AbandonedEvents(List<Divergence> divergences) {
        divergedAt =
                divergences.stream().mapToLong(each -> each.at().toEpochMilli()).summaryStatistics();
    }

    @Override
    public void restart() {
        newest.clear();
        keys.clear();
        withoutRow.clear();
    }

    @Override
    public void read(UUID key, long timestamp) {
        if (timestamp < divergedAt.getMax() && keys.add(key)) {
            newest.add(new Capture(key, timestamp));
            if (newest.size() > LIMIT) {
                keys.remove(newest.remove().key());
            }
        }
    }

    @Override
    public void take(Finding finding, String id, Optional<Place> place) {
        if (finding.kind() == Finding.Kind.UNKNOWN && keys.contains(finding.id())) {
            place.ifPresent(at -> withoutRow.put(finding.id(), new Event(id, at)));
        }
    }

    /** Oldest first. */
    List<Event> events() {
        long since = lastWithRow().orElse(Long.MAX_VALUE);
        return newest.stream()
                .filter(each -> each.time() >= since)
                .sorted(Comparator.comparingLong(Capture::time))
                .flatMap(each -> Stream.ofNullable(withoutRow.get(each.key())))
                .toList();
    }

    /** The report's note on events that the database lost; empty unless the connector has recorded a failover or restore. */
    Optional<String> note(boolean wholeTable) {
        if (divergedAt.getCount() == 0) {
            return Optional.empty();
        }
        String start = "HISTORY_DIVERGED: the connector went back after a failover or restore at "
                + Instant.ofEpochMilli(divergedAt.getMin()) + ". ";
        if (!wholeTable) {
            return Optional.of(start + "Run without filters to list the events that the database lost.");
        }
        return Optional.of(start
                + (lastWithRow().isEmpty() && !newest.isEmpty()
                        ? "No row was found for the last " + Words.count(newest.size(), "event")
                                + " before it, so lost rows cannot be told from deleted ones. All count as unknown."
                        : "The last " + Words.count(events().size(), "event before it has", "events before it have")
                                + " no row. See docs/how-to/recover-and-fail-over.md#after-a-failover."));
    }

    private OptionalLong lastWithRow() {
        return newest.stream()
                .filter(each -> each.time() < divergedAt.getMin() && !withoutRow.containsKey(each.key()))
                .mapToLong(Capture::time)
                .max();
    }
}
