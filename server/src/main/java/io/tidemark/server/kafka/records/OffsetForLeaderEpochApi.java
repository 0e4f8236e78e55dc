package io.tidemark.server.kafka.records;

import io.tidemark.common.ResultOrError;
import io.tidemark.log.PartitionOffsetsAndSize;
import io.tidemark.log.PartitionOffsetsAndSizeReader;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;

/**
 * Answers OffsetForLeaderEpoch requests, which consumers send to detect log truncation after a leader change. In
 * Tidemark, a leader change never truncates the log. So the only leader epoch is 0, and it ends at the high watermark.
 */
public final class OffsetForLeaderEpochApi {
    private static final int CURRENT = 0;

    private final PartitionOffsetsAndSizeReader partitionStatus;

    public OffsetForLeaderEpochApi(PartitionOffsetsAndSizeReader partitionStatus) {
        this.partitionStatus = partitionStatus;
    }

    public AbstractResponse answer(OffsetsForLeaderEpochRequest request, ClientRequestContext source) {
        OffsetForLeaderEpochResponseData response = new OffsetForLeaderEpochResponseData();
        for (OffsetForLeaderTopic topic : request.data().topics()) {
            OffsetForLeaderTopicResult answered = new OffsetForLeaderTopicResult().setTopic(topic.topic());
            ResultOrError<TopicName> name = source.entries().topic(topic.topic());
            topic.partitions().forEach(partition -> answered.partitions().add(endOffset(name, partition)));
            response.topics().add(answered);
        }
        return new OffsetsForLeaderEpochResponse(response);
    }

    private EpochEndOffset endOffset(ResultOrError<TopicName> topic, OffsetForLeaderPartition partition) {
        EpochEndOffset answer = new EpochEndOffset().setPartition(partition.partition());
        ResultOrError<PartitionOffsetsAndSize> status = topic.then(name -> partitionStatus
                .status(List.of(new TopicPartition(name, partition.partition())))
                .get(0));
        if (status instanceof ResultOrError.Failure<PartitionOffsetsAndSize> refused) {
            return answer.setErrorCode(refused.details().error().code());
        }
        int known = IsolationAndEpochParser.leaderEpoch(partition.currentLeaderEpoch())
                .orElse(CURRENT);
        if (known != CURRENT) {
            Errors error = known < CURRENT ? Errors.FENCED_LEADER_EPOCH : Errors.UNKNOWN_LEADER_EPOCH;
            return answer.setErrorCode(error.code());
        }
        Optional<Integer> asked = IsolationAndEpochParser.leaderEpoch(partition.leaderEpoch());
        if (asked.isEmpty() || asked.get() > CURRENT) {
            return answer;
        }
        PartitionOffsetsAndSize found = ((ResultOrError.Success<PartitionOffsetsAndSize>) status).value();
        // The client asked where epoch 0 or a negative epoch ends. As in Kafka, a negative epoch ends at the log start.
        long endOffset = asked.get() == CURRENT
                ? found.offsets().highWatermark()
                : found.offsets().logStartOffset();
        return answer.setLeaderEpoch(asked.get()).setEndOffset(endOffset);
    }
}
