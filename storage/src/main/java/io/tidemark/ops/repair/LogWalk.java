package io.tidemark.ops.repair;

import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SegmentOrPage;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.BatchLoader;
import io.tidemark.partition.LogIterator;
import io.tidemark.partition.PartitionReader;
import io.tidemark.partition.StalePartitionHeadException;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.record.StoredBatch;
import io.tidemark.store.retry.ThrottlingRetry;
import io.tidemark.topic.PartitionId;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Reads a partition in offset order, and goes on behind what cannot be read. Follows the data that maintenance moves
 * meanwhile. Used by one thread.
 */
final class LogWalk {
    private final LogRepair.Stores stores;
    private final PartitionId partition;
    private final BatchLoader loader;
    private final Deque<Piece> loaded = new ArrayDeque<>();
    private PartitionHead head;
    private Optional<LogIterator<SegmentOrPage>> parts = Optional.empty();
    private Optional<SegmentOrPage> part = Optional.empty();

    /**
     * A run, a block or a marker.
     *
     * @param batches empty for a <i>hole</i>: a piece whose bytes are missing or damaged
     */
    record Piece(SegmentOrPage part, BatchByteRange range, Optional<List<StoredBatch>> batches) {}

    LogWalk(LogRepair.Stores stores, PartitionId partition, PartitionHead head) {
        this.stores = stores;
        this.partition = partition;
        this.loader = new BatchLoader(stores.objects());
        this.head = head;
    }

    /** Returns the head by which the last piece was found. */
    PartitionHead head() {
        return head;
    }

    /**
     * Returns the first piece of the log that ends at or above the offset. The offsets of the calls must not decrease.
     *
     * @throws StalePartitionHeadException if an item of the log is missing
     */
    Optional<Piece> at(long offset) {
        for (int attempt = 1; ; attempt++) {
            try {
                return ThrottlingRetry.patiently(
                        stores.environment(),
                        () -> find(Math.max(offset, head.offsets().low())));
            } catch (StalePartitionHeadException e) {
                if (attempt == PartitionReader.MAX_ATTEMPTS) {
                    throw e;
                }
                head = stores.head(partition);
                parts = Optional.empty();
                part = Optional.empty();
            }
        }
    }

    private Optional<Piece> find(long offset) {
        loaded.removeIf(piece -> piece.range().lastOffset() < offset);
        long next = offset;
        while (loaded.isEmpty() && next < head.offsets().high()) {
            SegmentOrPage current = partAt(next);
            BatchLoader.chunks(partition, List.of(current), next).stream()
                    .findFirst()
                    .ifPresent(chunk -> loaded.addAll(load(current, chunk)));
            next = current.lastOffset() + 1;
        }
        return Optional.ofNullable(loaded.peek());
    }

    private SegmentOrPage partAt(long offset) {
        if (part.filter(known -> known.lastOffset() >= offset).isEmpty()) {
            boolean follows =
                    part.filter(known -> known.lastOffset() + 1 == offset).isPresent();
            LogIterator<SegmentOrPage> later = follows && parts.isPresent()
                    ? parts.get()
                    : LogIterator.of(stores.items(), partition, head, offset);
            // An iterator that has failed is not used again.
            parts = Optional.empty();
            part = Optional.of(later.next());
            parts = Optional.of(later);
        }
        return part.orElseThrow();
    }

    private List<Piece> load(SegmentOrPage current, List<BatchByteRange> chunk) {
        List<Optional<List<StoredBatch>>> read = tryLoad(chunk)
                .map(all -> all.stream().map(Optional::of).toList())
                .orElseGet(() -> ParallelTaskRunner.map(
                        stores.executor(),
                        chunk,
                        range -> tryLoad(List.of(range)).map(one -> one.get(0))));
        if (read.contains(Optional.<List<StoredBatch>>empty())) {
            requireStillInLog(chunk.get(read.indexOf(Optional.<List<StoredBatch>>empty())));
        }
        return IntStream.range(0, chunk.size())
                .mapToObj(i -> new Piece(current, chunk.get(i), read.get(i)))
                .toList();
    }

    /** A store that does not answer is no reason to give up records, so that failure passes through. */
    private Optional<List<List<StoredBatch>>> tryLoad(List<BatchByteRange> ranges) {
        try {
            return Optional.of(loader.loadEach(ranges, ByteBuffer.allocate(BatchLoader.sizeBytes(ranges))))
                    // No checksum covers a base offset, and readers would take a higher one for a gap.
                    .filter(all -> IntStream.range(0, ranges.size())
                            .allMatch(i -> all.get(i).get(0).baseOffset()
                                    == ranges.get(i).baseOffset()));
        } catch (StalePartitionHeadException | CorruptBatchException _) {
            return Optional.empty();
        }
    }

    /** An object that is gone is only lost if the log still refers to it afterwards. */
    private void requireStillInLog(BatchByteRange range) {
        PartitionHead now = stores.head(partition);
        long offset = Math.max(range.baseOffset(), now.offsets().low());
        if (offset > range.lastOffset()
                || !BatchByteRange.of(
                                partition,
                                LogIterator.of(stores.items(), partition, now, offset)
                                        .next())
                        .contains(range)) {
            throw new StalePartitionHeadException("offset " + offset + " has moved");
        }
    }

    /** Returns whether the object of a segment has the right length, and its blocks below an offset can be read. */
    boolean isSound(LogSegment segment, long below) {
        return segment.blocks().isEmpty()
                || ThrottlingRetry.patiently(
                        stores.environment(),
                        () -> hasItsLength(segment)
                                && BatchLoader.chunks(partition, List.of(segment), 0).stream()
                                        .map(chunk -> chunk.stream()
                                                .filter(block -> block.lastOffset() < below)
                                                .toList())
                                        .allMatch(blocks -> blocks.isEmpty()
                                                || tryLoad(blocks).isPresent()));
    }

    private boolean hasItsLength(LogSegment segment) {
        try {
            return stores.objects()
                    .get(segment.objectKey(partition), segment.storedBytes() - 1, 2)
                    .filter(end -> end.size() == 1)
                    .isPresent();
        } catch (CorruptBatchException _) {
            return false;
        }
    }
}
