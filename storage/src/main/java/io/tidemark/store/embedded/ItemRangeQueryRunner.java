package io.tidemark.store.embedded;

import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemSize;
import io.tidemark.store.embedded.EmbeddedDatabaseSerializers.EncodedItem;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.h2.mvstore.Cursor;
import org.h2.mvstore.MVMap;

/** Runs one range query on the embedded database, up to the limits for item count and size. */
final class ItemRangeQueryRunner {

    private ItemRangeQueryRunner() {}

    static ItemQueryResult read(MVMap<ItemKey, EncodedItem> items, ItemRangeQuery range) {
        boolean descending = range.direction() == ItemRangeQuery.Direction.DESCENDING;
        String first = range.after().orElse(descending ? range.to() : range.from());
        String last = descending ? range.from() : range.to();
        Cursor<ItemKey, EncodedItem> cursor =
                items.cursor(new ItemKey(range.partition(), first), new ItemKey(range.partition(), last), descending);
        List<ItemQueryResult.ItemWithKey> entries = new ArrayList<>();
        long bytes = 0;
        while (cursor.hasNext()) {
            ItemKey key = cursor.next();
            if (range.after().filter(key.sortKey()::equals).isPresent()) {
                continue;
            }
            Item item = cursor.getValue().item();
            bytes += ItemSize.bytes(key, item);
            entries.add(new ItemQueryResult.ItemWithKey(key, item));
            if (entries.size() == range.limit() || bytes >= ItemSize.MAX_PAGE_BYTES) {
                // DynamoDB returns a LastEvaluatedKey whenever a query reaches a limit, even if no items are
                // left. Do the same here.
                return pageWithNext(entries, range);
            }
        }
        return new ItemQueryResult(entries, Optional.empty());
    }

    private static ItemQueryResult pageWithNext(List<ItemQueryResult.ItemWithKey> entries, ItemRangeQuery range) {
        String last = entries.getLast().key().sortKey();
        return new ItemQueryResult(entries, Optional.of(range.continuedAfter(last)));
    }
}
