package io.tidemark.sweep;

import io.tidemark.layout.ObjectId;
import java.util.Arrays;
import java.util.function.LongPredicate;

/**
 * Set of the ids of all objects that items refer to. The sweep deletes only objects that are not in this set.
 *
 * <p>To save memory, the set stores only 64 random bits of each id. If an unused object has the same bits by chance,
 * the sweep keeps this object, which does no harm.
 *
 * <p>The set covers a range of slices. A slice is a group of object ids, see {@link ObjectId#SLICES}. If the ids do not
 * fit into memory, the set shortens its range until the remaining ids fit. Thread-safe.
 */
public final class ReferencedObjectIds {
    /** Maximum number of object ids in a set. Each id needs 8 bytes of memory. */
    public static final int MAX_IDS = 4_000_000;

    private static final int FIRST_CAPACITY = 1_024;

    private final int maxIds;
    private final int fromSlice;
    private int toSlice;
    private long[] shortIds;
    private int count;
    private boolean sorted;

    /**
     * Creates an empty set for a range of slices. The slice of an object id is its last byte.
     *
     * @param maxIds maximum number of ids in the set
     * @param fromSlice first slice of the range
     * @param toSlice end of the range, exclusive
     */
    public ReferencedObjectIds(int maxIds, int fromSlice, int toSlice) {
        this.maxIds = maxIds;
        this.fromSlice = fromSlice;
        this.toSlice = toSlice;
        this.shortIds = new long[Math.min(FIRST_CAPACITY, maxIds)];
    }

    /**
     * Adds the id of an object. Ignores the id if the set does not cover its slice.
     *
     * @throws IllegalStateException if the set covers only one slice, and the ids of this slice do not fit
     */
    public synchronized void add(ObjectId id) {
        if (!covers(id)) {
            return;
        }
        if (count == shortIds.length) {
            makeRoom();
            if (!covers(id)) {
                return;
            }
        }
        shortIds[count] = shortId(id);
        count++;
        sorted = false;
    }

    /** Returns whether this id was added. The result is only valid if {@link #covers} returns true for the id. */
    public synchronized boolean contains(ObjectId id) {
        sort();
        return Arrays.binarySearch(shortIds, 0, count, shortId(id)) >= 0;
    }

    /** Returns whether the id belongs to one of the slices that this set covers. */
    public synchronized boolean covers(ObjectId id) {
        return id.slice() >= fromSlice && id.slice() < toSlice;
    }

    /**
     * Returns the end of the range of slices that this set covers, exclusive. The end decreases if the added ids do not
     * fit into the set.
     */
    public synchronized int toSlice() {
        return toSlice;
    }

    private void makeRoom() {
        if (shortIds.length < maxIds) {
            shortIds = Arrays.copyOf(shortIds, (int) Math.min(maxIds, 2L * shortIds.length));
            return;
        }
        sort();
        // free at least a quarter of the space: otherwise, the set would soon be full again
        while (count > maxIds - Math.max(1, maxIds / 4)) {
            if (toSlice - fromSlice == 1) {
                throw new IllegalStateException("more than " + maxIds + " referenced objects in one slice");
            }
            toSlice = fromSlice + (toSlice - fromSlice) / 2;
            keep(shortId -> (int) (shortId & 0xff) < toSlice);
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
     * Returns the part of the id that the set stores: the last 8 bytes. The lowest byte is the number of the id's
     * slice.
     */
    private static long shortId(ObjectId id) {
        return id.bytes().asByteBuffer().getLong(ObjectId.SIZE_BYTES - Long.BYTES);
    }
}
