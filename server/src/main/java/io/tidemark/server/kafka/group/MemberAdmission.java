package io.tidemark.server.kafka.group;

import io.tidemark.server.kafka.group.EmbeddedGroupCoordinator.RunningCoordinator;
import io.tidemark.server.kafka.group.GroupMember.Protocol;
import io.tidemark.server.kafka.group.MemberMemory.ClassicMember;
import io.tidemark.server.kafka.group.MemberMemory.PromisedId;
import io.tidemark.server.kafka.group.MemberMemory.TaskOffsets;
import io.tidemark.server.kafka.network.ClientPattern;
import io.tidemark.server.runtime.ServerEnvironment;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.errors.GroupMaxSizeReachedException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskOffset;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.SchemaException;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.GroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTopologyKey;
import org.apache.kafka.coordinator.group.streams.StreamsCoordinatorRecordHelpers;
import org.apache.kafka.coordinator.group.streams.StreamsGroupHeartbeatResult;
import org.jspecify.annotations.Nullable;

/** Takes the {@linkplain MemberMemory memory} for a request of a member, before Kafka's coordinator gets it. Thread-safe. */
final class MemberAdmission {
    private final EmbeddedGroupCoordinator groups;
    private final ServerEnvironment environment;
    private final PatternThread patterns;

    /** Ends the timer of each member id that is handed out and not yet used. */
    private final Map<String, CompletableFuture<Boolean>> promised = new ConcurrentHashMap<>();

    MemberAdmission(EmbeddedGroupCoordinator groups, Executor workers, ServerEnvironment environment) {
        this.groups = groups;
        this.environment = environment;
        this.patterns = new PatternThread(environment.threads("kafka-patterns"), workers);
    }

    <T> CompletableFuture<T> heartbeat(
            RunningCoordinator coordinator,
            ConsumerGroupHeartbeatRequestData request,
            String clientId,
            Supplier<CompletableFuture<T>> call) {
        String pattern = Objects.requireNonNullElse(request.subscribedTopicRegex(), "");
        if (!pattern.isEmpty()) {
            var _ = ClientPattern.of(pattern);
        }
        GroupMember member = new GroupMember(request.groupId(), request.memberId(), Protocol.CONSUMER);
        Optional<GroupPart> wanted = Optional.empty();
        if (request.memberEpoch() == 0
                || request.subscribedTopicNames() != null
                || !pattern.isEmpty()
                || request.rackId() != null) {
            wanted = Optional.of(GroupPart.of(
                    member.metadataKey(),
                    new ConsumerGroupMemberMetadataValue()
                            .setClientId(clientId)
                            .setInstanceId(request.instanceId())
                            .setRackId(request.rackId())
                            .setSubscribedTopicNames(
                                    Objects.requireNonNullElse(request.subscribedTopicNames(), List.of()))
                            .setSubscribedTopicRegex(pattern)));
        }
        return heartbeat(coordinator, member, request.memberEpoch(), wanted, call);
    }

    CompletableFuture<StreamsGroupHeartbeatResult> heartbeat(
            RunningCoordinator coordinator,
            StreamsGroupHeartbeatRequestData request,
            Supplier<CompletableFuture<StreamsGroupHeartbeatResult>> call) {
        GroupMember member = new GroupMember(request.groupId(), request.memberId(), Protocol.STREAMS);
        if (request.memberEpoch() < 0) {
            // The member leaves, and the coordinator ignores its offsets.
            return admitStreamsMember(coordinator, member, request, call);
        }
        var withOffsets = countingTaskOffsets(coordinator, member, false, request.taskOffsets(), call);
        var withEndOffsets = countingTaskOffsets(coordinator, member, true, request.taskEndOffsets(), withOffsets);
        return admitStreamsMember(coordinator, member, request, withEndOffsets);
    }

    /**
     * Returns a call that first takes the memory for a list of offsets. The coordinator keeps the last list of a member.
     *
     * @param offsets null if they have not changed
     */
    private Supplier<CompletableFuture<StreamsGroupHeartbeatResult>> countingTaskOffsets(
            RunningCoordinator coordinator,
            GroupMember member,
            boolean areEndOffsets,
            @Nullable List<TaskOffset> offsets,
            Supplier<CompletableFuture<StreamsGroupHeartbeatResult>> call) {
        if (offsets == null) {
            return call;
        }
        MemberMemory memory = groups.state(coordinator, member.groupId()).memberMemory();
        TaskOffsets key = new TaskOffsets(member.memberId(), areEndOffsets);
        GroupPart part = GroupPart.ofTaskOffsets(offsets);
        Supplier<CompletableFuture<StreamsGroupHeartbeatResult>> counted =
                () -> call.get().thenApply(result -> {
                    if (result.data().errorCode() == Errors.NONE.code()) {
                        memory.reported(member, key, part);
                    }
                    return result;
                });
        return () -> admit(coordinator, member.groupId(), key, part, counted);
    }

    private <T> CompletableFuture<T> admitStreamsMember(
            RunningCoordinator coordinator,
            GroupMember member,
            StreamsGroupHeartbeatRequestData request,
            Supplier<CompletableFuture<T>> call) {
        Optional<GroupPart> wanted = Optional.empty();
        if (request.memberEpoch() == 0 || request.clientTags() != null || request.processId() != null) {
            wanted = Optional.of(GroupPart.of(
                    member.metadataKey(),
                    request.duplicate().setTopology(null).setTaskOffsets(null).setTaskEndOffsets(null)));
        }
        ApiMessage key = new StreamsGroupTopologyKey().setGroupId(request.groupId());
        // All members send the same topology. The coordinator keeps the first one.
        if (request.topology() == null
                || groups.state(coordinator, request.groupId()).memberMemory().has(request.groupId(), key)) {
            return heartbeat(coordinator, member, request.memberEpoch(), wanted, call);
        }
        GroupPart topology = GroupPart.of(
                key, StreamsCoordinatorRecordHelpers.convertToStreamsGroupTopologyRecord(request.topology()));
        long memberBytes = wanted.map(GroupPart::bytes).orElse(0L);
        return heartbeat(
                coordinator,
                member,
                request.memberEpoch(),
                Optional.of(topology.withBytes(topology.bytes() + memberBytes)),
                call);
    }

    <T> CompletableFuture<T> heartbeat(
            RunningCoordinator coordinator,
            ShareGroupHeartbeatRequestData request,
            String clientId,
            Supplier<CompletableFuture<T>> call) {
        GroupMember member = new GroupMember(request.groupId(), request.memberId(), Protocol.SHARE);
        Optional<GroupPart> wanted = Optional.empty();
        if (request.subscribedTopicNames() != null || request.rackId() != null) {
            wanted = Optional.of(GroupPart.of(
                    member.metadataKey(),
                    new ShareGroupMemberMetadataValue()
                            .setClientId(clientId)
                            .setRackId(request.rackId())
                            .setSubscribedTopicNames(
                                    Objects.requireNonNullElse(request.subscribedTopicNames(), List.of()))));
        }
        return heartbeat(coordinator, member, request.memberEpoch(), wanted, call);
    }

    /** Any heartbeat can assign partitions, because a topic may have appeared since the member has subscribed. */
    private <T> CompletableFuture<T> heartbeat(
            RunningCoordinator coordinator,
            GroupMember member,
            int epoch,
            Optional<GroupPart> wanted,
            Supplier<CompletableFuture<T>> call) {
        MemberMemory memory = groups.state(coordinator, member.groupId()).memberMemory();
        // A negative epoch leaves the group. The coordinator refuses an unknown member that does not join.
        boolean mayGrow = epoch == 0
                || (epoch > 0
                        && (wanted.isPresent()
                                ? memory.has(member.groupId(), member.metadataKey())
                                : memory.needsCount(
                                        member, coordinator.topicUpdater().partitionCounts())));
        return mayGrow
                ? admit(coordinator, member.groupId(), member.metadataKey(), wanted.orElse(GroupPart.ofBytes(0)), call)
                : call.get();
    }

    CompletableFuture<JoinGroupResponseData> join(
            RunningCoordinator coordinator,
            JoinGroupRequestData request,
            String clientId,
            Supplier<CompletableFuture<JoinGroupResponseData>> call) {
        String groupId = request.groupId();
        MemberMemory memory = groups.state(coordinator, groupId).memberMemory();
        int textChars = groupId.length()
                + 2 * clientId.length()
                + Objects.toString(request.groupInstanceId(), "").length()
                + request.protocols().stream()
                        .mapToInt(protocol -> protocol.name().length())
                        .sum();
        List<byte[]> metadata = request.protocols().stream()
                .map(JoinGroupRequestProtocol::metadata)
                .toList();
        GroupPart part = GroupPart.ofClassicMember(textChars, metadata);
        Supplier<CompletableFuture<JoinGroupResponseData>> counted =
                () -> call.get().thenApply(response -> {
                    if (response.errorCode() == Errors.MEMBER_ID_REQUIRED.code()) {
                        promise(memory, request, response.memberId(), GroupPart.ofClassicMember(textChars, List.of()));
                    } else if (response.errorCode() == Errors.NONE.code()) {
                        Optional.ofNullable(promised.get(response.memberId())).ifPresent(timer -> timer.complete(true));
                        if (!memory.hasNewProtocol(groupId)) {
                            memory.joined(
                                    groupId, new ClassicMember(response.memberId()), response.generationId(), part);
                        }
                    }
                    return response;
                });
        if (!memory.hasNewProtocol(groupId) || metadata.isEmpty()) {
            return admit(coordinator, groupId, new ClassicMember(request.memberId()), part, counted);
        }
        // In a group of the new protocol, the coordinator also assigns the partitions of a classic member.
        ApiMessage key = new GroupMember(groupId, request.memberId(), Protocol.CONSUMER).metadataKey();
        return admit(
                coordinator,
                groupId,
                key,
                part,
                () -> admit(
                        coordinator,
                        groupId,
                        key,
                        GroupPart.ofBytes(0).withTopics(topicsOf(metadata.get(0))),
                        counted));
    }

    private void promise(MemberMemory memory, JoinGroupRequestData request, String memberId, GroupPart part) {
        String groupId = request.groupId();
        memory.put(groupId, new PromisedId(memberId), part);
        CompletableFuture<Boolean> used = new CompletableFuture<>();
        promised.put(memberId, used);
        CompletableFuture<?> _ = environment
                .completeOnTimeout(used, false, Duration.ofMillis(request.sessionTimeoutMs()))
                .thenRun(() -> {
                    promised.remove(memberId);
                    memory.remove(groupId, new PromisedId(memberId));
                });
    }

    private static List<String> topicsOf(byte[] subscription) {
        try {
            return ConsumerProtocol.deserializeSubscription(ByteBuffer.wrap(subscription))
                    .topics();
        } catch (SchemaException refusedByTheCoordinator) {
            return List.of();
        }
    }

    <T> CompletableFuture<T> sync(
            RunningCoordinator coordinator, SyncGroupRequestData request, Supplier<CompletableFuture<T>> call) {
        String groupId = request.groupId();
        long bytes = request.assignments().stream()
                .mapToLong(member -> member.assignment().length)
                .sum();
        return groups.state(coordinator, groupId).memberMemory().has(groupId, new ClassicMember(request.memberId()))
                ? admit(coordinator, groupId, new GroupMetadataKey().setGroup(groupId), GroupPart.ofBytes(bytes), call)
                : call.get();
    }

    private <T> CompletableFuture<T> admit(
            RunningCoordinator coordinator,
            String groupId,
            Object replaced,
            GroupPart wanted,
            Supplier<CompletableFuture<T>> call) {
        return patterns.call(
                        () -> takeMemory(coordinator, groupId, replaced, wanted),
                        () -> groups.state(coordinator, groupId)
                                .memberMemory()
                                .unmatchedPatterns(
                                        groupId,
                                        wanted,
                                        coordinator.topicUpdater().partitionCounts()))
                .thenCompose(admission -> callAndClose(admission, call));
    }

    private MemberMemory.Admission takeMemory(
            RunningCoordinator coordinator, String groupId, Object replaced, GroupPart wanted) {
        CoordinatorPartitionState partition = groups.state(coordinator, groupId);
        // A request counts during a load too, because the load can end before the coordinator sees it.
        boolean isLoaded = partition.isLoaded();
        try {
            return partition
                    .memberMemory()
                    .admit(groupId, replaced, wanted, coordinator.topicUpdater().partitionCounts());
        } catch (GroupMaxSizeReachedException e) {
            // The member may have its memory in records that are not loaded yet, or on another server.
            throw isLoaded ? e : Errors.NOT_COORDINATOR.exception();
        }
    }

    private static <T> CompletableFuture<T> callAndClose(
            MemberMemory.Admission admission, Supplier<CompletableFuture<T>> call) {
        try {
            return call.get().whenComplete((_, _) -> admission.close());
        } catch (RuntimeException | Error e) {
            admission.close();
            throw e;
        }
    }
}
