package io.tidemark.queue.function;

import io.tidemark.delivery.DeliveredRecord;
import java.util.List;

/** One call of the function. */
sealed interface Call permits QueueCall, DeadLetterReader.DeadLetterCall {
    /** Returns the records of the event. Without any, the function is not called, and the call is only settled. */
    List<DeliveredRecord> sent();

    default int sizeBytes() {
        return Math.toIntExact(
                sent().stream().mapToLong(DeliveredRecord::maxJsonBytes).sum());
    }
}
