package io.tidemark.server.kafka.records;

import io.tidemark.common.ResultOrError;
import io.tidemark.log.DeleteRecordsRequest.PartitionDeletion;
import io.tidemark.log.DeleteRecordsService;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.topic.TopicName;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DeleteRecordsRequest;
import org.apache.kafka.common.requests.DeleteRecordsResponse;

/** Handles DeleteRecords requests, which delete all records below an offset. */
public final class DeleteRecordsApi {
    private static final long ALL_RECORDS = -1;

    private final DeleteRecordsService deletions;

    public DeleteRecordsApi(DeleteRecordsService deletions) {
        this.deletions = deletions;
    }

    public AbstractResponse answer(DeleteRecordsRequest request, ClientRequestContext source) {
        DeleteRecordsResponseData response = new DeleteRecordsResponseData();
        for (DeleteRecordsTopic topic : request.data().topics()) {
            List<ResultOrError<Long>> deleted = delete(source.entries().topic(topic.name()), topic);
            DeleteRecordsTopicResult answered = new DeleteRecordsTopicResult().setName(topic.name());
            for (int i = 0; i < deleted.size(); i++) {
                answered.partitions().add(result(topic.partitions().get(i).partitionIndex(), deleted.get(i)));
            }
            response.topics().add(answered);
        }
        return new DeleteRecordsResponse(response);
    }

    private List<ResultOrError<Long>> delete(ResultOrError<TopicName> name, DeleteRecordsTopic topic) {
        return switch (name) {
            case ResultOrError.Failure(var refusal) ->
                topic.partitions().stream()
                        .map(_ -> ResultOrError.<Long>failure(refusal))
                        .toList();
            case ResultOrError.Success(var topicName) -> {
                List<PartitionDeletion> entries =
                        topic.partitions().stream().map(DeleteRecordsApi::entry).toList();
                yield deletions.delete(new io.tidemark.log.DeleteRecordsRequest(topicName, entries));
            }
        };
    }

    private static PartitionDeletion entry(DeleteRecordsPartition partition) {
        Optional<Long> before = Optional.of(partition.offset()).filter(offset -> offset != ALL_RECORDS);
        return new PartitionDeletion(partition.partitionIndex(), before);
    }

    private static DeleteRecordsPartitionResult result(int partition, ResultOrError<Long> answer) {
        DeleteRecordsPartitionResult result = new DeleteRecordsPartitionResult().setPartitionIndex(partition);
        return answer.map(result::setLowWatermark)
                .orElseGet(refusal ->
                        result.setLowWatermark(-1).setErrorCode(refusal.error().code()));
    }
}
