package io.tidemark.lake;

import io.tidemark.log.PartitionOffsetsAndSizeReader;
import io.tidemark.table.TableRegistry;
import io.tidemark.topic.StoredTable;
import io.tidemark.topic.Topic;
import java.time.Clock;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.exceptions.NotFoundException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens a table. If the catalog has lost its entry, registers it again. Creates a table only in an empty folder. */
final class TableOpener {
    private static final Pattern METADATA_NAME = Pattern.compile("([0-9]{1,18})-.*\\.metadata\\.json");

    private static final Logger LOG = LoggerFactory.getLogger(TableOpener.class);

    private final TableRegistry tables;
    private final PartitionOffsetsAndSizeReader partitions;
    private final TableCatalog catalog;
    private final Clock clock;

    TableOpener(TableRegistry tables, PartitionOffsetsAndSizeReader partitions, TableCatalog catalog, Clock clock) {
        this.tables = tables;
        this.partitions = partitions;
        this.catalog = catalog;
        this.clock = clock;
    }

    /** @param source the topic, if the table may be created for it */
    IcebergTable open(StoredTable stored, Optional<Topic> source) {
        String location = catalog.locationOf(stored.name(), stored.createdAt());
        IcebergTable found = load(stored);
        boolean exists = found.exists();
        if (!exists) {
            addEntry(found, stored, source, location);
        }
        IcebergTable table = exists ? found : load(stored);
        table.checkOwner(stored.topicId(), location);
        stored.progress().metadataLocation().ifPresent(reported -> refuseStaleEntry(table.metadata(), reported));
        return table;
    }

    /** A database that was used earlier can still have an entry. With it, the sweep would delete all newer rows. */
    private void refuseStaleEntry(TableMetadata current, String reported) {
        String name = OrphanSweep.nameOf(reported);
        long version = versionOf(OrphanSweep.nameOf(current.metadataFileLocation()));
        if (version >= 0
                && version < versionOf(name)
                && new TableFolder(catalog.files(), current.location())
                        .metadata(name::equals)
                        .anyMatch(known -> known.uuid().equals(current.uuid()))) {
            throw new TableException("The catalog refers to metadata that is older than " + reported
                    + ". Delete only the table's catalog entry, and the next run will register that file."
                    + " To continue with the older rows instead, delete that file.");
        }
    }

    private IcebergTable load(StoredTable stored) {
        return new IcebergTable(stored.name(), catalog.open(stored.name()), catalog.files(), clock);
    }

    private void addEntry(IcebergTable table, StoredTable stored, Optional<Topic> source, String location) {
        // A drop marks the item before it removes the entry. So this read tells a drop from a loss.
        Optional<String> reported = tables.find(stored.topic())
                .filter(found -> found.createdAt().equals(stored.createdAt()) && !found.dropping())
                .orElseThrow(() -> new LostRaceException("it was dropped"))
                .progress()
                .metadataLocation();
        TableFolder folder = new TableFolder(catalog.files(), location);
        Optional<TableMetadata> known = reported.flatMap(file -> lastKnown(folder, OrphanSweep.nameOf(file)));
        if (known.isPresent()) {
            table.register(known.get());
            LOG.atWarn()
                    .addKeyValue("table", stored.name())
                    .log(
                            "a table was missing from the catalog, so {} is registered again",
                            known.get().metadataFileLocation());
        } else if (folder.names().stream().allMatch(name -> versionOf(name) == 0)) {
            // A creation that stopped before its commit has left at most such a file, which names no rows.
            Topic topic = source.orElseThrow(() -> new TableException(
                    "The table's files in " + location + " are missing. Restore them, or drop the table."));
            tables.requestUnfinishedErasures(topic);
            table.create(topic, location, LogCopier.offsetsOf(partitions, topic));
            reported.ifPresent(_ -> LOG.atWarn()
                    .addKeyValue("table", stored.name())
                    .log("the files of a table are missing, so the topic is copied again"));
        } else if (!load(stored).exists()) {
            throw new TableException(
                    "The catalog has no table " + stored.name() + ", and " + location + " has files, but not the"
                            + " last known metadata. Register its newest metadata file in the catalog, or drop the table to"
                            + " delete the files.");
        }
    }

    /** Another program may have committed after the last report, and so may a run that then stopped. */
    private Optional<TableMetadata> lastKnown(TableFolder folder, String reported) {
        return folder.metadata(reported::equals)
                .findFirst()
                .map(known -> folder.metadata(name -> versionOf(name) > versionOf(reported))
                        .filter(later -> known.uuid().equals(later.uuid())
                                && later.lastUpdatedMillis() >= known.lastUpdatedMillis()
                                && isComplete(later, folder))
                        .max(Comparator.comparingLong(
                                later -> versionOf(OrphanSweep.nameOf(later.metadataFileLocation()))))
                        .orElse(known));
    }

    /** Returns -1 for any other file than a table's metadata. */
    private static long versionOf(String name) {
        Matcher metadata = METADATA_NAME.matcher(name);
        return metadata.matches() ? Long.parseLong(metadata.group(1)) : -1;
    }

    /** A sweep may have begun to delete the files of a commit that never reached the catalog. */
    private boolean isComplete(TableMetadata metadata, TableFolder folder) {
        Set<String> names = folder.names();
        try {
            return IcebergTable.liveFiles(metadata, catalog.files()).stream()
                    .allMatch(file -> names.contains(OrphanSweep.nameOf(file.location())));
        } catch (NotFoundException _) {
            return false;
        }
    }
}
