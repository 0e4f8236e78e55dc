package io.tidemark.concurrent;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Limits what threads unpack for a moment, such as a large batch or a decompressed record. A thread takes the bytes
 * before it builds anything, and waits until they are free. Thread-safe.
 *
 * <p>The thread that asked first gets any amount, beside the limit. So work that is larger than the limit runs alone,
 * and threads that each hold a part never wait for each other for ever. A thread must not wait for a client, or for
 * another user of this class, while it holds bytes.
 */
public final class WorkMemory {
    /** The memory of this process. It is static, because all instances of the log share one heap. */
    public static final WorkMemory PROCESS = new WorkMemory(HeapShare.WORK.bytes());

    /** Smaller work is not counted, and never waits. The number of threads limits it. */
    static final int SMALL_BYTES = 256 << 10;

    private final MemoryBudget budget;
    private final Lock lock = new ReentrantLock();
    private final Condition released = lock.newCondition();

    /** What each thread holds, in the order in which they first asked. */
    private final Map<Thread, Long> held = new LinkedHashMap<>();

    WorkMemory(long limitBytes) {
        this.budget = new MemoryBudget("work", limitBytes);
    }

    public MemoryBudget budget() {
        return budget;
    }

    /** Runs work that needs this many bytes. Its result must be much smaller, or be counted elsewhere. */
    public <T> T call(long bytes, Supplier<T> work) {
        try (Share share = newShare()) {
            share.growTo(bytes);
            return work.get();
        }
    }

    /** Returns how much is left for work that can also be left out. A quarter of the limit stays for the other work. */
    public long spareBytes() {
        return Math.max(0, budget.freeBytes() - budget.limitBytes() / 4);
    }

    /** Takes {@linkplain #spareBytes spare bytes} without waiting. They belong to no thread, so their holder may wait. */
    public boolean tryTakeSpare(long bytes) {
        lock.lock();
        try {
            return bytes <= spareBytes() && budget.tryReserve(bytes);
        } finally {
            lock.unlock();
        }
    }

    public void releaseSpare(long bytes) {
        lock.lock();
        try {
            budget.release(bytes);
            released.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Returns a share of zero bytes for the calling thread. */
    public Share newShare() {
        return new Share();
    }

    /** The bytes of one piece of work. Used only by the thread that has created it. */
    public final class Share implements AutoCloseable {
        private final Thread thread = Thread.currentThread();
        private long heldBytes;

        private Share() {}

        /** Waits until this share has at least this many bytes. */
        public void growTo(long bytes) {
            if (bytes > Math.max(heldBytes, SMALL_BYTES)) {
                take(thread, bytes - heldBytes);
                heldBytes = bytes;
            }
        }

        @Override
        public void close() {
            if (heldBytes > 0) {
                release(thread, heldBytes);
                heldBytes = 0;
            }
        }
    }

    private void take(Thread thread, long bytes) {
        lock.lock();
        try {
            held.putIfAbsent(thread, 0L);
            while (!mayTake(thread, bytes)) {
                released.awaitUninterruptibly();
            }
            held.merge(thread, bytes, Long::sum);
            budget.add(bytes);
        } finally {
            lock.unlock();
        }
    }

    private boolean mayTake(Thread thread, long bytes) {
        Map.Entry<Thread, Long> first = held.entrySet().iterator().next();
        return first.getKey().equals(thread) || budget.usedBytes() - first.getValue() + bytes <= budget.limitBytes();
    }

    private void release(Thread thread, long bytes) {
        lock.lock();
        try {
            held.merge(thread, -bytes, Long::sum);
            held.remove(thread, 0L);
            budget.release(bytes);
            released.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
