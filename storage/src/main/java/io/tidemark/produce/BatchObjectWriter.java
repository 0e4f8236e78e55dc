package io.tidemark.produce;

import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.layout.ObjectId;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores the batches of a flush in one object. Thread-safe. */
final class BatchObjectWriter {
    private static final Logger LOG = LoggerFactory.getLogger(BatchObjectWriter.class);

    private final ObjectStore objects;
    private final PartitionHeadStore heads;
    private final RuntimeEnvironment environment;

    BatchObjectWriter(ObjectStore objects, PartitionHeadStore heads, RuntimeEnvironment environment) {
        this.objects = objects;
        this.heads = heads;
        this.environment = environment;
    }

    /** Writes the batches to one object, and sets the storage location of each batch. Returns the error, if any. */
    Optional<KafkaErrorDetails> store(List<PendingBatch> batches) {
        Bytes content = Bytes.concat(
                batches.stream().map(batch -> batch.content().bytes()).toList());
        ObjectId object = newId().forSize(content.size());
        Optional<KafkaErrorDetails> failure = put(object, content, batches);
        if (failure.isEmpty()) {
            int position = 0;
            for (PendingBatch batch : batches) {
                batch.storedIn(object, position);
                position += batch.sizeBytes();
            }
        }
        return failure;
    }

    /**
     * Returns a new object id, which contains the object's creation time.
     *
     * <p>The sweep deletes unused objects from before a cutoff time, so partitions reject such old objects. The time in
     * the id is therefore after all known cutoffs, even if this machine's clock is behind.
     */
    private ObjectId newId() {
        long timeMs = Math.max(environment.clock().millis(), heads.highestObjectCutoffMs() + 1);
        return ObjectId.create(Instant.ofEpochMilli(timeMs), environment.random());
    }

    private Optional<KafkaErrorDetails> put(ObjectId object, Bytes content, List<PendingBatch> batches) {
        ThrottlingPauses pauses = new ThrottlingPauses(environment);
        try {
            if (pauses.call(batches, () -> objects.putIfAbsent(object.objectKey(), content))) {
                return Optional.empty();
            }
            LOG.error("an object with this new id already exists, object={}", object);
            return notStored("Send them again.");
        } catch (StoreUnavailableException e) {
            LOG.warn("batches could not be stored, object={} reason={}", object, e.toString());
            return notStored(e.advice());
        }
    }

    private static Optional<KafkaErrorDetails> notStored(String advice) {
        return Optional.of(new KafkaErrorDetails(
                KafkaError.KAFKA_STORAGE_ERROR, "The batches could not be stored; nothing was appended. " + advice));
    }
}
