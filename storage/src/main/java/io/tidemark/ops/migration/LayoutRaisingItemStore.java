package io.tidemark.ops.migration;

import io.tidemark.layout.SchemaGuidItem;
import io.tidemark.layout.SchemaItem;
import io.tidemark.layout.StoreLayout;
import io.tidemark.layout.SubjectItem;
import io.tidemark.layout.TableItem;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.WriteCheckingItemStore;
import java.util.Optional;
import java.util.Set;

/**
 * An item store that upgrades the stored {@linkplain StoreLayout layout version} before its first write. Callers
 * therefore never need to check the layout, and a process that only reads changes nothing. Writes fail if the store has
 * layout 1, or a layout that is newer than this release. Thread-safe.
 */
public final class LayoutRaisingItemStore extends WriteCheckingItemStore {
    /**
     * Writes to these partition keys need no upgrade, because the items of schemas and Iceberg tables are the same in
     * every layout. The two Lambda functions that write them have no permission to write anything else. IAM could allow
     * them the upgrade only by granting the whole partition key {@code N}, which also contains the servers' addresses.
     */
    private static final Set<String> KEYS_OF_ANY_LAYOUT = Set.of(
            SubjectItem.PARTITION_KEY, SchemaItem.PARTITION_KEY, SchemaGuidItem.PARTITION_KEY, TableItem.PARTITION_KEY);

    private final ItemStore table;
    private volatile boolean isRaised;

    private LayoutRaisingItemStore(ItemStore table) {
        super(table);
        this.table = table;
    }

    public static LayoutRaisingItemStore of(ItemStore items) {
        return items instanceof LayoutRaisingItemStore raising ? raising : new LayoutRaisingItemStore(items);
    }

    /** Returns the underlying store. A migration needs it, because it must write to layout 1. */
    static ItemStore below(ItemStore items) {
        return of(items).table;
    }

    /** Also remembers if the item shows the newest layout, so that the first write does not have to read it again. */
    @Override
    public Optional<Item> get(ItemKey key) {
        Optional<Item> item = super.get(key);
        if (key.equals(StoreLayout.key()) && item.equals(Optional.of(StoreLayout.encode(StoreLayout.NEWEST)))) {
            isRaised = true;
        }
        return item;
    }

    @Override
    protected void beforeWrite(ItemKey key) {
        if (isRaised || KEYS_OF_ANY_LAYOUT.contains(key.partitionKey())) {
            return;
        }
        try {
            if (StoreLayout.read(table) < StoreLayout.NEWEST) {
                if (Migration.hasLayout1(table)) {
                    throw new UnreadableItemException(Migration.NEEDED);
                }
                StoreLayout.raise(table);
            }
            isRaised = true;
        } catch (StoreUnavailableException e) {
            // The upgrade may or may not have been applied, but the caller's own write was certainly not sent.
            throw new StoreUnavailableException(
                    StoreUnavailableException.Effect.NONE, e.kind(), String.valueOf(e.getMessage()), e);
        }
    }
}
