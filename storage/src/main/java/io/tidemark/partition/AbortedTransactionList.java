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
 * <p>Maintenance can delete an {@link AbortedTransaction} during a read. The reader notices and retries in both
 * possible cases:
 *
 * <ul>
 *   <li>The abort marker is in a segment or page. Maintenance deletes that segment or page first, so reading it fails.
 *   <li>The abort marker is in the head's tail. This class checks that each such marker has its transaction in the
 *       list.
 * </ul>
 *
 * @param transactions the aborted transactions that end at or above the reader's offset and begin below {@code end}, in
 *     the order of their markers
 * @param end the offset at which the reader must stop. This is the last stable offset. It is lower if there are too
 *     many aborted transactions to load them all.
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
                // All aborted transactions that begin below last.stableOffset() are now loaded. End the fetch at that
                // offset, to avoid more queries.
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
     * Checks that no aborted transaction of the tail is missing from {@code found}. Only checks abort markers from
     * offset {@code from} to {@code to}.
     *
     * <p>Ignores aborts that are still in progress, because the reader stops before their records.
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
