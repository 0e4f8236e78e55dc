package io.tidemark.api;

import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.invocation.Caller;
import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.invocation.InvocationMetric;
import io.tidemark.api.json.IdempotenceAndTransactionFields;
import io.tidemark.api.json.ProduceReplyJson;
import io.tidemark.api.json.ProduceRequestJson;
import io.tidemark.api.json.WriteConditionJson;
import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.ResultOrError;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.produce.ConditionalWriteOutcome;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRecordsRequest;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.produce.RecordAppendResult;
import io.tidemark.produce.RetentionWarnings;
import io.tidemark.produce.WriteCondition;
import io.tidemark.record.StoredBatch;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** HTTP operations that append records, which are sent as JSON, as one bare value, or as a batch of Kafka. */
final class ProduceRoutes {
    private static final int MULTI_STATUS = 207;
    private static final int NOT_ATTEMPTED = 409;
    private static final int UNAVAILABLE = 503;
    private static final int OUTCOME_UNKNOWN = 504;
    private static final HttpError KEY_OF_OTHER_RECORD = new HttpError(
            42200,
            "This record was not stored: an earlier request with the same Idempotency-Key or sequence number has stored"
                    + " other content. Send it with a new key or number.");
    private static final long NO_APPEND_TIME = -1;
    private static final System.Logger LOG = System.getLogger(ProduceRoutes.class.getName());

    private final HandlerDependencies service;
    private final boolean isServer;

    ProduceRoutes(HandlerDependencies service, boolean isServer) {
        this.isServer = isServer;
        this.service = service;
    }

    Map<String, RouteHandler> byId() {
        return Map.of(
                "produceRecords", this::records,
                "produceRecordsBatch", this::recordsBatch,
                "produceValue", this::value,
                "produceBatch", this::batch);
    }

    private ApiReply records(ApiRequest request) {
        TopicName topic = request.topic();
        try (ProduceEncoder encoder = new ProduceEncoder(service, request, isServer)) {
            ProduceRequestJson body =
                    ProduceRequestJson.readStream(request, service.clock().millis(), encoder);
            var answers = produce(request, body, topic);
            return ApiReply.json(status(answers, 200), replyJson(topic, answers).stream(body.records(), answers));
        }
    }

    private ApiReply recordsBatch(ApiRequest request) {
        TopicName topic = request.topic();
        try (ProduceEncoder encoder = new ProduceEncoder(service, request, isServer)) {
            ProduceRequestJson body =
                    ProduceRequestJson.readBatch(request, service.clock().millis(), encoder);
            if (body.condition().isPresent()) {
                return conditionalBatch(request, body, body.condition().get());
            }
            var answers = produce(request, body, topic);
            return ApiReply.json(
                    status(answers, MULTI_STATUS), replyJson(topic, answers).batch(body, answers));
        }
    }

    /** The answer tells what is in the log, so the caller must be allowed to read, and the check counts as a search. */
    private ApiReply conditionalBatch(ApiRequest request, ProduceRequestJson body, WriteCondition condition) {
        TopicName topic = request.topic();
        FunctionInvocation invocation = request.invocation();
        request.permissions().require(AclOperation.READ, ResourceType.TOPIC, topic.value());
        LongConsumer searched = invocation.beginSearch();
        ResultOrError<ProduceRecordsRequest> own = withOwnKey(
                body.toRequest(topic).within(invocation.deadline()),
                invocation.context().caller());
        ConditionalWriteOutcome outcome = own instanceof ResultOrError.Failure<ProduceRecordsRequest> refused
                ? new ConditionalWriteOutcome.Results(
                        Collections.nCopies(body.records().size(), ResultOrError.failure(refused.details())))
                : service.tidemark().conditionalWrites().produce(HttpErrorConverter.valueOf(own), condition, searched);
        if (outcome instanceof ConditionalWriteOutcome.Unmet unmet) {
            return WriteConditionJson.reply(unmet);
        }
        var answers = WriteConditionJson.resultsOf(outcome);
        count(invocation, answers);
        return ApiReply.json(
                status(answers, MULTI_STATUS), replyJson(topic, answers).batch(body, answers));
    }

    /** Returns the usual status if any record is in the log. Else a doubt comes first, and then the first cause. */
    private static int status(List<ResultOrError<RecordAppendResult>> answers, int usual) {
        int status = 0;
        for (ResultOrError<RecordAppendResult> answer : answers) {
            int own = KEY_OF_OTHER_RECORD.status();
            if (answer instanceof ResultOrError.Failure<RecordAppendResult> refused) {
                if (refused.details().error() == KafkaError.OPERATION_NOT_ATTEMPTED) {
                    continue;
                }
                // Status 503 would invite the sender to store the record a second time.
                own = refused.details().equals(BatchAppendResult.OUTCOME_UNKNOWN)
                        ? OUTCOME_UNKNOWN
                        : HttpErrorConverter.problem(refused.details()).status();
            } else if (!HttpErrorConverter.valueOf(answer).differs()) {
                return usual;
            }
            status = status == 0 || own >= 500 ? Math.max(status, own) : status;
        }
        return status == 0 ? NOT_ATTEMPTED : status;
    }

    private ApiReply value(ApiRequest request) {
        TopicName topic = request.topic();
        ProduceRequestJson body =
                ProduceRequestJson.ofValue(request, service.clock().millis());
        var answers = appendOrAskForRetry(request, body, topic);
        if (HttpErrorConverter.valueOfProduce(answers.get(0)).differs()) {
            throw new HttpErrorException(KEY_OF_OTHER_RECORD);
        }
        count(request.invocation(), answers);
        return ApiReply.json(200, replyJson(topic, answers).stream(body.records(), answers));
    }

    private ProduceReplyJson replyJson(TopicName topic, List<ResultOrError<RecordAppendResult>> answers) {
        boolean hasStored = answers.stream().anyMatch(ResultOrError.Success.class::isInstance);
        return new ProduceReplyJson(
                service.clusterId(), topic, hasStored ? retentionWarning(topic) : timestampMs -> Optional.empty());
    }

    /** Call this after an append, which has left the topic in the cache. */
    private LongFunction<Optional<String>> retentionWarning(TopicName name) {
        long nowMs = service.clock().millis();
        try {
            if (service.tidemark().topics().find(name, List.of()) instanceof ResultOrError.Success<Topic> topic) {
                return timestampMs -> RetentionWarnings.forTimestamp(topic.value(), timestampMs, nowMs);
            }
        } catch (StoreUnavailableException e) {
            // The records are stored. An error would make the client send them again.
            LOG.log(Level.DEBUG, "Cannot read the retention of " + name, e);
        }
        return timestampMs -> Optional.empty();
    }

    private List<ResultOrError<RecordAppendResult>> produce(
            ApiRequest request, ProduceRequestJson body, TopicName topic) {
        var answers = appendOrAskForRetry(request, body, topic);
        count(request.invocation(), answers);
        return answers;
    }

    private List<ResultOrError<RecordAppendResult>> appendOrAskForRetry(
            ApiRequest request, ProduceRequestJson body, TopicName topic) {
        requireWrite(request, body.producer().transactionalId());
        FunctionInvocation invocation = request.invocation();
        var answers = append(
                body.toRequest(topic).within(invocation.deadline()),
                invocation.context().caller());
        errorForRetry(answers, body.producer().isIdempotent()).ifPresent(error -> {
            throw new HttpErrorException(error);
        });
        return answers;
    }

    private void count(FunctionInvocation invocation, List<ResultOrError<RecordAppendResult>> answers) {
        invocation.addErrors(answers);
        invocation.add(
                InvocationMetric.RECORDS,
                answers.stream().filter(ResultOrError.Success.class::isInstance).count());
        invocation.add(InvocationMetric.SEAL_LAG, service.tidemark().takeLongestTail());
    }

    private List<ResultOrError<RecordAppendResult>> append(ProduceRecordsRequest records, Caller caller) {
        ResultOrError<ProduceRecordsRequest> own = withOwnKey(records, caller);
        return own instanceof ResultOrError.Failure<ProduceRecordsRequest> refused
                ? Collections.nCopies(records.records().size(), ResultOrError.failure(refused.details()))
                : service.tidemark().produceRecords(HttpErrorConverter.valueOf(own));
    }

    private ResultOrError<ProduceRecordsRequest> withOwnKey(ProduceRecordsRequest records, Caller caller) {
        return caller.hasLogin()
                ? service.tidemark().userKeys().forUser(caller.name(), records)
                : ResultOrError.of(records);
    }

    private static void requireWrite(ApiRequest request, Optional<String> transactionalId) {
        transactionalId.ifPresent(
                id -> request.permissions().require(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, id));
    }

    /**
     * Returns a 503 error if a record failed with a temporary error, and retrying the whole request is safe; otherwise
     * empty. A retry is safe if the request is idempotent, or if certainly no record was stored.
     */
    private static Optional<HttpError> errorForRetry(
            List<ResultOrError<RecordAppendResult>> answers, boolean isIdempotent) {
        List<KafkaErrorDetails> errors = new ArrayList<>();
        for (ResultOrError<RecordAppendResult> answer : answers) {
            if (answer instanceof ResultOrError.Failure<RecordAppendResult> refused) {
                errors.add(refused.details());
            }
        }
        boolean nothingStored = errors.size() == answers.size() && !errors.contains(BatchAppendResult.OUTCOME_UNKNOWN);
        return errors.stream()
                .filter(error -> nothingStored || isIdempotent)
                .map(HttpErrorConverter::problem)
                .filter(error -> error.status() == UNAVAILABLE)
                .findFirst();
    }

    private ApiReply batch(ApiRequest request) {
        TopicPartition partition = request.partition();
        IdempotenceAndTransactionFields.requireNoIdempotencyKey(request);
        Optional<String> transactionalId = IdempotenceAndTransactionFields.transactionalId(request);
        requireWrite(request, transactionalId);
        FunctionInvocation invocation = request.invocation();
        BatchAppendResult produced = HttpErrorConverter.valueOfProduce(service.tidemark()
                .produce(new ProduceRequest(
                        transactionalId, List.of(new PartitionBatch(partition, request.body())), invocation.deadline()))
                .get(0));
        invocation.add(InvocationMetric.RECORDS, produced.lastOffset() - produced.baseOffset() + 1);
        invocation.add(InvocationMetric.SEAL_LAG, service.tidemark().takeLongestTail());
        long newestMs = produced.logAppendTimeMs()
                .orElseGet(() -> request.body().asByteBuffer().getLong(StoredBatch.MAX_TIMESTAMP_POSITION));
        return ApiReply.json(
                        200,
                        StrictJsonMapper.object()
                                .put("partition_id", partition.partition())
                                .put("base_offset", produced.baseOffset())
                                .put("last_offset", produced.lastOffset())
                                .put(
                                        "log_append_time",
                                        produced.logAppendTimeMs().orElse(NO_APPEND_TIME))
                                .put("log_start_offset", produced.logStartOffset()))
                .withWarning(retentionWarning(partition.topic()).apply(newestMs));
    }
}
