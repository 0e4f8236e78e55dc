package io.tidemark.server.kafka.group;

import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.server.kafka.group.EmbeddedGroupCoordinator.RunningCoordinator;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.network.KafkaExceptionConverter;
import io.tidemark.server.kafka.records.NamedTopics;
import io.tidemark.server.kafka.records.TopicNameResolver;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopicCollection;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetCommitResponse;
import org.apache.kafka.common.requests.OffsetDeleteRequest;
import org.apache.kafka.common.requests.OffsetDeleteResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Answers requests that read and write the committed offsets of groups. This class checks that the requested topics
 * exist and are allowed, because Kafka's group coordinator does not.
 *
 * <p>Kafka's own implementation of these requests is in {@code kafka.server.KafkaApis}.
 */
final class GroupOffsetRequestHandlers {
    private static final int FIRST_VERSION_WITH_TOPIC_IDS = 10;

    private final TopicAdmin topics;
    private final EmbeddedGroupCoordinator groups;
    private final UnchangedOffsetCommitFilter commitFilter;

    GroupOffsetRequestHandlers(
            TopicAdmin topics, EmbeddedGroupCoordinator groups, UnchangedOffsetCommitFilter commitFilter) {
        this.topics = topics;
        this.groups = groups;
        this.commitFilter = commitFilter;
    }

    CompletableFuture<AbstractResponse> commit(
            RunningCoordinator coordinator, OffsetCommitRequest request, ClientRequestContext source) {
        OffsetCommitResponse.Builder response =
                OffsetCommitResponse.newBuilder(OffsetCommitResponse.useTopicIds(request.version()));
        String group = request.data().groupId();
        OffsetMemory memory = groups.state(coordinator, group).offsetMemory();
        OffsetCommitSize size = new OffsetCommitSize(group);
        List<OffsetCommitRequestTopic> existing = new ArrayList<>();
        for (OffsetCommitRequestTopic asked : request.data().topics()) {
            List<Integer> partitions = asked.partitions().stream()
                    .map(OffsetCommitRequestPartition::partitionIndex)
                    .toList();
            ResultOrError<Topic> found = source.entries()
                    .topic(
                            asked.name(),
                            asked.topicId(),
                            () -> findForCommit(
                                    coordinator,
                                    topics,
                                    asked.name(),
                                    asked.topicId(),
                                    partitions,
                                    memory.hasAny(group, asked.name(), partitions)));
            if (!(found instanceof ResultOrError.Success<Topic> topic)) {
                response.addPartitions(
                        asked.topicId(),
                        asked.name(),
                        asked.partitions(),
                        OffsetCommitRequestPartition::partitionIndex,
                        error(found));
                continue;
            }

            OffsetCommitRequestTopic valid = new OffsetCommitRequestTopic()
                    .setName(topic.value().name().value())
                    .setTopicId(TopicNameResolver.uuid(topic.value().id()));
            for (OffsetCommitRequestPartition partition : asked.partitions()) {
                int index = partition.partitionIndex();
                if (!topic.value().hasPartition(index)) {
                    response.addPartition(valid.topicId(), valid.name(), index, Errors.UNKNOWN_TOPIC_OR_PARTITION);
                } else if (!memory.hasCapacityFor(group, valid.name(), index, partition.committedMetadata())) {
                    response.addPartition(valid.topicId(), valid.name(), index, Errors.INVALID_COMMIT_OFFSET_SIZE);
                } else {
                    size.add(valid.name(), partition.committedMetadata());
                    valid.partitions().add(partition.duplicate());
                }
            }
            if (!valid.partitions().isEmpty()) {
                existing.add(valid);
            }
        }
        if (existing.isEmpty()) {
            return CompletableFuture.completedFuture(response.build());
        }
        OffsetCommitRequestData data = request.data().duplicate().setTopics(existing);
        return commitFilter
                .answer(coordinator.service(), source.context(), data)
                .thenCompose(answer -> answer.map(CompletableFuture::completedFuture)
                        .orElseGet(() -> store(coordinator, data, source)))
                .thenApply(committed -> response.merge(committed).build());
    }

    private CompletableFuture<OffsetCommitResponseData> store(
            RunningCoordinator coordinator, OffsetCommitRequestData data, ClientRequestContext source) {
        return coordinator
                .service()
                .commitOffsets(source.context(), data, BufferSupplier.NO_CACHING)
                .thenApply(committed -> {
                    boolean isStored = committed.topics().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .allMatch(partition -> partition.errorCode() == Errors.NONE.code());
                    if (isStored) {
                        commitFilter.stored(data);
                    }
                    return committed;
                });
    }

    /** Finds a topic, and makes sure that the coordinator knows it. An invalid name is just an unknown topic. */
    private static ResultOrError<Topic> find(
            RunningCoordinator coordinator, String name, Supplier<ResultOrError<Topic>> lookUp) {
        KafkaError unknown = name.isEmpty() ? KafkaError.UNKNOWN_TOPIC_ID : KafkaError.UNKNOWN_TOPIC_OR_PARTITION;
        return coordinator
                .topicUpdater()
                .find(lookUp)
                .map(ResultOrError::of)
                .orElseGet(() -> ResultOrError.failure(unknown, "The topic does not exist."));
    }

    static Errors error(ResultOrError<?> result) {
        return result instanceof ResultOrError.Failure<?> refused
                ? Errors.forCode(refused.details().error().code())
                : Errors.NONE;
    }

    /**
     * Finds the topic of a commit by its id, or by its name if the request has no id. An offset that is tied to a deleted
     * topic of that name would be lost. So the first commit by name skips the cache. For later ones, the consumer's
     * OffsetFetch has corrected it.
     *
     * @param hasOffsets whether the group has committed an offset for one of these partitions before
     */
    static ResultOrError<Topic> findForCommit(
            RunningCoordinator coordinator,
            TopicAdmin topics,
            String name,
            Uuid id,
            List<Integer> partitions,
            boolean hasOffsets) {
        return find(coordinator, name, () -> {
            if (!id.equals(Uuid.ZERO_UUID)) {
                return topics.find(TopicNameResolver.id(id));
            }
            return TopicName.parse(name)
                    .then(valid -> hasOffsets ? topics.find(valid, partitions) : topics.describe(valid));
        });
    }

    /** Finds a topic by name from the cache. Returns empty for an unknown topic. */
    private Optional<Topic> topic(String name, List<Integer> partitions) {
        return TopicName.parse(name)
                .then(valid -> topics.find(valid, partitions))
                .toOptional();
    }

    /**
     * Finds a topic whose offsets a client reads. A lookup by name skips the cache: another process may just have created
     * the topic again, and a consumer must not start at an offset of the old one. A topic without offsets needs no read,
     * and counts as unknown. Monitors ask each group about all topics.
     *
     * @param withOffsets the names of the requested topics for which the group has offsets
     */
    private ResultOrError<Topic> lookUpCurrent(
            OffsetFetchRequestTopics topic, Set<String> withOffsets, NamedTopics current) {
        if (!topic.topicId().equals(Uuid.ZERO_UUID)) {
            return topics.find(TopicNameResolver.id(topic.topicId()));
        }
        return withOffsets.contains(topic.name())
                ? current.existing(topic.name())
                : ResultOrError.failure(KafkaError.UNKNOWN_TOPIC_OR_PARTITION, "The group has no offsets.");
    }

    CompletableFuture<AbstractResponse> fetch(
            RunningCoordinator coordinator, OffsetFetchRequest request, ClientRequestContext source) {
        List<CompletableFuture<OffsetFetchResponseGroup>> answers = new ArrayList<>();
        List<OffsetFetchRequestGroup> requested = withoutRepeats(request.groups());
        // A response shares the metadata of the offsets, but copies it when it is written.
        source.responseSize()
                .add(requested.stream()
                        .filter(group -> group.topics() == null)
                        .mapToLong(group -> groups.state(coordinator, group.groupId())
                                        .offsetMemory()
                                        .sizeOf(group.groupId())
                                / 2)
                        .sum());
        for (OffsetFetchRequestGroup group : requested) {
            answers.add(fetchGroup(coordinator, request, group, source)
                    .exceptionally(failure -> OffsetFetchResponse.groupError(
                            group,
                            fetchError(
                                    coordinator,
                                    group.groupId(),
                                    Errors.forException(KafkaExceptionConverter.toKafka(failure, source.context()))),
                            request.version())));
        }
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(_ -> new OffsetFetchResponse.Builder(
                                answers.stream().map(CompletableFuture::join).toList())
                        .build(request.version()));
    }

    /**
     * Returns the error for a group whose offsets cannot be read. After the other errors of a coordinator, librdkafka never
     * asks again, and its consumer reads nothing. So only a group of another server gets them.
     */
    private Errors fetchError(RunningCoordinator coordinator, String groupId, Errors error) {
        boolean meansMoved = error == Errors.NOT_COORDINATOR || error == Errors.COORDINATOR_NOT_AVAILABLE;
        return meansMoved && groups.isOwn(coordinator, groupId) ? Errors.COORDINATOR_LOAD_IN_PROGRESS : error;
    }

    /** Removes entries that ask for the same offsets again. Otherwise a small request could ask for a huge response. */
    private static List<OffsetFetchRequestGroup> withoutRepeats(List<OffsetFetchRequestGroup> requested) {
        List<OffsetFetchRequestGroup> distinct = new ArrayList<>();
        Set<List<?>> seen = new HashSet<>();
        for (OffsetFetchRequestGroup group : requested) {
            if (group.topics() != null) {
                for (OffsetFetchRequestTopics topic : group.topics()) {
                    topic.partitionIndexes()
                            .removeIf(
                                    index -> !seen.add(List.of(group.groupId(), topic.name(), topic.topicId(), index)));
                }
                distinct.add(group);
            } else if (seen.add(List.of(group.groupId()))) {
                distinct.add(group);
            }
        }
        return distinct;
    }

    private CompletableFuture<OffsetFetchResponseGroup> fetchGroup(
            RunningCoordinator coordinator,
            OffsetFetchRequest request,
            OffsetFetchRequestGroup group,
            ClientRequestContext source) {
        if (!source.entries().allows(GROUP, group.groupId())) {
            return CompletableFuture.completedFuture(
                    OffsetFetchResponse.groupError(group, Errors.GROUP_AUTHORIZATION_FAILED, request.version()));
        }
        boolean hasIds = request.version() >= FIRST_VERSION_WITH_TOPIC_IDS;
        List<OffsetFetchResponseTopics> refused = new ArrayList<>();
        OffsetFetchRequestGroup known = group.duplicate();
        if (group.memberId() == null && group.memberEpoch() >= 0) {
            // Kafka's coordinator would look for the member null, and fail.
            known.setMemberId("");
        }
        if (group.topics() == null) {
            coordinator.topicUpdater().refreshIfOld();
        } else {
            known.setTopics(new ArrayList<>());
            OffsetMemory memory = groups.state(coordinator, group.groupId()).offsetMemory();
            Set<String> withOffsets = group.topics().stream()
                    .filter(topic -> memory.hasAny(group.groupId(), topic.name(), topic.partitionIndexes()))
                    .map(OffsetFetchRequestTopics::name)
                    .collect(Collectors.toSet());
            NamedTopics current = new NamedTopics(topics, withOffsets.size(), source.responseSize());
            for (OffsetFetchRequestTopics topic : group.topics()) {
                ResultOrError<Topic> found = source.entries()
                        .topic(
                                topic.name(),
                                topic.topicId(),
                                () -> find(
                                        coordinator, topic.name(), () -> lookUpCurrent(topic, withOffsets, current)));
                Errors error = error(found);
                // An unknown name is no error: the group just has no offsets for it.
                if (error == Errors.TOPIC_AUTHORIZATION_FAILED || (error != Errors.NONE && hasIds)) {
                    refused.add(refused(topic, error));
                    continue;
                }
                OffsetFetchRequestTopics named = topic.duplicate();
                found.map(existing ->
                        named.setName(existing.name().value()).setTopicId(TopicNameResolver.uuid(existing.id())));
                known.topics().add(named);
            }
        }
        try {
            coordinator.endNotifier().run(groups.state(groups.partition(group.groupId())));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
        return coordinator
                .service()
                .fetchOffsets(source.context(), known, request.requireStable())
                .thenApply(fetched -> {
                    if (fetched.errorCode() != Errors.NONE.code()) {
                        return fetched.setErrorCode(
                                fetchError(coordinator, group.groupId(), Errors.forCode(fetched.errorCode()))
                                        .code());
                    }
                    List<OffsetFetchResponseTopics> all = new ArrayList<>(fetched.topics());
                    all.removeIf(topic -> !source.entries().allowsQuietly(TOPIC, topic.name()));
                    if (hasIds) {
                        all.removeIf(topic -> !setId(topic));
                    } else {
                        all.forEach(topic -> topic.setTopicId(Uuid.ZERO_UUID));
                    }
                    all.addAll(refused);
                    return fetched.setTopics(all);
                });
    }

    private static OffsetFetchResponseTopics refused(OffsetFetchRequestTopics topic, Errors error) {
        return new OffsetFetchResponseTopics()
                .setName(topic.name())
                .setTopicId(topic.topicId())
                .setPartitions(topic.partitionIndexes().stream()
                        .map(partition -> new OffsetFetchResponsePartitions()
                                .setPartitionIndex(partition)
                                .setCommittedOffset(OffsetFetchResponse.INVALID_OFFSET)
                                .setErrorCode(error.code()))
                        .toList());
    }

    /** Sets the topic id in the response, if it is missing. Returns false if the topic does not exist. */
    private boolean setId(OffsetFetchResponseTopics topic) {
        if (topic.topicId().equals(Uuid.ZERO_UUID)) {
            topic(topic.name(), List.of()).ifPresent(found -> topic.setTopicId(TopicNameResolver.uuid(found.id())));
        }
        return !topic.topicId().equals(Uuid.ZERO_UUID);
    }

    CompletableFuture<AbstractResponse> delete(
            RunningCoordinator coordinator, OffsetDeleteRequest request, ClientRequestContext source) {
        OffsetDeleteResponse.Builder response = new OffsetDeleteResponse.Builder();
        OffsetDeleteRequestTopicCollection existing = new OffsetDeleteRequestTopicCollection();
        for (OffsetDeleteRequestTopic asked : request.data().topics()) {
            List<Integer> partitions = asked.partitions().stream()
                    .map(OffsetDeleteRequestPartition::partitionIndex)
                    .toList();
            if (!source.entries().allows(TOPIC, asked.name())) {
                response.addPartitions(
                        asked.name(),
                        asked.partitions(),
                        OffsetDeleteRequestPartition::partitionIndex,
                        Errors.TOPIC_AUTHORIZATION_FAILED);
                continue;
            }
            Optional<Topic> topic = topic(asked.name(), partitions);
            OffsetDeleteRequestTopic valid = new OffsetDeleteRequestTopic().setName(asked.name());
            for (OffsetDeleteRequestPartition partition : asked.partitions()) {
                if (topic.filter(found -> found.hasPartition(partition.partitionIndex()))
                        .isPresent()) {
                    valid.partitions().add(partition.duplicate());
                } else {
                    response.addPartition(asked.name(), partition.partitionIndex(), Errors.UNKNOWN_TOPIC_OR_PARTITION);
                }
            }
            if (!valid.partitions().isEmpty()) {
                existing.add(valid);
            }
        }
        return coordinator
                .service()
                .deleteOffsets(
                        source.context(),
                        new OffsetDeleteRequestData()
                                .setGroupId(request.data().groupId())
                                .setTopics(existing),
                        BufferSupplier.NO_CACHING)
                .thenApply(deleted -> response.merge(deleted).build());
    }
}
