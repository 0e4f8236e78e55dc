package io.tidemark.api;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.Tidemark;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.QueryParameters;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.invocation.InvocationMetric;
import io.tidemark.api.json.JsonFieldReader;
import io.tidemark.api.json.ListOffsetsJson;
import io.tidemark.api.json.RangePageJson;
import io.tidemark.api.json.RecordJson;
import io.tidemark.api.json.RecordSearch;
import io.tidemark.api.json.TimestampParser;
import io.tidemark.api.route.MediaType;
import io.tidemark.api.route.RouteTable;
import io.tidemark.log.IsolationLevel;
import io.tidemark.range.Histogram;
import io.tidemark.range.PageLimits;
import io.tidemark.range.RangePage;
import io.tidemark.range.RangeQuery;
import io.tidemark.range.RangeSelection;
import io.tidemark.record.Bytes;
import io.tidemark.record.RequestDeadline;
import io.tidemark.schemas.registry.SchemaLookup;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** HTTP operations that read and count the records of a topic between two times. */
final class TimeRangeRoutes {
    private static final long DEFAULT_BUCKETS = 40;

    /** The search of each partition keeps a copy of a text whose letter case is ignored. */
    private static final int MAX_CASELESS_BYTES = 1_000;

    private static final Map<String, RangeQuery.Order> ORDERS =
            Map.of("time", RangeQuery.Order.TIME, "partition", RangeQuery.Order.PARTITION);

    private final Tidemark tidemark;
    private final SchemaLookup schemas;

    TimeRangeRoutes(Tidemark tidemark, SchemaLookup schemas) {
        this.schemas = schemas;
        this.tidemark = tidemark;
    }

    Map<String, RouteHandler> byId() {
        return Map.of(
                "listRecords", request -> read(request, request.query().withoutEmptyValues()),
                "readRecords", request -> read(request, parametersInBody(request)),
                "getHistogram", this::histogram);
    }

    private static QueryParameters parametersInBody(ApiRequest request) {
        JsonFieldReader body =
                JsonFieldReader.of("The body", StrictJsonMapper.read(request.text()), RouteTable.RANGE_PARAMETERS);
        return QueryParameters.ofFields(body.texts("partition")).withoutEmptyValues();
    }

    private ApiReply read(ApiRequest request, QueryParameters parameters) {
        boolean isStream = request.answerType() == MediaType.EVENTS;
        RangeSelection selection = selection(request, parameters);
        Supplier<RangeQuery> queries = () -> new RangeQuery(
                selection,
                searchText(parameters),
                parameters.choice("order", ORDERS).orElse(RangeQuery.Order.TIME),
                parameters.text("follow").isPresent()
                        ? parameters.flag("follow")
                        : isStream && selection.times().toMs().isEmpty(),
                parameters.flag("ignore_case"),
                RecordSearch.of(parameters, schemas));
        RangeQuery query = queries.get();
        RecordJson form = RecordJson.of(parameters);
        int limit = parameters
                .number("limit", 1, Integer.MAX_VALUE)
                .map(Long::intValue)
                .orElse(Integer.MAX_VALUE);
        Optional<String> token = parameters.text("page_token");
        if (isStream) {
            return new RangeEventStream(tidemark, queries, limit, () -> new RangePageJson(form, schemas))
                    .start(request.header("last-event-id")
                            .filter(id -> !id.isEmpty())
                            .or(() -> token));
        }
        RequestDeadline deadline = request.invocation().deadline();
        if (request.answerType() == MediaType.OCTETS) {
            RangePage page = readPage(request, query, token, BinaryRangePage.limits(limit, deadline));
            return ApiReply.binary(BinaryRangePage.of(page).encode());
        }
        RangePageJson json = new RangePageJson(form, schemas);
        return ApiReply.json(200, json.page(readPage(request, query, token, json.limits(limit, deadline))));
    }

    private RangePage readPage(ApiRequest request, RangeQuery query, Optional<String> token, PageLimits limits) {
        RangePage page = HttpErrorConverter.valueOf(tidemark.readRange(query, token, limits));
        request.invocation().add(InvocationMetric.RECORDS, page.records().size());
        return page;
    }

    private static Optional<Bytes> searchText(QueryParameters parameters) {
        Optional<Bytes> text = parameters.text("contains").map(Bytes::utf8);
        if (parameters.flag("ignore_case") && text.orElse(Bytes.EMPTY).size() > MAX_CASELESS_BYTES) {
            throw parameters.invalid(
                    "contains", "can have " + MAX_CASELESS_BYTES + " bytes with ignore_case: search for a part of it");
        }
        return text;
    }

    private ApiReply histogram(ApiRequest request) {
        QueryParameters parameters = request.query().withoutEmptyValues();
        long buckets = parameters.number("buckets", 1, Histogram.MAX_BUCKETS).orElse(DEFAULT_BUCKETS);
        Histogram histogram = HttpErrorConverter.valueOf(tidemark.histogram(
                selection(request, parameters),
                (int) buckets,
                request.invocation().deadline()));
        ObjectNode json =
                StrictJsonMapper.object().put("kind", "KafkaRecordHistogram").put("exact", histogram.isExact());
        ArrayNode data = json.putArray("data");
        histogram
                .buckets()
                .forEach(bucket -> data.addObject()
                        .put("from", bucket.fromMs())
                        .put("to", bucket.toMs())
                        .put("at_least", bucket.atLeast())
                        .put("at_most", bucket.atMost()));
        return ApiReply.json(200, json);
    }

    private static RangeSelection selection(ApiRequest request, QueryParameters parameters) {
        Optional<Long> from = TimestampParser.unambiguous(parameters, "from");
        Optional<Long> to = TimestampParser.unambiguous(parameters, "to");
        if (from.isPresent() && to.isPresent() && to.get() < from.get()) {
            throw HttpErrorException.badRequest("The range ends before it begins: from is "
                    + Instant.ofEpochMilli(from.get()) + ", and to is " + Instant.ofEpochMilli(to.get()) + ".");
        }
        return new RangeSelection(
                request.topic(),
                Set.copyOf(parameters.numbers("partition")),
                from,
                to,
                parameters
                        .choice("isolation_level", ListOffsetsJson.ISOLATION_LEVELS)
                        .orElse(IsolationLevel.READ_UNCOMMITTED));
    }
}
