package io.tidemark.store.embedded.objects;

import io.tidemark.store.StoredObject;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;

/** In-memory index of objects by key. Uses a hash map for fast lookups, and a sorted map for listings. Thread-safe. */
final class ObjectIndex<T> {
    private final Map<String, T> hashed = new ConcurrentHashMap<>();
    private final NavigableMap<String, T> sorted = new TreeMap<>();

    Optional<T> get(String key) {
        return Optional.ofNullable(hashed.get(key));
    }

    int size() {
        return hashed.size();
    }

    Collection<T> values() {
        return hashed.values();
    }

    /** Adds or replaces an object. Returns the replaced object, if any. */
    synchronized Optional<T> put(String key, T object) {
        hashed.put(key, object);
        return Optional.ofNullable(sorted.put(key, object));
    }

    /** Adds an object. Returns false, and changes nothing, if the key already exists. */
    synchronized boolean putIfAbsent(String key, T object) {
        return !hashed.containsKey(key) && put(key, object).isEmpty();
    }

    synchronized Optional<T> remove(String key) {
        hashed.remove(key);
        return Optional.ofNullable(sorted.remove(key));
    }

    synchronized List<StoredObject> list(ObjectLister listing, ToLongFunction<T> sizeBytes) {
        return listing.of(sorted, sizeBytes);
    }
}
