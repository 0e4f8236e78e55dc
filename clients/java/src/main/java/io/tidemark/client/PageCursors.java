package io.tidemark.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Makes the cursors of one page when they are asked for. It keeps no content, because each record refers to it. */
final class PageCursors {
    private final Cursor start;
    private final Cursor end;
    private final int[] partitions;
    private final long[] offsets;

    /** The last result. In the order of the page, each cursor takes one step from there. */
    private Map<Integer, Long> seen;

    private int seenCount;

    PageCursors(Cursor asked, JsonNode page) {
        // With its own token, a first page can be fetched again, and then reports what was deleted meanwhile.
        Optional<String> own = Optional.ofNullable(page.path("page_token").textValue());
        this.start = own.isPresent() ? asked.at(own, false) : asked;
        this.end = asked.at(Pages.nextTokenIn(page), page.path("caught_up").asBoolean());
        JsonNode data = page.path("data");
        this.partitions = new int[data.size()];
        this.offsets = new long[data.size()];
        for (int i = 0; i < offsets.length; i++) {
            partitions[i] = data.get(i).path("partition_id").asInt();
            offsets[i] = data.get(i).path("offset").asLong();
        }
        this.seen = new HashMap<>(asked.seen());
    }

    /** Returns the cursor after so many records of the page. */
    synchronized Cursor after(int count) {
        if (count < seenCount) {
            seen = new HashMap<>(start.seen());
            seenCount = 0;
        }
        for (; seenCount < count; seenCount++) {
            seen.merge(partitions[seenCount], offsets[seenCount], Math::max);
        }
        return (count == offsets.length ? end : start).having(Map.copyOf(seen));
    }
}
