package io.outboxcdc.delivery.ledger;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * An order that a number decides for most pairs of items. Comparing numbers is several times faster than calling a comparator.
 *
 * @param prefix an item with a lower prefix must come first by {@code comparator}
 */
record SortOrder<T>(ToLongFunction<T> prefix, Comparator<T> comparator) {

    static final SortOrder<CommittedEvent> COMMITTED =
            new SortOrder<>(event -> event.id().getMostSignificantBits(), CommittedEvent.ORDER);
    static final SortOrder<Sighting> SIGHTING =
            new SortOrder<>(sighting -> sighting.id().getMostSignificantBits(), Sighting.ORDER);
    static final SortOrder<Arrival> ARRIVAL =
            new SortOrder<>(arrival -> arrival.aggregate().high(), Arrival.ORDER);

    /** A stable sort, into a new list. */
    List<T> sort(List<T> items) {
        // Each item's index replaces the lowest bits of its prefix.
        long indexBits = Long.highestOneBit(items.size()) * 2 - 1;
        long[] keys = new long[items.size()];
        Arrays.setAll(keys, index -> (prefix.applyAsLong(items.get(index)) & ~indexBits) | index);
        Arrays.sort(keys);
        List<T> sorted = new ArrayList<>(keys.length);
        int firstTied = 0;
        for (int end = 1; end <= keys.length; end++) {
            sorted.add(items.get((int) (keys[end - 1] & indexBits)));
            if (end == keys.length || ((keys[end] ^ keys[firstTied]) & ~indexBits) != 0) {
                if (end - firstTied > 1) {
                    sorted.subList(firstTied, end).sort(comparator);
                }
                firstTied = end;
            }
        }
        return sorted;
    }
}
