package io.tidemark.record;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.xerial.snappy.Snappy;

class SnappySizeValidatorTest {
    private static final Bytes HEADER =
            Bytes.wrap(new byte[] {(byte) 0x82, 'S', 'N', 'A', 'P', 'P', 'Y', 0, 0, 0, 0, 1, 0, 0, 0, 1});

    @Test
    void snappyBlockAboveTheSizeLimitIsRejected() throws IOException {
        Bytes block = Bytes.wrap(Snappy.compress(new byte[1000]));

        assertThatCode(check(block, 1001)).doesNotThrowAnyException();
        assertThatCode(check(block, 1000)).doesNotThrowAnyException();
        assertThatThrownBy(check(block, 999)).isInstanceOf(LimitedInputStream.LimitException.class);
    }

    @Test
    void snappyStreamIsRejectedIfItsTotalSizeIsAboveTheLimit() throws IOException {
        Bytes block = Bytes.wrap(Snappy.compress(new byte[1000]));
        Bytes stream = Bytes.concat(List.of(HEADER, chunk(block.size(), block), chunk(block.size(), block)));

        assertThatCode(check(stream, 2000)).doesNotThrowAnyException();
        assertThatThrownBy(check(stream, 1999)).isInstanceOf(LimitedInputStream.LimitException.class);
    }

    @Test
    void snappyBlockWithImpossibleCompressionRatioIsRejected() {
        assertThatThrownBy(check(blockWithClaimedSize(Integer.MAX_VALUE, 1000), Integer.MAX_VALUE))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatCode(check(blockWithClaimedSize(32 * 1000, 1000), Integer.MAX_VALUE))
                .doesNotThrowAnyException();
        assertThatThrownBy(check(blockWithClaimedSize(32 * 1000 + 1, 1000), Integer.MAX_VALUE))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void snappyBlockWithNegativeSizeIsRejected() {
        assertThatThrownBy(check(blockWithClaimedSize(-1, 1000), Integer.MAX_VALUE))
                .isInstanceOf(LimitedInputStream.LimitException.class);
    }

    @Test
    void snappyChunkWithWrongLengthIsRejected() {
        for (int size : List.of(5, Integer.MAX_VALUE, -1, Integer.MIN_VALUE)) {
            Bytes stream = Bytes.concat(List.of(HEADER, chunk(size, Bytes.wrap(new byte[4]))));

            assertThatThrownBy(check(stream, 1000)).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void repeatedSnappyStreamHeadersAreRejected() {
        Bytes headers = Bytes.concat(Collections.nCopies(50_000, HEADER));

        assertThatThrownBy(check(headers, 1000)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void snappyDataThatEndsInsideALengthFieldIsRejected() {
        assertThatThrownBy(check(Bytes.EMPTY, 1000)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(check(Bytes.wrap(new byte[] {(byte) 0xff}), 1000))
                .isInstanceOf(IllegalArgumentException.class);
    }

    private static ThrowingCallable check(Bytes payload, int limitBytes) {
        return () -> SnappySizeValidator.check(payload, limitBytes);
    }

    private static Bytes blockWithClaimedSize(int claimedSize, int sizeBytes) {
        ByteBuffer block = ByteBuffer.allocate(sizeBytes);
        ByteUtils.writeUnsignedVarint(claimedSize, block);
        return Bytes.copyOf(block.rewind());
    }

    private static Bytes chunk(int size, Bytes block) {
        return Bytes.concat(List.of(Bytes.copyOf(ByteBuffer.allocate(4).putInt(0, size)), block));
    }
}
