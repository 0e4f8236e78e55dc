package io.tidemark.server.kafka;

import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Thread pool that, unlike Java's fixed pool, starts a new thread only if all threads are busy. At the maximum number
 * of threads, tasks are queued.
 */
final class WorkerPool extends ThreadPoolExecutor {
    private static final int IDLE_SECONDS = 30;

    WorkerPool(int maxThreads, ThreadFactory threads) {
        super(1, maxThreads, IDLE_SECONDS, TimeUnit.SECONDS, new HandOverQueue(), threads, WorkerPool::enqueue);
    }

    /** Queues a task, because the pool cannot start another thread. */
    private static void enqueue(Runnable task, ThreadPoolExecutor pool) {
        pool.getQueue().add(task);
        if (!pool.isShutdown()) {
            return;
        }
        boolean wasStillQueued = pool.remove(task);
        if (wasStillQueued) {
            throw new RejectedExecutionException("the server is stopping");
        }
    }

    /**
     * Queue that makes the pool start a new thread when all threads are busy. ThreadPoolExecutor grows beyond its core
     * size only if its queue refuses a task. So {@code offer} refuses a task unless an idle thread takes it at once.
     */
    private static final class HandOverQueue extends LinkedTransferQueue<Runnable> {
        private static final long serialVersionUID = 1L;

        @Override
        public boolean offer(Runnable task) {
            return tryTransfer(task);
        }
    }
}
