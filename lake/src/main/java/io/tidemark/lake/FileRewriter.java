package io.tidemark.lake;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.io.CloseableIterable;

/** Writes the rows of some data files into a new one. */
final class FileRewriter {
    private static final int ROWS_PER_TIME_CHECK = 100;

    private FileRewriter() {}

    /** Our reader does not know the delete files of other programs, and would bring their deleted rows back. */
    static boolean canRewrite(IcebergTable table, TableMetadata metadata) {
        Snapshot snapshot = metadata.currentSnapshot();
        return snapshot != null
                && snapshot.deleteManifests(table.operations().io()).stream()
                        .noneMatch(manifest -> manifest.hasAddedFiles() || manifest.hasExistingFiles());
    }

    static boolean canRead(DataFile file) {
        return file.format() == FileFormat.PARQUET && file.partition().size() == 0;
    }

    /** Returns empty if no row stays, or if the time has ended. */
    static Optional<DataFile> write(
            IcebergTable table,
            Schema schema,
            List<DataFile> group,
            Instant now,
            Predicate<StructLike> stays,
            BooleanSupplier hasTime) {
        ParquetFile written = table.newFile(schema, DataFileNames.create(undatedMs(group, schema, now)));
        return write(table, schema, group, written, row -> Optional.of(row).filter(stays), hasTime);
    }

    /** Returns the time from which the rows without a timestamp age after they were written again. */
    static long undatedMs(List<DataFile> group, Schema schema, Instant now) {
        return group.stream()
                .flatMap(file -> FileTimes.of(file, schema, now).undatedMs().stream())
                .max(Long::compare)
                .orElse(now.toEpochMilli());
    }

    /** @param change gives the row to write for a row of the schema, or none */
    static Optional<DataFile> write(
            IcebergTable table,
            Schema schema,
            List<DataFile> group,
            ParquetFile written,
            Function<StructLike, Optional<StructLike>> change,
            BooleanSupplier hasTime) {
        try (written) {
            long read = 0;
            for (DataFile file : group) {
                try (CloseableIterable<StructLike> rows = table.read(file, schema)) {
                    for (StructLike row : rows) {
                        change.apply(row).ifPresent(written::write);
                        read++;
                        if (read % ROWS_PER_TIME_CHECK == 0 && !hasTime.getAsBoolean()) {
                            return Optional.empty();
                        }
                    }
                }
            }
            long expected = group.stream().mapToLong(DataFile::recordCount).sum();
            if (read != expected) {
                throw new TableException(
                        "Cannot rewrite files: they have " + read + " rows instead of " + expected + ".");
            }
            return written.finish();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
