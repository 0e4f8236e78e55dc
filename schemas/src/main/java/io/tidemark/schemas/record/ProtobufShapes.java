package io.tidemark.schemas.record;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Describes the JSON that {@link ProtobufJsonWriter} writes. */
final class ProtobufShapes {
    private static final int FIELD_META = 1088;

    private final ProtobufTypes types;

    ProtobufShapes(ProtobufTypes types) {
        this.types = types;
    }

    Shape of(Descriptor type) {
        return switch (types.of(type).form()) {
            case OBJECT -> new Shape.Struct(List.of(type), List.of(type.getFullName()), () -> fieldsOf(type));
            case FIRST_FIELD ->
                type.findFieldByNumber(1).isRepeated() ? Shape.Scalar.JSON : ofValue(type.findFieldByNumber(1));
            case VALUE, ANY -> Shape.Scalar.JSON;
            case TIMESTAMP -> Shape.Scalar.TIMESTAMP;
            case DURATION, FIELD_MASK -> Shape.Scalar.STRING;
        };
    }

    private Map<String, Shape.Field> fieldsOf(Descriptor type) {
        Map<String, Shape.Field> fields = new LinkedHashMap<>();
        type.getFields()
                .forEach(field -> fields.put(
                        field.getName(), new Shape.Field(List.of(idOf(field)), ofField(field), unset(field))));
        return fields;
    }

    private static Optional<String> unset(FieldDescriptor field) {
        if (field.isRepeated()) {
            return Optional.empty();
        }
        if (field.hasPresence() || ProtobufTypes.isNullValue(field)) {
            return Optional.of("null");
        }
        return Optional.of(
                switch (field.getJavaType()) {
                    case BOOLEAN -> "false";
                    case INT -> "0";
                    case FLOAT, DOUBLE -> "0.0";
                    case LONG -> "\"0\"";
                    case ENUM -> "\"" + field.getEnumType().getValues().get(0).getName() + "\"";
                    case STRING, BYTE_STRING, MESSAGE -> "\"\"";
                });
    }

    /** A number that comes back with another wire type is another field: neither can read the bytes of the other. */
    private static String idOf(FieldDescriptor field) {
        return field.getNumber() + "/" + field.getLiteType().getWireType() + " of "
                + field.getContainingType().getFullName();
    }

    private Shape ofField(FieldDescriptor field) {
        if (field.isMapField()) {
            return new Shape.MapOf(
                    List.of(field), () -> ofValue(field.getMessageType().findFieldByNumber(2)));
        }
        return field.isRepeated() ? new Shape.ListOf(List.of(field), () -> ofValue(field)) : ofValue(field);
    }

    private Shape ofValue(FieldDescriptor field) {
        Map<String, String> parameters = parametersOf(field);
        String name = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                ? field.getMessageType().getFullName()
                : parameters.getOrDefault("connect.name", "");
        return ConnectTypes.of(plain(field), name, key -> parameters.getOrDefault(key, ""), Shape.Scalar.BASE64_BYTES);
    }

    /** Returns the params of the option confluent.field_meta. Its bytes are the same for a text and for a descriptor. */
    private static Map<String, String> parametersOf(FieldDescriptor field) {
        Map<String, String> parameters = new HashMap<>();
        for (ByteString meta : parts(field.toProto().getOptions().toByteString(), FIELD_META)) {
            for (ByteString entry : parts(meta, 2)) {
                parameters.put(
                        ByteString.copyFrom(parts(entry, 1)).toStringUtf8(),
                        ByteString.copyFrom(parts(entry, 2)).toStringUtf8());
            }
        }
        return parameters;
    }

    private static List<ByteString> parts(ByteString message, int number) {
        try {
            return UnknownFieldSet.parseFrom(message).getField(number).getLengthDelimitedList();
        } catch (InvalidProtocolBufferException _) {
            // Another option has this number.
            return List.of();
        }
    }

    private Shape plain(FieldDescriptor field) {
        return switch (field.getType()) {
            case BOOL -> Shape.Scalar.BOOLEAN;
            case INT32, UINT32, SINT32, FIXED32, SFIXED32, INT64, SINT64, SFIXED64 -> Shape.Scalar.LONG;
            case UINT64, FIXED64 -> new Shape.Decimal(20, 0);
            case FLOAT, DOUBLE -> Shape.Scalar.DOUBLE;
            case STRING, ENUM -> Shape.Scalar.STRING;
            case BYTES -> Shape.Scalar.BASE64_BYTES;
            case MESSAGE, GROUP -> of(field.getMessageType());
        };
    }
}
