package io.tidemark.api;

import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.http.QueryParameters;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.http.Words;
import io.tidemark.api.invocation.InvocationMetric;
import io.tidemark.api.json.FetchedRecordsJson;
import io.tidemark.api.json.ListOffsetsJson;
import io.tidemark.api.json.RecordJson;
import io.tidemark.api.json.RecordSearch;
import io.tidemark.api.json.TimestampParser;
import io.tidemark.api.route.MediaType;
import io.tidemark.common.KafkaError;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.FetchedFromTime;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.MultiPartitionFetcher;
import io.tidemark.log.NewRecordsWatcher;
import io.tidemark.log.PartitionFetcher;
import io.tidemark.range.RecordFilter;
import io.tidemark.record.StoredBatch;
import io.tidemark.schemas.registry.SchemaLookup;
import io.tidemark.wire.OutOfRange;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * HTTP operations that read records: as JSON, as server-sent events, or as batches in Kafka's binary format.
 *
 * @param isServer whether a long poll leaves the waiting to its host. Otherwise it holds its thread.
 */
record FetchRoutes(
        PartitionFetcher fetcher,
        MultiPartitionFetcher multiFetcher,
        NewRecordsWatcher newRecords,
        SchemaLookup schemas,
        Clock clock,
        boolean isServer) {
    private static final long DEFAULT_MAX_BYTES = 1_048_576;
    private static final Map<String, Long> NAMED_OFFSETS =
            Map.of("earliest", OffsetLookupRoutes.EARLIEST, "latest", OffsetLookupRoutes.LATEST);

    Map<String, RouteHandler> byId() {
        return Map.of("fetchRecords", this::fetch);
    }

    private ApiReply fetch(ApiRequest request) {
        RecordJson form = form(request);
        long limit = request.query().number("limit", 1, Integer.MAX_VALUE).orElse(Long.MAX_VALUE);
        if (request.answerType() == MediaType.EVENTS) {
            FirstFetch first = firstFetch(request, Duration.ZERO, limit);
            return reply(
                    request,
                    first.result(),
                    new RecordEventStream(multiFetcher, newRecords, schemas, first.request(), form, limit)::send);
        }
        Duration wait = request.invocation()
                .capToTimeLeft(Duration.ofMillis(request.query()
                        .number("max_wait_ms", 0, HttpLimits.MAX_WAIT.toMillis())
                        .orElse(0L)));
        Instant end = clock.instant().plus(wait);
        Supplier<Optional<RecordFilter>> search = () -> RecordSearch.of(request.query(), schemas);
        boolean isSearch = search.get().isPresent();
        LongConsumer searched = isSearch ? request.invocation().beginSearch() : _ -> {};
        FirstFetch first = firstFetch(request, isServer ? Duration.ZERO : wait, isSearch ? Long.MAX_VALUE : limit);
        FetchRequest fetch = first.request();
        Function<FetchedBatches, ApiReply> encode = fetched -> {
            searched.accept(fetched.sizeBytes());
            return request.answerType() == MediaType.OCTETS
                    ? binary(fetch, fetched)
                    : json(fetched, FetchedRecordsJson.of(fetch, fetched, form, schemas, limit, search.get()));
        };
        return isServer ? poll(request, fetch, first.result(), encode, end) : reply(request, first.result(), encode);
    }

    /** Returns the reply for a result. If it has no records, reads again when the partition changes, until {@code end}. */
    private ApiReply poll(
            ApiRequest request,
            FetchRequest fetch,
            FetchResult result,
            Function<FetchedBatches, ApiReply> encode,
            Instant end) {
        return reply(request, result, fetched -> {
            ApiReply reply = encode.apply(fetched);
            Duration left = Duration.between(clock.instant(), end);
            if (fetched.nextOffset() != fetch.offset() || left.toMillis() <= 0) {
                return reply;
            }
            CompletableFuture<Boolean> change = nextChange(newRecords, fetch, fetched, left);
            return reply.followedBy(
                    change,
                    () -> change.join() ? poll(request, fetch, afterChange(multiFetcher, fetch), encode, end) : reply);
        });
    }

    /** Returns a future that gives true when the partition differs from {@code seen}, or false after {@code maxWait}. */
    static CompletableFuture<Boolean> nextChange(
            NewRecordsWatcher newRecords, FetchRequest fetch, FetchedBatches seen, Duration maxWait) {
        return newRecords
                .nextChange(Map.of(fetch.partition(), seen.offsets()))
                .completeOnTimeout(false, maxWait.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Fetches after a wait. The server has just seen the head of the partition, and does not read it again. */
    static FetchResult afterChange(MultiPartitionFetcher fetcher, FetchRequest fetch) {
        return fetcher.fetchRecent(List.of(fetch), fetch.maxSizeBytes(), ByteBuffer::allocate)
                .get(0);
    }

    private static ApiReply reply(ApiRequest request, FetchResult answer, Function<FetchedBatches, ApiReply> encode) {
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
        return encode.apply(fetched);
    }

    private ApiReply binary(FetchRequest fetch, FetchedBatches fetched) {
        return BinaryFetchReply.of(fetched)
                .orElseThrow(() -> new HttpErrorException(FetchTooLargeError.asBatch(fetch, fetched, schemas)));
    }

    private static ApiReply json(FetchedBatches fetched, FetchedRecordsJson records) {
        if (records.isBlocked()) {
            throw new HttpErrorException(FetchTooLargeError.asJson(fetched, records.nextOffset()));
        }
        return ApiReply.json(200, records.toResponse());
    }

    /** A fetch, with the offset at which it has begun. */
    private record FirstFetch(FetchRequest request, FetchResult result) {}

    /** Reads from the offset or the time that the client names. A time after all records means the end of the log. */
    private FirstFetch firstFetch(ApiRequest request, Duration wait, long limit) {
        FetchRequest fetch = fetchRequest(request, wait, limit);
        Optional<Long> resumed = afterLastEvent(request);
        Optional<Long> time = resumed.isPresent() ? Optional.empty() : startTime(request.query());
        if (time.isEmpty()) {
            return fetchAt(fetch.withOffset(resumed.or(() -> request.query().number("offset", 0, Long.MAX_VALUE))
                    .orElseThrow()));
        }
        FetchedFromTime found = HttpErrorConverter.valueOf(fetcher.fetchFromTime(time.get(), fetch));
        FetchRequest begun = fetch.withOffset(found.offset());
        boolean mustWait = found.batches().nextOffset() == found.offset() && !wait.isZero();
        return mustWait ? fetchAt(begun) : new FirstFetch(begun, found.batches());
    }

    private FirstFetch fetchAt(FetchRequest fetch) {
        return new FirstFetch(fetch, fetcher.fetch(fetch));
    }

    private static FetchRequest fetchRequest(ApiRequest request, Duration wait, long limit) {
        // Whoever asks for raw batches decodes them as a Kafka client does, and gets its default.
        IsolationLevel isolation = request.query()
                .choice("isolation_level", ListOffsetsJson.ISOLATION_LEVELS)
                .orElse(
                        request.answerType() == MediaType.OCTETS
                                ? IsolationLevel.READ_UNCOMMITTED
                                : IsolationLevel.READ_COMMITTED);
        long maxBytes =
                request.query().number("max_bytes", 0, Integer.MAX_VALUE).orElse(DEFAULT_MAX_BYTES);
        return new FetchRequest(
                request.partition(),
                0,
                (int) Math.min(maxBytes, HttpLimits.MAX_BINARY_BYTES),
                isolation,
                wait,
                Optional.empty(),
                limit);
    }

    /** Returns the offset at which an event stream continues, if its client has connected again. */
    private static Optional<Long> afterLastEvent(ApiRequest request) {
        return request.header("last-event-id")
                .filter(id -> request.answerType() == MediaType.EVENTS && id.matches("[0-9]{1,18}"))
                .map(id -> Long.parseLong(id) + 1);
    }

    /** Returns the time, or the special timestamp, at which the fetch begins. Returns empty if it names a number. */
    private static Optional<Long> startTime(QueryParameters query) {
        Optional<String> from = query.text("from");
        Optional<String> offset = query.text("offset");
        if (from.isPresent() == offset.isPresent()) {
            throw HttpErrorException.badRequest(
                    "Specify either the query parameter offset (a number, earliest or latest) or" + " from (a time).");
        }
        return from.isPresent()
                ? Optional.of(TimestampParser.required(query, "from"))
                : offset.flatMap(name -> Words.find(NAMED_OFFSETS, name));
    }

    private static RecordJson form(ApiRequest request) {
        RecordJson form = RecordJson.of(request.query());
        boolean isForJson = Stream.of("key_format", "value_format", "fields", "limit")
                .anyMatch(name -> request.query().text(name).isPresent());
        if (request.answerType() == MediaType.OCTETS && isForJson) {
            throw HttpErrorException.badRequest(
                    "key_format, value_format, fields and limit are only supported for JSON responses.");
        }
        for (String name : RecordSearch.PARAMETERS) {
            if (request.answerType() != MediaType.JSON
                    && request.query().text(name).isPresent()) {
                throw request.query()
                        .invalid(
                                name,
                                "is only supported for JSON responses on this route."
                                        + " The topic's records route supports it for all formats");
            }
        }
        return form;
    }

    private static ApiReply outOfRange(FetchResult.OutOfRange answer) {
        HttpError problem = HttpErrorConverter.problem(answer.details());
        KafkaError error = answer.details().error();
        return ApiReply.json(
                problem.status(),
                new OutOfRange(
                        problem.errorCode(),
                        problem.message(),
                        error.name(),
                        error.code(),
                        answer.logStartOffset(),
                        answer.highWatermark()));
    }
}
