package io.tidemark.layout;

import io.tidemark.common.Bytes;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Says which table a bucket belongs to. Objects are never overwritten, so marks have numbers, and the highest counts.
 *
 * <p>The object {@code segments/owner/<number>} has two lines: the {@linkplain TableIdItem id} and the name of the table. No
 * release takes a key of three parts for a segment.
 */
public record BucketMark(String tableId, String tableName) {
    public static final String KEY_PREFIX = LogSegment.KEY_PREFIX + "owner/";
    public static final int MAX_BYTES = 4_096;

    private static final Pattern KEY = Pattern.compile(KEY_PREFIX + "00\\d{18}");

    public static String key(long number) {
        return KEY_PREFIX + PartitionItemKeys.sortable(number);
    }

    /** Returns the number in a key; 0 if that is not the key of a mark. */
    public static long numberOf(String key) {
        return KEY.matcher(key).matches() ? Long.parseLong(key.substring(KEY_PREFIX.length())) : 0;
    }

    public Bytes encode() {
        return Bytes.utf8(tableId + "\n" + tableName + "\n");
    }

    /** Damaged bytes give a mark that names no table. */
    public static BucketMark decode(Bytes content) {
        List<String> lines = content.utf8().lines().toList();
        return lines.size() < 2 ? new BucketMark("", "") : new BucketMark(lines.get(0), lines.get(1));
    }
}
