package io.tidemark.lake;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.groupingBy;

import io.tidemark.topic.RefusedColumns;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.Schema;
import org.apache.iceberg.SchemaParser;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.io.FileInfo;
import org.apache.iceberg.io.SupportsPrefixOperations;
import org.apache.iceberg.types.Types;

/**
 * Replaces the columns that Spark refuses. It reads only the table, because the log may have lost the records.
 *
 * <p>A reserved name is changed in the metadata. For times, each data file gets a copy with strings, and one commit
 * exchanges all files and the columns. Until then the copies are orphans, which later runs find by their names.
 */
record ColumnRepair(SupportsPrefixOperations files, Instant requestedAt, Instant now) {
    /** With the time for which a commit may stall, this stays below {@link OrphanSweep#MIN_AGE}. */
    private static final Duration MAX_COPY_AGE = Duration.ofHours(10);

    /** Returns the reason for each column that Spark refuses, by its path. */
    static Map<String, String> refusedIn(Schema schema) {
        Map<String, String> reasons = new TreeMap<>();
        reservedIn(schema).forEach(name -> reasons.put(name, RefusedColumns.RESERVED_NAME));
        TimeColumns.find(schema).values().forEach(path -> reasons.put(path, RefusedColumns.TIME));
        return reasons;
    }

    private static List<String> reservedIn(Schema schema) {
        return schema.columns().stream()
                .map(Types.NestedField::name)
                .filter(MetadataColumns::isMetadataColumn)
                .toList();
    }

    /** Writes one copy, or commits them all. Returns whether work is left. */
    boolean runOnce(IcebergTable table) {
        reservedIn(table.metadata().schema()).forEach(table::renameReserved);
        TableMetadata metadata = table.metadata();
        if (TimeColumns.find(metadata.schema()).isEmpty()) {
            return false;
        }
        Schema target = layoutAfter(metadata).schema();
        Map<String, List<FileInfo>> listed = new TableFolder(files, metadata.location())
                .files().stream().collect(groupingBy(file -> DataFileNames.markOf(file.location())));
        String purpose = requestedAt + SchemaParser.toJson(target);
        List<Copy> copies = new ArrayList<>();
        for (DataFile source : filesWithTimes(table, metadata)) {
            String mark = DataFileNames.markOf(UUID.nameUUIDFromBytes((purpose + source.location()).getBytes(UTF_8))
                    .toString());
            Copy copy = new Copy(source, mark, listed.getOrDefault(mark, List.of()));
            if (copy.found().isEmpty()) {
                write(table, copy, target);
                return true;
            }
            copy.found().forEach(this::requireYoung);
            copies.add(copy);
        }
        List<DataFile> written = copies.stream()
                .map(copy -> complete(copy).orElseGet(() -> write(table, copy, target)))
                .toList();
        table.replaceTimes(metadata, copies.stream().map(Copy::source).toList(), written);
        return false;
    }

    /** @param found the files whose names begin with the mark. A process may have stopped while it wrote one. */
    private record Copy(DataFile source, String mark, List<FileInfo> found) {}

    static TableLayout layoutAfter(TableMetadata metadata) {
        return TimeColumns.replaced(
                TableLayout.of(metadata), new AtomicInteger(metadata.lastColumnId())::incrementAndGet);
    }

    /** Only our own files are sure to have the size of each of their columns. */
    static List<DataFile> filesWithTimes(IcebergTable table, TableMetadata metadata) {
        Set<Integer> times = TimeColumns.find(metadata.schema()).keySet();
        Set<Integer> needed = new HashSet<>(times);
        FileTimes.columnId(metadata.schema()).ifPresent(needed::add);
        List<DataFile> found = IcebergTable.filesOf(
                        metadata,
                        metadata.currentSnapshot(),
                        table.operations().io(),
                        file -> file.copyWithStats(needed))
                .stream()
                .filter(file -> file.recordCount() > 0)
                .filter(file -> !DataFileNames.isOurs(file) || times.stream().anyMatch(file.columnSizes()::containsKey))
                .toList();
        if (!found.isEmpty()
                && !(FileRewriter.canRewrite(table, metadata) && found.stream().allMatch(FileRewriter::canRead))) {
            throw new TableException("Cannot replace the columns of type time, because another program has added delete"
                    + " files, partitions or another file format. Rewrite the files with that program, and"
                    + " run the repair again.");
        }
        return found;
    }

    private void requireYoung(FileInfo copy) {
        if (copy.createdAtMillis() < now.minus(MAX_COPY_AGE).toEpochMilli()) {
            throw new TableException("The repair did not finish within " + MAX_COPY_AGE.toHours()
                    + " hours, so the columns of type time are unchanged."
                    + " Give the runs more time, and run the repair again.");
        }
    }

    private Optional<DataFile> complete(Copy copy) {
        return copy.found().stream()
                .flatMap(file -> ParquetFile.describe(files.newInputFile(file.location())).stream())
                .filter(file -> file.recordCount() == copy.source().recordCount())
                .findFirst();
    }

    /** Goes on after the end of the run's time. Otherwise a large file would never get its copy. */
    private DataFile write(IcebergTable table, Copy copy, Schema target) {
        Schema schema = table.metadata().schema();
        List<DataFile> source = List.of(copy.source());
        String name = DataFileNames.create(copy.mark(), FileRewriter.undatedMs(source, schema, now));
        return FileRewriter.write(
                        table,
                        schema,
                        source,
                        table.newFile(target, name),
                        row -> Optional.ofNullable((StructLike) TimeColumns.spell(target.asStruct(), row)),
                        () -> true)
                .orElseThrow();
    }
}
