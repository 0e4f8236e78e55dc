package io.tidemark.lake;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.TableMetadata;

/**
 * Merges small data files once ten of them have sizes with the same number of digits. So a row is rewritten only a few
 * times, and a table has at most nine files of each size. If rows expire, that holds for each {@link RowExpiry.Period}.
 */
final class FileMerger {
    private static final int FILES_PER_MERGE = 10;

    /** Limits the time of a merge if a table has very many tiny files. */
    private static final int MAX_FILES_PER_MERGE = 100;

    /** A small file can have millions of similar rows, whose merge would take longer than a run. */
    private static final int MIN_ROW_BYTES = 64;

    /** What the files of one merge have in common. */
    private record Kind(int sizeDigits, Optional<RowExpiry.Period> period) {}

    private FileMerger() {}

    /** Does the first merge that is due, unless the time ends first. Returns false if none is due. */
    static boolean mergeOnce(
            IcebergTable table, long largeFileBytes, Optional<RowExpiry> expiry, Instant now, BooleanSupplier hasTime) {
        TableMetadata metadata = table.metadata();
        if (!FileRewriter.canRewrite(table, metadata)) {
            return false;
        }
        Function<DataFile, Kind> kindOf = file -> new Kind(
                Long.toString(sizeOf(file)).length(),
                expiry.map(rows -> rows.periodOf(FileTimes.of(file, metadata.schema(), now))));
        List<DataFile> group =
                choose(IcebergTable.liveFiles(metadata, table.operations().io()), largeFileBytes, kindOf);
        if (group.isEmpty()) {
            return false;
        }
        FileRewriter.write(table, metadata.schema(), group, now, _ -> true, hasTime)
                .ifPresent(merged -> table.replace(metadata.currentSnapshot().snapshotId(), group, merged));
        return true;
    }

    private static List<DataFile> choose(List<DataFile> live, long largeFileBytes, Function<DataFile, Kind> kindOf) {
        Map<Kind, List<DataFile>> byKind = live.stream()
                .filter(file -> sizeOf(file) < largeFileBytes && file.recordCount() > 0 && FileRewriter.canRead(file))
                .collect(Collectors.groupingBy(kindOf));
        List<DataFile> due = byKind.values().stream()
                .filter(files -> files.size() >= FILES_PER_MERGE)
                .min(Comparator.comparingLong(files -> sizeOf(files.get(0))))
                .orElse(List.of());
        List<DataFile> group = new ArrayList<>();
        long bytes = 0;
        for (int i = 0; i < due.size() && i < MAX_FILES_PER_MERGE && bytes < largeFileBytes; i++) {
            group.add(due.get(i));
            bytes += sizeOf(due.get(i));
        }
        return group;
    }

    private static long sizeOf(DataFile file) {
        return Math.max(file.fileSizeInBytes(), file.recordCount() * MIN_ROW_BYTES);
    }
}
