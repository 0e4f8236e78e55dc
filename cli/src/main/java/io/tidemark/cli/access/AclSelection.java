package io.tidemark.cli.access;

import io.tidemark.cli.client.CommandFailure;
import io.tidemark.server.access.AclHosts;
import io.tidemark.server.kafka.admin.AuthorizedOperations;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** The ACLs that the arguments of a command describe: to add them, or to find them among the stored ones. */
record AclSelection(
        Optional<String> principal, List<Grant> grants, List<ResourcePattern> resources, Optional<String> host) {
    static final String PRINCIPAL_PREFIX = "User:";

    record Grant(AclPermissionType permission, AclOperation operation) {}

    /** Selects all ACLs of a user. */
    static AclSelection of(String user) {
        return of(Optional.of(user), new AclOptions());
    }

    static AclSelection of(Optional<String> user, AclOptions options) {
        List<Grant> grants = new ArrayList<>();
        options.allowed.forEach(word -> grants.add(new Grant(AclPermissionType.ALLOW, operation(word))));
        options.denied.forEach(word -> grants.add(new Grant(AclPermissionType.DENY, operation(word))));
        List<ResourcePattern> resources = new ArrayList<>();
        options.topics.forEach(name -> resources.add(pattern(ResourceType.TOPIC, name)));
        options.groups.forEach(name -> resources.add(pattern(ResourceType.GROUP, name)));
        options.transactionalIds.forEach(name -> resources.add(pattern(ResourceType.TRANSACTIONAL_ID, name)));
        if (options.cluster) {
            resources.add(pattern(ResourceType.CLUSTER, Resource.CLUSTER_NAME));
        }
        return new AclSelection(
                user.map(name -> name.startsWith(PRINCIPAL_PREFIX) ? name : PRINCIPAL_PREFIX + name),
                grants,
                resources,
                options.host.map(AclSelection::address));
    }

    private static AclOperation operation(String word) {
        AclOperation operation = AclOperation.fromString(word.strip().replace('-', '_'));
        if (operation.isUnknown() || operation == AclOperation.ANY) {
            throw new CommandFailure(word + " is not an operation. `tidemark acls add --help` lists them.");
        }
        return operation;
    }

    private static ResourcePattern pattern(ResourceType type, String name) {
        boolean isPrefix = name.length() > 1 && name.endsWith("*");
        String text = isPrefix ? name.substring(0, name.length() - 1) : name;
        if (type == ResourceType.TOPIC && !name.equals("*") && !text.matches("[\\w.-]+")) {
            throw new CommandFailure(
                    "No topic can match " + name + ". Specify one name, or a prefix that ends with *.");
        }
        return new ResourcePattern(type, text, isPrefix ? PatternType.PREFIXED : PatternType.LITERAL);
    }

    private static String address(String text) {
        return AclHosts.spelled(text)
                .orElseThrow(() -> new CommandFailure("--from " + text
                        + " is not a single IP address. Host names and address ranges are not supported."));
    }

    /** Returns whether the ACL fits all that was given. */
    boolean matches(AclBinding acl) {
        AccessControlEntry entry = acl.entry();
        return principal.map(entry.principal()::equals).orElse(true)
                && host.map(entry.host()::equals).orElse(true)
                && (resources.isEmpty() || resources.contains(acl.pattern()))
                && (grants.isEmpty() || grants.contains(new Grant(entry.permissionType(), entry.operation())));
    }

    /** Returns an ACL for each resource with each operation that it has. So one command can name topics and groups. */
    List<AclBinding> toAdd() {
        if (grants.isEmpty() || resources.isEmpty()) {
            throw new CommandFailure("Specify operations with --allow or --deny, and resources with --topic, --group,"
                    + " --transactional-id or --cluster. For example: --allow read --topic orders --group billing");
        }
        List<AclBinding> acls = new ArrayList<>();
        for (ResourcePattern resource : resources) {
            List<Grant> fitting =
                    grants.stream().filter(grant -> fits(grant, resource)).toList();
            if (fitting.isEmpty()) {
                throw new CommandFailure(
                        "A " + words(resource.resourceType()) + " supports none of these operations. It supports "
                                + String.join(
                                        ", ",
                                        AuthorizedOperations.supportedBy(resource.resourceType()).stream()
                                                .map(AclSelection::words)
                                                .toList())
                                + ".");
            }
            fitting.forEach(grant -> acls.add(new AclBinding(
                    resource,
                    new AccessControlEntry(
                            principal.orElseThrow(), host.orElse("*"), grant.operation(), grant.permission()))));
        }
        for (Grant grant : grants) {
            if (resources.stream().noneMatch(resource -> fits(grant, resource))) {
                throw new CommandFailure(
                        "None of these resources supports the operation " + words(grant.operation()) + ".");
            }
        }
        return acls.stream().distinct().toList();
    }

    private static boolean fits(Grant grant, ResourcePattern resource) {
        return grant.operation() == AclOperation.ALL
                || AuthorizedOperations.supportedBy(resource.resourceType()).contains(grant.operation());
    }

    private static String words(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static String count(List<AclBinding> acls) {
        return acls.size() + (acls.size() == 1 ? " ACL" : " ACLs");
    }
}
