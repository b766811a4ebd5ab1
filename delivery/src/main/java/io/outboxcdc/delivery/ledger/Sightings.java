package io.outboxcdc.delivery.ledger;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** All deliveries of one event. It keeps counts, and only the first position in each partition. */
final class Sightings {

    static final Sightings NONE = new Sightings();

    private long events;
    private long deadLetters;
    private boolean onlyLater = true;
    private @Nullable Position firstDeadLetter;
    private @Nullable Position firstEvent;

    /** The first positions in partitions other than that of the first delivery; almost always empty. */
    private Map<Integer, Position> otherLanes = Map.of();

    void add(Position position, boolean deadLetter, boolean later) {
        onlyLater &= later;
        if (deadLetter) {
            deadLetters++;
            firstDeadLetter = earlier(firstDeadLetter, position);
            return;
        }
        events++;
        if (firstEvent == null || firstEvent.lane() == position.lane()) {
            firstEvent = earlier(firstEvent, position);
            return;
        }
        if (otherLanes.isEmpty()) {
            otherLanes = new TreeMap<>();
        }
        otherLanes.merge(position.lane(), position, Sightings::earlier);
    }

    long events() {
        return events;
    }

    long deadLetters() {
        return deadLetters;
    }

    long total() {
        return events + deadLetters;
    }

    boolean onlyLater() {
        return onlyLater;
    }

    /** The position to report: in an event topic, or else in the dead-letter topic. Null if nothing was received. */
    @Nullable
    Position first() {
        return firstEvent != null ? firstEvent : firstDeadLetter;
    }

    /** The first delivery in each partition of the event topics. */
    List<Position> firstInEachLane() {
        if (firstEvent == null) {
            return List.of();
        }
        List<Position> positions = new ArrayList<>(otherLanes.values());
        positions.add(firstEvent);
        return List.copyOf(positions);
    }

    private static Position earlier(@Nullable Position one, Position other) {
        return one == null || other.compareTo(one) < 0 ? other : one;
    }
}
