package io.tidemark.cli.input;

import io.tidemark.record.Bytes;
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
 * The records of one pass, so that the next need not parse the file. It has all of them or none. They are packed into
 * large arrays, because the garbage collector needs long for millions of small objects.
 */
final class KeptRecords implements Consumer<InputRecord> {
    private static final int CHUNK_BYTES = 1 << 14;

    /** Flags, line, time, partition, offset, and the sizes of key and value. */
    private static final int FIXED_BYTES = 1 + 8 + 8 + 4 + 8 + 4 + 4;

    private static final int OWN_TIME = 1;
    private static final int PARTITION = 2;
    private static final int OFFSET = 4;

    private final AtomicLong freeBytes;
    private final List<Chunk> chunks = new ArrayList<>();
    private boolean isComplete;

    /** @param headers those of each record in the bytes */
    private record Chunk(ByteBuffer bytes, List<List<RecordHeader>> headers) {}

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
        int size = FIXED_BYTES + (int) record.payloadBytes();
        long takenBytes = record.headers().isEmpty() ? Long.BYTES : input.memoryBytes();
        if (chunks.isEmpty() || chunks.get(chunks.size() - 1).bytes().remaining() < size) {
            // A multiple of the size leaves no gap if the records are alike.
            int capacity = size * (1 + CHUNK_BYTES / size);
            chunks.add(new Chunk(ByteBuffer.allocate(capacity), new ArrayList<>()));
            takenBytes += capacity;
        }
        if (freeBytes.addAndGet(-takenBytes) < 0) {
            isComplete = false;
            chunks.clear();
            return;
        }
        Chunk chunk = chunks.get(chunks.size() - 1);
        chunk.headers().add(record.headers());
        chunk.bytes()
                .put((byte) ((input.hasOwnTime() ? OWN_TIME : 0)
                        | (input.exportedPartition().isPresent() ? PARTITION : 0)
                        | (input.exportedOffset().isPresent() ? OFFSET : 0)))
                .putLong(input.line())
                .putLong(record.timestampMs())
                .putInt(input.exportedPartition().orElse(0))
                .putLong(input.exportedOffset().orElse(0));
        put(chunk.bytes(), record.key());
        put(chunk.bytes(), record.value());
    }

    boolean isComplete() {
        return isComplete;
    }

    /** A record without a time of its own gets that of the clock, as in any pass. */
    void forEach(Clock clock, Consumer<InputRecord> action) {
        for (Chunk chunk : chunks) {
            ByteBuffer bytes = chunk.bytes().duplicate().flip();
            for (List<RecordHeader> headers : chunk.headers()) {
                int flags = bytes.get();
                long line = bytes.getLong();
                long timeMs = bytes.getLong();
                int partition = bytes.getInt();
                long offset = bytes.getLong();
                boolean hasOwnTime = (flags & OWN_TIME) != 0;
                action.accept(new InputRecord(
                        line,
                        new NewRecord(hasOwnTime ? timeMs : clock.millis(), take(bytes), take(bytes), headers),
                        hasOwnTime,
                        (flags & PARTITION) != 0 ? OptionalInt.of(partition) : OptionalInt.empty(),
                        (flags & OFFSET) != 0 ? OptionalLong.of(offset) : OptionalLong.empty()));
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
