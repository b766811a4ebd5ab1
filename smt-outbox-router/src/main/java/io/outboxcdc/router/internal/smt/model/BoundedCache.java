package io.outboxcdc.router.internal.smt.model;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * A cache that is cleared when it is full. Its entries are few and cheap to recompute, and clearing needs no bookkeeping per
 * record. Thread-safe, but concurrent threads may each compute the value for a new key.
 */
public final class BoundedCache<K, V> {

    private final int limit;
    private final Map<K, V> entries = new ConcurrentHashMap<>();

    public BoundedCache(int limit) {
        this.limit = limit;
    }

    public V get(K key, Function<? super K, ? extends V> compute) {
        V known = find(key);
        if (known != null) {
            return known;
        }
        V computed = compute.apply(key);
        put(key, computed);
        return computed;
    }

    public @Nullable V find(K key) {
        return entries.get(key);
    }

    public void put(K key, V value) {
        if (entries.size() >= limit) {
            entries.clear();
        }
        entries.put(key, value);
    }

    public int size() {
        return entries.size();
    }
}
