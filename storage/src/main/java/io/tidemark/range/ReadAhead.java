package io.tidemark.range;

import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.BatchLoader;
import io.tidemark.partition.EarlyDownloads;
import io.tidemark.store.ObjectRange;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * When one scanner must wait for a store, this asks for all that the page will need from it, for all partitions at once.
 * A long search asks again before it must wait, and these downloads run while it searches. Used by one thread, except for
 * {@link #isDue}.
 */
final class ReadAhead {
    /** The items up to the end of a long log could take all the time of a page, and the known records would never come. */
    private static final int MAX_QUERY_ROUNDS = 8;

    /** A search is long once it bets this much. For a smaller bet, one round trip with many small GETs is faster. */
    private static final int LONG_SEARCH_BYTES = EarlyDownloads.MAX_BYTES / 2;

    private final RangeQuery query;
    private final List<PartitionScanner> scanners;
    private final Forecast forecast;
    private final EarlyDownloads downloads;
    private final ReadBudget budget;
    private final Executor executor;

    /** Whether downloads run in the background. */
    private boolean overlaps;

    /** A long search asks for more when it has fewer unread bytes than this. */
    private long dueBelowBytes;

    /** @param scanners in the order of their partitions */
    ReadAhead(
            RangeQuery query,
            List<PartitionScanner> scanners,
            Forecast forecast,
            EarlyDownloads downloads,
            ReadBudget budget,
            Executor executor) {
        this.query = query;
        this.scanners = scanners;
        this.forecast = forecast;
        this.downloads = downloads;
        this.budget = budget;
        this.executor = executor;
        this.overlaps = forecast.isSplit();
    }

    /** Reads the items that the page will need, if this scanner must wait for its next one. */
    void listFor(PartitionScanner scanner, Forecast.Filled page) {
        scanner.listLoaded();
        if (!scanner.hasCandidate()) {
            list(page);
        }
    }

    /** Reads the items that the page will need. Returns the ranges that it will need. */
    private List<BatchByteRange> list(Forecast.Filled page) {
        long freeBytes = downloads.freeBytes();
        long creditBytes = forecast.creditBytes();
        long aheadBytes = overlaps ? EarlyDownloads.MAX_BYTES : Long.MAX_VALUE;
        if (freeBytes <= 0) {
            return List.of();
        }
        int rounds = 0;
        while (!budget.isSpent(query)) {
            PagePlan plan = new PagePlan(
                    query,
                    scanners,
                    forecast.demand(page),
                    freeBytes,
                    Math.min(budget.bytesLeft(), creditBytes),
                    aheadBytes);
            List<PartitionScanner> unlisted = plan.unlisted();
            // What is loaded comes first, because it may make queries needless.
            List<Boolean> hasListed =
                    ParallelTaskRunner.map(ParallelTaskRunner.CALLER, unlisted, PartitionScanner::listLoaded);
            if (hasListed.contains(true)) {
                continue;
            }
            if (unlisted.isEmpty() || rounds == MAX_QUERY_ROUNDS) {
                return plan.ranges();
            }
            rounds++;
            ParallelTaskRunner.map(
                    executor,
                    unlisted.subList(0, Math.min(unlisted.size(), TopicSnapshots.PARTITIONS_AT_ONCE)),
                    PartitionScanner::listWithQuery);
        }
        return List.of();
    }

    /** Downloads the next steps of these scanners, and what the page will need. Returns whether others may have got bytes. */
    boolean download(List<PartitionScanner> stepping, Forecast.Filled page) {
        boolean isDue = isDue();
        if (!isDue && (downloads.freeBytes() == 0 || stepping.stream().noneMatch(this::mustDownload))) {
            return overlaps;
        }
        Set<BatchByteRange> ranges = new LinkedHashSet<>();
        stepping.forEach(scanner -> ranges.addAll(scanner.nextStep()));
        boolean needsMore = ranges.addAll(list(page));
        if (!needsMore && !isDue) {
            return false;
        }
        List<ObjectRange> inObjects = BatchByteRange.inObjects(List.copyOf(ranges));
        overlaps |= query.testsContent() && BatchLoader.sizeBytes(List.copyOf(ranges)) >= LONG_SEARCH_BYTES;
        if (overlaps) {
            start(inObjects);
        } else {
            downloads.tryDownload(inObjects);
        }
        return true;
    }

    /** The next download is due when it can be a large GET for each partition, and at the latest after half of the bytes. */
    private void start(List<ObjectRange> ranges) {
        int sharing = query.order() == RangeQuery.Order.PARTITION
                ? 1
                : (int) Math.max(
                        1,
                        scanners.stream().filter(PartitionScanner::looksAhead).count());
        downloads.start(ranges, sharing, executor);
        long aheadBytes = downloads.sizeBytes();
        dueBelowBytes = Math.max(aheadBytes / 2, aheadBytes - (long) sharing * EarlyDownloads.LARGE_GET_BYTES);
    }

    /** Returns whether {@link #download} should be called now, although no scanner must wait yet. */
    boolean isDue() {
        return downloads.sizeBytes() < dueBelowBytes;
    }

    private boolean mustDownload(PartitionScanner scanner) {
        return !scanner.isReady() && downloads.mustRequest(BatchByteRange.inObjects(scanner.nextStep()));
    }
}
