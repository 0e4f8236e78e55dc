package io.tidemark.partition;

import io.tidemark.layout.AbortedTransaction;
import io.tidemark.layout.BatchReference;
import io.tidemark.layout.BatchReferenceWithOffset;
import io.tidemark.layout.PartitionHead;
import io.tidemark.record.TransactionResult;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The aborted transactions that a READ_COMMITTED reader must skip, from a given offset on.
 *
 * <p>A reader must load the partition head first, then this list, then the segments and pages. In another order, it
 * could return aborted records as committed.
 *
 * <p>The reason: each aborted transaction has its own item, which maintenance can delete during a read. This list then
 * lacks that transaction, so the read must fail and be retried. Maintenance first deletes the segment or page with the
 * abort marker, and then the transaction's item. So the reader fails when it tries to load that segment or page. If the
 * marker is in the tail, {@link #checkTail} makes the read fail.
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

    static AbortedTransactionList read(ItemStore items, PartitionId partition, PartitionHead head, long offset) {
        long lastStable = head.lastStableOffset();
        List<AbortedTransaction> found = new ArrayList<>();
        ItemIterator stored = new ItemIterator(items, AbortedTransaction.from(partition, offset, PER_QUERY));
        while (stored.hasNextPage()) {
            stored.nextPage().forEach(entry -> found.add(AbortedTransaction.decode(entry.key(), entry.item())));
            if (stored.hasNextPage() && !found.isEmpty()) {
                AbortedTransaction last = found.get(found.size() - 1);
                // The aborted transactions that are not loaded yet have no records below last.stableOffset(). So a
                // reader below that offset needs no further query, but must stop at that offset.
                if (last.stableOffset() > offset) {
                    checkTail(head, found, offset, last.markerOffset());
                    return new AbortedTransactionList(found, Math.min(lastStable, last.stableOffset()));
                }
            }
        }
        checkTail(head, found, offset, Long.MAX_VALUE);
        return new AbortedTransactionList(found, lastStable);
    }

    /**
     * Checks that {@code found} has a transaction for each abort marker in the tail, from {@code from} to {@code to}.
     * Maintenance may have deleted a transaction's item after the head was read. Without this check, a READ_COMMITTED
     * reader would then return aborted records.
     *
     * <p>An abort that is still in progress may have no item yet. This is safe, because the reader stops before the
     * records of that transaction.
     *
     * @throws StalePartitionHeadException if an aborted transaction is missing
     */
    private static void checkTail(PartitionHead head, List<AbortedTransaction> found, long from, long to) {
        Set<Long> known = found.stream().map(AbortedTransaction::markerOffset).collect(Collectors.toSet());
        known.addAll(head.transactions().aborting().values());
        for (BatchReferenceWithOffset batch : head.tailWithOffsets()) {
            long offset = batch.baseOffset();
            boolean isAbort = batch.reference() instanceof BatchReference.Marker marker
                    && marker.result() == TransactionResult.ABORT;
            if (isAbort && from <= offset && offset <= to && !known.contains(offset)) {
                throw new StalePartitionHeadException(
                        "the aborted transaction of the marker at offset " + offset + " is missing");
            }
        }
    }
}
