package io.tidemark.store.embedded;

import io.tidemark.store.AttributePath;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemUpdateAction;
import io.tidemark.store.ItemValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Computes how a conditional write changes an item, with the same results as in DynamoDB. Does not store the changed
 * item.
 */
final class ItemUpdateEvaluator {

    private ItemUpdateEvaluator() {}

    static ConditionalWriteResult<Item> put(Optional<Item> current, Item item, List<ItemCondition> conditions) {
        if (!current.orElse(Item.EMPTY).meets(conditions)) {
            return new ConditionalWriteResult.ConditionFailed<>(current);
        }
        return new ConditionalWriteResult.Applied<>(item);
    }

    /**
     * Checks the conditions of an update, and applies its actions to a copy of the item.
     *
     * @throws IllegalArgumentException if an action does not fit the item, for example if it adds a number to a list
     */
    static ConditionalWriteResult<Item> update(Optional<Item> current, ItemUpdate update) {
        Item before = current.orElse(Item.EMPTY);
        if (!before.meets(update.conditions())) {
            return new ConditionalWriteResult.ConditionFailed<>(current);
        }
        Map<String, ItemValue> after = new HashMap<>(before.attributes());
        for (ItemUpdateAction action : update.actions()) {
            apply(action, before, after);
        }
        return new ConditionalWriteResult.Applied<>(new Item(after));
    }

    private static void apply(ItemUpdateAction action, Item before, Map<String, ItemValue> after) {
        AttributePath path = action.path();
        switch (action) {
            case ItemUpdateAction.Add add -> write(after, path, sum(before, path, add.value()));
            case ItemUpdateAction.AppendToList append -> {
                List<ItemValue> values = new ArrayList<>(listAt(before, path));
                append.elements().forEach(element -> values.add(new ItemValue.Blob(element)));
                write(after, path, new ItemValue.Sequence(values));
            }
            case ItemUpdateAction.Set set -> write(after, path, set.value());
            case ItemUpdateAction.SetFrom from -> write(after, path, sum(before, from.source(), from.added()));
            case ItemUpdateAction.Remove _ -> remove(after, path);
            case ItemUpdateAction.RemoveFirst first -> {
                List<ItemValue> values = listAt(before, path);
                int removed = Math.min(first.count(), values.size());
                write(after, path, new ItemValue.Sequence(values.subList(removed, values.size())));
            }
        }
    }

    private static ItemValue sum(Item before, AttributePath path, long added) {
        if (!(valueAt(before, path) instanceof ItemValue.Number number)) {
            throw new IllegalArgumentException("the value at " + path + " is not a number");
        }
        try {
            return new ItemValue.Number(Math.addExact(number.value(), added));
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException("the number at " + path + " would need more than 64 bits", e);
        }
    }

    private static List<ItemValue> listAt(Item before, AttributePath path) {
        return before.valueAt(path)
                .filter(ItemValue.Sequence.class::isInstance)
                .map(value -> ((ItemValue.Sequence) value).values())
                .orElseThrow(() -> new IllegalArgumentException("there is no list at " + path));
    }

    private static ItemValue valueAt(Item item, AttributePath path) {
        return item.valueAt(path).orElseThrow(() -> new IllegalArgumentException("there is no value at " + path));
    }

    private static void write(Map<String, ItemValue> after, AttributePath path, ItemValue value) {
        if (path.entry().isEmpty()) {
            after.put(path.attribute(), value);
            return;
        }
        Map<String, ItemValue> entries = new HashMap<>(dictionaryIn(after, path));
        entries.put(path.entry().orElseThrow(), value);
        after.put(path.attribute(), new ItemValue.Dictionary(entries));
    }

    private static void remove(Map<String, ItemValue> after, AttributePath path) {
        if (path.entry().isEmpty()) {
            after.remove(path.attribute());
            return;
        }
        Map<String, ItemValue> entries = new HashMap<>(dictionaryIn(after, path));
        entries.remove(path.entry().orElseThrow());
        after.put(path.attribute(), new ItemValue.Dictionary(entries));
    }

    /** Returns the map attribute that contains {@code path}, including the changes that the update has made so far. */
    private static Map<String, ItemValue> dictionaryIn(Map<String, ItemValue> after, AttributePath path) {
        if (after.get(path.attribute()) instanceof ItemValue.Dictionary dictionary) {
            return dictionary.entries();
        }
        throw new IllegalArgumentException("there is no dictionary that can contain " + path);
    }
}
