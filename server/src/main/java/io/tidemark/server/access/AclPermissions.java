package io.tidemark.server.access;

import io.tidemark.api.invocation.Permissions;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;

/** Asks Kafka's authorizer about one caller. Each call sees the ACLs of that moment. */
record AclPermissions(Authorizer authorizer, AuthorizableRequestContext caller, AccessLog.Port port, AccessLog log)
        implements Permissions {
    private static final char ESCAPE = '~';

    /**
     * Kafka's authorizer can throw, or loop for ever, if the name of an ACL sorts before the wildcard, as "$jobs" does.
     * So it gets such names behind an escape character, in ACLs and in permission checks. That keeps equal names and
     * prefixes. It changes no valid name of a topic, so the group coordinator can ask about topics directly.
     */
    static ResourcePattern forAuthorizer(ResourcePattern pattern) {
        String name = pattern.name();
        return !name.isEmpty() && (name.charAt(0) < '*' || name.charAt(0) == ESCAPE)
                ? new ResourcePattern(pattern.resourceType(), ESCAPE + name, pattern.patternType())
                : pattern;
    }

    @Override
    public boolean allows(AclOperation operation, ResourceType type, String name) {
        boolean isAllowed = allowsQuietly(operation, type, name);
        if (!isAllowed) {
            log.denied(port, caller.principal().getName(), caller.clientAddress(), operation, type, name);
        }
        return isAllowed;
    }

    @Override
    public boolean allowsQuietly(AclOperation operation, ResourceType type, String name) {
        Action action = new Action(
                operation,
                forAuthorizer(new ResourcePattern(type, name, PatternType.LITERAL)),
                1,
                /* logIfAllowed= */ false,
                /* logIfDenied= */ false);
        return authorizer.authorize(caller, List.of(action)).get(0) == AuthorizationResult.ALLOWED;
    }

    @Override
    public boolean allowsAny(AclOperation operation, ResourceType type) {
        return authorizer.authorizeByResourceType(caller, operation, type) == AuthorizationResult.ALLOWED;
    }
}
