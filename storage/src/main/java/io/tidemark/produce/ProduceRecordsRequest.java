package io.tidemark.produce;

import io.tidemark.common.RequestDeadline;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.topic.TopicName;
import java.util.List;
import java.util.Optional;

/**
 * Request to append individual records to one topic. The records of each partition become one batch, in the order of
 * the request. If they exceed one batch, they become several, unless the request has a producer or an idempotency key.
 *
 * @param producer the producer id, epoch and sequence number of an idempotent request. All records of the request must
 *     go to one partition. A repeated request must use the same partition.
 * @param transactionalId the transactional id of the producer, if the records belong to a transaction. If it is set,
 *     {@code producer} must also be set.
 * @param idempotencyKey deduplicates retries of the request for 24 hours. Cannot be combined with {@code producer}.
 * @param deadline after this time, the request starts no new work. If the request is rejected for this reason, nothing
 *     was appended.
 */
public record ProduceRecordsRequest(
        TopicName topic,
        List<RecordWithPartition> records,
        Optional<ProducerIdAndSequence> producer,
        Optional<String> transactionalId,
        Optional<String> idempotencyKey,
        RequestDeadline deadline) {

    /**
     * A record and its partition.
     *
     * @param partition if empty, the partition is chosen as in Kafka: by the hash of the key. All records of the
     *     request without a key go to the same partition.
     */
    public record RecordWithPartition(Optional<Integer> partition, NewRecord record) {}

    public ProduceRecordsRequest {
        records = List.copyOf(records);
        if (transactionalId.isPresent() && producer.isEmpty()) {
            throw new IllegalArgumentException("a transactional request needs a producer");
        }
        if (idempotencyKey.isPresent() && producer.isPresent()) {
            throw new IllegalArgumentException("a request has an idempotency key or a producer, not both");
        }
    }

    /** Creates a request without deadline and idempotency key. */
    public ProduceRecordsRequest(
            TopicName topic,
            List<RecordWithPartition> records,
            Optional<ProducerIdAndSequence> producer,
            Optional<String> transactionalId) {
        this(topic, records, producer, transactionalId, Optional.empty(), RequestDeadline.NONE);
    }

    /** Returns the same request with this deadline. */
    public ProduceRecordsRequest within(RequestDeadline other) {
        return new ProduceRecordsRequest(topic, records, producer, transactionalId, idempotencyKey, other);
    }

    /** Returns the same request with this idempotency key. */
    public ProduceRecordsRequest withIdempotencyKey(Optional<String> key) {
        return new ProduceRecordsRequest(topic, records, producer, transactionalId, key, deadline);
    }

    /**
     * Returns whether any record has neither a partition nor a key. A retry could send such a record to another
     * partition, where it would not be detected as a duplicate.
     */
    boolean hasRecordWithoutKeyOrPartition() {
        return records.stream()
                .anyMatch(entry ->
                        entry.partition().isEmpty() && entry.record().key().isEmpty());
    }
}
