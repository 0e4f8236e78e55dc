package io.tidemark.partition;

import io.tidemark.common.ErrorName;
import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.CpuLimitException;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Converts an exception into a per-partition Kafka error, so that it does not fail the whole request. */
public final class PartitionErrorConverter {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionErrorConverter.class);

    private PartitionErrorConverter() {}

    /** Returns the supplier's result, or the matching Kafka error if the supplier throws. */
    public static <T> ResultOrError<T> guard(TopicPartition partition, Supplier<ResultOrError<T>> answer) {
        return guard(partition, answer, ResultOrError::failure);
    }

    /**
     * Returns the supplier's result. If the supplier throws, converts the exception to a Kafka error, and returns what
     * {@code onError} builds from it.
     */
    public static <A> A guard(TopicPartition partition, Supplier<A> answer, Function<KafkaErrorDetails, A> onError) {
        try {
            return answer.get();
        } catch (RuntimeException e) {
            return onError.apply(errorOf(partition, e));
        }
    }

    /** Logs a failure, and returns the error for the client. */
    public static KafkaErrorDetails errorOf(TopicPartition partition, RuntimeException failure) {
        return refusal(partition.topic(), Integer.toString(partition.partition()), failure);
    }

    /** Works like {@link #guard(TopicPartition, Supplier)} for a request that reads a topic as a whole. */
    public static <T> ResultOrError<T> guard(TopicName topic, Supplier<ResultOrError<T>> answer) {
        try {
            return answer.get();
        } catch (RuntimeException e) {
            return ResultOrError.failure(refusal(topic, "any", e));
        }
    }

    private static KafkaErrorDetails refusal(TopicName topic, String number, RuntimeException failure) {
        return switch (failure) {
            case CorruptBatchException e -> {
                LOG.error("damaged batch, topic={} partition={}", topic, number, e);
                // Only a stored batch has an offset.
                yield e.firstOffset() < 0 ? e.details() : e.details().named(ErrorName.PARTITION_DAMAGED);
            }
            case CpuLimitException e ->
                new KafkaErrorDetails(KafkaError.REQUEST_TIMED_OUT, String.valueOf(e.getMessage()));
            case UnreadableItemException e -> {
                LOG.error("unreadable item, topic={} partition={}", topic, number, e);
                yield new KafkaErrorDetails(KafkaError.KAFKA_STORAGE_ERROR, String.valueOf(e.getMessage()));
            }
            case StoreUnavailableException e -> {
                LOG.warn("store unavailable, topic={} partition={} reason={}", topic, number, e.toString());
                KafkaErrorDetails details = new KafkaErrorDetails(KafkaError.KAFKA_STORAGE_ERROR, e.advice());
                yield e.getCause() instanceof StalePartitionHeadException
                        ? details.named(ErrorName.PARTITION_DAMAGED)
                        : details;
            }
            default -> {
                LOG.error("unexpected failure, topic={} partition={}", topic, number, failure);
                yield new KafkaErrorDetails(
                        KafkaError.UNKNOWN_SERVER_ERROR,
                        "The server failed unexpectedly. Your request is not the cause."
                                + " The server log has the details.");
            }
        };
    }
}
