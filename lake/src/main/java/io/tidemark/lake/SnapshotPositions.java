package io.tidemark.lake;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataOperations;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotUpdate;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.UpdateProperties;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.util.SnapshotUtil;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link CopyPosition} in the summary of each snapshot, so that a rollback takes it back with the rows.
 *
 * <p>The table's properties have the position of the last commit too. Release 0.3.0 reads and writes only those. They
 * also count if another program has expired all of our snapshots.
 */
final class SnapshotPositions {
    /** The columns belong to the table's schema, which a rollback does not change. */
    private static final List<String> IN_SUMMARY = List.of(CopyPosition.NEXT, CopyPosition.MISSED);

    private SnapshotPositions() {}

    /** Commits a snapshot with its position to a staged table. */
    static void commit(Table staged, SnapshotUpdate<?> snapshot, CopyPosition position) {
        Map<String, String> encoded = position.encode();
        IN_SUMMARY.forEach(name -> snapshot.set(name, encoded.get(name)));
        snapshot.commit();
        UpdateProperties properties = staged.updateProperties();
        encoded.forEach(properties::set);
        properties.commit();
    }

    static boolean hasPosition(@Nullable Snapshot snapshot) {
        return snapshot != null && snapshot.summary().containsKey(CopyPosition.NEXT);
    }

    /** Returns the position that belongs to the rows of the current snapshot. */
    static CopyPosition read(TableMetadata metadata, FileIO files) {
        CopyPosition last = CopyPosition.decode(metadata.properties());
        if (metadata.currentSnapshot() == null) {
            return last;
        }
        List<Snapshot> history = ancestors(metadata, metadata.currentSnapshot());
        if (history.size() == metadata.snapshots().size()
                && history.stream().noneMatch(SnapshotPositions::hasPosition)) {
            return last;
        }
        Snapshot ours = history.stream()
                .filter(snapshot -> hasPosition(snapshot)
                        || !copiedFiles(metadata, snapshot, files).isEmpty())
                .findFirst()
                .orElse(history.getLast());
        if (hasPosition(ours)) {
            Map<String, String> values = new HashMap<>(metadata.properties());
            values.putAll(ours.summary());
            return CopyPosition.decode(values);
        }
        // This snapshot has no position. Copying must go on with the first row that a rollback has removed after it.
        List<Long> next = new ArrayList<>(last.nextOffsets());
        metadata.snapshots().stream()
                .filter(snapshot -> !history.contains(snapshot)
                        && ancestors(metadata, snapshot).contains(ours))
                .flatMap(snapshot -> copiedFiles(metadata, snapshot, files).stream())
                .forEach(file -> lowerToRowsOf(files.newInputFile(file), metadata.schema(), next));
        return new CopyPosition(next, last.columns(), last.missedOffsets());
    }

    /** Returns the snapshot and those before it, the newest first. */
    static List<Snapshot> ancestors(TableMetadata metadata, Snapshot snapshot) {
        List<Snapshot> ancestors = new ArrayList<>();
        SnapshotUtil.ancestorsOf(snapshot.snapshotId(), metadata::snapshot).forEach(ancestors::add);
        return ancestors;
    }

    /** Returns the files with which a snapshot has added records of the topic. */
    private static List<DataFile> copiedFiles(TableMetadata metadata, Snapshot snapshot, FileIO files) {
        if (!DataOperations.APPEND.equals(snapshot.operation())) {
            return List.of();
        }
        return IcebergTable.filesOf(metadata, snapshot, files, DataFile::copyWithoutStats).stream()
                .filter(file -> Objects.equals(file.fileSequenceNumber(), snapshot.sequenceNumber())
                        && DataFileNames.isOurs(file))
                .toList();
    }

    private static void lowerToRowsOf(InputFile file, Schema table, List<Long> next) {
        Schema position = new Schema(table.findField("kafka_partition"), table.findField("kafka_offset"));
        try (CloseableIterable<StructLike> rows = ParquetFile.read(file, position)) {
            for (StructLike row : rows) {
                int partition = row.get(0, Integer.class);
                if (partition < next.size()) {
                    next.set(partition, Math.min(next.get(partition), row.get(1, Long.class)));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
