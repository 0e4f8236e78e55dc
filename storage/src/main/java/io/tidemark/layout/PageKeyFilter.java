package io.tidemark.layout;

import io.tidemark.common.Bytes;
import io.tidemark.record.KeyHashes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Says which {@link KeyHashes} the batches of one reference do not have. The attribute {@code keys} of a page has for each
 * reference one byte, and then a Bloom filter. The high bit of that byte stands for {@code SCHEMA}, and the others are the
 * length of the filter. A filter of length 0 matches each read.
 */
public record PageKeyFilter(boolean hasSchema, Bytes bits) {

    public static final PageKeyFilter ANY = new PageKeyFilter(false, Bytes.EMPTY);

    private static final int MAX_BYTES = 127;
    private static final int SCHEMA_BIT = 128;
    private static final int BYTES_PER_HASH = 4;

    /** Each gives one bit of a hash's position in the filter. */
    private static final List<Long> FACTORS =
            List.of(0x9E3779B97F4A7C15L, 0xBF58476D1CE4E5B9L, 0x94D049BB133111EBL, 0xD6E8FEB86659FD93L);

    public boolean mayHave(Set<Long> hashes) {
        return bits.isEmpty() || hashes.stream().anyMatch(this::mayHave);
    }

    public boolean mayHave(long hash) {
        if (bits.isEmpty() || hash <= KeyHashes.SCHEMA) {
            return bits.isEmpty() || (hasSchema && hash == KeyHashes.SCHEMA);
        }
        return bitsOf(hash, bits.size()).allMatch(bit -> (bits.at(bit / Byte.SIZE) & (1 << (bit % Byte.SIZE))) != 0);
    }

    private static IntStream bitsOf(long hash, int filterBytes) {
        return FACTORS.stream().mapToInt(factor -> (int) ((hash * factor) >>> 40) % (filterBytes * Byte.SIZE));
    }

    /** Returns the attribute for references with these hashes. The largest filters shrink to fit. Empty if none is of use. */
    static Bytes pack(List<Set<Long>> references, int freeBytes) {
        int maxBytes = MAX_BYTES;
        while (maxBytes > 0 && sizeOf(references, maxBytes) > freeBytes) {
            maxBytes--;
        }
        ByteBuffer packed = ByteBuffer.allocate(sizeOf(references, maxBytes));
        for (Set<Long> hashes : references) {
            byte[] filter = new byte[lengthOf(hashes, maxBytes)];
            hashes.stream()
                    .filter(hash -> hash > KeyHashes.SCHEMA && filter.length > 0)
                    .flatMapToInt(hash -> bitsOf(hash, filter.length))
                    .forEach(bit -> filter[bit / Byte.SIZE] |= (byte) (1 << (bit % Byte.SIZE)));
            packed.put((byte) (filter.length + (hashes.contains(KeyHashes.SCHEMA) ? SCHEMA_BIT : 0)))
                    .put(filter);
        }
        return packed.capacity() == references.size() ? Bytes.EMPTY : Bytes.wrap(packed.array());
    }

    private static int sizeOf(List<Set<Long>> references, int maxBytes) {
        return references.stream()
                .mapToInt(hashes -> 1 + lengthOf(hashes, maxBytes))
                .sum();
    }

    /** A filter with less than two bits for each hash would match most reads. */
    private static int lengthOf(Set<Long> hashes, int maxBytes) {
        return hashes.contains(KeyHashes.ANY) || 2 * hashes.size() > Byte.SIZE * maxBytes
                ? 0
                : Math.min(maxBytes, Math.max(1, BYTES_PER_HASH * hashes.size()));
    }

    /** An attribute that does not fit to its references counts as missing. */
    static List<PageKeyFilter> unpack(Bytes packed, int references) {
        List<PageKeyFilter> filters = new ArrayList<>();
        int at = 0;
        while (at < packed.size()) {
            int length = packed.at(at) & MAX_BYTES;
            filters.add(new PageKeyFilter(packed.at(at) < 0, packed.part(at + 1L, length)));
            at += 1 + length;
        }
        return at == packed.size() && filters.size() == references ? filters : Collections.nCopies(references, ANY);
    }
}
