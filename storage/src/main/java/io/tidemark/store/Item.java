package io.tidemark.store;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A stored item, like an item in DynamoDB: a map from attribute names to values. Does not contain the item's key.
 * Immutable.
 */
public record Item(Map<String, ItemValue> attributes) {
    public static final Item EMPTY = new Item(Map.of());

    public Item {
        attributes = Attributes.of(attributes);
    }

    public Optional<ItemValue> attribute(String name) {
        return Optional.ofNullable(attributes.get(name));
    }

    /** Returns the value at the path. An attribute that is not a map has no entries. */
    public Optional<ItemValue> valueAt(AttributePath path) {
        Optional<ItemValue> attribute = attribute(path.attribute());
        if (path.entry().isEmpty()) {
            return attribute;
        }
        return attribute
                .filter(ItemValue.Dictionary.class::isInstance)
                .map(value -> ((ItemValue.Dictionary) value)
                        .entries()
                        .get(path.entry().orElseThrow()));
    }

    /** Returns whether all conditions are true for this item. A missing item counts as {@link #EMPTY}. */
    public boolean meets(List<ItemCondition> conditions) {
        return conditions.stream().allMatch(this::meets);
    }

    private boolean meets(ItemCondition condition) {
        return switch (condition) {
            case ItemCondition.Absent absent -> valueAt(absent.path()).isEmpty();
            case ItemCondition.Equals equals -> valueAt(equals.path()).equals(Optional.of(equals.value()));
            case ItemCondition.AtMost atMost ->
                valueAt(atMost.path())
                        .filter(value -> value instanceof ItemValue.Number number && number.value() <= atMost.value())
                        .isPresent();
            case ItemCondition.AtLeast atLeast ->
                valueAt(atLeast.path())
                        .filter(value -> value instanceof ItemValue.Number number && number.value() >= atLeast.value())
                        .isPresent();
            case ItemCondition.ListShorterThan shorter ->
                valueAt(shorter.path())
                        .filter(value -> value instanceof ItemValue.Sequence list
                                && list.values().size() < shorter.size())
                        .isPresent();
        };
    }
}
