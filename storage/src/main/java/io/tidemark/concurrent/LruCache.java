package io.tidemark.concurrent;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * Cache with a maximum size. If the cache is full, a new entry replaces the least recently used entries. Thread-safe.
 */
public final class LruCache<K, V> {

    private final long maxSize;
    private final ToIntFunction<V> sizeOf;
    private final Map<K, V> entries = new LinkedHashMap<>(16, 0.75f, true);
    private long size;

    /** Creates a cache with a maximum number of entries. */
    public LruCache(int maxEntries) {
        this(maxEntries, value -> 1);
    }

    /** Creates a cache with a maximum total size of its values. The size of a value must not change. */
    public LruCache(long maxSize, ToIntFunction<V> sizeOf) {
        this.maxSize = maxSize;
        this.sizeOf = sizeOf;
    }

    public synchronized Optional<V> get(K key) {
        return Optional.ofNullable(entries.get(key));
    }

    /** Returns the value for this key. If the key has no value, creates a value and stores it. */
    public synchronized V getOrPut(K key, Supplier<V> create) {
        V value = get(key).orElseGet(create);
        put(key, value);
        return value;
    }

    /** Stores a value for this key. Returns the previous value of the key, if there was one. */
    public synchronized Optional<V> put(K key, V value) {
        Optional<V> replaced = Optional.ofNullable(entries.put(key, value));
        replaced.ifPresent(this::subtractSize);
        size += sizeOf.applyAsInt(value);
        while (size > maxSize) {
            remove(entries.keySet().iterator().next());
        }
        return replaced;
    }

    /**
     * Stores a value for this key. If the key already has a value, calls {@code merge} with the old and the new value,
     * and stores the result.
     */
    public synchronized void merge(K key, V value, BinaryOperator<V> merge) {
        put(key, get(key).map(old -> merge.apply(old, value)).orElse(value));
    }

    public synchronized void remove(K key) {
        Optional.ofNullable(entries.remove(key)).ifPresent(this::subtractSize);
    }

    public synchronized void clear() {
        entries.clear();
        size = 0;
    }

    private void subtractSize(V removed) {
        size -= sizeOf.applyAsInt(removed);
    }
}
