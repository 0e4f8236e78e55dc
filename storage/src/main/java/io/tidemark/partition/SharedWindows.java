package io.tidemark.partition;

import io.tidemark.common.Bytes;
import io.tidemark.concurrent.HeapShare;
import io.tidemark.concurrent.MemoryBudget;
import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.SmallObjectItem;
import io.tidemark.store.ObjectRange;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment.Sleeper;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Downloads for one request that reads several partitions. Their small batches lie side by side in the same objects, and
 * a GET costs the same at any size. So a small range is read through a window around it, and each window is downloaded
 * once. Without memory for a window, the range is read alone. Thread-safe.
 */
public final class SharedWindows implements AutoCloseable {
    /** The memory for the windows of all requests of this process. */
    public static final MemoryBudget MEMORY = new MemoryBudget("shared_windows", HeapShare.SHARED_WINDOWS.bytes());

    private static final int SMALL_RANGE_BYTES = 4 << 10;

    /** Windows begin at multiples of this. They overlap by a small range, so that no range needs two. */
    private static final int WINDOW_STEP_BYTES = 64 << 10;

    /** The key, the future and the entry of a window. */
    private static final int OVERHEAD_BYTES = 300;

    private final ObjectStore objects;
    private final Sleeper sleeper;
    private final MemoryBudget memory;
    private final Map<ObjectRange, Download> windows = new HashMap<>();
    private long heldBytes;

    private record Download(ObjectRange range, boolean isWindow, CompletableFuture<Optional<Bytes>> content) {
        Download(ObjectRange range, boolean isWindow) {
            this(range, isWindow, new CompletableFuture<>());
        }
    }

    SharedWindows(ObjectStore objects, Sleeper sleeper, MemoryBudget memory) {
        this.objects = objects;
        this.sleeper = sleeper;
        this.memory = memory;
    }

    /** Works like {@link ObjectStore#getAll}. */
    List<Optional<Bytes>> getAll(List<ObjectRange> ranges) {
        List<Optional<Bytes>> contents = new ArrayList<>(ranges.size());
        while (contents.size() < ranges.size()) {
            List<Download> own = new ArrayList<>();
            List<Download> sources = plan(ranges.subList(contents.size(), ranges.size()), own);
            // A thread finishes its own downloads before it waits for others. So no two threads wait for each other.
            download(own);
            sources.forEach(source -> contents.add(part(ranges.get(contents.size()), source)));
        }
        return contents;
    }

    /**
     * Returns the downloads for the first ranges, and adds those that this thread must make to {@code own}. Stops where
     * memory is short while windows are on their way: most objects are shorter than a window, and give memory back.
     */
    private synchronized List<Download> plan(List<ObjectRange> ranges, List<Download> own) {
        List<Download> sources = new ArrayList<>();
        boolean awaitsWindow = false;
        for (ObjectRange range : ranges) {
            boolean isShared = isShared(range);
            Optional<Download> window = isShared ? window(around(range), own) : Optional.empty();
            if (window.isPresent()) {
                awaitsWindow |= !window.get().content().isDone();
                sources.add(window.get());
            } else if (isShared && awaitsWindow) {
                break;
            } else {
                Download alone = new Download(range, false);
                own.add(alone);
                sources.add(alone);
            }
        }
        return sources;
    }

    private static boolean isShared(ObjectRange range) {
        return range.length() < SMALL_RANGE_BYTES && range.key().startsWith(ObjectId.KEY_PREFIX);
    }

    /** Returns whether the range needs no further request. */
    synchronized boolean has(ObjectRange range) {
        return isShared(range) && windows.containsKey(around(range));
    }

    /** Returns whether the range would now be read through a window. */
    boolean wouldShare(ObjectRange range) {
        return has(range) || (isShared(range) && memory.freeBytes() > 2L * WINDOW_STEP_BYTES);
    }

    private static ObjectRange around(ObjectRange range) {
        if (SmallObjectItem.key(range.key()).isPresent()) {
            return new ObjectRange(range.key(), 0, SmallObjectItem.MAX_SIZE_BYTES);
        }
        long position = range.position() - range.position() % WINDOW_STEP_BYTES;
        return new ObjectRange(range.key(), position, WINDOW_STEP_BYTES + SMALL_RANGE_BYTES);
    }

    private Optional<Download> window(ObjectRange range, List<Download> own) {
        if (!windows.containsKey(range) && memory.tryReserveWithinLimit((long) range.length() + OVERHEAD_BYTES)) {
            heldBytes += (long) range.length() + OVERHEAD_BYTES;
            Download download = new Download(range, true);
            windows.put(range, download);
            own.add(download);
        }
        return Optional.ofNullable(windows.get(range));
    }

    private void download(List<Download> own) {
        if (own.isEmpty()) {
            return;
        }
        try {
            List<Optional<Bytes>> contents =
                    objects.getAll(own.stream().map(Download::range).toList());
            for (int i = 0; i < own.size(); i++) {
                complete(own.get(i), contents.get(i));
            }
        } catch (RuntimeException | Error e) {
            own.forEach(download -> fail(download, e));
        }
    }

    private synchronized void complete(Download download, Optional<Bytes> content) {
        if (download.isWindow()) {
            release((long) download.range().length() - content.map(Bytes::size).orElse(0));
        }
        download.content().complete(content);
    }

    /** Those who wait for the window fail with it. A later read tries again. */
    private synchronized void fail(Download download, Throwable failure) {
        boolean hasFailedNow = download.content().completeExceptionally(failure);
        if (!hasFailedNow) {
            return;
        }
        if (windows.remove(download.range(), download)) {
            release((long) download.range().length() + OVERHEAD_BYTES);
        }
    }

    private Optional<Bytes> part(ObjectRange range, Download source) {
        sleeper.await(source.content());
        try {
            long position = range.position() - source.range().position();
            return source.content().join().map(content -> content.part(position, range.length()));
        } catch (CompletionException e) {
            throw ParallelTaskRunner.unchecked(e.getCause() == null ? e : e.getCause());
        }
    }

    private void release(long bytes) {
        heldBytes -= bytes;
        memory.release(bytes);
    }

    @Override
    public synchronized void close() {
        windows.clear();
        release(heldBytes);
    }
}
