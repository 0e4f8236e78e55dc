package io.tidemark.maintenance.compaction;

import io.tidemark.common.Bytes;
import io.tidemark.common.Sha256;
import java.nio.ByteBuffer;
import java.security.DigestException;
import java.security.MessageDigest;

/**
 * Hash table that stores the newest offset of each record key in limited memory. Each slot has 24 bytes, and at least
 * one slot in ten stays empty. So 39,321 keys fit into one MiB. Used by one thread.
 *
 * <p>Instead of a key, the table stores 128 bits of the key's SHA-256 hash. A collision is practically impossible, even
 * if a client tries to cause one.
 */
final class KeyOffsetTable {
    static final int NONE = -1;

    private static final int LONGS_PER_SLOT = 3;
    private static final int SLOT_SIZE_BYTES = LONGS_PER_SLOT * Long.BYTES;
    private static final int USED_TENTHS = 9;
    private static final int DIGEST_SIZE_BYTES = 32;

    /**
     * The slots of the hash table. Each slot has three values: the first half of the key's hash, the second half, and
     * the offset + 1. If the slot is empty, the third value is 0.
     */
    private final long[] table;

    private final int slots;
    private final int capacity;
    private final MessageDigest digest;
    private final byte[] hash = new byte[DIGEST_SIZE_BYTES];
    private final ByteBuffer halves = ByteBuffer.wrap(hash);
    private int size;

    /** Creates a table for {@code maxKeys} distinct keys, or for fewer if they do not fit into {@code maxSizeBytes}. */
    KeyOffsetTable(long maxKeys, int maxSizeBytes) {
        long wanted = Math.min(maxKeys, maxSizeBytes) * 10 / USED_TENTHS + 2;
        this.slots = (int) Math.max(2, Math.min(wanted, maxSizeBytes / SLOT_SIZE_BYTES));
        this.capacity = (int) ((long) slots * USED_TENTHS / 10);
        this.table = new long[slots * LONGS_PER_SLOT];
        this.digest = Sha256.newDigest();
    }

    /**
     * Stores the offset of a key, unless the table already has a higher offset for this key.
     *
     * @return false if nothing was stored, because the key is new and the table is full
     */
    boolean put(Bytes key, long offset) {
        int slot = slotOf(key);
        if (table[slot + 2] == 0) {
            if (size == capacity) {
                return false;
            }
            size++;
        }
        table[slot] = halves.getLong(0);
        table[slot + 1] = halves.getLong(Long.BYTES);
        table[slot + 2] = Math.max(table[slot + 2], offset + 1);
        return true;
    }

    /** Returns the newest offset of the key, or {@link #NONE} if the key is not in the table. */
    long newest(Bytes key) {
        return table[slotOf(key) + 2] - 1;
    }

    int size() {
        return size;
    }

    /**
     * Returns the index in {@link #table} where the slot of this key begins. If the key is not in the table, returns
     * the index of an empty slot for it. Also writes the key's hash into {@link #hash}.
     */
    private int slotOf(Bytes key) {
        digest.update(key.toByteArray());
        try {
            digest.digest(hash, 0, DIGEST_SIZE_BYTES);
        } catch (DigestException e) {
            throw new IllegalStateException("a SHA-256 has " + DIGEST_SIZE_BYTES + " bytes", e);
        }
        long high = halves.getLong(0);
        long low = halves.getLong(Long.BYTES);
        int slot = Math.floorMod(high, slots) * LONGS_PER_SLOT;
        // linear probing; the loop always ends, because at least 10 % of the slots are empty
        while (table[slot + 2] != 0 && (table[slot] != high || table[slot + 1] != low)) {
            slot = slot + LONGS_PER_SLOT == table.length ? 0 : slot + LONGS_PER_SLOT;
        }
        return slot;
    }
}
