package io.tidemark.store;

import io.tidemark.common.Bytes;
import java.util.List;
import java.util.Map;

/** The value of an attribute of an item. Every store returns these values exactly as they were written. */
public sealed interface ItemValue {

    record Number(long value) implements ItemValue {}

    record Text(String value) implements ItemValue {}

    record Blob(Bytes value) implements ItemValue {}

    record Sequence(List<ItemValue> values) implements ItemValue {
        public static final Sequence EMPTY = new Sequence(List.of());

        public Sequence {
            values = List.copyOf(values);
        }
    }

    record Dictionary(Map<String, ItemValue> entries) implements ItemValue {
        public static final Dictionary EMPTY = new Dictionary(Map.of());

        public Dictionary {
            entries = Map.copyOf(entries);
        }
    }

    static ItemValue of(long number) {
        return new Number(number);
    }

    static ItemValue of(String text) {
        return new Text(text);
    }

    static ItemValue of(Bytes bytes) {
        return new Blob(bytes);
    }
}
