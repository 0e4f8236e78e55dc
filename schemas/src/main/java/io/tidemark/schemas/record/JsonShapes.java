package io.tidemark.schemas.record;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.tidemark.schemas.json.JsonSchemaDocument;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes the values that a JSON Schema allows. In doubt, the shape is {@link Shape.Scalar#JSON}. */
final class JsonShapes {
    /** The limit for the schemas that apply to one value. It also ends a circle of references. */
    private static final int MAX_PARTS = 32;

    private final JsonSchemaDocument document;

    JsonShapes(JsonSchemaDocument document) {
        this.document = document;
    }

    /** Returns the shape of a value to which all these schemas apply. */
    Shape of(List<JsonNode> schemas) {
        List<JsonNode> parts = withImplied(schemas);
        return switch (typeOf(parts)) {
            case "boolean" -> Shape.Scalar.BOOLEAN;
            case "integer" -> Shape.Scalar.LONG;
            case "number" -> Shape.Scalar.DOUBLE;
            case "string" -> ofString(first(parts, "format").asText());
            case "array" -> ofArray(parts);
            case "object" -> ofObject(parts);
            default -> Shape.Scalar.JSON;
        };
    }

    /** Adds the targets of references, the members of allOf, and the only choice beside null. Empty if too many. */
    private List<JsonNode> withImplied(List<JsonNode> schemas) {
        List<JsonNode> parts = new ArrayList<>(schemas);
        for (int i = 0; i < parts.size() && parts.size() <= MAX_PARTS; i++) {
            JsonNode part = parts.get(i);
            if (part.has("$ref")) {
                parts.add(document.target(part));
            }
            part.path("allOf").valueStream().limit(MAX_PARTS).forEach(parts::add);
            for (String keyword : List.of("oneOf", "anyOf")) {
                List<JsonNode> choices = part.path(keyword)
                        .valueStream()
                        .filter(choice -> !choice.path("type").asText().equals("null"))
                        .limit(2)
                        .toList();
                if (choices.size() == 1) {
                    parts.addAll(choices);
                }
            }
        }
        return parts.size() <= MAX_PARTS ? parts : List.of();
    }

    /** Returns the only type beside null, or an empty string. Many schemas leave out a type that a keyword implies. */
    private static String typeOf(List<JsonNode> parts) {
        JsonNode type = first(parts, "type");
        Stream<String> names = type.isMissingNode()
                ? Stream.concat(first(parts, "enum").valueStream(), Stream.of(first(parts, "const")))
                        .filter(value -> !value.isMissingNode())
                        .map(JsonShapes::typeOfValue)
                : (type.isArray() ? type.valueStream() : Stream.of(type)).map(JsonNode::asText);
        Set<String> types = names.filter(name -> !name.equals("null")).collect(Collectors.toSet());
        if (types.isEmpty()) {
            return first(parts, "properties").isObject() ? "object" : "";
        }
        if (types.equals(Set.of("integer", "number"))) {
            return "number";
        }
        return types.size() == 1 ? types.iterator().next() : "";
    }

    private static String typeOfValue(JsonNode value) {
        return value.isIntegralNumber() ? "integer" : value.getNodeType().name().toLowerCase(Locale.ROOT);
    }

    private static Shape ofString(String format) {
        return switch (format) {
            case "date-time" -> Shape.Scalar.TIMESTAMP;
            case "date" -> Shape.Scalar.DATE;
            default -> Shape.Scalar.STRING;
        };
    }

    private Shape ofArray(List<JsonNode> parts) {
        JsonNode items = first(parts, "items");
        return items.isObject() && first(parts, "prefixItems").isEmpty()
                ? new Shape.ListOf(List.of(items), () -> of(List.of(items)))
                : Shape.Scalar.JSON;
    }

    private Shape ofObject(List<JsonNode> parts) {
        List<JsonNode> properties = parts.stream()
                .map(part -> part.path("properties"))
                .filter(found -> !found.isEmpty())
                .toList();
        if (!properties.isEmpty()) {
            return new Shape.Struct(properties, () -> fieldsOf(properties));
        }
        JsonNode values = first(parts, "additionalProperties");
        return values.isObject() && first(parts, "patternProperties").isEmpty()
                ? new Shape.MapOf(List.of(values), () -> of(List.of(values)))
                : Shape.Scalar.JSON;
    }

    private Map<String, Shape> fieldsOf(List<JsonNode> properties) {
        Map<String, Shape> fields = new LinkedHashMap<>();
        properties.stream()
                .flatMap(JsonNode::propertyStream)
                .forEach(property -> fields.computeIfAbsent(
                        property.getKey(),
                        name -> of(properties.stream()
                                .filter(each -> each.has(name))
                                .map(each -> each.get(name))
                                .toList())));
        return fields;
    }

    private static JsonNode first(List<JsonNode> parts, String keyword) {
        return parts.stream()
                .filter(part -> part.has(keyword))
                .map(part -> part.get(keyword))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }
}
