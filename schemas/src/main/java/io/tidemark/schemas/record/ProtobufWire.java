package io.tidemark.schemas.record;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;

/** Reads the tags of Protobuf's binary encoding. Throws {@link MisfitException}. */
final class ProtobufWire {
    private ProtobufWire() {}

    static int readTag(ByteInput in) {
        long tag = in.readVarint();
        if (tag >>> Integer.SIZE != 0 || WireFormat.getTagFieldNumber((int) tag) == 0) {
            throw new MisfitException("the data has an invalid field number");
        }
        return (int) tag;
    }

    static int wireType(FieldDescriptor field) {
        return field.getLiteType().getWireType();
    }

    /** Returns whether several values follow a tag of this field, or one. Throws if the field can have neither. */
    static boolean isPacked(FieldDescriptor field, int tag) {
        int found = WireFormat.getTagWireType(tag);
        if (found == wireType(field)) {
            return false;
        }
        if (found == WireFormat.WIRETYPE_LENGTH_DELIMITED && field.isPackable()) {
            return true;
        }
        throw new MisfitException("the data has the wire type " + found + ", but the field needs " + wireType(field));
    }

    static void skip(int wireType, ByteInput in) {
        switch (wireType) {
            case WireFormat.WIRETYPE_VARINT -> in.readVarint();
            case WireFormat.WIRETYPE_FIXED32 -> in.skip(Integer.BYTES);
            case WireFormat.WIRETYPE_FIXED64 -> in.skip(Long.BYTES);
            case WireFormat.WIRETYPE_LENGTH_DELIMITED -> in.skip(in.readVarint());
            default -> throw new MisfitException("the wire type " + wireType + " is a group, or invalid");
        }
    }

    /** Reads a length, and returns that many of the next bytes. */
    static ByteInput delimited(ByteInput in) {
        return new ByteInput(in.array(), in.skip(in.readVarint()), in.position());
    }
}
