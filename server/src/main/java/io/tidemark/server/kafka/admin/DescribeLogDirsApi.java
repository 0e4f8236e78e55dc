package io.tidemark.server.kafka.admin;

import io.tidemark.Tidemark;
import io.tidemark.log.PartitionOffsetsAndSize;
import io.tidemark.record.ResultOrError;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import org.apache.kafka.common.requests.DescribeLogDirsResponse;

/** Answers DescribeLogDirs requests with the sizes of partitions. Reports a single log directory. */
public final class DescribeLogDirsApi {
    private static final String DIRECTORY = "tidemark";
    private static final int PARTITION_BYTES = 80;

    private final Tidemark tidemark;

    public DescribeLogDirsApi(Tidemark tidemark) {
        this.tidemark = tidemark;
    }

    public AbstractResponse answer(DescribeLogDirsRequest request, ClientRequestContext source) {
        DescribeLogDirsResult directory = new DescribeLogDirsResult().setLogDir(DIRECTORY);
        for (Topic topic : source.responseSize().allTopics(tidemark.topics())) {
            List<TopicPartition> partitions = IntStream.range(0, topic.partitionCount())
                    .filter(partition -> isWanted(request, topic, partition))
                    .mapToObj(partition -> new TopicPartition(topic.name(), partition))
                    .toList();
            if (!partitions.isEmpty()) {
                source.responseSize().add((long) partitions.size() * PARTITION_BYTES);
                directory.topics().add(describe(topic, partitions));
            }
        }
        DescribeLogDirsResponseData response = new DescribeLogDirsResponseData();
        response.results().add(directory);
        return new DescribeLogDirsResponse(response);
    }

    private static boolean isWanted(DescribeLogDirsRequest request, Topic topic, int partition) {
        if (request.isAllTopicPartitions()) {
            return true;
        }
        Optional<DescribableLogDirTopic> wanted =
                Optional.ofNullable(request.data().topics().find(topic.name().value()));
        Set<Integer> partitions = new HashSet<>();
        wanted.ifPresent(found -> partitions.addAll(found.partitions()));
        return partitions.contains(partition);
    }

    private DescribeLogDirsTopic describe(Topic topic, List<TopicPartition> partitions) {
        List<ResultOrError<PartitionOffsetsAndSize>> statuses = tidemark.status(partitions);
        List<DescribeLogDirsPartition> described = new ArrayList<>();
        for (int i = 0; i < partitions.size(); i++) {
            int partition = partitions.get(i).partition();
            statuses.get(i)
                    .map(status -> described.add(new DescribeLogDirsPartition()
                            .setPartitionIndex(partition)
                            .setPartitionSize(status.sizeBytes())));
        }
        return new DescribeLogDirsTopic().setName(topic.name().value()).setPartitions(described);
    }
}
