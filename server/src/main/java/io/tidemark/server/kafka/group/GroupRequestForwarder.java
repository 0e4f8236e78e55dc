package io.tidemark.server.kafka.group;

import io.tidemark.Consumers;
import io.tidemark.Log;
import io.tidemark.admin.TopicAdmin;
import io.tidemark.queue.QueueAdmin;
import io.tidemark.server.kafka.group.EmbeddedGroupCoordinator.RunningCoordinator;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.network.KafkaReply;
import io.tidemark.server.kafka.network.RequestHandlerRegistry;
import io.tidemark.server.kafka.network.RetriedErrors;
import io.tidemark.server.runtime.ServerEnvironment;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatResponse;
import org.apache.kafka.common.requests.HeartbeatRequest;
import org.apache.kafka.common.requests.HeartbeatResponse;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.JoinGroupResponse;
import org.apache.kafka.common.requests.LeaveGroupRequest;
import org.apache.kafka.common.requests.LeaveGroupResponse;
import org.apache.kafka.common.requests.SyncGroupRequest;
import org.apache.kafka.common.requests.SyncGroupResponse;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/** Passes the requests that concern consumer groups to Kafka's group coordinator. */
public final class GroupRequestForwarder {
    private final EmbeddedGroupCoordinator groups;
    private final RequestHandlerRegistry served;
    private final Executor workers;
    private final MemberAdmission admission;
    private final UnchangedOffsetCommitFilter commitFilter;

    public GroupRequestForwarder(
            EmbeddedGroupCoordinator groups,
            RequestHandlerRegistry served,
            Executor workers,
            ServerEnvironment environment) {
        this.groups = groups;
        this.served = served;
        this.workers = workers;
        this.commitFilter = new UnchangedOffsetCommitFilter(environment.clock());
        this.admission = new MemberAdmission(groups, workers, environment);
    }

    /** Starts one request to the group coordinator. It may block, because it runs on a worker thread. */
    @FunctionalInterface
    private interface GroupHandler<R extends AbstractRequest> {
        CompletableFuture<? extends AbstractResponse> start(
                RunningCoordinator coordinator, R request, ClientRequestContext source);
    }

    private <R extends AbstractRequest> void add(ApiKeys api, GroupHandler<R> call) {
        served.add(
                api,
                (R request, ClientRequestContext source) -> CompletableFuture.supplyAsync(groups::coordinator, workers)
                        .thenComposeAsync(
                                coordinator -> {
                                    coordinator.topicUpdater().use();
                                    return call.start(coordinator, request, source);
                                },
                                workers)
                        .thenApply(this::reply));
    }

    private KafkaReply reply(AbstractResponse response) {
        if (groups.isHeartbeatOverdue()) {
            Errors error = response.apiKey() == ApiKeys.OFFSET_FETCH
                    ? Errors.NOT_COORDINATOR
                    : RetriedErrors.of(response.apiKey());
            throw error.exception("Another server may coordinate this group now.");
        }
        CoordinatorErrorTexts.shorten(response.data());
        return KafkaReply.of(response);
    }

    /** Registers the handlers of all requests that concern groups, except for FindCoordinator. */
    public void addAll(Log log, Consumers consumers) {
        addMembership(log.topics());
        addAdministration(log, consumers);
        GroupOffsetRequestHandlers offsets = new GroupOffsetRequestHandlers(log.topics(), groups, commitFilter);
        add(ApiKeys.OFFSET_COMMIT, offsets::commit);
        add(ApiKeys.OFFSET_FETCH, offsets::fetch);
        add(ApiKeys.OFFSET_DELETE, offsets::delete);
        add(ApiKeys.TXN_OFFSET_COMMIT, new TxnOffsetCommitApi(log.internalTopicWriter(), log.topics(), groups)::commit);
        served.limit(ApiKeys.TXN_OFFSET_COMMIT, TxnOffsetCommitApi.MAX_VERSION);
    }

    private void addMembership(TopicAdmin topics) {
        add(
                ApiKeys.JOIN_GROUP,
                (RunningCoordinator coordinator, JoinGroupRequest request, ClientRequestContext source) -> admission
                        .join(
                                coordinator,
                                request.data(),
                                source.context().clientId(),
                                () -> coordinator
                                        .service()
                                        .joinGroup(
                                                source.context(),
                                                withDistinctProtocols(request.data()),
                                                BufferSupplier.NO_CACHING))
                        .thenApply(data -> new JoinGroupResponse(data, request.version())));
        add(ApiKeys.SYNC_GROUP, this::sync);
        add(
                ApiKeys.HEARTBEAT,
                (RunningCoordinator coordinator, HeartbeatRequest request, ClientRequestContext source) -> coordinator
                        .service()
                        .heartbeat(source.context(), request.data())
                        .thenApply(HeartbeatResponse::new));
        add(
                ApiKeys.LEAVE_GROUP,
                (RunningCoordinator coordinator, LeaveGroupRequest request, ClientRequestContext source) -> coordinator
                        .service()
                        .leaveGroup(source.context(), request.normalizedData())
                        .thenApply(data -> new LeaveGroupResponse(data, request.version())));
        add(ApiKeys.CONSUMER_GROUP_HEARTBEAT, this::consumerHeartbeat);
        add(
                ApiKeys.STREAMS_GROUP_HEARTBEAT,
                new StreamsGroupHeartbeatApi(topics, groups.groupConfigs(), admission, workers)::answer);
        add(ApiKeys.SHARE_GROUP_HEARTBEAT, new ShareGroupHeartbeatApi(groups.groupConfigs(), admission)::answer);
    }

    private CompletableFuture<SyncGroupResponse> sync(
            RunningCoordinator coordinator, SyncGroupRequest request, ClientRequestContext source) {
        if (!request.areMandatoryProtocolTypeAndNamePresent()) {
            throw Errors.INCONSISTENT_GROUP_PROTOCOL.exception();
        }
        return admission
                .sync(
                        coordinator,
                        request.data(),
                        () -> coordinator
                                .service()
                                .syncGroup(source.context(), request.data(), BufferSupplier.NO_CACHING))
                .thenApply(SyncGroupResponse::new);
    }

    private CompletableFuture<ConsumerGroupHeartbeatResponse> consumerHeartbeat(
            RunningCoordinator coordinator, ConsumerGroupHeartbeatRequest request, ClientRequestContext source) {
        source.entries().requireTopics(Objects.requireNonNullElse(request.data().subscribedTopicNames(), List.of()));
        groups.groupConfigs()
                .prepareHeartbeat(request.data().groupId(), request.data().memberEpoch());
        commitFilter.heartbeat(request.data().memberId());
        if (request.data().memberEpoch() == 0) {
            // Refresh the topic metadata: the joining member may subscribe to a topic that was just created.
            coordinator.topicUpdater().refresh();
        }
        return admission
                .heartbeat(
                        coordinator,
                        request.data(),
                        source.context().clientId(),
                        () -> coordinator.service().consumerGroupHeartbeat(source.context(), request.data()))
                .thenApply(ConsumerGroupHeartbeatResponse::new);
    }

    /** Kafka's coordinator counts a repeated protocol as that of another member. The group could then never choose one. */
    private static JoinGroupRequestData withDistinctProtocols(JoinGroupRequestData request) {
        Set<String> names = new HashSet<>();
        request.protocols().removeIf(protocol -> !names.add(protocol.name()));
        return request;
    }

    private void addAdministration(Log log, Consumers consumers) {
        QueueAdmin queues = consumers.queues().admin();
        ShareGroups shareGroups = new ShareGroups(groups, consumers.groups(), queues, workers);
        GroupAdminRequestHandlers admin = new GroupAdminRequestHandlers(groups, shareGroups);
        add(ApiKeys.LIST_GROUPS, admin::list);
        add(ApiKeys.DESCRIBE_GROUPS, admin::describeClassic);
        add(ApiKeys.CONSUMER_GROUP_DESCRIBE, admin::describeConsumer);
        add(ApiKeys.STREAMS_GROUP_DESCRIBE, admin::describeStreams);
        add(ApiKeys.SHARE_GROUP_DESCRIBE, admin::describeShare);
        add(ApiKeys.DELETE_GROUPS, admin::delete);

        ShareOffsetChangeHandlers changes =
                new ShareOffsetChangeHandlers(log.topics(), log.partitions(), queues, shareGroups, workers);
        add(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, changes::alter);
        add(ApiKeys.DELETE_SHARE_GROUP_OFFSETS, changes::delete);
        served.addBlocking(
                ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, new DescribeShareGroupOffsetsApi(shareGroups, queues)::answer);
    }
}
