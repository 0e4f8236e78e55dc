package io.tidemark.api.http;

import io.tidemark.api.invocation.Caller;
import io.tidemark.api.route.RequiredPermission;
import io.tidemark.api.route.RequiredPermission.Permission;
import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.ResultOrError;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Checks what the caller of a request may do. Check a name before you look it up, so that a denial does not reveal
 * whether it exists. The methods {@code require...} throw an {@link HttpErrorException} with status 403.
 */
public record PermissionChecker(Caller caller) {
    /** Requires what the route declares, for the decoded names in its path. */
    void requireFor(RouteMatch.Found found) {
        RequiredPermission permission = found.route().permission();
        requireOneOf(permission.anyOf(), found);
        permission.also().ifPresent(also -> requireOneOf(also.anyOf(), found));
    }

    private void requireOneOf(List<Permission> permissions, RouteMatch.Found found) {
        if (permissions.isEmpty()
                || permissions.stream()
                        .skip(1)
                        .anyMatch(other -> allows(other.operation(), other.type(), nameIn(found, other.type())))) {
            return;
        }
        Permission usual = permissions.get(0);
        require(usual.operation(), usual.type(), nameIn(found, usual.type()));
    }

    private static String nameIn(RouteMatch.Found found, ResourceType type) {
        return switch (type) {
            case TOPIC -> Objects.requireNonNull(found.variables().get("topic_name"));
            case GROUP ->
                Objects.requireNonNullElse(
                        found.variables().get("group_id"), found.variables().get("consumer_group_id"));
            case CLUSTER -> Resource.CLUSTER_NAME;
            default -> throw new IllegalArgumentException("no path names a " + type);
        };
    }

    public void require(AclOperation operation, ResourceType type, String name) {
        HttpErrorConverter.valueOf(check(operation, type, name));
    }

    public void requireWriteOnSomeTopic() {
        if (!caller.permissions().allowsAny(AclOperation.WRITE, ResourceType.TOPIC)) {
            throw new HttpErrorException(
                    HttpErrorConverter.problem(
                            new KafkaErrorDetails(
                                    KafkaError.TOPIC_AUTHORIZATION_FAILED,
                                    "The user " + caller.name()
                                            + " needs the WRITE permission on at least one topic. An admin can grant it with an ACL.")));
        }
    }

    /** Returns the name, or the denial. This is for one of several entries of a request. */
    public ResultOrError<String> check(AclOperation operation, ResourceType type, String name) {
        return caller.permissions().allows(operation, type, name)
                ? ResultOrError.of(name)
                : ResultOrError.failure(denial(operation, type, name));
    }

    /** Returns whether the caller has a right. A denial is not logged. */
    public boolean allows(AclOperation operation, ResourceType type, String name) {
        return caller.permissions().allowsQuietly(operation, type, name);
    }

    public boolean allowsOnCluster(AclOperation operation) {
        return allows(operation, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    }

    /** Returns whether a reply may name this topic. */
    public boolean maySeeTopic(String name) {
        return allows(AclOperation.DESCRIBE, ResourceType.TOPIC, name);
    }

    private KafkaErrorDetails denial(AclOperation operation, ResourceType type, String name) {
        KafkaError error = switch (type) {
            case TOPIC -> KafkaError.TOPIC_AUTHORIZATION_FAILED;
            case GROUP -> KafkaError.GROUP_AUTHORIZATION_FAILED;
            case TRANSACTIONAL_ID -> KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
            default -> KafkaError.CLUSTER_AUTHORIZATION_FAILED;
        };
        String resource = type == ResourceType.CLUSTER
                ? "cluster"
                : type.name().toLowerCase(Locale.ROOT).replace('_', ' ') + " \"" + ErrorTextShortener.text(name) + "\"";
        return new KafkaErrorDetails(
                error,
                "The user " + caller.name() + " does not have the " + operation + " permission on the " + resource
                        + ". An admin can grant it with an ACL.");
    }
}
