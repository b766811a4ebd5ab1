package io.outboxcdc.relay.core;

import java.util.Collection;
import java.util.TreeSet;

/** Divides the shards among instances. The result is deterministic, so the instances need no coordination. */
public final class FairShare {

    private FairShare() {}

    /**
     * The number of shards for one instance. The shares add up to all shards, and differ by at most one.
     *
     * @param instances the live instances; {@code instance} is counted even if it is not among them
     */
    public static int of(int shards, Collection<String> instances, String instance) {
        TreeSet<String> all = new TreeSet<>(instances);
        all.add(instance);
        int place = all.headSet(instance).size();
        return shards / all.size() + (place < shards % all.size() ? 1 : 0);
    }
}
