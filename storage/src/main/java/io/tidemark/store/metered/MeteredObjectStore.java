package io.tidemark.store.metered;

import io.tidemark.common.Bytes;
import io.tidemark.store.ForwardingObjectStore;
import io.tidemark.store.ObjectRange;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.ObjectWriter;
import io.tidemark.store.StoredObject;
import io.tidemark.store.metered.StoreUsageCounter.Count;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** Counts the requests to another object store, and the bytes that they read and write. Thread-safe. */
public final class MeteredObjectStore extends ForwardingObjectStore {
    /** The adapter for S3 uploads a larger object in parts of this size. */
    private static final int PART_BYTES = 8 << 20;

    private final StoreUsageCounter meter;
    private final boolean isLocal;

    /** Creates a store that Tidemark uses like a bucket, even if the objects are on this machine. */
    public MeteredObjectStore(ObjectStore objects, StoreUsageCounter meter) {
        this(objects, meter, false);
    }

    private MeteredObjectStore(ObjectStore objects, StoreUsageCounter meter, boolean isLocal) {
        super(objects);
        this.meter = meter;
        this.isLocal = isLocal;
    }

    /** Returns a store that Tidemark uses exactly as it would use {@code objects}. */
    public static MeteredObjectStore keepingLocality(ObjectStore objects, StoreUsageCounter meter) {
        return new MeteredObjectStore(objects, meter, objects.isLocal());
    }

    @Override
    public boolean isLocal() {
        return isLocal;
    }

    @Override
    public boolean putIfAbsent(String key, Bytes content) {
        meter.add(Count.OBJECT_PUTS, 1);
        meter.add(Count.OBJECT_BYTES_WRITTEN, content.size());
        return super.putIfAbsent(key, content);
    }

    @Override
    public ObjectWriter write(String key) {
        meter.add(Count.OBJECT_PUTS, 1);
        return new MeteredObjectWriter(super.write(key));
    }

    @Override
    public Optional<Bytes> get(String key, long position, int length) {
        meter.add(Count.OBJECT_GETS, 1);
        Optional<Bytes> range = super.get(key, position, length);
        range.ifPresent(bytes -> meter.add(Count.OBJECT_BYTES_READ, bytes.size()));
        return range;
    }

    @Override
    public List<Optional<Bytes>> getAll(List<ObjectRange> ranges) {
        return ranges.stream()
                .map(range -> get(range.key(), range.position(), range.length()))
                .toList();
    }

    @Override
    public boolean readInto(String key, long position, ByteBuffer target) {
        meter.add(Count.OBJECT_GETS, 1);
        int before = target.position();
        boolean exists = super.readInto(key, position, target);
        meter.add(Count.OBJECT_BYTES_READ, target.position() - before);
        return exists;
    }

    @Override
    public List<StoredObject> list(String prefix, String after, int limit) {
        meter.add(Count.OBJECT_LISTS, 1);
        return super.list(prefix, after, limit);
    }

    @Override
    public void delete(List<String> keys) {
        meter.add(Count.OBJECT_DELETES, keys.size());
        super.delete(keys);
    }

    private final class MeteredObjectWriter implements ObjectWriter {
        private final ObjectWriter writer;
        private long sizeBytes;

        private MeteredObjectWriter(ObjectWriter writer) {
            this.writer = writer;
        }

        @Override
        public void append(Bytes part) {
            meter.add(Count.OBJECT_BYTES_WRITTEN, part.size());
            long before = puts();
            sizeBytes += part.size();
            meter.add(Count.OBJECT_PUTS, puts() - before);
            writer.append(part);
        }

        /** S3 charges a put for each part, and for the start and the end of an upload in parts. */
        private long puts() {
            return sizeBytes <= PART_BYTES ? 1 : 2 + Math.ceilDiv(sizeBytes, PART_BYTES);
        }

        @Override
        public boolean commitIfAbsent() {
            return writer.commitIfAbsent();
        }

        @Override
        public void close() {
            writer.close();
        }
    }
}
