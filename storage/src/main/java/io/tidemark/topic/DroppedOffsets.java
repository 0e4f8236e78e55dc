package io.tidemark.topic;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/**
 * The offset gaps that restores have left in a partition. These offsets have no records, and never get any, because the
 * log that was replaced by the restore may have used them.
 *
 * @param ranges in the order of their offsets
 */
public record DroppedOffsets(List<Range> ranges) {
    public static final DroppedOffsets NONE = new DroppedOffsets(List.of());

    /**
     * The minimum size of a jump, which is the gap that a restore leaves if the old end of the partition is unknown.
     */
    public static final long SHORTEST_JUMP = 2_000_000_000;

    /** Offsets, schema ids and producer ids jump to the time that has passed since then. */
    public static final Instant JUMP_EPOCH = Instant.parse("2026-01-01T00:00:00Z");

    /** The offsets in {@code [from, to)}. */
    public record Range(long from, long to) {}

    public DroppedOffsets {
        ranges = List.copyOf(ranges);
    }

    /** Returns an offset that no partition has reached at this time: none takes a million records a second forever. */
    public static long unusedOffsetAt(Instant time) {
        return Math.max(0, ChronoUnit.MICROS.between(JUMP_EPOCH, time));
    }

    /**
     * Returns these gaps plus one that lies above all of them. If it is adjacent to the last gap, the two are combined.
     */
    public DroppedOffsets plus(long from, long to) {
        List<Range> all = new ArrayList<>(ranges);
        boolean extendsLast = !all.isEmpty() && all.getLast().to() == from;
        if (extendsLast) {
            all.set(all.size() - 1, new Range(all.getLast().from(), to));
        } else {
            all.add(new Range(from, to));
        }
        return new DroppedOffsets(all);
    }

    /** Returns how many offsets in {@code [from, to)} are not dropped; 0 if {@code to} is below {@code from}. */
    public long keptBetween(long from, long to) {
        long kept = Math.max(0, to - from);
        for (Range range : ranges) {
            kept -= Math.max(0, Math.min(to, range.to()) - Math.max(from, range.from()));
        }
        return kept;
    }

    /** Returns the parts of {@code [from, to)} that are not dropped. */
    public List<Range> keptRanges(long from, long to) {
        List<Range> kept = new ArrayList<>();
        long next = from;
        for (Range gap : ranges) {
            if (next < Math.min(gap.from(), to)) {
                kept.add(new Range(next, Math.min(gap.from(), to)));
            }
            next = Math.max(next, gap.to());
        }
        if (next < to) {
            kept.add(new Range(next, to));
        }
        return kept;
    }

    /**
     * Returns the offset that lies {@code count} offsets after {@code start}, not counting dropped ones. If several
     * offsets qualify, returns the lowest.
     */
    public long after(long start, long count) {
        long offset = start + count;
        for (Range range : ranges) {
            if (offset > Math.max(start, range.from())) {
                offset += Math.max(0, range.to() - Math.max(start, range.from()));
            }
        }
        return offset;
    }

    /** Returns whether a reader at this offset has missed a record, because the log now starts at {@code logStart}. */
    public boolean hasMissedRecords(long offset, long logStart) {
        return firstKept(offset) < logStart;
    }

    /**
     * Returns the offset that lies {@code count} offsets before {@code end}, not counting dropped ones. If several
     * offsets qualify, returns the highest. The result can be negative.
     */
    public long before(long end, long count) {
        long offset = end - count;
        for (int i = ranges.size() - 1; i >= 0; i--) {
            Range range = ranges.get(i);
            if (offset < range.to()) {
                offset -= Math.max(0, Math.min(end, range.to()) - range.from());
            }
        }
        return offset;
    }

    /** Returns the lowest offset from this one on that is not dropped. */
    public long firstKept(long offset) {
        return ranges.stream()
                .filter(range -> range.from() <= offset && offset < range.to())
                .mapToLong(Range::to)
                .findFirst()
                .orElse(offset);
    }

    /** Returns the end of the last gap that is a {@linkplain #SHORTEST_JUMP jump}; 0 if there is none. */
    public long endOfJumps() {
        return ranges.stream()
                .filter(range -> range.to() - range.from() >= SHORTEST_JUMP)
                .mapToLong(Range::to)
                .max()
                .orElse(0);
    }

    /**
     * Returns whether this offset lies strictly inside a gap. A client can have seen it as the end of the partition
     * only if it has read records that a restore has since dropped.
     */
    public boolean isDroppedEnd(long end) {
        return ranges.stream().anyMatch(range -> range.from() < end && end < range.to());
    }
}
