package io.tidemark.lake;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.Conversions;
import org.apache.iceberg.types.Types;
import org.jspecify.annotations.Nullable;

/**
 * The times of the rows in a data file, from its statistics. If they are unknown, the range is that of a long.
 *
 * @param undatedMs the time that counts for the rows without a timestamp, if there may be any
 */
record FileTimes(long oldestMs, long newestMs, Optional<Long> undatedMs) {
    static final String COLUMN = "kafka_timestamp";

    static FileTimes of(DataFile file, Schema schema, Instant now) {
        Optional<Long> nulls = statistic(file.nullValueCounts(), schema);
        long oldestMs = bound(file.lowerBounds(), schema).orElse(Long.MIN_VALUE);
        long newestMs = bound(file.upperBounds(), schema).orElse(Long.MAX_VALUE);
        if (nulls.equals(Optional.of(0L))) {
            return new FileTimes(oldestMs, newestMs, Optional.empty());
        }
        Optional<Long> copied = DataFileNames.copiedMs(file);
        if (copied.isEmpty()) {
            return new FileTimes(Long.MIN_VALUE, Long.MAX_VALUE, Optional.of(now.toEpochMilli()));
        }
        return nulls.equals(Optional.of(file.recordCount()))
                ? new FileTimes(copied.get(), copied.get(), copied)
                : new FileTimes(Math.min(oldestMs, copied.get()), Math.max(newestMs, copied.get()), copied);
    }

    /** Returns the id of the column whose statistics this needs, unless another program has removed it. */
    static Optional<Integer> columnId(Schema schema) {
        return Optional.ofNullable(schema.findField(COLUMN)).map(Types.NestedField::fieldId);
    }

    private static Optional<Long> bound(@Nullable Map<Integer, ByteBuffer> bounds, Schema schema) {
        return statistic(bounds, schema)
                .map(bytes -> Math.floorDiv(Conversions.<Long>fromByteBuffer(Types.LongType.get(), bytes), 1000));
    }

    private static <T> Optional<T> statistic(@Nullable Map<Integer, T> byColumn, Schema schema) {
        return byColumn == null
                ? Optional.empty()
                : columnId(schema).flatMap(id -> Optional.ofNullable(byColumn.get(id)));
    }
}
