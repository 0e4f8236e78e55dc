package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.SplitTrouble;
import io.tidemark.client.split.ChainNeeded;
import io.tidemark.client.split.MergedPage;
import io.tidemark.client.split.ParallelRead;
import io.tidemark.client.split.SplitApi;
import io.tidemark.client.split.SplitRead;
import io.tidemark.client.split.SplitScheduler;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Counts the rest of a histogram in splits.
 *
 * @param api sends each request once
 */
record HistogramSplits(ApiClient api, String path, Map<String, String> query) implements SplitApi<ReadRecord> {
    /**
     * Returns the answer that the chain would end with; empty if the caller must go on with the chain.
     *
     * @param first an answer that offers splits
     * @param listener gets the counts so far, several times a second
     */
    Optional<JsonNode> count(
            JsonNode first, int maxParallel, BiConsumer<JsonNode, Supplier<SplitScheduler.Progress>> listener) {
        ObjectNode sum = first.<ObjectNode>deepCopy().retain("data");
        sum.path("data")
                .forEach(bucket -> ((ObjectNode) bucket).put("at_least", 0L).put("at_most", 0L));
        SplitRead rest = new SplitRead(
                SplitRead.Kind.HISTOGRAM,
                /* isSearch= */ true,
                new Answer<>(first, List.of(), 0),
                Map.of(),
                maxParallel);
        try (ParallelRead<ReadRecord> splits = new ParallelRead<>(this, rest, Long.MAX_VALUE)) {
            // The last plan has the same counts as the token of the first answer.
            for (MergedPage<ReadRecord> page; ; listener.accept(sum, splits::progress)) {
                page = splits.next(Long.MAX_VALUE);
                page.lastAnswers().forEach(answer -> add(answer, sum));
                if (page.isLast()) {
                    return Optional.of(sum);
                }
            }
        } catch (ChainNeeded e) {
            return Optional.empty();
        }
    }

    private static void add(JsonNode answer, ObjectNode sum) {
        for (int i = 0; i < sum.path("data").size(); i++) {
            for (String bound : List.of("at_least", "at_most")) {
                increase(
                        (ObjectNode) sum.path("data").path(i),
                        bound,
                        answer.path("data").path(i));
            }
        }
        UncomparedWarning.requireDecimalMark(answer);
        if (answer.has("uncompared")) {
            ObjectNode uncompared = sum.withObjectProperty("uncompared");
            increase(uncompared, "count", answer.path("uncompared"));
            // The plan comes last, but has counted the first records.
            if (answer.has("splits") || !uncompared.has("example")) {
                uncompared.set("example", answer.at("/uncompared/example"));
            }
        }
    }

    private static void increase(ObjectNode sum, String name, JsonNode part) {
        sum.put(name, sum.path(name).asLong() + part.path(name).asLong());
    }

    @Override
    public Answer<ReadRecord> send(Request request) {
        Map<String, String> all = new LinkedHashMap<>(query);
        all.put("page_token", request.token());
        if (request.isPlan()) {
            all.put(request.nameOfBytes(), Long.toString(request.bytes()));
            all.put("limit", Integer.toString(request.limit()));
        }
        ApiCall call = ApiCall.get(path, all);
        byte[] answer = api.bytes(request.isPlan() ? call : call.withHeader(PRIORITY, LOWEST_PRIORITY));
        // The tree of the buckets is much larger than their text.
        return new Answer<>(api.parse(answer), List.of(), 4L * answer.length);
    }

    /** A histogram with a damaged batch has no part that could be shown. */
    @Override
    public Trouble troubleOf(RuntimeException failure) {
        Trouble trouble = SplitTrouble.of(failure);
        return trouble == Trouble.DAMAGE ? Trouble.FINAL : trouble;
    }
}
