package io.tidemark.schemas.record;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.tidemark.common.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Stream;

/** Writes a message in Protobuf's standard JSON, with the declared names of its fields. */
final class ProtobufJsonWriter {
    private static final Set<Object> ZEROS = Set.of(0L, 0f, 0d, false, "", Bytes.EMPTY);

    private final ProtobufTypes types;
    private final JsonGenerator json;
    private final boolean writesZeros;

    /** @param writesZeros whether a field that cannot be unset is written although it is zero or empty */
    ProtobufJsonWriter(ProtobufTypes types, JsonGenerator json, boolean writesZeros) {
        this.types = types;
        this.json = json;
        this.writesZeros = writesZeros;
    }

    void write(ProtobufMessage message) throws IOException {
        Descriptor type = message.type();
        switch (types.of(type).form()) {
            case OBJECT -> {
                json.writeStartObject();
                writeFields(message);
                json.writeEndObject();
            }
            case FIRST_FIELD -> writeField(message, type.findFieldByNumber(1));
            case VALUE -> {
                if (message.fields().isEmpty()) {
                    json.writeNull();
                } else {
                    writeField(message, message.fields().get(0));
                }
            }
            case ANY -> writeAny(message);
            case TIMESTAMP -> json.writeString(time(message).asTimestamp());
            case DURATION -> json.writeString(time(message).asDuration());
            case FIELD_MASK -> {
                StringJoiner paths = new StringJoiner(",");
                message.forEachValue(
                        type.findFieldByNumber(1), path -> paths.add(FieldMaskPaths.toJson((String) path)));
                json.writeString(paths.toString());
            }
        }
    }

    private static ProtobufTime time(ProtobufMessage message) {
        Descriptor type = message.type();
        return new ProtobufTime(
                (Long) message.value(type.findFieldByNumber(1)), (Long) message.value(type.findFieldByNumber(2)));
    }

    private void writeFields(ProtobufMessage message) throws IOException {
        for (FieldDescriptor field : writesZeros ? withZeros(message) : message.fields()) {
            try {
                if (field.isRepeated()) {
                    json.writeFieldName(field.getName());
                    writeField(message, field);
                    continue;
                }
                Object value = message.value(field);
                if (writesZeros || field.hasPresence() || !isZero(value)) {
                    json.writeFieldName(field.getName());
                    writeValue(field, value);
                }
            } catch (MisfitException e) {
                throw e.inField(field.getName());
            }
        }
    }

    private List<FieldDescriptor> withZeros(ProtobufMessage message) {
        return Stream.concat(
                        message.fields().stream(),
                        types.of(message.type()).withoutPresence().stream().filter(field -> !message.has(field)))
                .toList();
    }

    private static boolean isZero(Object value) {
        return value instanceof Bytes bytes ? bytes.isEmpty() : ZEROS.contains(value);
    }

    private void writeField(ProtobufMessage message, FieldDescriptor field) throws IOException {
        if (field.isMapField()) {
            json.writeStartObject();
            message.forEachValue(field, entry -> writeEntry((ProtobufMessage) entry));
            json.writeEndObject();
        } else if (field.isRepeated()) {
            json.writeStartArray();
            message.forEachValue(field, value -> writeValue(field, value));
            json.writeEndArray();
        } else {
            writeValue(field, message.value(field));
        }
    }

    private void writeEntry(ProtobufMessage entry) throws IOException {
        FieldDescriptor keyField = entry.type().findFieldByNumber(1);
        String key = text(keyField, entry.value(keyField));
        try {
            json.writeFieldName(JsonValues.requireShortName(key));
            writeField(entry, entry.type().findFieldByNumber(2));
        } catch (MisfitException e) {
            throw e.inField(key);
        }
    }

    private static String text(FieldDescriptor field, Object value) {
        return field.getType() == FieldDescriptor.Type.UINT64 || field.getType() == FieldDescriptor.Type.FIXED64
                ? Long.toUnsignedString((Long) value)
                : value.toString();
    }

    private void writeValue(FieldDescriptor field, Object value) throws IOException {
        switch (field.getJavaType()) {
            case BOOLEAN -> json.writeBoolean((Boolean) value);
            case INT -> json.writeNumber((Long) value);
            case LONG, STRING -> json.writeString(text(field, value));
            case FLOAT -> json.writeNumber((Float) value);
            case DOUBLE -> json.writeNumber((Double) value);
            case BYTE_STRING -> json.writeBinary(((Bytes) value).toByteArray());
            case ENUM -> writeEnum(field, ((Long) value).intValue());
            case MESSAGE -> write((ProtobufMessage) value);
        }
    }

    private void writeEnum(FieldDescriptor field, int number) throws IOException {
        EnumValueDescriptor known = field.getEnumType().findValueByNumber(number);
        if (ProtobufTypes.isNullValue(field)) {
            json.writeNull();
        } else if (known == null) {
            json.writeNumber(number);
        } else {
            json.writeString(known.getName());
        }
    }

    /** The standard has no form for a type that the schema does not import. Its value comes as base64. */
    private void writeAny(ProtobufMessage any) throws IOException {
        String url = (String) any.value(any.type().findFieldByNumber(1));
        FieldDescriptor content = any.type().findFieldByNumber(2);
        Optional<Descriptor> type = types.forUrl(url);
        json.writeStartObject();
        if (!any.fields().isEmpty()) {
            json.writeStringField("@type", url);
            if (type.isEmpty()) {
                json.writeFieldName("value");
                writeField(any, content);
            } else if (types.of(type.get()).form() == ProtobufTypes.Form.OBJECT) {
                writeFields(any.unpack(content, type.get()));
            } else {
                json.writeFieldName("value");
                write(any.unpack(content, type.get()));
            }
        }
        json.writeEndObject();
    }
}
