package io.tidemark.schemas.record;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Describes the JSON that {@link ProtobufJsonWriter} writes. */
final class ProtobufShapes {
    private final ProtobufTypes types;

    ProtobufShapes(ProtobufTypes types) {
        this.types = types;
    }

    Shape of(Descriptor type) {
        return switch (types.of(type).form()) {
            case OBJECT -> new Shape.Struct(List.of(type), () -> fieldsOf(type));
            case FIRST_FIELD ->
                type.findFieldByNumber(1).isRepeated() ? Shape.Scalar.JSON : ofValue(type.findFieldByNumber(1));
            case VALUE, ANY -> Shape.Scalar.JSON;
            case TIMESTAMP -> Shape.Scalar.TIMESTAMP;
            case DURATION, FIELD_MASK -> Shape.Scalar.STRING;
        };
    }

    private Map<String, Shape> fieldsOf(Descriptor type) {
        Map<String, Shape> fields = new LinkedHashMap<>();
        type.getFields().forEach(field -> fields.put(field.getName(), ofField(field)));
        return fields;
    }

    private Shape ofField(FieldDescriptor field) {
        if (field.isMapField()) {
            return new Shape.MapOf(
                    List.of(field), () -> ofValue(field.getMessageType().findFieldByNumber(2)));
        }
        return field.isRepeated() ? new Shape.ListOf(List.of(field), () -> ofValue(field)) : ofValue(field);
    }

    private Shape ofValue(FieldDescriptor field) {
        return switch (field.getType()) {
            case BOOL -> Shape.Scalar.BOOLEAN;
            case INT32, UINT32, SINT32, FIXED32, SFIXED32, INT64, SINT64, SFIXED64 -> Shape.Scalar.LONG;
            case UINT64, FIXED64 -> new Shape.Decimal(0);
            case FLOAT, DOUBLE -> Shape.Scalar.DOUBLE;
            case STRING, ENUM -> Shape.Scalar.STRING;
            case BYTES -> Shape.Scalar.BASE64_BYTES;
            case MESSAGE, GROUP -> of(field.getMessageType());
        };
    }
}
