package io.tidemark.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The texts for {@link Query#split}: by partition, and in each partition in the order of the read. A text is the same in
 * the clients of all languages. Immutable.
 */
public final class Splits extends AbstractList<String> {
    private static final long SMALLEST_BYTES = 8 << 20;
    private static final long LARGEST_BYTES = 64 << 20;

    /** With several splits for each reader, all readers end at about the same time. */
    private static final long SPLITS_FOR_EACH_READER = 4;

    private static final Map<String, String> OPTIONS = Map.of(
            "from", "start",
            "to", "end",
            "exact_key", "exactKey",
            "decimal_mark", "decimalMark",
            "order", "newestFirst",
            "isolation_level", "readCommitted");

    private final List<String> texts;
    private final int maxParallel;

    /** @param tokens an empty one stands for the whole read */
    private Splits(Cursor read, Stream<Optional<String>> tokens, int maxParallel) {
        ObjectNode json = Json.object();
        ObjectNode split = json.putObject("split").put("topic", read.topic());
        ObjectNode query = split.putObject("query");
        read.query()
                .propertyStream()
                .sorted(Map.Entry.comparingByKey())
                .forEach(field -> query.set(field.getKey(), field.getValue()));
        this.texts = tokens.map(token -> {
                    split.put("token", token.orElse(null));
                    return Cursor.encode(json);
                })
                .toList();
        this.maxParallel = maxParallel;
    }

    static Splits find(Pages pages, Cursor read) {
        Splits whole = new Splits(read, Stream.of(Optional.empty()), 1);
        ObjectNode first = read.query().deepCopy().put("limit", 1);
        // Only a page tells of the key index without a further right. With that index, splits would cost more than the
        // chain.
        if ((first.has("key") || first.has("exact_key")) && !fetch(pages, first).has("max_parallel")) {
            return whole;
        }
        JsonNode plan;
        try {
            // This plan has one split, and estimates the size of the rest.
            plan = fetch(pages, first.put("split_bytes", SMALLEST_BYTES));
        } catch (TidemarkException e) {
            if (e.lacksField("split_bytes")) {
                return whole;
            }
            throw e;
        }
        List<JsonNode> entries = new ArrayList<>();
        plan.path("splits").forEach(entries::add);
        long share =
                entries.stream().mapToLong(each -> each.path("bytes").asLong()).sum()
                        / (plan.path("max_parallel").asInt(1) * SPLITS_FOR_EACH_READER);
        ObjectNode next =
                read.query().deepCopy().put("split_bytes", Math.min(Math.max(share, SMALLEST_BYTES), LARGEST_BYTES));
        while (plan.has("next_page_token")) {
            plan = fetch(pages, next.set("page_token", plan.get("next_page_token")));
            plan.path("splits").forEach(entries::add);
        }
        return new Splits(
                read,
                entries.stream()
                        .filter(each -> each.has("page_token"))
                        .sorted(Comparator.comparingInt(
                                each -> each.path("partition_id").asInt()))
                        .map(each -> Optional.of(each.get("page_token").asText())),
                plan.path("max_parallel").asInt(1));
    }

    private static JsonNode fetch(Pages pages, ObjectNode request) {
        return pages.fetch(request, /* mayWait= */ false).orElseThrow().progress();
    }

    /** @param asked the selection of this call, which must be the default */
    static Cursor parse(String topic, String text, ObjectNode asked) {
        String given = asked.propertyStream()
                .filter(field -> !field.getKey().equals("isolation_level")
                        || !field.getValue().asText().equals("read_committed"))
                .map(field -> OPTIONS.getOrDefault(field.getKey(), field.getKey()))
                .collect(Collectors.joining(", "));
        if (!given.isEmpty()) {
            throw new IllegalArgumentException(
                    "A split has its own selection. Give " + given + " to splits, and not to read.");
        }
        JsonNode saved = Cursor.decode(text).path("split");
        if (!(saved.path("query") instanceof ObjectNode query) || !saved.has("token")) {
            throw new TidemarkException("The split is damaged. Pass one text of splits(), exactly as it was given.");
        }
        if (!saved.path("topic").asText().equals(topic)) {
            throw new TidemarkException(
                    "The split is for the topic " + saved.path("topic").asText() + ", not for " + topic + ".");
        }
        Optional<String> token = Optional.ofNullable(saved.path("token").textValue());
        return new Cursor(topic, query, token, Map.of(), token.isEmpty(), Optional.empty());
    }

    /** Read at most so many splits at once, in all processes together. More can make writes fail. */
    public int maxParallel() {
        return maxParallel;
    }

    @Override
    public String get(int index) {
        return texts.get(index);
    }

    @Override
    public int size() {
        return texts.size();
    }
}
