package io.tidemark.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.client.page.Page;
import io.tidemark.client.split.SplitPages;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads the pages of {@link Topic#stats}, and merges their groups. The scheduler keeps each answer, so it counts on arrival. */
final class StatsRead {
    /** For the answers that are on their way. */
    private static final long MEMORY_BYTES =
            Math.min(1 << 30, Runtime.getRuntime().maxMemory() / 4);

    private final Api api;
    private final String topic;
    private final String path;
    private final Query query;
    private final ObjectNode request;

    // guarded by this
    private final Map<List<JsonNode>, Group> groups = new HashMap<>();
    private long uncompared;
    private JsonNode example = MissingNode.getInstance();

    StatsRead(Api api, String path, Cursor start, Query query) {
        this.api = api;
        this.topic = start.topic();
        this.path = path + "/records:read";
        this.query = query;
        this.request = start.query().deepCopy();
        request.withObjectProperty("stats");
    }

    Stats read() {
        if (!request.path("stats").has("by") && request.at("/stats/group_by").isEmpty()) {
            groupOf(Json.parse("{\"group\":[]}"));
        }
        Page first = add(api.poll(path, Map.of(), request, 0, () -> false));
        // Each answer gets room for more groups than the first has, because a page that ends early has read ahead in
        // vain.
        int allowed = Math.min(
                query.maxParallel(Integer.MAX_VALUE),
                first.fields().path("max_parallel").asInt(1));
        int width = (int) Math.min(allowed, Math.max(2, MEMORY_BYTES / 4 / first.length()));
        if (width > 1) {
            request.put("max_bytes", MEMORY_BYTES / width);
        }
        try (SplitPages splits = new SplitPages(api, this::fetchSplit, /* addsUp= */ true, width)) {
            for (Page page = withoutSize(first); !page.isLast(); ) {
                splits.offer(page, request.put("page_token", page.nextToken().orElseThrow()), Map.of(), Long.MAX_VALUE);
                page = splits.next(Long.MAX_VALUE)
                        .orElseGet(() -> add(api.poll(path, Map.of(), request, 0, () -> false)));
                splits.progress().ifPresent(query.onProgress);
            }
        }
        return answer(first.heldBack());
    }

    private Page fetchSplit(ObjectNode body, Map<String, String> headers) {
        return withoutSize(add(api.withoutRetries().poll(path, headers, body, 0, () -> false)));
    }

    /** The scheduler need not keep room for groups that are added already. */
    private static Page withoutSize(Page page) {
        return new Page(page.fields(), List.of(), 0);
    }

    /** Returns the page without its groups. It parses under the lock, because a tree is much larger than its text. */
    private synchronized Page add(byte[] answer) {
        Page page = Page.parse(answer).orElseThrow(api::strangeAnswer);
        ObjectNode fields = (ObjectNode) page.fields();
        Reader.requireDecimalMark(fields);
        example = uncompared == 0 ? fields.at("/uncompared/example") : example;
        uncompared += fields.at("/uncompared/count").asLong();
        fields.path("lost").forEach(lost -> lose(lost, "were deleted before the read reached them"));
        fields.path("too_large").forEach(lost -> lose(lost, "are too large, or have too long a name for a group"));
        fields.path("groups").forEach(part -> groupOf(part).add(part));
        fields.remove(List.of("groups", "too_large"));
        return page;
    }

    private void lose(JsonNode lost, String reason) {
        long from = lost.path("from_offset").asLong();
        long to = lost.path("to_offset").asLong();
        query.report(new RecordsLostException(topic, lost.path("partition_id").asInt(), from, to, reason));
    }

    private synchronized Group groupOf(JsonNode part) {
        Group group = groups.computeIfAbsent(
                List.of(part.path("time"), part.path("group")), any -> new Group(request.path("stats"), part));
        if (groups.size() > query.maxGroups) {
            throw new TidemarkException("There are more than " + query.maxGroups + " groups. Ask for a larger unit of"
                    + " time, fewer fields or fewer records, or raise maxGroups.");
        }
        return group;
    }

    private synchronized Stats answer(Map<Integer, Long> heldBack) {
        if (uncompared > 0) {
            query.onWarning.accept(uncompared + (uncompared == 1 ? " record has" : " records have")
                    + " a value that could not be added or compared, such as " + example.path("value") + " in "
                    + example.path("field").asText() + ". A sum leaves out that value, and a condition its record.");
        }
        return new Stats(groups.values().stream().sorted(Group.ORDER).toList(), uncompared, heldBack);
    }
}
