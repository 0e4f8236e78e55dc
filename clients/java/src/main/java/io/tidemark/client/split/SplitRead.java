package io.tidemark.client.split;

import io.tidemark.client.page.Page;
import java.util.Map;

/**
 * A read or a histogram whose rest is read in splits.
 *
 * @param isSearch whether the content of a record decides if it is returned
 * @param first the answer that has offered splits
 * @param seen for each partition, the offset up to which an earlier run has come, inclusive
 * @param maxParallel the most requests at once. The API can allow fewer.
 * @param memoryBytes for the answers that are on their way, or wait for their turn
 */
public record SplitRead(
        Kind kind, boolean isSearch, Page first, Map<Integer, Long> seen, int maxParallel, long memoryBytes) {
    private static final long MEMORY_BYTES =
            Math.min(128 << 20, Runtime.getRuntime().maxMemory() / 5);

    /** The order of a read, or a histogram. */
    public enum Kind {
        TIME,
        NEWEST,
        PARTITION,
        HISTOGRAM
    }

    public SplitRead {
        seen = Map.copyOf(seen);
        maxParallel =
                Math.min(maxParallel, Math.max(1, first.fields().maxParallel().orElse(1)));
    }

    public SplitRead(Kind kind, boolean isSearch, Page first, Map<Integer, Long> seen, int maxParallel) {
        this(kind, isSearch, first, seen, maxParallel, MEMORY_BYTES);
    }

    String token() {
        return first.nextToken().orElse("");
    }

    long firstBytes() {
        return first.fields().readBytes().orElse(0L);
    }

    boolean isBackward() {
        return kind == Kind.NEWEST;
    }

    /** Returns whether the partitions take turns by time. Otherwise one follows the other. */
    boolean mixesPartitions() {
        return kind == Kind.TIME || kind == Kind.NEWEST;
    }

    boolean hasSeen(int partition, long offset) {
        Long last = seen.get(partition);
        return last != null && (isBackward() ? offset >= last : offset <= last);
    }
}
