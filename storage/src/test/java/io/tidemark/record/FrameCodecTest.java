package io.tidemark.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FrameCodecTest {
    private static final Bytes PLAIN = Bytes.utf8("tidemark tidemark tidemark tidemark");

    /** The output of {@code zstd -1}. Another version of the library may compress to other bytes, but must read these. */
    private static final Bytes GOLDEN =
            Bytes.wrap(HexFormat.of().parseHex("28b52ffd24237d000048746964656d61726b200100b4cb11815db54b"));

    private static Bytes decompress(Bytes frames, int plainBytes) {
        ByteBuffer target = ByteBuffer.allocate(plainBytes);
        FrameCodec.decompress(frames, target);
        return Bytes.copyOf(target.flip());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void severalFramesFillTheRestOfABuffer(boolean isDirect) {
        int size = 2 * PLAIN.size() + 3;
        ByteBuffer target = (isDirect ? ByteBuffer.allocateDirect(size) : ByteBuffer.allocate(size)).slice(1, size - 1);

        FrameCodec.decompress(Bytes.concat(List.of(GOLDEN, FrameCodec.compress(PLAIN))), target.position(2));

        assertThat(Bytes.copyOf(target.flip().position(2))).isEqualTo(Bytes.concat(List.of(PLAIN, PLAIN)));
    }

    @Test
    void changedLiteralIsFoundByTheChecksum() {
        Bytes frame = FrameCodec.compress(PLAIN);
        byte[] changed = frame.toByteArray();
        changed[frame.indexOf(Bytes.utf8("tidemark"))] ^= 1;

        assertThatThrownBy(() -> decompress(Bytes.wrap(changed), PLAIN.size()))
                .isInstanceOf(CorruptBatchException.class)
                .hasMessageContaining("checksum");
        assertThat(decompress(frame, PLAIN.size()))
                .as("the context is still usable")
                .isEqualTo(PLAIN);
    }

    @Test
    void frameThatIsCutAnywhereIsDamaged() {
        for (int length = 0; length < GOLDEN.size(); length++) {
            Bytes cut = GOLDEN.slice(0, length);

            assertThatThrownBy(() -> decompress(cut, PLAIN.size())).isInstanceOf(CorruptBatchException.class);
            assertThatThrownBy(() -> FrameCodec.storedBytesOfFirst(cut)).isInstanceOf(CorruptBatchException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 1})
    void contentOfAnotherSizeIsDamaged(int difference) {
        assertThatThrownBy(() -> decompress(GOLDEN, PLAIN.size() + difference))
                .isInstanceOf(CorruptBatchException.class);
    }

    @Test
    void sizeInAHeaderCountsOnlyUpToTheLimit() {
        assertThat(FrameCodec.plainBytesOfFirst(GOLDEN, PLAIN.size())).isEqualTo(PLAIN.size());
        assertThatThrownBy(() -> FrameCodec.plainBytesOfFirst(GOLDEN, PLAIN.size() - 1))
                .isInstanceOf(CorruptBatchException.class);
        assertThatThrownBy(() -> FrameCodec.plainBytesOfFirst(PLAIN, 1_000)).isInstanceOf(CorruptBatchException.class);
    }
}
