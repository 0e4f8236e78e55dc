package io.tidemark.store.embedded;

import io.tidemark.common.Bytes;
import io.tidemark.store.ItemKey;
import io.tidemark.store.embedded.EmbeddedDatabaseSerializers.EncodedItem;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.h2.mvstore.MVMap;

/**
 * Item changes that are written to the local disk together. The item store collects them here and writes them to its
 * write-ahead log ({@link #encode}). Only then does it update the items ({@link #apply}). Not thread-safe.
 */
final class PendingItemChanges {
    private final MVMap<ItemKey, EncodedItem> stored;

    /** The new state of each changed item, or empty if it was deleted. */
    private final Map<ItemKey, Optional<EncodedItem>> changed = new LinkedHashMap<>();

    PendingItemChanges(MVMap<ItemKey, EncodedItem> stored) {
        this.stored = stored;
    }

    /** Returns an item, including the changes that are collected here but not applied yet. */
    Optional<EncodedItem> get(ItemKey key) {
        Optional<EncodedItem> change = changed.get(key);
        return change != null ? change : Optional.ofNullable(stored.get(key));
    }

    void put(ItemKey key, EncodedItem item) {
        changed.put(key, Optional.of(item));
    }

    void delete(ItemKey key) {
        changed.put(key, Optional.empty());
    }

    Set<ItemKey> keys() {
        return changed.keySet();
    }

    boolean isEmpty() {
        return changed.isEmpty();
    }

    /** Estimates how many more bytes of memory the store's items need after these changes. Can be negative. */
    long addedBytes() {
        return changed.entrySet().stream()
                .mapToLong(change ->
                        change.getValue().map(EncodedItem::memoryBytes).orElse(0)
                                - Optional.ofNullable(stored.get(change.getKey()))
                                        .map(EncodedItem::memoryBytes)
                                        .orElse(0))
                .sum();
    }

    void apply() {
        changed.forEach((key, item) -> item.ifPresentOrElse(value -> stored.put(key, value), () -> stored.remove(key)));
    }

    /** Encodes each change as the item's key, the length of the new item, and the new item. A deletion has length 0. */
    Bytes encode() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        changed.forEach((key, item) -> {
            Bytes encoding = item.map(EncodedItem::encoding).orElse(Bytes.EMPTY);
            ItemCodec.writeText(out, key.partitionKey());
            ItemCodec.writeText(out, key.sortKey());
            ItemCodec.writeVarint(out, encoding.size());
            out.writeBytes(encoding.toByteArray());
        });
        return Bytes.wrap(out.toByteArray());
    }

    /** Parses the output of {@link #encode}, and adds those changes to this object. */
    void decode(ByteBuffer encoded) {
        while (encoded.hasRemaining()) {
            ItemKey key = new ItemKey(ItemCodec.readText(encoded), ItemCodec.readText(encoded));
            byte[] item = new byte[ItemCodec.readLength(encoded)];
            encoded.get(item);
            changed.put(key, item.length == 0 ? Optional.empty() : Optional.of(EncodedItem.decode(item)));
        }
    }
}
