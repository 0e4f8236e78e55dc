package io.tidemark.cli.input;

import io.tidemark.common.Bytes;
import io.tidemark.record.NewRecord;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * A record of a file, and the line on which it begins.
 *
 * @param hasOwnTime false if the timestamp is the time of the load, and so differs in each pass
 * @param exportedPartition where the record was, if the file is an export of {@code tidemark read}
 * @param exportedOffset its offset in that partition
 * @param isMixed whether its lines can be both JSON and text, which {@link MixedLines} stores as separate records
 */
public record InputRecord(
        long line,
        NewRecord record,
        boolean hasOwnTime,
        OptionalInt exportedPartition,
        OptionalLong exportedOffset,
        boolean isMixed) {
    /** What a record or header needs in memory, besides its content. It needs less in a batch. */
    private static final int OBJECT_BYTES = 150;

    public InputRecord(long line, NewRecord record, boolean hasOwnTime) {
        this(line, record, hasOwnTime, OptionalInt.empty(), OptionalLong.empty(), false);
    }

    public long memoryBytes() {
        return record.payloadBytes() + OBJECT_BYTES * (1L + record.headers().size());
    }

    /** Returns no bytes for a tombstone. */
    public Bytes value() {
        return record.value().orElse(Bytes.EMPTY);
    }

    /** Returns a text that is equal if an export has the same record twice. */
    public String exportedIdentity() {
        return exportedPosition() + "/" + record.hashCode();
    }

    /** Returns its partition and offset in the source, or an empty text. Notes store hashes of this. */
    public String exportedPosition() {
        return exportedOffset.isEmpty() ? "" : exportedPartition.orElse(-1) + "/" + exportedOffset.getAsLong();
    }

    public String firstLine() {
        return value().utf8().lines().findFirst().orElse("");
    }

    public InputRecord withValue(Bytes value) {
        return with(new NewRecord(record.timestampMs(), record.key(), Optional.of(value), record.headers()));
    }

    public InputRecord withTimestamp(long timestampMs) {
        return with(new NewRecord(timestampMs, record.key(), record.value(), record.headers()));
    }

    InputRecord with(NewRecord other) {
        return new InputRecord(line, other, hasOwnTime, exportedPartition, exportedOffset, isMixed);
    }
}
