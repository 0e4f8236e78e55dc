package io.tidemark.schemas.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.WireFormat;
import java.util.Base64;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Writes Protobuf's standard JSON in its binary encoding, with the fields in the order of their numbers. */
final class ProtobufEncoder {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final ProtobufTypes types;
    private final ByteOutput out;
    private int depth;

    ProtobufEncoder(ProtobufTypes types, ByteOutput out) {
        this.types = types;
        this.out = out;
    }

    void encode(Descriptor type, JsonNode value) {
        depth++;
        if (depth > RecordLimits.MAX_DEPTH) {
            throw MisfitException.tooDeep();
        }
        switch (types.of(type).form()) {
            case OBJECT -> fields(type, value);
            case FIRST_FIELD -> field(type.findFieldByNumber(1), value);
            case VALUE -> field(type.findFieldByNumber(memberOfValue(value)), value);
            case ANY -> any(type, value);
            case TIMESTAMP -> time(type, ProtobufTime.ofTimestamp(value));
            case DURATION -> time(type, ProtobufTime.ofDuration(value));
            case FIELD_MASK ->
                Stream.of(text(value).split(","))
                        .filter(path -> !path.isEmpty())
                        .forEach(path ->
                                tagged(type.findFieldByNumber(1), NODES.textNode(FieldMaskPaths.fromJson(path))));
        }
        depth--;
    }

    private static int memberOfValue(JsonNode value) {
        return switch (value.getNodeType()) {
            case NULL -> 1;
            case NUMBER -> 2;
            case STRING -> 3;
            case BOOLEAN -> 4;
            case OBJECT -> 5;
            default -> 6;
        };
    }

    private void time(Descriptor type, ProtobufTime time) {
        field(type.findFieldByNumber(1), NODES.numberNode(time.seconds()));
        field(type.findFieldByNumber(2), NODES.numberNode(time.nanos()));
    }

    private void any(Descriptor any, JsonNode value) {
        if (object(value).isEmpty()) {
            return;
        }
        ObjectNode content = NODES.objectNode().setAll(object(value));
        JsonNode url = content.remove("@type");
        if (url == null || !url.isTextual()) {
            throw new MisfitException("an Any needs the URL of its type in the field @type");
        }
        field(any.findFieldByNumber(1), url);
        Optional<Descriptor> type = types.forUrl(url.textValue());
        boolean hasFields = type.filter(known -> types.of(known).form() == ProtobufTypes.Form.OBJECT)
                .isPresent();
        if (!hasFields && !(content.size() == 1 && content.has("value"))) {
            throw new MisfitException(
                    type.isPresent()
                            ? "an Any of this type has only the fields @type and value"
                            : "the schema does not import this type, so pass its bytes as base64 in"
                                    + " the field named value");
        }
        if (type.isEmpty()) {
            field(any.findFieldByNumber(2), content.get("value"));
        } else {
            delimited(any.findFieldByNumber(2), () -> encode(type.get(), hasFields ? content : content.get("value")));
        }
    }

    private void fields(Descriptor type, JsonNode value) {
        ProtobufTypes.Facts facts = types.of(type);
        Map<FieldDescriptor, JsonNode> given = new TreeMap<>();
        Set<OneofDescriptor> oneofs = new HashSet<>();
        JsonValues.forEachField(object(value), (name, content) -> {
            FieldDescriptor field = facts.fields().get(name);
            if (field == null) {
                throw new MisfitException("the message " + type.getName() + " has no such field");
            }
            if (content.isNull() && !holdsNull(field)) {
                return;
            }
            if (given.put(field, content) != null) {
                throw new MisfitException("the field appears under both of its names");
            }
            if (field.getContainingOneof() != null && !oneofs.add(field.getContainingOneof())) {
                throw new MisfitException("another member of the oneof "
                        + field.getContainingOneof().getName() + " is already set");
            }
        });
        facts.requireAll(given::containsKey);
        given.forEach((field, content) -> {
            try {
                field(field, content);
            } catch (MisfitException e) {
                throw e.inField(field.getName());
            }
        });
    }

    /** For all other fields, null means that they are not set. */
    private boolean holdsNull(FieldDescriptor field) {
        return !field.isRepeated()
                && (ProtobufTypes.isNullValue(field)
                        || (field.getType() == FieldDescriptor.Type.MESSAGE
                                && types.of(field.getMessageType()).form() == ProtobufTypes.Form.VALUE));
    }

    private void field(FieldDescriptor field, JsonNode value) {
        if (field.isMapField()) {
            JsonValues.forEachField(
                    object(value), (key, content) -> delimited(field, () -> entry(field, key, content)));
        } else if (field.isRepeated()) {
            repeated(field, value);
        } else {
            int start = out.size();
            int contentStart = tagged(field, value);
            if (!field.hasPresence() && out.isZeroFrom(contentStart)) {
                out.truncate(start);
            }
        }
    }

    private void entry(FieldDescriptor map, String key, JsonNode value) {
        FieldDescriptor keyField = map.getMessageType().findFieldByNumber(1);
        boolean isFlag = keyField.getType() == FieldDescriptor.Type.BOOL && (key.equals("true") || key.equals("false"));
        tagged(keyField, isFlag ? NODES.booleanNode(key.equals("true")) : NODES.textNode(key));
        tagged(map.getMessageType().findFieldByNumber(2), value);
    }

    private void repeated(FieldDescriptor field, JsonNode array) {
        if (!array.isArray()) {
            throw MisfitException.expected("an array", array);
        }
        if (!field.isPacked()) {
            JsonValues.forEachElement(array, element -> tagged(field, element));
        } else if (!array.isEmpty()) {
            delimited(field, () -> JsonValues.forEachElement(array, element -> value(field, element)));
        }
    }

    /** Returns the position after the tag. */
    private int tagged(FieldDescriptor field, JsonNode value) {
        int wireType = ProtobufWire.wireType(field);
        if (wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
            return delimited(field, () -> value(field, value));
        }
        int start = tag(field, wireType);
        value(field, value);
        return start;
    }

    private int delimited(FieldDescriptor field, Runnable content) {
        int start = tag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        content.run();
        out.insertLength(start);
        return start;
    }

    private int tag(FieldDescriptor field, int wireType) {
        out.writeVarint(((long) field.getNumber() << 3) | wireType);
        return out.size();
    }

    private void value(FieldDescriptor field, JsonNode value) {
        switch (field.getType()) {
            case BOOL -> {
                if (!value.isBoolean()) {
                    throw MisfitException.expected("true or false", value);
                }
                out.write(value.booleanValue() ? 1 : 0);
            }
            case INT32 -> out.writeVarint(signed(value, Integer.SIZE));
            case INT64 -> out.writeVarint(signed(value, Long.SIZE));
            case UINT32 -> out.writeVarint(unsigned(value, Integer.SIZE));
            case UINT64 -> out.writeVarint(unsigned(value, Long.SIZE));
            case SINT32 -> out.writeZigZag(signed(value, Integer.SIZE));
            case SINT64 -> out.writeZigZag(signed(value, Long.SIZE));
            case FIXED32 -> out.writeLittleEndian(unsigned(value, Integer.SIZE), Integer.BYTES);
            case FIXED64 -> out.writeLittleEndian(unsigned(value, Long.SIZE), Long.BYTES);
            case SFIXED32 -> out.writeLittleEndian(signed(value, Integer.SIZE), Integer.BYTES);
            case SFIXED64 -> out.writeLittleEndian(signed(value, Long.SIZE), Long.BYTES);
            case FLOAT -> out.writeFloat(JsonNumbers.toFloat(JsonNumbers.unquoted(value)));
            case DOUBLE -> out.writeDouble(JsonNumbers.toDouble(JsonNumbers.unquoted(value)));
            case STRING -> out.write(text(value).getBytes(UTF_8));
            case BYTES -> out.write(base64(value));
            case ENUM -> out.writeVarint(enumNumber(field, value));
            case MESSAGE, GROUP -> encode(field.getMessageType(), value);
        }
    }

    private static long signed(JsonNode value, int bits) {
        return JsonNumbers.signed(JsonNumbers.unquoted(value), bits);
    }

    private static long unsigned(JsonNode value, int bits) {
        return JsonNumbers.unsigned(JsonNumbers.unquoted(value), bits);
    }

    private static long enumNumber(FieldDescriptor field, JsonNode value) {
        EnumDescriptor type = field.getEnumType();
        if (value.isNull() && ProtobufTypes.isNullValue(field)) {
            return 0;
        }
        if (value.isInt() && (!type.isClosed() || type.findValueByNumber(value.intValue()) != null)) {
            return value.intValue();
        }
        EnumValueDescriptor named = value.isTextual() ? type.findValueByName(value.textValue()) : null;
        if (named == null) {
            throw MisfitException.expected("a value of the enum " + type.getName(), value);
        }
        return named.getNumber();
    }

    private static byte[] base64(JsonNode value) {
        try {
            return Base64.getDecoder().decode(text(value).replace('-', '+').replace('_', '/'));
        } catch (IllegalArgumentException _) {
            throw MisfitException.expected("base64", value);
        }
    }

    private static String text(JsonNode value) {
        if (!value.isTextual()) {
            throw MisfitException.expected("a string", value);
        }
        return value.textValue();
    }

    private static ObjectNode object(JsonNode value) {
        if (value instanceof ObjectNode object) {
            return object;
        }
        throw MisfitException.expected("an object", value);
    }
}
