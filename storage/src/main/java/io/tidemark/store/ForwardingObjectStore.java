package io.tidemark.store;

import io.tidemark.common.Bytes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Object store that passes each call on to another object store. A subclass overrides only the methods whose behavior it
 * changes. One that changes reads must override all three: {@link #get}, {@link #readInto} and {@link #getAll}.
 */
public class ForwardingObjectStore implements ObjectStore {
    private final ObjectStore objects;

    protected ForwardingObjectStore(ObjectStore objects) {
        this.objects = objects;
    }

    @Override
    public boolean putIfAbsent(String key, Bytes content) {
        return objects.putIfAbsent(key, content);
    }

    @Override
    public ObjectWriter write(String key) {
        return objects.write(key);
    }

    @Override
    public Optional<Bytes> get(String key, long position, int length) {
        return objects.get(key, position, length);
    }

    @Override
    public boolean readInto(String key, long position, ByteBuffer target) {
        return objects.readInto(key, position, target);
    }

    @Override
    public List<Optional<Bytes>> getAll(List<ObjectRange> ranges) {
        return objects.getAll(ranges);
    }

    @Override
    public Optional<String> bucketName() {
        return objects.bucketName();
    }

    @Override
    public boolean isLocal() {
        return objects.isLocal();
    }

    @Override
    public void checkFreeSpace() {
        objects.checkFreeSpace();
    }

    @Override
    public Optional<String> describeLoss(String key) {
        return objects.describeLoss(key);
    }

    @Override
    public List<StoredObject> list(String prefix, String after, int limit) {
        return objects.list(prefix, after, limit);
    }

    @Override
    public void delete(List<String> keys) {
        objects.delete(keys);
    }
}
