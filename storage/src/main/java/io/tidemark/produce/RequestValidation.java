package io.tidemark.produce;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.topic.TopicPartition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Validates the batches of one request in <i>parts</i> that fit into the {@link GrowthMemory}. Most requests have one
 * part. A batch that finds no memory waits: if it were refused, the next batch of its producer could overtake it. Used by
 * one thread at a time.
 */
final class RequestValidation {
    private final List<PartitionBatch> batches;
    private final Function<PartitionBatch, ResultOrError<PendingBatch>> check;
    private final GrowthMemory memory;
    private final Set<TopicPartition> seen = new HashSet<>();
    private int next;

    /** What the next batch grows by, if it has ended the last part. */
    private long missingBytes;

    RequestValidation(
            List<PartitionBatch> batches,
            Function<PartitionBatch, ResultOrError<PendingBatch>> check,
            GrowthMemory memory) {
        this.batches = batches;
        this.check = check;
        this.memory = memory;
    }

    boolean isComplete() {
        return next == batches.size();
    }

    /**
     * Takes the memory for the first batch of the next part. Call it before each part, and wait for the result.
     *
     * @param stored completes when that part is no longer in memory
     */
    CompletableFuture<Void> awaitMemory(CompletableFuture<?> stored) {
        long bytes = missingBytes;
        return bytes == 0
                ? CompletableFuture.completedFuture(null)
                : memory.reserve(bytes).thenRun(() -> releaseAfter(stored, bytes));
    }

    /** Checks batches until one finds no memory. That one is checked again in the next part, so no copy of it waits. */
    List<ResultOrError<PendingBatch>> nextPart(CompletableFuture<?> stored) {
        List<ResultOrError<PendingBatch>> part = new ArrayList<>();
        for (; !isComplete(); next++) {
            PartitionBatch sent = batches.get(next);
            ResultOrError<PendingBatch> checked = seen.contains(sent.partition())
                    ? ResultOrError.failure(
                            KafkaError.INVALID_REQUEST, "A request can have only one batch for each partition.")
                    : check.apply(sent);
            long growth = checked instanceof ResultOrError.Success<PendingBatch> valid
                    ? valid.value().sizeBytes() - sent.batch().size()
                    : 0;
            if (growth > missingBytes) {
                if (!memory.tryReserve(growth - missingBytes)) {
                    missingBytes = growth;
                    break;
                }
                releaseAfter(stored, growth - missingBytes);
            }
            missingBytes = 0;
            seen.add(sent.partition());
            part.add(checked);
        }
        return part;
    }

    private void releaseAfter(CompletableFuture<?> stored, long bytes) {
        CompletableFuture<?> _ = stored.whenComplete((_, _) -> memory.release(bytes));
    }
}
