package io.tidemark.benchmarks;

import io.tidemark.common.Bytes;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.ObjectWriter;
import io.tidemark.store.StoredObject;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.embedded.EmbeddedStore;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;

/** Stores with the latencies that we assume for AWS, and the product's limit of parallel calls. Thread-safe. */
final class DelayedStores implements ObjectStore {
    private static final long TABLE_NANOS = 6_000_000;
    private static final long FIRST_BYTE_NANOS = 30_000_000;
    private static final long BYTES_PER_SECOND = 80_000_000;

    private final Semaphore calls = new Semaphore(AwsSettings.AwsCallLimits.DEFAULT.calls(), true);
    private final EmbeddedStore store;

    DelayedStores(EmbeddedStore store) {
        this.store = store;
    }

    ItemStore items() {
        InvocationHandler delayed = (_, method, arguments) -> {
            if (method.getDeclaringClass() == ItemStore.class
                    && !Set.of("now", "tableName", "isDirectory").contains(method.getName())) {
                delay(TABLE_NANOS);
            }
            try {
                return method.invoke(store.items(), arguments);
            } catch (InvocationTargetException e) {
                throw e.getTargetException();
            }
        };
        return (ItemStore)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {ItemStore.class}, delayed);
    }

    @Override
    public boolean putIfAbsent(String key, Bytes content) {
        transfer(content.size());
        return store.objects().putIfAbsent(key, content);
    }

    @Override
    public Optional<Bytes> get(String key, long position, int length) {
        Optional<Bytes> content = store.objects().get(key, position, length);
        transfer(content.map(Bytes::size).orElse(0));
        return content;
    }

    /** Has no delay, because only maintenance writes in parts. */
    @Override
    public ObjectWriter write(String key) {
        return store.objects().write(key);
    }

    @Override
    public List<StoredObject> list(String prefix, String after, int limit) {
        transfer(0);
        return store.objects().list(prefix, after, limit);
    }

    @Override
    public void delete(List<String> keys) {
        transfer(0);
        store.objects().delete(keys);
    }

    private void transfer(long bytes) {
        delay(FIRST_BYTE_NANOS + bytes * 1_000_000_000 / BYTES_PER_SECOND);
    }

    private void delay(long nanos) {
        calls.acquireUninterruptibly();
        long end = System.nanoTime() + nanos;
        for (long left = nanos; left > 0; left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
        calls.release();
    }
}
