package io.tidemark.api.contract;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates a TypeScript type for each schema in {@code docs/openapi.yaml}. Constraints such as ranges are dropped. */
final class TypeScriptTypes {
    private static final String HEADER =
            "// Generated from the schemas in docs/openapi.yaml, which also describes the fields. See CONTRIBUTING.md.\n";

    private TypeScriptTypes() {}

    static String of(String openApi) throws JsonProcessingException {
        Map<String, String> types = new TreeMap<>();
        new YAMLMapper()
                .readTree(openApi)
                .at("/components/schemas")
                .forEachEntry(
                        (name, schema) -> types.put(name, "\nexport type " + name + " = " + type(schema, "") + ";\n"));
        return HEADER + String.join("", types.values());
    }

    private static String type(JsonNode schema, String indent) {
        if (schema.has("$ref")) {
            return schema.get("$ref").textValue().replaceFirst(".*/", "");
        }
        if (schema.has("const")) {
            return schema.get("const").toString();
        }
        if (schema.has("enum")) {
            return union(schema.get("enum").valueStream().map(JsonNode::toString));
        }
        JsonNode alternatives = schema.has("oneOf") ? schema.get("oneOf") : schema.path("anyOf");
        if (!alternatives.isEmpty()) {
            return union(alternatives.valueStream().map(each -> type(each, indent)));
        }
        List<String> parts = new ArrayList<>();
        // A part with "if" only narrows what the other parts allow.
        schema.path("allOf")
                .valueStream()
                .filter(part -> !part.has("if"))
                .forEach(part -> parts.add(type(part, indent)));
        JsonNode declared = schema.path("type");
        if (!declared.isMissingNode() && (parts.isEmpty() || schema.has("properties"))) {
            Stream<JsonNode> names = declared.isArray() ? declared.valueStream() : Stream.of(declared);
            parts.add(union(names.map(name -> ofJsonType(name.textValue(), schema, indent))));
        }
        return parts.isEmpty() ? "unknown" : String.join(" & ", parts);
    }

    private static String ofJsonType(String name, JsonNode schema, String indent) {
        return switch (name) {
            case "integer" -> "number";
            case "array" -> arrayOf(type(schema.path("items"), indent));
            case "object" -> object(schema, indent);
            default -> name;
        };
    }

    private static String arrayOf(String element) {
        return element.matches("\\w+") ? element + "[]" : "Array<" + element + ">";
    }

    private static String object(JsonNode schema, String indent) {
        if (!schema.has("properties")) {
            return "Record<string, " + type(schema.path("additionalProperties"), indent) + ">";
        }
        List<String> required =
                schema.path("required").valueStream().map(JsonNode::textValue).toList();
        String inner = indent + "  ";
        return schema.get("properties")
                .propertyStream()
                .map(field -> inner + field.getKey() + (required.contains(field.getKey()) ? ": " : "?: ")
                        + type(field.getValue(), inner) + ";\n")
                .collect(Collectors.joining("", "{\n", indent + "}"));
    }

    private static String union(Stream<String> types) {
        return types.distinct().collect(Collectors.joining(" | "));
    }
}
