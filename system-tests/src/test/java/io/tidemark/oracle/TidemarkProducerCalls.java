package io.tidemark.oracle;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.EndTransactionResult;
import io.tidemark.transaction.InitProducerIdParameters;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/**
 * Sends the requests of a transactional producer to Tidemark. Converts the results to Kafka's types, so that tests can
 * compare them with the results of a broker.
 */
final class TidemarkProducerCalls implements ComparedProducer {
    private final TestProcess tidemark;

    TidemarkProducerCalls(TestProcess tidemark) {
        this.tidemark = tidemark;
    }

    @Override
    public Given init(Optional<String> transactionalId, int timeoutMs, long producerId, int epoch) {
        return success(tidemark.initProducer(new InitProducerIdParameters(
                transactionalId,
                Duration.ofMillis(timeoutMs),
                producerId == NONE ? Optional.empty() : Optional.of(producerId),
                epoch == NONE ? Optional.empty() : Optional.of(epoch))));
    }

    @Override
    public Given end(String transactionalId, long producerId, int epoch, boolean committed) {
        return success(tidemark.endTransaction(new EndTransactionRequest(transactionalId, producerId, epoch, committed))
                .map(EndTransactionResult::next));
    }

    @Override
    public Errors produce(String topic, Optional<String> transactionalId, Bytes batch) {
        return error(tidemark.produce(new ProduceRequest(
                        transactionalId, List.of(new PartitionBatch(TidemarkLog.partition(topic, 0), batch))))
                .get(0));
    }

    private static Given success(ResultOrError<ProducerEpoch> answer) {
        return answer instanceof ResultOrError.Success<ProducerEpoch> success
                ? new Given(
                        Errors.NONE,
                        success.value().producerId(),
                        success.value().epoch())
                : Given.refused(error(answer));
    }

    private static Errors error(ResultOrError<?> answer) {
        return answer instanceof ResultOrError.Failure<?> refused
                ? Errors.forCode(refused.details().error().code())
                : Errors.NONE;
    }
}
