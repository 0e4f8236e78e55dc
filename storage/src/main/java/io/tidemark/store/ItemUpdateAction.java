package io.tidemark.store;

import io.tidemark.common.Bytes;
import java.util.List;

/**
 * One change in an {@link ItemUpdate} of an item, such as "add 1 to this number". DynamoDB's update expressions have
 * the same kinds of changes.
 *
 * <p>All actions of an update read the item as it was before the update. An action can change an entry of a map
 * attribute only if the map already exists.
 */
public sealed interface ItemUpdateAction {

    /** Returns the path of the attribute that this action changes. */
    AttributePath path();

    /** Adds {@code value} to the number at the path. The item must already have a number there. */
    record Add(AttributePath path, long value) implements ItemUpdateAction {}

    /** Adds elements to the end of the list at the path. The item must already have a list there. */
    record AppendToList(AttributePath path, List<Bytes> elements) implements ItemUpdateAction {
        public AppendToList {
            elements = List.copyOf(elements);
        }
    }

    record Set(AttributePath path, ItemValue value) implements ItemUpdateAction {}

    /** Sets the value at {@code path} to the number at {@code source} in the same item, plus {@code added}. */
    record SetFrom(AttributePath path, AttributePath source, long added) implements ItemUpdateAction {}

    /** Removes the value at the path from the item. Does nothing if there is no value. */
    record Remove(AttributePath path) implements ItemUpdateAction {}

    /**
     * Removes the first {@code count} elements of the list at the path. If the list has fewer elements, removes all of
     * them.
     */
    record RemoveFirst(AttributePath path, int count) implements ItemUpdateAction {
        public RemoveFirst {
            if (count < 1) {
                throw new IllegalArgumentException("removeFirst needs a count of 1 or more, not " + count);
            }
        }
    }
}
