package io.tidemark.server.kafka.transaction;

import io.tidemark.cluster.InternalTopicWriter;
import io.tidemark.common.ResultOrError;
import io.tidemark.producer.ProducerAndTransactionNumber;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.topic.TopicPartition;
import java.util.function.Function;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AddOffsetsToTxnRequest;
import org.apache.kafka.common.requests.AddOffsetsToTxnResponse;

/**
 * Answers AddOffsetsToTxn requests. Clients before Kafka 4.0 send them before they commit offsets in a transaction.
 */
public final class AddOffsetsToTxnApi {
    private static final int FIRST_VERSION_WITH_FENCED = 2;

    private final InternalTopicWriter internalTopics;
    private final Function<String, TopicPartition> partitions;

    /**
     * Creates the handler for AddOffsetsToTxn requests.
     *
     * @param partitions maps a group id to the {@code __consumer_offsets} partition that stores the group's offsets
     */
    public AddOffsetsToTxnApi(InternalTopicWriter internalTopics, Function<String, TopicPartition> partitions) {
        this.internalTopics = internalTopics;
        this.partitions = partitions;
    }

    public AbstractResponse answer(AddOffsetsToTxnRequest request, ClientRequestContext source) {
        AddOffsetsToTxnRequestData asked = request.data();
        ResultOrError<ProducerAndTransactionNumber> added = ProducerEpoch.of(asked.producerId(), asked.producerEpoch())
                .then(producer -> internalTopics.addToTransaction(
                        partitions.apply(asked.groupId()),
                        asked.transactionalId(),
                        producer,
                        true,
                        source.transactionDeadline()));
        boolean knowsFenced = request.version() >= FIRST_VERSION_WITH_FENCED;
        short error = TransactionErrorCodes.code(request.apiKey(), added, knowsFenced);
        return new AddOffsetsToTxnResponse(new AddOffsetsToTxnResponseData().setErrorCode(error));
    }
}
