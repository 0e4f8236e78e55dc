package io.tidemark.server.kafka;

import static org.apache.kafka.common.protocol.Errors.CONCURRENT_TRANSACTIONS;
import static org.apache.kafka.common.protocol.Errors.COORDINATOR_LOAD_IN_PROGRESS;
import static org.apache.kafka.common.protocol.Errors.COORDINATOR_NOT_AVAILABLE;
import static org.apache.kafka.common.protocol.Errors.KAFKA_STORAGE_ERROR;
import static org.apache.kafka.common.protocol.Errors.LEADER_NOT_AVAILABLE;
import static org.apache.kafka.common.protocol.Errors.NOT_CONTROLLER;
import static org.apache.kafka.common.protocol.Errors.NOT_COORDINATOR;
import static org.apache.kafka.common.protocol.Errors.NOT_LEADER_OR_FOLLOWER;
import static org.apache.kafka.common.protocol.Errors.REQUEST_TIMED_OUT;

import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.InitProducerIdRequest;

/**
 * Says after which errors Kafka's clients send a request again, without telling their application. The lists come from
 * the response handlers of the Java clients 4.3 and of librdkafka 2.12. The admin client of librdkafka repeats almost
 * nothing, so only Java counts for its requests.
 *
 * <p>Errors that clients repeat, but that would be untrue after a store failure, are left out. An example is
 * UNKNOWN_TOPIC_OR_PARTITION.
 */
final class ClientRetries {
    private ClientRetries() {}

    /** Returns no errors for a request that clients repeat only after their connection was closed. */
    static Set<Errors> after(AbstractRequest request) {
        return switch (request.apiKey()) {
            case PRODUCE ->
                Set.of(KAFKA_STORAGE_ERROR, NOT_LEADER_OR_FOLLOWER, REQUEST_TIMED_OUT, COORDINATOR_NOT_AVAILABLE);
            case DELETE_RECORDS -> Set.of(KAFKA_STORAGE_ERROR, NOT_LEADER_OR_FOLLOWER, REQUEST_TIMED_OUT);
            case FETCH, LIST_OFFSETS, OFFSET_FOR_LEADER_EPOCH, SHARE_FETCH, SHARE_ACKNOWLEDGE ->
                Set.of(KAFKA_STORAGE_ERROR, NOT_LEADER_OR_FOLLOWER);
            case DESCRIBE_PRODUCERS, WRITE_TXN_MARKERS -> Set.of(NOT_LEADER_OR_FOLLOWER);
            case FIND_COORDINATOR -> Set.of(COORDINATOR_NOT_AVAILABLE);
            case LIST_GROUPS, LIST_TRANSACTIONS -> Set.of(COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE);
            // After the other errors, Java looks for the coordinator of the transactional id, even if it has none.
            case INIT_PRODUCER_ID ->
                ((InitProducerIdRequest) request).data().transactionalId() == null
                        ? Set.of(COORDINATOR_LOAD_IN_PROGRESS)
                        : Set.of(
                                NOT_COORDINATOR,
                                COORDINATOR_NOT_AVAILABLE,
                                COORDINATOR_LOAD_IN_PROGRESS,
                                CONCURRENT_TRANSACTIONS);
            case ADD_PARTITIONS_TO_TXN, ADD_OFFSETS_TO_TXN, END_TXN ->
                Set.of(
                        NOT_COORDINATOR,
                        COORDINATOR_NOT_AVAILABLE,
                        COORDINATOR_LOAD_IN_PROGRESS,
                        CONCURRENT_TRANSACTIONS);
            case OFFSET_FETCH -> Set.of(COORDINATOR_LOAD_IN_PROGRESS);
            case SYNC_GROUP, HEARTBEAT -> Set.of(NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE);
            case JOIN_GROUP,
                    LEAVE_GROUP,
                    CONSUMER_GROUP_HEARTBEAT,
                    STREAMS_GROUP_HEARTBEAT,
                    SHARE_GROUP_HEARTBEAT,
                    DESCRIBE_GROUPS,
                    CONSUMER_GROUP_DESCRIBE,
                    STREAMS_GROUP_DESCRIBE,
                    SHARE_GROUP_DESCRIBE,
                    DELETE_GROUPS,
                    OFFSET_COMMIT,
                    OFFSET_DELETE,
                    TXN_OFFSET_COMMIT,
                    DESCRIBE_SHARE_GROUP_OFFSETS,
                    ALTER_SHARE_GROUP_OFFSETS,
                    DELETE_SHARE_GROUP_OFFSETS,
                    DESCRIBE_TRANSACTIONS ->
                Set.of(NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS);
            case CREATE_TOPICS,
                    DELETE_TOPICS,
                    CREATE_PARTITIONS,
                    INCREMENTAL_ALTER_CONFIGS,
                    CREATE_ACLS,
                    DELETE_ACLS,
                    ALTER_USER_SCRAM_CREDENTIALS,
                    ALTER_PARTITION_REASSIGNMENTS,
                    LIST_PARTITION_REASSIGNMENTS -> Set.of(NOT_CONTROLLER);
            default -> Set.of();
        };
    }

    /**
     * Returns whether this answer to Metadata says that a topic is still being created. For a topic that exists, a
     * consumer of librdkafka would turn it into UNKNOWN_TOPIC_OR_PARTITION.
     */
    static boolean awaitsCreation(PermissionCases.Case sent, Set<Errors> errors) {
        return sent.variant().equals("that creates a topic") && errors.equals(Set.of(LEADER_NOT_AVAILABLE));
    }
}
