package io.tidemark.simulation;

import io.tidemark.common.Bytes;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.store.ForwardingObjectStore;
import io.tidemark.store.ObjectRange;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.ObjectWriter;
import io.tidemark.store.StoredObject;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Object store whose calls go through an interceptor, which can make them fail. If an object is uploaded in parts, only
 * the start and the end of the upload go through the interceptor.
 */
public final class InterceptedObjectStore extends ForwardingObjectStore {
    private final ObjectStore objects;
    private final StoreInterceptor interceptor;

    public InterceptedObjectStore(ObjectStore objects, StoreInterceptor interceptor) {
        super(objects);
        this.objects = objects;
        this.interceptor = interceptor;
    }

    @Override
    public boolean putIfAbsent(String key, Bytes content) {
        return interceptor.intercept(new StoreCall(CallType.PUT_OBJECT, key), () -> objects.putIfAbsent(key, content));
    }

    @Override
    public ObjectWriter write(String key) {
        ObjectWriter writer =
                interceptor.intercept(new StoreCall(CallType.BEGIN_OBJECT, key), () -> objects.write(key));
        return new ObjectWriter() {
            @Override
            public void append(Bytes part) {
                writer.append(part);
            }

            @Override
            public boolean commitIfAbsent() {
                return interceptor.intercept(new StoreCall(CallType.PUT_OBJECT, key), writer::commitIfAbsent);
            }

            @Override
            public void close() {
                writer.close();
            }
        };
    }

    @Override
    public Optional<Bytes> get(String key, long position, int length) {
        return interceptor.intercept(new StoreCall(CallType.GET_OBJECT, key), () -> objects.get(key, position, length));
    }

    @Override
    public boolean readInto(String key, long position, ByteBuffer target) {
        // A late call must not write into the caller's buffer.
        Optional<Bytes> content = get(key, position, target.remaining());
        content.ifPresent(bytes -> target.put(bytes.asByteBuffer()));
        return content.isPresent();
    }

    @Override
    public List<Optional<Bytes>> getAll(List<ObjectRange> ranges) {
        return ranges.stream()
                .map(range -> get(range.key(), range.position(), range.length()))
                .toList();
    }

    @Override
    public boolean isLocal() {
        return interceptor.isLocal();
    }

    @Override
    public List<StoredObject> list(String prefix, String after, int limit) {
        return interceptor.intercept(
                new StoreCall(CallType.LIST_OBJECTS, prefix), () -> objects.list(prefix, after, limit));
    }

    @Override
    public void delete(List<String> keys) {
        interceptor.intercept(new StoreCall(CallType.DELETE_OBJECTS, String.join(" ", keys)), () -> {
            objects.delete(keys);
            return keys.size();
        });
    }
}
