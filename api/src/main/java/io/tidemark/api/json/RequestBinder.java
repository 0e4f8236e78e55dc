package io.tidemark.api.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.wire.MaxItems;
import io.tidemark.wire.OmitEmpty;
import io.tidemark.wire.Range;
import io.tidemark.wire.RecordShape;
import io.tidemark.wire.Request;
import io.tidemark.wire.WireJson;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Reads the body of a request into its record. Unlike {@link WireJson}, it names the field that is wrong and says what
 * it must be, because it reads each component with a {@link JsonFieldReader}.
 */
public final class RequestBinder {
    private RequestBinder() {}

    /** One field of an object in the body, and the component that gets its value. */
    private record Field(JsonFieldReader object, String name, RecordComponent component) {}

    /** @throws HttpErrorException 400 if a field is unknown, missing, of the wrong type or out of range */
    public static <T extends Record & Request> T read(String body, Class<T> type) {
        return read(StrictJsonMapper.read(body), type);
    }

    public static <T extends Record & Request> T read(JsonNode body, Class<T> type) {
        return type.cast(record(StrictJsonMapper.BODY, body, type));
    }

    /** Returns the error for a field of the body that fails a later check. */
    public static HttpErrorException invalid(String name, String reason) {
        return JsonFieldReader.invalid(StrictJsonMapper.BODY, name, reason);
    }

    /** Returns the error for a field of an object in a list. */
    public static HttpErrorException invalid(String list, int index, String name, String reason) {
        return JsonFieldReader.invalid(elementOf(list, index), name, reason);
    }

    private static String elementOf(String list, int index) {
        return list + "[" + index + "]";
    }

    private static Object record(String where, JsonNode json, Class<?> type) {
        RecordShape shape = RecordShape.of(type);
        JsonFieldReader object = JsonFieldReader.of(where, json, shape.names());
        return shape.create(field -> component(new Field(object, field.name(), field.component())));
    }

    private static Object component(Field field) {
        RecordComponent component = field.component();
        Type type = component.getGenericType();
        if (component.getType() == Optional.class) {
            return value(field, elementType(type));
        }
        Optional<?> value = value(field, type);
        if (value.isEmpty() && component.isAnnotationPresent(OmitEmpty.class)) {
            return type == boolean.class ? false : List.of();
        }
        return field.object().required(field.name(), value);
    }

    private static Optional<?> value(Field field, Type type) {
        JsonFieldReader object = field.object();
        if (object.value(field.name()).isEmpty()) {
            return Optional.empty();
        }
        if (type == JsonNode.class) {
            return object.value(field.name());
        }
        if (type == String.class) {
            return object.text(field.name());
        }
        if (type == boolean.class || type == Boolean.class) {
            return object.flag(field.name());
        }
        if (type == int.class || type == Integer.class) {
            return number(field, Integer.MIN_VALUE, Integer.MAX_VALUE).map(Long::intValue);
        }
        if (type == long.class || type == Long.class) {
            return number(field, Long.MIN_VALUE, Long.MAX_VALUE);
        }
        if (type instanceof Class<?> choices && choices.isEnum()) {
            return object.choice(field.name(), WireJson.constantsByWord(choices));
        }
        return Optional.of(list(field, (Class<?>) elementType(type)));
    }

    private static Optional<Long> number(Field field, long typeMin, long typeMax) {
        Range range = field.component().getAnnotation(Range.class);
        if (range == null) {
            return field.object().number(field.name(), typeMin, typeMax);
        }
        long min = Math.max(typeMin, range.min());
        long max = Math.min(typeMax, range.max());
        return field.object().number(field.name(), min, max);
    }

    private static List<Object> list(Field field, Class<?> elementType) {
        MaxItems limit = Objects.requireNonNull(field.component().getAnnotation(MaxItems.class), field.name());
        List<Object> values = new ArrayList<>();
        for (JsonNode element : field.object().list(field.name(), limit.value())) {
            values.add(element(field, values.size(), element, elementType));
        }
        return values;
    }

    private static Object element(Field list, int index, JsonNode json, Class<?> type) {
        if (type == JsonNode.class) {
            return json;
        }
        if (type.isRecord()) {
            return record(elementOf(list.name(), index), json, type);
        }
        if (type.isEnum()) {
            return list.object().wordIn(list.name(), json, WireJson.constantsByWord(type));
        }
        if (type != Long.class) {
            throw new IllegalArgumentException("a request cannot have a list of " + type);
        }
        if (!json.isIntegralNumber() || !json.canConvertToLong()) {
            throw list.object().invalid(list.name(), "has an element that is not a whole number");
        }
        return json.longValue();
    }

    private static Type elementType(Type optionalOrList) {
        return ((ParameterizedType) optionalOrList).getActualTypeArguments()[0];
    }
}
