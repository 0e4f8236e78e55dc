package io.tidemark.api.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.ErrorTextShortener;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.http.Words;
import io.tidemark.api.route.StrictUtf8Codec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Reads the fields of one JSON object in a request body. Unknown fields are errors. A field with the value null counts
 * as missing.
 */
public final class JsonFieldReader {
    private final String where;
    private final ObjectNode node;

    private JsonFieldReader(String where, ObjectNode node) {
        this.where = where;
        this.node = node;
    }

    /**
     * Creates a reader for a JSON object.
     *
     * @param where the path of the object in the body, such as {@code partitions[2]}; error messages begin with it
     * @param known the names of the allowed fields
     * @throws HttpErrorException 400 if the node is not an object or has an unknown field
     */
    public static JsonFieldReader of(String where, JsonNode node, List<String> known) {
        if (!(node instanceof ObjectNode object)) {
            throw HttpErrorException.badRequest(where + " is not a JSON object. Send an object; its allowed fields are "
                    + String.join(", ", known) + ".");
        }
        for (Map.Entry<String, JsonNode> field : object.properties()) {
            if (!known.contains(field.getKey())) {
                throw HttpErrorException.unknownField(where, ErrorTextShortener.text(field.getKey()), known);
            }
        }
        return new JsonFieldReader(where, object);
    }

    /** Works like {@link #of} for the whole body of a request. */
    public static JsonFieldReader ofBody(String text, List<String> known) {
        return of(StrictJsonMapper.BODY, StrictJsonMapper.read(text), known);
    }

    public Optional<JsonNode> value(String name) {
        return Optional.ofNullable(node.get(name)).filter(value -> !value.isNull());
    }

    /** Returns the first of these fields that the object has. */
    public Optional<String> firstOf(List<String> names) {
        for (String name : names) {
            if (node.hasNonNull(name)) {
                return Optional.of(name);
            }
        }
        return Optional.empty();
    }

    public Optional<String> text(String name) {
        return value(name).map(value -> {
            if (!value.isTextual()) {
                throw invalid(name, "is not a string");
            }
            if (StrictUtf8Codec.encode(value.textValue()).isEmpty()) {
                throw invalid(name, "has an unpaired surrogate");
            }
            return value.textValue();
        });
    }

    public Optional<Boolean> flag(String name) {
        return value(name).map(value -> {
            if (!value.isBoolean()) {
                throw invalid(name, "is neither true nor false");
            }
            return value.booleanValue();
        });
    }

    public Optional<Long> number(String name, long min, long max) {
        return value(name).map(value -> {
            if (!value.isIntegralNumber() || !value.canConvertToLong() || outside(value.longValue(), min, max)) {
                throw invalid(name, "is not a whole number from " + min + " to " + max);
            }
            return value.longValue();
        });
    }

    public <T> Optional<T> choice(String name, Map<String, T> choices) {
        return text(name).map(word -> choice(where, name, word, choices));
    }

    /** Returns the meaning of a word that has been read from the field {@code name}, in any letter case. */
    public static <T> T choice(String where, String name, String word, Map<String, T> choices) {
        return Words.find(choices, word)
                .orElseThrow(() -> invalid(
                        where,
                        name,
                        "is \"" + ErrorTextShortener.text(word) + "\", but must be one of "
                                + String.join(", ", new TreeMap<>(choices).keySet())));
    }

    /** Returns the meaning of one element of the list {@code name}. */
    <T> T wordIn(String name, JsonNode element, Map<String, T> choices) {
        T meaning = element.isTextual() ? choices.get(element.textValue()) : null;
        if (meaning == null) {
            throw invalid(name, "can only have " + String.join(", ", choices.keySet()));
        }
        return meaning;
    }

    /**
     * Returns the elements of an array; an empty list if the field is missing. More than {@code max} elements are an
     * error.
     */
    public List<JsonNode> list(String name, int max) {
        List<JsonNode> values = new ArrayList<>();
        value(name).ifPresent(value -> {
            if (!value.isArray()) {
                throw invalid(name, "is not an array");
            }
            if (value.size() > max) {
                throw invalid(name, "has " + value.size() + " elements, the limit is " + max);
            }
            value.forEach(values::add);
        });
        return values;
    }

    /**
     * Returns all fields as the texts that a query string would have.
     *
     * @param list a field that may be an array; its elements are joined with commas
     * @param json the fields that may be an array or an object, which becomes its JSON
     */
    public Map<String, String> texts(String list, String... json) {
        Map<String, String> texts = new TreeMap<>();
        node.fieldNames()
                .forEachRemaining(name -> value(name).ifPresent(value -> {
                    if (value.isArray() && name.equals(list)) {
                        texts.put(
                                name,
                                value.valueStream().map(JsonNode::toString).collect(Collectors.joining(",")));
                    } else if (value.isContainerNode() && List.of(json).contains(name)) {
                        texts.put(name, StrictJsonMapper.text(value));
                    } else {
                        texts.put(
                                name,
                                value.isNumber() || value.isBoolean()
                                        ? value.asText()
                                        : text(name).orElseThrow());
                    }
                }));
        return texts;
    }

    public <T> T required(String name, Optional<T> value) {
        return value.orElseThrow(() -> invalid(name, "is missing"));
    }

    /**
     * Returns the location of a field in the request body, for the start of an error message. For example,
     * {@code Record 1, key} means the field {@code key} of the first record.
     */
    public String at(String part) {
        return where + ", " + part;
    }

    public HttpErrorException invalid(String name, String reason) {
        return invalid(where, name, reason);
    }

    static HttpErrorException invalid(String where, String name, String reason) {
        HttpErrorException error = HttpErrorException.at(where, name + " " + reason + ".");
        // The name alone does not identify a field of a nested object.
        return where.equals(StrictJsonMapper.BODY) ? error.withReason(name, reason) : error;
    }

    private static boolean outside(long value, long min, long max) {
        return value < min || value > max;
    }
}
