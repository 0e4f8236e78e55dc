package io.tidemark.store.aws;

import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ConditionalWriteResult.ConditionFailed;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * A table of an emulator of DynamoDB. AWS sends the stored item with a failed condition, so a reply without an item
 * means that there is none. Some emulators never send it, so this class reads it. Thread-safe.
 */
final class EmulatedItemStore extends ForwardingItemStore {
    static final int MAX_WRITES = 10;

    private static final Pattern HOST_OF_AWS =
            Pattern.compile(".+\\.(amazonaws\\.com(\\.cn)?|api\\.aws)\\.?", Pattern.CASE_INSENSITIVE);

    private EmulatedItemStore(ItemStore table) {
        super(table);
    }

    /**
     * Returns the table itself if it is on AWS.
     *
     * @param endpoint the URL that replaces the one of the region
     */
    static ItemStore unlessOnAws(ItemStore table, Optional<URI> endpoint) {
        boolean isOnAws = endpoint.map(url ->
                        HOST_OF_AWS.matcher(String.valueOf(url.getHost())).matches())
                .orElse(true);
        return isOnAws ? table : new EmulatedItemStore(table);
    }

    @Override
    public ConditionalWriteResult<Item> put(ItemKey key, Item item, List<ItemCondition> conditions) {
        return write(key, conditions, () -> super.put(key, item, conditions));
    }

    @Override
    public ConditionalWriteResult<Item> delete(ItemKey key, List<ItemCondition> conditions) {
        return write(key, conditions, () -> super.delete(key, conditions));
    }

    @Override
    public ConditionalWriteResult<Item> update(ItemKey key, ItemUpdate update) {
        return write(key, update.conditions(), () -> super.update(key, update));
    }

    /**
     * Another writer can come between the write and the read. Callers expect an item that fails a condition, so the
     * write is sent again if the item now meets them all.
     */
    private ConditionalWriteResult<Item> write(
            ItemKey key, List<ItemCondition> conditions, Supplier<ConditionalWriteResult<Item>> send) {
        for (int writes = 0; writes < MAX_WRITES; writes++) {
            ConditionalWriteResult<Item> result = send.get();
            if (!(result instanceof ConditionFailed<Item> failed)
                    || failed.current().isPresent()) {
                return result;
            }
            Optional<Item> current = get(key);
            if (!current.orElse(Item.EMPTY).meets(conditions)) {
                return new ConditionFailed<>(current);
            }
        }
        throw new StoreUnavailableException(
                Effect.NONE,
                "the DynamoDB emulator rejected a write " + MAX_WRITES + " times, although the item " + key
                        + " meets its conditions");
    }
}
