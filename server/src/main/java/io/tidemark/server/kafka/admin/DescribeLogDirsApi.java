package io.tidemark.server.kafka.admin;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.common.ResultOrError;
import io.tidemark.log.PartitionOffsetsAndSize;
import io.tidemark.log.PartitionOffsetsAndSizeReader;
import io.tidemark.server.kafka.cluster.ClusterMembership;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.network.RetriedErrors;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import org.apache.kafka.common.requests.DescribeLogDirsResponse;

/**
 * Answers DescribeLogDirs requests with the sizes of partitions. Reports a single log directory, with the partitions that
 * this server leads. Tools add up the answers of all servers, and each partition is stored once.
 */
public final class DescribeLogDirsApi {
    private static final String DIRECTORY = "tidemark";
    private static final int PARTITION_BYTES = 80;

    private final TopicAdmin topicAdmin;
    private final PartitionOffsetsAndSizeReader partitionStatus;
    private final ClusterMembership servers;

    public DescribeLogDirsApi(
            TopicAdmin topicAdmin, PartitionOffsetsAndSizeReader partitionStatus, ClusterMembership servers) {
        this.servers = servers;
        this.topicAdmin = topicAdmin;
        this.partitionStatus = partitionStatus;
    }

    public AbstractResponse answer(DescribeLogDirsRequest request, ClientRequestContext source) {
        DescribeLogDirsResult directory = new DescribeLogDirsResult().setLogDir(DIRECTORY);
        for (Topic topic : source.responseSize().allTopics(topicAdmin)) {
            List<TopicPartition> partitions = IntStream.range(0, topic.partitionCount())
                    .filter(wanted(request, topic))
                    .filter(partition -> servers.leader(topic.id(), partition).equals(servers.self()))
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

    private static IntPredicate wanted(DescribeLogDirsRequest request, Topic topic) {
        if (request.isAllTopicPartitions()) {
            return _ -> true;
        }
        DescribableLogDirTopic named = request.data().topics().find(topic.name().value());
        Set<Integer> partitions = named == null ? Set.of() : new HashSet<>(named.partitions());
        return partitions::contains;
    }

    private DescribeLogDirsTopic describe(Topic topic, List<TopicPartition> partitions) {
        List<ResultOrError<PartitionOffsetsAndSize>> statuses = partitionStatus.status(partitions);
        statuses.forEach(RetriedErrors::failAfterOutage);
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
