package io.tidemark.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.schemas.format.SchemaException;
import io.tidemark.schemas.format.SchemaPath;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** The keywords of all drafts of JSON Schema, by the shape of their values. */
final class Keywords {
    static final String REF = "$ref";
    static final Set<String> TYPES = Set.of("null", "boolean", "integer", "number", "string", "array", "object");

    /** The value is a schema. That of {@code items} can also be a list. */
    static final Set<String> WITH_SCHEMA = Set.of(
            "additionalItems",
            "additionalProperties",
            "contains",
            "else",
            "if",
            "items",
            "not",
            "propertyNames",
            "then",
            "unevaluatedItems",
            "unevaluatedProperties");

    static final Set<String> WITH_LIST = Set.of("allOf", "anyOf", "oneOf", "prefixItems");

    /** The value has a schema for each name. In {@code dependencies}, a name can also have a list of names. */
    static final Set<String> WITH_MAP =
            Set.of("$defs", "definitions", "dependencies", "dependentSchemas", "patternProperties", "properties");

    static final Set<String> WITH_NUMBER = Set.of(
            "maxContains",
            "maximum",
            "maxItems",
            "maxLength",
            "maxProperties",
            "minContains",
            "minimum",
            "minItems",
            "minLength",
            "minProperties",
            "multipleOf");

    /** The other keywords that can make a value invalid. */
    private static final Set<String> WITH_VALUE = Set.of(
            "$dynamicRef",
            "$recursiveRef",
            "const",
            "dependentRequired",
            "enum",
            "exclusiveMaximum",
            "exclusiveMinimum",
            "format",
            "pattern",
            "required",
            "type",
            "uniqueItems");

    private Keywords() {}

    /** Returns whether a keyword can make a value invalid. Titles, definitions and unknown keywords cannot. */
    static boolean isConstraint(String keyword) {
        return keyword.equals(REF)
                || WITH_SCHEMA.contains(keyword)
                || WITH_LIST.contains(keyword)
                || WITH_NUMBER.contains(keyword)
                || WITH_VALUE.contains(keyword)
                || (WITH_MAP.contains(keyword) && !keyword.equals("$defs") && !keyword.equals("definitions"));
    }

    /**
     * Passes on each schema directly inside a schema.
     *
     * @throws SchemaException if the value of a keyword has the wrong shape
     */
    static void forEachPart(JsonNode schema, SchemaPath path, BiConsumer<JsonNode, SchemaPath> action) {
        schema.forEachEntry((keyword, value) -> {
            SchemaPath at = path.child(keyword);
            if (WITH_LIST.contains(keyword) || (keyword.equals("items") && value.isArray())) {
                require(value.isArray(), at, "a list of schemas");
                for (int i = 0; i < value.size(); i++) {
                    action.accept(value.get(i), at.child(String.valueOf(i)));
                }
            } else if (WITH_MAP.contains(keyword)) {
                require(value.isObject(), at, "an object");
                value.propertyStream()
                        .filter(entry -> !(keyword.equals("dependencies")
                                && entry.getValue().isArray()))
                        .forEach(entry -> action.accept(entry.getValue(), at.child(entry.getKey())));
            } else if (WITH_SCHEMA.contains(keyword)) {
                action.accept(value, at);
            } else {
                checkValue(keyword, value, at);
            }
        });
    }

    private static void checkValue(String keyword, JsonNode value, SchemaPath path) {
        switch (keyword) {
            case "type" ->
                require(
                        (value.isArray() ? value.valueStream() : Stream.of(value))
                                .allMatch(type -> TYPES.contains(type.asText()) && type.isTextual()),
                        path,
                        "one or more of " + String.join(", ", new TreeSet<>(TYPES)));
            case "enum" -> require(value.isArray(), path, "a list");
            // Draft 3 has "required": true in a property. Validators ignore it.
            case "required" -> require(value.isArray() || value.isBoolean(), path, "a list of names");
            case "exclusiveMaximum", "exclusiveMinimum" ->
                require(value.isNumber() || value.isBoolean(), path, "a number");
            case REF, "$dynamicRef", "$recursiveRef", "pattern" -> require(value.isTextual(), path, "a string");
            default -> require(value.isNumber() || !WITH_NUMBER.contains(keyword), path, "a number");
        }
    }

    static void require(boolean holds, SchemaPath path, String expected) {
        if (!holds) {
            throw SchemaException.badSchema(path + " must be " + expected + ".");
        }
    }
}
