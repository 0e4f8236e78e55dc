package io.tidemark.store;

import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Iterates over all stored items in a range of keys. Sends the next query to the store only when the caller needs more
 * items. Not thread-safe.
 */
public final class ItemIterator implements Iterator<ItemQueryResult.ItemWithKey> {
    private final ItemStore items;
    private Optional<ItemRangeQuery> unread;
    private Iterator<ItemQueryResult.ItemWithKey> page =
            List.<ItemQueryResult.ItemWithKey>of().iterator();

    /**
     * Creates an iterator over all items of the range.
     *
     * @param range the range to read. Its limit applies to each query, not to the total number of items.
     */
    public ItemIterator(ItemStore items, ItemRangeQuery range) {
        this.items = items;
        this.unread = Optional.of(range);
    }

    /** Reads the first item of the range. Returns empty if the range has no items. */
    public static Optional<ItemQueryResult.ItemWithKey> first(ItemStore items, ItemRangeQuery range) {
        ItemIterator found = new ItemIterator(items, range);
        return found.hasNext() ? Optional.of(found.next()) : Optional.empty();
    }

    /** Returns the decoded items of the range. Queries and decodes only as far as the stream is consumed. */
    public static <T> Stream<T> stream(ItemStore items, ItemRangeQuery range, BiFunction<ItemKey, Item, T> decoder) {
        return StreamSupport.stream(
                        Spliterators.spliteratorUnknownSize(new ItemIterator(items, range), Spliterator.ORDERED), false)
                .map(entry -> decoder.apply(entry.key(), entry.item()));
    }

    /** Works like {@link #stream}, for a loop. */
    public static <T> Iterable<T> each(ItemStore items, ItemRangeQuery range, BiFunction<ItemKey, Item, T> decoder) {
        return () -> stream(items, range, decoder).iterator();
    }

    @Override
    public boolean hasNext() {
        while (!page.hasNext() && hasNextPage()) {
            page = nextPage().iterator();
        }
        return page.hasNext();
    }

    @Override
    public ItemQueryResult.ItemWithKey next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return page.next();
    }

    /** Returns whether {@link #hasNext} would send a query. */
    public boolean needsQuery() {
        return !page.hasNext() && hasNextPage();
    }

    /** Returns whether there may be more items, so that {@link #nextPage} can be called. Does not send a query. */
    public boolean hasNextPage() {
        return unread.isPresent();
    }

    /**
     * Queries the next page of items, which may be empty. Do not mix this method with {@link #next}. This method skips
     * the items that {@code next} has buffered.
     */
    public List<ItemQueryResult.ItemWithKey> nextPage() {
        ItemQueryResult found = items.query(unread.orElseThrow());
        unread = found.next();
        return found.entries();
    }
}
