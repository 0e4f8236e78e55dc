package io.tidemark.client.stats;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.client.Group;
import io.tidemark.client.Stats;
import io.tidemark.client.page.Page;
import io.tidemark.client.page.UncomparedSum;
import io.tidemark.client.split.SplitPages;
import io.tidemark.client.split.SplitScheduler.Progress;
import io.tidemark.client.transport.Cluster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/** Reads the pages of a question for stats, and merges their groups. The scheduler keeps each answer, so it counts on arrival. */
public final class StatsRead {
    /** For the answers that are on their way. */
    private static final long MEMORY_BYTES =
            Math.min(1 << 30, Runtime.getRuntime().maxMemory() / 4);

    /** The names and last values may have so many characters for each group that is allowed. */
    private static final long CHARS_PER_GROUP = 1_000;

    private final Cluster api;
    private final String path;
    private final Caller caller;
    private final int maxGroups;
    private final ObjectNode request;

    // guarded by this
    private final Map<List<JsonNode>, GroupSums> groups = new HashMap<>();
    private final Map<String, Long> withoutNumber = new HashMap<>();
    private long chars;
    private UncomparedSum uncompared = UncomparedSum.NONE;

    /** The client or the command, each with the names of its own options. Any thread can call it. */
    public interface Caller {
        /** @param advice lacks only the name of the option at its end */
        RuntimeException tooManyGroups(String advice);

        void lost(int partition, long fromOffset, long toOffset, String reason);

        void warn(String warning);
    }

    public StatsRead(Cluster api, String topicPath, ObjectNode query, int maxGroups, Caller caller) {
        this.api = api;
        this.path = topicPath + "/records:read";
        this.caller = caller;
        this.maxGroups = maxGroups;
        this.request = query.deepCopy();
        request.withObjectProperty("stats");
    }

    /** @param forChain fetches the pages after the first */
    public Stats read(Cluster forChain, int maxParallel, Consumer<Progress> onProgress) {
        if (!request.path("stats").has("by") && request.at("/stats/group_by").isEmpty()) {
            merge(request.objectNode().set("group", request.arrayNode()));
        }
        Page first = add(api.read(path, Map.of(), request));
        // Each answer gets room for more groups than the first has, because a page that ends early has read ahead in
        // vain.
        int allowed = Math.min(maxParallel, first.fields().path("max_parallel").asInt(1));
        int width = (int) Math.min(allowed, Math.max(2, MEMORY_BYTES / 4 / first.length()));
        if (width > 1) {
            request.put("max_bytes", MEMORY_BYTES / width);
        }
        try (SplitPages splits = new SplitPages(api, this::fetchSplit, /* addsUp= */ true, width)) {
            for (Page page = withoutSize(first); !page.isLast(); ) {
                splits.offer(page, request.put("page_token", page.nextToken().orElseThrow()), Map.of(), Long.MAX_VALUE);
                page = splits.next(Long.MAX_VALUE).orElseGet(() -> add(forChain.read(path, Map.of(), request)));
                splits.progress().ifPresent(onProgress);
            }
        }
        return answer(first.heldBack());
    }

    private Page fetchSplit(ObjectNode body, Map<String, String> headers) {
        return withoutSize(add(api.withoutRetries().read(path, headers, body)));
    }

    /** The scheduler need not keep room for groups that are added already. */
    private static Page withoutSize(Page page) {
        return new Page(page.fields(), List.of(), 0);
    }

    /** Returns the page without its groups. It parses under the lock, because a tree is much larger than its text. */
    private synchronized Page add(byte[] answer) {
        Page page = Page.parse(answer).orElseThrow(api::strangeAnswer);
        ObjectNode fields = (ObjectNode) page.fields();
        uncompared = uncompared.plus(fields);
        for (int i = 0; i < fields.path("without_number").size(); i++) {
            withoutNumber.merge(
                    request.at("/stats/numbers/" + i).asText(),
                    fields.at("/without_number/" + i).asLong(),
                    Long::sum);
        }
        fields.path("lost").forEach(lost -> lose(lost, "were deleted before the read reached them"));
        fields.path("too_large")
                .forEach(lost -> lose(lost, "are too large, cannot be decoded, or have too long a name for a group"));
        fields.path("groups").forEach(this::merge);
        fields.remove(List.of("groups", "too_large"));
        return page;
    }

    private void lose(JsonNode lost, String reason) {
        long from = lost.path("from_offset").asLong();
        long to = lost.path("to_offset").asLong();
        caller.lost(lost.path("partition_id").asInt(), from, to, reason);
    }

    private synchronized void merge(JsonNode part) {
        int known = groups.size();
        GroupSums group = groups.computeIfAbsent(
                List.of(part.path("time"), part.path("group")), any -> new GroupSums(request.path("stats"), part));
        chars -= groups.size() > known ? 0 : group.chars();
        group.add(part);
        chars += group.chars();
        if (groups.size() > maxGroups || chars > CHARS_PER_GROUP * maxGroups) {
            String excess = groups.size() > maxGroups
                    ? maxGroups + " groups"
                    : CHARS_PER_GROUP * maxGroups + " characters in the names and last values of the groups";
            throw caller.tooManyGroups("There are more than " + excess
                    + ". Ask for a larger unit of time, fewer fields or fewer records, or raise ");
        }
    }

    /** Returns how many records of the groups have no number in a field of {@code numbers}. */
    public synchronized long withoutNumber(String field) {
        return withoutNumber.getOrDefault(field, 0L);
    }

    public synchronized UncomparedSum uncompared() {
        return uncompared;
    }

    private void warnIfEmpty(String list, BiPredicate<Group, String> has) {
        for (JsonNode field : request.path("stats").path(list)) {
            if (groups.values().stream().anyMatch(group -> group.count() > 0)
                    && groups.values().stream().noneMatch(group -> has.test(group, field.asText()))) {
                caller.warn("No group has a value for the field " + field.asText() + ".");
            }
        }
    }

    private synchronized Stats answer(Map<Integer, Long> heldBack) {
        JsonNode example = uncompared.example();
        String records = uncompared.count() + (uncompared.count() == 1 ? " record has" : " records have");
        if (uncompared.hasUnparsed()) {
            caller.warn(records + " a text that might count, but that no format of parse fits, such as "
                    + example.path("value") + ".");
        } else if (uncompared.count() > 0) {
            caller.warn(records
                    + " a value that could not be added or compared, such as " + example.path("value") + " in "
                    + example.path("field").asText() + ". A sum takes only numbers, and a record counts only if it"
                    + " meets the conditions. To see such values, group by that field, or ask for its last value.");
        }
        warnIfEmpty("group_by", (group, field) -> group.name(field).isPresent());
        warnIfEmpty("numbers", (group, field) -> group.numbers(field).isPresent());
        warnIfEmpty("last", (group, field) -> !group.last(field).isNull());
        return new Stats(
                List.copyOf(groups.values().stream().sorted(GroupSums.ORDER).toList()), uncompared.count(), heldBack);
    }
}
