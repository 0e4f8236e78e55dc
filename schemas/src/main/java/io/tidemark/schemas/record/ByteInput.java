package io.tidemark.schemas.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;

/** Reads the numbers and lengths that Avro and Protobuf share. Throws {@link MisfitException} at the end of the bytes. */
final class ByteInput {
    private final byte[] bytes;
    private final int end;
    private int position;

    ByteInput(byte[] bytes) {
        this(bytes, 0, bytes.length);
    }

    ByteInput(byte[] bytes, int from, int to) {
        this.bytes = bytes;
        this.position = from;
        this.end = to;
    }

    byte[] array() {
        return bytes;
    }

    int position() {
        return position;
    }

    int remaining() {
        return end - position;
    }

    long readVarint() {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            byte next = bytes[skip(1)];
            value |= (next & 0x7fL) << shift;
            if (next >= 0 && (shift < Long.SIZE - 1 || next <= 1)) {
                return value;
            }
        }
        throw new MisfitException("a number has more than 64 bits");
    }

    long readZigZag() {
        long value = readVarint();
        return (value >>> 1) ^ -(value & 1);
    }

    long readLittleEndian(int size) {
        int from = skip(size);
        long value = 0;
        for (int i = size - 1; i >= 0; i--) {
            value = (value << Byte.SIZE) | (bytes[from + i] & 0xff);
        }
        return value;
    }

    /** Returns the position of the first skipped byte. */
    int skip(long size) {
        if (size < 0 || size > remaining()) {
            throw new MisfitException(size < 0 ? "a length is negative" : "the data ends too early");
        }
        int from = position;
        position += (int) size;
        return from;
    }

    /** Works like {@link #skip} for bytes that must be UTF-8. */
    int skipText(long size) {
        int from = skip(size);
        for (int i = from; i < position; i++) {
            if (bytes[i] < 0) {
                requireUtf8(i);
                break;
            }
        }
        return from;
    }

    private void requireUtf8(int from) {
        try {
            UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes, from, position - from));
        } catch (CharacterCodingException _) {
            throw new MisfitException("the text is not UTF-8");
        }
    }
}
