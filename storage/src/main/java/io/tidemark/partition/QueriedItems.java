package io.tidemark.partition;

import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import java.util.Optional;

/** The items of the last query of an iterator over the log. Used by one thread. */
final class QueriedItems {
    /** A query of a long walk asks for up to this many items. DynamoDB also ends it after 1 MB. */
    static final int MAX_ITEMS = 512;

    private final ItemStore items;
    private Optional<ItemIterator> entries = Optional.empty();
    private int left;

    QueriedItems(ItemStore items) {
        this.items = items;
    }

    /** Replaces the items with those of a query, up to its limit. */
    void begin(ItemRangeQuery query) {
        entries = Optional.of(new ItemIterator(items, query));
        left = query.limit();
    }

    ItemStore store() {
        return items;
    }

    /** Makes the iterator send a new query. */
    void discard() {
        left = 0;
    }

    boolean isUsedUp() {
        return left == 0;
    }

    boolean needsQuery() {
        return isUsedUp() || entries.orElseThrow().needsQuery();
    }

    Optional<ItemQueryResult.ItemWithKey> next() {
        left--;
        return entries.filter(ItemIterator::hasNext).map(ItemIterator::next);
    }
}
