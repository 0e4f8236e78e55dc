package io.tidemark.wire;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Converts the records of this package to and from JSON trees. Jackson's data binding could do the same, but setting it
 * up made each CLI command start up to 24 percent slower.
 *
 * <p>A client can be older or newer than the API, so reading is lenient. Unknown fields are ignored. An unknown
 * enum constant is null, so a field that clients print or send back is an {@link OpenEnum}. A missing field is empty,
 * zero, false or null. The API does not read its requests with this class, because it must reject and explain mistakes.
 */
public final class WireJson {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private WireJson() {}

    /** A JSON value does not have the type of its component. */
    private static final class WrongTypeException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    public static ObjectNode tree(Record record) {
        ObjectNode json = NODES.objectNode();
        if (record instanceof Resource resource) {
            json.put("kind", resource.kind());
        }
        for (RecordShape.Field field : RecordShape.of(record.getClass()).fields()) {
            Object value = field.valueIn(record);
            if (!isOmitted(field.component(), value)) {
                json.set(field.name(), node(value));
            }
        }
        return json;
    }

    private static boolean isOmitted(RecordComponent component, @Nullable Object value) {
        if (value instanceof Optional<?> optional) {
            return optional.isEmpty();
        }
        boolean isEmpty = Boolean.FALSE.equals(value) || (value instanceof List<?> list && list.isEmpty());
        return isEmpty
                && (component.isAnnotationPresent(OmitEmpty.class) || component.isAnnotationPresent(Streamed.class));
    }

    private static JsonNode node(@Nullable Object value) {
        return switch (value) {
            case null -> NODES.nullNode();
            case String text -> NODES.textNode(text);
            case Long number -> NODES.numberNode(number);
            case Integer number -> NODES.numberNode(number);
            case BigDecimal number -> NODES.numberNode(number);
            case Boolean flag -> NODES.booleanNode(flag);
            case Enum<?> constant -> NODES.textNode(word(constant));
            case OpenEnum<?> constant -> NODES.textNode(constant.word());
            case Record record -> tree(record);
            case Optional<?> present -> node(present.orElseThrow());
            case List<?> list ->
                NODES.arrayNode().addAll(list.stream().map(WireJson::node).toList());
            case Map<?, ?> map -> {
                ObjectNode json = NODES.objectNode();
                map.forEach((key, entry) -> json.set((String) key, node(entry)));
                yield json;
            }
            case JsonNode json -> json;
            default -> throw new IllegalArgumentException(value.getClass() + " has no JSON form");
        };
    }

    /** Returns empty unless the JSON is an object whose fields have the types of the record's components. */
    public static <T extends Record> Optional<T> read(JsonNode json, Class<T> type) {
        try {
            return Optional.ofNullable(type.cast(value(json, type)));
        } catch (WrongTypeException _) {
            return Optional.empty();
        }
    }

    private static @Nullable Object value(JsonNode json, Type type) {
        boolean isAbsent = json.isMissingNode() || json.isNull();
        if (type instanceof ParameterizedType generic) {
            Type element = List.of(generic.getActualTypeArguments()).getLast();
            if (generic.getRawType() == Optional.class) {
                return isAbsent ? Optional.empty() : Optional.ofNullable(value(json, element));
            }
            if (generic.getRawType() == OpenEnum.class) {
                require(isAbsent || json.isTextual());
                return isAbsent ? null : new OpenEnum<>(json.textValue());
            }
            if (generic.getRawType() == List.class) {
                require(isAbsent || json.isArray());
                return json.valueStream().map(each -> value(each, element)).toList();
            }
            require(isAbsent || json.isObject());
            Map<String, @Nullable Object> map = new LinkedHashMap<>();
            json.forEachEntry((key, each) -> map.put(key, value(each, element)));
            return map;
        }
        Class<?> plain = (Class<?>) type;
        if (plain == JsonNode.class) {
            return json;
        }
        if (isAbsent && !plain.isPrimitive()) {
            return null;
        }
        if (plain.isRecord()) {
            require(json.isObject());
            return RecordShape.of(plain)
                    .create(field ->
                            value(json.path(field.name()), field.component().getGenericType()));
        }
        return scalar(json, plain, isAbsent);
    }

    private static @Nullable Object scalar(JsonNode json, Class<?> type, boolean isAbsent) {
        if (type == String.class || type.isEnum()) {
            require(json.isTextual());
            return type.isEnum() ? constantsByWord(type).get(json.textValue()) : json.textValue();
        }
        if (type == boolean.class || type == Boolean.class) {
            require(isAbsent || json.isBoolean());
            return json.booleanValue();
        }
        if (type == int.class || type == Integer.class) {
            require(isAbsent || (json.isIntegralNumber() && json.canConvertToInt()));
            return json.intValue();
        }
        if (type == long.class || type == Long.class) {
            require(isAbsent || (json.isIntegralNumber() && json.canConvertToLong()));
            return json.longValue();
        }
        require(type == BigDecimal.class && json.isNumber());
        return json.decimalValue();
    }

    private static void require(boolean hasRightType) {
        if (!hasRightType) {
            throw new WrongTypeException();
        }
    }

    /** Returns the string that an enum constant is in JSON. */
    public static String word(Enum<?> constant) {
        return constant instanceof LowerCase lower ? lower.word() : constant.name();
    }

    /** Returns the constants of an enum by their JSON strings, in the order of their declaration. */
    public static <T> Map<String, T> constantsByWord(Class<T> type) {
        Map<String, T> constants = new LinkedHashMap<>();
        for (T constant : type.getEnumConstants()) {
            constants.put(word((Enum<?>) constant), constant);
        }
        return constants;
    }
}
