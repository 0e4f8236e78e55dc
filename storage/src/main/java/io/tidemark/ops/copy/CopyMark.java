package io.tidemark.ops.copy;

import io.tidemark.common.Bytes;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.UnfinishedCopy;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.ForwardingObjectStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.ObjectWriter;
import java.util.List;
import java.util.Optional;

/**
 * The mark in the target, as this run has last seen it. Of two runs, the later one takes it over. One thread changes it.
 *
 * <p>A suspended run must not go on after another run has finished, because it would bring back what clients have deleted
 * since. No condition can span two items. So the run reads the mark before each step, and before a write after a pause.
 */
final class CopyMark {
    /** A write needs a reading of the mark that began at most this long ago. */
    private static final long TRUSTED_MS = 1_000;

    private final LogItems target;
    private final String bucket;
    private Optional<UnfinishedCopy> known = Optional.empty();
    private volatile long checkedMs;

    CopyMark(LogItems target, String bucket) {
        this.target = target;
        this.bucket = bucket;
    }

    void load() {
        known = read();
        if (known.isPresent() && !known.get().bucket().equals(bucket)) {
            throw new CopyException("The unfinished copy into this table uses the bucket "
                    + known.get().bucket() + ". Specify that bucket.");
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
        long askedMs = target.environment().clock().millis();
        if (!read().equals(known)) {
            throw new CopyException(
                    "Another `tidemark copy` has taken over this target. Check the output of that command.");
        }
        checkedMs = askedMs;
    }

    /** Returns a store that takes no write after a pause, unless the mark is still this run's. */
    ItemStore guard(ItemStore items) {
        return new ForwardingItemStore(items) {
            @Override
            public ConditionalWriteResult<Item> put(ItemKey key, Item item, List<ItemCondition> conditions) {
                requireRecentCheck();
                return super.put(key, item, conditions);
            }

            @Override
            public ConditionalWriteResult<Item> delete(ItemKey key, List<ItemCondition> conditions) {
                requireRecentCheck();
                return super.delete(key, conditions);
            }
        };
    }

    ObjectStore guard(ObjectStore bucket) {
        return new ForwardingObjectStore(bucket) {
            @Override
            public boolean putIfAbsent(String key, Bytes content) {
                requireRecentCheck();
                return super.putIfAbsent(key, content);
            }

            @Override
            public ObjectWriter write(String key) {
                requireRecentCheck();
                return super.write(key);
            }
        };
    }

    /** The second round is for a pause during the first. Threads that wait here share one reading. */
    private void requireRecentCheck() {
        for (int round = 0; round < 2; round++) {
            long oldestMs = target.environment().clock().millis() - TRUSTED_MS;
            synchronized (this) {
                if (checkedMs < oldestMs) {
                    requireUnchanged();
                }
            }
        }
    }

    private List<ItemCondition> unchanged() {
        return List.of(known.map(UnfinishedCopy::unchangedCondition).orElseGet(ItemFormatVersion::absentCondition));
    }

    private Optional<UnfinishedCopy> read() {
        return target.retry(() -> target.store().get(UnfinishedCopy.KEY)).map(UnfinishedCopy::decode);
    }
}
