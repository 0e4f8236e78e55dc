package io.tidemark.lake;

import io.tidemark.log.PartitionOffsets;
import io.tidemark.topic.RefusedColumns;
import io.tidemark.topic.TableProgress;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.iceberg.AppendFiles;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.BaseTransaction;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.ExpireSnapshots;
import org.apache.iceberg.HasTableOperations;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.ManifestFiles;
import org.apache.iceberg.ManifestReader;
import org.apache.iceberg.OverwriteFiles;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.RewriteFiles;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotUpdate;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadata.MetadataLogEntry;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.exceptions.AlreadyExistsException;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.exceptions.NotFoundException;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.util.PropertyUtil;
import org.apache.iceberg.util.SnapshotUtil;
import org.jspecify.annotations.Nullable;

/**
 * One table in its catalog, and the only way to change it.
 *
 * <p>Iceberg's own commit is not safe here. After a conflict it repeats a change without our check of the position,
 * which copies records twice. And it deletes the new files after a conflict, although a repeated request reports a
 * conflict with itself. So this class lets a transaction only build the new metadata, and commits that itself. It
 * deletes nothing after a failure: {@link OrphanSweep} does that a day later.
 */
final class IcebergTable {
    static final String TOPIC = "tidemark.topic";
    static final String TOPIC_ID = "tidemark.topic-id";

    /** Where the partitions ended when the table was created. The table has not missed what was compacted before. */
    private static final String FIRST_ENDS = "tidemark.first-ends";

    /** In the summary of the first snapshot with no trace of some expired rows: its time, in epoch milliseconds. */
    private static final String EXPIRED_AT = "tidemark.rows-expired-at";

    /** A query can go on reading its snapshot until there are this many newer ones. */
    static final int KEPT_SNAPSHOTS = 20;

    /** Expiry reads the manifest lists of all snapshots, so it waits until this many can go. */
    private static final int SNAPSHOTS_PER_EXPIRY = 5;

    private static final int MAX_COMMIT_TRIES = 4;

    /** After this time nothing is committed any more, because a sweep may soon take the new files for orphans. */
    private static final Duration MAX_OPEN_TIME = OrphanSweep.MIN_AGE.dividedBy(2);

    private static final Map<String, String> SETTINGS = Map.of(
            TableProperties.FORMAT_VERSION, "2",
            TableProperties.METADATA_PREVIOUS_VERSIONS_MAX, "5",
            TableProperties.MANIFEST_MIN_MERGE_COUNT, "8");

    private final String name;
    private final TableOperations operations;
    private final FileIO files;
    private final Clock clock;
    private final Instant openedAt;

    IcebergTable(String name, TableOperations operations, FileIO files, Clock clock) {
        this.name = name;
        this.operations = operations;
        this.files = files;
        this.clock = clock;
        this.openedAt = clock.instant();
    }

    TableOperations operations() {
        return operations;
    }

    boolean exists() {
        return operations.current() != null;
    }

    /** Returns the metadata as it was last read or committed. */
    TableMetadata metadata() {
        return present(operations::current);
    }

    TableMetadata refresh() {
        return present(operations::refresh);
    }

    private static TableMetadata present(Supplier<@Nullable TableMetadata> read) {
        try {
            return Optional.ofNullable(read.get()).orElseThrow(() -> new LostRaceException("it was dropped"));
        } catch (NoSuchTableException _) {
            throw new LostRaceException("it was dropped");
        }
    }

    CopyPosition position() {
        return SnapshotPositions.read(metadata(), files);
    }

    private CopyPosition positionOf(Table staged) {
        return SnapshotPositions.read(((HasTableOperations) staged).operations().current(), files);
    }

    List<Long> firstEnds() {
        return CopyPosition.decodeOffsets(FIRST_ENDS, metadata().property(FIRST_ENDS, "0"));
    }

    TableProgress progress() {
        CopyPosition position = position();
        Map<String, String> derived = new HashMap<>();
        TableSchema.derived(metadata().schema(), position.columns())
                .forEach(column -> derived.put(StructColumns.nameOf(column.name()), TableSchema.nameOf(column.type())));
        return new TableProgress(
                Optional.of(metadata().metadataFileLocation()),
                position.nextOffsets(),
                position.columns(),
                position.missedOffsets(),
                Optional.empty(),
                derived,
                new RefusedColumns(ColumnRepair.refusedIn(metadata().schema()), Optional.empty()),
                0,
                Optional.empty());
    }

    /** Counts the rows that have a {@code kafka_error}, from the statistics of the data files. */
    long rowsWithError() {
        TableMetadata metadata = metadata();
        int id = metadata.schema().findField(TableSchema.ERROR).fieldId();
        return filesOf(metadata, metadata.currentSnapshot(), files, file -> file.copyWithStats(Set.of(id))).stream()
                .filter(file ->
                        file.nullValueCounts() != null && file.nullValueCounts().containsKey(id))
                .mapToLong(file -> file.recordCount()
                        - Objects.requireNonNull(file.nullValueCounts().get(id)))
                .sum();
    }

    void create(Topic topic, String location, List<PartitionOffsets> offsets) {
        CopyPosition start = new CopyPosition(
                offsets.stream().map(PartitionOffsets::logStartOffset).toList(),
                topic.config().tableColumns(),
                0);
        Map<String, String> properties = new HashMap<>(SETTINGS);
        properties.putAll(start.encode());
        properties.put(TOPIC, topic.name().value());
        properties.put(TOPIC_ID, topic.id().toString());
        properties.put(
                FIRST_ENDS,
                CopyPosition.encodeOffsets(
                        offsets.stream().map(PartitionOffsets::highWatermark).toList()));
        register(TableMetadata.newTableMetadata(
                TableSchema.of(start.columns()), PartitionSpec.unpartitioned(), location, properties));
    }

    /** Creates the entry in the catalog. */
    void register(TableMetadata metadata) {
        try {
            operations.commit(null, metadata);
        } catch (AlreadyExistsException | CommitFailedException _) {
            throw new LostRaceException("another process has created it");
        }
    }

    /** Throws unless this table was created for this topic, in this location. */
    void checkOwner(TopicId topic, String location) {
        if (!metadata().location().equals(location)) {
            throw new TableException("The catalog already has another table " + name + ", with its files in "
                    + metadata().location() + ". Remove it from the catalog.");
        }
        if (!topic.toString().equals(metadata().properties().get(TOPIC_ID))) {
            throw new TableException("The table " + name
                    + " holds the rows of a topic with a different id. Drop the table to copy this topic.");
        }
    }

    /** Adds the fields and the tags that {@code extension} adds to the layout, if there are any, in one commit. */
    void extend(UnaryOperator<TableLayout> extension) {
        TableLayout known = TableLayout.of(metadata());
        if (extension.apply(known).hasMoreThan(known)) {
            commit((staged, _) -> {
                TableLayout before = new TableLayout(staged.schema(), ColumnTags.decode(staged.properties()));
                TableLayout after = extension.apply(before);
                staged.updateSchema().unionByNameWith(after.schema()).commit();
                if (!after.tags().isSameAs(before.tags())) {
                    staged.updateProperties()
                            .set(ColumnTags.PROPERTY, after.tags().encode())
                            .commit();
                }
            });
        }
    }

    /** Gives a column with a reserved name another one. It keeps its id, so no data file changes. */
    void renameReserved(String column) {
        commit((staged, _) -> {
            if (staged.schema().asStruct().field(column) != null) {
                ColumnTags tags = ColumnTags.decode(staged.properties());
                String name = StructColumns.rename(staged.schema().asStruct(), column, tags);
                staged.updateSchema().renameColumn(column, name).commit();
                staged.updateProperties()
                        .set(ColumnTags.PROPERTY, tags.encode())
                        .commit();
            }
        });
    }

    /** Replaces the columns of the type time, and the files that have them, unless one of these has changed. */
    void replaceTimes(TableMetadata read, List<DataFile> sources, List<DataFile> copies) {
        commit((staged, obsolete) -> {
            TableOperations inMemory = ((HasTableOperations) staged).operations();
            TableMetadata before = inMemory.current();
            TableLayout after = ColumnRepair.layoutAfter(before);
            if (!after.schema().sameSchema(ColumnRepair.layoutAfter(read).schema())
                    || !locationsOf(ColumnRepair.filesWithTimes(this, before)).equals(locationsOf(sources))) {
                throw new LostRaceException("another process has changed it during the repair");
            }
            CopyPosition position = positionOf(staged);
            inMemory.commit(before, before.updateSchema(after.schema()));
            staged.updateProperties()
                    .set(ColumnTags.PROPERTY, after.tags().encode())
                    .commit();
            OverwriteFiles overwrite = staged.newOverwrite().deleteWith(obsolete);
            sources.forEach(overwrite::deleteFile);
            copies.forEach(overwrite::addFile);
            SnapshotPositions.commit(staged, overwrite, position.fenced());
            // After a rollback to an earlier snapshot, the new columns would be NULL.
            if (allowsDeletion(before)) {
                keepSnapshots(staged, 1);
            }
        });
    }

    private static Set<String> locationsOf(List<DataFile> files) {
        return files.stream().map(DataFile::location).collect(Collectors.toSet());
    }

    /** @param fileName from {@link DataFileNames} */
    ParquetFile newFile(Schema schema, String fileName) {
        return new ParquetFile(files, metadata().location() + "/data/" + fileName, schema);
    }

    CloseableIterable<StructLike> read(DataFile file, Schema schema) {
        return ParquetFile.read(files.newInputFile(file), schema);
    }

    /** Adds the file and moves the position in one commit, if the position is still {@code from}. */
    void append(CopyPosition from, CopyPosition to, Optional<DataFile> file) {
        commit((staged, obsolete) -> {
            if (!positionOf(staged).equals(from)) {
                throw new LostRaceException("another process has copied the same records");
            }
            AppendFiles append = staged.newAppend().deleteWith(obsolete);
            file.ifPresent(append::appendFile);
            SnapshotPositions.commit(staged, append, to);
        });
    }

    /** Replaces files with one that has the same rows, unless one of them has changed since the snapshot. */
    void replace(long snapshotId, List<DataFile> merged, DataFile file) {
        commit((staged, obsolete) -> {
            RewriteFiles rewrite =
                    staged.newRewrite().validateFromSnapshot(snapshotId).deleteWith(obsolete);
            merged.forEach(rewrite::deleteFile);
            commitAtSamePosition(staged, rewrite.addFile(file));
        });
    }

    /**
     * Removes expired or erased rows, by replacing the files that contain them with files that have the rest of their
     * rows. Fails if one of the files has changed since the snapshot.
     */
    void removeRows(long snapshotId, List<DataFile> removed, List<DataFile> rest) {
        commit((staged, obsolete) -> {
            OverwriteFiles overwrite = staged.newOverwrite()
                    .validateFromSnapshot(snapshotId)
                    .validateNoConflictingDeletes()
                    .deleteWith(obsolete);
            removed.forEach(overwrite::deleteFile);
            rest.forEach(overwrite::addFile);
            commitAtSamePosition(staged, overwrite);
            // A manifest still lists a removed file with its lowest and highest values, which may be personal data.
            commitAtSamePosition(
                    staged,
                    staged.rewriteManifests()
                            .rewriteIf(ManifestFile::hasDeletedFiles)
                            .clusterBy(DataFile::specId)
                            .set(EXPIRED_AT, Long.toString(clock.millis()))
                            .deleteWith(obsolete));
        });
    }

    private void commitAtSamePosition(Table staged, SnapshotUpdate<?> snapshot) {
        try {
            SnapshotPositions.commit(staged, snapshot, positionOf(staged));
        } catch (ValidationException _) {
            throw new LostRaceException("another process has changed the same files");
        }
    }

    /** Expires the snapshots that still have rows which expired before this time. A quiet table would keep them. */
    void forgetRowsExpiredBefore(Instant time) {
        if (allowsDeletion(metadata())
                && !snapshotsBeforeExpiry(new BaseTable(operations, name), time).isEmpty()) {
            commit((staged, _) -> {
                ExpireSnapshots expiry =
                        staged.expireSnapshots().expireOlderThan(0).cleanupLevel(ExpireSnapshots.CleanupLevel.NONE);
                snapshotsBeforeExpiry(staged, time).forEach(expiry::expireSnapshotId);
                expiry.commit();
            });
        }
    }

    private static Set<Long> snapshotsBeforeExpiry(Table table, Instant time) {
        long firstKept = 0;
        for (Snapshot snapshot : SnapshotUtil.currentAncestors(table)) {
            if (PropertyUtil.propertyAsLong(snapshot.summary(), EXPIRED_AT, Long.MAX_VALUE) < time.toEpochMilli()) {
                firstKept = Math.max(firstKept, snapshot.sequenceNumber());
            }
        }
        Set<Long> ids = new HashSet<>();
        for (Snapshot snapshot : table.snapshots()) {
            if (snapshot.sequenceNumber() < firstKept) {
                ids.add(snapshot.snapshotId());
            }
        }
        table.refs().values().forEach(ref -> ids.remove(ref.snapshotId()));
        return ids;
    }

    private interface Change {
        /**
         * @param staged a table whose commits change only the memory of this process
         * @param obsolete takes the files that nobody needs once the change is committed
         */
        void apply(Table staged, Consumer<String> obsolete);
    }

    private void commit(Change change) {
        String uuid = metadata().uuid();
        for (int i = 0; i < MAX_COMMIT_TRIES; i++) {
            if (!refresh().uuid().equals(uuid)) {
                throw new LostRaceException("it was dropped");
            }
            BaseTransaction transaction = (BaseTransaction) new BaseTable(operations, name).newTransaction();
            Table staged = staged(transaction);
            // Iceberg's threads add to this list.
            List<String> obsolete = Collections.synchronizedList(new ArrayList<>());
            change.apply(staged, obsolete::add);
            expireSnapshots(staged, transaction.currentMetadata());
            if (clock.instant().isAfter(openedAt.plus(MAX_OPEN_TIME))) {
                throw new LostRaceException("this process was stalled for too long");
            }
            if (tryCommit(transaction.startMetadata(), transaction.currentMetadata())) {
                deleteObsolete(transaction.startMetadata(), transaction.currentMetadata(), obsolete);
                return;
            }
        }
        throw new LostRaceException("other processes keep changing it");
    }

    /** Unlike the transaction's own table, this one lets the caller see which files an operation wants deleted. */
    static Table staged(BaseTransaction transaction) {
        TableOperations inMemory = ((HasTableOperations) transaction.table()).operations();
        return new BaseTable(inMemory, transaction.tableName(), _ -> {});
    }

    /** Expiry is a part of other commits, so an idle table is never written. Data files are left to the sweep. */
    private static void expireSnapshots(Table staged, TableMetadata metadata) {
        // Without a position in the current snapshot, the other snapshots are needed to find it.
        if (metadata.snapshots().size() >= KEPT_SNAPSHOTS + SNAPSHOTS_PER_EXPIRY
                && allowsDeletion(metadata)
                && SnapshotPositions.hasPosition(metadata.currentSnapshot())) {
            keepSnapshots(staged, KEPT_SNAPSHOTS);
        }
    }

    private static void keepSnapshots(Table staged, int count) {
        staged.expireSnapshots()
                .expireOlderThan(Long.MAX_VALUE)
                .retainLast(count)
                .cleanupLevel(ExpireSnapshots.CleanupLevel.NONE)
                .commit();
    }

    /** Returns false if a user has set Iceberg's property that keeps all snapshots and files. */
    static boolean allowsDeletion(TableMetadata metadata) {
        return metadata.propertyAsBoolean(TableProperties.GC_ENABLED, TableProperties.GC_ENABLED_DEFAULT);
    }

    private boolean tryCommit(TableMetadata base, TableMetadata changed) {
        try {
            operations.commit(base, changed);
            return true;
        } catch (CommitFailedException _) {
            return false;
        }
    }

    /** Deletes metadata that a confirmed commit has left behind. If this fails, the sweep finds the rest. */
    private void deleteObsolete(TableMetadata base, TableMetadata committed, List<String> obsolete) {
        Stream<String> forgotten = base.previousFiles().stream()
                .filter(entry -> !committed.previousFiles().contains(entry))
                .map(MetadataLogEntry::file);
        // After a table was copied to another place, its history still names files of the original.
        Stream.of(obsolete.stream(), forgotten, filesOfExpiredSnapshots(base, committed).stream())
                .flatMap(names -> names)
                .filter(file -> file.startsWith(committed.location() + "/metadata/"))
                .distinct()
                .forEach(files::deleteFile);
    }

    /** Iceberg's own cleanup skips a manifest list that it cannot read, and may then delete manifests that are in use. */
    private Set<String> filesOfExpiredSnapshots(TableMetadata base, TableMetadata committed) {
        Set<String> expired = new HashSet<>();
        try {
            for (Snapshot snapshot : base.snapshots()) {
                if (committed.snapshot(snapshot.snapshotId()) == null) {
                    expired.add(snapshot.manifestListLocation());
                    snapshot.allManifests(files).forEach(manifest -> expired.add(manifest.path()));
                }
            }
            if (!expired.isEmpty()) {
                committed
                        .snapshots()
                        .forEach(kept -> kept.allManifests(files).forEach(manifest -> expired.remove(manifest.path())));
            }
            return expired;
        } catch (NotFoundException _) {
            // The sweep of a rival was faster.
            return Set.of();
        }
    }

    /** Returns the data files of the current snapshot, the oldest first. Only their times have statistics. */
    static List<DataFile> liveFiles(TableMetadata metadata, FileIO files) {
        Set<Integer> times = FileTimes.columnId(metadata.schema()).map(Set::of).orElse(Set.of());
        return filesOf(metadata, metadata.currentSnapshot(), files, file -> file.copyWithStats(times));
    }

    /** Returns what {@code copy} keeps of each data file of a snapshot, the oldest first. */
    static List<DataFile> filesOf(
            TableMetadata metadata, @Nullable Snapshot snapshot, FileIO files, UnaryOperator<DataFile> copy) {
        List<DataFile> live = new ArrayList<>();
        if (snapshot == null) {
            return live;
        }
        for (ManifestFile manifest : snapshot.dataManifests(files)) {
            try (ManifestReader<DataFile> reader = ManifestFiles.read(manifest, files, metadata.specsById())) {
                reader.forEach(file -> live.add(copy.apply(file)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        live.sort(Comparator.comparing(DataFile::dataSequenceNumber));
        return live;
    }
}
