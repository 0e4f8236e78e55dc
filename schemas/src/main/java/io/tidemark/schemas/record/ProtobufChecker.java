package io.tidemark.schemas.record;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.util.BitSet;

/** Checks a message in one pass over its bytes. Unknown fields pass, as Protobuf's own readers skip them. */
record ProtobufChecker(ProtobufTypes types) {
    void check(Descriptor type, ByteInput in, int depth) {
        if (depth > RecordLimits.MAX_DEPTH) {
            throw MisfitException.tooDeep();
        }
        ProtobufTypes.Facts facts = types.of(type);
        BitSet present = new BitSet(0);
        int lastTag = 0;
        int repeats = 0;
        while (in.remaining() > 0) {
            int tag = ProtobufWire.readTag(in);
            repeats = tag == lastTag ? repeats + 1 : 0;
            lastTag = tag;
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field == null) {
                ProtobufWire.skip(WireFormat.getTagWireType(tag), in);
                continue;
            }
            try {
                value(field, tag, in, depth);
            } catch (MisfitException e) {
                throw (field.isRepeated() && !field.isPackable() ? e.inElement(repeats) : e).inField(field.getName());
            }
            if (!facts.required().isEmpty()) {
                present.set(field.getIndex());
            }
        }
        facts.requireAll(field -> present.get(field.getIndex()));
    }

    private void value(FieldDescriptor field, int tag, ByteInput in, int depth) {
        if (ProtobufWire.isPacked(field, tag)) {
            for (ByteInput packed = ProtobufWire.delimited(in); packed.remaining() > 0; ) {
                ProtobufWire.skip(ProtobufWire.wireType(field), packed);
            }
            return;
        }
        switch (field.getType()) {
            case MESSAGE -> check(field.getMessageType(), ProtobufWire.delimited(in), depth + 1);
            case STRING -> in.skipText(in.readVarint());
            default -> ProtobufWire.skip(ProtobufWire.wireType(field), in);
        }
    }
}
