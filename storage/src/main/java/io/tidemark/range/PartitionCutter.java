package io.tidemark.range;

import io.tidemark.layout.PartitionHead;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.partition.QueryingIterator;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Cuts the unread offsets of one partition into pieces. It reads items, and never batches. Used once, by one thread.
 *
 * <p><b>What must hold.</b> Each offset that may have a wanted time is in one piece, or in the rest. So are deleted offsets,
 * because only a page can report them. Neighbouring pieces touch, unless records of other times lie between them.
 *
 * <p><b>The time of a piece</b> tells a merge how long it can do without the piece. Forwards, it is the smallest timestamp of
 * the piece, but never below that of the piece before. Backwards, no record in the piece or below it is later.
 */
final class PartitionCutter {
    /** Each range can cost a request to the store. So a piece has at most this many, however small they are. */
    private static final int MAX_RANGES = 1_000;

    /** The search for stray records behind the wanted times can take long. Finished pieces do not wait for it. */
    private static final int MAX_SKIPPED_RANGES = 4_096;

    private final PartitionSnapshot snapshot;
    private final PartitionCursor cursor;
    private final TimeRange times;
    private final long splitBytes;
    private final List<Cut> cuts = new ArrayList<>();

    /** The offsets that no piece has, and those of them that the listing has not passed. */
    private Offsets uncut;

    private Offsets unlisted;

    /** What follows the last range of the piece that is growing. */
    private Offsets behindPiece;

    private boolean hasPiece;
    private int ranges;
    private long bytes;
    private long minMs = Long.MAX_VALUE;
    private long maxMs = Long.MIN_VALUE;

    /** Offsets, with the bytes that may have wanted times. */
    record Piece(PartitionCursor cursor, long bytes) {}

    /** @param rest finished if the pieces have everything */
    record Result(List<Piece> pieces, Piece rest) {}

    /** A piece with the bounds of its own timestamps. A piece of deleted offsets has none. */
    private record Cut(Offsets offsets, long bytes, long minMs, long maxMs) {}

    PartitionCutter(
            PartitionSnapshot snapshot, PartitionCursor cursor, TimeRange times, boolean isBackward, long splitBytes) {
        this.snapshot = cursor.checked(snapshot);
        this.cursor = cursor;
        this.times = times;
        this.splitBytes = splitBytes;
        this.uncut = new Offsets(cursor.next(), cursor.end(), isBackward);
        this.unlisted = uncut;
        this.behindPiece = uncut;
    }

    /** Returns about how many bytes of the wanted times the cursor has not passed. */
    static long estimateBytes(PartitionSnapshot snapshot, PartitionCursor cursor, TimeRange times) {
        long end = times.toMs()
                .filter(toMs -> !cursor.isFinished() && toMs <= snapshot.head().maxTimestampMs())
                .map(snapshot::searchStart)
                .orElse(cursor.end());
        Offsets wanted = Offsets.forward(cursor.next(), cursor.end()).within(snapshot.logStartOffset(), end);
        return (long) Math.ceil(snapshot.head().offsets().dropped().keptBetween(wanted.from(), wanted.end())
                * bytesPerOffset(snapshot.head()));
    }

    private static double bytesPerOffset(PartitionHead head) {
        return (double) Math.max(1, head.sizeBytes())
                / Math.max(
                        1,
                        head.offsets()
                                .dropped()
                                .keptBetween(
                                        head.offsets().low(), head.offsets().high()));
    }

    /** @param hasTime asked after each range, so that each call gets somewhere */
    Result cut(int maxPieces, BooleanSupplier hasTime) {
        Offsets stored = uncut.within(snapshot.logStartOffset(), uncut.end());
        Offsets deleted = uncut.within(0, snapshot.logStartOffset());
        if (!deleted.isEmpty() && !uncut.isBackward()) {
            add(deleted);
        }
        long restMinMs = stored.isEmpty() ? Long.MIN_VALUE : list(stored, maxPieces, hasTime);
        if (!deleted.isEmpty() && unlisted.equals(deleted) && cuts.size() < maxPieces) {
            add(deleted);
        }
        finishPiece();
        return uncut.isBackward() ? withCeilings() : withFloors(restMinMs);
    }

    /** Returns the smallest timestamp of the range at which it has stopped, if that range is wanted. */
    private long list(Offsets stored, int maxPieces, BooleanSupplier hasTime) {
        long expectedRecords = 1
                + (long) Math.min(
                        (double) stored.count(), (maxPieces + 1.0) * splitBytes / bytesPerOffset(snapshot.head()));
        QueryingIterator<BatchByteRange> listing = stored.isBackward()
                ? snapshot.batchRangesBackwards(stored.from(), stored.end(), expectedRecords)
                : snapshot.batchRangesWithReadAhead(stored.from(), 0, expectedRecords);
        int skipped = 0;
        do {
            Optional<BatchByteRange> next = listing.hasNext() ? Optional.of(listing.next()) : Optional.empty();
            if (next.filter(found -> stored.overlaps(found.baseOffset(), found.lastOffset()))
                    .isEmpty()) {
                pass(stored);
                break;
            }
            BatchByteRange range = next.orElseThrow();
            Offsets own = stored.within(range.baseOffset(), range.lastOffset() + 1);
            if (times.mayHaveRecordOf(range)) {
                if (bytes > 0 && (bytes + range.sizeBytes() > splitBytes || ranges >= MAX_RANGES)) {
                    if (behindPiece.equals(unlisted)) {
                        behindPiece = unlisted.startingAt(own.next());
                    }
                    unlisted = unlisted.startingAt(own.next());
                    finishPiece();
                    if (cuts.size() == maxPieces) {
                        return range.minTimestampMs();
                    }
                }
                add(own);
                bytes += range.sizeBytes();
                minMs = Math.min(minMs, range.minTimestampMs());
                maxMs = Math.max(maxMs, range.maxRecordTimestampMs());
                skipped = 0;
            } else if (range.maxRecordCount() == 0) {
                pass(own);
            } else {
                skip(own);
                skipped++;
            }
        } while (!unlisted.within(stored).isEmpty()
                && (skipped < MAX_SKIPPED_RANGES || (!hasPiece && cuts.isEmpty()))
                && hasTime.getAsBoolean());
        return Long.MIN_VALUE;
    }

    private void add(Offsets next) {
        hasPiece = true;
        ranges++;
        unlisted = unlisted.after(next.from(), next.end() - 1);
        behindPiece = unlisted;
    }

    /** Offsets without records join the piece that they touch. So a loss of both pieces has no hole. */
    private void pass(Offsets empty) {
        boolean touches = hasPiece && behindPiece.equals(unlisted);
        unlisted = unlisted.after(empty.from(), empty.end() - 1);
        if (touches) {
            behindPiece = unlisted;
        }
    }

    private void skip(Offsets other) {
        unlisted = unlisted.after(other.from(), other.end() - 1);
        if (hasPiece) {
            ranges++;
        } else {
            uncut = unlisted;
        }
    }

    private void finishPiece() {
        if (hasPiece) {
            cuts.add(new Cut(uncut.before(behindPiece), bytes, minMs, maxMs));
        }
        uncut = unlisted;
        hasPiece = false;
        ranges = 0;
        bytes = 0;
        minMs = Long.MAX_VALUE;
        maxMs = Long.MIN_VALUE;
    }

    private Result withFloors(long restMinMs) {
        List<Piece> pieces = new ArrayList<>();
        long timeMs = cursor.timeMs();
        for (Cut cut : cuts) {
            if (cut.bytes() != 0) {
                timeMs = Math.max(timeMs, cut.minMs());
            }
            pieces.add(new Piece(at(cut.offsets(), timeMs), cut.bytes()));
        }
        return new Result(pieces, rest(Math.max(timeMs, restMinMs)));
    }

    /** Goes from the lowest piece upwards. Once the time index has proved a limit, the pieces above need no query. */
    private Result withCeilings() {
        List<Piece> pieces = new ArrayList<>();
        long belowMs = uncut.isEmpty() ? Long.MIN_VALUE : Long.MAX_VALUE;
        for (int i = cuts.size() - 1; i >= 0; i--) {
            Cut cut = cuts.get(i);
            boolean isProved = belowMs == Long.MAX_VALUE
                    && cut.maxMs() < cursor.timeMs()
                    && snapshot.searchStart(cut.maxMs() + 1) >= cut.offsets().from();
            belowMs = isProved ? cut.maxMs() : Math.max(belowMs, cut.maxMs());
            // Deleted records can have had any time.
            long timeMs = cut.bytes() == 0 ? cursor.timeMs() : Math.min(cursor.timeMs(), belowMs);
            pieces.add(0, new Piece(at(cut.offsets(), timeMs), cut.bytes()));
        }
        return new Result(
                pieces,
                rest(
                        pieces.isEmpty()
                                ? cursor.timeMs()
                                : pieces.getLast().cursor().timeMs()));
    }

    private Piece rest(long timeMs) {
        PartitionCursor rest = at(uncut, timeMs);
        return new Piece(rest, estimateBytes(snapshot, rest, times));
    }

    private PartitionCursor at(Offsets offsets, long timeMs) {
        return new PartitionCursor(cursor.partition(), offsets.from(), offsets.end(), timeMs);
    }
}
