package io.tidemark.schemas.record;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;

/** Describes the JSON that {@link AvroJsonWriter} writes. */
final class AvroShapes {
    private AvroShapes() {}

    static Shape of(Schema schema) {
        Shape plain = plain(schema);
        return schema.getObjectProp("connect.name") instanceof String name
                ? ConnectTypes.of(plain, name, key -> parameterOf(schema, key), Shape.Scalar.LATIN1_BYTES)
                : plain;
    }

    private static String parameterOf(Schema schema, String key) {
        return schema.getObjectProp("connect.parameters") instanceof Map<?, ?> parameters
                ? String.valueOf(parameters.get(key))
                : "";
    }

    private static Shape plain(Schema schema) {
        return switch (schema.getType()) {
            case BOOLEAN -> Shape.Scalar.BOOLEAN;
            case INT, LONG -> AvroTime.of(schema).map(AvroShapes::ofTime).orElse(Shape.Scalar.LONG);
            case FLOAT, DOUBLE -> Shape.Scalar.DOUBLE;
            case NULL, STRING, ENUM -> Shape.Scalar.STRING;
            case BYTES, FIXED ->
                schema.getLogicalType() instanceof LogicalTypes.Decimal decimal
                        ? new Shape.Decimal(decimal.getPrecision(), decimal.getScale())
                        : Shape.Scalar.LATIN1_BYTES;
            case UNION -> ofUnion(schema);
            case ARRAY -> new Shape.ListOf(List.of(schema), () -> of(schema.getElementType()));
            case MAP -> new Shape.MapOf(List.of(schema), () -> of(schema.getValueType()));
            case RECORD ->
                new Shape.Struct(
                        List.of(schema),
                        withAliases(schema.getFullName(), schema.getAliases()),
                        () -> fieldsOf(schema));
        };
    }

    private static Shape ofTime(AvroTime time) {
        return switch (time.kind()) {
            case DATE -> Shape.Scalar.DATE;
            case TIME -> Shape.Scalar.STRING;
            case INSTANT -> Shape.Scalar.TIMESTAMP;
            case LOCAL -> Shape.Scalar.LOCAL_TIMESTAMP;
        };
    }

    private static Shape ofUnion(Schema union) {
        List<Schema> branches = union.getTypes().stream()
                .filter(branch -> branch.getType() != Schema.Type.NULL)
                .toList();
        if (branches.isEmpty()) {
            return Shape.Scalar.STRING;
        }
        return AvroJsonWriter.isOptional(union)
                ? of(branches.get(0))
                : new Shape.Choice(() -> byName(branches), Optional.empty());
    }

    private static Map<String, Shape> byName(List<Schema> branches) {
        Map<String, Shape> shapes = new LinkedHashMap<>();
        branches.forEach(branch -> shapes.put(branch.getFullName(), of(branch)));
        return shapes;
    }

    private static Map<String, Shape.Field> fieldsOf(Schema record) {
        Map<String, Shape.Field> fields = new LinkedHashMap<>();
        for (Schema.Field field : record.getFields()) {
            fields.put(field.name(), new Shape.Field(withAliases(field.name(), field.aliases()), of(field.schema())));
        }
        return fields;
    }

    private static List<String> withAliases(String name, Set<String> aliases) {
        return Stream.concat(Stream.of(name), aliases.stream()).toList();
    }
}
