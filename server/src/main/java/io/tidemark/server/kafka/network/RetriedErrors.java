package io.tidemark.server.kafka.network;

import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Chooses the error after which clients send a request again. For most requests, they give up after all others. */
public final class RetriedErrors {
    private RetriedErrors() {}

    /** Returns the error for a request that has failed only for the moment, for example because of a store. */
    public static Errors of(ApiKeys api) {
        return switch (api) {
            // After any other error, librdkafka fails all records that it holds for the topic.
            case METADATA -> Errors.LEADER_NOT_AVAILABLE;
            case FIND_COORDINATOR -> Errors.COORDINATOR_NOT_AVAILABLE;
            // These go to every server, so there is no coordinator to look up again.
            case LIST_GROUPS, LIST_TRANSACTIONS -> Errors.COORDINATOR_LOAD_IN_PROGRESS;
            // These go to the leader of a partition.
            case DESCRIBE_PRODUCERS, WRITE_TXN_MARKERS -> Errors.NOT_LEADER_OR_FOLLOWER;
            // A broker gives the same error when its disk fails. Older consumers do not expect the other two errors of
            // a coordinator in each of these requests.
            case JOIN_GROUP,
                    SYNC_GROUP,
                    HEARTBEAT,
                    LEAVE_GROUP,
                    CONSUMER_GROUP_HEARTBEAT,
                    STREAMS_GROUP_HEARTBEAT,
                    SHARE_GROUP_HEARTBEAT,
                    DESCRIBE_GROUPS,
                    CONSUMER_GROUP_DESCRIBE,
                    STREAMS_GROUP_DESCRIBE,
                    SHARE_GROUP_DESCRIBE,
                    DELETE_GROUPS,
                    DESCRIBE_SHARE_GROUP_OFFSETS,
                    ALTER_SHARE_GROUP_OFFSETS,
                    DELETE_SHARE_GROUP_OFFSETS,
                    OFFSET_COMMIT,
                    OFFSET_FETCH,
                    OFFSET_DELETE,
                    TXN_OFFSET_COMMIT,
                    INIT_PRODUCER_ID,
                    ADD_PARTITIONS_TO_TXN,
                    ADD_OFFSETS_TO_TXN,
                    END_TXN,
                    DESCRIBE_TRANSACTIONS -> Errors.NOT_COORDINATOR;
            default -> Errors.KAFKA_STORAGE_ERROR;
        };
    }

    /** Returns {@link #of} in place of KAFKA_STORAGE_ERROR, and each other error as it is. */
    public static Errors replacingStorageError(ApiKeys api, short code) {
        return code == Errors.KAFKA_STORAGE_ERROR.code() ? of(api) : Errors.forCode(code);
    }
}
