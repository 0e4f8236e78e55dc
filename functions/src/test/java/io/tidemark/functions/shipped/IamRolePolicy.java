package io.tidemark.functions.shipped;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.functions.shipped.IamActionInterceptor.IamAction;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The actions that an IAM role allows.
 *
 * @param allowed an element for each pair of action and resource; the resource can contain the wildcard {@code *}
 * @param forbidden the same for the Deny statements, with the partition key if a statement has one
 */
record IamRolePolicy(Set<IamAction> allowed, Set<IamAction> forbidden) {
    IamRolePolicy {
        allowed = Set.copyOf(allowed);
        forbidden = Set.copyOf(forbidden);
    }

    /** Reads an IAM policy. Ignores all conditions, except for a list of partition keys. */
    static IamRolePolicy read(JsonNode policy) {
        Set<IamAction> allowed = new HashSet<>();
        Set<IamAction> forbidden = new HashSet<>();
        for (JsonNode statement : policy.path("Statement")) {
            Set<IamAction> actions = statement.path("Effect").asText().equals("Allow") ? allowed : forbidden;
            for (JsonNode action : statement.path("Action")) {
                for (JsonNode resource : statement.path("Resource")) {
                    for (Optional<String> key : partitionKeys(statement)) {
                        actions.add(new IamAction(action.asText(), lastPart(resource.asText()), key));
                    }
                }
            }
        }
        return new IamRolePolicy(allowed, forbidden);
    }

    private static List<Optional<String>> partitionKeys(JsonNode statement) {
        List<Optional<String>> keys = new ArrayList<>();
        for (String operator : List.of("ForAnyValue:StringEquals", "ForAllValues:StringEquals")) {
            statement
                    .at("/Condition/" + operator + "/dynamodb:LeadingKeys")
                    .forEach(key -> keys.add(Optional.of(key.asText())));
        }
        return keys.isEmpty() ? List.of(Optional.empty()) : keys;
    }

    /** Returns the IAM actions that the function used without permission. */
    List<IamAction> denied(Set<IamAction> called) {
        return called.stream()
                .filter(action -> allowed.stream().noneMatch(each -> covers(each, action))
                        || forbidden.stream().anyMatch(each -> covers(each, action)))
                .toList();
    }

    /** Returns the allowed actions that the function did not call. */
    List<IamAction> unused(Set<IamAction> called) {
        return allowed.stream()
                .filter(each -> called.stream().noneMatch(action -> covers(each, action)))
                .toList();
    }

    private static boolean covers(IamAction rule, IamAction called) {
        String resource = Pattern.quote(rule.resource()).replace("*", "\\E.*\\Q");
        return rule.name().equals(called.name())
                && called.resource().matches(resource)
                && (rule.partitionKey().isEmpty() || rule.partitionKey().equals(called.partitionKey()));
    }

    private static String lastPart(String arn) {
        return arn.substring(arn.lastIndexOf(':') + 1);
    }
}
