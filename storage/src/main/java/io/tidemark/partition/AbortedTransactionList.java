package io.tidemark.partition;

import io.tidemark.layout.AbortedTransaction;
import io.tidemark.layout.BatchReference;
import io.tidemark.layout.BatchReferenceWithOffset;
import io.tidemark.layout.PartitionHead;
import io.tidemark.record.TransactionResult;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * The aborted transactions that a READ_COMMITTED reader must skip, from a given offset on.
 *
 * <p>A reader must load the partition head first, then this list, then the segments and pages. In another order, it
 * could return aborted records as committed.
 *
 * <p>The reason: this list is loaded from {@link AbortedTransaction} items, which maintenance can delete during a read.
 * Maintenance deletes such an item only after the segment or page with its abort marker. So if this list misses a
 * transaction, loading that segment or page afterwards fails, and the read is retried. For a marker in the tail,
 * {@link #checkTail} makes the read fail.
 *
 * @param transactions the aborted transactions that end at or above the reader's offset and begin below {@code end}, in
 *     the order of their markers
 * @param end the offset at which the reader must stop: the last stable offset, or lower if the list is incomplete
 */
public record AbortedTransactionList(List<AbortedTransaction> transactions, long end) {
    /** Maximum number of aborted transactions that one query returns. */
    static final int PER_QUERY = 100;

    public AbortedTransactionList {
        transactions = List.copyOf(transactions);
    }

    /** The aborted transactions for a reader that goes backwards, and stops at {@code from}. */
    public record Last(long from, List<AbortedTransaction> transactions) {}

    /**
     * Returns a short list that is complete for some offsets below {@code end}, down to at most {@code lowest}.
     *
     * @param expectedRecords if the tail has more, the list is only for the tail, which usually needs no query
     */
    static Last readLast(
            ItemStore items, PartitionId partition, PartitionHead head, long lowest, long end, long expectedRecords) {
        long from = Math.max(lowest, head.offsets().sealed());
        if (from > lowest && end - expectedRecords <= from) {
            List<AbortedTransaction> newest = lastBelow(items, partition, Long.MAX_VALUE);
            from = Math.max(lowest, startOf(newest));
            if (from < end) {
                checkTail(head, newest, from, Long.MAX_VALUE);
                return new Last(from, newest);
            }
            from = Math.max(lowest, startOf(lastBelow(items, partition, end)));
        }
        return new Last(from, read(items, partition, head, from, end - 1).transactions());
    }

    private static List<AbortedTransaction> lastBelow(ItemStore items, PartitionId partition, long end) {
        List<AbortedTransaction> found = new ArrayList<>();
        ItemIterator stored = new ItemIterator(items, AbortedTransaction.lastBelow(partition, end, PER_QUERY / 2));
        while (found.size() < PER_QUERY / 2 && stored.hasNext()) {
            ItemQueryResult.ItemWithKey entry = stored.next();
            found.add(0, AbortedTransaction.decode(entry.key(), entry.item()));
        }
        return found;
    }

    /** Returns the offset from which the result of {@link #lastBelow} has every marker. */
    private static long startOf(List<AbortedTransaction> last) {
        return last.size() < PER_QUERY / 2 ? 0 : last.get(0).markerOffset();
    }

    /** Returns a list that is complete at least for the offsets from {@code offset} to {@code lastOffset}. */
    static AbortedTransactionList read(
            ItemStore items, PartitionId partition, PartitionHead head, long offset, long lastOffset) {
        long lastStable = head.lastStableOffset();
        // The marker of an aborted transaction follows its records, so the tail shows whether there is one.
        if (offset >= head.offsets().sealed() && abortMarkersInTail(head).noneMatch(marker -> marker >= offset)) {
            return new AbortedTransactionList(List.of(), lastStable);
        }
        List<AbortedTransaction> found = new ArrayList<>();
        ItemIterator stored = new ItemIterator(items, AbortedTransaction.from(partition, offset, PER_QUERY));
        while (stored.hasNextPage()) {
            stored.nextPage().forEach(entry -> found.add(AbortedTransaction.decode(entry.key(), entry.item())));
            if (stored.hasNextPage() && !found.isEmpty()) {
                AbortedTransaction last = found.getLast();
                // Stop loading early if possible. Transactions that aborted after `last` have no records below
                // last.stableOffset(). So the list is already complete for a reader that stops at that offset.
                if (last.stableOffset() > lastOffset) {
                    checkTail(head, found, offset, last.markerOffset());
                    return new AbortedTransactionList(found, Math.min(lastStable, last.stableOffset()));
                }
            }
        }
        checkTail(head, found, offset, Long.MAX_VALUE);
        return new AbortedTransactionList(found, lastStable);
    }

    /**
     * Checks that each abort marker in the tail has its transaction in {@code found}. Checks only the offsets
     * {@code from} to {@code to}, inclusive.
     *
     * <p>Maintenance may have deleted an {@link AbortedTransaction} item after the head was read. A READ_COMMITTED
     * reader would then not know about that abort, and would return the aborted records.
     *
     * <p>An abort that is still in progress may have no item yet. This is safe, because the reader stops before the
     * records of that transaction.
     *
     * @throws StalePartitionHeadException if an aborted transaction is missing
     */
    private static void checkTail(PartitionHead head, List<AbortedTransaction> found, long from, long to) {
        Set<Long> known = found.stream().map(AbortedTransaction::markerOffset).collect(Collectors.toSet());
        known.addAll(head.transactions().aborting().values());
        abortMarkersInTail(head)
                .filter(offset -> from <= offset && offset <= to && !known.contains(offset))
                .findFirst()
                .ifPresent(offset -> {
                    throw new StalePartitionHeadException(
                            "the aborted transaction of the marker at offset " + offset + " is missing");
                });
    }

    private static LongStream abortMarkersInTail(PartitionHead head) {
        return head.tailWithOffsets().stream()
                .filter(batch -> batch.reference() instanceof BatchReference.Marker marker
                        && marker.result() == TransactionResult.ABORT)
                .mapToLong(BatchReferenceWithOffset::baseOffset);
    }
}
