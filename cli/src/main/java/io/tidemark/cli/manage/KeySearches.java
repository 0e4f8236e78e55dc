package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.Progress;
import io.tidemark.cli.client.SplitTrouble;
import io.tidemark.cli.records.SplitProgress;
import io.tidemark.client.split.ChainNeeded;
import io.tidemark.client.split.MergedPage;
import io.tidemark.client.split.ParallelRead;
import io.tidemark.client.split.PlacedRecord;
import io.tidemark.client.split.SplitApi;
import io.tidemark.client.split.SplitApi.Answer;
import io.tidemark.client.split.SplitRead;
import io.tidemark.record.Bytes;
import java.io.PrintWriter;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Runs the searches of {@code erase}, in splits once the API offers them, and shows their progress. Used by one thread. */
final class KeySearches {
    private static final int PAGE_RECORDS = 5_000;
    private static final List<String> ORIGINS = List.of("__dlq.errors.topic", "tidemark-topic");

    private final ApiClient api;
    private final String topic;
    private final Progress line;
    private final SplitProgress bytes;
    private int searches;

    /**
     * @param key empty if the record is too large for HTTP
     * @param origin the topic whose dead letter the record is. A letter of a letter can name two, and the last one counts.
     */
    record Found(
            int partition,
            long offset,
            long timestampMs,
            Optional<Bytes> key,
            boolean hasValue,
            Optional<String> origin)
            implements PlacedRecord {
        static Found of(JsonNode record) {
            boolean isTooLarge = record.has("too_large");
            return new Found(
                    record.path("partition_id").asInt(),
                    record.path("offset").asLong(),
                    record.path("timestamp").asLong(),
                    Optional.of(decode(record.at("/key/data"))).filter(any -> !isTooLarge),
                    isTooLarge || record.path("value").hasNonNull("data"),
                    record.path("headers")
                            .valueStream()
                            .filter(header ->
                                    ORIGINS.contains(header.path("name").asText()))
                            .reduce((earlier, later) -> later)
                            .map(header -> decode(header.path("value")).utf8()));
        }

        private static Bytes decode(JsonNode base64) {
            return Bytes.wrap(Base64.getDecoder().decode(base64.asText("")));
        }
    }

    KeySearches(ApiClient api, String topic, PrintWriter err) {
        this.api = api;
        this.topic = topic;
        this.line = new Progress(err);
        this.bytes = new SplitProgress(line, err);
    }

    /**
     * Passes on each record of the query once, in the offset order of its partition. Returns false if the search has
     * scanned much: it has needed splits, or a page before the last has found nothing.
     *
     * @throws CommandFailure if a part of the topic was not searched
     */
    boolean all(ObjectNode query, Consumer<Found> found) {
        return new Search(query.put("order", "partition"), found).run();
    }

    private final class Search implements SplitApi<Found> {
        private final ObjectNode query;
        private final Consumer<Found> found;

        private long count;

        Search(ObjectNode query, Consumer<Found> found) {
            this.query = query.put("key_format", "binary").put("value_format", "binary");
            this.found = found;
        }

        /** Returns what {@link #all} does. */
        boolean run() {
            searches++;
            bytes.restart();
            ObjectNode body = query.deepCopy().put("limit", PAGE_RECORDS);
            try (line) {
                int maxParallel = Integer.MAX_VALUE;
                for (boolean isQuick = true; ; ) {
                    Answer<Found> page = fetch(api, call(body));
                    take(page.fields(), page.records(), Optional.empty());
                    if (!page.fields().hasNonNull("next_page_token")) {
                        return isQuick;
                    }
                    isQuick &= !page.records().isEmpty();
                    if (SplitRead.isWorthIt(page.fields(), page.records().size(), Long.MAX_VALUE, maxParallel)) {
                        if (finishInSplits(new SplitRead(
                                SplitRead.Kind.PARTITION, /* isSearch= */ true, page, Map.of(), maxParallel))) {
                            return false;
                        }
                        maxParallel = 1;
                    }
                    body.set("page_token", page.fields().path("next_page_token"));
                }
            } catch (CommandFailure e) {
                throw new CommandFailure(
                        "The search is incomplete, so nothing was erased from " + topic + ". " + e.getMessage());
            }
        }

        /** Returns false if the chain must go on. */
        private boolean finishInSplits(SplitRead rest) {
            try (ParallelRead<Found> splits = new ParallelRead<>(this, rest, Long.MAX_VALUE)) {
                MergedPage<Found> page;
                do {
                    page = splits.next(Long.MAX_VALUE);
                    take(page.fields(), page.records(), Optional.of(splits));
                } while (!page.isLast());
                return true;
            } catch (ChainNeeded e) {
                return false;
            }
        }

        private void take(JsonNode fields, List<Found> records, Optional<ParallelRead<Found>> splits) {
            if (!fields.path("lost").isEmpty()) {
                throw new CommandFailure("Records were deleted meanwhile. Run the command again.");
            }
            count += records.size();
            records.forEach(found);
            line.show(() -> "search " + searches + " of " + topic + ": " + count + " records"
                    + splits.map(running -> bytes.describe(running.progress())).orElse(""));
        }

        @Override
        public Answer<Found> send(Request request) {
            ApiCall call = call(query.deepCopy()
                    .put("page_token", request.token())
                    .put("limit", request.limit())
                    .put(request.nameOfBytes(), request.bytes()));
            return fetch(api.withoutRetries(), request.isPlan() ? call : call.withHeader(PRIORITY, LOWEST_PRIORITY));
        }

        @Override
        public Trouble troubleOf(RuntimeException failure) {
            return SplitTrouble.of(failure);
        }
    }

    private ApiCall call(ObjectNode body) {
        return ApiCall.json("POST", ApiCall.topicPath(topic) + "/records:read", body)
                .repeatable();
    }

    private static Answer<Found> fetch(ApiClient client, ApiCall call) {
        byte[] answer = client.bytes(call);
        if (!(client.parse(answer) instanceof ObjectNode page)) {
            throw new CommandFailure("The API has answered with something else than a page.");
        }
        List<Found> records = page.path("data").valueStream().map(Found::of).toList();
        return new Answer<>(page.without("data"), records, answer.length);
    }
}
