package io.tidemark.store;

import io.tidemark.record.Bytes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Object store that repeats a throttled read, as {@link RetryingItemStore} does. Writes pass as they are, because only
 * appends and maintenance write objects. Thread-safe.
 */
public final class RetryingObjectReads implements ObjectStore {
    private final ObjectStore objects;
    private final RuntimeEnvironment environment;

    public RetryingObjectReads(ObjectStore objects, RuntimeEnvironment environment) {
        this.objects = objects;
        this.environment = environment;
    }

    @Override
    public Optional<Bytes> get(String key, long position, int length) {
        return ThrottlingRetry.briefly(environment, () -> objects.get(key, position, length));
    }

    @Override
    public boolean readInto(String key, long position, ByteBuffer target) {
        int start = target.position();
        return ThrottlingRetry.briefly(environment, () -> objects.readInto(key, position, target.position(start)));
    }

    @Override
    public List<Optional<Bytes>> getAll(List<ObjectRange> ranges) {
        return ThrottlingRetry.briefly(environment, () -> objects.getAll(ranges));
    }

    @Override
    public List<StoredObject> list(String prefix, String after, int limit) {
        return ThrottlingRetry.briefly(environment, () -> objects.list(prefix, after, limit));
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
    public void delete(List<String> keys) {
        objects.delete(keys);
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
}
