package io.tidemark.lake;

import com.fasterxml.jackson.core.io.NumberOutput;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.common.Bytes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.jspecify.annotations.Nullable;

/**
 * Joins the typed columns of a key into one text, so that one query finds the newest rows of any table. The text stays
 * the same when the key's schema changes and its values do not. It is stored, so its spelling must never change.
 */
final class KeyIdentity {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private KeyIdentity() {}

    /**
     * Returns empty if all columns of the key are NULL.
     *
     * @param typeName keeps apart the keys of two types that have the same fields
     */
    static Optional<String> of(String typeName, Types.StructType columns, Row row) {
        ObjectNode fields = fieldsOf(columns, row, name -> name.startsWith(TableSchema.KEY_PREFIX));
        ObjectNode key = NODES.objectNode();
        fields.forEachEntry((name, value) -> key.set(name.substring(TableSchema.KEY_PREFIX.length()), value));
        return key.isEmpty() ? Optional.empty() : Optional.of(typeName + key);
    }

    /** Leaves out what is NULL, because older rows lack the columns that were added since. */
    private static ObjectNode fieldsOf(Types.StructType struct, Row row, Predicate<String> isWanted) {
        ObjectNode fields = NODES.objectNode();
        for (int i = 0; i < row.size(); i++) {
            Types.NestedField field = struct.fields().get(i);
            Object value = row.get(i, Object.class);
            if (value != null && isWanted.test(field.name())) {
                fields.set(field.name(), jsonOf(field.type(), value));
            }
        }
        return fields;
    }

    private static JsonNode jsonOf(Type type, @Nullable Object value) {
        return switch (value) {
            case null -> NODES.nullNode();
            case Row struct -> fieldsOf(type.asStructType(), struct, _ -> true);
            case List<?> list -> {
                ArrayNode elements = NODES.arrayNode();
                list.forEach(element -> elements.add(jsonOf(type.asListType().elementType(), element)));
                yield elements;
            }
            case Map<?, ?> map -> {
                Map<String, JsonNode> sorted = new TreeMap<>();
                map.forEach((key, entry) ->
                        sorted.put((String) key, jsonOf(type.asMapType().valueType(), entry)));
                yield NODES.objectNode().setAll(sorted);
            }
            case ByteBuffer bytes ->
                NODES.binaryNode(Bytes.copyOf(bytes.duplicate()).toByteArray());
            // Double.toString has other digits for some numbers since Java 19.
            case Double number -> NODES.textNode(NumberOutput.toString(number, /* useFastWriter= */ true));
            default -> NODES.textNode(value.toString());
        };
    }
}
