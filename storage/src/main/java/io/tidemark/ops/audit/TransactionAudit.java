package io.tidemark.ops.audit;

import io.tidemark.layout.AbortedTransaction;
import io.tidemark.layout.PartitionHead;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.TransactionResult;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemStore;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that a partition's transaction markers, head and {@link AbortedTransaction} items are consistent. Not
 * thread-safe.
 *
 * <p>Missing records are allowed, because compaction may have removed them.
 */
final class TransactionAudit {
    /**
     * Maximum number of aborted transactions that an audit checks in one partition. This limits the memory that it
     * needs.
     */
    static final int MAX_ABORTED = 100_000;

    private static final int ITEMS_PER_QUERY = 500;

    private final PartitionUnderAudit partition;
    private final PartitionHead head;
    private final AuditReportBuilder findings;
    /** The partition's {@link AbortedTransaction} items, by the offset of their abort marker. */
    private final Map<Long, AbortedTransaction> aborted = new HashMap<>();

    private boolean allAbortedLoaded;
    /**
     * Transactions whose records were already checked, but whose end marker was not found yet. The key is the producer
     * id, and the value is the first offset of the transaction.
     */
    private final Map<Long, Long> unfinished = new HashMap<>();

    private TransactionAudit(PartitionUnderAudit partition, AuditReportBuilder findings) {
        this.partition = partition;
        this.head = partition.head();
        this.findings = findings;
    }

    /** Creates the audit of one partition, and checks the offsets of its open and aborted transactions. */
    static TransactionAudit load(ItemStore items, PartitionUnderAudit partition, AuditReportBuilder findings) {
        TransactionAudit check = new TransactionAudit(partition, findings);
        check.checkHead();
        check.loadAborted(new ItemIterator(
                items,
                AbortedTransaction.from(partition.id(), partition.offsets().low(), ITEMS_PER_QUERY)));
        return check;
    }

    private void checkHead() {
        long high = head.offsets().high();
        head.transactions().open().forEach((producer, first) -> {
            if (first < 0 || first >= high) {
                wrong("the transaction of producer " + producer + " starts at offset " + first
                        + ", but the high watermark is " + high);
            }
        });
        head.transactions().aborting().forEach((producer, marker) -> {
            Optional<Long> first = head.transactions().firstOffset(producer);
            if (marker >= high || first.filter(offset -> offset < marker).isEmpty()) {
                wrong("the transaction of producer " + producer + " has its abort marker at offset " + marker
                        + ", but starts at "
                        + first.map(offset -> "offset " + offset).orElse("no offset"));
            }
        });
    }

    private void loadAborted(ItemIterator entries) {
        long stableOffset = 0;
        while (aborted.size() < MAX_ABORTED && entries.hasNext()) {
            ItemQueryResult.ItemWithKey entry = entries.next();
            String where = partition.name() + " " + entry.key().sortKey();
            Optional<AbortedTransaction> decoded =
                    findings.decode(where, () -> AbortedTransaction.decode(entry.key(), entry.item()));
            if (decoded.isPresent()) {
                checkAborted(decoded.get(), stableOffset);
                stableOffset = Math.max(stableOffset, decoded.get().stableOffset());
            }
        }
        allAbortedLoaded = !entries.hasNext();
    }

    /**
     * Reports an aborted transaction whose stored first offset is impossible. The first offset must be below the
     * transaction's abort marker, and at least {@code stableOffset}.
     *
     * @param stableOffset lowest possible first offset. An earlier {@link AbortedTransaction} item says that all
     *     transactions that began below this offset had already ended.
     */
    private void checkAborted(AbortedTransaction transaction, long stableOffset) {
        aborted.put(transaction.markerOffset(), transaction);
        String name = "the transaction aborted at offset " + transaction.markerOffset() + " starts at offset "
                + transaction.firstOffset();
        if (transaction.firstOffset() >= transaction.markerOffset()) {
            wrong(name);
        }
        if (transaction.firstOffset() < stableOffset) {
            wrong(name + ", but an earlier A# item has the last stable offset " + stableOffset);
        }
    }

    /**
     * Checks one batch. If it is a transaction marker, the head and the stored list of aborted transactions must agree
     * with it. Call this for all batches of the partition, in offset order.
     */
    void check(StoredBatch batch) {
        if (batch.lastOffset() < head.offsets().low() || !batch.isTransactional()) {
            return;
        }
        long producerId = batch.producerId().orElse(-1L);
        if (batch.isControl()) {
            checkMarker(batch, producerId);
        } else {
            unfinished.putIfAbsent(producerId, batch.baseOffset());
        }
    }

    private void checkMarker(StoredBatch marker, long producerId) {
        long offset = marker.baseOffset();
        boolean isAbort = marker.transactionResult()
                .filter(TransactionResult.ABORT::equals)
                .isPresent();
        // While an abort is still in progress, its AbortedTransaction item may not exist yet.
        boolean isAborting = head.transactions().aborting().containsValue(offset);
        Optional<AbortedTransaction> item = Optional.ofNullable(aborted.get(offset));
        if (item.isPresent()) {
            checkItem(item.get(), isAbort, producerId);
        } else if (isAbort && allAbortedLoaded && !isAborting) {
            wrong("there is no A# item for the abort marker at offset " + offset);
        }
        if (!isAborting) {
            unfinished.remove(producerId);
        }
    }

    private void checkItem(AbortedTransaction item, boolean isAbort, long producerId) {
        if (!isAbort || item.producerId() != producerId) {
            wrong("an A# item says that producer " + item.producerId() + " aborted at offset " + item.markerOffset()
                    + ", but the marker there is a different one");
        }
        long firstOffset = unfinished.getOrDefault(producerId, Long.MAX_VALUE);
        if (item.firstOffset() > firstOffset) {
            wrong("the transaction aborted at offset " + item.markerOffset() + " starts at offset " + firstOffset
                    + ", but its A# item says " + item.firstOffset());
        }
    }

    /**
     * Reports transactions that have records, but neither an end marker nor an entry in the head's list of open
     * transactions. Call this after all batches of the partition were checked.
     */
    void checkUnfinished() {
        unfinished.forEach((producerId, first) -> {
            if (head.transactions().openOf(producerId).isEmpty()) {
                wrong("producer " + producerId + " has records from offset " + first
                        + " onward in a transaction that is neither open nor ended");
            }
        });
    }

    private void wrong(String detail) {
        findings.add(AuditRule.TRANSACTION_IS_CONSISTENT, partition.name(), detail);
    }
}
