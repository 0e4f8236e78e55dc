package io.tidemark.server.kafka;

import io.tidemark.api.invocation.Change;
import io.tidemark.server.kafka.admin.QuotasApi;
import io.tidemark.server.quota.ClientQuotas;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AlterClientQuotasRequest;
import org.apache.kafka.common.requests.AlterClientQuotasResponse;
import org.apache.kafka.common.requests.AlterConfigsRequest;
import org.apache.kafka.common.requests.AlterConfigsResponse;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsResponse;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsResponse;
import org.apache.kafka.common.requests.AlterUserScramCredentialsRequest;
import org.apache.kafka.common.requests.AlterUserScramCredentialsResponse;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.CreateAclsResponse;
import org.apache.kafka.common.requests.CreatePartitionsRequest;
import org.apache.kafka.common.requests.CreatePartitionsResponse;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.CreateTopicsResponse;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsResponse;
import org.apache.kafka.common.requests.DeleteGroupsRequest;
import org.apache.kafka.common.requests.DeleteGroupsResponse;
import org.apache.kafka.common.requests.DeleteRecordsRequest;
import org.apache.kafka.common.requests.DeleteRecordsResponse;
import org.apache.kafka.common.requests.DeleteShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DeleteShareGroupOffsetsResponse;
import org.apache.kafka.common.requests.DeleteTopicsRequest;
import org.apache.kafka.common.requests.DeleteTopicsResponse;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsResponse;
import org.apache.kafka.common.requests.LeaveGroupRequest;
import org.apache.kafka.common.requests.LeaveGroupResponse;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetCommitResponse;
import org.apache.kafka.common.requests.OffsetDeleteRequest;
import org.apache.kafka.common.requests.OffsetDeleteResponse;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;
import org.jspecify.annotations.Nullable;

/** Reads from a Kafka request and its response what was changed. */
final class RequestChanges {
    /** After these errors, the change may be stored. */
    private static final Set<Errors> UNKNOWN_OUTCOME = Set.of(
            Errors.UNKNOWN_SERVER_ERROR,
            Errors.KAFKA_STORAGE_ERROR,
            Errors.REQUEST_TIMED_OUT,
            Errors.COORDINATOR_NOT_AVAILABLE);

    /** The default reason of Kafka's admin client. Nothing else tells its request from that of a member that leaves. */
    private static final String REMOVED_BY_ADMIN = "member was removed by an admin";

    private static final Map<ApiKeys, Reader<AbstractRequest, AbstractResponse>> READERS = Map.ofEntries(
            reader(ApiKeys.CREATE_TOPICS, RequestChanges::createTopics),
            reader(ApiKeys.DELETE_TOPICS, RequestChanges::deleteTopics),
            reader(ApiKeys.CREATE_PARTITIONS, RequestChanges::createPartitions),
            reader(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, RequestChanges::alterPartitionReassignments),
            reader(ApiKeys.ALTER_CONFIGS, RequestChanges::alterConfigs),
            reader(ApiKeys.INCREMENTAL_ALTER_CONFIGS, RequestChanges::incrementalAlterConfigs),
            reader(ApiKeys.DELETE_RECORDS, RequestChanges::deleteRecords),
            reader(ApiKeys.CREATE_ACLS, RequestChanges::createAcls),
            reader(ApiKeys.DELETE_ACLS, RequestChanges::deleteAcls),
            reader(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, RequestChanges::alterUserScramCredentials),
            reader(ApiKeys.ALTER_CLIENT_QUOTAS, RequestChanges::alterClientQuotas),
            reader(ApiKeys.DELETE_GROUPS, RequestChanges::deleteGroups),
            reader(ApiKeys.OFFSET_DELETE, RequestChanges::offsetDelete),
            reader(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, RequestChanges::alterShareGroupOffsets),
            reader(ApiKeys.DELETE_SHARE_GROUP_OFFSETS, RequestChanges::deleteShareGroupOffsets),
            reader(ApiKeys.OFFSET_COMMIT, RequestChanges::offsetCommit),
            reader(ApiKeys.LEAVE_GROUP, RequestChanges::leaveGroup),
            reader(ApiKeys.WRITE_TXN_MARKERS, RequestChanges::writeTxnMarkers));

    private interface Reader<Q, A> {
        Stream<Change> read(Q request, A response);
    }

    private RequestChanges() {}

    @SuppressWarnings("unchecked") // the API key decides the classes of request and response
    private static <Q, A> Map.Entry<ApiKeys, Reader<AbstractRequest, AbstractResponse>> reader(
            ApiKeys api, Reader<Q, A> reader) {
        return Map.entry(api, (Reader<AbstractRequest, AbstractResponse>) reader);
    }

    /** Returns the types of requests that can change something. */
    static Set<ApiKeys> apis() {
        return READERS.keySet();
    }

    /** Returns a stream, because the lines of a large request together can be far larger than it. */
    static Stream<Change> of(AbstractRequest request, AbstractResponse response) {
        return Objects.requireNonNull(READERS.get(request.apiKey())).read(request, response);
    }

    private static Stream<Change> createTopics(CreateTopicsRequest request, CreateTopicsResponse response) {
        if (request.data().validateOnly()) {
            return Stream.empty();
        }
        return response.data().topics().stream()
                .flatMap(result -> unlessRefused(result.errorCode(), () -> {
                    var topic = request.data().topics().find(result.name());
                    return Change.of("topic", topic.name())
                            .withOptional(
                                    "partitions",
                                    Optional.of(topic.numPartitions()).filter(count -> count > 0))
                            .withPairs("configs", topic.configs(), config -> config.name(), config -> config.value());
                }));
    }

    private static Stream<Change> deleteTopics(DeleteTopicsRequest request, DeleteTopicsResponse response) {
        return response.data().responses().stream()
                .flatMap(result -> unlessRefused(result.errorCode(), () -> topic(result.name(), result.topicId())));
    }

    private static Stream<Change> createPartitions(CreatePartitionsRequest request, CreatePartitionsResponse response) {
        if (request.data().validateOnly()) {
            return Stream.empty();
        }
        return response.data().results().stream()
                .flatMap(result -> unlessRefused(
                        result.errorCode(),
                        () -> Change.of("topic", result.name())
                                .with(
                                        "partitions",
                                        request.data()
                                                .topics()
                                                .find(result.name())
                                                .count())));
    }

    private static Stream<Change> alterPartitionReassignments(
            AlterPartitionReassignmentsRequest request, AlterPartitionReassignmentsResponse response) {
        return response.data().responses().stream()
                .flatMap(topic -> ofPartitions(
                        topic.partitions(), each -> each.errorCode(), _ -> Change.of("topic", topic.name())));
    }

    private static Stream<Change> alterConfigs(AlterConfigsRequest request, AlterConfigsResponse response) {
        if (request.data().validateOnly()) {
            return Stream.empty();
        }
        return response.data().responses().stream()
                .filter(result -> hasStoredConfigs(result.resourceType()))
                .flatMap(result -> unlessRefused(
                        result.errorCode(),
                        () -> Change.of(fieldOf(result.resourceType()), result.resourceName())
                                .withPairs(
                                        "configs",
                                        request.data()
                                                .resources()
                                                .find(result.resourceType(), result.resourceName())
                                                .configs(),
                                        config -> config.name(),
                                        config -> config.value())));
    }

    private static Stream<Change> incrementalAlterConfigs(
            IncrementalAlterConfigsRequest request, IncrementalAlterConfigsResponse response) {
        if (request.data().validateOnly()) {
            return Stream.empty();
        }
        return response.data().responses().stream()
                .filter(result -> hasStoredConfigs(result.resourceType()))
                .flatMap(result -> unlessRefused(
                        result.errorCode(),
                        () -> Change.of(fieldOf(result.resourceType()), result.resourceName())
                                .withPairs(
                                        "configs",
                                        request.data()
                                                .resources()
                                                .find(result.resourceType(), result.resourceName())
                                                .configs(),
                                        AlterableConfig::name,
                                        RequestChanges::newValue)));
    }

    private static boolean hasStoredConfigs(byte resourceType) {
        return resourceType == ConfigResource.Type.TOPIC.id() || resourceType == ConfigResource.Type.GROUP.id();
    }

    private static String fieldOf(byte resourceType) {
        return resourceType == ConfigResource.Type.TOPIC.id() ? "topic" : "group";
    }

    private static String newValue(AlterableConfig config) {
        OpType operation = OpType.forId(config.configOperation());
        if (operation == OpType.DELETE) {
            return operation.name();
        }
        return (operation == OpType.SET ? "" : operation + " ") + config.value();
    }

    private static Stream<Change> deleteRecords(DeleteRecordsRequest request, DeleteRecordsResponse response) {
        return response.data().topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .flatMap(result -> unlessRefused(
                                result.errorCode(),
                                () -> Change.of("topic", topic.name())
                                        .with("partition", result.partitionIndex())
                                        .withOptional(
                                                "before_offset",
                                                Optional.of(result.lowWatermark())
                                                        .filter(offset -> offset >= 0)))));
    }

    private static Stream<Change> createAcls(CreateAclsRequest request, CreateAclsResponse response) {
        return IntStream.range(0, response.results().size())
                .boxed()
                .flatMap(i -> unlessRefused(
                        response.results().get(i).errorCode(),
                        () -> Change.of(CreateAclsRequest.aclBinding(
                                request.aclCreations().get(i)))));
    }

    private static Stream<Change> deleteAcls(DeleteAclsRequest request, DeleteAclsResponse response) {
        if (response.errorCounts().keySet().stream().anyMatch(UNKNOWN_OUTCOME::contains)) {
            return request.filters().stream()
                    .map(filter -> Change.of("filter", filter).withUnknownOutcome());
        }
        return response.filterResults().stream()
                .flatMap(result -> result.matchingAcls().stream())
                .map(DeleteAclsResponse::aclBinding)
                .distinct()
                .map(Change::of);
    }

    private static Stream<Change> alterUserScramCredentials(
            AlterUserScramCredentialsRequest request, AlterUserScramCredentialsResponse response) {
        Set<String> removed =
                request.data().deletions().stream().map(each -> each.name()).collect(Collectors.toSet());
        return response.data().results().stream()
                .flatMap(result -> unlessRefused(
                        result.errorCode(),
                        () -> Change.of("name", result.user())
                                .with("credential", removed.contains(result.user()) ? "removed" : "set")));
    }

    /** As in Kafka, an entity that is named twice is changed and gets an error. So the request says what is stored. */
    private static Stream<Change> alterClientQuotas(
            AlterClientQuotasRequest request, AlterClientQuotasResponse response) {
        boolean isUnknown = response.errorCounts().containsKey(Errors.UNKNOWN_SERVER_ERROR);
        return QuotasApi.alterations(request, new HashMap<>()).stream()
                .map(ClientQuotas::describe)
                .map(change -> isUnknown ? change.withUnknownOutcome() : change);
    }

    private static Stream<Change> deleteGroups(DeleteGroupsRequest request, DeleteGroupsResponse response) {
        return response.data().results().stream()
                .flatMap(result -> unlessRefused(result.errorCode(), () -> Change.of("group", result.groupId())));
    }

    private static Stream<Change> offsetDelete(OffsetDeleteRequest request, OffsetDeleteResponse response) {
        Change group = Change.of("group", request.data().groupId());
        if (response.data().errorCode() != Errors.NONE.code()) {
            return unlessRefused(response.data().errorCode(), () -> group);
        }
        return response.data().topics().stream()
                .flatMap(topic -> ofPartitions(
                        topic.partitions(),
                        each -> each.errorCode(),
                        partitions -> group.with("topic", topic.name())
                                .withPairs("offsets", partitions, each -> each.partitionIndex(), _ -> "DELETE")));
    }

    private static Stream<Change> alterShareGroupOffsets(
            AlterShareGroupOffsetsRequest request, AlterShareGroupOffsetsResponse response) {
        Change group = Change.of("group", request.data().groupId());
        if (response.data().errorCode() != Errors.NONE.code()) {
            return unlessRefused(response.data().errorCode(), () -> group);
        }
        Map<List<?>, Long> offsets = new HashMap<>();
        request.data()
                .topics()
                .forEach(topic -> topic.partitions()
                        .forEach(each ->
                                offsets.put(List.of(topic.topicName(), each.partitionIndex()), each.startOffset())));
        return response.data().responses().stream()
                .flatMap(topic -> ofPartitions(
                        topic.partitions(),
                        each -> each.errorCode(),
                        partitions -> group.with("topic", topic.topicName())
                                .withPairs(
                                        "offsets",
                                        partitions,
                                        each -> each.partitionIndex(),
                                        each -> offsets.getOrDefault(
                                                List.of(topic.topicName(), each.partitionIndex()), -1L))));
    }

    private static Stream<Change> deleteShareGroupOffsets(
            DeleteShareGroupOffsetsRequest request, DeleteShareGroupOffsetsResponse response) {
        Change group = Change.of("group", request.data().groupId());
        if (response.data().errorCode() != Errors.NONE.code()) {
            return unlessRefused(response.data().errorCode(), () -> group);
        }
        return response.data().responses().stream()
                .flatMap(topic -> unlessRefused(topic.errorCode(), () -> group.with("topic", topic.topicName())));
    }

    /** Leaves out the commits of members, which are their daily work. */
    private static Stream<Change> offsetCommit(OffsetCommitRequest request, OffsetCommitResponse response) {
        if (request.data().generationIdOrMemberEpoch() >= 0) {
            return Stream.empty();
        }
        boolean hasIds = OffsetCommitResponse.useTopicIds(request.version());
        Map<List<?>, Long> offsets = new HashMap<>();
        request.data()
                .topics()
                .forEach(topic -> topic.partitions()
                        .forEach(each -> offsets.put(
                                List.of(hasIds ? topic.topicId() : topic.name(), each.partitionIndex()),
                                each.committedOffset())));
        Change group = Change.of("group", request.data().groupId());
        return response.data().topics().stream()
                .flatMap(topic -> ofPartitions(
                        topic.partitions(),
                        each -> each.errorCode(),
                        partitions -> group.with(topic(topic.name(), topic.topicId()))
                                .withPairs(
                                        "offsets",
                                        partitions,
                                        each -> each.partitionIndex(),
                                        each -> offsets.getOrDefault(
                                                List.of(hasIds ? topic.topicId() : topic.name(), each.partitionIndex()),
                                                -1L))));
    }

    /** Leaves out members that leave by themselves. */
    private static Stream<Change> leaveGroup(LeaveGroupRequest request, LeaveGroupResponse response) {
        if (request.members().stream()
                .noneMatch(member -> member.memberId().isEmpty() || REMOVED_BY_ADMIN.equals(member.reason()))) {
            return Stream.empty();
        }
        return response.memberResponses().stream()
                .flatMap(member -> unlessRefused(
                        member.errorCode(),
                        () -> Change.of("group", request.data().groupId())
                                .with(
                                        "member",
                                        Objects.requireNonNullElse(member.groupInstanceId(), member.memberId()))));
    }

    private static Stream<Change> writeTxnMarkers(WriteTxnMarkersRequest request, WriteTxnMarkersResponse response) {
        return response.data().markers().stream()
                .flatMap(marker -> marker.topics().stream()
                        .flatMap(topic -> ofPartitions(
                                topic.partitions(),
                                each -> each.errorCode(),
                                _ -> Change.of("topic", topic.name()).with("aborted_producer", marker.producerId()))));
    }

    private static Change topic(@Nullable String name, Uuid id) {
        return name == null || name.isEmpty() ? Change.of("topic_id", id) : Change.of("topic", name);
    }

    /** Returns one change for all partitions of a topic that have the same outcome. */
    private static <P> Stream<Change> ofPartitions(
            Collection<P> partitions, Function<P, Short> errorCode, Function<List<P>, Change> change) {
        return partitions.stream().collect(Collectors.groupingBy(errorCode)).entrySet().stream()
                .flatMap(same -> unlessRefused(same.getKey(), () -> change.apply(same.getValue())));
    }

    private static Stream<Change> unlessRefused(short errorCode, Supplier<Change> change) {
        Errors error = Errors.forCode(errorCode);
        if (error == Errors.NONE) {
            return Stream.of(change.get());
        }
        return UNKNOWN_OUTCOME.contains(error) ? Stream.of(change.get().withUnknownOutcome()) : Stream.empty();
    }
}
