package io.tidemark.server.kafka.transaction;

import io.tidemark.common.ResultOrError;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.network.RetriedErrors;
import io.tidemark.transaction.InitProducerIdParameters;
import io.tidemark.transaction.TransactionCoordinator;
import java.time.Duration;
import java.util.Optional;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitProducerIdResponse;

/** Answers InitProducerId requests: the first request of each idempotent or transactional producer. */
public final class InitProducerIdApi {
    private static final int FIRST_VERSION_WITH_FENCED = 4;

    private final TransactionCoordinator coordinator;

    public InitProducerIdApi(TransactionCoordinator coordinator) {
        this.coordinator = coordinator;
    }

    public AbstractResponse answer(InitProducerIdRequest request, ClientRequestContext source) {
        InitProducerIdRequestData asked = request.data();
        boolean hasCoordinator = asked.transactionalId() != null;
        if (hasCoordinator) {
            source.checkMayChangeTransaction();
        }
        ResultOrError<ProducerEpoch> answer = coordinator.initProducer(new InitProducerIdParameters(
                Optional.ofNullable(asked.transactionalId()),
                Duration.ofMillis(asked.transactionTimeoutMs()),
                Optional.of(asked.producerId()).filter(id -> id >= 0),
                Optional.of((int) asked.producerEpoch()).filter(epoch -> epoch >= 0),
                source.transactionDeadline()));
        InitProducerIdResponseData response = new InitProducerIdResponseData();
        if (answer instanceof ResultOrError.Success<ProducerEpoch> success) {
            response.setProducerId(success.value().producerId())
                    .setProducerEpoch(success.value().epoch());
        } else {
            response.setProducerId(-1)
                    .setProducerEpoch((short) -1)
                    .setErrorCode(TransactionErrorCodes.code(
                            request.apiKey(), answer, request.version() >= FIRST_VERSION_WITH_FENCED));
        }
        if (!hasCoordinator && response.errorCode() == Errors.COORDINATOR_NOT_AVAILABLE.code()) {
            // Java's producer would look for the coordinator of the id null, and throw NullPointerExceptions.
            response.setErrorCode(RetriedErrors.of(request.apiKey()).code());
        }
        return new InitProducerIdResponse(response);
    }
}
