package io.tidemark.partition;

import io.tidemark.common.Bytes;
import io.tidemark.concurrent.LruCache;
import io.tidemark.store.ForwardingObjectStore;
import io.tidemark.store.ObjectRange;
import io.tidemark.store.ObjectStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Object store that keeps the newest objects of this process in memory. So a reader at the end of a partition needs no
 * request to the store. Objects never change, so the copies are always correct. Thread-safe.
 */
public final class RecentObjectCache extends ForwardingObjectStore {
    private final LruCache<String, Bytes> recent;

    /**
     * Creates a cache in front of an object store.
     *
     * @param maxBytes maximum size of all objects in memory together; with 0, none are kept
     */
    public RecentObjectCache(ObjectStore objects, long maxBytes) {
        super(objects);
        this.recent = new LruCache<>(maxBytes, content -> content.size() + LruCache.SMALL_ENTRY_BYTES);
    }

    @Override
    public boolean putIfAbsent(String key, Bytes content) {
        boolean isCreated = super.putIfAbsent(key, content);
        if (isCreated) {
            recent.put(key, content);
        }
        return isCreated;
    }

    boolean has(String key) {
        return recent.get(key).isPresent();
    }

    private Optional<Bytes> kept(ObjectRange range) {
        return recent.get(range.key()).map(content -> content.part(range.position(), range.length()));
    }

    @Override
    public Optional<Bytes> get(String key, long position, int length) {
        return getAll(List.of(new ObjectRange(key, position, length))).get(0);
    }

    @Override
    public boolean readInto(String key, long position, ByteBuffer target) {
        Optional<Bytes> content = kept(new ObjectRange(key, position, target.remaining()));
        content.ifPresent(bytes -> target.put(bytes.asByteBuffer()));
        return content.isPresent() || super.readInto(key, position, target);
    }

    @Override
    public List<Optional<Bytes>> getAll(List<ObjectRange> ranges) {
        List<Optional<Bytes>> contents =
                new ArrayList<>(ranges.stream().map(this::kept).toList());
        List<ObjectRange> missing = new ArrayList<>();
        for (int i = 0; i < ranges.size(); i++) {
            if (contents.get(i).isEmpty()) {
                missing.add(ranges.get(i));
            }
        }
        if (!missing.isEmpty()) {
            Iterator<Optional<Bytes>> read = super.getAll(missing).iterator();
            contents.replaceAll(content -> content.isPresent() ? content : read.next());
        }
        return contents;
    }

    @Override
    public void delete(List<String> keys) {
        super.delete(keys);
        keys.forEach(recent::remove);
    }
}
