package io.tidemark.layout;

import io.tidemark.producer.ProducerAndTransactionNumber;
import io.tidemark.producer.ProducerState;
import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.DroppedOffsets;
import io.tidemark.topic.PartitionId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The current state of a partition. Its item has the sort key {@code H}. Each change of a partition is committed by one
 * conditional update of its head.
 *
 * @param tail references to the newest batches, in offset order and without gaps. The first of these batches begins at
 *     the offset where the pages end ({@link Offsets#sealed}).
 * @param fencing values that an append checks, so that a stale append cannot commit
 * @param sizeBytes total size of all batches. Appends add to it. Removed records stay in it until the next recount.
 * @param savedBytes how much of that size the compression of segments saves. Merges add to it, and a recount corrects
 *     it. It is absent until the first segment is compressed.
 * @param sizeCount says whether these two numbers need a recount
 * @param producers the state of each idempotent producer, by producer id
 * @param layout the format version of the head. It becomes 3 when the first {@link BatchReference.Run} is appended.
 */
public record PartitionHead(
        Offsets offsets,
        List<BatchReference> tail,
        TimeIndexState timeIndex,
        Fencing fencing,
        long sizeBytes,
        long savedBytes,
        SizeCount sizeCount,
        Map<Long, ProducerState> producers,
        OpenTransactions transactions,
        long layout) {
    public static final AttributePath LOW = AttributePath.of("low");
    public static final AttributePath HIGH = AttributePath.of("high");
    public static final AttributePath SEALED = AttributePath.of("sealed");
    public static final AttributePath MERGED = AttributePath.of("merged");
    public static final AttributePath CLEANED = AttributePath.of("cleaned");
    public static final AttributePath ERASED = AttributePath.of("erased");
    private static final AttributePath DROPPED = AttributePath.of("void");
    public static final AttributePath TAIL = AttributePath.of("tail");
    public static final AttributePath MAX_TIMESTAMP = AttributePath.of("maxTs");
    public static final AttributePath INDEX = AttributePath.of("index");
    public static final AttributePath MAX_TIMESTAMP_FROM_OFFSET = AttributePath.of("since");
    public static final AttributePath OBJECT_CUTOFF = AttributePath.of("floor");
    public static final AttributePath FENCING_COUNTER = AttributePath.of("turn");
    public static final AttributePath OFFLOADED_BELOW = AttributePath.of("parked");
    public static final AttributePath LEADER_TOKEN = AttributePath.of("lead");
    public static final AttributePath SIZE = AttributePath.of("bytes");
    public static final AttributePath SAVED = AttributePath.of("saved");

    /**
     * Attribute that is set when the partition gets its first subscription. A change of the head triggers a delivery
     * (through DynamoDB Streams) only if this attribute is set.
     */
    public static final AttributePath SUBSCRIBED_FLAG = AttributePath.of("push");

    /**
     * Attribute that starts delivery to subscribers without an append, for example when a subscription is resumed.
     * Writing a new random number to this attribute causes a DynamoDB Streams event, which starts the delivery.
     */
    public static final AttributePath DELIVERY_TRIGGER = AttributePath.of("woken");

    public static final ItemValue SUBSCRIBED = ItemValue.of("1");

    /**
     * A special value of {@code cleaned}. It says that the segments may have offset gaps, although nothing was
     * compacted.
     */
    public static final long CLEANED_FOR_GAPS = 1;

    private static final String SORT_KEY = "H";

    /**
     * The offsets that divide a log into its parts. The segments come first, then the pages, then the tail.
     *
     * @param low the log start offset
     * @param high the high watermark: the offset that the next new record will get
     * @param sealed the offset at which the pages end and the tail begins
     * @param merged the offset at which the segments end and the pages begin
     * @param cleaned the offset below which all segments are compacted
     * @param erased an upper bound (exclusive) for the offsets of all erasure requests ({@link ErasureRequests}) that
     *     the partition has ever had. It is not stored until the first request.
     * @param dropped the offset gaps that restores have left. They are stored as one list with the start and end of
     *     each gap, which is omitted if there are no gaps.
     */
    public record Offsets(
            long low, long high, long sealed, long merged, long cleaned, long erased, DroppedOffsets dropped) {

        /** Returns the offset below which a compaction or an erasure may have removed records. */
        public long thinned() {
            return Math.max(cleaned, Math.min(erased, merged));
        }
    }

    /**
     * What a lookup by timestamp needs to know about the segments and pages. Does not cover the tail.
     *
     * @param maxTimestampMs the largest timestamp from {@code fromOffset} on; -1 if there is none
     * @param indexVersion the version of the time index that lookups by timestamp must use; 0 if there is no index.
     *     Each rebuild of the index creates a new version.
     * @param fromOffset the log start when the computation of {@code maxTimestampMs} last began from scratch. If the
     *     log start is higher now, {@code maxTimestampMs} can belong to a deleted record.
     */
    public record TimeIndexState(long maxTimestampMs, long indexVersion, long fromOffset) {}

    /**
     * Fencing values, which make stale appends fail. An append checks them in its conditional update of the head. The
     * numbers never decrease.
     *
     * @param objectCutoffMs an append fails if the object with its batch was created before this time. The sweep may
     *     already have deleted such an object as unused.
     * @param fencingCounter incremented to make all in-flight appends fail, such as one that timed out but may still
     *     arrive
     * @param offloadedBelow lets an append detect that it has read a stale {@link IdleProducerItem}, or missed a new
     *     one. When a producer's state moves to such an item, this offset is raised above the producer's last batch. It
     *     is 0 until then.
     * @param leaderToken only one server, the leader, may append to a partition of {@code __consumer_offsets}. Each new
     *     leader writes a unique token here, so that appends of the old leader fail. Empty for ordinary topics.
     */
    public record Fencing(long objectCutoffMs, long fencingCounter, long offloadedBelow, Optional<String> leaderToken) {
        /** Creates the fencing values of a partition that has no leader, so that every server may append. */
        public Fencing(long objectCutoffMs, long fencingCounter, long offloadedBelow) {
            this(objectCutoffMs, fencingCounter, offloadedBelow, Optional.empty());
        }
    }

    public PartitionHead {
        tail = List.copyOf(tail);
        producers = Map.copyOf(producers);
    }

    /** Creates a head with the oldest layout that can hold its tail. */
    public PartitionHead(
            Offsets offsets,
            List<BatchReference> tail,
            TimeIndexState timeIndex,
            Fencing fencing,
            long sizeBytes,
            Map<Long, ProducerState> producers,
            OpenTransactions transactions) {
        this(
                offsets,
                tail,
                timeIndex,
                fencing,
                sizeBytes,
                0,
                SizeCount.NONE,
                producers,
                transactions,
                BatchReference.layoutOf(tail));
    }

    /**
     * Returns the head of a new, empty partition.
     *
     * @param objectCutoffMs an append fails if the object with its batch was created before this time
     */
    public static PartitionHead empty(long objectCutoffMs) {
        return empty(objectCutoffMs, 0);
    }

    /**
     * Works like {@link #empty(long)}, but the log begins at {@code start}. All lower offsets are recorded as a gap.
     */
    public static PartitionHead empty(long objectCutoffMs, long start) {
        return new PartitionHead(
                new Offsets(
                        start,
                        start,
                        start,
                        start,
                        0,
                        0,
                        start == 0 ? DroppedOffsets.NONE : DroppedOffsets.NONE.plus(0, start)),
                List.of(),
                new TimeIndexState(-1, 1, start),
                new Fencing(objectCutoffMs, 0, 0),
                0,
                Map.of(),
                OpenTransactions.NONE);
    }

    public static ItemKey key(PartitionId partition) {
        return new ItemKey(PartitionItemKeys.partitionKey(partition), SORT_KEY);
    }

    /** Returns the partition whose head has this key. Returns empty if the key belongs to another kind of item. */
    public static Optional<PartitionId> partitionOf(ItemKey key) {
        return key.sortKey().equals(SORT_KEY) ? PartitionItemKeys.partitionOf(key.partitionKey()) : Optional.empty();
    }

    /**
     * Makes an update append these references to the tail. If one of them is a run, the update also sets the version of
     * the head to 3. A process that cannot read runs then fails the condition of its own append. Otherwise it would
     * append, fail to decode the response, and make its client send the batch again.
     */
    public static ItemUpdate.Builder appendToTail(
            ItemUpdate.Builder update, List<? extends BatchReference> references) {
        long layout = BatchReference.layoutOf(references);
        if (layout > ItemFormatVersion.CURRENT) {
            update.set(ItemFormatVersion.PATH, ItemValue.of(layout));
        }
        return update.append(
                TAIL, references.stream().map(BatchReference::packed).toList());
    }

    /** Returns the update that sets {@code erased}, unless another process has raised it further. */
    public ItemUpdate raiseErased(long end) {
        return ItemUpdate.builder()
                .when(ItemFormatVersion.currentCondition())
                .when(offsets.erased() == 0 ? ItemCondition.absent(ERASED) : ItemCondition.atMost(ERASED, end))
                .set(ERASED, ItemValue.of(end))
                .build();
    }

    /**
     * Returns the update that commits an empty segment, which turns the offsets from the high watermark up to
     * {@code end} into a gap. The update fails if anything has been appended or merged since this head was read.
     */
    public ItemUpdate dropUpTo(long end) {
        return ItemUpdate.builder()
                .when(ItemFormatVersion.currentCondition())
                .when(ItemCondition.equal(HIGH, ItemValue.of(offsets.high())))
                .when(ItemCondition.equal(MERGED, ItemValue.of(offsets.merged())))
                .set(HIGH, ItemValue.of(end))
                .set(SEALED, ItemValue.of(end))
                .set(MERGED, ItemValue.of(end))
                .set(CLEANED, ItemValue.of(Math.max(offsets.cleaned(), CLEANED_FOR_GAPS)))
                .set(DROPPED, encode(offsets.dropped().plus(offsets.high(), end)))
                .build();
    }

    public static AttributePath producer(long producerId) {
        return ProducerStateCodec.state(producerId);
    }

    public static AttributePath producerOffset(long producerId) {
        return ProducerStateCodec.newestOffset(producerId);
    }

    /** Returns the path of the attribute that holds the first offset of an open transaction. */
    public static AttributePath openTransaction(ProducerAndTransactionNumber transaction) {
        return OpenTransactions.openPath(transaction);
    }

    /** Returns the path of the attribute that marks this transaction as being aborted. */
    public static AttributePath abortingTransaction(ProducerAndTransactionNumber transaction) {
        return OpenTransactions.abortingPath(transaction);
    }

    /** Returns the size of all batches in the store, which is {@link #sizeBytes} minus what compression has saved. */
    public long storedBytes() {
        return Math.clamp(sizeBytes - savedBytes, 0, Math.max(0, sizeBytes));
    }

    public long objectCutoffMs() {
        return fencing.objectCutoffMs();
    }

    public List<BatchReferenceWithOffset> tailWithOffsets() {
        return BatchReferenceWithOffset.assignOffsets(offsets.sealed(), tail);
    }

    public Optional<ProducerState> knownProducer(long producerId) {
        return Optional.ofNullable(producers.get(producerId));
    }

    /**
     * Returns a copy of this head with the producer's new state.
     *
     * @param begun the transaction that the producer's newest batch opens, if any
     */
    public PartitionHead withProducer(
            long producerId, ProducerState state, Optional<ProducerAndTransactionNumber> begun) {
        Map<Long, ProducerState> states = new HashMap<>(producers);
        states.put(producerId, state);
        OpenTransactions open = begun.map(transaction ->
                        transactions.with(transaction, state.newestOffset().orElseThrow()))
                .orElse(transactions);
        return new PartitionHead(
                offsets, tail, timeIndex, fencing, sizeBytes, savedBytes, sizeCount, states, open, layout);
    }

    /** Returns the largest record timestamp, or -1 if there is none. Can be too high after records were deleted. */
    public long maxTimestampMs() {
        long maxMs = timeIndex.maxTimestampMs();
        for (BatchReference batch : tail) {
            maxMs = Math.max(maxMs, batch.maxTimestampMs());
        }
        return maxMs;
    }

    /**
     * Returns the last stable offset (KIP-98). It never decreases, and is never below the log start.
     *
     * <p>An aborted transaction counts as open until its {@link AbortedTransaction} item is stored. Without that item,
     * readers would not know that they must skip the transaction's records.
     */
    public long lastStableOffset() {
        return transactions
                .lowestFirstOffset()
                .map(first -> Math.max(offsets.low(), first))
                .orElse(offsets.high());
    }

    public Item encode() {
        List<ItemValue> references =
                tail.stream().map(reference -> ItemValue.of(reference.packed())).toList();
        ItemBuilder item = new ItemBuilder().version(layout);
        fencing.leaderToken().ifPresent(leaderToken -> item.set(LEADER_TOKEN, ItemValue.of(leaderToken)));
        if (offsets.erased() > 0) {
            item.set(ERASED, ItemValue.of(offsets.erased()));
        }
        if (savedBytes != 0) {
            item.set(SAVED, ItemValue.of(savedBytes));
        }
        sizeCount.encodeInto(item);
        if (!offsets.dropped().ranges().isEmpty()) {
            item.set(DROPPED, encode(offsets.dropped()));
        }
        return item.set(LOW, ItemValue.of(offsets.low()))
                .set(HIGH, ItemValue.of(offsets.high()))
                .set(SEALED, ItemValue.of(offsets.sealed()))
                .set(MERGED, ItemValue.of(offsets.merged()))
                .set(CLEANED, ItemValue.of(offsets.cleaned()))
                .set(TAIL, new ItemValue.Sequence(references))
                .set(MAX_TIMESTAMP, ItemValue.of(timeIndex.maxTimestampMs()))
                .set(INDEX, ItemValue.of(timeIndex.indexVersion()))
                .set(MAX_TIMESTAMP_FROM_OFFSET, ItemValue.of(timeIndex.fromOffset()))
                .set(OBJECT_CUTOFF, ItemValue.of(fencing.objectCutoffMs()))
                .set(FENCING_COUNTER, ItemValue.of(fencing.fencingCounter()))
                .set(OFFLOADED_BELOW, ItemValue.of(fencing.offloadedBelow()))
                .set(SIZE, ItemValue.of(sizeBytes))
                .set(ProducerStateCodec.STATES, ProducerStateCodec.encodeStates(producers))
                .set(ProducerStateCodec.NEWEST_OFFSETS, ProducerStateCodec.encodeNewestOffsets(producers))
                .set(OpenTransactions.OPEN, transactions.encodeOpen())
                .set(OpenTransactions.ABORTING, transactions.encodeAborting())
                .build();
    }

    private static ItemValue encode(DroppedOffsets dropped) {
        return new ItemValue.Sequence(dropped.ranges().stream()
                .flatMap(range -> Stream.of(ItemValue.of(range.from()), ItemValue.of(range.to())))
                .toList());
    }

    private static DroppedOffsets decodeDropped(AttributeReader attributes) {
        DroppedOffsets dropped = DroppedOffsets.NONE;
        List<ItemValue> bounds =
                attributes.item().valueAt(DROPPED).isPresent() ? attributes.list(DROPPED.attribute()) : List.of();
        for (int i = 1; i < bounds.size(); i += 2) {
            if (!(bounds.get(i - 1) instanceof ItemValue.Number from && bounds.get(i) instanceof ItemValue.Number to)) {
                throw attributes.damaged(DROPPED.attribute(), "a list of offsets");
            }
            dropped = dropped.plus(from.value(), to.value());
        }
        return dropped;
    }

    public static PartitionHead decode(ItemKey key, Item item) {
        AttributeReader attributes =
                ItemFormatVersion.read("head of " + key.partitionKey(), item, ItemFormatVersion.NEWEST);
        PartitionHead head = new PartitionHead(
                new Offsets(
                        attributes.number(LOW),
                        attributes.number(HIGH),
                        attributes.number(SEALED),
                        attributes.number(MERGED),
                        attributes.number(CLEANED),
                        attributes.numberOrZero(ERASED.attribute()),
                        decodeDropped(attributes)),
                attributes.list(TAIL.attribute()).stream()
                        .map(element -> reference(attributes, element))
                        .toList(),
                new TimeIndexState(
                        attributes.number(MAX_TIMESTAMP),
                        attributes.number(INDEX),
                        attributes.number(MAX_TIMESTAMP_FROM_OFFSET)),
                new Fencing(
                        attributes.number(OBJECT_CUTOFF),
                        attributes.number(FENCING_COUNTER),
                        attributes.number(OFFLOADED_BELOW),
                        attributes.optionalText(LEADER_TOKEN)),
                attributes.number(SIZE),
                attributes.numberOrZero(SAVED.attribute()),
                SizeCount.decode(attributes),
                ProducerStateCodec.decode(attributes),
                OpenTransactions.decode(attributes),
                attributes.version());
        attributes.requireVersionFor(TAIL.attribute(), head.tail);
        if (head.offsets.sealed() + BatchReference.offsetCount(head.tail) != head.offsets.high()) {
            throw attributes.damaged(TAIL.attribute(), "the batches from the sealed offset to the high watermark");
        }
        return head;
    }

    private static BatchReference reference(AttributeReader attributes, ItemValue element) {
        if (element instanceof ItemValue.Blob blob) {
            return BatchReference.unpack(blob.value());
        }
        throw attributes.damaged(TAIL.attribute(), "a list of batch references");
    }
}
