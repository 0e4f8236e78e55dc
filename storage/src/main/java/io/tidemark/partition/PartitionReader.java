package io.tidemark.partition;

import io.tidemark.layout.PartitionHead;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.topic.PartitionId;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads from partitions, and retries with a fresh head if maintenance moves the data meanwhile. Thread-safe. */
public final class PartitionReader {
    public static final int MAX_ATTEMPTS = 12;

    private static final Logger LOG = LoggerFactory.getLogger(PartitionReader.class);

    private final BatchLoader loader;
    private final PartitionHeadStore heads;

    public PartitionReader(PartitionHeadStore heads, ObjectStore objects) {
        this.loader = new BatchLoader(objects);
        this.heads = heads;
    }

    /**
     * Works like {@link #read(PartitionId, Function)}, but first tries a head that the caller already has. If that
     * fails, the current head decides, because the damaged or missing data may have been deleted since.
     */
    public <T> Optional<T> read(PartitionId partition, PartitionHead cached, Function<PartitionSnapshot, T> query) {
        try {
            return Optional.of(query.apply(new PartitionSnapshot(partition, cached, heads, loader)));
        } catch (StalePartitionHeadException | CorruptBatchException e) {
            LOG.debug("cannot read through the cached head, partition={} reason={}", partition, e.getMessage());
            return read(partition, query);
        }
    }

    /**
     * Calls {@code query} with a snapshot of the partition, and returns the result. The query may be called several
     * times, so it must not have side effects.
     *
     * @return the result; empty if the partition has no head
     * @throws StoreUnavailableException if the head still refers to missing data after {@link #MAX_ATTEMPTS} attempts
     * @throws CorruptBatchException instead, if the object store knows that this data is lost
     */
    public <T> Optional<T> read(PartitionId partition, Function<PartitionSnapshot, T> query) {
        String reason = "";
        for (int attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
            Optional<PartitionHead> head = heads.read(partition);
            if (head.isEmpty()) {
                return Optional.empty();
            }
            try {
                return Optional.of(query.apply(new PartitionSnapshot(partition, head.get(), heads, loader)));
            } catch (StalePartitionHeadException e) {
                if (attempt == MAX_ATTEMPTS && e.getCause() instanceof CorruptBatchException loss) {
                    throw loss;
                }
                reason = String.valueOf(e.getMessage());
                LOG.debug("data has moved, partition={} attempt={} reason={}", partition, attempt, reason);
            }
        }
        throw new StoreUnavailableException(Effect.NONE, "partition " + partition + " could not be read: " + reason);
    }
}
