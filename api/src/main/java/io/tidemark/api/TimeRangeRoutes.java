package io.tidemark.api;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.Tidemark;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.http.QueryParameters;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.invocation.InvocationMetric;
import io.tidemark.api.json.JsonFieldReader;
import io.tidemark.api.json.ListOffsetsJson;
import io.tidemark.api.json.RangePageJson;
import io.tidemark.api.json.RecordJson;
import io.tidemark.api.json.TimestampParser;
import io.tidemark.api.route.MediaType;
import io.tidemark.api.route.RouteTable;
import io.tidemark.api.search.Summary;
import io.tidemark.log.IsolationLevel;
import io.tidemark.range.CalendarBuckets;
import io.tidemark.range.Histogram;
import io.tidemark.range.PageLimits;
import io.tidemark.range.RangePage;
import io.tidemark.range.RangeQuery;
import io.tidemark.range.RangeSelection;
import io.tidemark.range.RecordFilter;
import io.tidemark.range.SplitPlan;
import io.tidemark.record.Bytes;
import io.tidemark.record.ErrorName;
import io.tidemark.record.RequestDeadline;
import io.tidemark.record.ResultOrError;
import io.tidemark.schemas.record.RecordDecoder;
import io.tidemark.schemas.registry.SchemaLookup;
import io.tidemark.topic.Topic;
import io.tidemark.topic.ZoneNames;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** HTTP operations that read and count the records of a topic between two times. */
final class TimeRangeRoutes {
    private static final long DEFAULT_BUCKETS = 40;

    /** The search of each partition keeps a copy of a text whose letter case is ignored. */
    private static final int MAX_CASELESS_BYTES = 1_000;

    /** A request that waits keeps its parameters. A URL cannot be longer either. */
    private static final int MAX_WAITING_BODY_BYTES = 64 << 10;

    private static final int MAX_GROUPS_BYTES = 4 << 20;

    private static final Map<String, RangeQuery.Order> ORDERS = Map.of(
            "time", RangeQuery.Order.TIME, "partition", RangeQuery.Order.PARTITION, "newest", RangeQuery.Order.NEWEST);

    private static final Map<String, ChronoUnit> UNITS = Map.of(
            "minute", ChronoUnit.MINUTES,
            "hour", ChronoUnit.HOURS,
            "day", ChronoUnit.DAYS,
            "week", ChronoUnit.WEEKS,
            "month", ChronoUnit.MONTHS,
            "year", ChronoUnit.YEARS);

    /** A server lets the splits of all readers wait for its cores, so the number only has to keep them busy. */
    private static final int MAX_PARALLEL_ON_A_SERVER = 32;

    private final HandlerDependencies service;
    private final Tidemark tidemark;
    private final SchemaLookup schemas;
    private final boolean isServer;
    private final ReadWidth width;

    /** @param isServer whether a long poll leaves the waiting to its host. Otherwise it holds its thread. */
    TimeRangeRoutes(HandlerDependencies service, boolean isServer) {
        this.service = service;
        this.tidemark = service.tidemark();
        this.schemas = service.schemas().lookup();
        this.isServer = isServer;
        this.width = isServer ? () -> MAX_PARALLEL_ON_A_SERVER : service.readWidth();
    }

    Map<String, RouteHandler> byId() {
        return Map.of(
                "listRecords", request -> read(request, filled(request.query())),
                "readRecords", request -> read(request, filled(parametersInBody(request))),
                "getHistogram", this::histogram);
    }

    /** An empty key is a key. To take it for none would answer with the records of all keys. */
    private static QueryParameters filled(QueryParameters parameters) {
        // An unset variable must not select all records. A token says what its read selects.
        for (String name : List.of("search", "contains", "where", "filters")) {
            if (parameters.text(name).equals(Optional.of(""))
                    && parameters.text("page_token").orElse("").isEmpty()) {
                throw parameters.invalid(name, "is empty. To read without it, leave it out");
            }
        }
        return PatternFilter.withoutWhere(parameters.withoutEmptyValues(/* except...= */ "key", "exact_key"));
    }

    private static QueryParameters parametersInBody(ApiRequest request) {
        JsonFieldReader body = JsonFieldReader.ofBody(request.text(), RouteTable.RANGE_PARAMETERS);
        return QueryParameters.ofFields(body.texts("partition", "where", "filters", "stats"));
    }

    /** A request that names no level reads committed records. But tokens never expire, and each goes on with its level. */
    private static ApiReply atLevel(
            ApiRequest request, QueryParameters parameters, Function<RangeSelection, ApiReply> answer) {
        Optional<IsolationLevel> named = parameters.choice("isolation_level", ListOffsetsJson.ISOLATION_LEVELS);
        // Notes of loads hold tokens for their own topic. Each release must accept them, also after a way back.
        boolean isNotes = request.topic().value().equals("tidemark-loads");
        try {
            return answer.apply(selection(
                    request,
                    parameters,
                    named.orElse(isNotes ? IsolationLevel.READ_UNCOMMITTED : IsolationLevel.READ_COMMITTED)));
        } catch (HttpErrorException first) {
            if (named.isPresent() || !refusesToken(first)) {
                throw first;
            }
            try {
                return answer.apply(selection(request, parameters, IsolationLevel.READ_UNCOMMITTED));
            } catch (HttpErrorException second) {
                throw refusesToken(second) ? first : second;
            }
        }
    }

    private static boolean refusesToken(HttpErrorException refusal) {
        return ErrorName.PAGE_TOKEN_REFUSED
                .name()
                .equals(refusal.problem().fields().get("error_name"));
    }

    private ApiReply read(ApiRequest request, QueryParameters parameters) {
        boolean addsUp = parameters.text("stats").isPresent();
        return atLevel(
                request, parameters, all -> addsUp ? addUp(request, parameters, all) : read(request, parameters, all));
    }

    private ApiReply addUp(ApiRequest request, QueryParameters parameters, RangeSelection selection) {
        Optional<SplitPlan.Limits> splits = splitLimits(request, parameters);
        boolean isLimited = splits.isEmpty() && parameters.text("limit").isPresent();
        boolean waits =
                parameters.flag("follow") || parameters.text("max_wait_ms").isPresent();
        if (request.answerType() != MediaType.JSON || isLimited || waits) {
            throw parameters.invalid(
                    "stats", "adds up all stored records: accept JSON, and leave out follow, max_wait_ms and limit");
        }
        try (Summary summary = summary(parameters)) {
            RangeQuery query = query(parameters, selection, RangeQuery.Order.PARTITION, false, Optional.of(summary));
            if (splits.isPresent()) {
                return plan(request, parameters, query, splits.get());
            }
            RangePageJson json = new RangePageJson(RecordJson.of(parameters), schemas);
            PageLimits limits =
                    json.limits(Integer.MAX_VALUE, request.invocation().deadline());
            RangePage page = HttpErrorConverter.valueOf(tidemark.readRange(
                    query,
                    parameters.text("page_token"),
                    limits,
                    request.invocation().beginSearch()));
            int maxParallel = offeredWidth(request, page.readBytes());
            return ApiReply.json(200, json.page(page, false, maxParallel, false, summary::write));
        }
    }

    private static JsonFieldReader question(QueryParameters parameters) {
        String json = parameters.formText("stats").orElse("{}");
        if (!StrictJsonMapper.isJson(json, 0)) {
            throw parameters.invalid("stats", "is not JSON: give an object such as {\"numbers\":[\"temp\"]}");
        }
        return JsonFieldReader.of(
                "stats", StrictJsonMapper.read(json), List.of("by", "zone", "group_by", "numbers", "last"));
    }

    private Summary summary(QueryParameters parameters) {
        JsonFieldReader stats = question(parameters);
        ZoneId zone = zone(parameters.with("zone", stats.text("zone").orElse("UTC")));
        Optional<CalendarBuckets> units = stats.choice("by", UNITS).map(unit -> new CalendarBuckets(unit, zone));
        long maxBytes = Math.min(
                MAX_GROUPS_BYTES,
                parameters.number("max_bytes", 1, Integer.MAX_VALUE).orElse(Long.MAX_VALUE));
        return new Summary(stats, units, PatternFilter.mark(parameters), maxBytes, new RecordDecoder(schemas));
    }

    private ApiReply read(ApiRequest request, QueryParameters parameters, RangeSelection selection) {
        boolean isStream = request.answerType() == MediaType.EVENTS;
        RangeQuery.Order order = parameters.choice("order", ORDERS).orElse(RangeQuery.Order.TIME);
        boolean follows = parameters.text("follow").isPresent()
                ? parameters.flag("follow")
                : isStream && selection.times().toMs().isEmpty() && order != RangeQuery.Order.NEWEST;
        if (follows && order == RangeQuery.Order.NEWEST) {
            throw parameters.invalid("follow", "needs another order: newest reads away from new records");
        }
        Supplier<RangeQuery> queries = () -> query(parameters, selection, order, follows, Optional.empty());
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
        Optional<SplitPlan.Limits> splits = splitLimits(request, parameters);
        if (splits.isPresent()) {
            return plan(request, parameters, queries.get(), splits.get());
        }
        FunctionInvocation invocation = request.invocation();
        LongConsumer searched = invocation.beginSearch();
        if (isStream) {
            return new RangeEventStream(
                            tidemark, queries, limit, pageBytes, () -> new RangePageJson(form, schemas), searched)
                    .start(request.header("last-event-id")
                            .filter(id -> !id.isEmpty())
                            .or(() -> token));
        }
        boolean isBinary = request.answerType() == MediaType.OCTETS;
        ApiReply reply = new RangePoll(service, selection, invocation, isServer, maxWait, next -> {
                    RangePageJson json = new RangePageJson(form, schemas);
                    PageLimits limits = isBinary
                            ? BinaryRangePage.limits(limit, invocation.deadline())
                            : json.limits(limit, invocation.deadline());
                    int roomBytes = limits.maxBytes()
                            - (selection.isolation() == IsolationLevel.READ_COMMITTED
                                    ? RangePageJson.MAX_HELD_BACK_BYTES
                                    : 0);
                    RangePage found = HttpErrorConverter.valueOf(tidemark.readRange(
                            queries.get(), next, limits.withPageBytes(Math.min(pageBytes, roomBytes)), searched));
                    invocation.add(InvocationMetric.RECORDS, found.records().size());
                    int maxParallel = offeredWidth(request, found.readBytes());
                    boolean isCompacted = found.start().isPresent() && isCompacted(selection);
                    return new RangePoll.Answer(
                            found,
                            page -> isBinary
                                    ? ApiReply.binary(BinaryRangePage.of(page, follows, maxParallel, isCompacted)
                                            .encode())
                                    : ApiReply.json(200, json.page(page, follows, maxParallel, isCompacted)));
                })
                .next(token);
        return isServer ? reply : reply.awaitLast();
    }

    /** The read has just put the topic into the cache. */
    private boolean isCompacted(RangeSelection selection) {
        return tidemark.topics().find(selection.topic(), List.of()) instanceof ResultOrError.Success<Topic> topic
                && topic.value().config().isCompacted();
    }

    private static Optional<SplitPlan.Limits> splitLimits(ApiRequest request, QueryParameters parameters) {
        long limit = parameters.number("limit", 1, Integer.MAX_VALUE).orElse(Long.MAX_VALUE);
        return parameters
                .number("split_bytes", 1, Long.MAX_VALUE)
                .map(bytes -> new SplitPlan.Limits(
                        bytes,
                        (int) Math.min(limit, SplitPlan.MAX_SPLITS),
                        request.invocation().deadline()));
    }

    private ApiReply plan(ApiRequest request, QueryParameters parameters, RangeQuery query, SplitPlan.Limits limits) {
        Optional<String> token = parameters.text("page_token");
        if (request.answerType() != MediaType.JSON) {
            throw parameters.invalid("split_bytes", "gives a plan, which is JSON: send Accept: application/json");
        }
        if (token.equals(Optional.of("latest"))) {
            throw parameters.invalid(
                    "split_bytes", "cuts stored records, and page_token=latest has none: leave out one of them");
        }
        SplitPlan plan = HttpErrorConverter.valueOf(tidemark.ranges().plan(query, token, limits));
        ObjectNode json = StrictJsonMapper.object().put("kind", "KafkaRecordPage");
        plan.nextToken().ifPresent(next -> json.put("next_page_token", next));
        if (query.follows() && plan.isComplete()) {
            json.put("caught_up", true);
        }
        if (!plan.heldBack().isEmpty()) {
            json.set("held_back", RangePageJson.heldBack(plan.heldBack()));
        }
        json.putArray("data");
        return ApiReply.json(200, withSplits(json, plan));
    }

    /** The splits of a read run in hundreds of processes at once. If each of them asked Lambda, it would throttle them. */
    private int offeredWidth(ApiRequest request, OptionalLong offer) {
        boolean isSplit = request.header("priority").equals(Optional.of("u=7"));
        return offer.isEmpty() || isSplit ? width.known() : width.refreshed();
    }

    private ObjectNode withSplits(ObjectNode json, SplitPlan plan) {
        json.put("max_parallel", width.refreshed());
        if (!isServer) {
            json.put("max_parallel_setting", "max_parallel_reads");
        }
        ArrayNode splits = json.putArray("splits");
        for (SplitPlan.Split split : plan.splits()) {
            ObjectNode entry = splits.addObject()
                    .put("partition_id", split.partition())
                    .put("from_offset", split.from())
                    .put("to_offset", split.to())
                    .put("bytes", split.bytes())
                    .put("time", split.timeMs());
            split.token().ifPresent(token -> entry.put("page_token", token));
        }
        return json;
    }

    private static Duration maxWait(ApiRequest request, QueryParameters parameters, boolean follows) {
        long waitMs = parameters
                .number("max_wait_ms", 0, HttpLimits.MAX_WAIT.toMillis())
                .orElse(0L);
        if (waitMs > 0 && !follows) {
            throw parameters.invalid("max_wait_ms", "needs follow=true: only such a read waits for new records");
        }
        if (waitMs > 0 && request.body().size() > MAX_WAITING_BODY_BYTES) {
            throw parameters.invalid(
                    "max_wait_ms", "needs a body of at most " + MAX_WAITING_BODY_BYTES + " bytes: leave it out");
        }
        return Duration.ofMillis(waitMs);
    }

    /** Returns the query for one page. */
    private RangeQuery query(
            QueryParameters parameters,
            RangeSelection selection,
            RangeQuery.Order order,
            boolean follows,
            Optional<RecordFilter> summary) {
        Optional<Bytes> contains = parameters.text("contains").map(Bytes::utf8);
        boolean ignoresCase = parameters.flag("ignore_case");
        if (ignoresCase && contains.orElse(Bytes.EMPTY).size() > MAX_CASELESS_BYTES) {
            throw parameters.invalid(
                    "contains", "can have " + MAX_CASELESS_BYTES + " bytes with ignore_case: search for a part of it");
        }
        return new RangeQuery(
                selection,
                contains,
                order,
                follows,
                ignoresCase,
                RangeFilters.of(parameters, schemas, summary),
                parameters.withSpaces("contains").map(Bytes::utf8));
    }

    private ApiReply histogram(ApiRequest request) {
        QueryParameters parameters = filled(request.query());
        return atLevel(request, parameters, selection -> histogram(request, parameters, selection));
    }

    private ApiReply histogram(ApiRequest request, QueryParameters parameters, RangeSelection selection) {
        long buckets = parameters.number("buckets", 1, Histogram.MAX_BUCKETS).orElse(DEFAULT_BUCKETS);
        Optional<ChronoUnit> unit = parameters.choice("by", UNITS);
        if (unit.isPresent() && parameters.text("buckets").isPresent()) {
            throw parameters.invalid("by", "decides the number of buckets: leave out buckets");
        }
        if (unit.isEmpty() && parameters.text("zone").isPresent()) {
            throw parameters.invalid("zone", "needs a unit, such as by=day");
        }
        RangeQuery query =
                query(parameters, selection, RangeQuery.Order.PARTITION, /* follows= */ false, Optional.empty());
        Optional<String> pageToken = parameters.text("page_token");
        Optional<SplitPlan.Limits> splits = splitLimits(request, parameters);
        if (splits.isPresent()) {
            SplitPlan plan = HttpErrorConverter.valueOf(
                    unit.isPresent()
                            ? tidemark.ranges().plan(query, unit.get(), zone(parameters), pageToken, splits.get())
                            : tidemark.ranges().plan(query, (int) buckets, pageToken, splits.get()));
            return ApiReply.json(
                    200, withSplits(json(request, plan.counted().orElseThrow()).put("exact", false), plan));
        }
        if (parameters.text("limit").isPresent()) {
            throw parameters.invalid(
                    "limit", "is the number of splits, and needs split_bytes: a histogram counts all records");
        }
        RequestDeadline deadline = request.invocation().deadline();
        LongConsumer searched = request.invocation().beginSearch();
        Histogram histogram = HttpErrorConverter.valueOf(
                unit.isPresent()
                        ? tidemark.histogram(query, unit.get(), zone(parameters), pageToken, deadline, searched)
                        : tidemark.histogram(query, (int) buckets, pageToken, deadline, searched));
        return ApiReply.json(200, json(request, histogram));
    }

    private ObjectNode json(ApiRequest request, Histogram histogram) {
        ObjectNode json =
                StrictJsonMapper.object().put("kind", "KafkaRecordHistogram").put("exact", histogram.isExact());
        histogram.nextToken().ifPresent(token -> json.put("next_page_token", token));
        histogram
                .readBytes()
                .ifPresent(bytes -> json.put("max_parallel", offeredWidth(request, histogram.readBytes()))
                        .put("read_bytes", bytes));
        if (histogram.uncompared().count() > 0) {
            json.set("uncompared", RangePageJson.uncompared(histogram.uncompared()));
        }
        if (!histogram.heldBack().isEmpty()) {
            json.set("held_back", RangePageJson.heldBack(histogram.heldBack()));
        }
        ArrayNode data = json.putArray("data");
        histogram
                .buckets()
                .forEach(bucket -> data.addObject()
                        .put("from", bucket.fromMs())
                        .put("to", bucket.toMs())
                        .put("at_least", bucket.atLeast())
                        .put("at_most", bucket.atMost()));
        return json;
    }

    private static ZoneId zone(QueryParameters parameters) {
        try {
            return ZoneNames.find(parameters.text("zone").orElse("UTC"));
        } catch (DateTimeException e) {
            throw parameters.invalid(
                    "zone", "is not known: give a name such as Europe/Berlin, or an offset such as -05:00");
        }
    }

    private static RangeSelection selection(ApiRequest request, QueryParameters parameters, IsolationLevel level) {
        Optional<ZoneId> zone = question(parameters).text("zone").map(name -> zone(parameters.with("zone", name)));
        Optional<Long> from = parameters.text("from").map(any -> TimestampParser.required(parameters, "from", zone));
        Optional<Long> to = parameters.text("to").map(any -> TimestampParser.required(parameters, "to", zone));
        if (from.isPresent() && to.isPresent() && to.get() < from.get()) {
            throw HttpErrorException.badRequest("The range ends before it begins: from is "
                    + Instant.ofEpochMilli(from.get()) + ", and to is " + Instant.ofEpochMilli(to.get()) + ".");
        }
        return new RangeSelection(request.topic(), Set.copyOf(parameters.numbers("partition")), from, to, level);
    }
}
