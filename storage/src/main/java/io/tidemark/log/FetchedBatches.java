package io.tidemark.log;

import io.tidemark.record.StoredBatch;
import io.tidemark.record.TransactionResult;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;

/**
 * The result of a successful fetch.
 *
 * @param nextOffset where the next fetch must start. It can advance even if {@code batches} is empty.
 * @param batches complete batches in offset order. The first batch may begin before the requested offset, as in Kafka.
 * @param bytes the same batches, one after the other, as a Kafka client gets them. This is a slice of the buffer that
 *     the fetch has filled, not a copy.
 * @param abortedTransactions the aborted transactions with records in these batches, as in Kafka's Fetch response;
 *     empty for READ_UNCOMMITTED. {@link #visibleBatches} filters out their batches.
 */
public record FetchedBatches(
        long highWatermark,
        long lastStableOffset,
        long logStartOffset,
        long nextOffset,
        List<StoredBatch> batches,
        ByteBuffer bytes,
        List<AbortedRecords> abortedTransactions)
        implements FetchResult {

    public record AbortedRecords(long producerId, long firstOffset) {}

    public FetchedBatches {
        batches = List.copyOf(batches);
        abortedTransactions = List.copyOf(abortedTransactions);
    }

    /**
     * Returns the batches that a consumer sees. Markers are always hidden, and READ_COMMITTED also hides aborted
     * batches.
     *
     * <p>The rules are those of Kafka's consumer, in
     * {@code org.apache.kafka.clients.consumer.internals.CompletedFetch}.
     */
    public List<StoredBatch> visibleBatches(IsolationLevel isolation) {
        if (isolation == IsolationLevel.READ_UNCOMMITTED) {
            return batches.stream().filter(batch -> !batch.isControl()).toList();
        }
        Queue<AbortedRecords> upcoming = new PriorityQueue<>(Comparator.comparingLong(AbortedRecords::firstOffset));
        upcoming.addAll(abortedTransactions);
        Set<Long> aborting = new HashSet<>();
        List<StoredBatch> visible = new ArrayList<>();
        for (StoredBatch batch : batches) {
            while (!upcoming.isEmpty() && upcoming.element().firstOffset() <= batch.lastOffset()) {
                aborting.add(upcoming.remove().producerId());
            }
            if (batch.isControl()) {
                batch.transactionResult()
                        .filter(TransactionResult.ABORT::equals)
                        .flatMap(_ -> batch.producerId())
                        .ifPresent(aborting::remove);
            } else if (!batch.isTransactional()
                    || batch.producerId().filter(aborting::contains).isEmpty()) {
                visible.add(batch);
            }
        }
        return visible;
    }

    /** Returns the result for a partition without new batches. */
    public static FetchedBatches none(PartitionOffsets offsets, long offset) {
        return new FetchedBatches(
                offsets.highWatermark(),
                offsets.lastStableOffset(),
                offsets.logStartOffset(),
                offset,
                List.of(),
                ByteBuffer.allocate(0),
                List.of());
    }

    /** Returns the offsets of the partition at the time of the fetch. */
    public PartitionOffsets offsets() {
        return new PartitionOffsets(logStartOffset, lastStableOffset, highWatermark);
    }

    /** Returns the total size of the batches. */
    public int sizeBytes() {
        return bytes.remaining();
    }

    FetchedBatches withOffsets(PartitionOffsets offsets) {
        return new FetchedBatches(
                offsets.highWatermark(),
                offsets.lastStableOffset(),
                offsets.logStartOffset(),
                nextOffset,
                batches,
                bytes,
                abortedTransactions);
    }

    /**
     * Returns a copy without batches, for when they exceed the size limit of the fetch.
     *
     * @param offset where this fetch started; the next fetch must start there again
     */
    FetchedBatches withoutBatches(long offset) {
        return none(offsets(), offset);
    }
}
