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
 * Raises the {@linkplain StoreLayout layout} of a store before the first write through it. So no code above it asks for the
 * layout, and a process that only reads writes nothing. It refuses to write to layout 1, and to a newer layout. Thread-safe.
 */
public final class LayoutRaisingItemStore extends WriteCheckingItemStore {
    /**
     * The items of schemas and of Iceberg tables are the same in each layout. Their two functions may write nothing else. IAM
     * could allow them the raise only with all of the partition key {@code N}, which also has the addresses of the servers.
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

    /** Returns the store below, for a migration, which must write to layout 1. */
    static ItemStore below(ItemStore items) {
        return of(items).table;
    }

    /** Whoever reads the layout early saves the first write its wait. */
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
            // Whatever became of the raise, the caller's write was not sent.
            throw new StoreUnavailableException(
                    StoreUnavailableException.Effect.NONE, e.kind(), String.valueOf(e.getMessage()), e);
        }
    }
}
