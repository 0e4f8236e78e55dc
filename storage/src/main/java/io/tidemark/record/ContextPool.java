package io.tidemark.record;

import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * Reuses contexts of a native library, which are slow to create. The garbage collector does not see their memory, so a
 * context that does not fit into the pool is closed at once. Thread-safe.
 */
final class ContextPool<T> {
    private final Queue<T> idle;
    private final Supplier<T> create;
    private final Consumer<T> close;

    ContextPool(int maxIdle, Supplier<T> create, Consumer<T> close) {
        this.idle = new ArrayBlockingQueue<>(maxIdle);
        this.create = create;
        this.close = close;
    }

    /** Runs the work with a context of its own. Never waits: if all contexts are in use, it creates another one. */
    int call(ToIntFunction<T> work) {
        T context = idle.poll();
        if (context == null) {
            context = create.get();
        }
        try {
            return work.applyAsInt(context);
        } finally {
            boolean isKept = idle.offer(context);
            if (!isKept) {
                close.accept(context);
            }
        }
    }
}
