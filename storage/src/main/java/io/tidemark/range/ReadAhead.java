package io.tidemark.range;

import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.EarlyDownloads;
import io.tidemark.partition.ParallelTaskRunner;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * When one scanner must wait for a store, this asks for all that the page will need from it, for all partitions at once.
 * Each method returns only when its requests have ended. Used by one thread.
 *
 * @param scanners in the order of their partitions
 */
record ReadAhead(
        RangeQuery query,
        List<PartitionScanner> scanners,
        Forecast forecast,
        EarlyDownloads downloads,
        ReadBudget budget,
        Executor executor) {
    /** The items up to the end of a long log could take all the time of a page, and the known records would never come. */
    private static final int MAX_QUERY_ROUNDS = 8;

    /** Reads the items that the page will need, if this scanner must wait for its next one. */
    void listFor(PartitionScanner scanner, Forecast.Filled page) {
        scanner.listLoaded();
        if (!scanner.hasCandidate()) {
            list(page);
        }
    }

    /** Reads the items that the page will need. Returns the ranges that it will need. */
    private List<BatchByteRange> list(Forecast.Filled page) {
        long roomBytes = downloads.roomBytes();
        for (int rounds = 0; roomBytes > 0 && !budget.isSpent(query); ) {
            PagePlan plan = new PagePlan(
                    query,
                    scanners,
                    forecast.demand(page),
                    roomBytes,
                    Math.min(budget.bytesLeft(), forecast.creditBytes()));
            List<PartitionScanner> unlisted = plan.unlisted();
            // What is loaded comes first, because it may make queries needless.
            if (ParallelTaskRunner.map(ParallelTaskRunner.CALLER, unlisted, PartitionScanner::listLoaded)
                    .contains(true)) {
                continue;
            }
            if (unlisted.isEmpty() || rounds++ == MAX_QUERY_ROUNDS) {
                return plan.ranges();
            }
            ParallelTaskRunner.map(
                    executor,
                    unlisted.subList(0, Math.min(unlisted.size(), TopicSnapshots.PARTITIONS_AT_ONCE)),
                    PartitionScanner::listWithQuery);
        }
        return List.of();
    }

    /** Downloads the next steps of these scanners, and what the page will need. Returns false if that gains nothing. */
    boolean download(List<PartitionScanner> stepping, Forecast.Filled page) {
        if (downloads.roomBytes() == 0 || stepping.stream().noneMatch(this::mustDownload)) {
            return false;
        }
        Set<BatchByteRange> ranges = new LinkedHashSet<>();
        stepping.forEach(scanner -> ranges.addAll(scanner.nextStep()));
        if (!ranges.addAll(list(page))) {
            return false;
        }
        downloads.tryDownload(BatchByteRange.inObjects(List.copyOf(ranges)));
        return true;
    }

    private boolean mustDownload(PartitionScanner scanner) {
        return !scanner.isReady() && downloads.mustRequest(BatchByteRange.inObjects(scanner.nextStep()));
    }
}
