package io.tidemark.store;

import io.tidemark.common.Bytes;
import io.tidemark.common.Sha256;
import io.tidemark.store.ItemQueryResult.ItemWithKey;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A hash of a set of items. It does not depend on the order in which they are added, and is the same in every process.
 * Thread-safe.
 */
public final class Fingerprint {
    private final AtomicLong sum = new AtomicLong();
    private final AtomicLong count = new AtomicLong();

    public void add(List<ItemWithKey> entries) {
        MessageDigest digest = Sha256.newDigest();
        for (ItemWithKey entry : entries) {
            add(digest, ItemValue.of(entry.key().partitionKey()));
            add(digest, ItemValue.of(entry.key().sortKey()));
            add(digest, new ItemValue.Dictionary(entry.item().attributes()));
            sum.addAndGet(ByteBuffer.wrap(digest.digest()).getLong());
        }
        count.addAndGet(entries.size());
    }

    private static void add(MessageDigest digest, ItemValue value) {
        switch (value) {
            case ItemValue.Number number ->
                digest.update(
                        ByteBuffer.allocate(Long.BYTES).putLong(number.value()).array());
            case ItemValue.Text text -> add(digest, ItemValue.of(Bytes.utf8(text.value())));
            case ItemValue.Blob blob -> {
                add(digest, ItemValue.of(blob.value().size()));
                digest.update(blob.value().asByteBuffer());
            }
            case ItemValue.Sequence list -> {
                add(digest, ItemValue.of(list.values().size()));
                list.values().forEach(element -> add(digest, element));
            }
            case ItemValue.Dictionary map -> {
                add(digest, ItemValue.of(map.entries().size()));
                new TreeMap<>(map.entries()).forEach((name, element) -> {
                    add(digest, ItemValue.of(name));
                    add(digest, element);
                });
            }
        }
    }

    public long value() {
        return sum.get();
    }

    public long count() {
        return count.get();
    }
}
