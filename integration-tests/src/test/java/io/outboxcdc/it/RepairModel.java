package io.outboxcdc.it;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;

/** What Kafka must hold after a sequence of writes, faults and repairs. It knows nothing of SQL or of how the tools work. */
final class RepairModel {
    enum Defect {
        NONE,
        TOO_LARGE,
        BAD_TYPE
    }

    enum SlotState {
        READ,
        STOPPED,
        LOST,
        HALF_RECOVERED
    }

    /** An event's number is its original position. */
    static final class Event {
        final UUID id = UUID.randomUUID();
        final int number;
        final String key;
        final int shard;
        Defect defect;
        String replay = "";
        boolean hasRow = true;
        boolean delivered;
        boolean unresolved;
        boolean discarded;

        Event(int number, String key, int shard, Defect defect) {
            this.number = number;
            this.key = key;
            this.shard = shard;
            this.defect = defect;
        }

        @Override
        public String toString() {
            return key + "#" + number + (defect == Defect.NONE ? "" : ":" + defect);
        }
    }

    private record Insert(Event event, boolean valid, String replay) {}

    final List<Event> events = new ArrayList<>();
    final List<SlotState> slots;

    /** Each key's events, and its letters, as {@link RepairPipeline#records} describes them. */
    final Map<String, List<String>> kafka = new TreeMap<>();

    private final List<Insert> inFlight = new ArrayList<>();

    RepairModel(int shards) {
        slots = new ArrayList<>(Collections.nCopies(shards, SlotState.READ));
    }

    List<Event> where(Predicate<Event> condition) {
        return events.stream().filter(condition).toList();
    }

    void insert(Event event) {
        inFlight.add(new Insert(event, event.defect == Defect.NONE, event.replay));
        deliver();
    }

    boolean needsRow(Event event) {
        return event.unresolved || isInFlight(event);
    }

    /** A lost slot's events arrive once each, as they are now, in their original order. */
    void recover(int shard) {
        if (slots.get(shard) != SlotState.STOPPED) {
            List<Event> lost = where(event -> event.shard == shard && isInFlight(event));
            inFlight.removeIf(insert -> insert.event.shard == shard);
            lost.forEach(this::insert);
        }
        slots.set(shard, SlotState.READ);
        deliver();
    }

    boolean isRead(Event event) {
        return slots.get(event.shard) == SlotState.READ;
    }

    private boolean isInFlight(Event event) {
        return inFlight.stream().anyMatch(insert -> insert.event.equals(event));
    }

    private void deliver() {
        for (Insert insert : inFlight) {
            Event event = insert.event;
            if (isRead(event)) {
                kafka.computeIfAbsent(event.key + (insert.valid ? "" : " letters"), key -> new ArrayList<>())
                        .add(insert.valid ? event.number + insert.replay : event.id.toString());
                event.delivered |= insert.valid;
                event.unresolved |= !insert.valid;
            }
        }
        inFlight.removeIf(insert -> isRead(insert.event));
    }
}
