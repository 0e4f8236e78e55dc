package io.tidemark.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.client.split.ChainNeeded;
import io.tidemark.client.split.ParallelRead;
import io.tidemark.client.split.SplitApi;
import io.tidemark.client.split.SplitRead;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads the pages of {@link Topic#stats}, and merges their groups. The scheduler keeps each answer, so it counts on arrival. */
final class StatsRead implements SplitApi<Fields> {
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
        Page first = add(api.poll(path, request, 0, () -> false));
        for (Page page = readSplits(first) ? null : first;
                page != null && page.nextToken().isPresent(); ) {
            page = add(api.poll(path, request.put("page_token", page.nextToken().get()), 0, () -> false));
        }
        return answer(first.heldBack());
    }

    /** Returns false, and adds nothing, if the chain of pages is faster. */
    private boolean readSplits(Page first) {
        // Each answer gets room for more groups than the first has, because a page that ends early has read ahead in
        // vain.
        int width =
                (int) Math.min(query.maxParallel(Integer.MAX_VALUE), Math.max(2, MEMORY_BYTES / 4 / first.length()));
        SplitRead rest = new SplitRead(
                SplitRead.Kind.HISTOGRAM, true, new Answer<>(first.progress(), List.of(), 0), Map.of(), width);
        if (rest.maxParallel() == 1) {
            return false;
        }
        request.put("max_bytes", MEMORY_BYTES / rest.maxParallel());
        try (ParallelRead<Fields> splits = new ParallelRead<>(this, rest, Long.MAX_VALUE)) {
            while (!splits.next(Long.MAX_VALUE).isLast()) {
                query.onProgress.accept(splits.progress());
            }
            return true;
        } catch (ChainNeeded e) {
            return false;
        }
    }

    @Override
    public Answer<Fields> send(Request next) {
        ObjectNode body = request.deepCopy().put("page_token", next.token());
        Api once = api.withoutRetries();
        byte[] answer = next.isPlan()
                ? once.poll(path, body.put("limit", next.limit()).put("split_bytes", next.bytes()), 0, () -> false)
                : once.pollSplit(path, body, /* isBinary= */ false, () -> false);
        return new Answer<>(add(answer).progress(), List.of(), 0);
    }

    @Override
    public Trouble troubleOf(RuntimeException failure) {
        return MergedPages.troubleIn(failure);
    }

    /** Returns the page without its groups. It parses under the lock, because a tree is much larger than its text. */
    private synchronized Page add(byte[] answer) {
        Page page = Page.parse(answer).orElseThrow(api::strangeAnswer);
        ObjectNode fields = (ObjectNode) page.progress();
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
