package io.tidemark.layout;

import io.tidemark.common.Bytes;
import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemValue;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the attributes of one item. Throws {@link UnreadableItemException} if an attribute is missing or has the wrong
 * type.
 *
 * @param name describes the item in error messages
 */
record AttributeReader(String name, Item item) {

    long version() {
        return number(ItemFormatVersion.ATTRIBUTE);
    }

    /** Throws if the item has references that its version does not allow. */
    void requireVersionFor(String attribute, List<BatchReference> references) {
        if (BatchReference.layoutOf(references) > version()) {
            throw damaged(attribute, "a list of references of layout " + version());
        }
    }

    long number(String attribute) {
        if (value(attribute) instanceof ItemValue.Number number) {
            return number.value();
        }
        throw damaged(attribute, "a number");
    }

    long number(AttributePath attribute) {
        return number(attribute.attribute());
    }

    long numberOrZero(String attribute) {
        return item.attribute(attribute).isPresent() ? number(attribute) : 0;
    }

    String text(String attribute) {
        if (value(attribute) instanceof ItemValue.Text text) {
            return text.value();
        }
        throw damaged(attribute, "a text");
    }

    Optional<String> optionalText(AttributePath attribute) {
        return item.attribute(attribute.attribute()).map(_ -> text(attribute.attribute()));
    }

    Bytes bytes(String attribute) {
        if (value(attribute) instanceof ItemValue.Blob blob) {
            return blob.value();
        }
        throw damaged(attribute, "bytes");
    }

    List<ItemValue> list(String attribute) {
        if (value(attribute) instanceof ItemValue.Sequence sequence) {
            return sequence.values();
        }
        throw damaged(attribute, "a list");
    }

    Map<String, ItemValue> map(String attribute) {
        if (value(attribute) instanceof ItemValue.Dictionary dictionary) {
            return dictionary.entries();
        }
        throw damaged(attribute, "a map");
    }

    UnreadableItemException damaged(String attribute, String expected) {
        return new UnreadableItemException(name + ": attribute " + attribute + " is not " + expected);
    }

    private ItemValue value(String attribute) {
        return item.attribute(attribute)
                .orElseThrow(() -> new UnreadableItemException(name + ": attribute " + attribute + " is missing"));
    }
}
