package io.tidemark.server.kafka.transaction;

import io.tidemark.common.ResultOrError;
import io.tidemark.produce.IntervalWriter;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.network.KafkaReply;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.EndTransactionResult;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.EndTxnResponse;

/** Answers EndTxn requests, which commit or abort a transaction. */
public final class EndTxnApi {
    private static final int FIRST_VERSION_WITH_FENCED = 2;
    private static final int FIRST_VERSION_WITH_EPOCH = 5;

    private final IntervalWriter writer;
    private final Executor workers;

    public EndTxnApi(IntervalWriter writer, Executor workers) {
        this.writer = writer;
        this.workers = workers;
    }

    /** Stores the decision on a worker thread. The answer then waits for the markers, and holds no thread. */
    public CompletableFuture<KafkaReply> handle(EndTxnRequest request, ClientRequestContext source) {
        return CompletableFuture.completedFuture(request)
                .thenComposeAsync(asked -> end(asked, source), workers)
                .thenApply(ended -> KafkaReply.of(response(request, ended)));
    }

    private CompletableFuture<ResultOrError<EndTransactionResult>> end(
            EndTxnRequest request, ClientRequestContext source) {
        source.checkMayChangeTransaction();
        return writer.endTransaction(new EndTransactionRequest(
                request.data().transactionalId(),
                request.data().producerId(),
                request.data().producerEpoch(),
                request.data().committed(),
                request.version() >= FIRST_VERSION_WITH_EPOCH,
                source.transactionDeadline()));
    }

    private static AbstractResponse response(EndTxnRequest request, ResultOrError<EndTransactionResult> ended) {
        boolean knowsFenced = request.version() >= FIRST_VERSION_WITH_FENCED;
        EndTxnResponseData response =
                new EndTxnResponseData().setErrorCode(TransactionErrorCodes.code(request.apiKey(), ended, knowsFenced));
        if (request.version() >= FIRST_VERSION_WITH_EPOCH
                && ended instanceof ResultOrError.Success<EndTransactionResult> done) {
            ProducerEpoch next = done.value().next();
            response.setProducerId(next.producerId()).setProducerEpoch(next.epoch());
        }
        return new EndTxnResponse(response);
    }
}
