package io.tidemark.client.stats;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.client.page.Page;
import io.tidemark.client.page.UncomparedSum;
import io.tidemark.client.split.SplitPages;
import io.tidemark.client.split.SplitScheduler.Progress;
import io.tidemark.client.transport.Cluster;
import io.tidemark.wire.LostOffsets;
import io.tidemark.wire.RecordPage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Reads the pages of a stats query, and merges their rows. A page is merged as soon as it arrives. That is safe only
 * because the scheduler never discards a page, or fetches it again.
 */
public final class StatsRead {
    /** The memory budget for the responses in flight. */
    private static final long MEMORY_BYTES =
            Math.min(1 << 30, Runtime.getRuntime().maxMemory() / 4);

    private final Cluster api;
    private final String path;
    private final Caller caller;
    private final ObjectNode request;

    // guarded by this
    private final RowMerge merge;
    private final Map<String, Long> withoutNumber = new HashMap<>();
    private UncomparedSum uncompared = UncomparedSum.NONE;

    /** Implemented by the client and the CLI, whose messages name different options. Any thread can call it. */
    public interface Caller {
        RuntimeException overLimit(StatsLimits.Excess excess);

        void lost(int partition, long fromOffset, long toOffset, String reason);

        void warn(String warning);
    }

    /**
     * @param groups sorted by time and group key
     * @param withoutNumber for each field whose numbers a result takes, how many records of the groups have none
     */
    public record Result(
            List<MergedGroup> groups,
            UncomparedSum uncompared,
            Map<Integer, Long> heldBack,
            Map<String, Long> withoutNumber) {}

    public StatsRead(Cluster api, String topicPath, ObjectNode query, int maxGroups, Caller caller) {
        this.api = api;
        this.path = topicPath + "/records:read";
        this.caller = caller;
        this.request = query.deepCopy();
        request.withArray("/stats/results");
        RowLayout layout = new RowLayout(request.path("stats"));
        this.merge = new RowMerge(layout, new StatsLimits(maxGroups, layout, caller::overLimit));
    }

    /** @param forChain fetches the pages after the first */
    public Result read(Cluster forChain, int maxParallel, Consumer<Progress> onProgress) {
        Page first = add(api.read(path, Map.of(), request));
        // Allow each response several times the size of the first, because a page that hits its size limit wastes the
        // data that it has read ahead.
        int allowed = Math.min(maxParallel, first.fields().maxParallel().orElse(1));
        int width = (int) Math.min(allowed, Math.max(2, MEMORY_BYTES / 4 / first.length()));
        if (width > 1) {
            request.put("max_bytes", MEMORY_BYTES / width);
        }
        try (SplitPages splits = new SplitPages(api, this::fetchSplit, /* isAggregation= */ true, width)) {
            for (Page page = withoutSize(first); !page.isLast(); ) {
                splits.offer(page, request.put("page_token", page.nextToken().orElseThrow()), Map.of(), Long.MAX_VALUE);
                page = splits.next(Long.MAX_VALUE).orElseGet(() -> add(forChain.read(path, Map.of(), request)));
                splits.progress().ifPresent(onProgress);
            }
        }
        return result(first.heldBack());
    }

    private Page fetchSplit(ObjectNode body, Map<String, String> headers) {
        return withoutSize(add(api.withoutRetries().read(path, headers, body)));
    }

    /**
     * Returns the page with a size of zero, because the scheduler need not reserve memory for rows that are already
     * merged.
     */
    private static Page withoutSize(Page page) {
        return new Page(page.fields(), List.of(), 0);
    }

    /** Returns the page without its rows. It parses under the lock, because a tree is much larger than its text. */
    private synchronized Page add(byte[] response) {
        List<JsonNode> rows = new ArrayList<>();
        Page page = Page.parse(response, rows::add).orElseThrow(api::strangeAnswer);
        if (!(page.fields() instanceof RecordPage fields)) {
            throw api.strangeAnswer();
        }
        uncompared = uncompared.plus(fields);
        fields.withoutNumber()
                .orElse(Map.of())
                .forEach((field, records) -> withoutNumber.merge(field, records, Long::sum));
        fields.lost().forEach(lost -> lose(lost, "were deleted before the read reached them"));
        fields.tooLarge()
                .forEach(lost -> lose(lost, "are too large, cannot be decoded, or have a group key that is too long"));
        rows.forEach(merge::add);
        return page;
    }

    private void lose(LostOffsets lost, String reason) {
        caller.lost(lost.partitionId(), lost.fromOffset(), lost.toOffset(), reason);
    }

    private synchronized Result result(Map<Integer, Long> heldBack) {
        String records = uncompared.count() + (uncompared.count() == 1 ? " record has" : " records have");
        if (uncompared.hasUnparsed()) {
            caller.warn(records + " a value that could not be parsed or compared."
                    + " At least one is text that might count, but that matches none of the formats in"
                    + " parse, such as " + uncompared.quotedValue() + ".");
        } else if (uncompared.example().expected().equals("time")) {
            caller.warn(records + " a value that could not be compared, such as " + uncompared.quotedValue() + " in "
                    + uncompared.example().field() + ".");
        } else if (uncompared.count() > 0) {
            caller.warn(records
                    + " a value that could not be aggregated or compared, such as " + uncompared.quotedValue() + " in "
                    + uncompared.example().field()
                    + ". A sum takes only numbers, and a record counts only if it meets the"
                    + " conditions. To see such values, group by that field, or ask for its last value.");
        }
        merge.emptyFields().forEach(field -> caller.warn("No group has a value for the field " + field + "."));
        return new Result(merge.sortedGroups(), uncompared, heldBack, Map.copyOf(withoutNumber));
    }
}
