package io.tidemark.topic;

import java.util.ArrayList;
import java.util.List;

/**
 * The gaps that restores have left in a partition. Their offsets have no records, and never get any, because the log that a restore
 * has replaced may have used them.
 *
 * @param ranges in the order of their offsets
 */
public record DroppedOffsets(List<Range> ranges) {
    public static final DroppedOffsets NONE = new DroppedOffsets(List.of());

    /** A partition whose old end is unknown jumps by at least so many offsets. */
    public static final long SHORTEST_JUMP = 2_000_000_000;

    /** The offsets from {@code from} up to, but without, {@code to}. */
    public record Range(long from, long to) {}

    public DroppedOffsets {
        ranges = List.copyOf(ranges);
    }

    /** Adds a range above all others. It extends one that ends where it begins. */
    public DroppedOffsets plus(long from, long to) {
        List<Range> all = new ArrayList<>(ranges);
        boolean extendsLast = !all.isEmpty() && all.getLast().to() == from;
        all.add(new Range(extendsLast ? all.removeLast().from() : from, to));
        return new DroppedOffsets(all);
    }

    /** Returns how many offsets from {@code from} to before {@code to} are not dropped; 0 if {@code to} is lower. */
    public long keptBetween(long from, long to) {
        long kept = Math.max(0, to - from);
        for (Range range : ranges) {
            kept -= Math.max(0, Math.min(to, range.to()) - Math.max(from, range.from()));
        }
        return kept;
    }

    /** Returns the ranges from {@code from} to before {@code to} that are not dropped. */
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

    /** Returns the lowest offset that has {@code count} kept offsets between {@code start} and itself. */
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

    /** Returns the highest offset from which {@code count} kept offsets lie below {@code end}. It can be negative. */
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

    /** Returns the end of the last jump; 0 if there is none. */
    public long endOfJumps() {
        return ranges.stream()
                .filter(range -> range.to() - range.from() >= SHORTEST_JUMP)
                .mapToLong(Range::to)
                .max()
                .orElse(0);
    }

    /** Returns whether only a reader of dropped records can have seen the partition end at this offset. */
    public boolean isDroppedEnd(long end) {
        return ranges.stream().anyMatch(range -> range.from() < end && end < range.to());
    }
}
