package io.tidemark.schemas.record;

import static io.tidemark.schemas.record.ProtobufWire.delimited;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.WireFormat;
import io.tidemark.common.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A message in Protobuf's binary encoding. It only knows where its fields are, and reads a value when it is asked for.
 * A {@code DynamicMessage} can need thousands of times the size of its bytes.
 *
 * <p>A value is a Long for all whole numbers and enums, a Boolean, Float, Double, String, {@link Bytes} or another
 * message. Unknown fields are skipped. Methods throw {@link MisfitException}.
 */
final class ProtobufMessage {
    /** The most memory that messages need for each of their bytes. */
    static final int INDEX_BYTES = 16;

    private final Descriptor type;
    private final byte[] bytes;
    private final int depth;

    /** For each occurrence of a known field: its number in the high half, and the position of its tag in the low half. */
    private long[] positions = new long[8];

    private int count;

    /** Receives the values of a repeated field. */
    interface ValueAction {
        void accept(Object value) throws IOException;
    }

    private ProtobufMessage(Descriptor type, byte[] bytes, int depth) {
        if (depth > RecordLimits.MAX_DEPTH) {
            throw MisfitException.tooDeep();
        }
        this.type = type;
        this.bytes = bytes;
        this.depth = depth;
    }

    static ProtobufMessage read(Descriptor type, ByteInput in) {
        return new ProtobufMessage(type, in.array(), 1).add(in).sorted();
    }

    Descriptor type() {
        return type;
    }

    /** Returns the fields that occur, by rising number. */
    List<FieldDescriptor> fields() {
        List<FieldDescriptor> fields = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            if (i == 0 || numberAt(i) != numberAt(i - 1)) {
                fields.add(type.findFieldByNumber(numberAt(i)));
            }
        }
        return fields;
    }

    boolean has(FieldDescriptor field) {
        return firstOf(field.getNumber()) < firstOf(field.getNumber() + 1);
    }

    /** Returns the last value of a field that is not repeated. That of a missing field is zero or empty. */
    Object value(FieldDescriptor field) {
        if (field.getType() == FieldDescriptor.Type.MESSAGE) {
            return merged(field);
        }
        return read(field, has(field) ? contentAt(firstOf(field.getNumber() + 1) - 1) : zeros());
    }

    /** Reads a field of bytes as a message, as in an Any. */
    ProtobufMessage unpack(FieldDescriptor field, Descriptor packedType) {
        ProtobufMessage message = new ProtobufMessage(packedType, bytes, depth + 1);
        if (!has(field)) {
            return message;
        }
        return message.add(delimited(contentAt(firstOf(field.getNumber() + 1) - 1)))
                .sorted();
    }

    void forEachValue(FieldDescriptor field, ValueAction action) throws IOException {
        long index = 0;
        try {
            for (int i = firstOf(field.getNumber()); i < count && numberAt(i) == field.getNumber(); i++) {
                ByteInput in = new ByteInput(bytes, (int) positions[i], bytes.length);
                if (!ProtobufWire.isPacked(field, ProtobufWire.readTag(in))) {
                    action.accept(read(field, in));
                    index++;
                    continue;
                }
                for (ByteInput packed = delimited(in); packed.remaining() > 0; index++) {
                    action.accept(read(field, packed));
                }
            }
        } catch (MisfitException e) {
            throw field.isMapField() ? e : e.inElement(index);
        }
    }

    private ProtobufMessage add(ByteInput in) {
        while (in.remaining() > 0) {
            int position = in.position();
            int tag = ProtobufWire.readTag(in);
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field == null) {
                ProtobufWire.skip(WireFormat.getTagWireType(tag), in);
            } else if (skipValues(field, tag, in)) {
                if (count >= positions.length) {
                    positions = Arrays.copyOf(positions, 2 * count);
                }
                positions[count++] = ((long) field.getNumber() << Integer.SIZE) | position;
            }
        }
        return this;
    }

    /** Returns false if there is no value after the tag, because it is that of an empty packed list. */
    private static boolean skipValues(FieldDescriptor field, int tag, ByteInput in) {
        try {
            if (ProtobufWire.isPacked(field, tag)) {
                return delimited(in).remaining() > 0;
            }
            ProtobufWire.skip(ProtobufWire.wireType(field), in);
            return true;
        } catch (MisfitException e) {
            throw e.inField(field.getName());
        }
    }

    private ProtobufMessage sorted() {
        if (!type.getRealOneofs().isEmpty()) {
            dropReplacedMembers();
        }
        Arrays.sort(positions, 0, count);
        return this;
    }

    /** A member of a oneof replaces all other members before it, and what came before those. */
    private void dropReplacedMembers() {
        Map<OneofDescriptor, Boolean> isOnlyMemberSoFar = new HashMap<>();
        Map<OneofDescriptor, Integer> lastMember = new HashMap<>();
        int kept = count;
        for (int i = count - 1; i >= 0; i--) {
            int number = numberAt(i);
            OneofDescriptor oneof = type.findFieldByNumber(number).getRealContainingOneof();
            boolean isKept = true;
            if (oneof != null) {
                boolean isLastMember = lastMember.computeIfAbsent(oneof, _ -> number) == number;
                isKept = isOnlyMemberSoFar.merge(oneof, isLastMember, Boolean::logicalAnd);
            }
            if (isKept) {
                positions[--kept] = positions[i];
            }
        }
        count -= kept;
        System.arraycopy(positions, kept, positions, 0, count);
    }

    private int numberAt(int index) {
        return (int) (positions[index] >>> Integer.SIZE);
    }

    /** Returns the index of the first position that has at least this field number. */
    private int firstOf(int number) {
        int found = Arrays.binarySearch(positions, 0, count, (long) number << Integer.SIZE);
        return found < 0 ? -found - 1 : found;
    }

    private ByteInput contentAt(int index) {
        ByteInput in = new ByteInput(bytes, (int) positions[index], bytes.length);
        in.readVarint();
        return in;
    }

    private static ByteInput zeros() {
        return new ByteInput(new byte[Long.BYTES]);
    }

    /** The occurrences of a message that is not repeated are parts of one message. */
    private ProtobufMessage merged(FieldDescriptor field) {
        ProtobufMessage message = new ProtobufMessage(field.getMessageType(), bytes, depth + 1);
        for (int i = firstOf(field.getNumber()); i < count && numberAt(i) == field.getNumber(); i++) {
            message.add(delimited(contentAt(i)));
        }
        return message.sorted();
    }

    private Object read(FieldDescriptor field, ByteInput in) {
        return switch (field.getType()) {
            case BOOL -> in.readVarint() != 0;
            case INT32, ENUM -> (long) (int) in.readVarint();
            case UINT32 -> Integer.toUnsignedLong((int) in.readVarint());
            case SINT32 -> (long) CodedInputStream.decodeZigZag32((int) in.readVarint());
            case INT64, UINT64 -> in.readVarint();
            case SINT64 -> in.readZigZag();
            case FIXED32 -> in.readLittleEndian(Integer.BYTES);
            case SFIXED32 -> (long) (int) in.readLittleEndian(Integer.BYTES);
            case FIXED64, SFIXED64 -> in.readLittleEndian(Long.BYTES);
            case FLOAT -> Float.intBitsToFloat((int) in.readLittleEndian(Float.BYTES));
            case DOUBLE -> Double.longBitsToDouble(in.readLittleEndian(Double.BYTES));
            case STRING -> {
                int from = in.skipText(in.readVarint());
                yield new String(in.array(), from, in.position() - from, UTF_8);
            }
            case BYTES -> {
                int from = in.skip(in.readVarint());
                yield Bytes.wrap(in.array()).slice(from, in.position() - from);
            }
            case MESSAGE, GROUP ->
                new ProtobufMessage(field.getMessageType(), bytes, depth + 1)
                        .add(delimited(in))
                        .sorted();
        };
    }
}
