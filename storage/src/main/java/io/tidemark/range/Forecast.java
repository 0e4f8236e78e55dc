package io.tidemark.range;

import io.tidemark.layout.LogSegment;

/**
 * Estimates from what a read has seen how much more its page needs. The items say how many records a range has, but
 * neither how many of them match, nor how large they are once unpacked. Thread-safe.
 */
final class Forecast {
    /** A read bets at most this many times the bytes that it has used. So one that ends at once stays cheap. */
    private static final int GROWTH = 3;

    /** What lies behind the last match of a page is wasted. So a search bets only this part of the usual gap on it. */
    private static final double LAST_MATCH = 0.25;

    /** Once a read has wasted more than this part of what it has used, it bets only what keeps it within that part. */
    private static final double MAX_WASTE = 0.2;

    /** A large page asks for a little more, because the few records that are missing would cost a round trip. */
    private static final double MARGIN = 1.03;

    private static final int SMALL_PAGE_RECORDS = 1_000;

    /** A split bets as if it had used this much more. The bet then fills the wait for its next GET, and is less than a page. */
    private static final int SPLIT_CREDIT_BYTES = 1 << 20;

    private final RangeQuery query;
    private final PageLimits limits;
    private final History before;
    private long usedBytes;
    private long searched;
    private long matches;
    private boolean hasNoted;
    private boolean isSplit;

    /**
     * What a page tells the next one. The first two are sums of the whole read.
     *
     * @param searched the stored records in which it has found {@code matches}
     * @param recordBytes what a record has needed in the page; 0 if there was none yet
     * @param hasLostBet whether the read has ever exceeded {@link #MAX_WASTE}
     */
    record History(
            long usedBytes, long wastedBytes, long searched, long matches, double recordBytes, boolean hasLostBet) {
        static final History NONE = new History(0, 0, 0, 0, 0, false);
    }

    /** What a page has taken. */
    record Filled(int records, long bytes) {}

    /** The stored records and bytes, of which the page should read whichever ends first. */
    record Demand(double records, double bytes, double recordsPerMatch) {}

    Forecast(RangeQuery query, PageLimits limits, History before) {
        this.query = query;
        this.limits = limits;
        this.before = before;
        this.usedBytes = before.usedBytes();
    }

    /** Notes that the page's token has one cursor. If this process has not seen the read, the token is probably a split. */
    synchronized void noteSingleCursor() {
        isSplit = query.testsContent() && !query.follows() && before.usedBytes() == 0;
    }

    synchronized boolean isSplit() {
        return isSplit;
    }

    synchronized void noteUsed(long bytes) {
        usedBytes += bytes;
    }

    /** The wanted times usually begin inside the first ranges of a partition. So these say nothing about its others. */
    synchronized void noteMatches(long found, long records, boolean areFirstRanges) {
        if (!areFirstRanges || query.testsContent() || (hasNoted && query.order() == RangeQuery.Order.PARTITION)) {
            matches += found;
            searched += records;
        }
        hasNoted = true;
    }

    synchronized Demand demand(Filled page) {
        double recordsPerMatch = (before.searched() + searched + 1.0) / (before.matches() + matches + 1);
        double freeBytes = Math.max(0, limits.pageBytes() - page.bytes());
        double capacity =
                (limits.maxRecords() - page.records()) * (limits.maxRecords() > SMALL_PAGE_RECORDS ? MARGIN : 1);
        double bytes = (double) GROWTH * (usedBytes + (isSplit ? SPLIT_CREDIT_BYTES : 0));
        if (recordBytes(page) > 0) {
            // Only the first record that does not fit shows that the page is full.
            capacity = Math.min(capacity, MARGIN * freeBytes / recordBytes(page) + 1);
            bytes = Math.min(bytes, 2 * freeBytes * recordsPerMatch);
            if (!query.testsContent()) {
                bytes = Math.max(bytes, MARGIN * freeBytes);
            }
        }
        bytes = Math.max(bytes, LogSegment.BLOCK_SIZE_BYTES);
        // Of all splits of a read, only one has its last match.
        double lastMatch = isSplit ? GROWTH : LAST_MATCH;
        return new Demand(
                (query.testsContent() ? capacity - 1 + lastMatch : capacity) * recordsPerMatch, bytes, recordsPerMatch);
    }

    /** Returns how many bytes the read can afford to download in vain. */
    synchronized long creditBytes() {
        double saved = Math.max(0, MAX_WASTE * before.usedBytes() - before.wastedBytes());
        return before.hasLostBet() ? (long) (1 + saved + MAX_WASTE * (usedBytes - before.usedBytes())) : Long.MAX_VALUE;
    }

    synchronized History after(Filled page, long wastedBytes) {
        // If the blocks of all partitions end together, the margin of one page can waste much without being a bad bet.
        long slack = query.testsContent() ? LogSegment.BLOCK_SIZE_BYTES : limits.maxBytes();
        boolean hasLostBet = before.hasLostBet() || before.wastedBytes() + wastedBytes > MAX_WASTE * usedBytes + slack;
        return new History(
                usedBytes, before.wastedBytes() + wastedBytes, searched, matches, recordBytes(page), hasLostBet);
    }

    /** The first few records of a page say less than the whole page before it. */
    private double recordBytes(Filled page) {
        boolean knowsMore = before.recordBytes() == 0
                || page.bytes() > LogSegment.BLOCK_SIZE_BYTES
                || page.records() == limits.maxRecords();
        return page.records() > 0 && knowsMore ? (double) page.bytes() / page.records() : before.recordBytes();
    }
}
