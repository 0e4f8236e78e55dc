package io.tidemark.server.kafka.transaction;

import io.tidemark.Tidemark;
import io.tidemark.produce.IntervalWriter;
import io.tidemark.record.ResultOrError;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.EndTransactionResult;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.EndTxnResponse;

/** Answers EndTxn requests, which commit or abort a transaction. */
public final class EndTxnApi {
    private static final int FIRST_VERSION_WITH_FENCED = 2;
    private static final int FIRST_VERSION_WITH_EPOCH = 5;

    private final Tidemark tidemark;
    private final IntervalWriter writer;

    public EndTxnApi(Tidemark tidemark, IntervalWriter writer) {
        this.tidemark = tidemark;
        this.writer = writer;
    }

    public AbstractResponse answer(EndTxnRequest request, ClientRequestContext source) {
        ResultOrError<EndTransactionResult> ended = tidemark.endTransaction(new EndTransactionRequest(
                request.data().transactionalId(),
                request.data().producerId(),
                request.data().producerEpoch(),
                request.data().committed(),
                request.version() >= FIRST_VERSION_WITH_EPOCH,
                source.transactionDeadline()));
        writer.answered(request.data().transactionalId());
        EndTxnResponseData response = new EndTxnResponseData();
        if (ended instanceof ResultOrError.Failure<EndTransactionResult> refused) {
            boolean knowsFenced = request.version() >= FIRST_VERSION_WITH_FENCED;
            return new EndTxnResponse(
                    response.setErrorCode(FencedProducerErrorCodeChooser.code(refused.details(), knowsFenced)));
        }
        if (request.version() >= FIRST_VERSION_WITH_EPOCH) {
            EndTransactionResult done = ((ResultOrError.Success<EndTransactionResult>) ended).value();
            response.setProducerId(done.next().producerId())
                    .setProducerEpoch(done.next().epoch());
        }
        return new EndTxnResponse(response);
    }
}
