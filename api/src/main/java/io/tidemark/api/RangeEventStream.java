package io.tidemark.api;

import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.json.RangePageJson;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.NewRecordsWatcher;
import io.tidemark.log.PartitionOffsets;
import io.tidemark.range.RangePage;
import io.tidemark.range.RangeQuery;
import io.tidemark.range.RangeSelection;
import io.tidemark.range.TimeRangeService;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** Sends the pages of a time range as server-sent events. Each page ends with a checkpoint, whose id is the token. */
final class RangeEventStream {
    /** The id of the last event. A browser connects again after every end of a stream, until it gets status 204. */
    private static final String END = "end";

    /** A page reads the head of each partition. So a stream that has caught up lets new records gather this long. */
    static final Duration GATHER_TIME = Duration.ofMillis(200);

    private final TimeRangeService ranges;
    private final NewRecordsWatcher newRecords;
    private final Supplier<RangeQuery> queries;
    private final RangeSelection selection;
    private final int pageRecords;
    private final int pageBytes;
    private final Supplier<RangePageJson> pages;
    private final LongConsumer searched;

    RangeEventStream(
            TimeRangeService ranges,
            NewRecordsWatcher newRecords,
            Supplier<RangeQuery> queries,
            int pageRecords,
            int pageBytes,
            Supplier<RangePageJson> pages,
            LongConsumer searched) {
        this.ranges = ranges;
        this.newRecords = newRecords;
        this.queries = queries;
        this.selection = queries.get().selection();
        this.pageRecords = pageRecords;
        this.pageBytes = pageBytes;
        this.pages = pages;
        this.searched = searched;
    }

    ApiReply start(Optional<String> token) {
        return token.equals(Optional.of(END)) ? ApiReply.noContent() : HttpErrorConverter.valueOf(read(token));
    }

    private ApiReply next(String token) {
        return EventStreamPart.orRetry(() -> read(Optional.of(token)), () -> next(token));
    }

    private ResultOrError<ApiReply> read(Optional<String> token) {
        RangePageJson json = pages.get();
        return ranges.read(
                        queries.get(),
                        token,
                        json.limits(pageRecords, RequestDeadline.NONE).withPageBytes(pageBytes),
                        searched)
                .map(page -> send(page, json));
    }

    private ApiReply send(RangePage page, RangePageJson json) {
        EventStreamPart part = new EventStreamPart();
        page.records().forEach(record -> part.event("", json.record(record)));
        if (page.nextToken().isEmpty()) {
            return part.event("event: end\nid: " + END + "\n", RangePageJson.checkpoint(page))
                    .reply();
        }
        String token = page.nextToken().get();
        Map<Integer, Long> ends = page.caughtUp();
        part.event("event: checkpoint\nid: " + token + "\n", RangePageJson.checkpoint(page));
        return ends.isEmpty()
                ? part.thenAfter(Duration.ZERO, () -> next(token))
                : part.thenAfter(
                        GATHER_TIME,
                        () -> new EventStreamPart().reply().followedBy(growthOrSilence(ends), () -> next(token)));
    }

    /** The page after a silence finds new partitions. */
    private CompletableFuture<Boolean> growthOrSilence(Map<Integer, Long> ends) {
        return growth(newRecords, selection, ends)
                .completeOnTimeout(false, EventStreamPart.MAX_SILENCE.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Completes with true when a partition grows beyond its end. */
    static CompletableFuture<Boolean> growth(
            NewRecordsWatcher newRecords, RangeSelection selection, Map<Integer, Long> ends) {
        Map<TopicPartition, PartitionOffsets> seen = new HashMap<>();
        ends.forEach(
                (partition, end) -> seen.put(new TopicPartition(selection.topic(), partition), seen(selection, end)));
        return newRecords.nextChange(seen);
    }

    /** Returns offsets that only the end for this reader's isolation level can overtake. */
    private static PartitionOffsets seen(RangeSelection selection, long end) {
        return selection.isolation() == IsolationLevel.READ_COMMITTED
                ? new PartitionOffsets(Long.MAX_VALUE, end, Long.MAX_VALUE)
                : new PartitionOffsets(Long.MAX_VALUE, Long.MAX_VALUE, end);
    }
}
