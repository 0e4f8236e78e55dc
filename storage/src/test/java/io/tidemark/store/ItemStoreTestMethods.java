package io.tidemark.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Methods that the tests of all {@link ItemStore} implementations share. */
interface ItemStoreTestMethods {

    /** Returns the store under test. */
    ItemStore items();

    /** Returns a partition key that no other test uses, so that tests can share a store. */
    String partition();

    default ItemKey key(String sort) {
        return new ItemKey(partition(), sort);
    }

    default void given(ItemKey key, Item item) {
        assertThat(items().put(key, item, List.of())).isEqualTo(new ConditionalWriteResult.Applied<>(item));
    }

    default void assertStored(ItemKey key, Item item) {
        assertThat(items().get(key)).contains(item);
    }

    static Item item(Map<String, ItemValue> attributes) {
        return new Item(attributes);
    }

    static ItemValue.Sequence list(String... elements) {
        List<ItemValue> values = new ArrayList<>();
        Arrays.stream(elements).forEach(element -> values.add(ItemValue.of(Bytes.utf8(element))));
        return new ItemValue.Sequence(values);
    }

    static ItemValue.Dictionary dictionary(Map<String, ItemValue> entries) {
        return new ItemValue.Dictionary(entries);
    }

    static ConditionalWriteResult<Item> applied(Item item) {
        return new ConditionalWriteResult.Applied<>(item);
    }

    static ConditionalWriteResult<Item> conditionFailed(Item current) {
        return new ConditionalWriteResult.ConditionFailed<>(Optional.of(current));
    }

    static ConditionalWriteResult<Item> conditionFailedOnMissingItem() {
        return new ConditionalWriteResult.ConditionFailed<>(Optional.empty());
    }
}
