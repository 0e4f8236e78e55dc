package io.tidemark.api.logs;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.tidemark.common.Bytes;
import java.io.IOException;
import java.math.BigInteger;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads OTLP's binary encoding. Used by one thread. */
final class OtlpProtobufReader implements OtlpReader {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final CodedInputStream input;

    OtlpProtobufReader(Bytes body) {
        this.input = CodedInputStream.newInstance(body.toByteArray());
    }

    @Override
    public void readBody(List<OtlpField> known, FieldHandler handler) throws IOException {
        while (!input.isAtEnd()) {
            int tag = input.readTag();
            OtlpField field = find(known, tag);
            if (field != null) {
                handler.read(field);
            } else if (!input.skipField(tag)) {
                throw new IOException("an end-group tag has no matching start-group tag");
            }
        }
    }

    @Override
    public void readMessage(List<OtlpField> known, FieldHandler handler) throws IOException {
        int outerLimit = input.pushLimit(input.readRawVarint32());
        readBody(known, handler);
        input.popLimit(outerLimit);
    }

    private static @Nullable OtlpField find(List<OtlpField> known, int tag) {
        for (OtlpField field : known) {
            if (field.number == WireFormat.getTagFieldNumber(tag)
                    && wireType(field) == WireFormat.getTagWireType(tag)) {
                return field;
            }
        }
        return null;
    }

    private static int wireType(OtlpField field) {
        return switch (field.type) {
            case MESSAGE, MESSAGES, STRING, BYTES, ID -> WireFormat.WIRETYPE_LENGTH_DELIMITED;
            case BOOL, VARINT -> WireFormat.WIRETYPE_VARINT;
            case FIXED32 -> WireFormat.WIRETYPE_FIXED32;
            case FIXED64, DOUBLE -> WireFormat.WIRETYPE_FIXED64;
        };
    }

    @Override
    public JsonNode readScalar(OtlpField field) throws IOException {
        return switch (field.type) {
            case STRING -> NODES.textNode(input.readString());
            case BYTES -> NODES.textNode(Base64.getEncoder().encodeToString(input.readByteArray()));
            case ID -> NODES.textNode(HexFormat.of().formatHex(input.readByteArray()));
            case BOOL -> NODES.booleanNode(input.readBool());
            case VARINT -> NODES.numberNode(input.readInt64());
            case FIXED32 -> NODES.numberNode(Integer.toUnsignedLong(input.readFixed32()));
            case FIXED64 -> NODES.numberNode(new BigInteger(Long.toUnsignedString(input.readFixed64())));
            case DOUBLE -> NODES.numberNode(input.readDouble());
            case MESSAGE, MESSAGES -> throw new IllegalArgumentException(field + " is not a scalar");
        };
    }

    @Override
    public void skipMessage() throws IOException {
        input.skipRawBytes(input.readRawVarint32());
    }
}
