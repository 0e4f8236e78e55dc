package io.tidemark.server.kafka.transaction;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.produce.IntervalWriter;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.topic.TopicPartition;
import io.tidemark.transaction.AddPartitionsToTxnService;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnResponse;

/**
 * Answers AddPartitionsToTxn requests of clients before Kafka 4.0. Newer clients do not need them, because their
 * Produce requests add the partitions to the transaction. Versions after 3 are for brokers only.
 */
public final class AddPartitionsToTxnApi {
    public static final int MAX_VERSION = 3;

    private static final int FIRST_VERSION_WITH_FENCED = 2;

    private final AddPartitionsToTxnService transactionPartitions;
    private final IntervalWriter writer;

    public AddPartitionsToTxnApi(AddPartitionsToTxnService transactionPartitions, IntervalWriter writer) {
        this.transactionPartitions = transactionPartitions;
        this.writer = writer;
    }

    public AbstractResponse answer(AddPartitionsToTxnRequest request, ClientRequestContext source) {
        AddPartitionsToTxnRequestData asked = request.data();
        List<org.apache.kafka.common.TopicPartition> partitions =
                AddPartitionsToTxnRequest.getPartitions(asked.v3AndBelowTopics());
        List<ResultOrError<TopicPartition>> answers = add(asked, partitions, source);
        writer.answered(asked.v3AndBelowTransactionalId());
        Map<org.apache.kafka.common.TopicPartition, Errors> errors = new HashMap<>();
        for (int i = 0; i < partitions.size(); i++) {
            errors.put(partitions.get(i), error(request, answers.get(i)));
        }
        return new AddPartitionsToTxnResponse(new AddPartitionsToTxnResponseData()
                .setResultsByTopicV3AndBelow(AddPartitionsToTxnResponse.resultForTransaction("", errors)
                        .topicResults()));
    }

    private List<ResultOrError<TopicPartition>> add(
            AddPartitionsToTxnRequestData asked,
            List<org.apache.kafka.common.TopicPartition> partitions,
            ClientRequestContext source) {
        if (ProducerEpoch.of(asked.v3AndBelowProducerId(), asked.v3AndBelowProducerEpoch())
                instanceof ResultOrError.Failure<ProducerEpoch> invalid) {
            return Collections.nCopies(partitions.size(), ResultOrError.failure(invalid.details()));
        }
        List<ResultOrError<TopicPartition>> checked = partitions.stream()
                .map(partition -> source.entries()
                        .topic(partition.topic())
                        .map(name -> new TopicPartition(name, partition.partition())))
                .toList();
        List<TopicPartition> named = new ArrayList<>();
        checked.forEach(partition -> partition.map(named::add));
        if (named.size() < partitions.size()) {
            return checked.stream()
                    .map(partition -> partition.<TopicPartition>then(_ -> ResultOrError.failure(
                            KafkaError.OPERATION_NOT_ATTEMPTED,
                            "Not added: another topic in the request is invalid or not authorized.")))
                    .toList();
        }
        return transactionPartitions.add(
                asked.v3AndBelowTransactionalId(),
                new ProducerEpoch(asked.v3AndBelowProducerId(), asked.v3AndBelowProducerEpoch()),
                named,
                source.transactionDeadline());
    }

    private static Errors error(AddPartitionsToTxnRequest request, ResultOrError<TopicPartition> answer) {
        return Errors.forCode(
                TransactionErrorCodes.code(request.apiKey(), answer, request.version() >= FIRST_VERSION_WITH_FENCED));
    }
}
