package io.tidemark.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ItemSizeTest {
    private static final ItemKey KEY = new ItemKey("part", "s");
    private static final int KEY_BYTES = 4 + 4 + 1;

    @Test
    void itemSizeIncludesNamesAndValuesOfKeyAttributes() {
        assertThat(ItemSize.bytes(KEY, Item.EMPTY)).isEqualTo(KEY_BYTES);
    }

    @ParameterizedTest
    @CsvSource({
        "0, 1",
        "7, 2",
        "10, 2",
        "12, 2",
        "123, 3",
        "1234, 3",
        "1200, 2",
        "-7, 3",
        "9223372036854775807, 11",
        "-9223372036854775808, 12"
    })
    void sizeOfNumberDependsOnSignificantDigits(long number, int bytes) {
        assertThat(size(ItemValue.of(number))).isEqualTo(bytes);
    }

    @Test
    void sizeOfTextIsItsUtf8Length() {
        assertThat(size(ItemValue.of(""))).isZero();
        assertThat(size(ItemValue.of("aé€😀"))).isEqualTo(1 + 2 + 3 + 4);
        assertThat(size(ItemValue.of(Bytes.wrap(new byte[17])))).isEqualTo(17);
    }

    @Test
    void sizeOfListOrMapIncludesOverhead() {
        assertThat(size(ItemValue.Sequence.EMPTY)).isEqualTo(3);
        assertThat(size(ItemValue.Dictionary.EMPTY)).isEqualTo(3);
        assertThat(size(new ItemValue.Sequence(List.of(ItemValue.of("ab"), ItemValue.of("c")))))
                .isEqualTo(3 + 2 + 2 + 1);
        assertThat(size(new ItemValue.Dictionary(Map.of("name", ItemValue.of("ab")))))
                .isEqualTo(3 + 1 + 4 + 2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "plain", "é", "€", "\uFFFD", "😀", "a😀b€cé"})
    void computedUtf8LengthEqualsLengthOfEncodedText(String text) {
        assertThat(ItemSize.utf8Bytes(text)).isEqualTo(Bytes.utf8(text).size());
    }

    @Test
    void itemOfMoreThan400KbIsRejected() {
        int capacity = ItemSize.MAX_ITEM_BYTES - KEY_BYTES - 1;
        assertThatCode(() -> ItemSize.check(KEY, blob(capacity - 1))).doesNotThrowAnyException();
        assertThatCode(() -> ItemSize.check(KEY, blob(capacity))).doesNotThrowAnyException();
        assertThatThrownBy(() -> ItemSize.check(KEY, blob(capacity + 1)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("409601")
                .hasMessageContaining("409600");
    }

    private static Item blob(int bytes) {
        return new Item(Map.of("b", ItemValue.of(Bytes.wrap(new byte[bytes]))));
    }

    private static long size(ItemValue value) {
        return ItemSize.bytes(KEY, new Item(Map.of("four", value))) - KEY_BYTES - 4;
    }
}
