package io.tidemark.server.kafka.admin;

import static org.apache.kafka.common.resource.ResourceType.TOPIC;

import io.tidemark.admin.NewTopic;
import io.tidemark.admin.TopicAdmin;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.server.kafka.cluster.Broker;
import io.tidemark.server.kafka.cluster.ClusterMembership;
import io.tidemark.server.kafka.cluster.Lanes;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.network.ClientSoftware;
import io.tidemark.server.kafka.records.NamedTopics;
import io.tidemark.server.kafka.records.TopicNameResolver;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopicCollection;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers Metadata requests: which topics and partitions exist, and which server to ask for them. */
public final class MetadataApi {
    /** The id of the server's own admin client. It asks every broker for its groups, and should not depend on DNS. */
    public static final String OWN_CLIENT_ID = "tidemark-http";

    /** The objects and the bytes of one partition in a response. */
    private static final int PARTITION_BYTES = 128;

    private static final Logger LOG = LoggerFactory.getLogger(MetadataApi.class);

    private final TopicAdmin topics;
    private final ClusterMembership servers;
    private final BrokerSettings settings;

    public MetadataApi(TopicAdmin topics, ClusterMembership servers, BrokerSettings settings) {
        this.topics = topics;
        this.servers = servers;
        this.settings = settings;
    }

    public AbstractResponse answer(MetadataRequest request, ClientRequestContext source) {
        MetadataResponseData response = new MetadataResponseData()
                .setClusterId(servers.self().clusterId())
                .setControllerId(servers.controllerId())
                .setClusterAuthorizedOperations(new AuthorizedOperations(
                                source.permissions(), request.data().includeClusterAuthorizedOperations())
                        .ofCluster());
        List<Broker> brokers = servers.all();
        Lanes lanes = Lanes.of(source.clientId());
        brokers.forEach(
                broker -> lanes.of(broker).forEach(lane -> response.brokers().add(lane.metadata())));
        bootstrapBroker(brokers, source).ifPresent(broker -> response.brokers().add(broker.metadata()));
        if (request.isAllTopics()) {
            source.responseSize().allTopics(topics).stream()
                    .filter(topic ->
                            source.entries().allowsQuietly(TOPIC, topic.name().value()))
                    .forEach(topic -> response.topics().add(metadata(topic, source)));
        } else {
            // Unknown ids have no name. Kafka's hash table would need minutes to grow with thousands of equal keys.
            response.setTopics(
                    new MetadataResponseTopicCollection(request.data().topics().size() + 1));
            // Describe each topic only once. Otherwise a small request could ask for a huge response.
            Set<Object> seen = new HashSet<>();
            NamedTopics named = new NamedTopics(
                    topics,
                    request.data().topics().stream()
                            .filter(asked -> asked.topicId().equals(Uuid.ZERO_UUID))
                            .count(),
                    source.responseSize());
            for (MetadataRequestTopic asked : request.data().topics()) {
                Object nameOrId = asked.topicId().equals(Uuid.ZERO_UUID) ? asked.name() : asked.topicId();
                if (seen.add(nameOrId)) {
                    response.topics().add(describeOrCreate(request, asked, named, source));
                }
            }
        }
        AuthorizedOperations operations =
                new AuthorizedOperations(source.permissions(), request.data().includeTopicAuthorizedOperations());
        response.topics().stream()
                .filter(topic -> topic.errorCode() != Errors.TOPIC_AUTHORIZATION_FAILED.code())
                .forEach(topic -> topic.setTopicAuthorizedOperations(operations.ofTopic(topic.name())));
        if (lanes.wanted() > 1) {
            response.topics().forEach(topic -> moveToLanes(topic, brokers, lanes));
        }
        return new MetadataResponse(response, request.version());
    }

    private static void moveToLanes(MetadataResponseTopic topic, List<Broker> brokers, Lanes lanes) {
        for (MetadataResponsePartition partition : topic.partitions()) {
            List<Integer> replicas = partition.replicaNodes().stream()
                    .map(id -> brokers.stream()
                            .filter(broker -> broker.id() == id)
                            .findFirst()
                            .map(broker -> lanes.id(broker, partition.partitionIndex()))
                            .orElse(id))
                    .toList();
            partition.setLeaderId(replicas.get(0)).setReplicaNodes(replicas).setIsrNodes(replicas);
        }
    }

    /**
     * Returns the bootstrap address as a broker without partitions. Java clients before 4.0 forget that address after
     * their first request, and would be lost when all servers are replaced. Other clients do not get it: those that ask
     * each broker for its groups would hear from one server twice.
     */
    private Optional<Broker> bootstrapBroker(List<Broker> brokers, ClientRequestContext source) {
        if (settings.bootstrapAddress().isEmpty()
                || !ClientSoftware.mayForgetBootstrapAddress(source.context())
                || OWN_CLIENT_ID.equals(source.context().clientId())) {
            return Optional.empty();
        }
        return settings.bootstrapAddress()
                .map(address -> new Broker(
                        servers.self().clusterId(), Broker.BOOTSTRAP_ID, address.getHostString(), address.getPort()))
                .filter(bootstrap -> brokers.stream().noneMatch(bootstrap::isAt));
    }

    private MetadataResponseTopic describeOrCreate(
            MetadataRequest request, MetadataRequestTopic asked, NamedTopics named, ClientRequestContext source) {
        // A lookup by topic id has a null name. If the id is unknown, Java clients expect the name "" in the response.
        String name = Optional.ofNullable(asked.name()).orElse("");
        ResultOrError<Topic> found =
                source.entries().topic(name, asked.topicId(), () -> lookUp(name, asked.topicId(), named));
        if (found.hasError(KafkaError.UNKNOWN_TOPIC_OR_PARTITION)
                && request.allowAutoTopicCreation()
                && settings.createsTopics()) {
            try {
                found = source.topicCreation().topic(name).then(_ -> create(name, source));
            } catch (StoreUnavailableException e) {
                LOG.warn("cannot create a topic, topic={} reason={}", name, e.toString());
                // Kafka gives this error while it creates a topic. The other topics of the request get their answer.
                return refused(name, asked, Errors.LEADER_NOT_AVAILABLE.code());
            }
        }
        return found.map(topic -> metadata(topic, source))
                .orElseGet(refusal -> refused(name, asked, refusal.error().code()));
    }

    private static MetadataResponseTopic refused(String name, MetadataRequestTopic asked, short error) {
        return new MetadataResponseTopic()
                .setName(name)
                .setTopicId(asked.topicId())
                .setErrorCode(error);
    }

    private ResultOrError<Topic> lookUp(String name, Uuid id, NamedTopics named) {
        return id.equals(Uuid.ZERO_UUID)
                ? TopicName.parse(name).then(valid -> describe(valid, named))
                : topics.find(TopicNameResolver.id(id));
    }

    /** If the store fails, uses the cache. A failed request would close a connection that may still carry records. */
    private ResultOrError<Topic> describe(TopicName name, NamedTopics named) {
        try {
            return named.get(name);
        } catch (StoreUnavailableException e) {
            LOG.debug("cannot read a topic, topic={} reason={}", name, e.toString());
            return topics.find(name, List.of());
        }
    }

    private ResultOrError<Topic> create(String name, ClientRequestContext source) {
        ResultOrError<Topic> created = source.createTopic(topics, new NewTopic(name, Optional.empty(), Map.of()));
        return created.hasError(KafkaError.TOPIC_ALREADY_EXISTS) ? topics.describe(new TopicName(name)) : created;
    }

    private MetadataResponseTopic metadata(Topic topic, ClientRequestContext source) {
        source.responseSize().add((long) topic.partitionCount() * PARTITION_BYTES);
        List<MetadataResponsePartition> partitions = IntStream.range(0, topic.partitionCount())
                .mapToObj(partition -> metadata(servers.replicas(topic, partition), partition))
                .toList();
        return new MetadataResponseTopic()
                .setName(topic.name().value())
                .setTopicId(TopicNameResolver.uuid(topic.id()))
                .setIsInternal(topic.name().isInternal())
                .setPartitions(partitions);
    }

    private static MetadataResponsePartition metadata(List<Integer> replicas, int partition) {
        return new MetadataResponsePartition()
                .setPartitionIndex(partition)
                .setLeaderId(replicas.get(0))
                .setLeaderEpoch(Broker.LEADER_EPOCH)
                .setReplicaNodes(replicas)
                .setIsrNodes(replicas);
    }
}
