package io.tidemark.queue.function;

import io.tidemark.concurrent.CpuBudget;
import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.delivery.SubscriberInvoker;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The capacity of one event, which the calls that start together share. Not thread-safe. */
final class EventCapacity {
    /** Leaves room for the fields around the records. */
    static final int BYTES = SubscriberInvoker.MAX_EVENT_BYTES - 1_000;

    private final UnaryOperator<DeliveredRecord> decoder;
    private long usedBytes;
    private boolean isFull;

    EventCapacity(UnaryOperator<DeliveredRecord> decoder) {
        this.decoder = decoder;
    }

    /**
     * Returns the record as the function gets it; empty if this or an earlier record had no room. Throws if a schema cannot
     * be read.
     *
     * @param stored must fit into an event alone
     */
    Optional<DeliveredRecord> take(DeliveredRecord stored) {
        if (isFull) {
            return Optional.empty();
        }
        DeliveredRecord decoded = decoder.apply(stored);
        DeliveredRecord sent = decoded.maxJsonBytes() <= BYTES ? decoded : stored;
        if (usedBytes + sent.maxJsonBytes() > BYTES) {
            isFull = true;
            return Optional.empty();
        }
        usedBytes += sent.maxJsonBytes();
        isFull = CpuBudget.isUsedUp();
        return Optional.of(sent);
    }
}
