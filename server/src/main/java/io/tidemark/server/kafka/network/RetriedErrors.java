package io.tidemark.server.kafka.network;

import io.tidemark.common.ResultOrError;
import io.tidemark.store.StoreUnavailableException.Kind;
import java.util.List;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Chooses the error after which clients send a request again. For most requests, they give up after all others. */
public final class RetriedErrors {
    private RetriedErrors() {}

    /**
     * Returns the error for a request that has failed only for the moment, for example because of a store.
     * NETWORK_EXCEPTION is never sent: clients repeat such a request only if the server closes the connection.
     */
    public static Errors of(ApiKeys api) {
        return switch (api) {
            case PRODUCE,
                    FETCH,
                    SHARE_FETCH,
                    SHARE_ACKNOWLEDGE,
                    LIST_OFFSETS,
                    OFFSET_FOR_LEADER_EPOCH,
                    DELETE_RECORDS -> Errors.KAFKA_STORAGE_ERROR;
            case FIND_COORDINATOR -> Errors.COORDINATOR_NOT_AVAILABLE;
            // These may go to any server, so there is no coordinator to look up again.
            case LIST_GROUPS, LIST_TRANSACTIONS, INIT_PRODUCER_ID -> Errors.COORDINATOR_LOAD_IN_PROGRESS;
            // librdkafka repeats it after no other error of a coordinator.
            case OFFSET_FETCH -> Errors.COORDINATOR_LOAD_IN_PROGRESS;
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
                    OFFSET_DELETE,
                    TXN_OFFSET_COMMIT,
                    ADD_PARTITIONS_TO_TXN,
                    ADD_OFFSETS_TO_TXN,
                    END_TXN,
                    DESCRIBE_TRANSACTIONS -> Errors.NOT_COORDINATOR;
            case CREATE_TOPICS,
                    DELETE_TOPICS,
                    CREATE_PARTITIONS,
                    INCREMENTAL_ALTER_CONFIGS,
                    CREATE_ACLS,
                    DELETE_ACLS,
                    ALTER_USER_SCRAM_CREDENTIALS,
                    ALTER_PARTITION_REASSIGNMENTS,
                    LIST_PARTITION_REASSIGNMENTS -> Errors.NOT_CONTROLLER;
            // Metadata is among these. After any error in it, a consumer of librdkafka reports an unknown topic.
            default -> Errors.NETWORK_EXCEPTION;
        };
    }

    /**
     * Returns the error for a request whose store call has failed. If only an operator can help, the requests of admin
     * tools fail at once, so that the tool shows the reason.
     */
    static Errors of(ApiKeys api, Kind cause) {
        Errors retried = of(api);
        boolean isOfAdmin =
                retried == Errors.NOT_CONTROLLER || (retried == Errors.NETWORK_EXCEPTION && api != ApiKeys.METADATA);
        return switch (cause) {
            case OUTAGE, THROTTLED -> retried;
            case DISK, MEMORY, DENIED, MISSING -> isOfAdmin ? Errors.KAFKA_STORAGE_ERROR : retried;
        };
    }

    /**
     * Fails the whole request if this part of it met an outage or throttling. For responses without a place for the
     * error. Damaged data does not fail it, because that would last.
     */
    public static void failAfterOutage(ResultOrError<?> part) {
        if (part instanceof ResultOrError.Failure<?> failed
                && List.of(Kind.OUTAGE.advice(), Kind.THROTTLED.advice())
                        .contains(failed.details().message())) {
            throw new KafkaStorageException(failed.details().message());
        }
    }

    /** Returns {@link #of} in place of KAFKA_STORAGE_ERROR, and each other error as it is. */
    public static Errors replacingStorageError(ApiKeys api, short code) {
        return code == Errors.KAFKA_STORAGE_ERROR.code() ? of(api) : Errors.forCode(code);
    }
}
