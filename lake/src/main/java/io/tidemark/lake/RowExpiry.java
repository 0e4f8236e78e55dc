package io.tidemark.lake;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.TableMetadata;

/**
 * Removes the rows that are older than a table's retention, at most a tenth of the retention late.
 *
 * <p>A file goes as a whole once its newest row has expired. That is in time if its rows are at most a tenth apart. A
 * file with a wider range is written again without its expired rows, at most once in each tenth.
 */
record RowExpiry(Duration retention) {
    private static final int LATENESS_DIVISOR = 10;

    /** Files may be merged only if their periods are equal. The result then has the same period. */
    record Period(long newest, boolean isNarrow, Optional<Long> undated) {}

    /** Returns the timestamp below which a row has expired. */
    long cutoffMs(Instant now) {
        return now.toEpochMilli() - retention.toMillis();
    }

    private long maxLateMs() {
        return retention.toMillis() / LATENESS_DIVISOR;
    }

    /** A narrow file lies in two neighbouring periods, which together are as long as a row may be late. */
    Period periodOf(FileTimes times) {
        long lengthMs = Math.max(1, maxLateMs() / 2);
        long newest = Math.floorDiv(times.newestMs(), lengthMs);
        return new Period(
                newest,
                Math.floorDiv(times.oldestMs(), lengthMs) >= newest - 1,
                times.undatedMs().map(ms -> Math.floorDiv(ms, lengthMs)));
    }

    /** Drops all expired files, and rewrites one that is overdue. Returns whether more are overdue. */
    boolean runOnce(IcebergTable table, Instant now) {
        TableMetadata metadata = table.metadata();
        long cutoffMs = cutoffMs(now);
        List<DataFile> expired = new ArrayList<>();
        List<DataFile> overdue = new ArrayList<>();
        for (DataFile file : IcebergTable.liveFiles(metadata, table.operations().io())) {
            FileTimes times = FileTimes.of(file, metadata.schema(), now);
            if (times.newestMs() < cutoffMs) {
                expired.add(file);
            } else if (times.oldestMs() + maxLateMs() < cutoffMs) {
                overdue.add(file);
            }
        }
        if (!expired.isEmpty()) {
            table.removeRows(metadata.currentSnapshot().snapshotId(), expired, List.of());
        }
        if (!overdue.isEmpty()) {
            rewrite(table, overdue.get(0), now);
        }
        return overdue.size() > 1;
    }

    /** Goes on after the end of the run's time. Otherwise a large file would keep its rows for ever. */
    private void rewrite(IcebergTable table, DataFile file, Instant now) {
        TableMetadata metadata = table.metadata();
        Schema schema = metadata.schema();
        int position = TableSchema.positionOf(FileTimes.COLUMN, schema);
        if (!FileRewriter.canRewrite(table, metadata) || !FileRewriter.canRead(file)) {
            throw new TableException("Cannot remove the expired rows of " + file.location()
                    + ", because another program has added delete files, partitions or another file"
                    + " format. Use that program to delete these rows and rewrite the files.");
        }
        long undatedMs = FileTimes.of(file, schema, now).undatedMs().orElse(now.toEpochMilli());
        long cutoffMs = cutoffMs(now);
        Predicate<StructLike> stays = row -> {
            Long micros = row.get(position, Long.class);
            return (micros == null ? undatedMs : Math.floorDiv(micros, 1000)) >= cutoffMs;
        };
        table.removeRows(
                metadata.currentSnapshot().snapshotId(),
                List.of(file),
                FileRewriter.write(table, schema, List.of(file), now, stays, () -> true).stream()
                        .toList());
    }
}
