package io.tidemark.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.concurrent.WorkMemory;
import io.tidemark.store.ConditionWaiter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Isolated, because it fills the work memory of the process. */
@Isolated
final class FrameCodecMemoryTest {
    @Test
    void largeFrameWaitsForWorkMemory() throws InterruptedException {
        WorkMemory memory = WorkMemory.PROCESS;
        Thread merge = new Thread(() -> FrameCodec.compress(Bytes.wrap(new byte[1 << 20])));
        long limitBytes = memory.budget().limitBytes();

        // The first thread that holds memory gets it beyond the limit, so it does not fill the budget.
        try (WorkMemory.Share first = memory.newShare()) {
            first.growTo(1 << 20);
            memory.budget().add(limitBytes);
            try {
                merge.start();
                ConditionWaiter.holds(
                        "the thread waits or ends", () -> merge.getState() == Thread.State.WAITING || !merge.isAlive());

                assertThat(merge.getState()).isEqualTo(Thread.State.WAITING);
            } finally {
                memory.budget().release(limitBytes);
            }
        }
        merge.join();
        assertThat(memory.budget().usedBytes()).isZero();
    }
}
