package io.tidemark.store.retry;

import io.tidemark.common.Bytes;
import io.tidemark.store.ForwardingObjectStore;
import io.tidemark.store.ObjectRange;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoredObject;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Object store that repeats a throttled read, as {@link RetryingItemStore} does. Writes pass as they are, because only
 * appends and maintenance write objects. Thread-safe.
 */
public final class RetryingObjectReads extends ForwardingObjectStore {
    private final RuntimeEnvironment environment;

    public RetryingObjectReads(ObjectStore objects, RuntimeEnvironment environment) {
        super(objects);
        this.environment = environment;
    }

    @Override
    public Optional<Bytes> get(String key, long position, int length) {
        return ThrottlingRetry.briefly(environment, () -> super.get(key, position, length));
    }

    @Override
    public boolean readInto(String key, long position, ByteBuffer target) {
        int start = target.position();
        return ThrottlingRetry.briefly(environment, () -> super.readInto(key, position, target.position(start)));
    }

    @Override
    public List<Optional<Bytes>> getAll(List<ObjectRange> ranges) {
        return ThrottlingRetry.briefly(environment, () -> super.getAll(ranges));
    }

    @Override
    public List<StoredObject> list(String prefix, String after, int limit) {
        return ThrottlingRetry.briefly(environment, () -> super.list(prefix, after, limit));
    }
}
