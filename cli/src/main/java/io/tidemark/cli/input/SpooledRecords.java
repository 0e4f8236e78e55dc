package io.tidemark.cli.input;

import io.tidemark.record.NewRecord;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** The parsed records of a file, stored in the {@link Spool} so that later passes do not have to parse it again. */
final class SpooledRecords {
    private static final int CHUNK_BYTES = 1 << 16;

    private static final int OWN_TIME = 1;
    private static final int HAS_PARTITION = 2;
    private static final int HAS_OFFSET = 4;
    private static final int MIXED = 8;

    private final Spool spool;
    private final long start;
    private final List<Integer> chunkSizes;

    private SpooledRecords(Spool spool, long start, List<Integer> chunkSizes) {
        this.spool = spool;
        this.start = start;
        this.chunkSizes = chunkSizes;
    }

    /** Stores all records of a pass, or none if space runs out. Only one writer may use a spool at a time. */
    static final class Writer implements Consumer<InputRecord> {
        private final Spool spool;
        private final long start;
        private final RecordBytes chunk = new RecordBytes();
        private final List<Integer> chunkSizes = new ArrayList<>();
        private boolean hasSpace;

        Writer(Spool spool, long fileBytes) {
            this.spool = spool;
            this.start = spool.size();
            this.hasSpace = spool.hasSpaceFor(fileBytes);
        }

        @Override
        public void accept(InputRecord input) {
            if (!hasSpace) {
                return;
            }
            chunk.add(input);
            chunk.add(input.line());
            chunk.add((input.hasOwnTime() ? OWN_TIME : 0)
                    | (input.exportedPartition().isPresent() ? HAS_PARTITION : 0)
                    | (input.exportedOffset().isPresent() ? HAS_OFFSET : 0)
                    | (input.isMixed() ? MIXED : 0));
            input.exportedPartition().ifPresent(chunk::add);
            input.exportedOffset().ifPresent(chunk::add);
            if (chunk.size() >= CHUNK_BYTES) {
                storeChunk();
            }
        }

        private void storeChunk() {
            chunkSizes.add(chunk.size());
            hasSpace = spool.append(chunk.take());
            if (!hasSpace) {
                spool.truncate(start);
            }
        }

        /** Returns empty if the spool had no space for all records. */
        Optional<SpooledRecords> finish() {
            if (hasSpace) {
                storeChunk();
            }
            return hasSpace ? Optional.of(new SpooledRecords(spool, start, chunkSizes)) : Optional.empty();
        }
    }

    /**
     * Passes each record to the action. A record without its own timestamp gets the current time, as it does when the
     * file is parsed.
     */
    void forEach(Clock clock, Consumer<InputRecord> action) {
        long position = start;
        for (int size : chunkSizes) {
            ByteBuffer chunk = spool.read(position, size);
            while (chunk.hasRemaining()) {
                action.accept(read(chunk, clock));
            }
            position += size;
        }
    }

    private static InputRecord read(ByteBuffer chunk, Clock clock) {
        NewRecord record = RecordBytes.read(chunk);
        long line = chunk.getLong();
        long flags = chunk.getLong();
        OptionalInt partition = OptionalInt.empty();
        if ((flags & HAS_PARTITION) != 0) {
            partition = OptionalInt.of((int) chunk.getLong());
        }
        OptionalLong offset = OptionalLong.empty();
        if ((flags & HAS_OFFSET) != 0) {
            offset = OptionalLong.of(chunk.getLong());
        }
        InputRecord input =
                new InputRecord(line, record, (flags & OWN_TIME) != 0, partition, offset, (flags & MIXED) != 0);
        return input.hasOwnTime() ? input : input.withTimestamp(clock.millis());
    }
}
