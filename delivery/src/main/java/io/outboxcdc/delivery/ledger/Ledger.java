package io.outboxcdc.delivery.ledger;

import io.outboxcdc.delivery.ledger.Finding.Kind;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * Compares the events that writers committed with those that a consumer received.
 *
 * <p>Writers report their own commits, because a row that the database lost would be missing from both table and topic.
 * Each writer increments a counter under the aggregate's row lock, which defines the expected order.
 *
 * <p>A delivery can be recorded before its commit. Ids that no writer reported are ignored.
 *
 * <p>Thread-safe. Keeps every event in memory, unless created by {@link #forgetting}.
 */
public final class Ledger {

    /** All deliveries count as one partition, in the order in which the consumer received them. */
    private static final int LANE = 0;

    private final Map<UUID, CommittedEvent> entries = new HashMap<>();
    /** Maps each rolled-back event to the number of deliveries at that time, for eviction. */
    private final Map<UUID, Long> rolledBack = new HashMap<>();

    private final Map<UUID, Sightings> sightings = new HashMap<>();
    private final long window;
    private Verdict evicted = Verdict.EMPTY;
    private long evictedUntil;
    private long sightingCount;
    private long missing;

    /** Creates a ledger that keeps every event. */
    public Ledger() {
        this(Long.MAX_VALUE);
    }

    private Ledger(long window) {
        this.window = window;
    }

    /**
     * Creates a ledger for unbounded runs. A received event is evaluated and evicted after at least this many further
     * deliveries; outstanding events are kept. Duplicates and reordering of evicted events are not detected.
     */
    public static Ledger forgetting(int sightings) {
        return new Ledger(sightings);
    }

    /**
     * Records an event whose transaction committed.
     *
     * @param sequence the aggregate's counter, incremented under its row lock
     * @throws IllegalArgumentException if the id was already recorded
     */
    public synchronized void committed(UUID id, Aggregate aggregate, long sequence) {
        if (entries.putIfAbsent(id, event(id, aggregate, sequence)) != null) {
            throw new IllegalArgumentException("Event " + id + " is already recorded as committed.");
        }
        if (!sightings.containsKey(id)) {
            missing++;
        }
    }

    /** Records an event whose transaction was rolled back, and which must not be delivered. */
    public synchronized void rolledBack(UUID id) {
        rolledBack.put(id, sightingCount);
    }

    /** Records a delivery. Call it for each record, in partition order. */
    public synchronized void seen(UUID id) {
        recordDelivery(id, false);
    }

    /** Records a delivery to the dead-letter topic. */
    public synchronized void seenAsDeadLetter(UUID id) {
        recordDelivery(id, true);
    }

    /** Returns the number of committed events not yet received. */
    public synchronized long outstanding() {
        return missing;
    }

    /** Evaluates everything recorded so far. */
    public synchronized Verdict verdict() {
        return evicted.plus(evaluate(entries, rolledBack.keySet()));
    }

    private Verdict evaluate(Map<UUID, CommittedEvent> committed, Set<UUID> aborted) {
        List<Arrival> arrivals = new ArrayList<>();
        DeliveryRules rules = new DeliveryRules(Settlement.FINAL, finding -> {}, arrivals::add);
        committed.forEach((id, event) -> rules.committed(event, 1, 0, sightings.getOrDefault(id, Sightings.NONE)));
        arrivals.sort(Arrival.ORDER);
        rules.order(arrivals.iterator());

        Tally tally = rules.tally();
        return new Verdict(
                tally.committed(),
                tally.count(Kind.LOST),
                // No redrives happen during a ledger's run, so an event that is also a dead letter counts as a
                // duplicate.
                tally.count(Kind.DUPLICATED) + tally.sentAgain(),
                tally.count(Kind.OUT_OF_ORDER),
                tally.count(Kind.DEAD_LETTERED),
                aborted.stream().filter(sightings::containsKey).count());
    }

    private void evict(long until) {
        Map<UUID, CommittedEvent> old = new HashMap<>(entries);
        old.keySet().removeIf(id -> !wasSeenBefore(until, id));
        Set<UUID> aborted = new HashSet<>(rolledBack.keySet());
        aborted.removeIf(id -> rolledBack.getOrDefault(id, until) >= until);

        evicted = evicted.plus(evaluate(old, aborted));
        entries.keySet().removeAll(old.keySet());
        rolledBack.keySet().removeAll(aborted);
        sightings.keySet().removeIf(id -> wasSeenBefore(until, id));
        evictedUntil = until;
    }

    private boolean wasSeenBefore(long sighting, UUID id) {
        Position first = sightings.getOrDefault(id, Sightings.NONE).first();
        return first != null && first.offset() < sighting;
    }

    private void recordDelivery(UUID id, boolean deadLetter) {
        Sightings seen = sightings.computeIfAbsent(id, first -> new Sightings());
        seen.add(new Position(LANE, sightingCount++), deadLetter, false);
        if (seen.total() == 1 && entries.containsKey(id)) {
            missing--;
        }
        if ((sightingCount - evictedUntil) / 2 >= window) {
            evict(sightingCount - window);
        }
    }

    private static CommittedEvent event(UUID id, Aggregate aggregate, long sequence) {
        return new CommittedEvent(id, AggregateKey.of(aggregate), 0, true, Sequence.of(sequence), true, RowLabels.NONE);
    }
}
