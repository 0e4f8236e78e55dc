package io.tidemark.client.split;

import io.tidemark.client.page.Page;

/** Chooses the sizes of splits and of their pages, from what the recent pages have returned. */
final class SplitSizes {
    /** A read is at most this many times further ahead than it has certainly had to come. */
    static final int RAMP = 3;

    /** No split is smaller than a block of a segment, unless the batches are not merged yet. */
    static final long BLOCK_BYTES = 256 << 10;

    private static final long FIRST_SPLIT_BYTES = 8 << 20;

    /** One request reads no more. */
    private static final long MAX_SPLIT_BYTES = 64 << 20;

    /** Only so many requests start in a second. Smaller splits for a wider read would just wait for their start. */
    private static final int MAX_WIDTH = 250;

    private static final long MAX_PAGE_BYTES = 6_000_000;

    /** Returning a byte takes about as long as searching so many. */
    private static final int RETURN_COST = 3;

    /** A request costs about a 32nd of a full search. So many partitions are always worth a round of requests. */
    private static final int REQUESTS_PER_PAGE = 32;

    /** How much a page counts, compared with the next one. */
    private static final double DECAY = 0.9;

    /** No caller takes more bytes in a millisecond. */
    private static final long CALLER_BYTES_PER_MS = 1 << 20;

    private final SplitRead read;
    private long quickestMs = Integer.MAX_VALUE;
    private double answerBytes;
    private double storedBytes;

    SplitSizes(SplitRead read) {
        this.read = read;
        note(read.first(), read.firstBytes());
    }

    void note(Page page, long stored) {
        answerBytes = DECAY * answerBytes + (page.records().isEmpty() ? 0 : page.sizeBytes());
        storedBytes = DECAY * storedBytes + stored;
    }

    /** A small page says little about the time of a full one. */
    void noteTime(Page page, long tookMs) {
        if (page.sizeBytes() >= CALLER_BYTES_PER_MS) {
            quickestMs = Math.min(quickestMs, tookMs);
        }
    }

    /**
     * Returns how much may be on its way or wait. An export needs only what its caller can take during one request, and the open
     * page of each partition that takes turns. More would just give work to the garbage collector, which copies each waiting page.
     */
    long aheadBytes(int partitions) {
        long bytes = Math.max(3 * MAX_PAGE_BYTES, quickestMs * CALLER_BYTES_PER_MS)
                + (read.mixesPartitions() ? partitions * MAX_PAGE_BYTES / 2 : 0);
        return read.isSearch() ? read.memoryBytes() : Math.min(read.memoryBytes(), bytes);
    }

    /** Returns how many bytes of records a stored byte gives. */
    private double share() {
        return Math.max(read.isSearch() ? 0 : 1, answerBytes / Math.max(1, storedBytes));
    }

    /** If the partitions take turns, each needs room for one page that is merged, and one that is on its way. */
    private long largestPage(int partitions) {
        return Math.max(
                1, Math.min(MAX_PAGE_BYTES, read.memoryBytes() / (read.mixesPartitions() ? 2L * partitions : 2)));
    }

    /**
     * Returns whether each request would do so little that a chain is faster, because its pages span the partitions. A search is
     * judged only by its size: the matches of its first page say little about the rest.
     */
    boolean areTooSmall(long totalBytes, int partitions) {
        double bytes = (double) totalBytes / partitions;
        double work = read.isSearch()
                ? bytes
                : Math.min(bytes, largestPage(partitions) / 2.0 / share()) * (1 + RETURN_COST * share());
        return partitions > REQUESTS_PER_PAGE
                && work * Math.max(REQUESTS_PER_PAGE, read.maxParallel()) < MAX_SPLIT_BYTES;
    }

    /** Returns the size of a split whose records fill half a page. */
    long fittingBytes(int partitions) {
        return (long) Math.max(BLOCK_BYTES, Math.min(MAX_SPLIT_BYTES, largestPage(partitions) / 2.0 / share()));
    }

    /**
     * Returns the size for the splits of the next plan.
     *
     * @param cutBytes all that was read or cut before. The ramp lets the new splits start when the read has come that far.
     * @param uncutBytes towards the end, splits shrink, so that the last requests end together
     */
    long forPlan(long cutBytes, long uncutBytes, int partitions, int width) {
        long bytes =
                Math.max(FIRST_SPLIT_BYTES, Math.min(RAMP * cutBytes, uncutBytes * 2 / 3) / Math.min(width, MAX_WIDTH));
        if (read.mixesPartitions()) {
            // The merge needs the next split of each partition, also if the read ends a record later.
            bytes = Math.min(bytes, Math.max(BLOCK_BYTES, RAMP * cutBytes / (2L * partitions)));
        }
        return Math.min(bytes, fittingBytes(partitions));
    }

    /** Returns {@code max_bytes} for a split. A search leaves some room for a sudden heap of matches. */
    long pageBytes(Split split, int partitions, int width) {
        long likely = Math.max((long) (2 * share() * split.bytes()), read.memoryBytes() / (4L * width));
        return split.followsFullPage ? largestPage(partitions) : Math.max(1, Math.min(largestPage(partitions), likely));
    }

    /** A page has at least one record, which can be larger than {@code max_bytes}. */
    long reservedBytes(Split split, long pageBytes) {
        return Math.max(
                Math.max(pageBytes, split.memoryBytes()), Math.min(MAX_PAGE_BYTES, (long) (share() * split.bytes())));
    }
}
