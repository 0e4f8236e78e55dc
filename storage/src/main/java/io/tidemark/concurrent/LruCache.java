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

    /** The memory for an entry with a small key and value, including the map's own objects. */
    public static final int SMALL_ENTRY_BYTES = 256;

    private final long maxSize;
    private final ToIntFunction<V> sizeOf;
    private final Map<K, V> entries = new LinkedHashMap<>(16, 0.75f, true);
    private long size;

    /** Creates a cache for entries of a small, fixed size, such as an id and a time. A small heap holds fewer of them. */
    public LruCache(int maxEntries) {
        this(Math.min(maxEntries, HeapShare.SMALL_CACHE.bytes() / SMALL_ENTRY_BYTES), _ -> 1);
    }

    /** Creates a cache with a maximum total size of its values. The size of a value must not change. */
    public LruCache(long maxSize, ToIntFunction<V> sizeOf) {
        this.maxSize = maxSize;
        this.sizeOf = sizeOf;
    }

    /**
     * Creates a cache for entries that are usually small. It holds fewer of them if they are large.
     *
     * @param bytesOf estimates the memory of an entry
     */
    public static <K, V> LruCache<K, V> ofVaryingEntries(int maxEntries, ToIntFunction<V> bytesOf) {
        int leastBytes = (int) Math.max(1, HeapShare.SMALL_CACHE.bytes() / maxEntries);
        return new LruCache<>((long) leastBytes * maxEntries, value -> Math.max(leastBytes, bytesOf.applyAsInt(value)));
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

    /** Returns a copy of all entries. This does not count as a use. */
    public synchronized Map<K, V> snapshot() {
        return new LinkedHashMap<>(entries);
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
