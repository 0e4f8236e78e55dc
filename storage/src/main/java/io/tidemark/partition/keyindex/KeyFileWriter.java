package io.tidemark.partition.keyindex;

import io.tidemark.common.Bytes;
import io.tidemark.layout.KeyFile;
import io.tidemark.layout.ObjectId;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.ObjectWriter;
import io.tidemark.topic.PartitionId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.PrimitiveIterator;

/** Stores a {@link KeyFile} with the entries of several sorted sources. It holds one chunk at a time. */
public record KeyFileWriter(ObjectStore objects, PartitionId partition, ObjectId id) {

    /** Stands for the end of a source. It is above each entry, if the numbers are compared without a sign. */
    private static final long END = -1;

    public KeyFile write(List<PrimitiveIterator.OfLong> sources, long from, long end, long builtMs) {
        if (sources.stream().noneMatch(Iterator::hasNext)) {
            return new KeyFile(id, from, end, 0, Bytes.EMPTY.crc32c(), builtMs);
        }
        long[] heads = sources.stream().mapToLong(KeyFileWriter::next).toArray();
        List<Bytes> directory = new ArrayList<>();
        int entries = 0;
        try (ObjectWriter writer = objects.write(KeyFile.objectKey(partition, id))) {
            for (Bytes chunk = nextChunk(sources, heads); !chunk.isEmpty(); chunk = nextChunk(sources, heads)) {
                writer.append(chunk);
                entries += chunk.size() / Long.BYTES;
                directory.add(Bytes.wrap(ByteBuffer.allocate(KeyFile.DIRECTORY_ENTRY_BYTES)
                        .putLong(chunk.asByteBuffer().getLong())
                        .putInt(chunk.crc32c())
                        .array()));
            }
            Bytes packed = Bytes.concat(directory);
            writer.append(packed);
            if (!writer.commitIfAbsent()) {
                throw new IllegalStateException("a key file with the new id " + id + " already exists in " + partition);
            }
            return new KeyFile(id, from, end, entries, packed.crc32c(), builtMs);
        }
    }

    private static Bytes nextChunk(List<PrimitiveIterator.OfLong> sources, long[] heads) {
        ByteBuffer chunk = ByteBuffer.allocate(KeyFile.CHUNK_BYTES);
        while (chunk.hasRemaining()) {
            int lowest = 0;
            for (int i = 1; i < heads.length; i++) {
                if (Long.compareUnsigned(heads[i], heads[lowest]) < 0) {
                    lowest = i;
                }
            }
            if (heads[lowest] == END) {
                break;
            }
            chunk.putLong(heads[lowest]);
            heads[lowest] = next(sources.get(lowest));
        }
        return Bytes.wrap(chunk.array()).slice(0, chunk.position());
    }

    private static long next(PrimitiveIterator.OfLong source) {
        return source.hasNext() ? source.nextLong() : END;
    }
}
