package io.tidemark.range;

import io.tidemark.layout.LogSegment;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.EarlyDownloads;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The next ranges of a stretch that may have records of the wanted times. They are listed from the items, some ahead of
 * the reader. Used by one thread at a time.
 */
final class Candidates {
    /** One step reads small neighbouring batches together, up to this many and up to the size of a block. */
    static final int MAX_RANGES_PER_STEP = 128;

    private final LogStretch stretch;
    private final TimeRange times;
    private final EarlyDownloads downloads;
    private final List<BatchByteRange> listed = new ArrayList<>();
    private Offsets unlisted;
    private long listedRecords;
    private boolean isSkipping;
    private boolean isBeyondTimes;

    /** What has stopped the listing. The reader gets it only if it comes that far. */
    private Optional<RuntimeException> failure = Optional.empty();

    Candidates(LogStretch stretch, TimeRange times, EarlyDownloads downloads) {
        this.stretch = stretch;
        this.times = times;
        this.downloads = downloads;
        this.unlisted = stretch.offsets();
    }

    LogStretch stretch() {
        return stretch;
    }

    List<BatchByteRange> listed() {
        return listed;
    }

    /** Returns the offsets of the stretch behind the listed ranges. */
    Offsets unlisted() {
        return unlisted;
    }

    /** Returns the records of all ranges that were ever listed, if the listing has come to later times since. */
    Optional<Long> recordsOfTimes() {
        return isBeyondTimes ? Optional.of(listedRecords) : Optional.empty();
    }

    boolean canList() {
        return !unlisted.isEmpty() && failure.isEmpty();
    }

    /** Lists ranges until it has this many, as far as that needs no query. Returns whether it has got anywhere. */
    boolean listLoaded(int count) {
        Offsets before = unlisted;
        while (listed.size() < count && listOne(/* mayQuery= */ false)) {
            // Ranges of other times do not count.
        }
        return !unlisted.equals(before);
    }

    /** Looks at one more range. Returns false if it cannot. */
    boolean listOne(boolean mayQuery) {
        try {
            if (!canList() || (!mayQuery && stretch.needsQuery())) {
                return false;
            }
            if (mayQuery && isBeyondTimes && stretch.needsQuery()) {
                // Probably nothing more matches, but only the items up to the end can show that.
                stretch.expectAll();
            }
            stretch.nextRange()
                    .ifPresentOrElse(this::add, () -> unlisted = unlisted.after(unlisted.from(), unlisted.end() - 1));
            return true;
        } catch (RuntimeException e) {
            failure = Optional.of(e);
            return false;
        }
    }

    private void add(BatchByteRange range) {
        unlisted = unlisted.after(range.baseOffset(), range.lastOffset());
        if (range.maxRecordCount() > 0) {
            isSkipping = !times.mayHaveRecordOf(range);
            isBeyondTimes = range.minTimestampMs() > times.highestMs();
            if (!isSkipping) {
                listed.add(range);
                listedRecords += range.maxRecordCount();
            }
        }
    }

    void throwIfStuck() {
        if (listed.isEmpty() && failure.isPresent()) {
            throw failure.get();
        }
    }

    /** Returns how many of the first ranges have about this many records. A step that can do without a wait has none. */
    int countForStep(long records, Offsets unread) {
        BatchByteRange first = listed.get(0);
        if (first.isBlock()) {
            return 1;
        }
        boolean isReady = isDownloaded(0);
        long sizeBytes = first.sizeBytes();
        long missing = records - unread.recordsOf(first);
        int count = 1;
        for (int tries = 1;
                missing > 0 && sizeBytes < LogSegment.BLOCK_SIZE_BYTES && tries < MAX_RANGES_PER_STEP;
                tries++) {
            if (count == listed.size() && (isSkipping || !listOne(/* mayQuery= */ !isReady))) {
                break;
            }
            if (count < listed.size() && isDownloaded(count) == isReady) {
                sizeBytes += listed.get(count).sizeBytes();
                missing -= listed.get(count++).maxRecordCount();
            }
        }
        return count;
    }

    boolean isDownloaded(int index) {
        return index < listed.size()
                && listed.get(index).inObject().filter(downloads::has).isPresent();
    }

    void dropDownloads(int count) {
        BatchByteRange.inObjects(listed.subList(0, count)).forEach(downloads::drop);
    }

    void removeFirst(int count) {
        dropDownloads(count);
        listed.subList(0, count).clear();
    }
}
