package io.tidemark.layout;

import io.tidemark.record.KeyHashes;
import io.tidemark.topic.PartitionId;

/**
 * A file of the key index, as the {@link KeyFileList} describes it. It says where a key is not: at all offsets from
 * {@code from} to {@code end - 1} that have no entry with its hash. The object is
 * {@code segments/<topic id>/<partition>/<ulid>.keys}; the sweeps of earlier releases leave a key with four parts alone.
 *
 * <pre>
 * entries, ascending   8 bytes each: a zero bit, 39 bits of a hash, the low 24 bits of an offset
 * directory            12 bytes for each chunk of 4,096 entries: its first entry, its CRC-32C
 * </pre>
 *
 * @param entries 0 if there is no object; -1 if the records of these offsets could not be read, so that readers must scan them
 * @param checksum the CRC-32C of the directory
 * @param builtMs the entries are those of the records at this time; 0 if the file {@link #isHalfRebuilt}
 */
public record KeyFile(ObjectId id, long from, long end, int entries, int checksum, long builtMs) {

    /** A file never crosses a multiple of this offset. */
    public static final long MAX_OFFSETS = 1L << 24;

    public static final int CHUNK_ENTRIES = 4_096;
    public static final int CHUNK_BYTES = CHUNK_ENTRIES * Long.BYTES;
    public static final int DIRECTORY_ENTRY_BYTES = Long.BYTES + Integer.BYTES;

    public KeyFile {
        if (from < 0
                || end <= from
                || end > limitOf(from)
                || entries < -1
                || entries > KeyHashes.MAX_PER_RECORD * MAX_OFFSETS) {
            throw new IllegalArgumentException("no key file has " + entries + " entries from " + from + " to " + end);
        }
    }

    /** Returns the highest end of a file that has this offset. */
    public static long limitOf(long offset) {
        return offset - offset % MAX_OFFSETS + MAX_OFFSETS;
    }

    public static long entry(long hash, long offset) {
        return hash * MAX_OFFSETS + offset % MAX_OFFSETS;
    }

    public long offsetOf(long entry) {
        return from - from % MAX_OFFSETS + entry % MAX_OFFSETS;
    }

    public static String objectKey(PartitionId partition, ObjectId id) {
        return LogSegment.objectPrefix(partition) + id.ulid() + ".keys";
    }

    public boolean isGap() {
        return entries < 0;
    }

    /**
     * Returns whether a rebuild has replaced the first offsets of this file, and has stopped at {@link #from}. The object still has
     * their old entries, so the rest of the rebuild is due at once. The end of an erasure marks whole files in this way.
     */
    public boolean isHalfRebuilt() {
        return builtMs == 0;
    }

    /** Returns what is left of this file when a rebuild has come to an offset. */
    public KeyFile halfRebuiltTo(long offset) {
        return new KeyFile(id, offset, end, entries, checksum, 0);
    }

    public boolean hasObject() {
        return entries > 0;
    }

    public int chunks() {
        return Math.ceilDiv(entries, CHUNK_ENTRIES);
    }

    /** Returns where a chunk begins. After the last one comes the directory. */
    public long positionOf(int chunk) {
        return Math.min((long) chunk * CHUNK_BYTES, (long) entries * Long.BYTES);
    }

    public long sizeBytes() {
        return positionOf(chunks()) + (long) chunks() * DIRECTORY_ENTRY_BYTES;
    }
}
