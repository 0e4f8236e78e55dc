package io.tidemark.schemas.avro;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.common.Bytes;
import io.tidemark.registry.subject.RegistrySettings;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.schemas.format.Conflicts;
import io.tidemark.schemas.format.JsonText;
import io.tidemark.schemas.format.ParsedSchema;
import io.tidemark.schemas.format.ReferencedSchema;
import io.tidemark.schemas.format.SchemaException;
import io.tidemark.schemas.format.SchemaLimits;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;

/** An Avro schema. Invalid names and defaults are accepted, because data can be decoded in spite of them. */
public final class AvroSchema implements ParsedSchema {
    private final String text;
    private final Schema schema;

    private AvroSchema(String text, Schema schema) {
        this.text = text;
        this.schema = schema;
    }

    /** @throws SchemaException if the schema is invalid or too large */
    public static AvroSchema parse(String text, List<ReferencedSchema> references) {
        Schema.Parser parser = new Schema.Parser(NameValidator.NO_VALIDATION).setValidateDefaults(false);
        AvroSize size = new AvroSize();
        for (ReferencedSchema reference : references) {
            parse(JsonText.read(reference.content().text()), parser, size);
        }
        JsonNode json = JsonText.read(text);
        String compact = json.toString();
        return new AvroSchema(compact, parse(json, parser, size));
    }

    private static Schema parse(JsonNode json, Schema.Parser parser, AvroSize size) {
        size.check(json);
        hideBadDefaults(json);
        try {
            return parser.parse(withBareNames(json).toString());
        } catch (RuntimeException e) {
            // Avro reports bad input with many kinds of exceptions, among them NullPointerException.
            throw SchemaException.badSchema(Objects.toString(e.getMessage(), "Avro cannot parse it."));
        } catch (StackOverflowError _) {
            // Among records that use each other, the parser can find a longer way than AvroSize has taken.
            throw SchemaLimits.tooDeep();
        }
    }

    /** Replaces each {"type": "Money"} by "Money". Avro accepted both before 1.12, so registries have both. */
    private static JsonNode withBareNames(JsonNode type) {
        if (type instanceof ArrayNode union) {
            return union.arrayNode()
                    .addAll(union.valueStream().map(AvroSchema::withBareNames).toList());
        }
        if (!type.path("type").isTextual()) {
            return type;
        }
        String kind = type.get("type").asText();
        switch (kind) {
            case "record", "error" -> type.path("fields").forEach(field -> useBareNames(field, "type"));
            case "array" -> useBareNames(type, "items");
            case "map" -> useBareNames(type, "values");
            case "enum", "fixed" -> {}
            default -> {
                return AvroSize.PRIMITIVES.contains(kind) ? type : type.get("type");
            }
        }
        return type;
    }

    private static void useBareNames(JsonNode owner, String key) {
        if (owner instanceof ObjectNode object && object.has(key)) {
            object.set(key, withBareNames(object.get(key)));
        }
    }

    /** Puts a default such as "" of a double into a list. Avro's parser would fail to convert it. */
    private static void hideBadDefaults(JsonNode json) {
        if (json instanceof ObjectNode object) {
            JsonNode fallback = object.path("default");
            if (fallback.isTextual() && isFloatingPoint(object.path("type")) && !isNumber(fallback.asText())) {
                object.putArray("default").add(fallback);
            }
        }
        json.forEach(AvroSchema::hideBadDefaults);
    }

    private static boolean isFloatingPoint(JsonNode type) {
        String name = (type.isObject() ? type.path("type") : type).asText();
        return name.equals("float") || name.equals("double");
    }

    private static boolean isNumber(String text) {
        try {
            var _ = Double.parseDouble(text);
            return true;
        } catch (NumberFormatException _) {
            return false;
        }
    }

    /** Returns Avro's model. It may be recursive, but is within the limits of {@link SchemaLimits}. */
    public Schema schema() {
        return schema;
    }

    @Override
    public SchemaType type() {
        return SchemaType.AVRO;
    }

    @Override
    public String text() {
        return text;
    }

    @Override
    public Bytes normalForm() {
        return Bytes.utf8(AvroNormalForm.of(schema, Set.of()));
    }

    @Override
    public Bytes looseForm() {
        return Bytes.utf8(AvroNormalForm.of(schema, Set.of("avro.java.string")));
    }

    @Override
    public Conflicts conflictsReading(ParsedSchema writer, RegistrySettings.Policy policy) {
        return AvroCompatibility.conflicts(schema, ((AvroSchema) writer).schema);
    }
}
