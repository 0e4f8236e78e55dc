package io.tidemark.server.access;

import io.tidemark.api.json.JsonFieldReader;
import io.tidemark.wire.AclRule;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** ACLs as JSON, with the field names of Confluent's REST API. */
public final class AclJson {

    private static final Set<String> ONLY_IN_FILTERS = Set.of("UNKNOWN", "ANY", "MATCH");

    private AclJson() {}

    /** Returns the ACLs in the order of their principals and resources. */
    public static List<AclRule> write(List<AclBinding> acls) {
        return acls.stream()
                .sorted(Comparator.comparing((AclBinding acl) -> acl.entry().principal())
                        .thenComparing(AclBinding::toString))
                .map(acl -> new AclRule(
                        acl.entry().principal(),
                        acl.entry().permissionType().name(),
                        acl.entry().operation().name(),
                        acl.pattern().resourceType().name(),
                        acl.pattern().name(),
                        acl.pattern().patternType().name(),
                        Optional.of(acl.entry().host())))
                .toList();
    }

    /** @param where the beginning of error messages */
    public static AclBinding read(String where, AclRule rule) {
        return new AclBinding(
                new ResourcePattern(
                        choice(where, "resource_type", rule.resourceType(), ResourceType.values()),
                        rule.resourceName(),
                        choice(where, "pattern_type", rule.patternType(), PatternType.values())),
                new AccessControlEntry(
                        rule.principal(),
                        rule.host().orElse("*"),
                        choice(where, "operation", rule.operation(), AclOperation.values()),
                        choice(where, "permission", rule.permission(), AclPermissionType.values())));
    }

    private static <T extends Enum<T>> T choice(String where, String name, String word, T[] values) {
        Map<String, T> byName = Stream.of(values)
                .filter(value -> !ONLY_IN_FILTERS.contains(value.name()))
                .collect(Collectors.toMap(Enum::name, value -> value));
        return JsonFieldReader.choice(where, name, word, byName);
    }
}
