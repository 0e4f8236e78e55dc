package io.tidemark.store;

import io.tidemark.common.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * A conditional update of one stored item.
 *
 * @param conditions must all be true, or the item stays unchanged
 * @param actions one or more changes, applied atomically. Two actions must not change the same value.
 */
public record ItemUpdate(List<ItemCondition> conditions, List<ItemUpdateAction> actions) {
    public ItemUpdate {
        conditions = List.copyOf(conditions);
        actions = List.copyOf(actions);
        if (actions.isEmpty()) {
            throw new IllegalArgumentException("an update needs at least one action");
        }
        for (int i = 0; i < actions.size(); i++) {
            for (int j = 0; j < i; j++) {
                if (actions.get(i).path().overlaps(actions.get(j).path())) {
                    throw new IllegalArgumentException(
                            "two actions of an update change " + actions.get(i).path());
                }
            }
        }
    }

    public static Builder builder() {
        return new Builder();
    }

    /** Builds an {@link ItemUpdate} step by step. Not thread-safe. */
    public static final class Builder {
        private final List<ItemCondition> conditions = new ArrayList<>();
        private final List<ItemUpdateAction> actions = new ArrayList<>();

        private Builder() {}

        public Builder when(ItemCondition condition) {
            conditions.add(condition);
            return this;
        }

        public Builder add(AttributePath path, long value) {
            return act(new ItemUpdateAction.Add(path, value));
        }

        public Builder append(AttributePath path, List<Bytes> elements) {
            return act(new ItemUpdateAction.AppendToList(path, elements));
        }

        public Builder set(AttributePath path, ItemValue value) {
            return act(new ItemUpdateAction.Set(path, value));
        }

        public Builder setFrom(AttributePath path, AttributePath source, long added) {
            return act(new ItemUpdateAction.SetFrom(path, source, added));
        }

        public Builder remove(AttributePath path) {
            return act(new ItemUpdateAction.Remove(path));
        }

        public Builder removeFirst(AttributePath path, int count) {
            return act(new ItemUpdateAction.RemoveFirst(path, count));
        }

        public ItemUpdate build() {
            return new ItemUpdate(conditions, actions);
        }

        private Builder act(ItemUpdateAction action) {
            actions.add(action);
            return this;
        }
    }
}
