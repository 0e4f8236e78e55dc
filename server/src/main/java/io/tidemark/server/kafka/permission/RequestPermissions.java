package io.tidemark.server.kafka.permission;

import static io.tidemark.server.kafka.permission.PermissionRule.each;
import static io.tidemark.server.kafka.permission.PermissionRule.whole;
import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.IDEMPOTENT_WRITE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.apache.kafka.common.resource.ResourceType.CLUSTER;
import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;
import static org.apache.kafka.common.resource.ResourceType.TRANSACTIONAL_ID;

import io.tidemark.api.invocation.Permissions;
import java.util.Objects;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/** The permissions that each served request needs. They are those of a Kafka 4.4 broker. */
public final class RequestPermissions {
    private RequestPermissions() {}

    /**
     * Returns the rule of a request type.
     *
     * @throws IllegalArgumentException if it has none, and so must not be served
     */
    public static PermissionRule of(ApiKeys api) {
        return switch (api) {
            case API_VERSIONS, DESCRIBE_CLUSTER, SASL_HANDSHAKE, SASL_AUTHENTICATE -> PermissionRule.NOTHING;

            // Records
            case PRODUCE -> whole(RequestPermissions::checkProduce).andEach(WRITE, TOPIC);
            case FETCH, DESCRIBE_PRODUCERS -> each(READ, TOPIC);
            case LIST_OFFSETS -> each(DESCRIBE, TOPIC);
            case OFFSET_FOR_LEADER_EPOCH -> each(DESCRIBE, TOPIC).orCluster(CLUSTER_ACTION);
            case DELETE_RECORDS -> each(DELETE, TOPIC);

            // Topics and configs. Metadata and StreamsGroupHeartbeat create topics by the rule of CreateTopics.
            case METADATA, DESCRIBE_TOPIC_PARTITIONS -> each(DESCRIBE, TOPIC);
            case CREATE_TOPICS -> each(CREATE, TOPIC).orCluster(CREATE);
            case DELETE_TOPICS -> each(DELETE, TOPIC).orCluster(DELETE);
            case CREATE_PARTITIONS -> each(ALTER, TOPIC);
            case DESCRIBE_CONFIGS -> each(DESCRIBE_CONFIGS, TOPIC, GROUP, CLUSTER);
            case ALTER_CONFIGS, INCREMENTAL_ALTER_CONFIGS -> each(ALTER_CONFIGS, TOPIC, GROUP, CLUSTER);

            // Groups
            case FIND_COORDINATOR -> each(DESCRIBE, GROUP, TRANSACTIONAL_ID);
            case JOIN_GROUP -> group(READ, JoinGroupRequestData.class, JoinGroupRequestData::groupId);
            case SYNC_GROUP -> group(READ, SyncGroupRequestData.class, SyncGroupRequestData::groupId);
            case HEARTBEAT -> group(READ, HeartbeatRequestData.class, HeartbeatRequestData::groupId);
            case LEAVE_GROUP -> group(READ, LeaveGroupRequestData.class, LeaveGroupRequestData::groupId);
            case CONSUMER_GROUP_HEARTBEAT ->
                group(READ, ConsumerGroupHeartbeatRequestData.class, ConsumerGroupHeartbeatRequestData::groupId)
                        .andEach(DESCRIBE, TOPIC);
            case STREAMS_GROUP_HEARTBEAT ->
                group(READ, StreamsGroupHeartbeatRequestData.class, StreamsGroupHeartbeatRequestData::groupId)
                        .andEach(DESCRIBE, TOPIC);
            case SHARE_GROUP_HEARTBEAT ->
                group(READ, ShareGroupHeartbeatRequestData.class, ShareGroupHeartbeatRequestData::groupId)
                        .andEach(DESCRIBE, TOPIC);
            case SHARE_FETCH ->
                group(READ, ShareFetchRequestData.class, fetch -> Objects.toString(fetch.groupId(), ""))
                        .andEach(READ, TOPIC);
            case SHARE_ACKNOWLEDGE ->
                group(READ, ShareAcknowledgeRequestData.class, request -> Objects.toString(request.groupId(), ""))
                        .andEach(READ, TOPIC);
            case OFFSET_COMMIT ->
                group(READ, OffsetCommitRequestData.class, OffsetCommitRequestData::groupId)
                        .andEach(READ, TOPIC);
            case OFFSET_DELETE ->
                group(DELETE, OffsetDeleteRequestData.class, OffsetDeleteRequestData::groupId)
                        .andEach(READ, TOPIC);
            case OFFSET_FETCH, CONSUMER_GROUP_DESCRIBE, STREAMS_GROUP_DESCRIBE -> each(DESCRIBE, GROUP, TOPIC);
            case DESCRIBE_GROUPS -> each(DESCRIBE, GROUP);
            case LIST_GROUPS -> each(DESCRIBE, GROUP).orCluster(DESCRIBE);
            case DELETE_GROUPS -> each(DELETE, GROUP);
            case SHARE_GROUP_DESCRIBE, DESCRIBE_SHARE_GROUP_OFFSETS -> each(DESCRIBE, GROUP, TOPIC);
            case ALTER_SHARE_GROUP_OFFSETS ->
                group(READ, AlterShareGroupOffsetsRequestData.class, AlterShareGroupOffsetsRequestData::groupId)
                        .andEach(READ, TOPIC);
            case DELETE_SHARE_GROUP_OFFSETS ->
                group(DELETE, DeleteShareGroupOffsetsRequestData.class, DeleteShareGroupOffsetsRequestData::groupId)
                        .andEach(READ, TOPIC);

            // Transactions
            case INIT_PRODUCER_ID -> whole(RequestPermissions::checkInitProducerId);
            case ADD_PARTITIONS_TO_TXN ->
                transaction(
                                AddPartitionsToTxnRequestData.class,
                                AddPartitionsToTxnRequestData::v3AndBelowTransactionalId)
                        .andEach(WRITE, TOPIC);
            case ADD_OFFSETS_TO_TXN ->
                transaction(AddOffsetsToTxnRequestData.class, AddOffsetsToTxnRequestData::transactionalId)
                        .and(group(READ, AddOffsetsToTxnRequestData.class, AddOffsetsToTxnRequestData::groupId));
            case TXN_OFFSET_COMMIT ->
                transaction(TxnOffsetCommitRequestData.class, TxnOffsetCommitRequestData::transactionalId)
                        .and(group(READ, TxnOffsetCommitRequestData.class, TxnOffsetCommitRequestData::groupId))
                        .andEach(READ, TOPIC);
            case END_TXN -> transaction(EndTxnRequestData.class, EndTxnRequestData::transactionalId);
            case DESCRIBE_TRANSACTIONS -> each(DESCRIBE, TRANSACTIONAL_ID, TOPIC);
            case LIST_TRANSACTIONS -> each(DESCRIBE, TRANSACTIONAL_ID);
            case WRITE_TXN_MARKERS -> cluster(ALTER).orCluster(CLUSTER_ACTION);

            // The cluster
            case DESCRIBE_LOG_DIRS,
                    DESCRIBE_ACLS,
                    DESCRIBE_USER_SCRAM_CREDENTIALS,
                    DESCRIBE_QUORUM,
                    LIST_PARTITION_REASSIGNMENTS -> cluster(DESCRIBE);
            case CREATE_ACLS, DELETE_ACLS, ALTER_USER_SCRAM_CREDENTIALS, ALTER_PARTITION_REASSIGNMENTS, ELECT_LEADERS ->
                cluster(ALTER);
            case DESCRIBE_CLIENT_QUOTAS, LIST_CONFIG_RESOURCES -> cluster(DESCRIBE_CONFIGS);
            case ALTER_CLIENT_QUOTAS -> cluster(ALTER_CONFIGS);

            default ->
                throw new IllegalArgumentException(
                        api.name + " has no permission rule. Add one to RequestPermissions.");
        };
    }

    private static void checkProduce(AbstractRequest request, Permissions caller) {
        // The log refuses a transactional batch in a request without a transactional id.
        String transactionalId = ((ProduceRequest) request).transactionalId();
        if (transactionalId != null) {
            require(caller, WRITE, TRANSACTIONAL_ID, transactionalId);
        }
    }

    private static void checkInitProducerId(AbstractRequest request, Permissions caller) {
        String transactionalId = ((InitProducerIdRequest) request).data().transactionalId();
        if (transactionalId != null) {
            require(caller, WRITE, TRANSACTIONAL_ID, transactionalId);
        } else if (!caller.allowsAny(WRITE, TOPIC)) {
            require(caller, IDEMPOTENT_WRITE, CLUSTER, Resource.CLUSTER_NAME);
        }
    }

    private static PermissionRule cluster(AclOperation operation) {
        return whole((_, caller) -> require(caller, operation, CLUSTER, Resource.CLUSTER_NAME));
    }

    private static <D> PermissionRule group(AclOperation operation, Class<D> data, Function<D, String> groupId) {
        return whole((request, caller) -> require(caller, operation, GROUP, groupId.apply(data.cast(request.data()))));
    }

    private static <D> PermissionRule transaction(Class<D> data, Function<D, String> transactionalId) {
        return whole((request, caller) ->
                require(caller, WRITE, TRANSACTIONAL_ID, transactionalId.apply(data.cast(request.data()))));
    }

    private static void require(Permissions caller, AclOperation operation, ResourceType type, String name) {
        if (!caller.allows(operation, type, name)) {
            throw PermissionRule.denial(operation, type).exception();
        }
    }
}
