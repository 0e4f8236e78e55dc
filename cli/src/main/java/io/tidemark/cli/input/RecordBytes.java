package io.tidemark.cli.input;

import io.tidemark.common.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.record.RecordHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Encodes records into a buffer that grows and is reused. Checkpoints store hashes of this encoding, so it must never
 * change. Used by one thread at a time.
 */
final class RecordBytes {
    private ByteBuffer buffer = ByteBuffer.allocate(256);

    int size() {
        return buffer.position();
    }

    /** Returns the content and empties the buffer. The result is only valid until something is added again. */
    ByteBuffer take() {
        ByteBuffer content = ByteBuffer.wrap(buffer.array(), 0, buffer.position());
        buffer.clear();
        return content;
    }

    /**
     * Adds the timestamp, key, value and headers. The timestamp is -1 if the record has none of its own, because the
     * time of the load differs between runs.
     */
    void add(InputRecord input) {
        NewRecord record = input.record();
        add(input.hasOwnTime() ? record.timestampMs() : -1);
        add(record.key());
        add(record.value());
        add(record.headers().size());
        for (RecordHeader header : record.headers()) {
            add(Optional.of(Bytes.utf8(header.name())));
            add(header.value());
        }
    }

    /** Reads what {@link #add(InputRecord)} has written. */
    static NewRecord read(ByteBuffer bytes) {
        long timeMs = bytes.getLong();
        Optional<Bytes> key = readData(bytes);
        Optional<Bytes> value = readData(bytes);
        long count = bytes.getLong();
        List<RecordHeader> headers = count == 0 ? List.of() : new ArrayList<>();
        while (headers.size() < count) {
            headers.add(new RecordHeader(readData(bytes).orElseThrow().utf8(), readData(bytes)));
        }
        return new NewRecord(timeMs, key, value, headers);
    }

    void add(long number) {
        reserve(Long.BYTES).putLong(number);
    }

    private void add(Optional<Bytes> data) {
        if (data.isEmpty()) {
            add(-1);
        } else {
            add(data.get().size());
            reserve(data.get().size()).put(data.get().asByteBuffer());
        }
    }

    private static Optional<Bytes> readData(ByteBuffer bytes) {
        int size = (int) bytes.getLong();
        if (size < 0) {
            return Optional.empty();
        }
        byte[] data = new byte[size];
        bytes.get(data);
        return Optional.of(Bytes.wrap(data));
    }

    private ByteBuffer reserve(int bytes) {
        if (buffer.remaining() < bytes) {
            buffer = ByteBuffer.allocate(buffer.capacity() + Math.max(bytes, buffer.capacity()))
                    .put(buffer.flip());
        }
        return buffer;
    }
}
