package io.tidemark.schemas.record;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.tidemark.schemas.json.JsonSchemaDocument;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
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

    private static final List<String> UNIONS = List.of("oneOf", "anyOf");

    /** A union with more branches has no shape of its own. Counts also the unions in it. */
    private static final int MAX_BRANCHES = 256;

    private final JsonSchemaDocument document;
    private final JsonChoice.Validator validator;

    JsonShapes(JsonSchemaDocument document, JsonChoice.Validator validator) {
        this.document = document;
        this.validator = validator;
    }

    /** Returns the shape of a value to which all these schemas apply. */
    Shape of(List<JsonNode> schemas) {
        List<JsonNode> parts = withImplied(schemas);
        Set<String> types = typesOf(parts);
        Shape shape = of(types.equals(Set.of("integer", "number")) ? "number" : only(types), parts, parts);
        if (shape != Shape.Scalar.JSON) {
            return shape;
        }
        List<JsonNode> members = membersOf(parts);
        return ofUnion(members.isEmpty() ? List.of(MissingNode.getInstance()) : members, parts);
    }

    private static String only(Set<String> types) {
        return types.size() == 1 ? types.iterator().next() : "";
    }

    /** @param own the parts that the value does not share with the other branches of a union */
    private Shape of(String type, List<JsonNode> parts, List<JsonNode> own) {
        Shape plain = switch (type) {
            case "boolean" -> Shape.Scalar.BOOLEAN;
            case "integer" -> Shape.Scalar.LONG;
            case "number" -> Shape.Scalar.DOUBLE;
            case "string" -> ofString(first(parts, "format").asText());
            case "array" -> ofArray(parts);
            case "object" -> ofObject(parts, own);
            default -> Shape.Scalar.JSON;
        };
        // Connect's converter writes the name of a type as its title.
        return ConnectTypes.of(
                plain,
                first(parts, "title").asText(),
                key -> first(parts, "connect.parameters").path(key).asText(),
                Shape.Scalar.BASE64_BYTES);
    }

    /** Returns the shape of a value to which one of the members applies, and all the common parts. */
    private Shape ofUnion(List<JsonNode> members, List<JsonNode> common) {
        List<JsonChoice.Branch> branches = new ArrayList<>();
        for (JsonNode member : members) {
            List<JsonNode> own = withImplied(List.of(member));
            List<JsonNode> parts = Stream.concat(own.stream(), common.stream()).toList();
            Set<String> types = typesOf(parts);
            if (types.isEmpty() && !first(parts, "type").asText().equals("null")) {
                types = Set.of("");
            }
            for (String type : types) {
                branches.add(new JsonChoice.Branch(member, type, of(type, parts, own)));
            }
        }
        if (branches.isEmpty()) {
            // It can only be null.
            return Shape.Scalar.STRING;
        }
        return branches.stream().allMatch(branch -> branch.shape() == Shape.Scalar.JSON)
                ? Shape.Scalar.JSON
                : JsonChoice.of(branches, validator);
    }

    /** Returns the members of a oneOf or anyOf, and for one that is a union itself, its members. Empty if too many. */
    private List<JsonNode> membersOf(List<JsonNode> parts) {
        List<JsonNode> members = new ArrayList<>(directMembersOf(parts));
        int i = 0;
        for (int steps = 0; i < members.size(); steps++) {
            if (steps > MAX_BRANCHES || members.size() > MAX_BRANCHES) {
                return List.of();
            }
            List<JsonNode> own = withImplied(List.of(members.get(i)));
            List<JsonNode> inner = first(own, "properties").isEmpty() ? directMembersOf(own) : List.of();
            if (inner.isEmpty()) {
                i++;
            } else {
                members.remove(i);
                members.addAll(i, inner);
            }
        }
        return members;
    }

    private static List<JsonNode> directMembersOf(List<JsonNode> parts) {
        return parts.stream()
                .flatMap(part -> UNIONS.stream().map(keyword -> choicesOf(part, keyword)))
                .filter(choices -> choices.size() > 1)
                .findFirst()
                .orElse(List.of());
    }

    private static List<JsonNode> choicesOf(JsonNode part, String keyword) {
        return part.path(keyword)
                .valueStream()
                .filter(choice -> !choice.path("type").asText().equals("null"))
                .limit(MAX_BRANCHES + 1)
                .toList();
    }

    /** Returns what can name an object: its title, the end of its reference, and a property that is constant. */
    private static List<String> namesOf(List<JsonNode> parts) {
        String reference = first(parts, "$ref").asText().replaceFirst("(\\.schema)?(\\.json)?#?$", "");
        Stream<String> constants = parts.stream()
                .flatMap(part -> part.path("properties").valueStream())
                .map(property -> property.path("enum").size() == 1 ? property.at("/enum/0") : property.path("const"))
                .filter(JsonNode::isTextual)
                .map(JsonNode::asText)
                .limit(MAX_PARTS);
        return Stream.concat(
                        Stream.of(first(parts, "title").asText(), reference.substring(reference.lastIndexOf('/') + 1)),
                        constants)
                .filter(name -> !name.isEmpty())
                .distinct()
                .toList();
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
            for (String keyword : UNIONS) {
                List<JsonNode> choices = choicesOf(part, keyword);
                if (choices.size() == 1) {
                    parts.addAll(choices);
                }
            }
        }
        return parts.size() <= MAX_PARTS ? parts : List.of();
    }

    /** Returns the types beside null. Many schemas leave out a type that a keyword implies. */
    private static Set<String> typesOf(List<JsonNode> parts) {
        JsonNode type = first(parts, "type");
        Stream<String> names = type.isMissingNode()
                ? Stream.concat(first(parts, "enum").valueStream(), Stream.of(first(parts, "const")))
                        .filter(value -> !value.isMissingNode())
                        .map(JsonShapes::typeOfValue)
                : (type.isArray() ? type.valueStream() : Stream.of(type)).map(JsonNode::asText);
        Set<String> types =
                names.filter(name -> !name.equals("null")).collect(Collectors.toCollection(LinkedHashSet::new));
        return types.isEmpty() && first(parts, "properties").isObject() ? Set.of("object") : types;
    }

    private static String typeOfValue(JsonNode value) {
        return value.isIntegralNumber() ? "integer" : value.getNodeType().name().toLowerCase(Locale.ROOT);
    }

    private static Shape ofString(String format) {
        return switch (format) {
            case "date-time" -> Shape.Scalar.TIMESTAMP_STRING;
            case "date" -> Shape.Scalar.DATE_STRING;
            default -> Shape.Scalar.STRING;
        };
    }

    private Shape ofArray(List<JsonNode> parts) {
        JsonNode items = first(parts, "items");
        return items.isObject() && first(parts, "prefixItems").isEmpty()
                ? new Shape.ListOf(List.of(items), () -> of(List.of(items)))
                : Shape.Scalar.JSON;
    }

    private Shape ofObject(List<JsonNode> parts, List<JsonNode> own) {
        List<JsonNode> properties = parts.stream()
                .map(part -> part.path("properties"))
                .filter(found -> !found.isEmpty())
                .toList();
        if (!properties.isEmpty()) {
            return new Shape.Struct(properties, namesOf(own), () -> fieldsOf(properties, membersOf(own)));
        }
        JsonNode values = first(parts, "additionalProperties");
        return values.isObject() && first(parts, "patternProperties").isEmpty()
                ? new Shape.MapOf(List.of(values), () -> of(List.of(values)))
                : Shape.Scalar.JSON;
    }

    /** Returns the common properties, and then those that only some members of the object's union have. */
    private Map<String, Shape.Field> fieldsOf(List<JsonNode> properties, List<JsonNode> members) {
        Map<String, Shape.Field> fields = new LinkedHashMap<>();
        byName(properties.stream())
                .forEach((name, schemas) -> fields.put(name, new Shape.Field(List.of(name), of(schemas))));
        byName(members.stream()
                        .flatMap(member -> withImplied(List.of(member)).stream())
                        .map(part -> part.path("properties")))
                .forEach((name, schemas) ->
                        fields.computeIfAbsent(name, _ -> new Shape.Field(List.of(name), ofAny(schemas))));
        return fields;
    }

    private Shape ofAny(List<JsonNode> schemas) {
        return schemas.size() == 1 ? of(schemas) : ofUnion(schemas, List.of());
    }

    private static Map<String, List<JsonNode>> byName(Stream<JsonNode> properties) {
        return properties
                .flatMap(JsonNode::propertyStream)
                .collect(Collectors.groupingBy(
                        Map.Entry::getKey,
                        LinkedHashMap::new,
                        Collectors.mapping(Map.Entry::getValue, Collectors.toList())));
    }

    private static JsonNode first(List<JsonNode> parts, String keyword) {
        return parts.stream()
                .filter(part -> part.has(keyword))
                .map(part -> part.get(keyword))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }
}
