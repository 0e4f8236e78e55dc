package io.tidemark.partition;

import io.tidemark.concurrent.WorkMemory;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.record.Bytes;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.store.ObjectRange;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.PartitionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Downloads in one round trip what a reader will ask for piece by piece. This only saves waits: {@link #getAll} gives the
 * same bytes without it, as it does on a local disk, without spare memory, and after a failure. Thread-safe.
 */
public final class EarlyDownloads implements AutoCloseable {
    /** The most bytes of one round trip, as {@link #memoryFor} counts them. */
    public static final int MAX_BYTES = 16 << 20;

    /** Each request needs a thread and buffers. So a smaller range counts as this size, which also limits the threads. */
    private static final int MIN_RANGE_BYTES = 32 << 10;

    /** Neighbours are spread over this many connections, because one alone is slow. */
    private static final int CONNECTIONS = 16;

    /** Up to this size, the bytes of a GET take much less time than the wait for the first of them. */
    private static final int SMALL_GET_BYTES = 2 * LogSegment.BLOCK_SIZE_BYTES;

    private static final Logger LOG = LoggerFactory.getLogger(EarlyDownloads.class);

    private final ObjectStore objects;
    private final Optional<SharedWindows> windows;
    private final Map<ObjectRange, Get> held = new ConcurrentHashMap<>();
    private final AtomicLong heldBytes = new AtomicLong();
    private volatile boolean isOn;

    /** One request for neighbours in an object. Its bytes stay in memory until all of these are dropped. */
    private static final class Get {
        private final List<ObjectRange> parts = new ArrayList<>();
        private final AtomicInteger dropped = new AtomicInteger();
        private int length;
        private Optional<Bytes> content = Optional.empty();

        ObjectRange range() {
            return new ObjectRange(parts.get(0).key(), parts.get(0).position(), length);
        }

        boolean isFollowedBy(ObjectRange next) {
            return range().key().equals(next.key()) && range().position() + length == next.position();
        }

        Optional<Bytes> contentOf(ObjectRange part) {
            return content.map(bytes -> bytes.part(part.position() - range().position(), part.length()));
        }
    }

    public EarlyDownloads(ObjectStore objects) {
        this(objects, Optional.empty());
    }

    EarlyDownloads(ObjectStore objects, Optional<SharedWindows> windows) {
        this.objects = objects;
        this.windows = windows;
        this.isOn = !objects.isLocal();
    }

    public static long memoryFor(int rangeBytes) {
        return Math.max(rangeBytes, MIN_RANGE_BYTES);
    }

    /** Returns how much the next download may take. A reader leaves as much for others as it holds. */
    public long roomBytes() {
        long bytes = isOn ? (WorkMemory.PROCESS.spareBytes() - heldBytes.get()) / 2 : 0;
        return bytes < SMALL_GET_BYTES ? 0 : Math.min(bytes, MAX_BYTES);
    }

    /**
     * Downloads as many of the first ranges as there is room for. One thread at a time may call this. A failure only ends
     * the early downloads, because the reader may never need the range that has caused it.
     */
    public void tryDownload(List<ObjectRange> ranges) {
        try {
            download(ranges);
        } catch (StoreUnavailableException | CorruptBatchException | UnreadableItemException e) {
            LOG.debug("cannot download ahead, reason={}", e.getMessage());
            isOn = false;
        }
    }

    private void download(List<ObjectRange> ranges) {
        List<ObjectRange> fitting = new ArrayList<>();
        long left = roomBytes();
        for (ObjectRange range : lacking(ranges)) {
            left -= memoryFor(range.length());
            if (left >= 0) {
                fitting.add(range);
            }
        }
        long bytes = memoryForAll(fitting);
        if (fitting.isEmpty() || !WorkMemory.PROCESS.tryTakeSpare(bytes)) {
            return;
        }
        heldBytes.addAndGet(bytes);
        try {
            held.putAll(request(fitting));
        } catch (RuntimeException e) {
            release(bytes);
            throw e;
        }
    }

    /** Returns the same elements, for a reader that needs them all. It downloads the ranges of the next ones together. */
    public <T> Iterator<T> along(Iterator<T> elements, Function<T, List<ObjectRange>> rangesOf) {
        return new Iterator<>() {
            private final Queue<T> next = new ArrayDeque<>();
            private final List<ObjectRange> ranges = new ArrayList<>();

            @Override
            public boolean hasNext() {
                if (next.isEmpty()) {
                    ranges.forEach(EarlyDownloads.this::drop);
                    ranges.clear();
                }
                return !next.isEmpty() || elements.hasNext();
            }

            @Override
            public T next() {
                if (hasNext() && next.isEmpty()) {
                    // The other half is for the last element, which crosses this limit.
                    long left = roomBytes() / 2;
                    while (left > 0 && elements.hasNext()) {
                        T element = elements.next();
                        List<ObjectRange> added = rangesOf.apply(element);
                        next.add(element);
                        ranges.addAll(added);
                        left -= Math.max(MIN_RANGE_BYTES, memoryForAll(added));
                    }
                    download(ranges);
                }
                return next.isEmpty() ? elements.next() : next.remove();
            }
        };
    }

    /** Works like {@link #along} for the blocks of small segments. A large one fills its round trips by itself. */
    public Iterator<LogSegment> alongSegments(PartitionId partition, Iterator<LogSegment> segments) {
        return along(segments, segment -> blocksIfSmall(partition, segment));
    }

    public static List<ObjectRange> blocksIfSmall(PartitionId partition, LogSegment segment) {
        return segment.sizeBytes() > MAX_BYTES / 4
                ? List.of()
                : BatchByteRange.inObjects(BatchByteRange.of(partition, segment));
    }

    public boolean has(ObjectRange range) {
        return held.containsKey(range);
    }

    /** Returns whether a read of these ranges would send a request. */
    public boolean mustRequest(List<ObjectRange> ranges) {
        return !ranges.stream()
                .allMatch(range -> has(range)
                        || windows.filter(shared -> shared.has(range)).isPresent());
    }

    /** Works like {@link ObjectStore#get}. */
    public Optional<Bytes> get(ObjectRange range) {
        return getAll(List.of(range)).get(0);
    }

    /** Works like {@link ObjectStore#getAll}. No other thread may drop these ranges meanwhile. */
    List<Optional<Bytes>> getAll(List<ObjectRange> ranges) {
        Map<ObjectRange, Get> late = request(lacking(ranges));
        return ranges.stream()
                .map(range -> Objects.requireNonNull((late.containsKey(range) ? late : held).get(range))
                        .contentOf(range))
                .toList();
    }

    private List<ObjectRange> lacking(List<ObjectRange> ranges) {
        return ranges.stream().filter(range -> !has(range)).distinct().toList();
    }

    private Map<ObjectRange, Get> request(List<ObjectRange> ranges) {
        if (ranges.isEmpty()) {
            return Map.of();
        }
        long fullBytes = Math.max(SMALL_GET_BYTES, memoryForAll(ranges) / CONNECTIONS);
        List<ObjectRange> sorted = new ArrayList<>(ranges);
        sorted.sort(Comparator.comparing(ObjectRange::key).thenComparingLong(ObjectRange::position));
        Deque<Get> gets = new ArrayDeque<>();
        Map<ObjectRange, Get> byRange = new HashMap<>();
        for (ObjectRange range : sorted) {
            if (gets.isEmpty()
                    || gets.getLast().length >= fullBytes
                    || !gets.getLast().isFollowedBy(range)
                    || windows.filter(shared -> shared.wouldShare(range)).isPresent()) {
                gets.add(new Get());
            }
            gets.getLast().parts.add(range);
            gets.getLast().length += range.length();
            byRange.put(range, gets.getLast());
        }
        List<ObjectRange> joined = gets.stream().map(Get::range).toList();
        windows.map(shared -> shared.getAll(joined))
                .orElseGet(() -> objects.getAll(joined))
                .forEach(content -> gets.remove().content = content);
        return byRange;
    }

    /** Forgets a range that the reader has passed. */
    public void drop(ObjectRange range) {
        Get get = held.remove(range);
        if (get != null && get.dropped.incrementAndGet() == get.parts.size()) {
            release(memoryForAll(get.parts));
        }
    }

    /** Returns the size of the ranges that are not dropped. */
    public long sizeBytes() {
        return held.keySet().stream().mapToLong(ObjectRange::length).sum();
    }

    private static long memoryForAll(List<ObjectRange> ranges) {
        return ranges.stream().mapToLong(range -> memoryFor(range.length())).sum();
    }

    private void release(long bytes) {
        heldBytes.addAndGet(-bytes);
        WorkMemory.PROCESS.releaseSpare(bytes);
    }

    @Override
    public void close() {
        held.clear();
        if (heldBytes.get() > 0) {
            release(heldBytes.get());
        }
    }
}
