package io.tidemark.api.search;

import io.tidemark.api.route.StrictUtf8Codec;
import io.tidemark.api.search.FieldNode.Array;
import io.tidemark.api.search.FieldNode.Member;
import io.tidemark.api.search.FieldNode.Struct;
import io.tidemark.common.Bytes;
import io.tidemark.concurrent.WorkMemory;
import io.tidemark.schemas.record.ValueType;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What a {@link FieldScanner} has read of one record. It holds the memory for its tree until it is closed, by the
 * thread that has scanned it.
 *
 * @param key empty if the record has none, or no path needs it; the same holds for {@code value}
 * @param headers only those on a path
 */
record Fields(Optional<Part> key, Optional<Part> value, List<Header> headers, WorkMemory.Share memory)
        implements AutoCloseable {
    private static final String FIELD_VALUE = "value.value";
    private static final Pattern BINARY = Pattern.compile("[\\x00-\\x08\\x0e-\\x1a]");

    /** What a path can lead to: a field inside the key or the value, the whole key or value, or a header. */
    sealed interface Occurrence permits Member, Part, Header {}

    record Header(String name, Optional<Part> value) implements Occurrence {}

    /**
     * A key, a value, or the value of a header.
     *
     * @param bytes its JSON if a schema has decoded it, and otherwise what is stored
     * @param json empty unless the bytes are JSON. Without a schema, a bare number or word does not count as JSON: the
     *     key 1.10 is a string.
     * @param line the fields that a format has found in a value that is not a JSON object or array
     * @param unparsed the text that is left of such a value
     * @param undecoded why a part that names a schema has no JSON
     */
    record Part(
            Bytes bytes,
            ValueType type,
            Optional<FieldNode> json,
            Optional<FieldNode> line,
            Optional<UnparsedText> unparsed,
            Optional<Undecoded> undecoded)
            implements Occurrence {
        /** Returns the object or array that has the part's fields. */
        Optional<FieldNode> tree() {
            return isContainer() ? json : line;
        }

        boolean isContainer() {
            return json.isPresent() && !(json.get() instanceof FieldNode.Scalar);
        }

        /** Returns empty unless the bytes are UTF-8. */
        Optional<String> text() {
            return StrictUtf8Codec.decode(bytes.toByteArray());
        }

        /** Returns the text, or for binary data the base64 form that the parameter {@code key} accepts. */
        String textOrBase64() {
            return text().filter(plain -> !BINARY.matcher(plain).find())
                    .orElseGet(() -> "base64:" + Base64.getEncoder().encodeToString(bytes.toByteArray()));
        }

        /** Returns whether it has a field named {@code value}, which a path {@code value} then means. */
        boolean hasFieldNamedValue() {
            return tree().isPresent()
                    && !find(tree().get(), FIELD_VALUE).values().isEmpty();
        }
    }

    /**
     * @param hasSchema false if the schema is missing. The data may then start with a schema id only by coincidence.
     */
    record Undecoded(String cause, boolean hasSchema) {}

    /**
     * The values at one path, in the order of the record.
     *
     * @param array the path of the outermost array with several elements on the way to them
     */
    record Found(List<? extends Occurrence> values, Optional<String> array) {
        private static final Found NOTHING = new Found(List.of(), Optional.empty());
    }

    /** Returns the path that is meant in this record: for {@code value}, the field of that name if there is one. */
    String meant(String path) {
        return path.equals("value") && value.isPresent() && value.get().hasFieldNamedValue() ? FIELD_VALUE : path;
    }

    /** Returns the key or value in which a path lies. Returns empty for a header. */
    Optional<Part> partOf(String path) {
        if (path.startsWith("value")) {
            return value;
        }
        return path.startsWith("key") ? key : Optional.empty();
    }

    /** Returns the values at a full path, such as {@code key}, {@code headers.source} or {@code value.items.sku}. */
    Found find(String path) {
        if (path.startsWith(EventFilter.HEADERS)) {
            return new Found(headersAt(path), Optional.empty());
        }
        Optional<Part> part = partOf(path);
        if (part.isEmpty()) {
            return Found.NOTHING;
        }
        if (path.indexOf('.') < 0) {
            return new Found(List.of(part.get()), Optional.empty());
        }
        Optional<FieldNode> tree = part.get().tree();
        return tree.isPresent() ? find(tree.get(), path) : Found.NOTHING;
    }

    private List<Header> headersAt(String path) {
        return headers.stream()
                .filter(header -> path.equals(EventFilter.HEADERS + "." + header.name()))
                .toList();
    }

    private static Found find(FieldNode tree, String path) {
        List<Member> values = new ArrayList<>(2);
        int arrayEnd = collect(tree, path, path.indexOf('.') + 1, values);
        return new Found(
                values, arrayEnd < path.length() ? Optional.of(path.substring(0, arrayEnd)) : Optional.empty());
    }

    /** Returns where the path of the outermost array with several elements ends, or else the length of the path. */
    private static int collect(FieldNode node, String path, int from, List<Member> values) {
        int arrayEnd = path.length();
        if (node instanceof Array array) {
            for (int i = 0; i < array.elements().size(); i++) {
                arrayEnd = Math.min(arrayEnd, collect(array.elements().get(i), path, from, values));
            }
            return array.size() > 1 ? from - 1 : arrayEnd;
        }
        if (node instanceof Struct struct) {
            boolean hasMember = false;
            for (int i = 0; i < struct.members().size(); i++) {
                Member member = struct.members().get(i);
                int next = member.after(path, from);
                hasMember |= next >= 0;
                if (next > path.length()) {
                    values.add(member);
                } else if (next >= 0) {
                    arrayEnd = Math.min(arrayEnd, collect(member.value(), path, next, values));
                }
            }
            // A path need not name the branch of a union.
            if (!hasMember && struct.meaning().isPresent()) {
                return collect(struct.meaning().get(), path, from, values);
            }
        }
        return arrayEnd;
    }

    @Override
    public void close() {
        memory.close();
    }
}
