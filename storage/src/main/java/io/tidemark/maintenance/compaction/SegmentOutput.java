package io.tidemark.maintenance.compaction;

import io.tidemark.common.Bytes;
import io.tidemark.layout.Frames;
import io.tidemark.layout.LogSegment;
import io.tidemark.record.FrameCodec;
import io.tidemark.store.ObjectWriter;
import io.tidemark.topic.SegmentCompression;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Stores the bytes of a new segment, plain or as zstd frames. Used by one thread at a time.
 *
 * <p>The form is chosen once for the whole segment, from a sample: its first MiB. The key of the object shows the form,
 * so the sample stays in memory, and the object is begun only afterwards.
 */
final class SegmentOutput implements AutoCloseable {
    static final int SAMPLE_BYTES = 1 << 20;

    /** Compression must save one part in this many. Otherwise it is not worth the CPU time of each read. */
    private static final int MIN_SAVING_DIVISOR = 10;

    private final Function<SegmentCompression, ObjectWriter> open;

    /** The batches of the frame that has not ended yet. */
    private final List<Bytes> pending = new ArrayList<>();

    /** The content of the frames that have ended before the form is chosen. */
    private final List<Bytes> sample = new ArrayList<>();

    private final Set<Integer> frameEnds = new HashSet<>();
    private final List<Frames> frames = new ArrayList<>();
    private Optional<ObjectWriter> writer = Optional.empty();
    private boolean isPlain;
    private int sizeBytes;
    private int pendingBytes;
    private long compressibleBytes;

    /** @param open begins the object for a form */
    SegmentOutput(SegmentCompression wanted, Function<SegmentCompression, ObjectWriter> open) {
        this.open = open;
        if (wanted == SegmentCompression.NONE) {
            beginPlain();
        }
    }

    /** @param isCompressed whether the records of the batch are compressed already */
    void append(Bytes batch, boolean isCompressed, boolean endsBlock) {
        if (isPlain) {
            writer.orElseThrow().append(batch);
            return;
        }
        if (batch.size() >= LogSegment.BLOCK_SIZE_BYTES && !pending.isEmpty()) {
            // In a frame of its own, a large batch needs no copy, and a lookup of its neighbors does not download it.
            endFrame();
        }
        sizeBytes += batch.size();
        pendingBytes += batch.size();
        if (!isCompressed) {
            compressibleBytes += batch.size();
        }
        if (pendingBytes < Frames.FULL_BYTES && !endsBlock) {
            // Without a copy, the batch would keep the whole buffer in memory into which it was loaded.
            pending.add(Bytes.wrap(batch.toByteArray()));
            return;
        }
        pending.add(batch);
        endFrame();
        if (writer.isEmpty() && sizeBytes >= SAMPLE_BYTES) {
            chooseForm();
        }
    }

    private void endFrame() {
        // A batch that stays in the sample is copied for the same reason as a pending one.
        boolean staysInSample = sizeBytes < SAMPLE_BYTES;
        Bytes content = pending.size() == 1 && !staysInSample ? pending.getFirst() : Bytes.concat(pending);
        pending.clear();
        pendingBytes = 0;
        frameEnds.add(sizeBytes);
        if (writer.isEmpty()) {
            sample.add(content);
        } else {
            write(content, FrameCodec.compress(content));
        }
    }

    private void chooseForm() {
        Optional<List<Bytes>> compressed = compressSample();
        if (compressed.isPresent()) {
            writer = Optional.of(open.apply(SegmentCompression.ZSTD));
            for (int i = 0; i < sample.size(); i++) {
                write(sample.get(i), compressed.get().get(i));
            }
        } else {
            beginPlain();
        }
        sample.clear();
    }

    /** Returns the frames of the sample, or empty if they save too little. */
    private Optional<List<Bytes>> compressSample() {
        if (!isEnoughSaving(compressibleBytes)) {
            return Optional.empty();
        }
        List<Bytes> compressed = sample.stream().map(FrameCodec::compress).toList();
        long storedBytes = compressed.stream().mapToLong(Bytes::size).sum();
        return isEnoughSaving(sizeBytes - storedBytes) ? Optional.of(compressed) : Optional.empty();
    }

    private boolean isEnoughSaving(long savedBytes) {
        return savedBytes * MIN_SAVING_DIVISOR >= sizeBytes;
    }

    private void beginPlain() {
        isPlain = true;
        writer = Optional.of(open.apply(SegmentCompression.NONE));
        sample.forEach(writer.get()::append);
    }

    private void write(Bytes content, Bytes frame) {
        writer.orElseThrow().append(frame);
        Frames before = frames.isEmpty() ? Frames.NONE : frames.getLast();
        frames.add(before.next(content.size(), frame.size()));
    }

    /** Returns whether a frame ends at this plain position, if the segment is compressed in the end. */
    boolean endsFrameAt(int position) {
        return frameEnds.contains(position);
    }

    /** Works like {@link ObjectWriter#commitIfAbsent}. */
    boolean commitIfAbsent() {
        if (!pending.isEmpty()) {
            endFrame();
        }
        if (writer.isEmpty()) {
            chooseForm();
        }
        return writer.orElseThrow().commitIfAbsent();
    }

    /** Returns each frame of the committed object; none if it is plain. */
    List<Frames> frames() {
        return frames;
    }

    @Override
    public void close() {
        writer.ifPresent(ObjectWriter::close);
    }
}
