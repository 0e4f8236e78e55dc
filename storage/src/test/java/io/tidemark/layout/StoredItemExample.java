package io.tidemark.layout;

import io.tidemark.common.Bytes;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemValue;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Example of a stored item, read from a file. Tests compare encoded items with the example.
 *
 * <p>The first two lines of the file are the partition key and the sort key. Each other line is an attribute or a part
 * of one:
 *
 * <ul>
 *   <li>{@code name N number}, {@code name S text} or {@code name B hex}: a single value
 *   <li>{@code name L hex}: one element of a list
 *   <li>{@code name M entry S text}: one entry of a map
 *   <li>{@code name L} or {@code name M}: an empty list or map
 * </ul>
 */
record StoredItemExample(ItemKey key, Item item) {
    static StoredItemExample read(String name) {
        return read(2, name);
    }

    static StoredItemExample read(int layout, String name) {
        List<String> lines = text(layout, name).lines().toList();
        Map<String, ItemValue> attributes = new HashMap<>();
        for (String line : lines.subList(2, lines.size())) {
            String[] parts = line.split(" ", 3);
            switch (parts[1]) {
                case "L" -> attributes.merge(parts[0], element(parts), StoredItemExample::appended);
                case "M" -> attributes.merge(parts[0], entry(parts), StoredItemExample::joined);
                default -> attributes.put(parts[0], scalar(parts[1], parts[2]));
            }
        }
        return new StoredItemExample(new ItemKey(lines.get(0), lines.get(1)), new Item(attributes));
    }

    /** Returns a copy of the item with {@code attribute} set to {@code value}. */
    Item with(String attribute, ItemValue value) {
        Map<String, ItemValue> attributes = new HashMap<>(item.attributes());
        attributes.put(attribute, value);
        return new Item(attributes);
    }

    /** Returns a copy of the item with {@code attribute} removed. */
    Item without(String attribute) {
        Map<String, ItemValue> attributes = new HashMap<>(item.attributes());
        attributes.remove(attribute);
        return new Item(attributes);
    }

    /** Decodes hexadecimal digits. */
    static Bytes bytes(String hex) {
        return Bytes.wrap(HexFormat.of().parseHex(hex));
    }

    private static ItemValue scalar(String type, String text) {
        return switch (type) {
            case "N" -> ItemValue.of(Long.parseLong(text));
            case "S" -> ItemValue.of(text);
            case "B" -> ItemValue.of(bytes(text));
            default -> throw new IllegalArgumentException(type + " " + text);
        };
    }

    private static ItemValue element(String[] parts) {
        if (parts.length == 2) {
            return ItemValue.Sequence.EMPTY;
        }
        boolean isText = parts[2].startsWith("S ");
        return new ItemValue.Sequence(List.of(isText ? scalar("S", parts[2].substring(2)) : scalar("B", parts[2])));
    }

    private static ItemValue appended(ItemValue one, ItemValue other) {
        List<ItemValue> values = new ArrayList<>(((ItemValue.Sequence) one).values());
        values.addAll(((ItemValue.Sequence) other).values());
        return new ItemValue.Sequence(values);
    }

    private static ItemValue entry(String[] parts) {
        if (parts.length == 2) {
            return ItemValue.Dictionary.EMPTY;
        }
        String[] entry = parts[2].split(" ", 3);
        return new ItemValue.Dictionary(Map.of(entry[0], scalar(entry[1], entry[2])));
    }

    private static ItemValue joined(ItemValue one, ItemValue other) {
        Map<String, ItemValue> entries = new HashMap<>(((ItemValue.Dictionary) one).entries());
        entries.putAll(((ItemValue.Dictionary) other).entries());
        return new ItemValue.Dictionary(entries);
    }

    static String text(String name) {
        return text(2, name);
    }

    static String text(int layout, String name) {
        try (InputStream file = StoredItemExample.class.getResourceAsStream("/layout/v" + layout + "/" + name)) {
            return new String(Objects.requireNonNull(file).readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
