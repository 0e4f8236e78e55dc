package io.tidemark.store.embedded.objects;

import io.tidemark.common.Bytes;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.ObjectWriter;
import io.tidemark.store.StoredObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Stores objects only in memory, so they are lost when the process ends. Rejects new objects when the memory is full.
 * Thread-safe.
 */
public final class MemoryObjectStore implements ObjectStore {
    /**
     * Size of the pieces in which a large object is stored. Much larger arrays would be "humongous" objects for the G1
     * garbage collector, which can need twice their size in memory.
     */
    private static final int PIECE_BYTES = 256 << 10;

    private final ObjectIndex<ChunkedBytes> objects = new ObjectIndex<>();
    private final StoreMemoryLimiter memory;

    public MemoryObjectStore(StoreMemoryLimiter memory) {
        this.memory = memory;
    }

    /** The bytes of an object, split into chunks. */
    private record ChunkedBytes(List<Bytes> pieces) {
        static ChunkedBytes of(Bytes bytes) {
            if (bytes.size() <= PIECE_BYTES) {
                return new ChunkedBytes(List.of(bytes));
            }
            List<Bytes> pieces = new ArrayList<>();
            for (int from = 0; from < bytes.size(); from += PIECE_BYTES) {
                int size = Math.min(PIECE_BYTES, bytes.size() - from);
                pieces.add(Bytes.wrap(bytes.slice(from, size).toByteArray()));
            }
            return new ChunkedBytes(pieces);
        }

        long sizeBytes() {
            return pieces.stream().mapToLong(Bytes::size).sum();
        }

        Bytes read(long position, int length) {
            List<Bytes> found = new ArrayList<>();
            long begin = 0;
            for (Bytes piece : pieces) {
                int from = Math.clamp(position - begin, 0, piece.size());
                int to = Math.clamp(position + length - begin, 0, piece.size());
                if (from < to) {
                    found.add(piece.slice(from, to - from));
                }
                begin += piece.size();
            }
            return found.size() == 1 ? found.get(0) : Bytes.concat(found);
        }
    }

    @Override
    public boolean putIfAbsent(String key, Bytes content) {
        ObjectStore.checkKey(key);
        memory.addObject(content.size());
        boolean isNew = objects.putIfAbsent(key, ChunkedBytes.of(content));
        if (!isNew) {
            memory.removeObject(content.size());
        }
        return isNew;
    }

    @Override
    public ObjectWriter write(String key) {
        return new MemoryObjectWriter(ObjectStore.checkKey(key));
    }

    @Override
    public Optional<Bytes> get(String key, long position, int length) {
        ObjectStore.checkRange(position, length);
        Optional<ChunkedBytes> found = objects.get(key);
        if (found.isEmpty()) {
            // Validate the key only if no object was found: the key of a stored object is always valid.
            ObjectStore.checkKey(key);
        }
        return found.map(content -> content.read(position, length));
    }

    @Override
    public boolean isLocal() {
        return true;
    }

    @Override
    public List<StoredObject> list(String prefix, String after, int limit) {
        ObjectStore.checkLimit(limit);
        return objects.list(new ObjectLister(prefix, after, limit), ChunkedBytes::sizeBytes);
    }

    @Override
    public void delete(List<String> keys) {
        for (String key : keys) {
            objects.remove(ObjectStore.checkKey(key)).ifPresent(content -> memory.removeObject(content.sizeBytes()));
        }
    }

    private final class MemoryObjectWriter implements ObjectWriter {
        private final String key;
        private final List<Bytes> pieces = new ArrayList<>();

        /**
         * The most recently written bytes. Small writes collect here until they are large enough to be stored as one
         * chunk of the object.
         */
        private final List<Bytes> parts = new ArrayList<>();

        private int partBytes;
        private long countedBytes;
        private boolean committed;

        private MemoryObjectWriter(String key) {
            this.key = key;
        }

        @Override
        public void append(Bytes part) {
            checkNotCommitted();
            memory.addObject(part.size());
            countedBytes += part.size();
            parts.add(part);
            partBytes += part.size();
            if (partBytes >= PIECE_BYTES) {
                joinParts();
            }
        }

        private void joinParts() {
            pieces.addAll(ChunkedBytes.of(Bytes.concat(parts)).pieces());
            parts.clear();
            partBytes = 0;
        }

        @Override
        public boolean commitIfAbsent() {
            checkNotCommitted();
            committed = true;
            joinParts();
            boolean isNew = objects.putIfAbsent(key, new ChunkedBytes(List.copyOf(pieces)));
            if (isNew) {
                countedBytes = 0;
            }
            return isNew;
        }

        /** Releases the memory reserved for the appended bytes, unless they were stored as an object. */
        @Override
        public void close() {
            memory.removeObject(countedBytes);
            countedBytes = 0;
        }

        private void checkNotCommitted() {
            if (committed) {
                throw new IllegalStateException("object " + key + " is already committed");
            }
        }
    }
}
