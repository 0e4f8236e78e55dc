package io.tidemark.sweep;

import io.tidemark.concurrent.HeapShare;
import io.tidemark.layout.ObjectId;
import java.util.Arrays;
import java.util.function.LongPredicate;

/**
 * Ids of the objects that are still in use, which the sweep must not delete. Thread-safe.
 *
 * <p>To save memory, only 64 random bits of each id are stored. A collision is safe: at worst, an unused object is not
 * deleted.
 *
 * <p>Objects are spread over 256 numbered key prefixes. When the set is full, it drops the ids of its highest prefixes.
 * It then cannot tell whether objects with these prefixes are in use, so check {@link #covers} before deleting one.
 */
public final class ReferencedObjectIds {
    /** Maximum number of object ids in a set. Each id needs 8 bytes of memory, and twice that while the set grows. */
    public static final int MAX_IDS = (int) Math.min(4_000_000, HeapShare.MAINTENANCE_TABLE.bytes() / (2 * Long.BYTES));

    private static final int FIRST_CAPACITY = 1_024;

    private final int maxIds;
    private final int fromPrefix;
    private int toPrefix;
    private long[] shortIds;
    private int count;
    private boolean sorted;

    /**
     * Creates an empty set. Objects are spread over 256 numbered key prefixes. To limit its memory, the set stores ids
     * only for a range of these prefixes.
     *
     * @param maxIds maximum number of ids in the set
     * @param fromPrefix number of the first prefix in the range
     * @param toPrefix number of the first prefix after the range
     */
    public ReferencedObjectIds(int maxIds, int fromPrefix, int toPrefix) {
        this.maxIds = maxIds;
        this.fromPrefix = fromPrefix;
        this.toPrefix = toPrefix;
        this.shortIds = new long[Math.min(FIRST_CAPACITY, maxIds)];
    }

    /**
     * Records that an object is still in use.
     *
     * <p>Objects are spread over 256 numbered key prefixes. To limit its memory, this set stores ids only for a range
     * of prefixes, such as 0 to 127. It ignores other ids, and {@link #covers} returns false for them.
     *
     * @throws IllegalStateException if a single key prefix has too many ids for the set
     */
    public synchronized void add(ObjectId id) {
        if (!covers(id)) {
            return;
        }
        if (count == shortIds.length) {
            freeCapacity();
            if (!covers(id)) {
                return;
            }
        }
        shortIds[count] = shortId(id);
        count++;
        sorted = false;
    }

    /**
     * Returns whether the object was recorded as in use. Call this method only if {@link #covers} returns true.
     *
     * <p>Objects are spread over 256 numbered key prefixes. To limit its memory, this set stores ids only for a range
     * of prefixes, such as 0 to 127. For other prefixes, the result is false even if the object is in use.
     */
    public synchronized boolean contains(ObjectId id) {
        sort();
        return Arrays.binarySearch(shortIds, 0, count, shortId(id)) >= 0;
    }

    /**
     * Returns whether this set can tell if the object is in use. If it cannot, the sweep must keep the object.
     *
     * <p>Object keys have 256 prefixes, {@code data/00} to {@code data/ff}. To limit its memory, this set stores ids
     * only for a range of these prefixes.
     */
    public synchronized boolean covers(ObjectId id) {
        return id.prefixNumber() >= fromPrefix && id.prefixNumber() < toPrefix;
    }

    /**
     * Returns the exclusive end of the range of key prefixes for which this set stores object ids.
     *
     * <p>Objects are spread over 256 numbered key prefixes. When the set is full, it makes room by dropping the ids of
     * its highest prefixes. For example, after it has dropped prefixes 128 to 255, this method returns 128.
     */
    public synchronized int toPrefix() {
        return toPrefix;
    }

    private void freeCapacity() {
        if (shortIds.length < maxIds) {
            shortIds = Arrays.copyOf(shortIds, (int) Math.min(maxIds, 2L * shortIds.length));
            return;
        }
        sort();
        // The set is full. Drop the ids of the upper half of the key prefixes: for example, of 0-255 keep only 0-127.
        // Repeat until a quarter of the set is free, so that it does not fill up again at once.
        while (count > maxIds - Math.max(1, maxIds / 4)) {
            if (toPrefix - fromPrefix == 1) {
                throw new IllegalStateException("more than " + maxIds + " referenced objects with one key prefix");
            }
            toPrefix = fromPrefix + (toPrefix - fromPrefix) / 2;
            keep(shortId -> (int) (shortId & 0xff) < toPrefix);
        }
    }

    private void keep(LongPredicate kept) {
        int left = 0;
        for (int i = 0; i < count; i++) {
            if (kept.test(shortIds[i])) {
                shortIds[left] = shortIds[i];
                left++;
            }
        }
        count = left;
    }

    /**
     * Sorts the ids in the set and removes duplicates. Duplicates are common, because all partitions of a produce
     * request refer to the same object.
     */
    private void sort() {
        if (sorted) {
            return;
        }
        Arrays.sort(shortIds, 0, count);
        int left = 0;
        for (int i = 0; i < count; i++) {
            if (i == 0 || shortIds[i] != shortIds[i - 1]) {
                shortIds[left] = shortIds[i];
                left++;
            }
        }
        count = left;
        sorted = true;
    }

    /**
     * Shortens an object id to its last 8 bytes, to save memory. They include {@link ObjectId#prefixNumber}, which
     * {@link #freeCapacity} needs to choose the ids to drop.
     */
    private static long shortId(ObjectId id) {
        return id.bytes().asByteBuffer().getLong(ObjectId.SIZE_BYTES - Long.BYTES);
    }
}
