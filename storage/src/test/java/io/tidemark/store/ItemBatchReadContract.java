package io.tidemark.store;

import static io.tidemark.store.ItemStoreTestMethods.item;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests of reading several items at once. Each implementation of {@link ItemStore} must pass them. */
interface ItemBatchReadContract extends ItemStoreTestMethods {

    @Test
    default void getAllReturnsExactlyTheItemsThatExist() {
        Map<ItemKey, Item> expected = new HashMap<>();
        Set<ItemKey> keys = new HashSet<>();
        for (int i = 0; i < ItemStore.MAX_KEYS; i++) {
            ItemKey key = new ItemKey(partition() + "#" + i % 7, "s" + i);
            keys.add(key);
            if (i % 3 != 0) {
                expected.put(key, item(Map.of("n", ItemValue.of(i))));
                given(key, item(Map.of("n", ItemValue.of(i))));
            }
        }
        given(key("other"), item(Map.of("n", ItemValue.of(-1))));

        assertThat(items().getAll(keys)).isEqualTo(expected);
        assertThat(items().getAll(Set.of(key("none")))).isEmpty();
        assertThat(items().getAll(Set.of())).isEmpty();
    }

    @Test
    default void getAllReturnsTheLastAcknowledgedWrite() {
        for (int i = 0; i < 20; i++) {
            given(key("a"), item(Map.of("n", ItemValue.of(i))));
            assertThat(items().getAll(Set.of(key("a"), key("b"))))
                    .isEqualTo(Map.of(key("a"), item(Map.of("n", ItemValue.of(i)))));
        }
        items().delete(key("a"), List.of());
        assertThat(items().getAll(Set.of(key("a"), key("b")))).isEmpty();
    }

    @Test
    default void eventuallyConsistentGetAllFindsAWrittenItemInTheEnd() {
        Item written = item(Map.of("n", ItemValue.of(1)));
        given(key("a"), written);

        ConditionWaiter.holds(
                "the item is found",
                () -> items().getAllEventuallyConsistent(Set.of(key("a"), key("b")))
                        .equals(Map.of(key("a"), written)));
    }

    /** DynamoDB's BatchGetItem returns at most 16 MB per response. */
    @Test
    default void getAllReturnsAllItemsEvenIfTheirTotalSizeExceeds16Mb() {
        Item large = item(Map.of("b", ItemValue.of(Bytes.wrap(new byte[400_000]))));
        Map<ItemKey, Item> expected = new HashMap<>();
        for (int i = 0; i < 45; i++) {
            given(key("large" + i), large);
            expected.put(key("large" + i), large);
        }

        assertThat(items().getAll(expected.keySet()).keySet()).isEqualTo(expected.keySet());
    }

    @Test
    default void getAllOfTooManyKeysIsRejected() {
        Set<ItemKey> keys = new HashSet<>();
        for (int i = 0; i <= ItemStore.MAX_KEYS; i++) {
            keys.add(key("s" + i));
        }
        assertThatThrownBy(() -> items().getAll(keys)).isInstanceOf(IllegalArgumentException.class);
    }
}
