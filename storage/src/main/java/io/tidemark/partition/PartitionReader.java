package io.tidemark.partition;

import io.tidemark.layout.PartitionHead;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.record.OffsetAndTimestamp;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment.Sleeper;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads from partitions, and retries with a fresh head if maintenance moves the data meanwhile. Thread-safe. */
public final class PartitionReader {
    public static final int MAX_ATTEMPTS = 12;

    private static final Logger LOG = LoggerFactory.getLogger(PartitionReader.class);

    private final PartitionHeadStore heads;
    private final ObjectStore objects;
    private final BatchLoader loader;

    public PartitionReader(PartitionHeadStore heads, ObjectStore objects) {
        this(heads, objects, new BatchLoader(objects));
    }

    private PartitionReader(PartitionHeadStore heads, ObjectStore objects, BatchLoader loader) {
        this.heads = heads;
        this.objects = objects;
        this.loader = loader;
    }

    /** Returns whether the objects are on this machine, so that reads need no network round trip. */
    public boolean isLocal() {
        return objects.isLocal();
    }

    /** Runs a request with a reader whose partitions share their downloads; see {@link SharedWindows}. */
    public <T> T sharingDownloads(int partitions, Sleeper sleeper, Function<PartitionReader, T> request) {
        return withWindows(
                partitions,
                sleeper,
                windows -> request.apply(windows.map(
                                shared -> new PartitionReader(heads, objects, new BatchLoader(objects, shared::getAll)))
                        .orElse(this)));
    }

    /**
     * Works like {@link #sharingDownloads}, but the request can also prefetch data with {@link EarlyDownloads}. The
     * reader uses prefetched data before it asks the store.
     */
    public <T> T downloadingEarly(
            int partitions, Sleeper sleeper, BiFunction<PartitionReader, EarlyDownloads, T> request) {
        return withWindows(partitions, sleeper, windows -> {
            try (EarlyDownloads early = new EarlyDownloads(objects, windows, sleeper)) {
                return request.apply(new PartitionReader(heads, objects, new BatchLoader(objects, early)), early);
            }
        });
    }

    private <T> T withWindows(int partitions, Sleeper sleeper, Function<Optional<SharedWindows>, T> request) {
        if (partitions < 2 || objects.isLocal()) {
            return request.apply(Optional.empty());
        }
        try (SharedWindows windows = new SharedWindows(objects, sleeper, SharedWindows.MEMORY)) {
            return request.apply(Optional.of(windows));
        }
    }

    /**
     * Reads the heads of up to {@link ItemStore#MAX_KEYS} partitions with one request. A partition may get no snapshot
     * if its head is missing or damaged; {@link #read} then says which.
     */
    public List<Optional<PartitionSnapshot>> snapshots(List<PartitionId> partitions) {
        if (partitions.size() == 1) {
            return List.of(read(partitions.get(0), Function.identity()));
        }
        Map<PartitionId, PartitionHead> found = heads.readAll(partitions);
        return partitions.stream()
                .map(id -> Optional.ofNullable(found.get(id)).map(head -> snapshot(id, head)))
                .toList();
    }

    /**
     * Reads up to {@link ItemStore#MAX_KEYS} batch locations together. Returns the first match for each, or empty if a
     * search is needed to find it. Throws if one of them cannot be read.
     */
    public List<Optional<OffsetAndTimestamp>> matchesAt(List<BatchLocation> locations, Executor executor) {
        return new BatchLocationReader(heads.items(), loader, executor).matchesAt(locations);
    }

    /**
     * Works like {@link #read(PartitionId, Function)}, but first tries a head that the caller already has.
     */
    public <T> Optional<T> read(PartitionId partition, PartitionHead cached, Function<PartitionSnapshot, T> query) {
        return tryOnce(() -> query.apply(snapshot(partition, cached))).or(() -> read(partition, query));
    }

    /**
     * Runs a query on a snapshot that the caller already has. Returns empty if its data is missing or damaged. The
     * caller must then retry with the current head, because the data may just have been deleted.
     */
    public static <T> Optional<T> tryOnce(Supplier<T> query) {
        try {
            return Optional.of(query.get());
        } catch (StalePartitionHeadException | CorruptBatchException e) {
            LOG.debug("cannot read with a cached head, reason={}", e.getMessage());
            return Optional.empty();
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
        for (int attempt = 1; ; attempt++) {
            Optional<PartitionHead> head = heads.read(partition);
            if (head.isEmpty()) {
                return Optional.empty();
            }
            try {
                return Optional.of(query.apply(snapshot(partition, head.get())));
            } catch (StalePartitionHeadException e) {
                if (attempt == MAX_ATTEMPTS) {
                    throw e.getCause() instanceof CorruptBatchException loss ? loss : e.lasting(partition.partition());
                }
                LOG.debug("data has moved, partition={} attempt={} reason={}", partition, attempt, e.getMessage());
            }
        }
    }

    private PartitionSnapshot snapshot(PartitionId partition, PartitionHead head) {
        return new PartitionSnapshot(partition, head, heads, loader);
    }
}
