package io.tidemark.api;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.QueryParameters;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.json.ListOffsetsJson;
import io.tidemark.api.json.PartitionOffsetsJson;
import io.tidemark.api.json.TimestampParser;
import io.tidemark.common.ResultOrError;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.ListOffsetsRequest;
import io.tidemark.log.ListOffsetsService;
import io.tidemark.log.OffsetLookupResult;
import io.tidemark.topic.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** HTTP operations that look up offsets: earliest, latest, or by timestamp. */
record OffsetLookupRoutes(ListOffsetsService lookups, TopicAdmin topics, String clusterId) {
    static final long LATEST = -1;
    static final long EARLIEST = -2;
    private static final String BOTH = "earliest_and_latest";
    private static final String AT_TIMESTAMP = "timestamp";

    /**
     * Maps each allowed value of the query parameter {@code offset_type} to its special timestamp in Kafka's
     * ListOffsets request. "earliest_and_latest" and "timestamp" have no special timestamp, so their 0 is never used.
     */
    private static final Map<String, Long> TYPES = Map.of(
            BOTH,
            0L,
            AT_TIMESTAMP,
            0L,
            "latest",
            LATEST,
            "earliest",
            EARLIEST,
            "max_timestamp",
            -3L,
            "earliest_local",
            -4L,
            "latest_tiered",
            -5L,
            "earliest_pending_upload",
            -6L);

    Map<String, RouteHandler> byId() {
        return Map.of(
                "getPartitionOffset",
                this::partitionOffset,
                "listOffsets",
                request -> listOffsets(request, Optional.empty()),
                "listTopicOffsets",
                request -> listOffsets(request, Optional.of(request.topic().value())));
    }

    private ApiReply partitionOffset(ApiRequest request) {
        TopicPartition partition = request.partition();
        QueryParameters query = request.query();
        IsolationLevel isolation = query.choice("isolation_level", ListOffsetsJson.ISOLATION_LEVELS)
                .orElse(IsolationLevel.READ_UNCOMMITTED);
        boolean includeTimestamps = query.flag("include_timestamps");
        long target = target(query);
        if (query.required("offset_type").equalsIgnoreCase(BOTH)) {
            return both(partition, isolation);
        }
        OffsetLookupResult listed = lookUp(partition, target, isolation, includeTimestamps);
        return ApiReply.json(200, PartitionOffsetsJson.partitionOffset(partition, listed));
    }

    /** Returns the earliest and the latest offset of a partition, in the JSON format of Confluent's REST v3. */
    private ApiReply both(TopicPartition partition, IsolationLevel isolation) {
        OffsetLookupResult earliest = lookUp(partition, EARLIEST, isolation, false);
        OffsetLookupResult latest = lookUp(partition, LATEST, isolation, false);
        return ApiReply.json(200, PartitionOffsetsJson.earliestAndLatest(clusterId, partition, earliest, latest));
    }

    /** @param target epoch milliseconds, or a special ListOffsets timestamp such as -1 (latest) */
    private OffsetLookupResult lookUp(
            TopicPartition partition, long target, IsolationLevel isolation, boolean includeTimestamps) {
        ListOffsetsRequest.OffsetQuery entry = new ListOffsetsRequest.OffsetQuery(partition, target, Optional.empty());
        return HttpErrorConverter.valueOf(
                lookups.list(new ListOffsetsRequest(isolation, includeTimestamps, List.of(entry)))
                        .get(0));
    }

    private ApiReply listOffsets(ApiRequest request, Optional<String> topicOfPath) {
        ListOffsetsJson body = ListOffsetsJson.read(request.text(), topicOfPath, request.permissions());
        List<ResultOrError<OffsetLookupResult>> answers = lookups.listAllowingDuplicates(body.toRequest());
        if (topicOfPath.isPresent() && answers.stream().allMatch(ResultOrError.Failure.class::isInstance)) {
            var _ = request.topicIn(topics); // An unknown topic gets status 404, as on each route below a topic.
        }
        request.invocation().addErrors(answers);
        return ApiReply.json(200, body.results(answers));
    }

    /**
     * Converts the query to the timestamp field of Kafka's ListOffsets request. For example, {@code offset_type=latest}
     * gives -1, and {@code offset_type=timestamp} gives the value of the parameter {@code timestamp}.
     */
    private static long target(QueryParameters query) {
        long number = query.requiredChoice("offset_type", TYPES);
        String type = query.required("offset_type");
        boolean atTimestamp = type.equalsIgnoreCase(AT_TIMESTAMP);
        if (atTimestamp != query.text("timestamp").isPresent()) {
            throw HttpErrorException.badRequest(
                    atTimestamp
                            ? "The query parameter timestamp is missing: " + TimestampParser.EXPECTED + "."
                            : "The query parameter timestamp is only allowed with offset_type=timestamp.");
        }
        if (!atTimestamp) {
            return number;
        }
        return TimestampParser.required(query, "timestamp");
    }
}
