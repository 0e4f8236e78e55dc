package io.tidemark.server.kafka.permission;

import io.tidemark.api.invocation.Permissions;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The permissions that one type of request needs. A rule has two parts:
 *
 * <ul>
 *   <li>What the whole request needs. The registry checks this before it calls the handler.
 *   <li>What each entry needs, such as each topic of a Fetch request. The handler checks this with {@link
 *       EntryPermissions}, so that it can answer the other entries.
 * </ul>
 */
public final class PermissionRule {
    static final PermissionRule NOTHING = whole((_, _) -> {});

    private final RequestCheck wholeRequest;
    private final AclOperation entryOperation;
    private final Set<ResourceType> entryTypes;
    private final Optional<AclOperation> clusterAlternative;

    /** Throws an {@link AuthorizationException} if the caller may not send this request. */
    @FunctionalInterface
    interface RequestCheck {
        void check(AbstractRequest request, Permissions caller);
    }

    private PermissionRule(
            RequestCheck wholeRequest,
            AclOperation entryOperation,
            Set<ResourceType> entryTypes,
            Optional<AclOperation> clusterAlternative) {
        this.wholeRequest = wholeRequest;
        this.entryOperation = entryOperation;
        this.entryTypes = entryTypes;
        this.clusterAlternative = clusterAlternative;
    }

    static PermissionRule whole(RequestCheck check) {
        return new PermissionRule(check, AclOperation.UNKNOWN, Set.of(), Optional.empty());
    }

    static PermissionRule each(AclOperation operation, ResourceType... types) {
        return NOTHING.andEach(operation, types);
    }

    /** Adds what another rule needs for the whole request. */
    PermissionRule and(PermissionRule other) {
        RequestCheck both = (request, caller) -> {
            wholeRequest.check(request, caller);
            other.wholeRequest.check(request, caller);
        };
        return new PermissionRule(both, entryOperation, entryTypes, clusterAlternative);
    }

    PermissionRule andEach(AclOperation operation, ResourceType... types) {
        return new PermissionRule(wholeRequest, operation, Set.of(types), clusterAlternative);
    }

    /** Lets a permission on the cluster replace all other permissions of this rule. */
    PermissionRule orCluster(AclOperation operation) {
        return new PermissionRule(wholeRequest, entryOperation, entryTypes, Optional.of(operation));
    }

    /**
     * Checks what the whole request needs.
     *
     * @throws AuthorizationException if the caller lacks it
     */
    public void check(AbstractRequest request, Permissions caller) {
        if (!hasClusterAlternative(caller)) {
            wholeRequest.check(request, caller);
        }
    }

    /** Returns the checks for the entries of one request. */
    public EntryPermissions entries(Permissions caller) {
        return new EntryPermissions(
                hasClusterAlternative(caller) ? Permissions.ALL : caller, entryOperation, entryTypes);
    }

    private boolean hasClusterAlternative(Permissions caller) {
        return clusterAlternative.isPresent()
                && caller.allowsQuietly(clusterAlternative.get(), ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    }

    /** Returns the error for a missing permission. It does not name the resource: the caller may know only its id. */
    static ApiError denial(AclOperation operation, ResourceType type) {
        String missing = "The user does not have the " + operation + " permission on ";
        return switch (type) {
            case TOPIC -> new ApiError(Errors.TOPIC_AUTHORIZATION_FAILED, missing + "the topic.");
            case GROUP -> new ApiError(Errors.GROUP_AUTHORIZATION_FAILED, missing + "the group.");
            case TRANSACTIONAL_ID ->
                new ApiError(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, missing + "the transactional id.");
            case CLUSTER -> new ApiError(Errors.CLUSTER_AUTHORIZATION_FAILED, missing + "the cluster.");
            default -> throw new IllegalArgumentException("no request needs a permission on " + type);
        };
    }
}
