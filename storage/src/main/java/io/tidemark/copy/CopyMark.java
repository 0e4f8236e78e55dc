package io.tidemark.copy;

import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.UnfinishedCopy;
import io.tidemark.store.ItemCondition;
import java.util.List;
import java.util.Optional;

/** The mark in the target, as this run has last seen it. Of two runs, the later one takes it over. One thread changes it. */
final class CopyMark {
    private final LogItems target;
    private final String bucket;
    private Optional<UnfinishedCopy> known;

    CopyMark(LogItems target, String bucket) {
        this.target = target;
        this.bucket = bucket;
        this.known = read();
        if (known.isPresent() && !known.get().bucket().equals(bucket)) {
            throw new CopyException("The unfinished copy into this table uses the bucket "
                    + known.get().bucket() + ". Give that one.");
        }
    }

    Optional<UnfinishedCopy> get() {
        return known;
    }

    void set(long fingerprint, UnfinishedCopy.Phase phase) {
        UnfinishedCopy next = new UnfinishedCopy(
                bucket, fingerprint, phase, target.environment().random().nextLong());
        target.retry(() -> target.store().put(UnfinishedCopy.KEY, next.encode(), unchanged()));
        known = Optional.of(next);
        requireUnchanged();
    }

    void remove() {
        target.retry(() -> target.store().delete(UnfinishedCopy.KEY, unchanged()));
    }

    void requireUnchanged() {
        if (!read().equals(known)) {
            throw new CopyException("Another `tidemark copy` has taken over this target. See what that one says.");
        }
    }

    private List<ItemCondition> unchanged() {
        return List.of(known.map(UnfinishedCopy::unchangedCondition).orElseGet(ItemFormatVersion::absentCondition));
    }

    private Optional<UnfinishedCopy> read() {
        return target.retry(() -> target.store().get(UnfinishedCopy.KEY)).map(UnfinishedCopy::decode);
    }
}
