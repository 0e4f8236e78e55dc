package io.tidemark.server.kafka.records;

import io.tidemark.common.ResultOrError;
import io.tidemark.log.PartitionOffsetsAndSizeReader;
import io.tidemark.log.PartitionOffsetsAndSizeReader.ActiveProducer;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.network.RetriedErrors;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DescribeProducersRequest;
import org.apache.kafka.common.requests.DescribeProducersResponse;

/** Answers DescribeProducers requests, which list the idempotent producers of partitions. */
public final class DescribeProducersApi {
    private static final int COORDINATOR_EPOCH = 0;
    private static final int PRODUCER_BYTES = 100;

    private final PartitionOffsetsAndSizeReader partitionStatus;

    public DescribeProducersApi(PartitionOffsetsAndSizeReader partitionStatus) {
        this.partitionStatus = partitionStatus;
    }

    public AbstractResponse answer(DescribeProducersRequest request, ClientRequestContext source) {
        DescribeProducersResponseData response = new DescribeProducersResponseData();
        Set<Map.Entry<String, Integer>> seen = new HashSet<>();
        for (TopicRequest topic : request.data().topics()) {
            TopicResponse answered = new TopicResponse().setName(topic.name());
            ResultOrError<TopicName> name = source.entries().topic(topic.name());
            for (int partition : topic.partitionIndexes()) {
                if (seen.add(Map.entry(topic.name(), partition))) {
                    answered.partitions().add(describe(name, partition, source));
                }
            }
            response.topics().add(answered);
        }
        return new DescribeProducersResponse(response);
    }

    private PartitionResponse describe(ResultOrError<TopicName> topic, int partition, ClientRequestContext source) {
        PartitionResponse response = new PartitionResponse().setPartitionIndex(partition);
        ResultOrError<List<ActiveProducer>> producers =
                topic.then(name -> partitionStatus.producers(new TopicPartition(name, partition)));
        return switch (producers) {
            case ResultOrError.Success(var active) -> {
                source.responseSize().add((long) active.size() * PRODUCER_BYTES);
                yield response.setActiveProducers(
                        active.stream().map(DescribeProducersApi::state).toList());
            }
            case ResultOrError.Failure(var refusal) ->
                response.setErrorCode(RetriedErrors.replacingStorageError(
                                        ApiKeys.DESCRIBE_PRODUCERS,
                                        refusal.error().code())
                                .code())
                        .setErrorMessage(refusal.message());
        };
    }

    private static ProducerState state(ActiveProducer active) {
        return new ProducerState()
                .setProducerId(active.producer().producerId())
                .setProducerEpoch(active.producer().epoch())
                .setLastSequence(active.lastSequence().orElse(-1))
                .setLastTimestamp(active.lastAppend().toEpochMilli())
                .setCoordinatorEpoch(COORDINATOR_EPOCH)
                .setCurrentTxnStartOffset(active.transactionStart().orElse(-1L));
    }
}
