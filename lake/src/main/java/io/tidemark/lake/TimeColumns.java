package io.tidemark.lake;

import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.util.DateTimeUtil;
import org.jspecify.annotations.Nullable;

/**
 * Stores times of day as strings, because Spark reads no table with a column of Iceberg's type for them.
 *
 * <p>Such a string has a tag. Mappings and the {@link KeyIdentity} take it for a time, and a row gets the text last. So
 * they are the same as for the columns of the type time, which release 0.5.0 has added.
 */
final class TimeColumns {
    private static final String TAG = "time";

    private TimeColumns() {}

    /** Returns the paths of the columns that have the type time, or are lists or maps of it, by the id of that time. */
    static Map<Integer, String> find(Schema schema) {
        Map<Integer, String> paths = new LinkedHashMap<>();
        change(schema.asStruct(), "", (path, column) -> {
            if (isTime(column)) {
                paths.put(innermost(column).fieldId(), path);
            }
            return column;
        });
        return paths;
    }

    /** Returns the schema in which the strings for times have the type time. */
    static Schema asTimes(TableLayout layout) {
        return new Schema(change(
                        layout.schema().asStruct(),
                        "",
                        (path, column) -> layout.tags().has(path, TAG)
                                        && innermost(column).type() instanceof Types.StringType
                                ? withInnermost(column, Types.TimeType.get())
                                : column)
                .fields());
    }

    /** Undoes {@link #asTimes}. The times that were added since become strings too. */
    static TableLayout asStrings(TableLayout planned, int lastOldId) {
        return toStrings(
                planned,
                (path, column) -> column.fieldId() > lastOldId || planned.tags().has(path, TAG),
                UnaryOperator.identity());
    }

    /** Returns the layout in which each time is replaced. Iceberg allows another type only with another id. */
    static TableLayout replaced(TableLayout layout, TypeUtil.NextID ids) {
        return toStrings(
                layout,
                (_, _) -> true,
                column -> TypeUtil.assignFreshIds(Types.StructType.of(column), ids)
                        .asStructType()
                        .fields()
                        .get(0));
    }

    private static TableLayout toStrings(
            TableLayout layout, BiPredicate<String, NestedField> isWanted, UnaryOperator<NestedField> finish) {
        ColumnTags tags = layout.tags().copy();
        Types.StructType row = change(layout.schema().asStruct(), "", (path, column) -> {
            if (!isTime(column) || !isWanted.test(path, column)) {
                return column;
            }
            tags.add(path, TAG);
            return finish.apply(withInnermost(column, Types.StringType.get()));
        });
        return new TableLayout(new Schema(row.fields(), layout.schema().identifierFieldIds()), tags);
    }

    /** Returns the value with a text for each time whose column is a string. Changes structs in place. */
    static @Nullable Object spell(Type type, @Nullable Object value) {
        return switch (value) {
            case StructLike struct -> {
                for (int i = 0; i < struct.size(); i++) {
                    struct.set(i, spell(type.asStructType().fields().get(i).type(), struct.get(i, Object.class)));
                }
                yield struct;
            }
            case List<?> list ->
                list.stream()
                        .map(element -> spell(type.asListType().elementType(), element))
                        .toList();
            case Map<?, ?> map -> {
                Map<Object, @Nullable Object> spelled = new LinkedHashMap<>();
                map.forEach(
                        (key, entry) -> spelled.put(key, spell(type.asMapType().valueType(), entry)));
                yield spelled;
            }
            case Long micros
            when type instanceof Types.StringType ->
                DateTimeFormatter.ISO_LOCAL_TIME.format(DateTimeUtil.timeFromMicros(micros));
            case null, default -> value;
        };
    }

    /** Applies a change to each column without a struct in it, at any depth. It gets the path that the tags have. */
    private static Types.StructType change(
            Types.StructType struct, String prefix, BiFunction<String, NestedField, NestedField> change) {
        return Types.StructType.of(struct.fields().stream()
                .map(column -> innermost(column).type() instanceof Types.StructType inner
                        ? withInnermost(column, change(inner, prefix + column.name() + brackets(column) + ".", change))
                        : change.apply(prefix + column.name(), column))
                .toList());
    }

    private static boolean isTime(NestedField column) {
        return innermost(column).type() instanceof Types.TimeType;
    }

    /** Returns the column itself, or the element or value in its lists and maps. */
    private static NestedField innermost(NestedField column) {
        return hasElement(column) ? innermost(elementOf(column)) : column;
    }

    private static String brackets(NestedField column) {
        return hasElement(column) ? "[]" + brackets(elementOf(column)) : "";
    }

    private static NestedField withInnermost(NestedField column, Type innermost) {
        Type type = innermost;
        if (column.type() instanceof Types.ListType list) {
            Type element = withInnermost(elementOf(column), innermost).type();
            type = list.isElementOptional()
                    ? Types.ListType.ofOptional(list.elementId(), element)
                    : Types.ListType.ofRequired(list.elementId(), element);
        } else if (column.type() instanceof Types.MapType map) {
            Type value = withInnermost(elementOf(column), innermost).type();
            type = map.isValueOptional()
                    ? Types.MapType.ofOptional(map.keyId(), map.valueId(), map.keyType(), value)
                    : Types.MapType.ofRequired(map.keyId(), map.valueId(), map.keyType(), value);
        }
        return NestedField.from(column).ofType(type).build();
    }

    private static boolean hasElement(NestedField column) {
        return column.type().isListType() || column.type().isMapType();
    }

    private static NestedField elementOf(NestedField column) {
        List<NestedField> parts = column.type().asNestedType().fields();
        return parts.getLast();
    }
}
