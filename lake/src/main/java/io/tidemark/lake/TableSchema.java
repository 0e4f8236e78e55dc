package io.tidemark.lake;

import static org.apache.iceberg.types.Types.NestedField.optional;
import static org.apache.iceberg.types.Types.NestedField.required;

import io.tidemark.topic.TableColumn;
import io.tidemark.topic.TableColumns;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;

/** The columns of a table: those that every table has, the declared ones, and those that are derived from schemas. */
final class TableSchema {
    static final String ERROR = "kafka_error";

    /** {@link RowConverter} fills them in this order. */
    static final List<Types.NestedField> FIXED = List.of(
            required(1, "kafka_partition", Types.IntegerType.get()),
            required(2, "kafka_offset", Types.LongType.get()),
            optional(3, "kafka_timestamp", Types.TimestampType.withZone()),
            optional(4, "kafka_key", Types.BinaryType.get()),
            optional(5, "kafka_value", Types.StringType.get()),
            optional(6, "kafka_value_bytes", Types.BinaryType.get()),
            required(
                    7,
                    "kafka_headers",
                    Types.ListType.ofRequired(
                            9,
                            Types.StructType.of(
                                    required(10, "key", Types.StringType.get()),
                                    optional(11, "value", Types.BinaryType.get())))),
            optional(8, ERROR, Types.StringType.get()));

    /** Begins the names of the columns for a key's fields. Release 0.4.0 leaves all that begin with kafka_ alone. */
    static final String KEY_PREFIX = "kafka_key_";

    /** Has the {@link KeyIdentity}. It comes with the first key that has a schema. */
    static final String IDENTITY = "kafka_identity";

    private static final int FIRST_DECLARED_ID = 12;

    private TableSchema() {}

    /** Returns the schema for a new table. Iceberg gives the fields other ids when it creates the table. */
    static Schema of(TableColumns columns) {
        List<Types.NestedField> fields = new ArrayList<>(FIXED);
        int id = FIRST_DECLARED_ID;
        for (TableColumn column : columns.list()) {
            fields.add(optional(id++, column.name(), typeOf(column)));
        }
        return new Schema(fields);
    }

    /** Returns the schema with those of the declared columns that it lacks. */
    static Schema withDeclared(Schema table, TableColumns columns) {
        List<Types.NestedField> fields = new ArrayList<>(table.columns());
        int id = table.highestFieldId();
        for (TableColumn column : columns.list()) {
            Types.NestedField field = table.asStruct().field(column.name());
            if (field == null) {
                fields.add(optional(++id, column.name(), typeOf(column)));
            } else if (!field.type().equals(typeOf(column))) {
                throw new TableException("The table's column " + column.name() + " has the type " + nameOf(field.type())
                        + ", but tidemark.table.columns declares '" + column
                        + "'. Declare it with a different name, or drop the table to copy the topic again.");
            }
        }
        return new Schema(fields);
    }

    static Schema withIdentity(Schema table) {
        List<Types.NestedField> fields = new ArrayList<>(table.columns());
        Types.NestedField identity = table.asStruct().field(IDENTITY);
        if (identity == null) {
            fields.add(optional(table.highestFieldId() + 1, IDENTITY, Types.StringType.get()));
        } else if (!identity.type().equals(Types.StringType.get())) {
            throw changed(IDENTITY);
        }
        return new Schema(fields);
    }

    /** Returns whether no value's schema may fill the column with this name. */
    static boolean isReserved(String name, TableColumns declared) {
        return name.startsWith("kafka_")
                || declared.list().stream().anyMatch(column -> column.name().equals(name));
    }

    /** Returns the columns that the schemas of keys and values may fill. */
    static List<Types.NestedField> fromSchemas(Schema table, TableColumns declared) {
        return table.columns().stream()
                .filter(column -> !isReserved(column.name(), declared)
                        || column.name().startsWith(KEY_PREFIX)
                        || column.name().equals(IDENTITY))
                .toList();
    }

    /** Returns the columns that the schemas of values may fill. Those that another program has added are among them. */
    static List<Types.NestedField> derived(Schema table, TableColumns declared) {
        return table.columns().stream()
                .filter(column -> !isReserved(column.name(), declared))
                .toList();
    }

    /** Returns the name of a type as a declaration spells it. A nested type is only a struct, list or map. */
    static String nameOf(Type type) {
        if (type instanceof Types.TimestampType time) {
            return time.shouldAdjustToUTC() ? "timestamp" : "timestamp without zone";
        }
        return type.isNestedType()
                ? type.typeId().name().toLowerCase(Locale.ROOT)
                : type.toString().replace(" ", "");
    }

    /** Returns the fields that a row has, in its order, with the ids of the table.  */
    static Schema select(Schema table, TableColumns columns, boolean withDerived) {
        List<Types.NestedField> fields = new ArrayList<>();
        for (Types.NestedField expected : of(columns).columns()) {
            Types.NestedField field = table.asStruct().field(expected.name());
            if (field == null
                    || field.type().typeId() != expected.type().typeId()
                    || (field.type().isPrimitiveType() && !field.type().equals(expected.type()))) {
                throw changed(expected.name());
            }
            fields.add(field);
        }
        if (withDerived) {
            fields.addAll(fromSchemas(table, columns));
        }
        return new Schema(fields);
    }

    static int positionOf(String column, Schema table) {
        if (table.asStruct().field(column) == null) {
            throw changed(column);
        }
        return table.columns().indexOf(table.findField(column));
    }

    static TableException changed(String column) {
        return new TableException("Another program has changed the column " + column + ". Undo the change, or drop the"
                + " table to copy the topic again.");
    }

    static Type typeOf(TableColumn column) {
        return switch (column.type()) {
            case STRING -> Types.StringType.get();
            case LONG -> Types.LongType.get();
            case DOUBLE -> Types.DoubleType.get();
            case DECIMAL -> Types.DecimalType.of(column.precision(), column.scale());
            case BOOLEAN -> Types.BooleanType.get();
            case TIMESTAMP -> Types.TimestampType.withZone();
        };
    }
}
