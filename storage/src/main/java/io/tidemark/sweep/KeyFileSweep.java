package io.tidemark.sweep;

import io.tidemark.layout.KeyFile;
import io.tidemark.layout.KeyFileList;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.PartitionHead;
import io.tidemark.partition.TopicCache;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicName;
import java.time.Clock;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The work of the sweep on the key index of one partition. */
record KeyFileSweep(ItemStore items, ObjectStore objects, PartitionId partition) {

    private static final Logger LOG = LoggerFactory.getLogger(KeyFileSweep.class);

    /** Takes missing files off the list. Returns whether the index needs a visit of maintenance. */
    boolean repair(PartitionHead.Offsets offsets) {
        try {
            KeyFileList list = KeyFileList.read(items, partition);
            List<KeyFile> present =
                    list.files().stream().filter(this::isComplete).toList();
            if (present.size() < list.files().size()) {
                return new KeyFileList(list.topic(), list.merged(), present, list.stored())
                        .write(items, partition)
                        .isPresent();
            }
            long start = KeyFileList.startOf(offsets);
            return list.firstUnlisted(start, offsets.dropped()) < offsets.merged()
                    || present.stream().anyMatch(file -> file.hasObject() && file.from() < start);
        } catch (StoreUnavailableException e) {
            LOG.warn("the sweep cannot check a key index, partition={} reason={}", partition, e.getMessage());
            return true;
        }
    }

    private boolean isComplete(KeyFile file) {
        try {
            return !file.hasObject()
                    || objects.get(KeyFile.objectKey(partition, file.id()), file.sizeBytes() - 1, 2)
                            .filter(end -> end.size() == 1)
                            .isPresent();
        } catch (CorruptBatchException _) {
            return false;
        }
    }

    /** Returns the files that are not in use; none if that cannot be read. */
    List<SegmentOrphanFinder.Listed> orphansAmong(List<SegmentOrphanFinder.Listed> files, Clock clock) {
        try {
            Set<ObjectId> listed = files.isEmpty() ? Set.of() : listed(clock);
            return files.stream().filter(file -> !listed.contains(file.id())).toList();
        } catch (StoreUnavailableException e) {
            LOG.warn("the sweep keeps all key files, partition={} reason={}", partition, e.getMessage());
            return List.of();
        }
    }

    /** Deletes the list if its topic no longer wants an index. */
    private Set<ObjectId> listed(Clock clock) {
        KeyFileList list = KeyFileList.read(items, partition);
        if (!list.files().isEmpty()
                && new TopicCache(items, clock)
                        .fresh(new TopicName(list.topic()))
                        .filter(topic -> topic.id().equals(partition.topic())
                                && topic.config().hasKeyIndex())
                        .isEmpty()) {
            items.delete(KeyFileList.key(partition), List.of());
            return Set.of();
        }
        return list.files().stream().map(KeyFile::id).collect(Collectors.toSet());
    }
}
