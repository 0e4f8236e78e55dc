package io.tidemark.produce;

import io.tidemark.layout.BatchReference;
import io.tidemark.layout.BatchReferenceAtOffset;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.PartitionHead;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.PartitionId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Finds out whether an append with a lost reply has taken effect. Thread-safe.
 *
 * <p>First raises the fencing counter {@code turn} in the head. This makes a delayed append fail, because its condition
 * requires the old counter value. Then searches the log for the batch of the append.
 */
final class UncertainAppendResolver {
    /** Maximum number of tries to raise the fencing counter {@code turn} in the head. */
    static final int MAX_TRIES = 4;

    private static final int PAGES_PER_QUERY = 64;

    /**
     * Maximum number of queries of one search. More queries are needed only if this process was suspended for a very
     * long time.
     */
    private static final int MAX_QUERIES = 32;

    private static final Duration RETRY_PAUSE = Duration.ofMillis(50);

    private final PartitionHeadStore heads;
    private final RuntimeEnvironment environment;

    UncertainAppendResolver(PartitionHeadStore heads, RuntimeEnvironment environment) {
        this.heads = heads;
        this.environment = environment;
    }

    /** Says whether the append has taken effect. */
    sealed interface Result {

        /** The append has taken effect. The batch has this base offset. */
        record Found(long baseOffset, PartitionHead head) implements Result {}

        /** The append has not taken effect, and never will. */
        record NotAppended() implements Result {}

        /**
         * It stays unknown whether the append has taken effect: the store does not answer, or the pages to search were
         * deleted.
         */
        record Unclear() implements Result {}
    }

    /**
     * Finds out whether a lost append has taken effect.
     *
     * @param reference the first batch of the lost append
     * @param from the high watermark before the append was sent. The batch cannot have a lower offset.
     */
    Result find(PartitionId partition, BatchReference.InObject reference, long from) {
        Optional<ConditionalWriteResult<PartitionHead>> outcome = raiseTurn(partition);
        if (outcome.isEmpty()) {
            return new Result.Unclear();
        }
        if (!(outcome.get() instanceof ConditionalWriteResult.Applied<PartitionHead> applied)) {
            // the partition was deleted, so the next try to append returns an error
            return new Result.NotAppended();
        }
        PartitionHead head = applied.item();
        Optional<Result> inTail = find(head.placedTail(), reference, head);
        if (inTail.isPresent()) {
            return inTail.get();
        }
        try {
            return searchPages(partition, reference, head, from);
        } catch (StoreUnavailableException e) {
            return new Result.Unclear();
        }
    }

    /**
     * Raises the fencing counter {@code turn} in the head. If the reply to this update is lost too, tries again. It
     * does no harm to raise the number more than once.
     */
    private Optional<ConditionalWriteResult<PartitionHead>> raiseTurn(PartitionId partition) {
        ItemUpdate update = ItemUpdate.builder()
                .when(ItemFormatVersion.currentCondition())
                .add(PartitionHead.TURN, 1)
                .build();
        for (int tries = 0; tries < MAX_TRIES; tries++) {
            try {
                return Optional.of(heads.update(partition, update));
            } catch (StoreUnavailableException e) {
                environment.sleeper().sleep(RETRY_PAUSE.multipliedBy(1L << tries));
            }
        }
        return Optional.empty();
    }

    /** Searches the pages from the newest to the oldest one that can contain the batch. */
    private Result searchPages(PartitionId partition, BatchReference reference, PartitionHead head, long from) {
        long searchedTo = head.offsets().sealed();
        for (int query = 0; query < MAX_QUERIES && searchedTo > from; query++) {
            List<ItemQueryResult.Entry> found = heads.items()
                    .query(BatchReferencePage.below(partition, searchedTo, PAGES_PER_QUERY))
                    .entries();
            if (found.isEmpty()) {
                return new Result.Unclear();
            }
            for (int i = 0; i < found.size() && searchedTo > from; i++) {
                BatchReferencePage page = BatchReferencePage.decode(
                        found.get(i).key(), found.get(i).item());
                if (page.lastOffset() + 1 != searchedTo) {
                    return new Result.Unclear();
                }
                Optional<Result> here = find(page.placed(), reference, head);
                if (here.isPresent()) {
                    return here.get();
                }
                searchedTo = page.baseOffset();
            }
        }
        return searchedTo <= from ? new Result.NotAppended() : new Result.Unclear();
    }

    private static Optional<Result> find(
            List<BatchReferenceAtOffset> batches, BatchReference reference, PartitionHead head) {
        return batches.stream()
                .filter(placed -> placed.reference().equals(reference))
                .findFirst()
                .map(placed -> new Result.Found(placed.baseOffset(), head));
    }
}
