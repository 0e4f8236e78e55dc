package io.tidemark.cli.input;

import io.tidemark.common.Bytes;
import io.tidemark.common.Sha256;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Hashes the first records of a file. Notes of loads store these hashes, so their definition must never change.
 *
 * <p>The last record of a file can still grow. So it joins the hash only when the next one arrives.
 */
public final class RecordHashes {
    private final MessageDigest beforeLast = Sha256.newDigest();
    private final RecordBytes encoded = new RecordBytes();
    private final List<String> milestones = new ArrayList<>();
    private @Nullable InputRecord first;
    private @Nullable InputRecord last;
    private long count;
    private final String salt;

    public RecordHashes() {
        this("");
    }

    /** Files with different salts have no hash in common, also if their records are equal. */
    public RecordHashes(String salt) {
        this.salt = salt;
        beforeLast.update(Bytes.utf8(salt).asByteBuffer());
    }

    public String salt() {
        return salt;
    }

    /** Returns the hash of some bytes. */
    public static String of(Bytes bytes) {
        MessageDigest hash = Sha256.newDigest();
        hash.update(bytes.asByteBuffer());
        return hex(hash);
    }

    public void add(InputRecord record) {
        if (last != null) {
            update(beforeLast, last);
            if (Long.bitCount(count) == 1) {
                milestones.add(beforeLast());
            }
        }
        if (count == 0) {
            first = record;
        }
        last = record;
        count++;
    }

    /** Takes the last record again, because it has grown. */
    public void replaceLast(InputRecord record) {
        last = record;
    }

    public long count() {
        return count;
    }

    public InputRecord first() {
        return Objects.requireNonNull(first);
    }

    public InputRecord last() {
        return Objects.requireNonNull(last);
    }

    /** Returns the hash of all records. */
    public String all() {
        MessageDigest all = copy(beforeLast);
        if (last != null) {
            update(all, last);
        }
        return hex(all);
    }

    /** Returns the hash of all records but the last. */
    public String beforeLast() {
        return hex(copy(beforeLast));
    }

    /** Returns the hashes of the first 1, 2, 4, 8, … records, as far as another record follows them. */
    public List<String> milestones() {
        return List.copyOf(milestones);
    }

    private void update(MessageDigest hash, InputRecord input) {
        encoded.add(input);
        hash.update(encoded.take());
    }

    private static String hex(MessageDigest hash) {
        return HexFormat.of().formatHex(hash.digest());
    }

    private static MessageDigest copy(MessageDigest hash) {
        try {
            return (MessageDigest) hash.clone();
        } catch (CloneNotSupportedException e) {
            throw new IllegalStateException("Java's SHA-256 can be copied", e);
        }
    }
}
