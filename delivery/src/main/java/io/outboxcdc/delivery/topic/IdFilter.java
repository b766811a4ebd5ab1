package io.outboxcdc.delivery.topic;

import java.util.BitSet;
import java.util.Locale;

/** A set of ids in bounded memory. It never misses an id, in either letter case, but can claim one that was not added. */
public record IdFilter(int size, BitSet bits) {

    public IdFilter(int size) {
        this(size, new BitSet());
    }

    public void add(String id) {
        bits.set(bit(id));
    }

    public boolean mayContain(String id) {
        return bits.get(bit(id));
    }

    private int bit(String id) {
        return Math.floorMod(id.toLowerCase(Locale.ROOT).hashCode(), size);
    }
}
