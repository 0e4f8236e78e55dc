package io.tidemark.produce;

import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.concurrent.LruCache;
import io.tidemark.record.BatchValidator;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicPartition;
import java.util.List;
import java.util.Optional;

/**
 * Remembers the idempotent batches that have failed, and that their producers will send again. The producer's next batch
 * may still be on its way, and must then fail too. Thread-safe.
 *
 * <p>Otherwise a partition that does not know the producer would append it, and librdkafka would take that as proof that
 * the failed batch is stored. Any other partition would answer OUT_OF_ORDER_SEQUENCE_NUMBER, which can end the producer.
 */
final class FailedBatches {
    private static final int MAX_BATCHES = 10_000;

    private final LruCache<End, KafkaError> errors = new LruCache<>(MAX_BATCHES);

    /**
     * Where a batch ends, and the next one of its producer begins.
     *
     * @param partition a {@link PartitionId}, or a {@link TopicPartition} if the topic could not be read
     */
    private record End(Object partition, ProducerIdAndSequence next) {}

    void add(PartitionId partition, Bytes batch, KafkaError error) {
        endOf(partition, batch).ifPresent(end -> errors.put(end, error));
    }

    void add(TopicPartition partition, Bytes batch, KafkaError error) {
        endOf(partition, batch).ifPresent(end -> errors.put(end, error));
    }

    /**
     * Returns the error of the batch before this one, if that has not come again since it failed. Returns it only once:
     * a producer may have given up that batch, or sent it to another server.
     */
    Optional<KafkaError> arrived(PendingBatch batch) {
        Optional<KafkaError> error = Optional.empty();
        for (Object partition : List.of(batch.partition(), batch.name())) {
            endOf(partition, batch.content().bytes()).ifPresent(errors::remove);
            Optional<End> previous = batch.content().producer().map(first -> new End(partition, first));
            if (error.isEmpty()) {
                error = previous.flatMap(errors::get);
            }
            previous.ifPresent(errors::remove);
        }
        return error;
    }

    private static Optional<End> endOf(Object partition, Bytes batch) {
        return BatchValidator.nextSequence(batch).map(next -> new End(partition, next));
    }
}
