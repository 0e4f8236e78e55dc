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
 * <p>Load the partition head first, then this list, then the segments and pages. Otherwise, aborted records could be
 * returned as committed.
 *
 * <p>Each aborted transaction is stored in its own item. Maintenance can delete that item during a read, so this list
 * can miss the transaction. Such a read must fail and be retried. If the abort marker is in the tail, {@link
 * #checkTail} notices the missing item. Otherwise, the reader fails to load the marker's segment or page. This works
 * because maintenance always deletes that segment or page before the item.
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
                // Avoid another query if the reader can make progress without it. The aborted transactions that are not
                // loaded yet have no records below last.stableOffset(). So the reader can safely read up to that
                // offset, and must stop there.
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
     * Checks that an aborted transaction was loaded for each abort marker in the tail, within the given offsets. One
     * can be missing if maintenance deleted its item after the head was read. Without this check, a READ_COMMITTED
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
