package io.tidemark.schemas.record;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;

/** Describes the JSON that {@link AvroJsonWriter} writes. */
final class AvroShapes {
    private AvroShapes() {}

    static Shape of(Schema schema) {
        return switch (schema.getType()) {
            case NULL -> Shape.Scalar.JSON;
            case BOOLEAN -> Shape.Scalar.BOOLEAN;
            case INT, LONG -> AvroTime.of(schema).map(AvroShapes::ofTime).orElse(Shape.Scalar.LONG);
            case FLOAT, DOUBLE -> Shape.Scalar.DOUBLE;
            case STRING, ENUM -> Shape.Scalar.STRING;
            case BYTES, FIXED ->
                schema.getLogicalType() instanceof LogicalTypes.Decimal decimal
                        ? new Shape.Decimal(decimal.getScale())
                        : Shape.Scalar.LATIN1_BYTES;
            case UNION -> ofUnion(schema);
            case ARRAY -> new Shape.ListOf(List.of(schema), () -> of(schema.getElementType()));
            case MAP -> new Shape.MapOf(List.of(schema), () -> of(schema.getValueType()));
            case RECORD -> new Shape.Struct(List.of(schema), () -> fieldsOf(schema));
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
        if (!AvroJsonWriter.isOptional(union)) {
            return Shape.Scalar.JSON;
        }
        List<Schema> branches = union.getTypes();
        return of(branches.get(branches.get(0).getType() == Schema.Type.NULL ? 1 : 0));
    }

    private static Map<String, Shape> fieldsOf(Schema record) {
        Map<String, Shape> fields = new LinkedHashMap<>();
        record.getFields().forEach(field -> fields.put(field.name(), of(field.schema())));
        return fields;
    }
}
