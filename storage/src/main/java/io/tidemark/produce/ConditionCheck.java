package io.tidemark.produce;

import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.layout.PartitionHead;
import io.tidemark.topic.Topic;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * Searches a partition for a record that counts against the {@link WriteCondition} of one batch. It remembers how far it
 * has come, so it reads each record once. The readers implement it, because they lie above this package. Used by one
 * thread at a time.
 */
public interface ConditionCheck {
    /** Creates a check, without reading anything. */
    @FunctionalInterface
    interface Factory {
        /**
         * @param keys the keys of the records that count; empty if all records count
         * @param searched gets the number of bytes of each read
         */
        ConditionCheck create(
                Topic topic,
                int partition,
                long offset,
                Set<Bytes> keys,
                RequestDeadline deadline,
                LongConsumer searched);
    }

    /** Returns an offset such that no record from the condition's offset up to it counts. */
    long checkedUpTo();

    /** Returns why the write must be refused, once the check has found that. */
    Optional<ConditionalWriteOutcome.Unmet> unmet();

    /**
     * Goes on towards the high watermark of a head. One part is so short that other appends can wait for it.
     *
     * @param head was read after the request began
     * @return whether the condition is true for this head. If not, there is a reason to refuse, or a further part.
     */
    boolean checkPart(PartitionHead head);
}
