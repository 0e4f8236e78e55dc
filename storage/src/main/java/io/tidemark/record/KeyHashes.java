package io.tidemark.record;

import io.tidemark.common.Bytes;
import io.tidemark.common.Sha256;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The hashes by which the key index knows a record. Each read that can match a record shares a hash with it. They are stored,
 * so they must never change. Used by one thread.
 */
public final class KeyHashes {

    public static final int BITS = 39;

    /** Marks a record that each read must test. */
    public static final long ANY = 0;

    /** Marks a key that seems to name a schema. Only the decoded key shows which texts it matches. */
    public static final long SCHEMA = 1;

    /** A record has at most this many hashes. */
    public static final int MAX_PER_RECORD = 3;

    /** A larger record is not unpacked. */
    private static final int MAX_RECORD_BYTES = 2 << 20;

    private static final int SCHEMA_TAG_BYTES = 5;
    private static final String SCHEMA_HEADER = "__key_schema_id";
    private static final Bytes BASE64 = Bytes.utf8("base64:");

    private final MessageDigest digest;

    /** Gets the hashes of one record after the other. Returns false to stop. */
    public interface Sink {
        boolean take(long offset, List<Long> hashes);
    }

    public KeyHashes() {
        this.digest = Sha256.newDigest();
    }

    /** Returns what a read asks for that compares stored bytes. */
    public static Set<Long> ofKeys(Set<Bytes> keys) {
        return Stream.concat(Stream.of(ANY), keys.stream().map(new KeyHashes()::hash))
                .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Returns what a read asks for that takes each spelling of a text.
     *
     * @param binary the bytes that the text gives after {@code base64:}
     */
    public static Set<Long> ofText(Bytes text, Optional<Bytes> binary) {
        KeyHashes hashes = new KeyHashes();
        return Set.copyOf(
                List.of(ANY, hashes.hash(text), binary.map(hashes::hash).orElse(SCHEMA)));
    }

    /** Passes on all records, also those of open and aborted transactions, but no marker. */
    public void visit(StoredBatch batch, Sink sink) {
        if (!batch.isControl()) {
            batch.visit(
                    MAX_RECORD_BYTES,
                    (record, isTooLarge) -> sink.take(record.offset(), isTooLarge ? List.of(ANY) : of(record)));
        }
    }

    /** Returns different hashes; none for a record without a key. */
    public List<Long> of(StoredRecord record) {
        if (record.key().isEmpty()) {
            return List.of();
        }
        Bytes key = record.key().get();
        boolean hasSchema = (key.size() >= SCHEMA_TAG_BYTES && key.at(0) == 0)
                || (!record.headers().isEmpty()
                        && record.headers().stream()
                                .anyMatch(header -> header.name().equals(SCHEMA_HEADER)));
        if (!hasSchema && !JsonEscapes.mayBeIn(key)) {
            return List.of(hash(key));
        }
        List<Long> hashes = new ArrayList<>(MAX_PER_RECORD);
        if (hasSchema) {
            hashes.add(SCHEMA);
        }
        // A read in base64 does not ask for SCHEMA, but its text could be what this key decodes to.
        boolean mayDecodeToBase64 = JsonEscapes.testWithAndWithout(key, spelling -> {
            long hash = hash(spelling);
            if (!hashes.contains(hash)) {
                hashes.add(hash);
            }
            return hasSchema && spelling.contains(BASE64);
        });
        return mayDecodeToBase64 ? List.of(ANY) : hashes;
    }

    /** Returns the first bits of the SHA-256 of the key without the quotes at its ends. */
    private long hash(Bytes key) {
        int from = 0;
        int end = key.size();
        while (from < end && key.at(from) == '"') {
            from++;
        }
        while (from < end && key.at(end - 1) == '"') {
            end--;
        }
        return Math.max(
                SCHEMA + 1,
                ByteBuffer.wrap(digest.digest(key.slice(from, end - from).toByteArray()))
                                .getLong()
                        >>> (Long.SIZE - BITS));
    }
}
