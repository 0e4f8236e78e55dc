package io.tidemark.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.json.IdempotenceAndTransactionFields;
import io.tidemark.api.json.ProduceResults;
import io.tidemark.api.json.TimestampParser;
import io.tidemark.api.logs.JsonLines;
import io.tidemark.api.logs.JsonLines.Line;
import io.tidemark.api.logs.LogTimes;
import io.tidemark.api.logs.TimeField;
import io.tidemark.api.route.MediaType;
import io.tidemark.common.Bytes;
import io.tidemark.produce.ProduceRecordsRequest.RecordWithPartition;
import io.tidemark.produce.RecordAppendResult;
import io.tidemark.produce.RecordProduceService.OnInvalid;
import io.tidemark.record.NewRecord;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The HTTP operation that appends bare values: the whole body, or each of its JSON lines. */
record ValueRoutes(RecordAppender appender, Clock clock, String clusterId) {
    private static final String TIME_FIELD = "time_field";

    Map<String, RouteHandler> byId() {
        return Map.of("produceValue", this::values);
    }

    private ApiReply values(ApiRequest request) {
        boolean hasLines =
                MediaType.JSON_LINES.isNamedBy(request.header("content-type").orElse(""));
        List<Line> lines = hasLines ? JsonLines.split(request.body()) : List.of(new Line(1, request.body()));
        long nowMs = clock.millis();
        long defaultTimeMs =
                TimestampParser.optional(request.query(), "timestamp").orElse(nowMs);
        Optional<Bytes> key = request.query().formText("key").map(Bytes::utf8);
        IdempotenceAndTransactionFields producer = IdempotenceAndTransactionFields.ofHeaders(request);
        List<Optional<Long>> ownTimes = ownTimes(request, lines, nowMs);
        List<RecordWithPartition> records = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            long timeMs = ownTimes.get(i).orElse(defaultTimeMs);
            NewRecord record =
                    new NewRecord(timeMs, key, Optional.of(lines.get(i).text()), List.of());
            records.add(new RecordWithPartition(Optional.empty(), record));
        }

        ObjectNode json = StrictJsonMapper.object()
                .put("error_code", 200)
                .put("cluster_id", clusterId)
                .put("topic_name", request.topic().value());
        if (records.isEmpty()) {
            // A sender that tests its URL with an empty body must get an error if the topic does not exist.
            appender.config(request.topic());
            return ApiReply.json(200, json.put("record_count", 0));
        }
        ProduceResults results =
                appender.append(request, producer.toRequest(request.topic(), records), OnInvalid.APPEND_NOTHING);
        appender.countStored(request.invocation(), results);
        Optional<HttpError> error = results.error();
        if (error.isPresent()) {
            throw new HttpErrorException(hasLines ? namingTheLine(error.get(), results, lines) : error.get());
        }

        List<RecordAppendResult> stored =
                results.all().stream().map(HttpErrorConverter::valueOf).toList();
        json.put("partition_id", stored.getFirst().partition())
                .put("offset", stored.getFirst().offset())
                .put("timestamp", stored.getFirst().timestampMs());
        if (hasLines) {
            json.put("record_count", stored.size())
                    .put("last_offset", stored.getLast().offset());
        }
        if (stored.getFirst().repeated()) {
            json.put("repeated", true);
        }
        List<String> warnings = warnings(request, stored, ownTimes);
        if (!hasLines && request.query().formText(TIME_FIELD).isPresent() && TimeField.isBatch(request.body())) {
            warnings.addFirst("The body has several JSON values, or an array, and is stored as one record. For one"
                    + " record per entry, send JSON lines with the content type " + MediaType.JSON_LINES.value() + ".");
        }
        if (!warnings.isEmpty()) {
            json.put("warning", String.join(" ", warnings));
        }
        return ApiReply.json(200, json);
    }

    /** Returns the time in the time field of each line, if the record can keep it. */
    private List<Optional<Long>> ownTimes(ApiRequest request, List<Line> lines, long nowMs) {
        Optional<String> name = request.query().formText(TIME_FIELD);
        if (name.isEmpty()) {
            return Collections.nCopies(lines.size(), Optional.empty());
        }
        TimeField field = new TimeField(name.get());
        LogTimes times = new LogTimes(appender.config(request.topic()), nowMs);
        return lines.stream()
                .map(line -> field.read(line.text()).filter(times::accepts))
                .toList();
    }

    private static HttpError namingTheLine(HttpError error, ProduceResults results, List<Line> lines) {
        if (!ProduceResults.blamesItsRecord(error)) {
            return error;
        }
        Line line = lines.get(results.cause().orElseThrow());
        String message = "The whole request was rejected because of line " + line.number() + ": " + error.message();
        return new HttpError(error.errorCode(), message, error.refusal(), error.headers(), error.details());
    }

    private List<String> warnings(ApiRequest request, List<RecordAppendResult> stored, List<Optional<Long>> ownTimes) {
        List<String> warnings = new ArrayList<>();
        long withoutTime = ownTimes.stream().filter(Optional::isEmpty).count();
        if (withoutTime > 0 && request.query().formText(TIME_FIELD).isPresent()) {
            warnings.add("In " + withoutTime + " of " + stored.size()
                    + " records, the time field is missing, unreadable or out of range."
                    + " These records were given the time of the request.");
        }
        long oldestMs =
                stored.stream().mapToLong(RecordAppendResult::timestampMs).min().orElseThrow();
        appender.retentionWarning(request.topic()).apply(oldestMs).ifPresent(warnings::add);
        return warnings;
    }
}
