package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.store.ConditionWaiter;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

final class WorkerPoolTest {
    private final WorkerPool pool = new WorkerPool(3, Thread::new);

    @Test
    void tasksAreQueuedOnlyWhenThePoolCannotGrow() {
        CountDownLatch mayEnd = new CountDownLatch(1);
        for (int i = 0; i < 5; i++) {
            pool.execute(() -> ConditionWaiter.open(mayEnd));
        }

        assertThat(pool.getPoolSize()).isEqualTo(3);
        assertThat(pool.getQueue()).hasSize(2);

        mayEnd.countDown();
        ConditionWaiter.holds("all tasks have run", () -> pool.getCompletedTaskCount() == 5);
        pool.shutdown();
    }

    @Test
    void taskAfterShutdownIsRejected() {
        pool.shutdown();

        assertThatThrownBy(() -> pool.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
    }
}
