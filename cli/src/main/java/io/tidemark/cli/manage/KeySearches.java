package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.Progress;
import io.tidemark.cli.client.TopicPages;
import io.tidemark.cli.records.SplitProgress;
import io.tidemark.client.page.Page;
import io.tidemark.client.page.ReadRecord;
import io.tidemark.client.split.SplitPages;
import io.tidemark.common.Bytes;
import io.tidemark.topic.DeadLetterNames;
import java.io.PrintWriter;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Runs the searches of {@code erase}, in splits once the API offers them, and shows their progress. Used by one thread. */
final class KeySearches {
    private static final int PAGE_RECORDS = 5_000;
    private static final List<String> ORIGINS =
            List.of(DeadLetterNames.QUEUE_ORIGIN.topic(), DeadLetterNames.SUBSCRIPTION_ORIGIN.topic());

    private final TopicPages pages;
    private final Progress line;
    private final SplitProgress bytes;
    private int searches;

    /**
     * @param key empty if the record is too large for HTTP
     * @param origin the topic whose dead letter the record is. A dead letter that failed again can name two, and the
     *     last one counts.
     */
    record Found(int partition, long offset, Optional<Bytes> key, boolean hasValue, Optional<String> origin) {
        static Found of(ReadRecord record) {
            return new Found(
                    record.partition(),
                    record.offset(),
                    record.isTooLarge()
                            ? Optional.empty()
                            : Optional.of(Bytes.wrap(record.key().bytes())),
                    record.isTooLarge() || !record.value().isNull(),
                    record.headers()
                            .valueStream()
                            .filter(header ->
                                    ORIGINS.contains(header.path("name").asText()))
                            .reduce((_, later) -> later)
                            .map(header -> Bytes.wrap(Base64.getDecoder()
                                            .decode(header.path("value").asText("")))
                                    .utf8()));
        }

        /**
         * Returns whether the API has left out the record's key, value and headers, because it is too large for HTTP.
         */
        boolean isTooLarge() {
            return key.isEmpty();
        }
    }

    KeySearches(ApiClient api, String topic, PrintWriter err) {
        this.pages = new TopicPages(api, topic, TopicPages.Form.JSON);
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
        searches++;
        bytes.restart();
        ObjectNode request = query.deepCopy().put("order", "partition").put("limit", PAGE_RECORDS);
        request.put("key_format", "binary").put("value_format", "binary");
        try (line;
                SplitPages splits = pages.splits(Integer.MAX_VALUE)) {
            boolean isQuick = true;
            long count = 0;
            while (true) {
                Optional<Page> merged = splits.next(Long.MAX_VALUE);
                Page page = merged.orElseGet(() -> pages.fetch(request));
                if (!page.fields().lost().isEmpty()) {
                    throw new CommandFailure("Records were deleted during the search. Run the command again.");
                }
                page.records().stream().map(Found::of).forEach(found);
                count += page.records().size();
                long countSoFar = count;
                line.show(() -> "search " + searches + " of " + pages.topic() + ": " + countSoFar + " records"
                        + splits.progress().map(bytes::describe).orElse(""));
                if (page.isLast()) {
                    return isQuick && merged.isEmpty();
                }
                isQuick &= merged.isPresent() || !page.records().isEmpty();
                splits.offer(page, request.put("page_token", page.nextToken().orElseThrow()), Map.of(), Long.MAX_VALUE);
            }
        } catch (CommandFailure e) {
            throw new CommandFailure(
                    "The search is incomplete, so nothing was erased from " + pages.topic() + ". " + e.getMessage());
        }
    }
}
