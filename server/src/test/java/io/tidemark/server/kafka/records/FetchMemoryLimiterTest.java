package io.tidemark.server.kafka.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.concurrent.MemoryBudget;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FetchMemoryLimiterTest {
    private static final int ANSWER_BYTES = 8 << 20;

    private final FetchMemoryLimiter memory = new FetchMemoryLimiter(new MemoryBudget("records", 2L * ANSWER_BYTES));

    @Test
    void smallBufferIsReusedOnlyAfterItsRelease() {
        FetchMemoryLimiter.Reservation first = memory.reserve(100);
        ByteBuffer unsent = first.allocate(100).putInt(0, 1);
        FetchMemoryLimiter.Reservation second = memory.reserve(200);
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
        FetchMemoryLimiter.Reservation reserved = memory.reserve(100);

        assertThat(reserved.allocateForRead(150).isDirect()).isTrue();
        assertThat(reserved.allocateForRead(1).isDirect()).isFalse();
        reserved.release();
    }

    @Test
    void bufferLargerThanItsReservationCountsFullyTowardTheLimitUntilReleased() {
        FetchMemoryLimiter.Reservation reserved = memory.reserve(1);
        var _ = reserved.allocateForRead(2 * ANSWER_BYTES);
        reserved.fitToBuffers();

        FetchMemoryLimiter.Reservation next = memory.reserve(1);
        assertThat(next.allocateForRead(ANSWER_BYTES).capacity()).isZero();
        assertThat(next.lacksCapacity()).isTrue();
        reserved.release();
        assertThat(next.allocateForRead(ANSWER_BYTES).capacity()).isEqualTo(ANSWER_BYTES);
        next.release();
    }

    @Test
    void reservationsShrinkAsTheMemoryFillsAndASmallOneAlwaysFits() {
        List<Long> sizes = Stream.generate(() -> memory.reserve(ANSWER_BYTES).sizeBytes())
                .limit(100)
                .toList();

        assertThat(sizes).startsWith(4L << 20, 3L << 20).endsWith((long) FetchMemoryLimiter.SMALL_BYTES);
        FetchMemoryLimiter.Reservation small = memory.reserve(ANSWER_BYTES);
        assertThat(small.allocateForRead(100).capacity()).isEqualTo(100);
        small.release();
    }

    @Test
    void largeBufferKeepsItsContentWhileOthersAreAllocatedAndReleased() {
        FetchMemoryLimiter.Reservation unsent = memory.reserve(ANSWER_BYTES);
        ByteBuffer records = unsent.allocate(ANSWER_BYTES / 4).putInt(0, -1);

        // If released buffers leaked, this loop would need 80 GB.
        for (int i = 0; i < 10_000; i++) {
            FetchMemoryLimiter.Reservation sent = memory.reserve(ANSWER_BYTES);
            sent.allocate(ANSWER_BYTES).putInt(0, i);
            sent.release();
        }

        assertThat(records.getInt(0)).isEqualTo(-1);
        unsent.release();
    }
}
