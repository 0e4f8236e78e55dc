package io.tidemark.api;

import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.invocation.InvocationMetric;
import io.tidemark.api.json.IdempotenceAndTransactionFields;
import io.tidemark.api.json.NewRecordJson;
import io.tidemark.api.json.ProduceReplyJson;
import io.tidemark.api.json.ProduceRequestJson;
import io.tidemark.api.json.ProduceResults;
import io.tidemark.api.json.StoredRunsJson;
import io.tidemark.api.json.WriteConditionJson;
import io.tidemark.api.route.MediaType;
import io.tidemark.common.ResultOrError;
import io.tidemark.partition.TailWriter;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.produce.BatchProduceService;
import io.tidemark.produce.ConditionalProduceService;
import io.tidemark.produce.ConditionalWriteOutcome;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRecordsRequest;
import io.tidemark.produce.ProduceRecordsRequest.RecordWithPartition;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.produce.RecordProduceService.OnInvalid;
import io.tidemark.produce.WriteCondition;
import io.tidemark.record.StoredBatch;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import io.tidemark.wire.ProducedBatch;
import java.time.Clock;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** HTTP operations that append records, which are sent as JSON, in binary form, or as a Kafka record batch. */
record ProduceRoutes(
        RecordAppender appender,
        ConditionalProduceService conditionalWrites,
        BatchProduceService batchWrites,
        TailWriter tails,
        Function<ApiRequest, ProduceEncoder> encoders,
        Clock clock,
        String clusterId) {
    private static final int MULTI_STATUS = 207;
    private static final int UNAVAILABLE = 503;
    private static final long NO_APPEND_TIME = -1;

    Map<String, RouteHandler> byId() {
        return Map.of(
                "produceRecords", this::records,
                "produceRecordsBatch", this::recordsBatch,
                "produceBatch", this::batch);
    }

    private ApiReply records(ApiRequest request) {
        TopicName topic = request.topic();
        if (MediaType.OCTETS.isNamedBy(request.header("content-type").orElse(""))) {
            return binaryRecords(request, topic);
        }
        try (ProduceEncoder encoder = encoders.apply(request)) {
            ProduceRequestJson body = ProduceRequestJson.readStream(request, clock.millis(), encoder);
            ProduceResults results = append(request, body.toRequest(topic), OnInvalid.APPEND_NOTHING);
            appender.count(request.invocation(), results);
            return reportForEach(topic, body.records(), results);
        }
    }

    /** Only a failure gets a report for each record, because those reports cost more than the append. */
    private ApiReply binaryRecords(ApiRequest request, TopicName topic) {
        List<RecordWithPartition> records = BinaryProduceRequest.read(request.body(), clock.millis());
        ProduceResults results = append(
                request,
                IdempotenceAndTransactionFields.ofHeaders(request).toRequest(topic, records),
                OnInvalid.APPEND_NOTHING);
        appender.count(request.invocation(), results);
        if (results.storedCount() < records.size()) {
            return reportForEach(
                    topic, records.stream().map(NewRecordJson::ofBinary).toList(), results);
        }
        return ApiReply.json(200, StoredRunsJson.of(results, appender.retentionWarning(topic)));
    }

    private ApiReply reportForEach(TopicName topic, List<NewRecordJson> records, ProduceResults results) {
        int status = results.error().map(HttpError::status).orElse(200);
        return ApiReply.json(status, replyJson(topic, results).stream(records));
    }

    private ApiReply recordsBatch(ApiRequest request) {
        try (ProduceEncoder encoder = encoders.apply(request)) {
            ProduceRequestJson body = ProduceRequestJson.readBatch(request, clock.millis(), encoder);
            if (body.condition().isPresent()) {
                return conditionalBatch(request, body, body.condition().get());
            }
            return batchReply(request, body, append(request, body.toRequest(request.topic()), OnInvalid.APPEND_OTHERS));
        }
    }

    /** The answer tells what is in the log, so the caller must be allowed to read, and the check counts as a search. */
    private ApiReply conditionalBatch(ApiRequest request, ProduceRequestJson body, WriteCondition condition) {
        TopicName topic = request.topic();
        request.permissions().require(AclOperation.READ, ResourceType.TOPIC, topic.value());
        LongConsumer searched = request.invocation().beginSearch();
        ResultOrError<ProduceRecordsRequest> own = appender.forCaller(request, body.toRequest(topic));
        ConditionalWriteOutcome outcome = own instanceof ResultOrError.Failure<ProduceRecordsRequest> refused
                ? new ConditionalWriteOutcome.Results(
                        Collections.nCopies(body.records().size(), ResultOrError.failure(refused.details())))
                : conditionalWrites.produce(HttpErrorConverter.valueOf(own), condition, searched);
        if (outcome instanceof ConditionalWriteOutcome.Unmet unmet) {
            return WriteConditionJson.reply(unmet);
        }
        return batchReply(
                request,
                body,
                new ProduceResults(
                        WriteConditionJson.resultsOf(outcome), body.producer().isIdempotent()));
    }

    private ApiReply batchReply(ApiRequest request, ProduceRequestJson body, ProduceResults results) {
        appender.count(request.invocation(), results);
        Optional<HttpError> error = results.error();
        int status = error.map(HttpError::status).orElse(MULTI_STATUS);
        // After an outage, an idempotent request must be repeated as it is, and not only its failed entries.
        boolean mustBeRepeated = results.isIdempotent()
                && error.isPresent()
                && error.get().errorCode() == HttpErrorConverter.OUTCOME_UNKNOWN;
        return ApiReply.json(
                results.storedCount() > 0 && !mustBeRepeated ? MULTI_STATUS : status,
                replyJson(request.topic(), results).batch(body));
    }

    /** A request that stored nothing, for a temporary reason, gets one error in place of its reports. */
    private ProduceResults append(ApiRequest request, ProduceRecordsRequest records, OnInvalid onInvalid) {
        ProduceResults results = appender.append(request, records, onInvalid);
        Optional<HttpError> error = results.error();
        if (error.isPresent() && error.get().status() == UNAVAILABLE) {
            throw new HttpErrorException(error.get());
        }
        return results;
    }

    private ProduceReplyJson replyJson(TopicName topic, ProduceResults results) {
        return new ProduceReplyJson(
                clusterId,
                topic,
                results,
                results.storedCount() > 0 ? appender.retentionWarning(topic) : _ -> Optional.empty());
    }

    private ApiReply batch(ApiRequest request) {
        TopicPartition partition = request.partition();
        IdempotenceAndTransactionFields.requireNoIdempotencyKey(request);
        Optional<String> transactionalId = IdempotenceAndTransactionFields.transactionalId(request);
        RecordAppender.requireWrite(request, transactionalId);
        FunctionInvocation invocation = request.invocation();
        BatchAppendResult produced = HttpErrorConverter.valueOfProduce(batchWrites
                .produce(new ProduceRequest(
                        transactionalId, List.of(new PartitionBatch(partition, request.body())), invocation.deadline()))
                .get(0));
        invocation.add(InvocationMetric.RECORDS, produced.lastOffset() - produced.baseOffset() + 1);
        invocation.add(InvocationMetric.SEAL_LAG, tails.takeLongestTail());
        long newestMs = produced.logAppendTimeMs()
                .orElseGet(() -> request.body().asByteBuffer().getLong(StoredBatch.MAX_TIMESTAMP_POSITION));
        return ApiReply.json(
                        200,
                        new ProducedBatch(
                                /* warning= */ Optional.empty(),
                                partition.partition(),
                                produced.baseOffset(),
                                produced.lastOffset(),
                                produced.logAppendTimeMs().orElse(NO_APPEND_TIME),
                                produced.logStartOffset()))
                .withWarning(appender.retentionWarning(partition.topic()).apply(newestMs));
    }
}
