package io.tidemark.server.kafka.admin;

import static org.apache.kafka.common.resource.ResourceType.TOPIC;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.common.ResultOrError;
import io.tidemark.server.kafka.cluster.Broker;
import io.tidemark.server.kafka.cluster.ClusterMembership;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.records.NamedTopics;
import io.tidemark.server.kafka.records.TopicNameResolver;
import io.tidemark.topic.Topic;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.Cursor;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponsePartition;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DescribeTopicPartitionsRequest;
import org.apache.kafka.common.requests.DescribeTopicPartitionsResponse;

/** Answers DescribeTopicPartitions requests. They are like Metadata requests, but the responses are paginated. */
public final class DescribeTopicPartitionsApi {
    private static final int MAX_PARTITIONS = 2_000;

    private final TopicAdmin topics;
    private final ClusterMembership servers;

    public DescribeTopicPartitionsApi(TopicAdmin topics, ClusterMembership servers) {
        this.topics = topics;
        this.servers = servers;
    }

    public AbstractResponse answer(DescribeTopicPartitionsRequest request, ClientRequestContext source) {
        DescribeTopicPartitionsRequestData asked = request.data();
        Optional<DescribeTopicPartitionsRequestData.Cursor> cursor = Optional.ofNullable(asked.cursor());
        String firstTopic =
                cursor.map(DescribeTopicPartitionsRequestData.Cursor::topicName).orElse("");
        int left = Math.clamp(asked.responsePartitionLimit(), 1, MAX_PARTITIONS);
        AuthorizedOperations operations = new AuthorizedOperations(source.permissions(), /* isAsked= */ true);
        DescribeTopicPartitionsResponseData response = new DescribeTopicPartitionsResponseData();
        List<Topic> all = asked.topics().isEmpty() ? source.responseSize().allTopics(topics) : List.of();
        List<String> names = names(asked.topics(), all, firstTopic, source);
        NamedTopics named = asked.topics().isEmpty()
                ? new NamedTopics(topics, all)
                : new NamedTopics(topics, names.size(), source.responseSize());
        for (String name : names) {
            int from = name.equals(firstTopic)
                    ? cursor.map(DescribeTopicPartitionsRequestData.Cursor::partitionIndex)
                            .orElse(0)
                    : 0;
            if (left == 0) {
                response.setNextCursor(new Cursor().setTopicName(name).setPartitionIndex(from));
                break;
            }
            ResultOrError<Topic> found = source.entries().topic(name).then(named::get);
            if (found instanceof ResultOrError.Failure<Topic> refused) {
                response.topics()
                        .add(new DescribeTopicPartitionsResponseTopic()
                                .setName(name)
                                .setErrorCode(refused.details().error().code()));
                continue;
            }
            Topic topic = ((ResultOrError.Success<Topic>) found).value();
            int to = Math.min(topic.partitionCount(), from + left);
            response.topics().add(describe(topic, from, to).setTopicAuthorizedOperations(operations.ofTopic(name)));
            left -= Math.max(0, to - from);
            if (to < topic.partitionCount()) {
                response.setNextCursor(new Cursor().setTopicName(name).setPartitionIndex(to));
                break;
            }
        }
        return new DescribeTopicPartitionsResponse(response);
    }

    /**
     * Returns the names of the requested topics in alphabetical order, without those before {@code first}. A request
     * without names asks for all topics that the caller may describe.
     */
    private static List<String> names(
            List<TopicRequest> asked, List<Topic> all, String first, ClientRequestContext source) {
        List<String> names = asked.isEmpty()
                ? all.stream()
                        .map(topic -> topic.name().value())
                        .filter(name -> source.entries().allowsQuietly(TOPIC, name))
                        .toList()
                : asked.stream().map(TopicRequest::name).toList();
        return names.stream()
                .filter(name -> name.compareTo(first) >= 0)
                .distinct()
                .sorted()
                .toList();
    }

    private DescribeTopicPartitionsResponseTopic describe(Topic topic, int from, int to) {
        DescribeTopicPartitionsResponseTopic described = new DescribeTopicPartitionsResponseTopic()
                .setName(topic.name().value())
                .setTopicId(TopicNameResolver.uuid(topic.id()))
                .setIsInternal(topic.name().isInternal());
        for (int partition = from; partition < to; partition++) {
            List<Integer> replicas = servers.replicas(topic, partition);
            described
                    .partitions()
                    .add(new DescribeTopicPartitionsResponsePartition()
                            .setPartitionIndex(partition)
                            .setLeaderId(replicas.get(0))
                            .setLeaderEpoch(Broker.LEADER_EPOCH)
                            .setReplicaNodes(replicas)
                            .setIsrNodes(replicas)
                            .setEligibleLeaderReplicas(List.of())
                            .setLastKnownElr(List.of()));
        }
        return described;
    }
}
