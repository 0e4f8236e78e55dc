package io.tidemark.produce;

import io.tidemark.concurrent.ConcurrentWriteBatcher;
import io.tidemark.layout.ObjectId;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.record.Bytes;
import io.tidemark.record.KafkaError;
import io.tidemark.record.KafkaErrorDetails;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the batches of produce requests in objects. Only a few uploads run at the same time. Requests that wait for a
 * free upload share one object, which saves store requests. Thread-safe.
 */
final class BatchObjectWriter {
    /**
     * Maximum number of concurrent object uploads to AWS. Further produce requests wait, and their batches are then
     * uploaded as one object. With local storage the limit is 1, so that more requests share one object and its fsync.
     */
    private static final int MAX_PARALLEL = 3;

    private static final int MAX_SIZE_BYTES = 8 << 20;

    /** Maximum number of tries to write an object, if the store throttles requests. */
    private static final int MAX_TRIES = 4;

    private static final Duration THROTTLED_PAUSE = Duration.ofMillis(50);

    private static final Logger LOG = LoggerFactory.getLogger(BatchObjectWriter.class);

    private final ObjectStore objects;
    private final PartitionHeadStore heads;
    private final RuntimeEnvironment environment;
    private final Consumer<List<PendingBatch>> appendTogether;
    private final ConcurrentWriteBatcher<List<PendingBatch>, Optional<KafkaErrorDetails>> puts;

    /**
     * Creates the writer.
     *
     * @param appendTogether tries to append the batches of several requests that were just stored in one object. Called
     *     only with local storage.
     */
    BatchObjectWriter(
            ObjectStore objects,
            PartitionHeadStore heads,
            RuntimeEnvironment environment,
            Consumer<List<PendingBatch>> appendTogether) {
        this.objects = objects;
        this.heads = heads;
        this.environment = environment;
        this.appendTogether = appendTogether;
        this.puts = new ConcurrentWriteBatcher<>(
                new ConcurrentWriteBatcher.CommitLimits<>(
                        objects.isLocal() ? 1 : MAX_PARALLEL, BatchObjectWriter::sizeBytes, MAX_SIZE_BYTES),
                environment.sleeper()::await,
                this::put);
    }

    /** Writes the batches to one object, and sets the storage location of each batch. Returns the error, if any. */
    Optional<KafkaErrorDetails> store(List<PendingBatch> batches) {
        return puts.run(batches);
    }

    private static int sizeBytes(List<PendingBatch> batches) {
        return batches.stream()
                .mapToInt(batch -> batch.content().bytes().size())
                .sum();
    }

    private List<Supplier<Optional<KafkaErrorDetails>>> put(List<List<PendingBatch>> requests) {
        List<PendingBatch> batches = requests.stream().flatMap(List::stream).toList();
        Bytes content = Bytes.concat(
                batches.stream().map(batch -> batch.content().bytes()).toList());
        ObjectId object = newId().forSize(content.size());
        Optional<KafkaErrorDetails> failure = put(object, content);
        if (failure.isEmpty()) {
            int position = 0;
            for (PendingBatch batch : batches) {
                batch.storedIn(object, position);
                position += batch.content().bytes().size();
            }
            if (requests.size() > 1 && objects.isLocal()) {
                appendTogether.accept(batches);
            }
        }
        return Collections.nCopies(requests.size(), () -> failure);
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

    private Optional<KafkaErrorDetails> put(ObjectId object, Bytes content) {
        for (int tries = 1; ; tries++) {
            try {
                if (objects.putIfAbsent(object.objectKey(), content)) {
                    return Optional.empty();
                }
                LOG.error("an object with this new id already exists, object={}", object);
                return notStored("Send them again.");
            } catch (StoreUnavailableException e) {
                if (e.kind() == Kind.THROTTLED && tries < MAX_TRIES) {
                    environment.sleeper().sleep(THROTTLED_PAUSE.multipliedBy(tries));
                    continue;
                }
                LOG.warn("batches could not be stored, object={} reason={}", object, e.toString());
                return notStored(e.kind().advice());
            }
        }
    }

    private static Optional<KafkaErrorDetails> notStored(String advice) {
        return Optional.of(new KafkaErrorDetails(
                KafkaError.KAFKA_STORAGE_ERROR, "The batches could not be stored; nothing was appended. " + advice));
    }
}
