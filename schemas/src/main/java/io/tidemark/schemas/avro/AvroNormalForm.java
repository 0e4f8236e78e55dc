package io.tidemark.schemas.avro;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.schemas.format.JsonText;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.avro.JsonProperties;
import org.apache.avro.Schema;
import org.apache.avro.util.internal.Accessor;
import org.jspecify.annotations.Nullable;

/**
 * Writes an Avro schema with full names and sorted keys. Unlike Avro's canonical form, it keeps docs, defaults and
 * logical types. Avro's {@code toString} is not used, because it may change with the library, and stored hashes may not.
 */
final class AvroNormalForm {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final Set<String> ignoredProperties;
    /** A named type is written once. Later uses have its number, because a name can be long. */
    private final Map<String, Integer> numbers = new HashMap<>();

    private AvroNormalForm(Set<String> ignoredProperties) {
        this.ignoredProperties = ignoredProperties;
    }

    static String of(Schema schema, Set<String> ignoredProperties) {
        return JsonText.normalForm(new AvroNormalForm(ignoredProperties).type(schema));
    }

    private JsonNode type(Schema schema) {
        ObjectNode json = NODES.objectNode().put("type", schema.getType().getName());
        if (AvroCompatibility.isNamed(schema)) {
            Integer number = numbers.putIfAbsent(schema.getFullName(), numbers.size());
            if (number != null) {
                return NODES.numberNode(number);
            }
            describe(json, schema.getFullName(), schema.getDoc(), schema.getAliases());
        }
        switch (schema.getType()) {
            case RECORD ->
                json.putArray("fields")
                        .addAll(schema.getFields().stream().map(this::field).toList());
            case UNION ->
                json.putArray("types")
                        .addAll(schema.getTypes().stream().map(this::type).toList());
            case ARRAY -> json.set("items", type(schema.getElementType()));
            case MAP -> json.set("values", type(schema.getValueType()));
            case FIXED -> json.put("size", schema.getFixedSize());
            case ENUM ->
                schema.getEnumSymbols()
                        .forEach(json.put("default", schema.getEnumDefault()).putArray("symbols")::add);
            default -> {}
        }
        return withProperties(json, schema);
    }

    private JsonNode field(Schema.Field field) {
        ObjectNode json = NODES.objectNode().put("order", field.order().name());
        describe(json, field.name(), field.doc(), field.aliases());
        json.set("type", type(field.schema()));
        if (field.hasDefaultValue()) {
            json.set("default", withStableNumbers(Accessor.defaultValue(field)));
        }
        return withProperties(json, field);
    }

    private static void describe(ObjectNode json, String name, @Nullable String doc, Set<String> aliases) {
        new TreeSet<>(aliases).forEach(json.put("name", name).put("doc", doc).putArray("aliases")::add);
    }

    private JsonNode withProperties(ObjectNode json, JsonProperties owner) {
        owner.forEachProperty((name, value) -> {
            if (!ignoredProperties.contains(name)) {
                json.withObjectProperty("properties").set(name, withStableNumbers(asJson(value)));
            }
        });
        return json;
    }

    /** Avro gives a property as maps, lists and simple values, with its own object for null. */
    private static JsonNode asJson(@Nullable Object value) {
        return switch (value) {
            case Map<?, ?> map -> {
                ObjectNode object = NODES.objectNode();
                map.forEach((name, entry) -> object.set(String.valueOf(name), asJson(entry)));
                yield object;
            }
            case Collection<?> list ->
                NODES.arrayNode()
                        .addAll(list.stream().map(AvroNormalForm::asJson).toList());
            case Double number -> NODES.numberNode(number.doubleValue());
            case Number number -> NODES.numberNode(number.longValue());
            case Boolean flag -> NODES.booleanNode(flag);
            case String text -> NODES.textNode(text);
            case null, default -> NODES.nullNode();
        };
    }

    private static JsonNode withStableNumbers(JsonNode value) {
        if (value.isDouble()) {
            double number = value.doubleValue();
            return Double.isFinite(number)
                    ? DecimalNode.valueOf(JsonText.decimal(number))
                    : NODES.textNode(value.asText());
        }
        if (value.isArray()) {
            return NODES.arrayNode()
                    .addAll(value.valueStream()
                            .map(AvroNormalForm::withStableNumbers)
                            .toList());
        }
        if (value.isObject()) {
            ObjectNode object = NODES.objectNode();
            value.forEachEntry((name, entry) -> object.set(name, withStableNumbers(entry)));
            return object;
        }
        return value;
    }
}
