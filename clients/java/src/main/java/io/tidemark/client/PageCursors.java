package io.tidemark.client;

import java.util.HashMap;
import java.util.Map;

/** Makes the cursors of one page when they are asked for. It keeps no content, because each record refers to it. */
final class PageCursors {
    private final Cursor start;
    private final Cursor end;
    private final int[] partitions;
    private final long[] offsets;

    /** The last result. In the order of the page, each cursor takes one step from there. */
    private Map<Integer, Long> seen;

    private int seenCount;

    PageCursors(Cursor asked, Page page) {
        // With its own token, a first page can be fetched again, and then reports what was deleted meanwhile.
        this.start = page.token().isPresent() ? asked.at(page.token(), false) : asked;
        this.end = asked.at(page.nextToken(), page.isCaughtUp());
        this.partitions = page.records().stream().mapToInt(Fields::partition).toArray();
        this.offsets = page.records().stream().mapToLong(Fields::offset).toArray();
        this.seen = new HashMap<>(asked.seen());
    }

    /** Returns the cursor after so many records of the page. */
    synchronized Cursor after(int count) {
        if (count < seenCount) {
            seen = new HashMap<>(start.seen());
            seenCount = 0;
        }
        // Newest first, the offsets below those of this page are still to come.
        for (; seenCount < count && !start.query().has("order"); seenCount++) {
            seen.merge(partitions[seenCount], offsets[seenCount], Math::max);
        }
        return (count == offsets.length ? end : start).having(Map.copyOf(seen));
    }
}
