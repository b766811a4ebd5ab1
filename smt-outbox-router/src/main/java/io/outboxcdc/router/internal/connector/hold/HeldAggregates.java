package io.outboxcdc.router.internal.connector.hold;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** The aggregates that have waiting events. This is all that the task keeps in memory about them. */
final class HeldAggregates {

    private final Map<UUID, List<String>> types = new HashMap<>();

    /** Keys that may have followers to release. */
    private final Set<UUID> due = new LinkedHashSet<>();

    /** Reads the slot's holds. A key is due if it has a follower, which is a row without a reason. */
    static HeldAggregates load(HoldSession session) throws SQLException {
        String query = "SELECT hold_key, aggregate_type, bool_or(reason IS NULL) FROM {held}"
                + " WHERE slot_name = {slot} AND removed_step IS NULL GROUP BY 1, 2";
        HeldAggregates held = new HeldAggregates();
        record Queue(Aggregate aggregate, boolean hasFollower) {}
        for (Queue queue : session.list(query, row -> new Queue(HoldSession.AGGREGATE.map(row), row.getBoolean(3)))) {
            held.add(queue.aggregate());
            if (queue.hasFollower()) {
                held.markDue(queue.aggregate().key());
            }
        }
        return held;
    }

    void add(Aggregate aggregate) {
        List<String> held = types.computeIfAbsent(aggregate.key(), key -> new ArrayList<>(1));
        if (!held.contains(aggregate.type())) {
            held.add(aggregate.type());
        }
    }

    void remove(Aggregate aggregate) {
        List<String> held = types.get(aggregate.key());
        if (held != null && held.remove(aggregate.type()) && held.isEmpty()) {
            types.remove(aggregate.key());
        }
    }

    /**
     * Registers a waiting event. Every event with a held key passes through the ledger, because it may be a redrive with a
     * corrected type. Unless its own aggregate is held, it can be released at once.
     */
    void addFollower(Aggregate aggregate) {
        List<String> held = types.getOrDefault(aggregate.key(), List.of());
        if (!held.contains(aggregate.type())) {
            markDue(aggregate.key());
        }
        add(aggregate);
    }

    boolean contains(UUID key) {
        return types.containsKey(key);
    }

    int size() {
        return types.size();
    }

    void markDue(UUID key) {
        due.add(key);
    }

    boolean isDue(UUID key) {
        return due.contains(key);
    }

    boolean anyDue() {
        return !due.isEmpty();
    }

    /** Removes the keys that have waited longest for a release from {@link #due}, and returns their aggregates. */
    List<Aggregate> takeDue(int maxKeys) {
        List<UUID> keys = due.stream().limit(maxKeys).toList();
        keys.forEach(due::remove);
        return keys.stream()
                .flatMap(key -> types.getOrDefault(key, List.of()).stream().map(type -> new Aggregate(key, type)))
                .toList();
    }
}
