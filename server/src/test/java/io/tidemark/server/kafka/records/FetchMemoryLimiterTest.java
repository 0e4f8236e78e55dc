package io.tidemark.server.kafka.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.concurrent.MemoryBudget;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

final class FetchMemoryLimiterTest {
    private static final int ANSWER_BYTES = 8 << 20;

    private final FetchMemoryLimiter memory = new FetchMemoryLimiter(new MemoryBudget("records", 2L * ANSWER_BYTES));

    @Test
    void smallBufferIsReusedOnlyAfterItsRelease() {
        FetchMemoryLimiter.Reservation first = memory.reserve(100).orElseThrow();
        ByteBuffer unsent = first.allocate(100).putInt(0, 1);
        FetchMemoryLimiter.Reservation second = memory.reserve(200).orElseThrow();
        second.allocate(100).putInt(0, 2);
        assertThat(unsent.getInt(0)).isEqualTo(1);

        first.release();
        ByteBuffer reused = second.allocate(50).putInt(0, 3);
        // The buffer 'reused' belonged to 'first', and now belongs to 'second'. Releasing 'first' again must not free
        // it. Otherwise the next allocation would get the same buffer and overwrite its value.
        first.release();
        second.allocate(50).putInt(0, 4);
        assertThat(reused.getInt(0)).isEqualTo(3);
        second.release();
    }

    @Test
    void allocateForReadReturnsAHeapBufferOnceTheReservationIsUsedUp() {
        FetchMemoryLimiter.Reservation reserved = memory.reserve(100).orElseThrow();

        assertThat(reserved.allocateForRead(150).isDirect()).isTrue();
        assertThat(reserved.allocateForRead(1).isDirect()).isFalse();
        reserved.release();
    }

    @Test
    void bufferLargerThanItsReservationCountsFullyTowardTheLimitUntilReleased() {
        FetchMemoryLimiter small = new FetchMemoryLimiter(new MemoryBudget("records", 100));
        FetchMemoryLimiter.Reservation reserved = small.reserve(1).orElseThrow();
        ByteBuffer unused = reserved.allocateForRead(100);
        reserved.fitToBuffers();
        assertThat(small.reserve(1)).isEmpty();

        reserved.release();
        assertThat(small.reserve(1)).isPresent();
    }

    @Test
    void largeBufferKeepsItsContentWhileOthersAreAllocatedAndReleased() {
        FetchMemoryLimiter.Reservation unsent = memory.reserve(ANSWER_BYTES).orElseThrow();
        ByteBuffer records = unsent.allocate(ANSWER_BYTES / 4).putInt(0, -1);

        // If released buffers leaked, this loop would need 80 GB.
        for (int i = 0; i < 10_000; i++) {
            FetchMemoryLimiter.Reservation sent = memory.reserve(ANSWER_BYTES).orElseThrow();
            sent.allocate(ANSWER_BYTES).putInt(0, i);
            sent.release();
        }

        assertThat(records.getInt(0)).isEqualTo(-1);
        unsent.release();
    }
}
