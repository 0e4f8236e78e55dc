package io.tidemark.produce;

import io.tidemark.layout.BatchReference;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.BatchReferenceWithOffset;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.PartitionHead;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.PartitionId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Finds out whether an append was applied although its response was lost. Thread-safe.
 *
 * <p>Searching the log is not enough, because a delayed append could be applied after the search. So this class first
 * cancels the append by incrementing {@link PartitionHead#FENCING_COUNTER}. An append fails if this counter has changed
 * since the append was prepared.
 */
final class UnknownAppendOutcomeChecker {
    /**
     * Maximum number of attempts to cancel the append while the store is unavailable. If all of them fail, the result
     * is {@link Result.Unclear}.
     */
    static final int MAX_TRIES = 4;

    private static final int PAGES_PER_QUERY = 64;

    /** Maximum number of pages to search for a batch, after the response to its append was lost. */
    private static final int MAX_PAGES = 2_048;

    private static final Duration RETRY_PAUSE = Duration.ofMillis(50);

    private final PartitionHeadStore heads;
    private final RuntimeEnvironment environment;

    UnknownAppendOutcomeChecker(PartitionHeadStore heads, RuntimeEnvironment environment) {
        this.heads = heads;
        this.environment = environment;
    }

    /** Says whether the append has taken effect. */
    sealed interface Result {

        /** The append has taken effect. The batch has this base offset. */
        record FoundInLog(long baseOffset, PartitionHead head) implements Result {}

        /** The append has not taken effect, and never will. */
        record NotAppended() implements Result {}

        /**
         * It is still unknown whether an append that got no response has taken effect. Either the store is unavailable,
         * or the search for the batch in the log could not be completed.
         */
        record Unclear() implements Result {}
    }

    /**
     * Finds out whether an append was applied although its response was lost.
     *
     * @param reference the first reference of the append
     * @param from the high watermark before the append was sent. The batch cannot have a lower offset.
     */
    Result find(PartitionId partition, BatchReference.InObject reference, long from) {
        Optional<ConditionalWriteResult<PartitionHead>> outcome = incrementFencingCounter(partition);
        if (outcome.isEmpty()) {
            return new Result.Unclear();
        }
        if (!(outcome.get() instanceof ConditionalWriteResult.Applied<PartitionHead> applied)) {
            // the partition was deleted; the caller notices that when it retries the append
            return new Result.NotAppended();
        }
        PartitionHead head = applied.item();
        Optional<Result> inTail = find(head.tailWithOffsets(), reference, head);
        if (inTail.isPresent()) {
            return inTail.get();
        }
        try {
            return searchPages(partition, reference, head, from);
        } catch (StoreUnavailableException _) {
            return new Result.Unclear();
        }
    }

    /**
     * Increments the fencing counter in the head. This cancels all appends to the partition that are in flight, also
     * those of other processes. Retries after a store failure, because incrementing twice is harmless.
     *
     * @return empty if all attempts have failed
     */
    private Optional<ConditionalWriteResult<PartitionHead>> incrementFencingCounter(PartitionId partition) {
        ItemUpdate update = ItemUpdate.builder()
                .when(ItemFormatVersion.currentCondition())
                .add(PartitionHead.FENCING_COUNTER, 1)
                .build();
        for (int tries = 0; tries < MAX_TRIES; tries++) {
            try {
                return Optional.of(heads.update(partition, update));
            } catch (StoreUnavailableException _) {
                environment.sleeper().sleep(RETRY_PAUSE.multipliedBy(1L << tries));
            }
        }
        return Optional.empty();
    }

    /**
     * Searches the pages for the batch whose append got no response. Goes from the newest page back to offset
     * {@code from}.
     */
    private Result searchPages(
            PartitionId partition, BatchReference.InObject reference, PartitionHead head, long from) {
        long searchedTo = head.offsets().sealed();
        if (searchedTo <= from) {
            return new Result.NotAppended();
        }
        ItemIterator pages =
                new ItemIterator(heads.items(), BatchReferencePage.below(partition, searchedTo, PAGES_PER_QUERY));
        for (int read = 0; read < MAX_PAGES && searchedTo > from && pages.hasNext(); read++) {
            ItemQueryResult.ItemWithKey entry = pages.next();
            BatchReferencePage page = BatchReferencePage.decode(entry.key(), entry.item());
            if (page.lastOffset() + 1 != searchedTo) {
                return new Result.Unclear();
            }
            Optional<Result> found = find(page.referencesWithOffsets(), reference, head);
            if (found.isPresent()) {
                return found.get();
            }
            searchedTo = page.baseOffset();
        }
        return searchedTo <= from ? new Result.NotAppended() : new Result.Unclear();
    }

    /**
     * Searches for the reference by its object and position. The other fields are not compared, because they depend on
     * the layout and on the length of a run.
     */
    private static Optional<Result> find(
            List<BatchReferenceWithOffset> batches, BatchReference.InObject reference, PartitionHead head) {
        return batches.stream()
                .filter(candidate -> candidate.reference() instanceof BatchReference.InObject stored
                        && stored.object().equals(reference.object())
                        && stored.position() == reference.position())
                .findFirst()
                .map(candidate -> new Result.FoundInLog(candidate.baseOffset(), head));
    }
}
