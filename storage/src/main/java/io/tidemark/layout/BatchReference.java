package io.tidemark.layout;

import io.tidemark.common.Bytes;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.record.TimestampType;
import io.tidemark.record.TransactionMarker;
import io.tidemark.record.TransactionResult;
import io.tidemark.record.ValidatedBatch;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * The location of a stored batch or of a run of batches, with metadata that lets readers skip them without loading
 * them.
 *
 * <p>The reference does not contain the base offset of the batch. With concurrent appends, that offset is known only
 * after the append has committed. Readers compute it: each batch in a tail or page begins where the previous batch
 * ends.
 *
 * <p>Encoded format, usually 26 to 32 bytes:
 *
 * <ol>
 *   <li>16 bytes: the object id. A transaction marker has no object: its 16 bytes are the time of the marker (48 bits),
 *       the producer id and the epoch of the marker.
 *   <li>1 byte: the kind. 0 = non-transactional batch, 1 = transactional batch, 2 = commit marker, 3 = abort marker.
 *       Topics with LogAppendTime use 4 and 5 instead of 2 and 3. Layout 3 adds 6 = run of one batch, and 7 = run of
 *       several batches.
 *   <li>four numbers of variable length: byte position in the object, size, last offset delta, and the largest record
 *       timestamp minus the time when the batch was stored.
 *   <li>only for a run, one more such number: the largest record timestamp minus the smallest.
 * </ol>
 */
public sealed interface BatchReference {
    int MAX_PACKED_SIZE_BYTES = 52;

    /** Returns when the batch was stored, in epoch milliseconds. */
    long timeMs();

    int sizeBytes();

    /** Returns the last offset of the batch minus its base offset. */
    int lastOffsetDelta();

    /** Returns the largest record timestamp, or -1 if no record has one. */
    long maxTimestampMs();

    /** Returns the number of records, and the range of their timestamps. */
    RecordSummary records();

    /** A reference to bytes inside an object that a produce request has uploaded. */
    sealed interface InObject extends BatchReference {
        ObjectId object();

        /** Returns where the first batch begins in the object, in bytes. */
        int position();

        @Override
        default long timeMs() {
            return object().timeMs();
        }
    }

    /** A reference to one batch, in the format of layout 2. */
    record SingleBatch(
            ObjectId object,
            boolean transactional,
            int position,
            int sizeBytes,
            int lastOffsetDelta,
            long maxTimestampMs)
            implements InObject {
        public SingleBatch {
            requireValid(position, sizeBytes, lastOffsetDelta);
        }

        @Override
        public RecordSummary records() {
            return new RecordSummary(
                    lastOffsetDelta + 1L,
                    SegmentOrPage.NO_TIMESTAMP,
                    Math.max(SegmentOrPage.NO_TIMESTAMP, maxTimestampMs));
        }
    }

    /**
     * A reference to a run, in the format of layout 3. A run is one or more batches that are adjacent both in their
     * object and in the log. They can come from different producers. A run never contains a transaction marker.
     *
     * @param minTimestampMs the smallest record timestamp; a negative one counts as -1
     */
    record Run(
            ObjectId object,
            boolean hasSeveralBatches,
            int position,
            int sizeBytes,
            int lastOffsetDelta,
            long minTimestampMs,
            long maxTimestampMs)
            implements InObject {
        /** Maximum size of a run of several batches. It is small, because a lookup reads a whole run. */
        public static final int MAX_SIZE_BYTES = 256 << 10;

        public Run {
            requireValid(position, sizeBytes, lastOffsetDelta);
            if (minTimestampMs < SegmentOrPage.NO_TIMESTAMP || minTimestampMs > maxTimestampMs) {
                throw new IllegalArgumentException("invalid timestamps " + minTimestampMs + " to " + maxTimestampMs);
            }
        }

        /** Returns the run of one batch, which begins at {@code position} in the object. */
        public static Run of(ObjectId object, int position, ValidatedBatch batch) {
            return new Run(
                    object,
                    false,
                    position,
                    batch.bytes().size(),
                    batch.recordCount() - 1,
                    batch.minTimestampMs(),
                    batch.maxTimestampMs());
        }

        /**
         * Returns one run for the batches of this run and of {@code next}. Returns empty if {@code next} does not begin
         * where this run ends, or if the run would be too large.
         */
        public Optional<Run> join(Run next) {
            long joinedBytes = (long) sizeBytes + next.sizeBytes;
            long joinedDelta = lastOffsetDelta + 1L + next.lastOffsetDelta;
            boolean follows = object.equals(next.object) && (long) position + sizeBytes == next.position;
            if (!follows || joinedBytes > MAX_SIZE_BYTES || joinedDelta >= Integer.MAX_VALUE) {
                return Optional.empty();
            }
            return Optional.of(new Run(
                    object,
                    true,
                    position,
                    (int) joinedBytes,
                    (int) joinedDelta,
                    Math.min(minTimestampMs, next.minTimestampMs),
                    Math.max(maxTimestampMs, next.maxTimestampMs)));
        }

        @Override
        public RecordSummary records() {
            return new RecordSummary(lastOffsetDelta + 1L, minTimestampMs, maxTimestampMs);
        }
    }

    /**
     * The reference to a transaction marker. No object contains the marker: readers build its bytes from these values.
     *
     * @param producer the producer id and epoch in the bytes of the marker
     * @param timeMs when the marker was written, in epoch milliseconds
     */
    record Marker(ProducerEpoch producer, TransactionResult result, TimestampType timestampType, long timeMs)
            implements BatchReference {
        private static final int SIZE_BYTES = new Marker(
                        new ProducerEpoch(0, (short) 0), TransactionResult.COMMIT, TimestampType.CREATE_TIME, 0)
                .content()
                .bytes()
                .size();

        public TransactionMarker content() {
            return new TransactionMarker(producer.producerId(), producer.epoch(), result, timestampType, timeMs);
        }

        @Override
        public int sizeBytes() {
            return SIZE_BYTES;
        }

        @Override
        public int lastOffsetDelta() {
            return 0;
        }

        @Override
        public long maxTimestampMs() {
            return timeMs;
        }

        @Override
        public RecordSummary records() {
            return RecordSummary.NONE;
        }
    }

    /** Encodes this reference in the format that {@link BatchReference} describes. */
    default Bytes packed() {
        return packAll(List.of(this));
    }

    /** Decodes the bytes of exactly one reference. */
    static BatchReference unpack(Bytes packed) {
        List<BatchReference> references = unpackAll(packed);
        if (references.size() != 1) {
            throw new UnreadableItemException("expected 1 batch reference, found " + references.size());
        }
        return references.get(0);
    }

    /** Returns the total number of offsets in these batches. */
    static long offsetCount(List<BatchReference> references) {
        long count = 0;
        for (BatchReference reference : references) {
            count += reference.lastOffsetDelta() + 1L;
        }
        return count;
    }

    /** Returns the format version that an item needs in order to hold these references. */
    static long layoutOf(List<? extends BatchReference> references) {
        return references.stream().anyMatch(Run.class::isInstance)
                ? ItemFormatVersion.NEWEST
                : ItemFormatVersion.CURRENT;
    }

    static Bytes packAll(List<? extends BatchReference> references) {
        ByteBuffer buffer = ByteBuffer.allocate(references.size() * MAX_PACKED_SIZE_BYTES);
        references.forEach(reference -> pack(reference, buffer));
        return Bytes.copyOf(buffer.flip());
    }

    static List<BatchReference> unpackAll(Bytes packed) {
        return unpackUntil(packed, _ -> false);
    }

    /** Decodes references, and stops after the first one whose largest timestamp satisfies {@code isEnough}. */
    static List<BatchReference> unpackUntil(Bytes packed, LongPredicate isEnough) {
        ByteBuffer buffer = packed.asByteBuffer();
        List<BatchReference> references = new ArrayList<>();
        try {
            while (buffer.hasRemaining()) {
                BatchReference next = unpackNext(buffer);
                references.add(next);
                if (isEnough.test(next.maxTimestampMs())) {
                    break;
                }
            }
        } catch (BufferUnderflowException | IllegalArgumentException _) {
            throw new UnreadableItemException("a damaged batch reference: " + packed);
        }
        return references;
    }

    private static void pack(BatchReference reference, ByteBuffer buffer) {
        switch (reference) {
            case InObject batch -> {
                buffer.put(batch.object().bytes().asByteBuffer()).put((byte) kind(batch));
                Varints.putUnsigned(buffer, batch.position());
            }
            case Marker marker -> {
                int abort = marker.result() == TransactionResult.ABORT ? 1 : 0;
                int logAppendTime = marker.timestampType() == TimestampType.LOG_APPEND_TIME ? 2 : 0;
                buffer.putShort((short) (marker.timeMs() >>> 32)).putInt((int) marker.timeMs());
                buffer.putLong(marker.producer().producerId())
                        .putShort(marker.producer().epoch());
                buffer.put((byte) (2 + abort + logAppendTime));
                Varints.putUnsigned(buffer, 0);
            }
        }
        Varints.putUnsigned(buffer, reference.sizeBytes());
        Varints.putUnsigned(buffer, reference.lastOffsetDelta());
        Varints.putSigned(buffer, reference.maxTimestampMs() - reference.timeMs());
        if (reference instanceof Run run) {
            Varints.putUnsigned(buffer, run.maxTimestampMs() - run.minTimestampMs());
        }
    }

    private static int kind(InObject reference) {
        return switch (reference) {
            case Run run -> run.hasSeveralBatches() ? 7 : 6;
            case SingleBatch batch -> batch.transactional() ? 1 : 0;
        };
    }

    private static BatchReference unpackNext(ByteBuffer buffer) {
        byte[] id = new byte[ObjectId.SIZE_BYTES];
        buffer.get(id);
        ObjectId object = new ObjectId(Bytes.wrap(id));
        int kind = buffer.get();
        int position = Varints.getUnsignedInt(buffer);
        int sizeBytes = Varints.getUnsignedInt(buffer);
        int lastOffsetDelta = Varints.getUnsignedInt(buffer);
        long maxTimestampMs = Varints.getSigned(buffer) + object.timeMs();
        return switch (kind) {
            case 0, 1 -> new SingleBatch(object, kind == 1, position, sizeBytes, lastOffsetDelta, maxTimestampMs);
            case 2, 3, 4, 5 -> marker(object, kind);
            case 6, 7 -> {
                long minTimestampMs = maxTimestampMs - Varints.getUnsigned(buffer);
                yield new Run(object, kind == 7, position, sizeBytes, lastOffsetDelta, minTimestampMs, maxTimestampMs);
            }
            default -> throw new UnreadableItemException("a batch reference has the unknown kind " + kind);
        };
    }

    private static void requireValid(int position, int sizeBytes, int lastOffsetDelta) {
        if (position < 0 || sizeBytes < 1 || lastOffsetDelta < 0) {
            throw new IllegalArgumentException("invalid position " + position + ", size " + sizeBytes
                    + " or last offset delta " + lastOffsetDelta);
        }
    }

    private static Marker marker(ObjectId id, int kind) {
        ByteBuffer transaction = id.bytes().asByteBuffer().position(ObjectId.TIME_SIZE_BYTES);
        return new Marker(
                new ProducerEpoch(transaction.getLong(), transaction.getShort()),
                kind % 2 == 0 ? TransactionResult.COMMIT : TransactionResult.ABORT,
                kind < 4 ? TimestampType.CREATE_TIME : TimestampType.LOG_APPEND_TIME,
                id.timeMs());
    }
}
