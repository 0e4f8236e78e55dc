package io.tidemark.store;

import static io.tidemark.store.ItemStoreTestMethods.item;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests of queries for a range of items. Each implementation of {@link ItemStore} must pass them. */
interface ItemQueryContract extends ItemStoreTestMethods {

    @Test
    default void rangeQueryIncludesFirstAndLastKey() {
        givenSorts("a1", "a2", "a3", "a4", "a5");
        assertThat(sorts(ItemRangeQuery.ascending(partition(), "a2", "a4", 9))).containsExactly("a2", "a3", "a4");
        assertThat(sorts(ItemRangeQuery.descending(partition(), "a2", "a4", 9))).containsExactly("a4", "a3", "a2");
        assertThat(sorts(ItemRangeQuery.ascending(partition(), "a3", "a3", 9))).containsExactly("a3");
        assertThat(sorts(ItemRangeQuery.ascending(partition(), "a20", "a30", 9)))
                .containsExactly("a3");
        assertThat(sorts(ItemRangeQuery.descending(partition(), "a", "a9", 9)))
                .containsExactly("a5", "a4", "a3", "a2", "a1");
    }

    @Test
    default void queryOfRangeWithoutItemsReturnsNothing() {
        givenSorts("a1", "a5");
        for (ItemRangeQuery range : List.of(
                ItemRangeQuery.ascending(partition(), "a2", "a4", 9),
                ItemRangeQuery.descending(partition(), "a2", "a4", 9),
                ItemRangeQuery.ascending(partition(), "a5", "a1", 9),
                ItemRangeQuery.descending(partition(), "a5", "a1", 9),
                ItemRangeQuery.ascending(partition() + "#none", "a1", "a5", 9))) {
            assertThat(sorts(range)).as("%s", range).isEmpty();
        }
    }

    @Test
    default void queryReturnsItemsOfOnePartitionKeyOnly() {
        givenSorts("a1");
        given(new ItemKey(partition() + "#", "a1"), item(Map.of("n", ItemValue.of(2))));
        given(new ItemKey(partition() + "0", "a0"), item(Map.of("n", ItemValue.of(3))));
        assertThat(items().query(ItemRangeQuery.ascending(partition(), "a", "b", 9))
                        .entries())
                .containsExactly(new ItemQueryResult.ItemWithKey(key("a1"), item(Map.of("sort", ItemValue.of("a1")))));
    }

    @Test
    default void queryReturnsItemsOrderedByUtf8BytesOfSortKey() {
        List<String> ordered = List.of("-", "0", "10", "9", "Z", "a", "aa", "b", "é", "\uE000", "\uFFFD", "😀");
        givenSorts(ordered.toArray(new String[0]));
        assertThat(sorts(ItemRangeQuery.ascending(partition(), "!", "😀", 50))).containsExactlyElementsOf(ordered);
        assertThat(sorts(ItemRangeQuery.descending(partition(), "\uE000", "😀", 50)))
                .containsExactly("😀", "\uFFFD", "\uE000");
    }

    @Test
    default void paginationReturnsEachItemExactlyOnce() {
        List<String> ordered = new ArrayList<>();
        for (int i = 10; i < 27; i++) {
            ordered.add("s" + i);
        }
        givenSorts(ordered.toArray(new String[0]));
        List<String> reversed = new ArrayList<>(ordered);
        Collections.reverse(reversed);
        for (int limit : List.of(1, 4, 16, 17, 18)) {
            assertThat(sorts(ItemRangeQuery.ascending(partition(), "s10", "s26", limit)))
                    .containsExactlyElementsOf(ordered);
            assertThat(sorts(ItemRangeQuery.descending(partition(), "s10", "s26", limit)))
                    .containsExactlyElementsOf(reversed);
        }
    }

    @Test
    default void queryReturnsAtMostTheRequestedNumberOfItems() {
        givenSorts("a1", "a2", "a3");
        ItemQueryResult page = items().query(ItemRangeQuery.ascending(partition(), "a1", "a3", 2));
        assertThat(page.entries()).extracting(entry -> entry.key().sortKey()).containsExactly("a1", "a2");
        assertThat(page.next()).isPresent();
    }

    @Test
    default void queryCanContinueAfterTheKeyOfADeletedItem() {
        givenSorts("a1", "a2", "a3", "a4");
        ItemRangeQuery range = ItemRangeQuery.ascending(partition(), "a1", "a4", 9);
        items().delete(key("a2"), List.of());
        assertThat(sorts(range.continuedAfter("a2"))).containsExactly("a3", "a4");
        assertThat(sorts(range.continuedAfter("a3"))).containsExactly("a4");
        assertThat(sorts(range.continuedAfter("a4"))).isEmpty();
        assertThat(sorts(ItemRangeQuery.descending(partition(), "a1", "a4", 9).continuedAfter("a2")))
                .containsExactly("a1");
    }

    @Test
    default void queryReturnsFewerItemsThanRequestedIfTheyAreLarge() {
        int count = 7;
        int large = 200 * 1024;
        List<String> ordered = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ordered.add("l" + i);
            given(key("l" + i), item(Map.of("b", ItemValue.of(Bytes.wrap(new byte[large])))));
        }
        ItemRangeQuery range = ItemRangeQuery.ascending(partition(), "l0", "l9", count);
        ItemQueryResult first = items().query(range);
        // The item that crosses the limit may be in the page.
        assertThat(first.entries()).hasSizeBetween(1, ItemSize.MAX_PAGE_BYTES / large + 1);
        assertThat(first.next()).isPresent();
        assertThat(sorts(range)).containsExactlyElementsOf(ordered);
    }

    @Test
    default void queryReturnsAllAcknowledgedWrites() {
        ItemRangeQuery range = ItemRangeQuery.ascending(partition(), "a", "b", 9);
        for (int i = 0; i < 9; i++) {
            given(key("a" + i), item(Map.of("n", ItemValue.of(i))));
            assertThat(items().query(range).entries()).hasSize(i + 1);
        }
        items().delete(key("a4"), List.of());
        assertThat(sorts(range)).hasSize(8).doesNotContain("a4");
    }

    private void givenSorts(String... sorts) {
        for (String sort : sorts) {
            given(key(sort), item(Map.of("sort", ItemValue.of(sort))));
        }
    }

    /**
     * Queries the whole range, page by page, and returns the sort keys of all items. Checks that no page has more items
     * than the limit of the range.
     */
    private List<String> sorts(ItemRangeQuery range) {
        List<String> sorts = new ArrayList<>();
        Optional<ItemRangeQuery> next = Optional.of(range);
        while (next.isPresent()) {
            ItemQueryResult page = items().query(next.get());
            assertThat(page.entries()).hasSizeLessThanOrEqualTo(range.limit());
            page.entries().forEach(entry -> {
                assertThat(entry.key().partitionKey()).isEqualTo(partition());
                sorts.add(entry.key().sortKey());
            });
            next = page.next();
        }
        return sorts;
    }
}
