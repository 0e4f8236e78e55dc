package io.tidemark.range;

import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.EarlyDownloads;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Plays the rest of a page through without I/O, to see which ranges and items it will ask for. A wrong plan costs time or
 * bytes, but changes no answer.
 *
 * <p>A <i>turn</i> is a position in the order of the read: a time, its negative, or the number of a partition. The plan
 * spreads the records of a range evenly over its turns.
 */
final class PagePlan {
    /** The size that is assumed for a record whose item is not read yet. */
    private static final int UNLISTED_RECORD_BYTES = 100;

    private final RangeQuery query;
    private final Forecast.Demand demand;
    private final List<Part> parts = new ArrayList<>();
    private final List<BatchByteRange> ranges = new ArrayList<>();
    private final List<PartitionScanner> unlisted = new ArrayList<>();

    /** How many records of the wanted times a partition seems to have. */
    private long recordsPerPartition = Long.MAX_VALUE;

    private enum Kind {
        MATCHES,
        DOWNLOADED,
        LISTED,
        UNLISTED
    }

    /** Some records of a partition. The page asks for them at the turn {@code due}. */
    private record Part(
            Kind kind, PartitionScanner scanner, Optional<BatchByteRange> range, double due, Spread spread) {}

    private record Spread(double start, double end, double records, double bytes) {}

    /**
     * @param scanners in the order of their partitions
     * @param freeBytes the memory for new downloads
     * @param budgetBytes limits the batches of the ranges that are downloaded but not yet read
     * @param aheadBytes limits the stored bytes of these ranges
     */
    PagePlan(
            RangeQuery query,
            List<PartitionScanner> scanners,
            Forecast.Demand demand,
            long freeBytes,
            long budgetBytes,
            long aheadBytes) {
        this.query = query;
        this.demand = demand;
        scanners.forEach(this::addPartsOf);
        parts.sort(Comparator.comparingDouble(Part::due));
        long memory = 0;
        long read = 0;
        long stored = 0;
        for (Part part : parts.subList(0, countNeeded())) {
            if (memory >= freeBytes || read >= budgetBytes || stored >= aheadBytes) {
                break;
            }
            read += part.range().map(BatchByteRange::sizeBytes).orElse(0);
            stored += part.range().map(BatchByteRange::storedBytes).orElse(0);
            if (part.kind() == Kind.LISTED) {
                ranges.add(part.range().orElseThrow());
                memory += EarlyDownloads.memoryFor(part.range().orElseThrow().storedBytes());
            } else if (part.kind() == Kind.UNLISTED) {
                unlisted.add(part.scanner());
            }
        }
    }

    /** Returns the ranges to download, the most urgent first. */
    List<BatchByteRange> ranges() {
        return ranges;
    }

    /** Returns the scanners of which the page needs more than they have listed, the most urgent first. */
    List<PartitionScanner> unlisted() {
        return unlisted;
    }

    private void addPartsOf(PartitionScanner scanner) {
        double first = turn(scanner, scanner.knownTimeMs());
        double end = Math.max(first, turn(scanner, scanner.lastMatchMs()));
        Spread matches = new Spread(first, end, scanner.matchCount() * demand.recordsPerMatch(), 0);
        parts.add(new Part(Kind.MATCHES, scanner, Optional.empty(), first, matches));
        recordsPerPartition = scanner.recordsOfTimes().orElse(recordsPerPartition);
        if (!scanner.looksAhead()) {
            return;
        }
        Optional<Candidates> candidates = scanner.candidates();
        if (candidates.isPresent()) {
            end = addRanges(scanner, candidates.get(), end);
        }
        if (candidates.map(Candidates::canList).orElse(true)) {
            double records = scanner.usesKeyIndex() ? 0 : unlistedRecords(scanner, end);
            parts.add(new Part(
                    Kind.UNLISTED,
                    scanner,
                    Optional.empty(),
                    end,
                    new Spread(end, end, records, records * UNLISTED_RECORD_BYTES)));
        }
    }

    /** Returns the turn at which the last range ends. */
    private double addRanges(PartitionScanner scanner, Candidates candidates, double from) {
        double reached = from;
        double end = from;
        boolean followsMatch = true;
        for (int i = 0; i < candidates.listed().size(); i++) {
            BatchByteRange range = candidates.listed().get(i);
            long maxMs = range.maxRecordTimestampMs();
            long minMs = range.minTimestampMs() < 0 && query.isBackward() ? maxMs : range.minTimestampMs();
            long lastMs = query.isBackward() ? minMs : maxMs;
            boolean holdsTurn = scanner.holdsTurnFor(range);
            double start = holdsTurn ? reached : Math.max(reached, turn(scanner, query.isBackward() ? maxMs : minMs));
            end = holdsTurn ? reached : Math.max(start, turn(scanner, lastMs));
            double records = candidates.stretch().likelyRecords(range, scanner.unread());
            parts.add(new Part(
                    candidates.isDownloaded(i) ? Kind.DOWNLOADED : Kind.LISTED,
                    scanner,
                    Optional.of(range),
                    // Backwards, a partition keeps the time of its last match until it has the next one.
                    query.isBackward() && followsMatch ? reached : start,
                    new Spread(start, end, records, range.sizeBytes() * records / range.maxRecordCount())));
            // A record with an extreme time holds back those behind it, but only if it matches.
            followsMatch = !query.testsContent() && query.selection().times().contains(lastMs);
            reached = followsMatch ? end : start;
        }
        return end;
    }

    /** Without this estimate, each page would open more partitions than it needs. */
    private long unlistedRecords(PartitionScanner scanner, double turn) {
        if (query.order() != RangeQuery.Order.PARTITION) {
            return scanner.candidates().isEmpty() && isOfRecord(scanner, turn) ? 1 : 0;
        }
        Offsets offsets = scanner.candidates().map(Candidates::unlisted).orElse(scanner.unread());
        return scanner.recordsOfTimes().isPresent() ? 0 : Math.min(offsets.count(), recordsPerPartition);
    }

    /** Returns false for the turn at which the read begins. It comes from the query, so no record need have it. */
    private boolean isOfRecord(PartitionScanner scanner, double turn) {
        return turn > turn(scanner, query.isBackward() ? Long.MAX_VALUE : Long.MIN_VALUE);
    }

    private double turn(PartitionScanner scanner, long timeMs) {
        TimeRange times = query.selection().times();
        long withinMs = Math.max(times.lowestMs(), Math.min(timeMs, times.highestMs()));
        return switch (query.order()) {
            case TIME -> withinMs;
            case NEWEST -> -withinMs;
            case PARTITION -> scanner.partition();
        };
    }

    private int countNeeded() {
        int low = 0;
        for (int high = parts.size(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (isFullBefore(middle)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    private boolean isFullBefore(int index) {
        double turn = parts.get(index).due();
        double records = 0;
        double bytes = 0;
        for (Part part : parts.subList(0, index)) {
            Spread spread = part.spread();
            if (turn >= spread.end()) {
                records += spread.records();
                bytes += spread.bytes();
            } else if (turn >= spread.start() && spread.records() > 0 && isOfRecord(part.scanner(), turn)) {
                double share = (turn - spread.start()) / (spread.end() - spread.start());
                // The first record lies at the start.
                records += 1 + share * (spread.records() - 1);
                bytes += share * spread.bytes();
            }
        }
        return records >= demand.records() || bytes >= demand.bytes();
    }
}
