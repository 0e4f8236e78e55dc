package io.tidemark.api.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.ResultOrError;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.produce.ConditionalWriteOutcome;
import io.tidemark.produce.RecordAppendResult;
import io.tidemark.produce.WriteCondition;
import io.tidemark.topic.TopicId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the field {@code condition} of a produce request, and writes the answers that only such a request gets. */
public final class WriteConditionJson {
    private static final Map<String, WriteCondition.Scope> SCOPES =
            Map.of("key", WriteCondition.Scope.KEY, "partition", WriteCondition.Scope.PARTITION);

    private static final HttpError OTHER_TOPIC = new HttpError(
            40902,
            "This request stored nothing: the topic's id differs from the id in the condition."
                    + " The topic was deleted and created again, or the offsets belong to another topic. Read again.");

    private static final HttpError BUSY = temporary(
            50302,
            "This request stored nothing: it conflicted with other writes to the partition too"
                    + " often, or it timed out. Send the same request again.",
            Optional.empty());

    private static final HttpError OUTCOME_UNKNOWN = temporary(
            50303,
            "It is not known whether the records were stored."
                    + " Send the same request with the same Idempotency-Key."
                    + " Without that key, a retry can fail with status 412 because these records were already stored.",
            Optional.of(BatchAppendResult.OUTCOME_UNKNOWN));

    private WriteConditionJson() {}

    static WriteCondition read(JsonNode node, List<NewRecordJson> records) {
        JsonFieldReader fields =
                JsonFieldReader.of("condition", node, List.of("scope", "end_offsets", "end_offset", "topic_id"));
        WriteCondition.Scope scope = fields.required("scope", fields.choice("scope", SCOPES));
        if (scope == WriteCondition.Scope.KEY
                && records.stream().flatMap(record -> record.key().stream()).anyMatch(NewPayload::hasSchema)) {
            throw fields.invalid(
                    "scope",
                    "cannot be key if the key has a schema, because its bytes depend on the schema"
                            + " version. Use the scope partition, or a key without a schema");
        }
        Map<Integer, Long> endOffsets = endOffsets(fields);
        Optional<Long> endOffset = fields.number("end_offset", 0, Long.MAX_VALUE);
        if (fields.value("end_offsets").isPresent() == endOffset.isPresent()) {
            throw fields.invalid("end_offsets", "or end_offset is required, but not both");
        }
        if (endOffset.isEmpty() && endOffsets.isEmpty()) {
            throw fields.invalid("end_offsets", "is empty");
        }
        return new WriteCondition(scope, endOffsets, endOffset, topicId(fields));
    }

    private static Map<Integer, Long> endOffsets(JsonFieldReader condition) {
        Map<Integer, Long> offsets = new HashMap<>();
        for (JsonNode node : condition.list("end_offsets", HttpLimits.MAX_PARTITIONS)) {
            JsonFieldReader end = JsonFieldReader.of(
                    condition.at("end_offsets[" + offsets.size() + "]"), node, List.of("partition_id", "offset"));
            long partition = end.required("partition_id", end.number("partition_id", 0, Integer.MAX_VALUE));
            long offset = end.required("offset", end.number("offset", 0, Long.MAX_VALUE));
            if (offsets.put((int) partition, offset) != null) {
                throw end.invalid("partition_id", "is " + partition + ", the same as in an earlier entry");
            }
        }
        return offsets;
    }

    private static Optional<TopicId> topicId(JsonFieldReader condition) {
        try {
            return condition.text("topic_id").map(TopicId::parse);
        } catch (IllegalArgumentException _) {
            throw condition.invalid("topic_id", "is not a valid topic id. Send the id that a read returned");
        }
    }

    /** Returns the answer after the check has refused a write. It is no exception, because conflicts are no errors. */
    public static ApiReply reply(ConditionalWriteOutcome.Unmet unmet) {
        String lead = "Nothing was stored: partition " + unmet.partition();
        long offset = unmet.offset();
        HttpError error = switch (unmet.reason()) {
            case CHANGED ->
                new HttpError(
                        41200,
                        lead + " has a newer record at offset " + offset
                                + ". Read the new records, and retry the write if it still applies.");
            case OPEN_TRANSACTION ->
                temporary(
                        50301,
                        lead + " has a record at offset " + offset
                                + " that is held back by an open transaction. Send the same request again.",
                        Optional.empty());
            case UNFINISHED ->
                new HttpError(
                        40901,
                        lead + " has too many newer records to check in one request. No record below offset " + offset
                                + " conflicts. Send the same entries with that offset.");
            case ABOVE_END ->
                new HttpError(
                        41601,
                        lead + " ends at offset " + offset + ", which is below the condition's offset. Read again.");
            case DROPPED ->
                new HttpError(41601, lead + " was restored to a time before the condition's offset. Read again.");
            case DELETED ->
                new HttpError(
                        41602,
                        lead + " begins at offset " + offset
                                + ", which is above the condition's offset, so the deleted records cannot be"
                                + " checked. Read again. To ignore them, use that offset: --if-end " + offset
                                + " in the CLI, and " + (offset - 1) + " in a client.");
        };
        return ApiReply.json(error.status(), error.toProblem().at(Optional.of(unmet.partition()), offset))
                .with(error.headers());
    }

    /**
     * Returns the result of each record, for an outcome that is not {@code Unmet}.
     *
     * @throws HttpErrorException if the request has failed as a whole
     */
    public static List<ResultOrError<RecordAppendResult>> resultsOf(ConditionalWriteOutcome outcome) {
        if (outcome instanceof ConditionalWriteOutcome.Invalid invalid) {
            throw HttpErrorException.badRequest(invalid.message());
        }
        if (!(outcome instanceof ConditionalWriteOutcome.Results results)) {
            throw new HttpErrorException(OTHER_TOPIC);
        }
        if (results.records().get(0) instanceof ResultOrError.Failure<RecordAppendResult> failed) {
            KafkaErrorDetails error = failed.details();
            // Clients take REQUEST_TIMED_OUT for an unknown outcome, so a write that is surely not stored lacks it.
            if (error.error() == KafkaError.REQUEST_TIMED_OUT) {
                throw new HttpErrorException(error.equals(BatchAppendResult.OUTCOME_UNKNOWN) ? OUTCOME_UNKNOWN : BUSY);
            }
            if (HttpErrorConverter.problem(error).status() == BUSY.status()) {
                throw new HttpErrorException(HttpErrorConverter.problem(error));
            }
        }
        // The write is one unit. If its key has stored other content in one place, none of its records counts as
        // stored.
        boolean differs = results.records().stream()
                .anyMatch(result -> result instanceof ResultOrError.Success<RecordAppendResult> stored
                        && stored.value().differs());
        return results.records().stream()
                .map(result -> result.map(stored -> new RecordAppendResult(
                        stored.partition(), stored.offset(), stored.timestampMs(), stored.repeated(), differs)))
                .toList();
    }

    private static HttpError temporary(int code, String message, Optional<KafkaErrorDetails> cause) {
        return new HttpError(code, message, cause, Map.of("retry-after", "1"));
    }
}
