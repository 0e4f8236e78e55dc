package io.tidemark.layout;

import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemValue;
import java.util.HashMap;
import java.util.Map;

/** Builds an item from its attributes. Adds the current {@link ItemFormatVersion} as one more attribute. */
final class ItemBuilder {
    private final Map<String, ItemValue> attributes =
            new HashMap<>(Map.of(ItemFormatVersion.ATTRIBUTE, ItemValue.of(ItemFormatVersion.CURRENT)));

    ItemBuilder set(String attribute, ItemValue value) {
        attributes.put(attribute, value);
        return this;
    }

    ItemBuilder set(AttributePath attribute, ItemValue value) {
        return set(attribute.attribute(), value);
    }

    ItemBuilder setUnlessZero(String attribute, long number) {
        return number == 0 ? this : set(attribute, ItemValue.of(number));
    }

    ItemBuilder version(long version) {
        return set(ItemFormatVersion.ATTRIBUTE, ItemValue.of(version));
    }

    Item build() {
        return new Item(attributes);
    }
}
