package io.tidemark.partition;

import io.tidemark.common.Bytes;
import io.tidemark.concurrent.WorkMemory;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.store.ObjectRange;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment.Sleeper;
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
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Downloads in one round trip what a reader will ask for piece by piece, or while the reader works. This only saves waits:
 * {@link #getAll} gives the same bytes without it, as it does on a local disk, without spare memory, and after a failure.
 * Thread-safe.
 */
public final class EarlyDownloads implements AutoCloseable {
    /** The most bytes of one round trip, as {@link #memoryFor} counts them. */
    public static final int MAX_BYTES = 16 << 20;

    /** The size of a GET that runs while the reader works. It takes longer than a small one, but costs the same. */
    public static final int LARGE_GET_BYTES = 4 << 20;

    /** Each request needs a thread and buffers. So a smaller range counts as this size, which also limits the threads. */
    private static final int MIN_RANGE_BYTES = 32 << 10;

    /** Neighbours are spread over this many connections, because one alone is slow. */
    private static final int CONNECTIONS = 16;

    /** Up to this size, the bytes of a GET take much less time than the wait for the first of them. */
    private static final int SMALL_GET_BYTES = 2 * LogSegment.BLOCK_SIZE_BYTES;

    private static final Logger LOG = LoggerFactory.getLogger(EarlyDownloads.class);

    private final ObjectStore objects;
    private final Optional<SharedWindows> windows;
    private final Sleeper sleeper;
    private final Map<ObjectRange, Get> held = new ConcurrentHashMap<>();
    private final AtomicLong undroppedBytes = new AtomicLong();
    private final AtomicLong startedBytes = new AtomicLong();
    private final AtomicLong heldBytes = new AtomicLong();
    private volatile boolean isOn;

    /** One request for neighbours in an object. Its bytes stay in memory until all of these are dropped. */
    private static final class Get {
        private final List<ObjectRange> parts = new ArrayList<>();
        private final AtomicInteger dropped = new AtomicInteger();
        private int length;
        private Optional<Bytes> content = Optional.empty();

        /** Set if the request is made in the background. Then the content is there only once this has succeeded. */
        private Optional<BackgroundTask> task = Optional.empty();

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
        this(objects, Optional.empty(), _ -> {});
    }

    EarlyDownloads(ObjectStore objects, Optional<SharedWindows> windows, Sleeper sleeper) {
        this.sleeper = sleeper;
        this.objects = objects;
        this.windows = windows;
        this.isOn = !objects.isLocal();
    }

    public static long memoryFor(int rangeBytes) {
        return Math.max(rangeBytes, MIN_RANGE_BYTES);
    }

    /** Returns how much the next download may take. A reader leaves as much for others as it holds. */
    public long freeBytes() {
        long bytes = isOn ? (WorkMemory.PROCESS.spareBytes() - heldBytes.get()) / 2 : 0;
        return bytes < SMALL_GET_BYTES ? 0 : Math.min(bytes, MAX_BYTES);
    }

    /**
     * Downloads as many of the first ranges as there is room for. One thread at a time may call this. A failure only ends
     * the early downloads, because the reader may never need the range that has caused it.
     */
    public void tryDownload(List<ObjectRange> ranges) {
        succeeds(() -> download(ranges));
    }

    private boolean succeeds(Runnable download) {
        try {
            download.run();
            return true;
        } catch (StoreUnavailableException | CorruptBatchException | UnreadableItemException e) {
            LOG.debug("cannot prefetch, reason={}", e.getMessage());
            isOn = false;
            return false;
        }
    }

    private void download(List<ObjectRange> ranges) {
        List<ObjectRange> fitting = reserve(ranges);
        try {
            request(fitting).forEach(this::hold);
        } catch (RuntimeException e) {
            release(memoryForAll(fitting));
            throw e;
        }
    }

    /**
     * Works like {@link #tryDownload}, but returns at once. The ranges come in portions. The first ones are small, so that
     * the reader can begin soon. Several threads may call this for different ranges.
     *
     * @param ranges the most urgent first
     * @param sharing among how many partitions the ranges alternate
     */
    public void start(List<ObjectRange> ranges, int sharing, Executor executor) {
        List<ObjectRange> fitting = reserve(ranges);
        long leftBytes = memoryForAll(fitting);
        startedBytes.addAndGet(leftBytes * sharing);
        for (int from = 0, end = 0; from < fitting.size(); from = end) {
            long fullBytes = (long) sharing * Math.clamp(sizeBytes() / sharing, LARGE_GET_BYTES / 4, LARGE_GET_BYTES);
            // A small rest joins the last portion, and so needs no GET of its own.
            long restBytes = leftBytes - fullBytes < fullBytes / 4 ? 0 : leftBytes - fullBytes;
            while (leftBytes > restBytes) {
                leftBytes -= memoryFor(fitting.get(end++).length());
            }
            List<Get> gets = join(fitting.subList(from, end), LARGE_GET_BYTES + LARGE_GET_BYTES / 4);
            BackgroundTask task = new BackgroundTask(() -> succeeds(() -> fill(gets)), sleeper);
            for (Get get : gets) {
                get.task = Optional.of(task);
                get.parts.forEach(part -> hold(part, get));
            }
            task.start(executor);
        }
    }

    /** Returns a number that grows as {@link #start} goes on: once for {@link #MAX_BYTES}, and faster with more partitions. */
    public long rounds() {
        return startedBytes.get() / MAX_BYTES;
    }

    /** Takes the memory for as many of the first missing ranges as there is room for, and returns these. */
    private List<ObjectRange> reserve(List<ObjectRange> ranges) {
        List<ObjectRange> fitting = new ArrayList<>();
        long left = freeBytes();
        for (ObjectRange range : lacking(ranges)) {
            left -= memoryFor(range.length());
            if (left >= 0) {
                fitting.add(range);
            }
        }
        long bytes = memoryForAll(fitting);
        if (fitting.isEmpty() || !WorkMemory.PROCESS.tryTakeSpare(bytes)) {
            return List.of();
        }
        heldBytes.addAndGet(bytes);
        return fitting;
    }

    private void hold(ObjectRange range, Get get) {
        held.put(range, get);
        undroppedBytes.addAndGet(range.length());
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
                    long left = freeBytes() / 2;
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

    /** Returns whether the range is downloaded, or on its way. */
    public boolean has(ObjectRange range) {
        return held.containsKey(range);
    }

    public boolean isOnItsWay(ObjectRange range) {
        Get get = held.get(range);
        return get != null && get.task.isPresent() && !get.task.get().hasEnded();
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
        Map<ObjectRange, Get> late = request(
                ranges.stream().filter(range -> !awaitArrival(range)).distinct().toList());
        return ranges.stream()
                .map(range -> Objects.requireNonNull((late.containsKey(range) ? late : held).get(range))
                        .contentOf(range))
                .toList();
    }

    private boolean awaitArrival(ObjectRange range) {
        Get get = held.get(range);
        return get != null && (get.task.isEmpty() || get.task.get().await());
    }

    private List<ObjectRange> lacking(List<ObjectRange> ranges) {
        return ranges.stream().filter(range -> !has(range)).distinct().toList();
    }

    private Map<ObjectRange, Get> request(List<ObjectRange> ranges) {
        if (ranges.isEmpty()) {
            return Map.of();
        }
        List<Get> gets = join(ranges, Math.max(SMALL_GET_BYTES, memoryForAll(ranges) / CONNECTIONS));
        fill(gets);
        Map<ObjectRange, Get> byRange = new HashMap<>();
        gets.forEach(get -> get.parts.forEach(part -> byRange.put(part, get)));
        return byRange;
    }

    /** @param fullBytes a GET of this size takes no further neighbour */
    private List<Get> join(List<ObjectRange> ranges, long fullBytes) {
        List<ObjectRange> sorted = new ArrayList<>(ranges);
        sorted.sort(Comparator.comparing(ObjectRange::key).thenComparingLong(ObjectRange::position));
        Deque<Get> gets = new ArrayDeque<>();
        for (ObjectRange range : sorted) {
            if (gets.isEmpty()
                    || gets.getLast().length >= fullBytes
                    || !gets.getLast().isFollowedBy(range)
                    || windows.filter(shared -> shared.wouldShare(range)).isPresent()) {
                gets.add(new Get());
            }
            gets.getLast().parts.add(range);
            gets.getLast().length += range.length();
        }
        return List.copyOf(gets);
    }

    private void fill(List<Get> gets) {
        Iterator<Get> next = gets.iterator();
        List<ObjectRange> joined = gets.stream().map(Get::range).toList();
        windows.map(shared -> shared.getAll(joined))
                .orElseGet(() -> objects.getAll(joined))
                .forEach(content -> next.next().content = content);
    }

    /** Forgets a range that the reader has passed. */
    public void drop(ObjectRange range) {
        Get get = held.remove(range);
        if (get == null) {
            return;
        }
        undroppedBytes.addAndGet(-range.length());
        if (get.dropped.incrementAndGet() == get.parts.size()) {
            get.task.ifPresent(BackgroundTask::stop);
            release(memoryForAll(get.parts));
        }
    }

    /** Returns the size of the ranges that are not dropped. */
    public long sizeBytes() {
        return undroppedBytes.get();
    }

    private static long memoryForAll(List<ObjectRange> ranges) {
        return ranges.stream().mapToLong(range -> memoryFor(range.length())).sum();
    }

    private void release(long bytes) {
        heldBytes.addAndGet(-bytes);
        WorkMemory.PROCESS.releaseSpare(bytes);
    }

    /** Waits for the downloads that are on their way. */
    @Override
    public void close() {
        held.keySet().forEach(this::drop);
        if (heldBytes.get() > 0) {
            release(heldBytes.get());
        }
    }
}
