package io.tidemark.store;

import java.util.List;
import java.util.Optional;

/**
 * The result of one query for items. A long range needs several queries.
 *
 * @param entries the items, in the order that the query asks for
 * @param next the query for the next items; empty if there are no more items. More items can follow even if
 *     {@code entries} is empty.
 */
public record ItemQueryResult(List<ItemWithKey> entries, Optional<ItemRangeQuery> next) {
    /** A stored item together with its key. */
    public record ItemWithKey(ItemKey key, Item item) {}

    public ItemQueryResult {
        entries = List.copyOf(entries);
    }
}
