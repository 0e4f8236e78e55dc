package io.tidemark.store.embedded;

import io.tidemark.common.Bytes;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.WriteBuffer;
import org.h2.mvstore.type.BasicDataType;

/** Tells the embedded database MVStore how to sort and encode items and their keys. */
final class EmbeddedDatabaseSerializers {

    private EmbeddedDatabaseSerializers() {}

    /**
     * An item with a cached copy of its encoded bytes. When one item changes, MVStore rewrites all items of the same
     * B-tree node. The cached bytes avoid encoding the unchanged items again.
     */
    record EncodedItem(Item item, Bytes encoding) {
        private static final int OVERHEAD_BYTES = 400;

        static EncodedItem of(Item item) {
            return new EncodedItem(item, Bytes.wrap(ItemCodec.encode(item)));
        }

        static EncodedItem decode(byte[] encoding) {
            return new EncodedItem(ItemCodec.decode(encoding), Bytes.wrap(encoding));
        }

        /** Estimates the memory size of the item, including its encoding and its key. */
        int memoryBytes() {
            return OVERHEAD_BYTES + 2 * encoding.size();
        }
    }

    static MVStore open(MVStore.Builder builder) {
        MVStore store = builder.autoCommitDisabled().open();
        // Let MVStore reuse the file space of old data at once. By default it waits, in case the newer data is not on
        // disk yet. That is not needed here, because a checkpoint reaches the disk completely or not at all.
        store.setRetentionTime(0);
        return store;
    }

    /** Returns the map of all items. Each call returns the same map. */
    static MVMap<ItemKey, EncodedItem> items(MVStore store) {
        return store.openMap(
                "items",
                new MVMap.Builder<ItemKey, EncodedItem>().keyType(new Keys()).valueType(new Items()));
    }

    /**
     * Stores the key of an item as bytes: first the partition key, then the sort key. Each of them begins with its
     * length in UTF-8 bytes.
     */
    private static final class Keys extends BasicDataType<ItemKey> {
        private static final int OBJECT_OVERHEAD_BYTES = 80;

        @Override
        public int compare(ItemKey left, ItemKey right) {
            return left.compareTo(right);
        }

        @Override
        public int getMemory(ItemKey key) {
            return OBJECT_OVERHEAD_BYTES
                    + key.partitionKey().length()
                    + key.sortKey().length();
        }

        @Override
        public void write(WriteBuffer buffer, ItemKey key) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            ItemCodec.writeText(out, key.partitionKey());
            ItemCodec.writeText(out, key.sortKey());
            buffer.put(out.toByteArray());
        }

        @Override
        public ItemKey read(ByteBuffer buffer) {
            return new ItemKey(ItemCodec.readName(buffer), ItemCodec.readText(buffer));
        }

        @Override
        public ItemKey[] createStorage(int size) {
            return new ItemKey[size];
        }
    }

    /** Stores an item as bytes: first the number of bytes, and then the bytes from {@link ItemCodec}. */
    private static final class Items extends BasicDataType<EncodedItem> {
        private static final int OBJECT_OVERHEAD_BYTES = 100;

        @Override
        public int getMemory(EncodedItem item) {
            return OBJECT_OVERHEAD_BYTES + item.encoding().size();
        }

        @Override
        public void write(WriteBuffer buffer, EncodedItem item) {
            buffer.putVarInt(item.encoding().size()).put(item.encoding().asByteBuffer());
        }

        @Override
        public EncodedItem read(ByteBuffer buffer) {
            byte[] encoded = new byte[ItemCodec.readLength(buffer)];
            buffer.get(encoded);
            return EncodedItem.decode(encoded);
        }

        @Override
        public EncodedItem[] createStorage(int size) {
            return new EncodedItem[size];
        }
    }
}
