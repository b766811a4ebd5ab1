package io.outboxcdc.it;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;

/** What Kafka must hold after a sequence of writes, faults and repairs. It knows nothing of SQL or of how the tools work. */
final class RepairModel {
    enum Defect {
        NONE,
        TOO_LARGE,
        BAD_TYPE,
        /** Rejected by a transform after the router. */
        BAD_CAST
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

    /** One insertion of an event's row, which a later correction does not change. */
    private record Insert(Event event, Defect defect, String replay) {}

    /** A letter that holds its aggregate, or an event that waits after one. */
    private record Waiting(Insert insert, boolean letter) {
        /** A letter with a bad type holds its key under every type. */
        boolean covers(String key, Defect defect) {
            boolean badType = insert.defect == Defect.BAD_TYPE;
            return insert.event.key.equals(key) && ((letter && badType) || badType == (defect == Defect.BAD_TYPE));
        }
    }

    final boolean holds;

    /** The defects that the connector's current configuration rejects. */
    final Set<Defect> rejected = EnumSet.complementOf(EnumSet.of(Defect.NONE));

    final List<Event> events = new ArrayList<>();
    final List<SlotState> slots;

    /** Each key's events, and its letters, as {@link RepairPipeline#records} describes them. */
    final Map<String, List<String>> kafka = new TreeMap<>();

    private final List<Insert> inFlight = new ArrayList<>();

    private final List<Waiting> waiting = new ArrayList<>();

    RepairModel(int shards, boolean holds) {
        this.holds = holds;
        slots = new ArrayList<>(Collections.nCopies(shards, SlotState.READ));
    }

    List<Event> where(Predicate<Event> condition) {
        return events.stream().filter(condition).toList();
    }

    void insert(Event event) {
        inFlight.add(new Insert(event, event.defect, event.replay));
        deliver();
    }

    boolean needsRow(Event event) {
        return event.unresolved || isInFlight(event) || isFollower(event);
    }

    void discard(Event event) {
        event.unresolved = false;
        event.discarded = true;
        deliver();
    }

    boolean isFollower(Event event) {
        return waiting.stream().anyMatch(each -> !each.letter && each.insert.event.equals(event));
    }

    boolean isOfHeldAggregate(Event event) {
        return waiting.stream().anyMatch(each -> each.covers(event.key, event.defect));
    }

    /** As {@link RepairPipeline#waiting} describes them. */
    List<String> waiting() {
        return waiting.stream()
                .map(each -> each.insert.event.id + (each.letter ? " letter" : ""))
                .toList();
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

    boolean isInFlight(Event event) {
        return inFlight.stream().anyMatch(insert -> insert.event.equals(event));
    }

    private void deliver() {
        waiting.removeIf(each -> each.letter && each.insert.event.discarded && isRead(each.insert.event));
        inFlight.stream()
                .filter(insert -> isRead(insert.event))
                .forEach(insert -> waiting.add(new Waiting(insert, false)));
        inFlight.removeIf(insert -> isRead(insert.event));
        int place = 0;
        while (place < waiting.size()) {
            if (!advance(place)) {
                place++;
            }
        }
    }

    /** Returns whether the entry at this place has changed. A later insertion of a letter's row takes the letter's place. */
    private boolean advance(int place) {
        Insert insert = waiting.get(place).insert;
        Event event = insert.event;
        if (waiting.get(place).letter) {
            for (int later = place + 1; later < waiting.size(); later++) {
                if (waiting.get(later).insert.event.equals(event)) {
                    waiting.set(place, waiting.remove(later));
                    return true;
                }
            }
            return false;
        }
        if (waiting.subList(0, place).stream().anyMatch(each -> each.letter && each.covers(event.key, insert.defect))) {
            return false;
        }
        boolean valid = !rejected.contains(insert.defect);
        kafka.computeIfAbsent(event.key + (valid ? "" : " letters"), key -> new ArrayList<>())
                .add(valid ? event.number + insert.replay : event.id.toString());
        event.delivered |= valid;
        event.unresolved |= !valid;
        if (holds && !valid) {
            waiting.set(place, new Waiting(insert, true));
        } else {
            waiting.remove(place);
        }
        return true;
    }
}
