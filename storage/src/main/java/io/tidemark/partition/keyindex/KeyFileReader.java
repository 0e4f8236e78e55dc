package io.tidemark.partition.keyindex;

import io.tidemark.common.Bytes;
import io.tidemark.layout.KeyFile;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.store.ObjectStore;
import io.tidemark.topic.PartitionId;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.PrimitiveIterator;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/** Reads the chunks of one {@link KeyFile}, and checks them. Methods throw {@link UnreadableKeyFileException}. Thread-safe. */
public final class KeyFileReader {

    /** The request for the directory takes at least this much. A small file then needs no other. */
    private static final int END_BYTES = 64 << 10;

    private static final int CHUNKS_PER_STREAMED_READ = 16;

    private final ObjectStore objects;
    private final String key;
    private final KeyFile file;
    private final LongConsumer readBytes;
    private final Bytes end;
    private final long[] firstEntries;
    private final int[] checksums;

    /** The offsets of entries, ascending. They are complete from {@code from} to {@code end - 1}. */
    public record Hits(long from, long end, LongStream offsets) {}

    /** Reads the directory. */
    public KeyFileReader(ObjectStore objects, PartitionId partition, KeyFile file, LongConsumer readBytes) {
        this.objects = objects;
        this.key = KeyFile.objectKey(partition, file.id());
        this.file = file;
        this.readBytes = readBytes;
        this.firstEntries = new long[file.chunks()];
        this.checksums = new int[file.chunks()];
        int directoryBytes = file.chunks() * KeyFile.DIRECTORY_ENTRY_BYTES;
        int endBytes = (int) Math.min(file.sizeBytes(), Math.max(directoryBytes, objects.isLocal() ? 0 : END_BYTES));
        this.end = file.hasObject() ? download(file.sizeBytes() - endBytes, endBytes) : Bytes.EMPTY;
        ByteBuffer directory = checked(end.slice(endBytes - directoryBytes, directoryBytes), file.checksum());
        for (int chunk = 0; chunk < checksums.length; chunk++) {
            firstEntries[chunk] = directory.getLong();
            checksums[chunk] = directory.getInt();
        }
    }

    /** Returns the hits of a hash among some offsets of the file. If they need more chunks, only the first or the last ones. */
    public Hits find(long hash, long from, long endOffset, int maxChunks, boolean isBackward) {
        long lowest = KeyFile.entry(hash, from);
        long highest = KeyFile.entry(hash, endOffset - 1);
        int first = Math.max(0, chunkOf(lowest));
        int after = chunkOf(highest) + 1;
        LongPredicate isHit = entry -> lowest <= entry && entry <= highest;
        if (after - first <= maxChunks) {
            return new Hits(from, endOffset, offsetsIn(first, after, isHit));
        }
        return isBackward
                ? new Hits(
                        file.offsetOf(firstEntries[after - maxChunks]),
                        endOffset,
                        offsetsIn(after - maxChunks, after, isHit))
                : new Hits(
                        from,
                        file.offsetOf(firstEntries[first + maxChunks]),
                        offsetsIn(first, first + maxChunks, isHit));
    }

    private LongStream offsetsIn(int first, int after, LongPredicate isHit) {
        return Arrays.stream(
                read(first, after).filter(isHit).map(file::offsetOf).toArray());
    }

    /** Returns the entries from an offset on, ascending. It holds only a few chunks at a time. */
    public PrimitiveIterator.OfLong entriesFrom(long offset) {
        long from = Math.max(offset, file.from());
        return LongStream.iterate(0, chunk -> chunk < checksums.length, chunk -> chunk + CHUNKS_PER_STREAMED_READ)
                .flatMap(chunk -> read((int) chunk, Math.min(checksums.length, (int) chunk + CHUNKS_PER_STREAMED_READ)))
                .filter(entry -> file.offsetOf(entry) >= from)
                .iterator();
    }

    /** Returns the last chunk that begins at or below the entry; -1 if there is none. */
    private int chunkOf(long entry) {
        int found = Arrays.binarySearch(firstEntries, entry);
        return found >= 0 ? found : -found - 2;
    }

    private LongStream read(int first, int after) {
        if (first >= after) {
            return LongStream.empty();
        }
        long position = file.positionOf(first);
        int length = (int) (file.positionOf(after) - position);
        long inEnd = position - (file.sizeBytes() - end.size());
        Bytes bytes = inEnd >= 0 ? end.part(inEnd, length) : download(position, length);
        LongBuffer entries = LongBuffer.allocate(length / Long.BYTES);
        for (int chunk = first; chunk < after; chunk++) {
            entries.put(checked(bytes.part(file.positionOf(chunk) - position, KeyFile.CHUNK_BYTES), checksums[chunk])
                    .asLongBuffer());
        }
        return Arrays.stream(entries.array());
    }

    private Bytes download(long position, int length) {
        readBytes.accept(length);
        Optional<Bytes> found;
        try {
            found = objects.get(key, position, length);
        } catch (CorruptBatchException _) {
            // A local store checks its objects itself.
            found = Optional.empty();
        }
        return found.filter(bytes -> bytes.size() == length).orElseThrow(() -> new UnreadableKeyFileException(file));
    }

    private ByteBuffer checked(Bytes bytes, int checksum) {
        if (bytes.crc32c() != checksum) {
            throw new UnreadableKeyFileException(file);
        }
        return bytes.asByteBuffer();
    }
}
