package io.tidemark.functions.shipped;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.functions.shipped.IamActionInterceptor.IamAction;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The actions that the IAM role of a function allows.
 *
 * @param allowed an element for each pair of action and resource; the resource can contain the wildcard {@code *}
 */
record IamRolePolicy(Set<IamAction> allowed) {
    IamRolePolicy {
        allowed = Set.copyOf(allowed);
    }

    /**
     * Reads the allowed actions from an IAM policy. The policy must have no Deny statements, because they would be read
     * as allowed.
     */
    static IamRolePolicy read(JsonNode policy) {
        Set<IamAction> allowed = new HashSet<>();
        for (JsonNode statement : policy.path("Statement")) {
            for (JsonNode action : statement.path("Action")) {
                for (JsonNode resource : statement.path("Resource")) {
                    allowed.add(new IamAction(action.asText(), lastPart(resource.asText())));
                }
            }
        }
        return new IamRolePolicy(allowed);
    }

    /** Returns the IAM actions that the function used without permission. */
    List<IamAction> denied(Set<IamAction> called) {
        return called.stream()
                .filter(action -> allowed.stream().noneMatch(each -> covers(each, action)))
                .toList();
    }

    /** Returns the allowed actions that the function did not call. */
    List<IamAction> unused(Set<IamAction> called) {
        return allowed.stream()
                .filter(each -> called.stream().noneMatch(action -> covers(each, action)))
                .toList();
    }

    private static boolean covers(IamAction allowed, IamAction called) {
        String resource = Pattern.quote(allowed.resource()).replace("*", "\\E.*\\Q");
        return allowed.name().equals(called.name()) && called.resource().matches(resource);
    }

    private static String lastPart(String arn) {
        return arn.substring(arn.lastIndexOf(':') + 1);
    }
}
