package io.tidemark.client;

import io.tidemark.client.page.Page;
import io.tidemark.client.page.ReadRecord;
import java.util.HashMap;
import java.util.Map;

/** Makes the cursors of one page when they are asked for. It keeps no content, because each record refers to it. */
final class PageCursors {
    private final Cursor start;
    private final Cursor end;
    private final int[] partitions;
    private final long[] offsets;
    private final Map<Integer, Long> passed;

    /** The last result. In the order of the page, each cursor takes one step from there. */
    private Map<Integer, Long> seen;

    private int seenCount;

    PageCursors(Cursor before, Page page) {
        Cursor asked = before.isBackward() ? before.withEndsOf(page) : before.checkedAgainst(page);
        // With its own token, a first page can be fetched again, and then reports what was deleted meanwhile.
        this.start = page.token().isPresent() ? asked.at(page.token(), false) : asked;
        this.end = asked.after(page);
        this.partitions =
                page.records().stream().mapToInt(ReadRecord::partition).toArray();
        this.offsets = page.records().stream().mapToLong(ReadRecord::offset).toArray();
        // A write on condition takes the partitions in the cursor of a read by key for those that have the key.
        this.passed = before.query().has("key") || before.query().has("exact_key") ? Map.of() : page.passed();
        this.seen = new HashMap<>(asked.seen());
    }

    /** Returns the cursor after so many records of the page. */
    synchronized Cursor after(int count) {
        if (count < seenCount) {
            seen = new HashMap<>(start.seen());
            seenCount = 0;
        }
        for (; seenCount < count; seenCount++) {
            pass(seen, partitions[seenCount], offsets[seenCount]);
        }
        Map<Integer, Long> all = new HashMap<>(seen);
        if (count == offsets.length) {
            passed.forEach((partition, offset) -> pass(all, partition, offset));
        }
        return (count == offsets.length ? end : start).having(all);
    }

    private void pass(Map<Integer, Long> offsetsSeen, int partition, long offset) {
        long last = offsetsSeen.getOrDefault(partition, 0L);
        offsetsSeen.put(partition, start.isBackward() ? Math.min(last, offset) : Math.max(last, offset));
    }
}
