package io.tidemark.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Exhaustive;
import java.nio.ByteBuffer;
import java.nio.ReadOnlyBufferException;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BytesTest {
    private static final Bytes HELLO = Bytes.utf8("hello");

    @Test
    void wrappingSharesTheArrayButCopyingDoesNot() {
        byte[] array = {1, 2, 3};
        Bytes copy = Bytes.copyOf(array);
        Bytes wrapped = Bytes.wrap(array);

        array[0] = 9;

        assertThat(copy.at(0)).isEqualTo((byte) 1);
        assertThat(wrapped.at(0)).isEqualTo((byte) 9);
    }

    @Test
    @Exhaustive
    void everyShortTextIsFoundWhereAStringFindsIt() {
        List<String> parts = IntStream.range(1, 1 << 8)
                .mapToObj(i -> Integer.toString(i, 2).substring(1))
                .toList();
        for (int i = 1; i < 1 << 12; i++) {
            String data = Integer.toString(i, 2).substring(1);
            parts.forEach(part -> assertFoundAsInAString(data, part));
        }
    }

    @Test
    void nearlyPeriodicTextIsFoundWhereAStringFindsIt() {
        Random random = new Random(1);
        for (int i = 0; i < 50_000; i++) {
            StringBuilder data =
                    new StringBuilder(Integer.toString(random.nextInt(2_000), 3).repeat(12));
            int from = random.nextInt(data.length());
            StringBuilder part =
                    new StringBuilder(data.substring(from, from + 1 + random.nextInt(data.length() - from)));
            for (StringBuilder text : List.of(data, part)) {
                text.setCharAt(random.nextInt(text.length()), (char) ('0' + random.nextInt(3)));
            }
            assertFoundAsInAString(data.toString(), part.toString());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "ab", "é", "a text of more than sixteen bytes"})
    void textIsFoundAtEachPlaceButNotBeyondTheSlice(String text) {
        Bytes part = Bytes.utf8(text);
        for (int before = 0; before < 50; before++) {
            for (int after = 0; after < 50; after++) {
                Bytes data = Bytes.utf8("-".repeat(before) + text + "-".repeat(after));

                assertThat(data.indexOf(part)).isEqualTo(before);
                assertThat(data.slice(0, before + part.size() - 1).indexOf(part))
                        .isEqualTo(-1);
            }
        }
    }

    private static void assertFoundAsInAString(String data, String part) {
        if (Bytes.utf8("x" + data).slice(1, data.length()).indexOf(Bytes.utf8(part)) != data.indexOf(part)) {
            throw new AssertionError(part + " in " + data);
        }
    }

    /** A search that compares the whole text at each place needs 10^13 steps here. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1_000_000, 2_000_000})
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void textThatNearlyMatchesEverywhereIsSearchedInLinearTime(int before) {
        Bytes part = Bytes.utf8("a".repeat(before) + "b" + "a".repeat(2_000_000 - before));

        assertThat(Bytes.utf8("a".repeat(12_000_000)).contains(part)).isFalse();
    }

    @Test
    void copyingABufferKeepsItsPosition() {
        ByteBuffer buffer = ByteBuffer.wrap(new byte[] {1, 2, 3, 4}, 1, 2);

        assertThat(Bytes.copyOf(buffer)).isEqualTo(Bytes.wrap(new byte[] {2, 3}));
        assertThat(buffer.position()).isEqualTo(1);
    }

    @Test
    void bytesCannotBeChangedThroughReturnedArrayOrBuffer() {
        Bytes bytes = Bytes.copyOf(new byte[] {1, 2});

        bytes.toByteArray()[0] = 9;

        assertThat(bytes).isEqualTo(Bytes.wrap(new byte[] {1, 2}));
        assertThatThrownBy(() -> bytes.asByteBuffer().put(0, (byte) 9)).isInstanceOf(ReadOnlyBufferException.class);
    }

    @Test
    void indexesAreRelativeToTheStartOfTheSlice() {
        Bytes slice = HELLO.slice(1, 3);

        assertThat(slice.utf8()).isEqualTo("ell");
        assertThat(slice.size()).isEqualTo(3);
        assertThat(slice.at(2)).isEqualTo((byte) 'l');
        assertThat(slice.slice(1, 2)).isEqualTo(Bytes.utf8("ll"));
        assertThat(slice.asByteBuffer()).isEqualTo(ByteBuffer.wrap(new byte[] {'e', 'l', 'l'}));
        assertThat(slice.toByteArray()).containsExactly('e', 'l', 'l');
    }

    @Test
    void readOutsideOfAByteSliceFails() {
        Bytes slice = HELLO.slice(1, 3);

        assertThatThrownBy(() -> slice.at(3)).isInstanceOf(IndexOutOfBoundsException.class);
        assertThatThrownBy(() -> slice.at(-1)).isInstanceOf(IndexOutOfBoundsException.class);
        assertThatThrownBy(() -> slice.slice(1, 3)).isInstanceOf(IndexOutOfBoundsException.class);
        assertThat(slice.slice(3, 0).isEmpty()).isTrue();
    }

    @Test
    void bytesWithTheSameContentAreEqual() {
        Bytes slice = Bytes.utf8("say hello").slice(4, 5);

        assertThat(slice).isEqualTo(HELLO).hasSameHashCodeAs(HELLO).isEqualByComparingTo(HELLO);
        assertThat(slice).isNotEqualTo(Bytes.utf8("hellp"));
    }

    @Test
    void bytesSortInUnsignedLexicographicOrder() {
        assertThat(Bytes.wrap(new byte[] {(byte) 0x80})).isGreaterThan(Bytes.wrap(new byte[] {0x7f}));
        assertThat(Bytes.utf8("hell")).isLessThan(HELLO);
        assertThat(Bytes.EMPTY).isLessThan(Bytes.utf8("a"));
    }

    @Test
    void joinedBytesKeepTheirOrder() {
        assertThat(Bytes.concat(List.of(HELLO.slice(4, 1), Bytes.EMPTY, HELLO.slice(0, 2))))
                .isEqualTo(Bytes.utf8("ohe"));
        assertThat(Bytes.concat(List.of())).isEqualTo(Bytes.EMPTY);
    }

    @Test
    void toStringTruncatesLongContent() {
        assertThat(Bytes.wrap(new byte[20])).hasToString("Bytes[20: " + "00".repeat(20) + "]");
        assertThat(Bytes.wrap(new byte[21])).hasToString("Bytes[21: " + "00".repeat(20) + "…]");
    }
}
