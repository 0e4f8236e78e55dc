package io.tidemark.lake;

import static java.nio.charset.StandardCharsets.UTF_16;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * What a table remembers about its derived columns beyond their names and types, such as the number of a Protobuf
 * field. It is stored in a property of the table, in the commit that adds the columns. Tags are only added.
 *
 * <p>A column has no tags if release 0.4.0 or another program has added it, until a schema names it.
 */
final class ColumnTags {
    static final String PROPERTY = "tidemark.column-tags";

    /** Beyond this, a table learns no more names for its columns. A new column still gets what finds it again. */
    private static final int MAX_TAGS = 5_000;

    private static final int MAX_TAG_CHARS = 200;
    private static final ObjectMapper JSON = new ObjectMapper();

    /** By the path of the column, such as {@code items[].price}. */
    private final Map<String, List<String>> tags = new TreeMap<>();

    private int count;

    private ColumnTags(Map<String, List<String>> given) {
        given.forEach((path, list) -> list.forEach(tag -> add(path, tag)));
    }

    static ColumnTags decode(Map<String, String> properties) {
        try {
            return new ColumnTags(JSON.readValue(properties.getOrDefault(PROPERTY, "{}"), new TypeReference<>() {}));
        } catch (JsonProcessingException _) {
            throw new TableException("Another program has changed the property " + PROPERTY + ". Undo the change, or"
                    + " drop the table to copy the topic again.");
        }
    }

    String encode() {
        return JSON.valueToTree(tags).toString();
    }

    ColumnTags copy() {
        return new ColumnTags(tags);
    }

    /** Returns the tag that says that a column has this id of this kind. */
    static String tag(String kind, String id) {
        String tag = kind + " " + id;
        // UTF-8 cannot store half of a surrogate pair, which a name in JSON can have.
        return tag.length() <= MAX_TAG_CHARS && tag.chars().noneMatch(each -> Character.isSurrogate((char) each))
                ? tag
                : kind + " #" + UUID.nameUUIDFromBytes(id.getBytes(UTF_16));
    }

    List<String> of(String path) {
        return tags.getOrDefault(path, List.of());
    }

    boolean has(String path, String tag) {
        return of(path).contains(tag);
    }

    boolean hasKind(String path, String kind) {
        return of(path).stream().anyMatch(tag -> tag.startsWith(kind + " "));
    }

    void add(String path, String tag) {
        if (!has(path, tag)) {
            tags.computeIfAbsent(path, _ -> new ArrayList<>()).add(tag);
            count++;
        }
    }

    void addIfFits(String path, List<String> more) {
        more.stream().takeWhile(_ -> count < MAX_TAGS).forEach(tag -> add(path, tag));
    }

    /** Removes what is left of a column that another program has dropped. Call this before its name is used again. */
    void forget(String path) {
        tags.keySet().removeIf(each -> isWithin(each, path));
        count = tags.values().stream().mapToInt(List::size).sum();
    }

    /** Gives the tags of a column, and of all that is in it, to its new name. */
    void move(String from, String to) {
        forget(to);
        for (String path : List.copyOf(tags.keySet())) {
            if (isWithin(path, from)) {
                of(path).forEach(tag -> add(to + path.substring(from.length()), tag));
            }
        }
        forget(from);
    }

    private static boolean isWithin(String path, String column) {
        return path.equals(column) || path.startsWith(column + ".") || path.startsWith(column + "[");
    }

    boolean isSameAs(ColumnTags other) {
        return tags.equals(other.tags);
    }
}
