package io.tidemark.cli.input;

import io.tidemark.common.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.record.RecordHeader;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The records of one pass, so that the next need not parse the file. It has all of them or none. Keys and values are
 * packed into chunks, because the garbage collector needs long for millions of small objects.
 */
final class KeptRecords implements Consumer<InputRecord> {
    private static final int CHUNK_BYTES = 1 << 14;
    private static final int REST_BYTES = 80;

    private final AtomicLong freeBytes;
    private final List<ByteBuffer> chunks = new ArrayList<>();
    private final List<Rest> rests = new ArrayList<>();
    boolean isComplete;

    private record Rest(List<RecordHeader> headers, boolean hasOwnTime, OptionalInt partition, OptionalLong offset) {}

    /** @param freeBytes the memory that the passes of a command share. No pass gives back what it has taken. */
    KeptRecords(AtomicLong freeBytes, long fileBytes) {
        this.freeBytes = freeBytes;
        this.isComplete = fileBytes <= freeBytes.get();
    }

    @Override
    public void accept(InputRecord input) {
        if (!isComplete) {
            return;
        }
        NewRecord record = input.record();
        int size = 2 * Long.BYTES + 2 * Integer.BYTES + (int) record.payloadBytes();
        long takenBytes = record.headers().isEmpty() ? REST_BYTES : input.memoryBytes();
        if (chunks.isEmpty() || chunks.getLast().remaining() < size) {
            // A multiple of the size leaves no gap if the records are alike.
            int capacity = size * (1 + CHUNK_BYTES / size);
            chunks.add(ByteBuffer.allocate(capacity));
            takenBytes += capacity;
        }
        ByteBuffer bytes = chunks.getLast().putLong(input.line()).putLong(record.timestampMs());
        put(bytes, record.key());
        put(bytes, record.value());
        rests.add(new Rest(record.headers(), input.hasOwnTime(), input.exportedPartition(), input.exportedOffset()));
        if (freeBytes.addAndGet(-takenBytes) < 0) {
            isComplete = false;
            chunks.clear();
            rests.clear();
        }
    }

    /** A record without a time of its own gets that of the clock, as in any pass. */
    void forEach(Clock clock, Consumer<InputRecord> action) {
        int number = 0;
        for (ByteBuffer chunk : chunks) {
            ByteBuffer bytes = chunk.duplicate().flip();
            while (bytes.hasRemaining()) {
                Rest rest = rests.get(number++);
                long line = bytes.getLong();
                long ownMs = bytes.getLong();
                long timeMs = rest.hasOwnTime() ? ownMs : clock.millis();
                NewRecord record = new NewRecord(timeMs, take(bytes), take(bytes), rest.headers());
                action.accept(new InputRecord(line, record, rest.hasOwnTime(), rest.partition(), rest.offset()));
            }
        }
    }

    private static void put(ByteBuffer bytes, Optional<Bytes> data) {
        bytes.putInt(data.isPresent() ? data.get().size() : -1)
                .put(data.orElse(Bytes.EMPTY).toByteArray());
    }

    private static Optional<Bytes> take(ByteBuffer bytes) {
        int size = bytes.getInt();
        if (size < 0) {
            return Optional.empty();
        }
        byte[] data = new byte[size];
        bytes.get(data);
        return Optional.of(Bytes.wrap(data));
    }
}
