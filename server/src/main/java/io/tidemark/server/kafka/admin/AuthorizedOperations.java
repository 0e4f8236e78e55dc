package io.tidemark.server.kafka.admin;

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

import io.tidemark.api.invocation.Permissions;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Utils;

/** What a client may do with a resource, as the bit field of Kafka's responses. */
public final class AuthorizedOperations {
    private static final List<AclOperation> OF_GROUP = List.of(READ, DESCRIBE, DELETE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
    private static final List<AclOperation> OF_TOPIC =
            List.of(READ, WRITE, CREATE, DESCRIBE, DELETE, ALTER, DESCRIBE_CONFIGS, ALTER_CONFIGS);
    private static final List<AclOperation> OF_CLUSTER =
            List.of(CREATE, CLUSTER_ACTION, DESCRIBE_CONFIGS, ALTER_CONFIGS, IDEMPOTENT_WRITE, ALTER, DESCRIBE);

    private static final int NOT_ASKED = Integer.MIN_VALUE;

    private final Permissions caller;
    private final boolean isAsked;

    /**
     * Creates the values for one response.
     *
     * @param isAsked whether the client has asked for the operations. Otherwise the response has none.
     */
    public AuthorizedOperations(Permissions caller, boolean isAsked) {
        this.caller = caller;
        this.isAsked = isAsked;
    }

    /** Returns the operations that a type of resource has. */
    public static List<AclOperation> supportedBy(ResourceType type) {
        return switch (type) {
            case TOPIC -> OF_TOPIC;
            case GROUP -> OF_GROUP;
            case CLUSTER -> OF_CLUSTER;
            case TRANSACTIONAL_ID -> List.of(WRITE, DESCRIBE);
            default -> List.of();
        };
    }

    /** Returns the names of the operations that the caller may do with a resource, for an answer over HTTP. */
    public static List<String> names(Permissions caller, ResourceType type, String name) {
        return supportedBy(type).stream()
                .filter(operation -> caller.allowsQuietly(operation, type, name))
                .map(AclOperation::name)
                .toList();
    }

    public int ofGroup(String groupId) {
        return bits(OF_GROUP, ResourceType.GROUP, groupId);
    }

    int ofTopic(String name) {
        return bits(OF_TOPIC, ResourceType.TOPIC, name);
    }

    /** As in Kafka, a client that may not describe the cluster gets an empty set. */
    int ofCluster() {
        return isAsked && !caller.allowsQuietly(DESCRIBE, ResourceType.CLUSTER, Resource.CLUSTER_NAME)
                ? 0
                : bits(OF_CLUSTER, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    }

    private int bits(List<AclOperation> operations, ResourceType type, String name) {
        if (!isAsked) {
            return NOT_ASKED;
        }
        return Utils.to32BitField(operations.stream()
                .filter(operation -> caller.allowsQuietly(operation, type, name))
                .map(AclOperation::code)
                .collect(Collectors.toSet()));
    }
}
