package io.tidemark.store.aws;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemValue;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

class DynamoItemConverterTest {
    private static final ItemKey KEY = new ItemKey("p", "s");

    static List<List<Object>> values() {
        ItemValue nested = new ItemValue.Sequence(List.of(ItemValue.of(1), ItemValue.Dictionary.EMPTY));
        return List.of(
                List.of(ItemValue.of(Long.MIN_VALUE), AttributeValue.fromN("-9223372036854775808")),
                List.of(ItemValue.of(Long.MAX_VALUE), AttributeValue.fromN("9223372036854775807")),
                List.of(ItemValue.of(""), AttributeValue.fromS("")),
                List.of(ItemValue.of("é😀"), AttributeValue.fromS("é😀")),
                List.of(ItemValue.of(Bytes.EMPTY), AttributeValue.fromB(SdkBytes.fromUtf8String(""))),
                List.of(ItemValue.of(Bytes.utf8("ab")), AttributeValue.fromB(SdkBytes.fromUtf8String("ab"))),
                List.of(ItemValue.Sequence.EMPTY, AttributeValue.fromL(List.of())),
                List.of(ItemValue.Dictionary.EMPTY, AttributeValue.fromM(Map.of())),
                List.of(
                        new ItemValue.Dictionary(Map.of("k", nested)),
                        AttributeValue.fromM(Map.of(
                                "k",
                                AttributeValue.fromL(
                                        List.of(AttributeValue.fromN("1"), AttributeValue.fromM(Map.of())))))));
    }

    @ParameterizedTest
    @MethodSource("values")
    void valueIsConvertedToDynamoDbAttributeAndBack(List<Object> pair) {
        Item item = new Item(Map.of("a", (ItemValue) pair.get(0)));
        Map<String, AttributeValue> attributes = DynamoItemConverter.of(KEY, item);
        assertThat(attributes)
                .isEqualTo(
                        Map.of("pk", AttributeValue.fromS("p"), "sk", AttributeValue.fromS("s"), "a", (AttributeValue)
                                pair.get(1)));
        assertThat(DynamoItemConverter.item(attributes)).isEqualTo(item);
        assertThat(DynamoItemConverter.key(attributes)).isEqualTo(KEY);
    }

    @ParameterizedTest
    @ValueSource(strings = {"pk", "sk"})
    void itemWithAttributeNamedPkOrSkIsRejected(String name) {
        assertThatThrownBy(() -> DynamoItemConverter.of(KEY, new Item(Map.of(name, ItemValue.of(1)))))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void attributeOfUnsupportedTypeIsRejected() {
        assertThatThrownBy(() -> DynamoItemConverter.item(Map.of("a", AttributeValue.fromBool(true))))
                .isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> DynamoItemConverter.item(Map.of("a", AttributeValue.fromN("1.5"))))
                .isInstanceOf(NumberFormatException.class);
        assertThatThrownBy(() -> DynamoItemConverter.key(Map.of("pk", AttributeValue.fromS("p"))))
                .isInstanceOf(IllegalStateException.class);
    }
}
