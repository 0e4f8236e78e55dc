package io.tidemark.store;

/**
 * A condition that the stored item must meet before a write changes it. If one condition of a write is false, the write
 * changes nothing. DynamoDB's condition expressions have the same kinds of conditions.
 *
 * <p>If the item has no value at the path, {@link Absent} is true, and every other condition is false.
 */
public sealed interface ItemCondition {

    /** True if the item has no value at the path. */
    record Absent(AttributePath path) implements ItemCondition {}

    /** True if the item's value at the path is equal to {@code value}. */
    record Equals(AttributePath path, ItemValue value) implements ItemCondition {}

    /** True if the item's value at the path is a number, and this number is at most {@code value}. */
    record AtMost(AttributePath path, long value) implements ItemCondition {}

    /** True if the item's value at the path is a number, and this number is at least {@code value}. */
    record AtLeast(AttributePath path, long value) implements ItemCondition {}

    /** True if the item's value at the path is a list with fewer than {@code size} elements. */
    record ListShorterThan(AttributePath path, int size) implements ItemCondition {}

    static ItemCondition absent(AttributePath path) {
        return new Absent(path);
    }

    static ItemCondition equal(AttributePath path, ItemValue value) {
        return new Equals(path, value);
    }

    static ItemCondition atMost(AttributePath path, long value) {
        return new AtMost(path, value);
    }

    static ItemCondition atLeast(AttributePath path, long value) {
        return new AtLeast(path, value);
    }

    static ItemCondition listShorterThan(AttributePath path, int size) {
        return new ListShorterThan(path, size);
    }
}
