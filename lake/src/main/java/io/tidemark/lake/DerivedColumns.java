package io.tidemark.lake;

import io.tidemark.schemas.record.Shape;
import io.tidemark.topic.TableColumns;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types;

/** Finds the columns that a table lacks for the values of one shape. It never changes a column that exists. */
final class DerivedColumns {
    /** Counts also the fields of structs, the element of each list, and the key and value of each map. */
    static final int MAX_FIELDS = 1_000;

    static final int MAX_DEPTH = 16;

    /** The column for a value that has no fields, such as a string or a list. */
    static final String WHOLE_VALUE = "value";

    private static final int MAX_NAME_CHARS = 100;
    private static final int MAX_PRECISION = 38;
    private static final Type JSON_TEXT = Types.StringType.get();

    /** The shapes around the current one. */
    private final Deque<Shape.Nested> path = new ArrayDeque<>();

    private int fieldsLeft;
    private int lastId;

    private DerivedColumns(int fieldsLeft, int lastId) {
        this.fieldsLeft = fieldsLeft;
        this.lastId = lastId;
    }

    /** Returns the schema with the missing columns at the ends of their structs. Iceberg gives them other ids. */
    static Schema extend(Schema table, TableColumns declared, Shape shape) {
        int used = TypeUtil.indexById(Types.StructType.of(TableSchema.derived(table, declared)))
                .size();
        DerivedColumns columns = new DerivedColumns(MAX_FIELDS - used, table.highestFieldId());
        if (shape instanceof Shape.Struct struct) {
            columns.path.push(struct);
        }
        return new Schema(columns.withFields(table.asStruct(), topFields(shape, declared), 1)
                .fields());
    }

    /** Returns the fields that fill columns of the table itself. Fixed and declared columns take precedence. */
    static Map<String, Shape> topFields(Shape shape, TableColumns declared) {
        Map<String, Shape> fields = new LinkedHashMap<>(
                shape instanceof Shape.Struct struct ? struct.fields().get() : Map.of(WHOLE_VALUE, shape));
        fields.keySet().removeIf(name -> TableSchema.isReserved(nameOf(name), declared));
        return fields;
    }

    /** Returns the name of a field's column. Iceberg would give any other name a different one in the data files. */
    static String nameOf(String field) {
        StringBuilder name = new StringBuilder(field.isEmpty() || Character.isDigit(field.charAt(0)) ? "_" : "");
        for (int i = 0; i < field.length() && name.length() < MAX_NAME_CHARS; i++) {
            name.append(Character.isLetterOrDigit(field.charAt(i)) ? Character.toLowerCase(field.charAt(i)) : '_');
        }
        return name.toString();
    }

    private Types.StructType withFields(Types.StructType struct, Map<String, Shape> fields, int depth) {
        Map<String, Shape> shapes = new LinkedHashMap<>();
        fields.forEach((name, shape) -> shapes.putIfAbsent(nameOf(name), shape));
        // Count these first, so that one large struct does not take the room of the fields after it.
        List<Map.Entry<String, Shape>> missing = shapes.entrySet().stream()
                .filter(field -> struct.caseInsensitiveField(field.getKey()) == null)
                .limit(Math.max(0, fieldsLeft))
                .toList();
        fieldsLeft -= missing.size();
        List<Types.NestedField> columns = new ArrayList<>();
        for (Types.NestedField column : struct.fields()) {
            Shape shape = shapes.get(column.name());
            columns.add(
                    shape == null
                            ? column
                            : Types.NestedField.from(column)
                                    .ofType(extended(column.type(), shape, depth))
                                    .build());
        }
        missing.forEach(field ->
                columns.add(Types.NestedField.optional(++lastId, field.getKey(), newType(field.getValue(), depth))));
        return Types.StructType.of(columns);
    }

    private Type extended(Type type, Shape shape, int depth) {
        if (type instanceof Types.StructType struct && shape instanceof Shape.Struct given) {
            return inside(given, () -> withFields(struct, given.fields().get(), depth + 1));
        }
        if (type instanceof Types.ListType list && shape instanceof Shape.ListOf given) {
            return Types.ListType.ofOptional(
                    list.elementId(),
                    extended(list.elementType(), given.element().get(), depth + 1));
        }
        if (type instanceof Types.MapType map && shape instanceof Shape.MapOf given) {
            return Types.MapType.ofOptional(
                    map.keyId(),
                    map.valueId(),
                    map.keyType(),
                    extended(map.valueType(), given.value().get(), depth + 1));
        }
        return type;
    }

    private Type newType(Shape shape, int depth) {
        if (shape instanceof Shape.Nested nested) {
            return depth >= MAX_DEPTH || path.stream().anyMatch(nested::repeats)
                    ? JSON_TEXT
                    : inside(nested, () -> newNested(nested, depth + 1));
        }
        if (shape instanceof Shape.Decimal decimal) {
            return decimal.scale() <= MAX_PRECISION ? Types.DecimalType.of(MAX_PRECISION, decimal.scale()) : JSON_TEXT;
        }
        return switch ((Shape.Scalar) shape) {
            case BOOLEAN -> Types.BooleanType.get();
            case LONG -> Types.LongType.get();
            case DOUBLE -> Types.DoubleType.get();
            case STRING, JSON -> Types.StringType.get();
            case LATIN1_BYTES, BASE64_BYTES -> Types.BinaryType.get();
            case DATE -> Types.DateType.get();
            case TIMESTAMP -> Types.TimestampType.withZone();
            case LOCAL_TIMESTAMP -> Types.TimestampType.withoutZone();
        };
    }

    private Type newNested(Shape.Nested shape, int depth) {
        if (shape instanceof Shape.ListOf list && fieldsLeft >= 1) {
            fieldsLeft -= 1;
            return Types.ListType.ofOptional(++lastId, newType(list.element().get(), depth));
        }
        if (shape instanceof Shape.MapOf map && fieldsLeft >= 2) {
            fieldsLeft -= 2;
            int keyId = ++lastId;
            return Types.MapType.ofOptional(
                    keyId, ++lastId, Types.StringType.get(), newType(map.value().get(), depth));
        }
        Map<String, Shape> fields =
                shape instanceof Shape.Struct struct ? struct.fields().get() : Map.of();
        return fields.isEmpty() || fields.size() > fieldsLeft
                ? JSON_TEXT
                : withFields(Types.StructType.of(), fields, depth);
    }

    private Type inside(Shape.Nested shape, Supplier<Type> build) {
        path.push(shape);
        Type type = build.get();
        path.pop();
        return type;
    }
}
