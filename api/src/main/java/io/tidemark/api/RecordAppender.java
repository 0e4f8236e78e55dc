package io.tidemark.api;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.invocation.Caller;
import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.invocation.InvocationMetric;
import io.tidemark.api.json.ProduceResults;
import io.tidemark.common.ResultOrError;
import io.tidemark.log.UserIdempotencyKeys;
import io.tidemark.partition.TailWriter;
import io.tidemark.produce.ProduceRecordsRequest;
import io.tidemark.produce.RecordAppendResult;
import io.tidemark.produce.RecordProduceService;
import io.tidemark.produce.RecordProduceService.OnInvalid;
import io.tidemark.produce.RetentionWarnings;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicName;
import java.lang.System.Logger.Level;
import java.time.Clock;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** Appends the records of an HTTP request on behalf of its caller. All routes that take single records use it. */
record RecordAppender(
        RecordProduceService recordWrites,
        TopicAdmin topics,
        UserIdempotencyKeys userKeys,
        TailWriter tails,
        Clock clock) {
    private static final System.Logger LOG = System.getLogger(RecordAppender.class.getName());

    /** @throws HttpErrorException 404 if the topic does not exist */
    TopicConfig config(TopicName topic) {
        return HttpErrorConverter.valueOf(topics.find(topic, List.of())).config();
    }

    ProduceResults append(ApiRequest request, ProduceRecordsRequest records, OnInvalid onInvalid) {
        requireWrite(request, records.transactionalId());
        List<ResultOrError<RecordAppendResult>> results = switch (forCaller(request, records)) {
            case ResultOrError.Failure<ProduceRecordsRequest> refused ->
                Collections.nCopies(records.records().size(), ResultOrError.failure(refused.details()));
            case ResultOrError.Success<ProduceRecordsRequest> own -> recordWrites.produce(own.value(), onInvalid);
        };
        boolean isIdempotent =
                records.idempotencyKey().isPresent() || records.producer().isPresent();
        return new ProduceResults(results, isIdempotent);
    }

    /** Adds the deadline of the HTTP request, and keeps the idempotency keys of different users apart. */
    ResultOrError<ProduceRecordsRequest> forCaller(ApiRequest request, ProduceRecordsRequest records) {
        ProduceRecordsRequest limited = records.within(request.invocation().deadline());
        Caller caller = request.invocation().context().caller();
        return caller.hasLogin() ? userKeys.forUser(caller.name(), limited) : ResultOrError.of(limited);
    }

    /** Adds the results to the metrics, for a route that reports the error of each record. */
    void count(FunctionInvocation invocation, ProduceResults results) {
        invocation.addErrors(results.all());
        countStored(invocation, results);
    }

    /**
     * Adds the results to the metrics, except errors. It is for routes that throw them, because the catcher counts
     * those.
     */
    void countStored(FunctionInvocation invocation, ProduceResults results) {
        invocation.add(InvocationMetric.RECORDS, results.storedCount());
        invocation.add(InvocationMetric.SEAL_LAG, tails.takeLongestTail());
    }

    /**
     * Returns the warning for a timestamp that is already past retention. Call it after an append, when the topic is
     * cached.
     */
    LongFunction<Optional<String>> retentionWarning(TopicName name) {
        long nowMs = clock.millis();
        try {
            if (topics.find(name, List.of()) instanceof ResultOrError.Success<Topic> topic) {
                return timestampMs -> RetentionWarnings.forTimestamp(topic.value(), timestampMs, nowMs);
            }
        } catch (StoreUnavailableException e) {
            // The records are stored. An error would make the client send them again.
            LOG.log(Level.DEBUG, "Cannot read the retention of " + name, e);
        }
        return _ -> Optional.empty();
    }

    static void requireWrite(ApiRequest request, Optional<String> transactionalId) {
        transactionalId.ifPresent(
                id -> request.permissions().require(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, id));
    }
}
