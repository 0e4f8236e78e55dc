package io.tidemark.api;

import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.invocation.Caller;
import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.invocation.InvocationMetric;
import io.tidemark.api.json.ProduceResults;
import io.tidemark.common.ResultOrError;
import io.tidemark.produce.ProduceRecordsRequest;
import io.tidemark.produce.RecordAppendResult;
import io.tidemark.produce.RecordProduceService.OnInvalid;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** Appends the records of an HTTP request on behalf of its caller. All routes that take single records use it. */
final class RecordAppender {
    private static final int UNAVAILABLE = 503;

    private final HandlerDependencies service;

    RecordAppender(HandlerDependencies service) {
        this.service = service;
    }

    /** @throws HttpErrorException 503 if nothing was stored, for a temporary reason */
    ProduceResults append(ApiRequest request, ProduceRecordsRequest records, OnInvalid onInvalid) {
        requireWrite(request, records.transactionalId());
        List<ResultOrError<RecordAppendResult>> answers = switch (forCaller(request, records)) {
            case ResultOrError.Failure<ProduceRecordsRequest> refused ->
                Collections.nCopies(records.records().size(), ResultOrError.failure(refused.details()));
            case ResultOrError.Success<ProduceRecordsRequest> own ->
                service.log().recordWrites().produce(own.value(), onInvalid);
        };
        boolean isIdempotent =
                records.idempotencyKey().isPresent() || records.producer().isPresent();
        ProduceResults results = new ProduceResults(answers, isIdempotent);
        results.error().filter(error -> error.status() == UNAVAILABLE).ifPresent(error -> {
            throw new HttpErrorException(error);
        });
        return results;
    }

    /** Adds the deadline of the HTTP request, and keeps the idempotency keys of different users apart. */
    ResultOrError<ProduceRecordsRequest> forCaller(ApiRequest request, ProduceRecordsRequest records) {
        ProduceRecordsRequest limited = records.within(request.invocation().deadline());
        Caller caller = request.invocation().context().caller();
        return caller.hasLogin() ? service.log().userKeys().forUser(caller.name(), limited) : ResultOrError.of(limited);
    }

    /** Adds the results to the metrics. An error that a route throws is counted without this. */
    void count(FunctionInvocation invocation, ProduceResults results) {
        invocation.addErrors(results.all());
        invocation.add(InvocationMetric.RECORDS, results.storedCount());
        invocation.add(InvocationMetric.SEAL_LAG, service.log().tails().takeLongestTail());
    }

    static void requireWrite(ApiRequest request, Optional<String> transactionalId) {
        transactionalId.ifPresent(
                id -> request.permissions().require(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, id));
    }
}
