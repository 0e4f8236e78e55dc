package io.tidemark.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.store.embedded.EmbeddedStore;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import org.junit.jupiter.api.Test;

class ItemIteratorTest {
    private final List<ItemRangeQuery> queries = new ArrayList<>();
    private final ItemStore items =
            new ForwardingItemStore(EmbeddedStore.inMemory().items()) {
                @Override
                public ItemQueryResult query(ItemRangeQuery range) {
                    queries.add(range);
                    return super.query(range);
                }
            };

    @Test
    void itemIteratorRunsQueriesUntilAllItemsAreReturned() {
        put("a", "b", "c", "d", "e");
        List<String> sorts = new ArrayList<>();
        new ItemIterator(items, ItemRangeQuery.ascending("p", "b", "e", 2))
                .forEachRemaining(entry -> sorts.add(entry.key().sortKey()));
        assertThat(sorts).containsExactly("b", "c", "d", "e");
    }

    @Test
    void itemIteratorRunsNextQueryOnlyWhenItsItemsAreNeeded() {
        put("a", "b", "c");
        ItemIterator iterator = new ItemIterator(items, ItemRangeQuery.ascending("p", "a", "c", 2));
        assertThat(queries).isEmpty();
        iterator.next();
        iterator.next();
        assertThat(queries).hasSize(1);
        assertThat(iterator.hasNext()).isTrue();
        assertThat(queries).hasSize(2);
    }

    @Test
    void loopThatEndsEarlyNeitherQueriesNorDecodesTheRest() {
        put("a", "b", "c", "d", "e");
        List<String> decoded = new ArrayList<>();
        Iterable<String> sorts = ItemIterator.each(items, ItemRangeQuery.ascending("p", "a", "e", 2), (key, _) -> {
            decoded.add(key.sortKey());
            return key.sortKey();
        });
        for (String sort : sorts) {
            if (sort.equals("c")) {
                break;
            }
        }
        assertThat(decoded).containsExactly("a", "b", "c");
        assertThat(queries).hasSize(2);
    }

    @Test
    void eachCallOfNextPageRunsOneQuery() {
        put("a", "b", "c");
        ItemIterator iterator = new ItemIterator(items, ItemRangeQuery.ascending("p", "a", "c", 2));
        List<Integer> sizes = new ArrayList<>();
        while (iterator.hasNextPage()) {
            sizes.add(iterator.nextPage().size());
            assertThat(queries).hasSize(sizes.size());
        }
        assertThat(sizes).startsWith(2, 1);
        assertThatThrownBy(iterator::nextPage).isInstanceOf(NoSuchElementException.class);
    }

    @Test
    void iteratorOverEmptyRangeReturnsNoItems() {
        ItemIterator iterator = new ItemIterator(items, ItemRangeQuery.ascending("p", "a", "c", 2));
        assertThat(iterator.hasNext()).isFalse();
        assertThatThrownBy(iterator::next).isInstanceOf(NoSuchElementException.class);
    }

    private void put(String... sorts) {
        for (String sort : sorts) {
            items.put(new ItemKey("p", sort), Item.EMPTY, List.of());
        }
    }
}
