package io.tidemark.ops.migration;

import io.tidemark.common.Bytes;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.ProducerStateCodec;
import io.tidemark.layout.TransactionItem;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.layout.Varints;
import io.tidemark.producer.ProducerState;
import io.tidemark.producer.TransactionalId;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemValue;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Converts one item from layout 1 to layout 2. Needs no other item for that, and does no I/O. */
final class Layout1Items {
    /** The partition key of all transactional ids in layout 1. */
    static final String TRANSACTIONS = "X";

    private static final String VERSION = "v";

    /**
     * The number of every converted transaction, in its heads and in its transactional id. Layout 1 gave each
     * transaction a new epoch, so the epoch already tells them apart.
     */
    private static final long TRANSACTION_NUMBER = 1;

    private static final int ATTEMPT_BITS = 3;
    private static final int FIRST_MARKER_KIND = 2;
    private static final int NUMBERS_PER_REFERENCE = 4;

    private Layout1Items() {}

    static boolean hasLayout1(Item item) {
        return item.attribute(VERSION).equals(Optional.of(ItemValue.of(1)));
    }

    /** Returns the key that the item has in layout 2. */
    static ItemKey convert(ItemKey key) {
        return key.partitionKey().equals(TRANSACTIONS) ? TransactionItem.key(new TransactionalId(key.sortKey())) : key;
    }

    /**
     * Returns the item in layout 2.
     *
     * @throws UnreadableItemException if the item is damaged
     */
    static Item convert(ItemKey key, Item item) {
        Map<String, ItemValue> attributes = new HashMap<>(item.attributes());
        attributes.put(VERSION, ItemValue.of(2));
        try {
            // Each changed item is decoded once, so that nothing is stored that this release cannot read.
            if (key.partitionKey().equals(TRANSACTIONS)) {
                attributes.put("number", ItemValue.of(TRANSACTION_NUMBER));
                TransactionItem.decode(key, new Item(attributes));
            } else if (PartitionHead.partitionOf(key).isPresent()) {
                convertHead(attributes);
                PartitionHead.decode(key, new Item(attributes));
            } else if (key.partitionKey().startsWith("P#") && key.sortKey().startsWith("B#")) {
                attributes.put("refs", references(attribute(attributes, "refs")));
                BatchReferencePage.decode(key, new Item(attributes));
            }
        } catch (ClassCastException | BufferUnderflowException | IllegalArgumentException e) {
            throw new UnreadableItemException("it is not an item of layout 1: " + e);
        }
        return new Item(attributes);
    }

    private static void convertHead(Map<String, ItemValue> head) {
        // The closed attempts only rejected late appends of layout 1. The new version rejects all of them.
        head.remove("once");
        head.put("turn", ItemValue.of(0));
        head.put("parked", ItemValue.of(0));
        List<ItemValue> tail = ((ItemValue.Sequence) attribute(head, "tail")).values();
        head.put(
                "tail",
                new ItemValue.Sequence(
                        tail.stream().map(Layout1Items::references).toList()));
        convertProducers(head);
        for (String name : List.of("tx", "ab")) {
            Map<String, ItemValue> numbered = new HashMap<>();
            entries(head, name)
                    .forEach((transaction, offset) -> numbered.put(transaction + "." + TRANSACTION_NUMBER, offset));
            head.put(name, new ItemValue.Dictionary(numbered));
        }
    }

    /** Converts packed batch references. Their length stays the same. */
    private static ItemValue references(ItemValue packed) {
        ByteBuffer bytes = ByteBuffer.wrap(((ItemValue.Blob) packed).value().toByteArray());
        while (bytes.hasRemaining()) {
            int kindAt = bytes.position() + ObjectId.SIZE_BYTES;
            int kind = Byte.toUnsignedInt(bytes.position(kindAt).get()) >> ATTEMPT_BITS;
            bytes.put(kindAt, (byte) kind);
            if (kind >= FIRST_MARKER_KIND) {
                // Layout 1 stored the epoch of the transaction. Layout 2 stores that of the marker, which is the next.
                int epochAt = kindAt - Short.BYTES;
                bytes.putShort(epochAt, (short) (bytes.getShort(epochAt) + 1));
            }
            for (int i = 0; i < NUMBERS_PER_REFERENCE; i++) {
                Varints.getUnsigned(bytes);
            }
        }
        return ItemValue.of(Bytes.wrap(bytes.array()));
    }

    private static void convertProducers(Map<String, ItemValue> head) {
        Map<String, ItemValue> oldOffsets = entries(head, "po");
        Map<String, ItemValue> states = new HashMap<>();
        Map<String, ItemValue> offsets = new HashMap<>();
        entries(head, "px").forEach((decimalId, packed) -> {
            String name =
                    PartitionHead.producer(Long.parseLong(decimalId)).entry().orElseThrow();
            states.put(name, ItemValue.of(ProducerStateCodec.pack(producer(((ItemValue.Blob) packed).value()))));
            Optional.ofNullable(oldOffsets.get(decimalId)).ifPresent(offset -> offsets.put(name, offset));
        });
        head.put("px", new ItemValue.Dictionary(states));
        head.put("po", new ItemValue.Dictionary(offsets));
    }

    /** Decodes a producer. The offset of its newest batch is in neither layout's bytes, so it is 0 here. */
    private static ProducerState producer(Bytes packed) {
        ByteBuffer bytes = packed.asByteBuffer();
        short epoch = (short) Varints.getUnsignedInt(bytes);
        int nextSequence = Varints.getUnsignedInt(bytes);
        Instant lastAppend = Instant.ofEpochSecond(60L * Varints.getUnsignedInt(bytes));
        List<ProducerState.Batch> batches = new ArrayList<>();
        while (bytes.hasRemaining()) {
            int recordCount = Varints.getUnsignedInt(bytes);
            batches.add(new ProducerState.Batch(recordCount, batches.isEmpty() ? 0 : Varints.getUnsigned(bytes)));
        }
        return new ProducerState(epoch, nextSequence, ProducerState.minuteOf(lastAppend), batches);
    }

    private static Map<String, ItemValue> entries(Map<String, ItemValue> attributes, String name) {
        return ((ItemValue.Dictionary) attribute(attributes, name)).entries();
    }

    private static ItemValue attribute(Map<String, ItemValue> attributes, String name) {
        return Optional.ofNullable(attributes.get(name))
                .orElseThrow(() -> new UnreadableItemException("attribute " + name + " is missing"));
    }
}
