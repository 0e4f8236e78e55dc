package io.tidemark.server.kafka.group;

import io.tidemark.server.kafka.group.EmbeddedGroupCoordinator.RunningCoordinator;
import io.tidemark.server.kafka.network.ClientRequestContext;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ShareGroupHeartbeatRequest;
import org.apache.kafka.common.requests.ShareGroupHeartbeatResponse;

/**
 * Answers ShareGroupHeartbeat requests (KIP-932). The coordinator only knows the members and assigns their partitions.
 * What they have received is in the group's queues.
 */
final class ShareGroupHeartbeatApi {
    private static final int MAX_MEMBER_ID_CHARS = 36;

    private final StoredGroupConfigs groupConfigs;
    private final MemberAdmission admission;

    ShareGroupHeartbeatApi(StoredGroupConfigs groupConfigs, MemberAdmission admission) {
        this.groupConfigs = groupConfigs;
        this.admission = admission;
    }

    CompletableFuture<ShareGroupHeartbeatResponse> answer(
            RunningCoordinator coordinator, ShareGroupHeartbeatRequest request, ClientRequestContext source) {
        ShareGroupHeartbeatRequestData heartbeat = request.data();
        if (heartbeat.memberId().isEmpty() || heartbeat.memberId().length() > MAX_MEMBER_ID_CHARS) {
            throw new InvalidRequestException("A member id must have 1 to " + MAX_MEMBER_ID_CHARS + " characters.");
        }
        source.entries().requireTopics(Objects.requireNonNullElse(heartbeat.subscribedTopicNames(), List.of()));
        groupConfigs.prepareHeartbeat(heartbeat.groupId(), heartbeat.memberEpoch());
        if (heartbeat.memberEpoch() == 0) {
            // The member may subscribe to a topic that was just created.
            coordinator.topicUpdater().refresh();
        }
        return admission
                .heartbeat(
                        coordinator,
                        heartbeat,
                        source.context().clientId(),
                        () -> coordinator.service().shareGroupHeartbeat(source.context(), heartbeat))
                .thenApply(response -> {
                    if (heartbeat.memberEpoch() > 0 && response.errorCode() == Errors.GROUP_ID_NOT_FOUND.code()) {
                        // The member has paused for so long that its empty group was forgotten. With this error it
                        // joins again. The other one would end it.
                        response.setErrorCode(Errors.UNKNOWN_MEMBER_ID.code());
                    }
                    return new ShareGroupHeartbeatResponse(response);
                });
    }
}
