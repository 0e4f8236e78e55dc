package io.tidemark.api.route;

import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * What the caller of a route needs, on a server with logins. It is what Kafka asks for the same work. The topic and the
 * group are those in the path.
 */
public enum RequiredPermission {
    /** Everybody may call the route, even without a login. */
    NO_LOGIN,
    /** Every user may call the route. Its reply says nothing about topics, groups or transactions. */
    ANY_USER,
    /** The handler leaves out what the caller may not see. */
    FILTERED_BY_HANDLER,
    /** The handler checks, because the name is in the body or in the query. */
    CHECKED_BY_HANDLER,

    DESCRIBE_TOPIC(AclOperation.DESCRIBE, ResourceType.TOPIC),
    READ_TOPIC(AclOperation.READ, ResourceType.TOPIC),
    WRITE_TOPIC(AclOperation.WRITE, ResourceType.TOPIC),
    ALTER_TOPIC(AclOperation.ALTER, ResourceType.TOPIC),
    ALTER_TOPIC_OR_CLUSTER(List.of(
            new Permission(AclOperation.ALTER, ResourceType.TOPIC),
            new Permission(AclOperation.ALTER, ResourceType.CLUSTER))),
    DELETE_TOPIC(AclOperation.DELETE, ResourceType.TOPIC),
    DELETE_TOPIC_OR_CLUSTER(List.of(
            new Permission(AclOperation.DELETE, ResourceType.TOPIC),
            new Permission(AclOperation.DELETE, ResourceType.CLUSTER))),
    DESCRIBE_TOPIC_CONFIGS(AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC),
    ALTER_TOPIC_CONFIGS(AclOperation.ALTER_CONFIGS, ResourceType.TOPIC),
    DESCRIBE_GROUP(AclOperation.DESCRIBE, ResourceType.GROUP),
    READ_GROUP(AclOperation.READ, ResourceType.GROUP),
    DELETE_GROUP(AclOperation.DELETE, ResourceType.GROUP),
    DESCRIBE_GROUP_CONFIGS(AclOperation.DESCRIBE_CONFIGS, ResourceType.GROUP),
    ALTER_GROUP_CONFIGS(AclOperation.ALTER_CONFIGS, ResourceType.GROUP),
    DESCRIBE_QUEUE(DESCRIBE_GROUP, DESCRIBE_TOPIC),
    READ_QUEUE(READ_GROUP, READ_TOPIC),
    DELETE_QUEUE(DELETE_GROUP, READ_TOPIC),
    DESCRIBE_CLUSTER(AclOperation.DESCRIBE, ResourceType.CLUSTER),
    ALTER_CLUSTER(AclOperation.ALTER, ResourceType.CLUSTER),
    DESCRIBE_CLUSTER_CONFIGS(AclOperation.DESCRIBE_CONFIGS, ResourceType.CLUSTER),
    ALTER_CLUSTER_CONFIGS(AclOperation.ALTER_CONFIGS, ResourceType.CLUSTER);

    /** An operation on the resource of this type that the path names. */
    public record Permission(AclOperation operation, ResourceType type) {}

    @SuppressWarnings("ImmutableEnumChecker") // the list comes from List.of
    private final List<Permission> anyOf;

    @SuppressWarnings("ImmutableEnumChecker") // an enum in an Optional
    private final Optional<RequiredPermission> also;

    RequiredPermission() {
        this(List.of());
    }

    RequiredPermission(AclOperation operation, ResourceType type) {
        this(List.of(new Permission(operation, type)));
    }

    RequiredPermission(List<Permission> anyOf) {
        this.anyOf = anyOf;
        this.also = Optional.empty();
    }

    RequiredPermission(RequiredPermission first, RequiredPermission also) {
        this.anyOf = first.anyOf;
        this.also = Optional.of(also);
    }

    /** Returns the permissions of which the caller needs one before the handler runs; empty if it needs none. */
    public List<Permission> anyOf() {
        return anyOf;
    }

    /** Returns what the caller needs in addition. */
    public Optional<RequiredPermission> also() {
        return also;
    }
}
