package io.tidemark.store.aws;

import io.tidemark.common.Bytes;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemValue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** Converts items to the attribute values that DynamoDB stores, and back. */
final class DynamoItemConverter {
    static final String PARTITION = "pk";
    static final String SORT = "sk";

    private DynamoItemConverter() {}

    static Map<String, AttributeValue> of(ItemKey key) {
        return Map.of(PARTITION, of(key.partitionKey()), SORT, of(key.sortKey()));
    }

    /**
     * Converts an item and its key to the attributes that DynamoDB stores.
     *
     * @throws IllegalArgumentException if an attribute of the item has the same name as a key attribute
     */
    static Map<String, AttributeValue> of(ItemKey key, Item item) {
        Map<String, AttributeValue> all = new HashMap<>(of(item.attributes()));
        if (all.containsKey(PARTITION) || all.containsKey(SORT)) {
            throw new IllegalArgumentException(
                    "item " + key + " must not have an attribute named " + PARTITION + " or " + SORT);
        }
        all.putAll(of(key));
        return all;
    }

    static AttributeValue of(ItemValue value) {
        return switch (value) {
            case ItemValue.Number number -> AttributeValue.fromN(Long.toString(number.value()));
            case ItemValue.Text text -> of(text.value());
            case ItemValue.Blob blob -> of(blob.value());
            case ItemValue.Sequence sequence ->
                AttributeValue.fromL(
                        sequence.values().stream().map(DynamoItemConverter::of).toList());
            case ItemValue.Dictionary dictionary -> AttributeValue.fromM(of(dictionary.entries()));
        };
    }

    static AttributeValue of(String text) {
        return AttributeValue.fromS(text);
    }

    static AttributeValue of(Bytes bytes) {
        return AttributeValue.fromB(SdkBytes.fromByteArrayUnsafe(bytes.toByteArray()));
    }

    private static Map<String, AttributeValue> of(Map<String, ItemValue> entries) {
        Map<String, AttributeValue> all = new HashMap<>();
        entries.forEach((name, value) -> all.put(name, of(value)));
        return all;
    }

    static ItemKey key(Map<String, AttributeValue> attributes) {
        return new ItemKey(text(attributes, PARTITION), text(attributes, SORT));
    }

    /**
     * Converts the attributes that DynamoDB has returned to an item. Leaves out the two key attributes, because an
     * {@link Item} does not contain its key.
     */
    static Item item(Map<String, AttributeValue> attributes) {
        Map<String, AttributeValue> others = new HashMap<>(attributes);
        others.remove(PARTITION);
        others.remove(SORT);
        return new Item(values(others));
    }

    private static String text(Map<String, AttributeValue> attributes, String name) {
        AttributeValue value = attributes.get(name);
        if (value == null || value.type() != AttributeValue.Type.S) {
            throw new IllegalStateException("an item in the DynamoDB table has no string in its key attribute " + name);
        }
        return value.s();
    }

    private static ItemValue value(AttributeValue value) {
        return switch (value.type()) {
            case N -> ItemValue.of(Long.parseLong(value.n()));
            case S -> ItemValue.of(value.s());
            case B -> ItemValue.of(Bytes.wrap(value.b().asByteArrayUnsafe()));
            case L -> new ItemValue.Sequence(values(value.l()));
            case M -> new ItemValue.Dictionary(values(value.m()));
            default ->
                throw new IllegalStateException("an item in the DynamoDB table has an attribute of type " + value.type()
                        + ", which Tidemark never writes");
        };
    }

    private static List<ItemValue> values(List<AttributeValue> elements) {
        return elements.stream().map(DynamoItemConverter::value).toList();
    }

    private static Map<String, ItemValue> values(Map<String, AttributeValue> entries) {
        Map<String, ItemValue> all = new HashMap<>();
        entries.forEach((name, value) -> all.put(name, value(value)));
        return all;
    }
}
