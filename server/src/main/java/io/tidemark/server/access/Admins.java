package io.tidemark.server.access;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** An admin is a user with ordinary ACLs that allow everything. */
public final class Admins {
    static final String EVERYBODY = "User:*";

    private Admins() {}

    /** Describes the DENY rules that apply to a user. They win over the ACLs of an admin. */
    public static List<String> rulesAgainst(String user, List<AclBinding> acls) {
        List<String> principals = List.of(EVERYBODY, principal(user).toString());
        return acls.stream()
                .filter(acl -> acl.entry().permissionType() == AclPermissionType.DENY
                        && principals.contains(acl.entry().principal()))
                .map(acl -> "DENY %s on %s %s%s for %s from %s"
                        .formatted(
                                acl.entry().operation(),
                                acl.pattern().resourceType(),
                                acl.pattern().name(),
                                acl.pattern().patternType() == PatternType.PREFIXED ? "*" : "",
                                acl.entry().principal(),
                                acl.entry().host()))
                .toList();
    }

    public static List<AclBinding> aclsOf(String user) {
        AccessControlEntry all =
                new AccessControlEntry(principal(user).toString(), "*", AclOperation.ALL, AclPermissionType.ALLOW);
        return Stream.of(ResourceType.CLUSTER, ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID)
                .map(type -> new ResourcePattern(
                        type,
                        type == ResourceType.CLUSTER ? Resource.CLUSTER_NAME : ResourcePattern.WILDCARD_RESOURCE,
                        PatternType.LITERAL))
                .map(resources -> new AclBinding(resources, all))
                .toList();
    }

    static KafkaPrincipal principal(String user) {
        return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user);
    }
}
