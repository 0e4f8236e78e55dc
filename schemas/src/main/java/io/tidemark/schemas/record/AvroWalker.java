package io.tidemark.schemas.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.List;
import org.apache.avro.Schema;

/**
 * Reads Avro's binary encoding, and gives each value to a visitor. It builds nothing. Avro's own reader allocates what
 * the lengths in the data ask for, so a few bytes can fill the heap.
 */
final class AvroWalker {
    /** Nulls and records need no bytes. So the number of values has its own limit, which grows with the data. */
    private static final int FREE_VALUES = 10_000;

    private final ByteInput in;
    private final AvroVisitor visitor;
    private long valuesLeft;

    private AvroWalker(byte[] data, AvroVisitor visitor) {
        this.in = new ByteInput(data);
        this.visitor = visitor;
        this.valuesLeft = FREE_VALUES + (long) RecordLimits.MAX_DEPTH * data.length;
    }

    /** @throws MisfitException unless the bytes are exactly one value of the schema */
    static void walk(Schema schema, byte[] data, AvroVisitor visitor) throws IOException {
        if (AvroCodec.hasNoLength(schema)) {
            visitor.bytes(schema, data, 0, data.length);
            return;
        }
        AvroWalker walker = new AvroWalker(data, visitor);
        walker.value(schema, 0);
        if (walker.in.remaining() > 0) {
            throw new MisfitException("the value ends after " + walker.in.position() + " of " + data.length + " bytes");
        }
    }

    private void value(Schema schema, int depth) throws IOException {
        valuesLeft--;
        if (valuesLeft < 0) {
            throw MisfitException.costly("the data has too many values that are encoded in zero bytes");
        }
        switch (schema.getType()) {
            case NULL -> visitor.nullValue();
            case BOOLEAN -> visitor.booleanValue(readBoolean());
            case INT -> visitor.wholeNumber(schema, readInt());
            case LONG -> visitor.wholeNumber(schema, in.readZigZag());
            case FLOAT -> visitor.floatValue(Float.intBitsToFloat((int) in.readLittleEndian(Float.BYTES)));
            case DOUBLE -> visitor.doubleValue(Double.longBitsToDouble(in.readLittleEndian(Double.BYTES)));
            case STRING -> visitor.text(in.array(), in.skipText(in.readZigZag()), in.position());
            case BYTES -> visitor.bytes(schema, in.array(), in.skip(in.readZigZag()), in.position());
            case FIXED -> visitor.bytes(schema, in.array(), in.skip(schema.getFixedSize()), in.position());
            case ENUM -> visitor.symbol(readChoice(schema.getEnumSymbols(), "the enum has no symbol "));
            case UNION -> union(schema, depth);
            case RECORD, ARRAY, MAP -> container(schema, depth + 1);
        }
    }

    private boolean readBoolean() {
        long value = in.readLittleEndian(1);
        if (value > 1) {
            throw new MisfitException("the byte " + value + " is not a boolean");
        }
        return value == 1;
    }

    private int readInt() {
        int from = in.position();
        long value = in.readZigZag();
        if (value != (int) value || in.position() - from > Integer.BYTES + 1) {
            throw new MisfitException("an int has more than 32 bits");
        }
        return (int) value;
    }

    private <T> T readChoice(List<T> choices, String refusal) {
        int index = readInt();
        if (index < 0 || index >= choices.size()) {
            throw new MisfitException(refusal + index);
        }
        return choices.get(index);
    }

    private void union(Schema union, int depth) throws IOException {
        Schema branch = readChoice(union.getTypes(), "the union has no branch ");
        visitor.beginBranch(union, branch);
        value(branch, depth);
        visitor.endBranch(union, branch);
    }

    private void container(Schema schema, int depth) throws IOException {
        if (depth > RecordLimits.MAX_DEPTH) {
            throw MisfitException.tooDeep();
        }
        visitor.begin(schema);
        if (schema.getType() == Schema.Type.RECORD) {
            fields(schema, depth);
        } else {
            blocks(schema, depth);
        }
        visitor.end(schema);
    }

    private void fields(Schema record, int depth) throws IOException {
        for (Schema.Field field : record.getFields()) {
            try {
                visitor.field(field);
                value(field.schema(), depth);
            } catch (MisfitException e) {
                throw e.inField(field.name());
            }
        }
    }

    private void blocks(Schema schema, int depth) throws IOException {
        long index = 0;
        for (long count = readBlockCount(); count != 0; count = readBlockCount()) {
            for (long i = 0; i < count; i++) {
                if (schema.getType() == Schema.Type.MAP) {
                    entry(schema.getValueType(), depth);
                } else {
                    element(schema.getElementType(), index++, depth);
                }
            }
        }
    }

    /** A negative count is followed by the size of the block, which only a reader that skips it needs. */
    private long readBlockCount() {
        long count = in.readZigZag();
        if (count == Long.MIN_VALUE || (count < 0 && in.readZigZag() < 0)) {
            throw new MisfitException("a length is negative");
        }
        return Math.abs(count);
    }

    private void element(Schema schema, long index, int depth) throws IOException {
        try {
            value(schema, depth);
        } catch (MisfitException e) {
            throw e.inElement(index);
        }
    }

    private void entry(Schema schema, int depth) throws IOException {
        int from = in.skipText(in.readZigZag());
        int to = in.position();
        try {
            visitor.key(in.array(), from, to);
            value(schema, depth);
        } catch (MisfitException e) {
            throw e.inField(new String(in.array(), from, to - from, UTF_8));
        }
    }
}
