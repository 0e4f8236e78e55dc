package io.tidemark.ops.repair;

import io.tidemark.layout.AbortedTransaction;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SegmentOrPage;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.producer.ProducerAndTransactionNumber;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.TimestampType;
import io.tidemark.record.TransactionMarker;
import io.tidemark.record.TransactionResult;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.PartitionId;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds the markers that were lost with a block, although records of their transaction survive. Without a marker, these
 * records would count as a part of the producer's next transaction. Gets batches and gaps in offset order. Used by one thread.
 *
 * <p>Each abort is in an {@link AbortedTransaction} item or in the head, and so is each open transaction. Every other
 * transaction is committed. Its marker lay in a gap between its last surviving record and the producer's next surviving batch.
 * Transactions are handled in the order of that next batch, and take the first free offset. So there is one for each.
 */
final class MarkerPlanner {
    /** A new marker has no time, because any time could contradict the time index. */
    static final long TIMESTAMP = SegmentOrPage.NO_TIMESTAMP;

    private static final int ITEMS_PER_QUERY = 100;

    private final ItemStore items;
    private final PartitionId partition;
    private final PartitionHead head;
    private final Map<Long, LastBatch> unended = new HashMap<>();
    private final NavigableMap<Long, TransactionMarker> markers = new TreeMap<>();

    /** Maps the first offset of each gap to its last one. */
    private final NavigableMap<Long, Long> gaps = new TreeMap<>();

    private record LastBatch(long producerId, short epoch, long offset) {}

    private record Abort(long firstOffset, long markerOffset) {}

    /** @param head was read before the batches */
    MarkerPlanner(ItemStore items, PartitionId partition, PartitionHead head) {
        this.items = items;
        this.partition = partition;
        this.head = head;
    }

    /** Takes offsets of a block that no surviving batch covers. */
    void addGap(long first, long last) {
        long oldest =
                unended.values().stream().mapToLong(LastBatch::offset).min().orElse(Long.MAX_VALUE);
        gaps.put(first, last);
        gaps.headMap(oldest).clear();
    }

    void add(StoredBatch batch) {
        if (!batch.isTransactional()) {
            return;
        }
        long producerId = batch.producerId().orElseThrow();
        Optional<LastBatch> records = batch.producer()
                .map(producer -> new LastBatch(producerId, producer.producerEpoch(), batch.lastOffset()));
        Optional.ofNullable(unended.remove(producerId))
                .ifPresent(last -> endBefore(
                        last,
                        batch.baseOffset(),
                        records.filter(next -> next.epoch() != last.epoch()).isPresent()));
        records.ifPresent(last -> unended.put(producerId, last));
    }

    /** Returns the markers to add, by offset. Call it after the last batch. */
    NavigableMap<Long, TransactionMarker> finish() {
        unended.values().forEach(last -> endBefore(last, head.offsets().high(), /* isLast= */ true));
        return markers;
    }

    /**
     * Plans the marker of a transaction, if it lay before the offset {@code next}.
     *
     * @param isLast whether it is known that the batch at {@code next} is no part of this transaction
     */
    private void endBefore(LastBatch last, long next, boolean isLast) {
        if (gaps.higherKey(last.offset()) == null) {
            return;
        }
        Optional<ProducerAndTransactionNumber> open = head.transactions().openOf(last.producerId());
        long openFrom = open.flatMap(head.transactions()::firstOffset).orElse(Long.MAX_VALUE);
        Optional<Abort> abort = findAbort(last, next)
                .or(() -> open.flatMap(head.transactions()::abortMarker).map(marker -> new Abort(openFrom, marker)));
        long abortedFrom = abort.map(Abort::firstOffset).orElse(Long.MAX_VALUE);
        if (abortedFrom <= last.offset()) {
            abort.map(Abort::markerOffset)
                    .filter(offset -> offset < next)
                    .ifPresent(offset -> put(offset, last, TransactionResult.ABORT));
        } else if (openFrom > last.offset() && (isLast || Math.min(abortedFrom, openFrom) <= next)) {
            put(freeOffsetAfter(last), last, TransactionResult.COMMIT);
        }
    }

    /** Returns the producer's first abort after this batch, if that transaction may have begun at or below {@code next}. */
    private Optional<Abort> findAbort(LastBatch last, long next) {
        for (AbortedTransaction aborted : ItemIterator.each(
                items,
                AbortedTransaction.from(partition, last.offset(), ITEMS_PER_QUERY),
                AbortedTransaction::decode)) {
            if (aborted.producerId() == last.producerId()) {
                return Optional.of(new Abort(aborted.firstOffset(), aborted.markerOffset()));
            }
            if (aborted.stableOffset() > next) {
                break;
            }
        }
        return Optional.empty();
    }

    private long freeOffsetAfter(LastBatch last) {
        for (Map.Entry<Long, Long> gap : gaps.tailMap(last.offset()).entrySet()) {
            for (long offset = gap.getKey(); offset <= gap.getValue(); offset++) {
                if (!markers.containsKey(offset)
                        && !head.transactions().aborting().containsValue(offset)
                        && items.get(AbortedTransaction.key(partition, offset)).isEmpty()) {
                    return offset;
                }
            }
        }
        throw new UnreadableItemException("the transaction at offset " + last.offset() + " is neither open nor ended");
    }

    private void put(long offset, LastBatch last, TransactionResult result) {
        markers.put(
                offset,
                new TransactionMarker(last.producerId(), last.epoch(), result, TimestampType.CREATE_TIME, TIMESTAMP));
    }
}
