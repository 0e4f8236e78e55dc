package io.tidemark.store.aws;

import static java.util.stream.Collectors.joining;

import io.tidemark.store.AttributePath;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemUpdateAction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/**
 * Writes the conditions and actions of one request as DynamoDB expressions. Not thread-safe.
 *
 * <p>The expressions contain placeholders instead of names and values, such as {@code #0} and {@code :0}. Otherwise
 * DynamoDB could read a name as a reserved word or as a part of the expression.
 *
 * <p>A condition on the length of a list also checks that the value is a list. This is necessary because DynamoDB's
 * function {@code size} also accepts strings.
 */
final class DynamoExpressions {
    private static final AttributeValue LIST_TYPE = AttributeValue.fromS("L");

    private final Map<String, String> names = new LinkedHashMap<>();
    private final Map<AttributeValue, String> values = new LinkedHashMap<>();

    /** Returns one DynamoDB expression for all conditions. Returns empty if there are no conditions. */
    Optional<String> conditions(List<ItemCondition> conditions) {
        if (conditions.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(conditions.stream().map(this::condition).collect(joining(" AND ")));
    }

    /** Returns one DynamoDB update expression for all actions. */
    String actions(List<ItemUpdateAction> actions) {
        List<String> sets = new ArrayList<>();
        List<String> removes = new ArrayList<>();
        for (ItemUpdateAction action : actions) {
            String path = path(action.path());
            switch (action) {
                case ItemUpdateAction.Add add -> sets.add(path + " = " + path + " + " + number(add.value()));
                case ItemUpdateAction.AppendToList append -> {
                    List<AttributeValue> elements = append.elements().stream()
                            .map(DynamoItemConverter::of)
                            .toList();
                    sets.add(path + " = list_append(" + path + ", " + value(AttributeValue.fromL(elements)) + ")");
                }
                case ItemUpdateAction.Set set -> sets.add(path + " = " + value(DynamoItemConverter.of(set.value())));
                case ItemUpdateAction.SetFrom from ->
                    sets.add(path + " = " + path(from.source()) + " + " + number(from.added()));
                case ItemUpdateAction.Remove _ -> removes.add(path);
                case ItemUpdateAction.RemoveFirst first -> {
                    // DynamoDB applies all indexes to the old list. Other implementations remove one element after the
                    // other. In descending order, both give the same result.
                    for (int i = first.count() - 1; i >= 0; i--) {
                        removes.add(path + "[" + i + "]");
                    }
                }
            }
        }
        List<String> clauses = new ArrayList<>();
        if (!sets.isEmpty()) {
            clauses.add("SET " + String.join(", ", sets));
        }
        if (!removes.isEmpty()) {
            clauses.add("REMOVE " + String.join(", ", removes));
        }
        return String.join(" ", clauses);
    }

    /**
     * Returns a map from each placeholder in the expressions to its attribute name. Returns empty if there are no
     * names, because DynamoDB rejects an empty map.
     */
    Optional<Map<String, String>> names() {
        return inverted(names);
    }

    /**
     * Returns a map from each placeholder in the expressions to its value. Returns empty if there are no values,
     * because DynamoDB rejects an empty map.
     */
    Optional<Map<String, AttributeValue>> values() {
        return inverted(values);
    }

    private String condition(ItemCondition condition) {
        return switch (condition) {
            case ItemCondition.Absent absent -> "attribute_not_exists(" + path(absent.path()) + ")";
            case ItemCondition.Equals equals ->
                path(equals.path()) + " = " + value(DynamoItemConverter.of(equals.value()));
            case ItemCondition.AtMost atMost -> path(atMost.path()) + " <= " + number(atMost.value());
            case ItemCondition.AtLeast atLeast -> path(atLeast.path()) + " >= " + number(atLeast.value());
            case ItemCondition.ListShorterThan shorter -> {
                String list = path(shorter.path());
                yield listTypeCondition(list) + " AND size(" + list + ") < " + number(shorter.size());
            }
        };
    }

    private String listTypeCondition(String path) {
        return "attribute_type(" + path + ", " + value(LIST_TYPE) + ")";
    }

    private String path(AttributePath path) {
        return name(path.attribute())
                + path.entry().map(entry -> "." + name(entry)).orElse("");
    }

    private String name(String name) {
        return names.computeIfAbsent(name, _ -> "#" + names.size());
    }

    private String number(long number) {
        return value(AttributeValue.fromN(Long.toString(number)));
    }

    private String value(AttributeValue value) {
        return values.computeIfAbsent(value, _ -> ":" + values.size());
    }

    private static <T> Optional<Map<String, T>> inverted(Map<T, String> placeholders) {
        if (placeholders.isEmpty()) {
            return Optional.empty();
        }
        Map<String, T> byPlaceholder = new HashMap<>();
        placeholders.forEach((original, placeholder) -> byPlaceholder.put(placeholder, original));
        return Optional.of(byPlaceholder);
    }
}
