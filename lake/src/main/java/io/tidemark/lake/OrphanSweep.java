package io.tidemark.lake;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.iceberg.ManifestContent;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.ManifestFiles;
import org.apache.iceberg.ManifestReader;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.FileInfo;
import org.apache.iceberg.io.SupportsPrefixOperations;

/** Deletes the files that a table does not need: those of failed commits, and data files of expired snapshots. */
final class OrphanSweep {
    /** A younger file may belong to a commit that is still on its way. */
    static final Duration MIN_AGE = Duration.ofDays(1);

    /** The time of a file comes from another clock than that of its table, and S3 rounds it down. */
    private static final Duration CLOCK_SKEW = Duration.ofMinutes(1);

    private OrphanSweep() {}

    /**
     * Returns false if the time has ended first. If any metadata is unreadable, throws and deletes nothing.
     *
     * @param createdAt when the table was created. An older file is not one of its own, and stays.
     */
    static boolean run(
            IcebergTable table,
            SupportsPrefixOperations files,
            Instant createdAt,
            Instant now,
            BooleanSupplier hasTime) {
        if (!IcebergTable.allowsDeletion(table.metadata())) {
            return true;
        }
        TableFolder folder = new TableFolder(files, table.metadata().location());
        List<String> old = folder.files().stream()
                .filter(file ->
                        file.createdAtMillis() >= createdAt.minus(CLOCK_SKEW).toEpochMilli())
                .filter(file -> file.createdAtMillis() < now.minus(MIN_AGE).toEpochMilli())
                .map(FileInfo::location)
                .toList();
        if (old.isEmpty()) {
            return true;
        }
        // Read the table after the list, so that each listed file that was committed meanwhile counts as needed.
        Set<String> needed = neededNames(table.refresh(), files);
        refuseSharedFolder(table.metadata(), folder.metadata(name -> !needed.contains(name)));
        for (String file : old) {
            if (!needed.contains(nameOf(file))) {
                if (!hasTime.getAsBoolean()) {
                    return false;
                }
                files.deleteFile(file);
            }
        }
        return true;
    }

    /** Release 0.3.0 created a new table over one whose entry was lost. A restore can also mix two tables. */
    private static void refuseSharedFolder(TableMetadata own, Stream<TableMetadata> others) {
        others.filter(other -> !own.uuid().equals(other.uuid()) && other.currentSnapshot() != null)
                .max(Comparator.comparingLong(TableMetadata::lastUpdatedMillis))
                .ifPresent(other -> {
                    throw new TableException(
                            "Unused files are not deleted, because the folder also contains another table: "
                                    + other.metadataFileLocation()
                                    + ". Save its rows if you need them. Then delete the metadata files with the table-uuid "
                                    + other.uuid() + ".");
                });
    }

    /** Only the names count, because another program may spell the same folder differently, such as with s3a. */
    private static Set<String> neededNames(TableMetadata metadata, FileIO files) {
        Set<String> names = new HashSet<>(Set.of(DirectoryCatalog.VERSION_HINT));
        Consumer<String> keep = location -> names.add(nameOf(location));
        keep.accept(metadata.metadataFileLocation());
        metadata.previousFiles().forEach(entry -> keep.accept(entry.file()));
        metadata.statisticsFiles().forEach(file -> keep.accept(file.path()));
        metadata.partitionStatisticsFiles().forEach(file -> keep.accept(file.path()));
        for (Snapshot snapshot : metadata.snapshots()) {
            keep.accept(snapshot.manifestListLocation());
            for (ManifestFile manifest : snapshot.allManifests(files)) {
                if (names.add(nameOf(manifest.path()))) {
                    try (ManifestReader<?> reader = manifest.content() == ManifestContent.DATA
                            ? ManifestFiles.read(manifest, files, metadata.specsById())
                            : ManifestFiles.readDeleteManifest(manifest, files, metadata.specsById())) {
                        reader.forEach(file -> keep.accept(file.location()));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }
            }
        }
        return names;
    }

    static String nameOf(String location) {
        return location.substring(location.lastIndexOf('/') + 1);
    }
}
