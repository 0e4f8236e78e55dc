package io.tidemark.record;

import io.tidemark.common.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Finds the fields of one record in an array. Without the full compiler, this is several times faster than Kafka's
 * parser. It takes only what is plainly sound, so Kafka's parser still judges all damage. Used by one thread.
 */
final class RecordFields {
    private static final int MAX_INT_BYTES = 4;
    private static final int MAX_LONG_BYTES = 9;

    private byte[] bytes = {};
    private int at;
    private int end;
    private boolean isSound;
    private long timestampDelta;
    private int offsetDelta;
    private int keyAt;
    private int valueAt;
    private int headersAt;
    private boolean hasValue;

    /** Reads a record without its length. The other methods have a meaning only after this one has returned true. */
    boolean find(byte[] record, int from, int size) {
        bytes = record;
        at = from + 1; // the attributes
        end = from + size;
        isSound = true;
        timestampDelta = number(MAX_LONG_BYTES);
        offsetDelta = (int) number(MAX_INT_BYTES);
        keyAt = at;
        skipField();
        valueAt = at;
        hasValue = skipField() >= 0;
        headersAt = at;
        long headers = number(MAX_INT_BYTES);
        while (headers > 0 && isSound && skipField() >= 0) {
            skipField();
            headers--;
        }
        return isSound && headers == 0 && at == end;
    }

    long timestampDelta() {
        return timestampDelta;
    }

    int offsetDelta() {
        return offsetDelta;
    }

    boolean hasValue() {
        return hasValue;
    }

    Optional<Bytes> key() {
        return copyField(keyAt);
    }

    Optional<Bytes> value() {
        return copyField(valueAt);
    }

    List<RecordHeader> headers() {
        at = headersAt;
        RecordHeader[] headers = new RecordHeader[(int) number(MAX_INT_BYTES)];
        for (int i = 0; i < headers.length; i++) {
            headers[i] = new RecordHeader(copyField(at).orElseThrow().utf8(), copyField(at));
        }
        return List.of(headers);
    }

    private Optional<Bytes> copyField(int from) {
        at = from;
        int size = skipField();
        return size < 0 ? Optional.empty() : Optional.of(Bytes.wrap(Arrays.copyOfRange(bytes, at - size, at)));
    }

    /** Returns the size of the field, which is negative if the record lacks it. */
    private int skipField() {
        int size = (int) number(MAX_INT_BYTES);
        at += Math.max(0, size);
        return size;
    }

    /** Reads a varint in zigzag form. */
    private long number(int maxBytes) {
        long bits = 0;
        for (int i = 0; i < maxBytes && at < end; i++) {
            byte next = bytes[at++];
            bits |= (next & 0x7fL) << (7 * i);
            if (next >= 0) {
                return (bits >>> 1) ^ -(bits & 1);
            }
        }
        isSound = false;
        return 0;
    }
}
