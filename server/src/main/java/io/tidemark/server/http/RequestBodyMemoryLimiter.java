package io.tidemark.server.http;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Limits how many large request bodies are in memory. Further requests with large bodies wait in the order in which
 * they arrived. Thread-safe.
 */
final class RequestBodyMemoryLimiter {
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private int free;

    RequestBodyMemoryLimiter(int maxBodies) {
        this.free = maxBodies;
    }

    /**
     * Asks for a permit to read a large request body into memory. Does not block: the callback runs as soon as a permit
     * is free. The caller must call {@link #release} exactly once, when the body is no longer needed.
     */
    void acquire(Runnable whenFree) {
        synchronized (this) {
            if (free == 0) {
                waiting.add(whenFree);
                return;
            }
            free--;
        }
        whenFree.run();
    }

    void release() {
        Optional<Runnable> next;
        synchronized (this) {
            next = Optional.ofNullable(waiting.poll());
            if (next.isEmpty()) {
                free++;
            }
        }
        next.ifPresent(Runnable::run);
    }
}
