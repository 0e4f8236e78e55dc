package io.tidemark.api;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.http.QueryParameters;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.invocation.InvocationMetric;
import io.tidemark.api.json.JsonFieldReader;
import io.tidemark.api.json.RangePageJson;
import io.tidemark.api.json.RecordJson;
import io.tidemark.api.route.MediaType;
import io.tidemark.api.route.RouteTable;
import io.tidemark.common.ResultOrError;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.NewRecordsWatcher;
import io.tidemark.range.PageLimits;
import io.tidemark.range.RangePage;
import io.tidemark.range.RangeQuery;
import io.tidemark.range.RangeSelection;
import io.tidemark.range.SplitPlan;
import io.tidemark.range.TimeRangeService;
import io.tidemark.schemas.record.RecordDecoder;
import io.tidemark.schemas.registry.SchemaLookup;
import io.tidemark.topic.Topic;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * HTTP operations that read the records of a topic between two times.
 *
 * @param isServer whether a long poll leaves the waiting to its host. Otherwise it holds its thread.
 */
record TimeRangeRoutes(
        TimeRangeService ranges,
        TopicAdmin topics,
        NewRecordsWatcher newRecords,
        SchemaLookup schemas,
        SplitReplies splitReplies,
        Clock clock,
        boolean isServer) {
    /** A request that waits keeps its parameters. A URL cannot be longer either. */
    private static final int MAX_WAITING_BODY_BYTES = 64 << 10;

    private static final Map<String, RangeQuery.Order> ORDERS = Map.of(
            "time", RangeQuery.Order.TIME, "partition", RangeQuery.Order.PARTITION, "newest", RangeQuery.Order.NEWEST);

    Map<String, RouteHandler> byId() {
        return Map.of(
                "listRecords", request -> read(request, RangeParameters.filled(request.query())),
                "readRecords", request -> read(request, RangeParameters.filled(parametersInBody(request))));
    }

    private static QueryParameters parametersInBody(ApiRequest request) {
        JsonFieldReader body = JsonFieldReader.ofBody(request.text(), RouteTable.RANGE_PARAMETERS);
        return QueryParameters.ofFields(
                body.texts("partition", "where", "filters", "parse", "exclude", "fields", "stats"));
    }

    private ApiReply read(ApiRequest request, QueryParameters parameters) {
        if (parameters.text("stats").isPresent()) {
            return new StatsRoute(ranges, schemas, splitReplies).handle(request, parameters);
        }
        return RangeParameters.atLevel(
                request, parameters, Optional.empty(), selection -> read(request, parameters, selection));
    }

    private ApiReply read(ApiRequest request, QueryParameters parameters, RangeSelection selection) {
        boolean isStream = request.answerType() == MediaType.EVENTS;
        RangeQuery.Order order = parameters.choice("order", ORDERS).orElse(RangeQuery.Order.TIME);
        boolean follows = follows(parameters, selection, order, isStream);
        Supplier<RangeQuery> queries = () -> RangeParameters.query(parameters, selection, order, follows, schemas);
        RecordJson form = RecordJson.of(parameters);
        int limit = parameters
                .number("limit", 1, Integer.MAX_VALUE)
                .map(Long::intValue)
                .orElse(Integer.MAX_VALUE);
        Duration maxWait = maxWait(request, parameters, follows);
        Optional<String> token = parameters.text("page_token");
        int pageBytes = parameters
                .number("max_bytes", 1, Integer.MAX_VALUE)
                .orElse((long) Integer.MAX_VALUE)
                .intValue();
        Optional<SplitPlan.Limits> splits = RangeParameters.splitLimits(request, parameters);
        if (splits.isPresent()) {
            return splitReplies.plan(request, parameters, queries.get(), splits.get());
        }
        LongConsumer searched = request.invocation().beginSearch();
        Read read = new Read(selection, queries, follows, form, limit, pageBytes, searched);
        if (isStream) {
            return stream(request, read, token);
        }
        RangePoll poll = new RangePoll(
                newRecords,
                clock,
                selection,
                request.invocation(),
                isServer,
                maxWait,
                next -> page(request, read, next));
        ApiReply reply = poll.next(token);
        return isServer ? reply : reply.awaitLast();
    }

    /**
     * What stays the same for all pages of one request.
     *
     * @param searched is told how many bytes each page has read
     */
    private record Read(
            RangeSelection selection,
            Supplier<RangeQuery> queries,
            boolean follows,
            RecordJson form,
            int limit,
            int pageBytes,
            LongConsumer searched) {}

    /** Returns whether the read continues with new records. By default, only an event stream without an end does. */
    private static boolean follows(
            QueryParameters parameters, RangeSelection selection, RangeQuery.Order order, boolean isStream) {
        boolean hasEnd =
                selection.times().toMs().isPresent() || !selection.endOffsets().isEmpty();
        boolean follows = parameters.text("follow").isPresent()
                ? parameters.flag("follow")
                : isStream && !hasEnd && order != RangeQuery.Order.NEWEST;
        if (follows && !selection.endOffsets().isEmpty()) {
            throw parameters.invalid("follow", "reads new records, so it cannot be combined with end_offsets");
        }
        if (follows && order == RangeQuery.Order.NEWEST) {
            throw parameters.invalid("follow", "cannot be combined with order=newest, which reads backward");
        }
        return follows;
    }

    private ApiReply stream(ApiRequest request, Read read, Optional<String> token) {
        RangeEventStream stream = new RangeEventStream(
                ranges,
                newRecords,
                read.queries(),
                read.limit(),
                read.pageBytes(),
                () -> new RangePageJson(read.form(), schemas),
                read.searched());
        return stream.start(
                request.header("last-event-id").filter(id -> !id.isEmpty()).or(() -> token));
    }

    private RangePoll.Result page(ApiRequest request, Read read, Optional<String> token) {
        FunctionInvocation invocation = request.invocation();
        boolean isBinary = request.answerType() == MediaType.OCTETS;
        RangePageJson json = new RangePageJson(read.form(), schemas);
        PageFields fields = new PageFields(read.form(), new RecordDecoder(schemas));
        PageLimits limits = isBinary
                ? BinaryRangePage.limits(read.limit(), fields::of, invocation.deadline())
                : json.limits(read.limit(), invocation.deadline());
        int freeBytes = limits.maxBytes();
        if (read.selection().isolation() == IsolationLevel.READ_COMMITTED) {
            freeBytes -= RangePageJson.MAX_HELD_BACK_BYTES;
        }
        RangePage found = HttpErrorConverter.valueOf(ranges.read(
                read.queries().get(),
                token,
                limits.withPageBytes(Math.min(read.pageBytes(), freeBytes)),
                read.searched()));
        invocation.add(InvocationMetric.RECORDS, found.records().size());
        int maxParallel = splitReplies.offeredWidth(request, found.readBytes());
        boolean isCompacted = found.start().isPresent() && isCompacted(read.selection());
        return new RangePoll.Result(
                found,
                page -> isBinary
                        ? ApiReply.binary(BinaryRangePage.of(page, read.follows(), maxParallel, isCompacted)
                                .encode(fields::of))
                        : ApiReply.json(200, json.page(page, read.follows(), maxParallel, isCompacted)));
    }

    /** The read has just put the topic into the cache. */
    private boolean isCompacted(RangeSelection selection) {
        return topics.find(selection.topic(), List.of()) instanceof ResultOrError.Success<Topic> topic
                && topic.value().config().isCompacted();
    }

    private static Duration maxWait(ApiRequest request, QueryParameters parameters, boolean follows) {
        long waitMs = parameters
                .number("max_wait_ms", 0, HttpLimits.MAX_WAIT.toMillis())
                .orElse(0L);
        if (waitMs > 0 && !follows) {
            throw parameters.invalid(
                    "max_wait_ms", "requires follow=true, because no other read waits for new records");
        }
        if (waitMs > 0 && request.body().size() > MAX_WAITING_BODY_BYTES) {
            throw parameters.invalid(
                    "max_wait_ms", "requires a request body of at most " + MAX_WAITING_BODY_BYTES + " bytes");
        }
        return Duration.ofMillis(waitMs);
    }
}
