package io.tidemark.api;

import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.OtlpReplies;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.json.IdempotenceAndTransactionFields;
import io.tidemark.api.json.ProduceResults;
import io.tidemark.api.logs.LogTimes;
import io.tidemark.api.logs.OtlpRequest;
import io.tidemark.api.logs.OtlpRequest.Log;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.CpuBudget;
import io.tidemark.produce.ProduceRecordsRequest.RecordWithPartition;
import io.tidemark.produce.RecordAppendResult;
import io.tidemark.produce.RecordProduceService.OnInvalid;
import io.tidemark.record.NewRecord;
import io.tidemark.topic.TopicConfig;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The HTTP operation that appends the log records of an OTLP request to one partition, in their order. */
record OtlpRoutes(RecordAppender appender, Clock clock) {
    /** Each record has a copy of its resource. This limits how many bytes of these copies are in memory at once. */
    private static final int CHUNK_BYTES = 4 << 20;

    private static final int TOO_LARGE = 413;

    Map<String, RouteHandler> byId() {
        return Map.of("produceOtlpLogs", request -> new Export(request).run());
    }

    /** The work of one request. */
    private final class Export {
        private final ApiRequest request;
        private final IdempotenceAndTransactionFields producer;

        /** The results of all records that were not rejected. */
        private final List<ResultOrError<RecordAppendResult>> results = new ArrayList<>();

        private int rejected;
        private String rejection = OtlpRequest.REJECTION;

        Export(ApiRequest request) {
            this.request = request;
            this.producer = IdempotenceAndTransactionFields.ofHeaders(request);
        }

        ApiReply run() {
            OtlpRequest body = OtlpRequest.read(request.body(), request.answerType());
            rejected = body.rejectedCount();
            List<List<Log>> chunks = chunks(body.logs());
            if (producer.isIdempotent() && chunks.size() > 1) {
                throw HttpErrorException.tooManyLogs(
                        "more than " + CHUNK_BYTES + " bytes of records, and an idempotency key or a sequence number");
            }
            TopicConfig config = appender.config(request.topic());
            request.invocation().setRecordBytes(body.sizeBytes());
            for (List<Log> chunk : chunks) {
                append(records(chunk, config));
                Optional<HttpError> error = new ProduceResults(results, producer.isIdempotent()).error();
                if (error.isPresent()) {
                    throw new HttpErrorException(error.get());
                }
            }
            return OtlpReplies.success(request.answerType(), rejected, rejection);
        }

        private List<RecordWithPartition> records(List<Log> chunk, TopicConfig config) {
            long arrivalMs = clock.millis();
            LogTimes times = new LogTimes(config, arrivalMs);
            Optional<Integer> partition = results.stream()
                    .findFirst()
                    .map(first -> HttpErrorConverter.valueOf(first).partition());
            List<RecordWithPartition> records = new ArrayList<>();
            for (Log log : chunk) {
                long timeMs = log.timeMs().filter(times::accepts).orElse(arrivalMs);
                NewRecord record = new NewRecord(timeMs, Optional.empty(), Optional.of(log.value()), List.of());
                records.add(new RecordWithPartition(partition, record));
            }
            return records;
        }

        /** Appends the records, without those that the topic rejects as too large. */
        private void append(List<RecordWithPartition> records) {
            List<RecordWithPartition> left = records;
            while (!left.isEmpty()) {
                ProduceResults attempt =
                        appender.append(request, producer.toRequest(request.topic(), left), OnInvalid.APPEND_NOTHING);
                if (attempt.error().filter(OtlpRoutes::isRecordTooLarge).isEmpty()) {
                    appender.countStored(request.invocation(), attempt);
                    results.addAll(attempt.all());
                    return;
                }
                left = withoutTooLarge(left, attempt);
                // With an idempotency key, each attempt reveals only one oversized record, so there can be many
                // attempts.
                if (producer.isIdempotent()) {
                    CpuBudget.check("Send fewer oversized records in one request.");
                }
            }
        }

        private List<RecordWithPartition> withoutTooLarge(List<RecordWithPartition> records, ProduceResults attempt) {
            List<RecordWithPartition> others = new ArrayList<>();
            for (int i = 0; i < records.size(); i++) {
                Optional<HttpError> tooLarge = attempt.errorOf(i).filter(OtlpRoutes::isRecordTooLarge);
                if (tooLarge.isPresent()) {
                    rejected++;
                    rejection = "A log record is too large: " + tooLarge.get().message();
                } else {
                    others.add(records.get(i));
                }
            }
            return others;
        }
    }

    private static boolean isRecordTooLarge(HttpError error) {
        return error.status() == TOO_LARGE && ProduceResults.blamesItsRecord(error);
    }

    private static List<List<Log>> chunks(List<Log> logs) {
        List<List<Log>> chunks = new ArrayList<>();
        long sizeBytes = CHUNK_BYTES;
        for (Log log : logs) {
            if (sizeBytes >= CHUNK_BYTES) {
                chunks.add(new ArrayList<>());
                sizeBytes = 0;
            }
            chunks.getLast().add(log);
            sizeBytes += log.sizeBytes();
        }
        return chunks;
    }
}
