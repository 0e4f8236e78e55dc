package io.tidemark.functions;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.RequestHandler;
import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPEvent;
import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPResponse;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.BinaryFetchReply;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.HttpEventDispatcher;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.http.QueryParameters;
import io.tidemark.api.invocation.InvocationMetric;
import io.tidemark.api.json.FetchedRecordsJson;
import io.tidemark.api.json.ListOffsetsJson;
import io.tidemark.api.json.RecordDataFormat;
import io.tidemark.api.json.TimestampParser;
import io.tidemark.api.route.HttpLambdaFunction;
import io.tidemark.api.route.MediaType;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.record.StoredBatch;
import io.tidemark.topic.TopicPartition;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Lambda handler for fetch requests. It returns records as JSON, or record batches in Kafka's binary format. */
@Named("fetch")
public final class FetchHandler implements RequestHandler<APIGatewayV2HTTPEvent, APIGatewayV2HTTPResponse> {
    private static final long DEFAULT_MAX_BYTES = 1_048_576;
    private static final Map<String, Optional<RecordDataFormat>> FORMATS = Map.of(
            "auto", Optional.empty(),
            "binary", Optional.of(RecordDataFormat.BINARY),
            "json", Optional.of(RecordDataFormat.JSON),
            "string", Optional.of(RecordDataFormat.STRING));

    private static final Map<String, Long> NAMED_OFFSETS =
            Map.of("earliest", OffsetLookupHandler.EARLIEST, "latest", OffsetLookupHandler.LATEST);

    private final HandlerDependencies service;
    private final HttpEventDispatcher dispatcher;

    @Inject
    public FetchHandler(HandlerDependencies service) {
        this.service = service;
        this.dispatcher = service.dispatcher(HttpLambdaFunction.FETCH, Map.of("fetchRecords", this::fetch));
    }

    @Override
    public APIGatewayV2HTTPResponse handleRequest(APIGatewayV2HTTPEvent event, Context context) {
        return dispatcher.answer(event, context);
    }

    private ApiReply fetch(ApiRequest request) {
        FetchedRecordsJson.Formats formats = formats(request);
        long limit = request.query().number("limit", 1, Integer.MAX_VALUE).orElse(Long.MAX_VALUE);
        FetchRequest fetch = fetchRequest(request);
        FetchResult answer = service.tidemark().fetch(fetch);
        if (answer instanceof FetchResult.OutOfRange outOfRange) {
            request.invocation().addError(outOfRange.details().error().name());
            return outOfRange(outOfRange);
        }
        if (answer instanceof FetchResult.FailedFetch refused) {
            throw new HttpErrorException(HttpErrorConverter.problem(refused.details()));
        }
        FetchedBatches fetched = (FetchedBatches) answer;
        long records =
                fetched.batches().stream().mapToLong(StoredBatch::offsetCount).sum();
        request.invocation().add(InvocationMetric.RECORDS, records);
        if (request.answerType() == MediaType.OCTETS) {
            return BinaryFetchReply.of(fetched);
        }
        return ApiReply.json(200, FetchedRecordsJson.encode(fetch, fetched, formats, limit));
    }

    private FetchRequest fetchRequest(ApiRequest request) {
        IsolationLevel isolation = request.query()
                .choice("isolation_level", ListOffsetsJson.ISOLATION_LEVELS)
                .orElse(IsolationLevel.READ_UNCOMMITTED);
        long maxBytes =
                request.query().number("max_bytes", 0, Integer.MAX_VALUE).orElse(DEFAULT_MAX_BYTES);
        Duration wait = Duration.ofMillis(request.query()
                .number("max_wait_ms", 0, HttpLimits.MAX_WAIT.toMillis())
                .orElse(0L));
        return new FetchRequest(
                request.partition(),
                startOffset(request, isolation),
                (int) Math.min(maxBytes, HttpLimits.MAX_BINARY_BYTES),
                isolation,
                request.invocation().capToTimeLeft(wait),
                Optional.empty());
    }

    /**
     * Returns the offset at which the fetch begins. Returns the end of the log if the client's start time is later than
     * all records.
     */
    private long startOffset(ApiRequest request, IsolationLevel isolation) {
        QueryParameters query = request.query();
        Optional<String> from = query.text("from");
        Optional<String> offset = query.text("offset");
        if (from.isPresent() == offset.isPresent()) {
            throw HttpErrorException.badRequest(
                    "Give either the query parameter offset (a number, earliest or latest) or from (a time).");
        }
        Optional<Long> named = offset.flatMap(name -> Optional.ofNullable(NAMED_OFFSETS.get(name)));
        if (offset.isPresent() && named.isEmpty()) {
            return query.number("offset", 0, Long.MAX_VALUE).orElseThrow();
        }
        long target = named.orElseGet(() -> TimestampParser.required(query, "from"));
        return service.lookUp(request.partition(), target, isolation, false)
                .offset()
                .orElseGet(() -> end(request.partition(), isolation));
    }

    private long end(TopicPartition partition, IsolationLevel isolation) {
        return service.lookUp(partition, OffsetLookupHandler.LATEST, isolation, false)
                .offset()
                .orElseThrow();
    }

    private static FetchedRecordsJson.Formats formats(ApiRequest request) {
        Optional<Optional<RecordDataFormat>> key = request.query().choice("key_format", FORMATS);
        Optional<Optional<RecordDataFormat>> value = request.query().choice("value_format", FORMATS);
        boolean isForJson = key.isPresent()
                || value.isPresent()
                || request.query().text("limit").isPresent();
        if (request.answerType() == MediaType.OCTETS && isForJson) {
            throw HttpErrorException.badRequest("key_format, value_format and limit are only for JSON answers.");
        }
        return new FetchedRecordsJson.Formats(key.orElse(Optional.empty()), value.orElse(Optional.empty()));
    }

    private static ApiReply outOfRange(FetchResult.OutOfRange answer) {
        HttpError problem = HttpErrorConverter.problem(answer.details());
        ObjectNode json = problem.toJson()
                .put("log_start_offset", answer.logStartOffset())
                .put("high_watermark", answer.highWatermark());
        return ApiReply.json(problem.status(), json);
    }
}
