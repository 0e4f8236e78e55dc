package io.tidemark.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.client.page.Page;
import io.tidemark.wire.SplitData;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The strings for {@link Query#split}, sorted by partition, and within a partition in the order of the read. They are
 * the same in the clients of all languages. Immutable.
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
    private final Map<Integer, Long> heldBack;

    /** @param tokens an empty one stands for the whole read */
    private Splits(Cursor read, Stream<Optional<String>> tokens, int maxParallel, Map<Integer, Long> heldBack) {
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
        this.heldBack = heldBack;
    }

    static Splits find(Pages pages, Cursor read) {
        ObjectNode request = read.query().deepCopy().put("limit", 1);
        // Only a page tells of the key index without a further right. With the index, splits cost more than the chain.
        if (request.has("key") || request.has("exact_key")) {
            Page page = fetch(pages, request);
            if (page.fields().maxParallel().isEmpty()) {
                return new Splits(read, Stream.of(Optional.empty()), 1, page.heldBack());
            }
        }
        return ofPlans(pages, read, fetch(pages, request.put("split_bytes", SMALLEST_BYTES)));
    }

    /** @param first has one split, and estimates the size of the rest */
    private static Splits ofPlans(Pages pages, Cursor read, Page first) {
        int maxParallel = first.fields().maxParallel().orElse(1);
        List<SplitData> entries = new ArrayList<>(first.fields().splits());
        long total = entries.stream().mapToLong(SplitData::bytes).sum();
        long share = total / (maxParallel * SPLITS_FOR_EACH_READER);
        ObjectNode request =
                read.query().deepCopy().put("split_bytes", Math.min(Math.max(share, SMALLEST_BYTES), LARGEST_BYTES));
        for (Page plan = first; plan.nextToken().isPresent(); ) {
            plan = fetch(pages, request.put("page_token", plan.nextToken().orElseThrow()));
            entries.addAll(plan.fields().splits());
        }
        Stream<Optional<String>> tokens = entries.stream()
                .sorted(Comparator.comparingInt(SplitData::partitionId))
                .map(SplitData::pageToken)
                .filter(Optional::isPresent);
        return new Splits(read, tokens, maxParallel, first.heldBack());
    }

    private static Page fetch(Pages pages, ObjectNode request) {
        return pages.fetch(request, /* mayWait= */ false, /* mayBeBinary= */ false)
                .orElseThrow();
    }

    /** Returns the method of {@link Query} that sets a field of the API. */
    static String optionOf(String field) {
        return OPTIONS.getOrDefault(field, field);
    }

    /** @param asked the selection of this call, which must be the default */
    static Cursor parse(String topic, String text, ObjectNode asked) {
        String given = asked.propertyStream()
                .filter(field -> !field.getKey().equals("isolation_level")
                        || !field.getValue().asText().equals("read_committed"))
                .map(field -> optionOf(field.getKey()))
                .collect(Collectors.joining(", "));
        if (!given.isEmpty()) {
            throw new IllegalArgumentException(
                    "A split already selects its records. Pass " + given + " to splits, and not to read.");
        }
        JsonNode saved = Cursor.decode(text).path("split");
        if (!(saved.path("query") instanceof ObjectNode query) || !saved.has("token")) {
            throw new TidemarkException(
                    "The split is not valid. Pass one of the strings from splits(), exactly as it was returned.");
        }
        if (!saved.path("topic").asText().equals(topic)) {
            throw new TidemarkException(
                    "The split is for the topic " + saved.path("topic").asText() + ", not for " + topic + ".");
        }
        Optional<String> token = Optional.ofNullable(saved.path("token").textValue());
        return new Cursor(topic, query, token, Map.of(), token.isEmpty(), Optional.empty());
    }

    /** Read at most this many splits at once, in all processes together. More can make writes fail. */
    public int maxParallel() {
        return maxParallel;
    }

    /** Returns for each partition how many offsets the splits leave out, because a transaction is open. */
    public Map<Integer, Long> heldBack() {
        return heldBack;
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
