package io.tidemark.store;

import java.util.Map;

/**
 * Computes the size of an item as DynamoDB does. DynamoDB limits this size, and the price of reads and writes depends
 * on it. The size includes the two key attributes, {@code pk} and {@code sk}.
 */
public final class ItemSize {
    /** Maximum size of an item with its key. DynamoDB has the same limit. */
    public static final int MAX_ITEM_BYTES = 400 * 1024;

    /**
     * A query ends when its items reach this size. DynamoDB includes the item that crosses it, so a page can be larger
     * by one item. Some emulators stop before that item.
     */
    public static final int MAX_PAGE_BYTES = 1024 * 1024;

    private static final int KEY_NAMES_BYTES = 2 + 2;
    private static final int COLLECTION_BYTES = 3;
    private static final int ELEMENT_BYTES = 1;

    private ItemSize() {}

    /** Returns the size in bytes that the item has in DynamoDB, including its key. */
    public static long bytes(ItemKey key, Item item) {
        return KEY_NAMES_BYTES
                + utf8Bytes(key.partitionKey())
                + utf8Bytes(key.sortKey())
                + Attributes.of(item.attributes()).sizeBytes();
    }

    /**
     * Checks that the item is not too large for DynamoDB.
     *
     * @throws IllegalArgumentException if the item and its key are larger than {@link #MAX_ITEM_BYTES}
     */
    public static void check(ItemKey key, Item item) {
        long bytes = bytes(key, item);
        if (bytes > MAX_ITEM_BYTES) {
            throw new IllegalArgumentException(
                    "item " + key + " has " + bytes + " bytes, more than the limit of " + MAX_ITEM_BYTES);
        }
    }

    /** Returns how many bytes the text needs in UTF-8. Only counts them, and does not encode the text. */
    static int utf8Bytes(String text) {
        int bytes = text.length();
        for (int i = 0; i < text.length(); i++) {
            char unit = text.charAt(i);
            if (unit >= 0x800 && !Character.isSurrogate(unit)) {
                bytes += 2;
            } else if (unit >= 0x80) {
                // This char needs 2 bytes, and text.length() has counted only 1. Each half of a surrogate pair also
                // comes here, so a pair counts as 4 bytes.
                bytes++;
            }
        }
        return bytes;
    }

    static long entriesBytes(Map<String, ItemValue> entries) {
        long bytes = 0;
        for (Map.Entry<String, ItemValue> entry : entries.entrySet()) {
            bytes += utf8Bytes(entry.getKey()) + valueBytes(entry.getValue());
        }
        return bytes;
    }

    private static long valueBytes(ItemValue value) {
        return switch (value) {
            case ItemValue.Number number -> numberBytes(number.value());
            case ItemValue.Text text -> utf8Bytes(text.value());
            case ItemValue.Blob blob -> blob.value().size();
            case ItemValue.Sequence sequence -> {
                long bytes = COLLECTION_BYTES;
                for (ItemValue element : sequence.values()) {
                    bytes += ELEMENT_BYTES + valueBytes(element);
                }
                yield bytes;
            }
            case ItemValue.Dictionary(var entries) ->
                COLLECTION_BYTES + (long) ELEMENT_BYTES * entries.size() + entriesBytes(entries);
        };
    }

    /**
     * Returns the size that a number has in DynamoDB: one byte for every two digits, and one more byte. A negative
     * number needs another byte. Zeros at the end of the number do not count as digits.
     */
    private static int numberBytes(long value) {
        long rest = value;
        while (rest != 0 && rest % 10 == 0) {
            rest /= 10;
        }
        int digits = 0;
        for (; rest != 0; rest /= 10) {
            digits++;
        }
        return (digits + 1) / 2 + 1 + (value < 0 ? 1 : 0);
    }
}
