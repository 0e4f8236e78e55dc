package io.tidemark.api.contract;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.tidemark.wire.MaxItems;
import io.tidemark.wire.OmitEmpty;
import io.tidemark.wire.OpenEnum;
import io.tidemark.wire.Range;
import io.tidemark.wire.RecordShape;
import io.tidemark.wire.Ref;
import io.tidemark.wire.Request;
import io.tidemark.wire.ResourceKind;
import io.tidemark.wire.Schema;
import io.tidemark.wire.Streamed;
import io.tidemark.wire.WireJson;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Generates the JSON schemas of the records and enums in the module {@code wire}. A top-level type gets a named schema,
 * and a nested one is described where it is used.
 */
final class OpenApiSchemas {
    private static final YAMLMapper YAML = YAMLMapper.builder()
            .enable(YAMLGenerator.Feature.MINIMIZE_QUOTES)
            .enable(YAMLGenerator.Feature.ALWAYS_QUOTE_NUMBERS_AS_STRINGS)
            .enable(YAMLGenerator.Feature.INDENT_ARRAYS_WITH_INDICATOR)
            .disable(YAMLGenerator.Feature.WRITE_DOC_START_MARKER)
            .disable(YAMLGenerator.Feature.SPLIT_LINES)
            .build();

    private final WireJavadoc javadoc;
    private final Map<String, ObjectNode> named = new TreeMap<>();

    private OpenApiSchemas(WireJavadoc javadoc) {
        this.javadoc = javadoc;
    }

    /** Returns the entries for {@code components/schemas}, without indentation. */
    static String yaml(Path sourceFolder) throws IOException, ClassNotFoundException {
        List<Path> sources;
        try (Stream<Path> files = Files.list(sourceFolder)) {
            sources = files.filter(file -> file.getFileName().toString().matches("\\w+\\.java"))
                    .toList();
        }
        OpenApiSchemas schemas = new OpenApiSchemas(new WireJavadoc(sources));
        for (Path source : sources) {
            String name = source.getFileName().toString().replace(".java", "");
            Class<?> type = Class.forName(WireJson.class.getPackageName() + "." + name);
            if ((type.isRecord() && type != OpenEnum.class) || type.isEnum()) {
                schemas.named.put(nameOf(type), schemas.definition(type));
            }
        }
        return YAML.writeValueAsString(schemas.named);
    }

    private static String nameOf(Class<?> type) {
        Schema schema = type.getAnnotation(Schema.class);
        if (schema != null && !schema.name().isEmpty()) {
            return schema.name();
        }
        return type.getSimpleName().replaceFirst("Data$", "");
    }

    private ObjectNode definition(Class<?> type) {
        ObjectNode schema = described(javadoc.of(type), type.isEnum() ? choices(type) : object(type));
        addKeywords(schema, type.getAnnotation(Schema.class));
        return schema;
    }

    private ObjectNode choices(Class<?> type) {
        ObjectNode schema = ofType("string");
        ArrayNode words = schema.putArray("enum");
        List<String> meanings = new ArrayList<>();
        for (Object value : type.getEnumConstants()) {
            Enum<?> constant = (Enum<?>) value;
            words.add(WireJson.word(constant));
            String meaning = javadoc.of(type, constant.name());
            if (!meaning.isEmpty()) {
                meanings.add("* `" + WireJson.word(constant) + "`: " + meaning);
            }
        }
        return described(String.join("\n", meanings), schema);
    }

    private ObjectNode object(Class<?> type) {
        ArrayNode required = YAML.createArrayNode();
        ObjectNode properties = YAML.createObjectNode();
        ResourceKind kind = type.getAnnotation(ResourceKind.class);
        if (kind != null) {
            required.add("kind");
            properties.putObject("kind").put("const", kind.value());
        }
        for (RecordShape.Field field : RecordShape.of(type).fields()) {
            properties.set(field.name(), property(field.component()));
            if (!mayBeAbsent(field.component())) {
                required.add(field.name());
            }
        }
        ObjectNode schema = ofType("object");
        if (!required.isEmpty()) {
            schema.set("required", required);
        }
        schema.set("properties", properties);
        return schema.put("additionalProperties", false);
    }

    private static boolean mayBeAbsent(RecordComponent component) {
        return component.getType() == Optional.class || component.isAnnotationPresent(OmitEmpty.class);
    }

    private ObjectNode property(RecordComponent component) {
        Class<?> owner = component.getDeclaringRecord();
        ObjectNode schema = referenceOf(component).orElseGet(() -> constrained(component));
        // A request may contain null for a field that it leaves out.
        boolean isOptionalInput = Request.class.isAssignableFrom(owner.getNestHost()) && mayBeAbsent(component);
        if (component.getAnnotatedType().isAnnotationPresent(Nullable.class)
                || (isOptionalInput && schema.has("type"))) {
            schema = orNull(schema);
        }
        schema = described(javadoc.of(owner, component.getName()), schema);
        if (!schema.has("default")) {
            return schema;
        }
        // openapi-typescript makes a property required if its default is in the property itself.
        String name = nameOf(owner)
                + Character.toUpperCase(component.getName().charAt(0))
                + component.getName().substring(1);
        named.put(name, schema);
        return reference(name);
    }

    /** Returns the schema that a {@link Ref} names, either on the component or on one of its annotations. */
    private static Optional<ObjectNode> referenceOf(RecordComponent component) {
        return Stream.of(component.getAnnotations())
                .map(annotation -> annotation instanceof Ref ref
                        ? ref
                        : annotation.annotationType().getAnnotation(Ref.class))
                .filter(Objects::nonNull)
                .findFirst()
                .map(ref -> reference(ref.value()));
    }

    private ObjectNode constrained(RecordComponent component) {
        ObjectNode schema = of(component.getGenericType());
        Range range = component.getAnnotation(Range.class);
        if (range != null && range.min() != Long.MIN_VALUE) {
            schema.put("minimum", range.min());
        }
        if (range != null && range.max() != Long.MAX_VALUE) {
            schema.put("maximum", range.max());
        }
        MaxItems maxItems = component.getAnnotation(MaxItems.class);
        if (maxItems != null) {
            schema.put("maxItems", maxItems.value());
        }
        Streamed streamed = component.getAnnotation(Streamed.class);
        if (streamed != null) {
            schema.set("items", reference(streamed.value()));
        }
        addKeywords(schema, component.getAnnotation(Schema.class));
        return schema;
    }

    private ObjectNode of(Type type) {
        if (type instanceof ParameterizedType generic) {
            ObjectNode element = of(List.of(generic.getActualTypeArguments()).getLast());
            if (generic.getRawType() == Optional.class || generic.getRawType() == OpenEnum.class) {
                return element;
            }
            return generic.getRawType() == Map.class
                    ? ofType("object").set("additionalProperties", element)
                    : ofType("array").set("items", element);
        }
        Class<?> plain = (Class<?>) type;
        if (plain.isRecord() || plain.isEnum()) {
            return plain.isMemberClass() ? definition(plain) : reference(nameOf(plain));
        }
        return switch (plain.getSimpleName()) {
            case "String" -> ofType("string");
            case "boolean", "Boolean" -> ofType("boolean");
            case "int", "Integer" -> ofType("integer");
            case "long", "Long" -> ofType("integer").put("format", "int64");
            case "BigDecimal" -> ofType("number");
            case "JsonNode" -> YAML.createObjectNode();
            default -> throw new IllegalArgumentException(type + " has no JSON type");
        };
    }

    private static void addKeywords(ObjectNode schema, Schema annotation) {
        if (annotation == null || annotation.value().isEmpty()) {
            return;
        }
        try {
            schema.setAll((ObjectNode) YAML.readTree(annotation.value()));
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(annotation + " is not YAML", e);
        }
        schema.removeNulls();
    }

    private static ObjectNode orNull(ObjectNode schema) {
        if (!schema.has("type")) {
            return YAML.createObjectNode()
                    .set("oneOf", YAML.createArrayNode().add(schema).add(ofType("null")));
        }
        if (schema.get("enum") instanceof ArrayNode words) {
            words.addNull();
        }
        return schema.set("type", YAML.createArrayNode().add(schema.get("type")).add("null"));
    }

    /** Returns the schema with this text at the beginning of its description. */
    private static ObjectNode described(String text, ObjectNode schema) {
        if (text.isEmpty()) {
            return schema;
        }
        JsonNode more = schema.remove("description");
        return YAML.createObjectNode()
                .put("description", more == null ? text : text + "\n\n" + more.textValue())
                .setAll(schema);
    }

    private static ObjectNode ofType(String type) {
        return YAML.createObjectNode().put("type", type);
    }

    private static ObjectNode reference(String name) {
        return YAML.createObjectNode().put("$ref", "#/components/schemas/" + name);
    }
}
