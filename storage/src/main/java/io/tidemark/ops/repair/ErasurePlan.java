package io.tidemark.ops.repair;

import io.tidemark.common.Bytes;
import io.tidemark.layout.ErasureRecord;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.RowRemoval;
import io.tidemark.layout.StoreLayout;
import io.tidemark.layout.TableItem;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.StoredTable;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The erasures that a cutover repeats, and the reasons why that list can be incomplete. Making a plan only reads items.
 *
 * @param missing the records of the replaced log that the restored log lacks
 * @param keysByTopic for each restored topic or Iceberg table, how many keys these records name
 * @param isReplacedLogUnknown whether the log that was in service last is gone
 * @param isBackupTooOld whether records of erasures after the backup can have expired
 * @param unrecorded the restored topics that have had an erasure since the backup, of which there is no record
 */
public record ErasurePlan(
        List<ErasureRecord> missing,
        SortedMap<TopicName, Integer> keysByTopic,
        boolean isReplacedLogUnknown,
        boolean isBackupTooOld,
        SortedSet<TopicName> unrecorded) {

    public static ErasurePlan of(ItemStore restored, ReplacedLog replaced, Instant now) {
        List<ErasureRecord> records =
                replaced.items().map(ErasurePlan::recordsOf).orElse(List.of());
        Set<ErasureRecord> known = Set.copyOf(recordsOf(restored));
        List<ErasureRecord> missing =
                records.stream().filter(record -> !known.contains(record)).toList();
        SortedSet<TopicName> unrecorded = new TreeSet<>();
        replaced.items().ifPresent(log -> {
            unrecorded.addAll(unrecordedInPartitions(restored, log, records));
            unrecorded.addAll(unrecordedInTables(restored, log, records));
        });
        boolean hasData = StoreLayout.hasTopics(restored) || !tablesOf(restored).isEmpty();
        return new ErasurePlan(
                missing,
                countKeys(restored, missing),
                hasData && replaced.current().isEmpty(),
                hasData && ReplacedLog.lastInService(restored).isBefore(now.minus(ErasureRecord.RETENTION)),
                unrecorded);
    }

    /** Returns whether the cutover repeats each erasure that was made after the backup. */
    public boolean isComplete() {
        return !isReplacedLogUnknown && !isBackupTooOld && unrecorded.isEmpty();
    }

    private static SortedMap<TopicName, Integer> countKeys(ItemStore restored, List<ErasureRecord> missing) {
        Map<TopicId, TopicName> names = new HashMap<>();
        tablesOf(restored).forEach(table -> names.put(table.topicId(), table.topic()));
        LogSwitch.publicTopics(restored).forEach(topic -> names.put(topic.id(), topic.name()));
        SortedMap<TopicName, Integer> counts = new TreeMap<>();
        Set<Bytes> counted = new HashSet<>(Set.of(Bytes.EMPTY));
        for (ErasureRecord record : missing) {
            TopicName name = names.get(record.topic());
            if (name != null && !counted.contains(record.keyHash())) {
                counted.add(record.keyHash());
                counts.merge(name, 1, Integer::sum);
            }
        }
        return counts;
    }

    /** Follows the chain of {@link ErasureRecord.InPartition} from the replaced head to the restored one. */
    private static Set<TopicName> unrecordedInPartitions(
            ItemStore restored, ItemStore replaced, List<ErasureRecord> records) {
        Map<PartitionId, List<ErasureRecord.InPartition>> chains = new HashMap<>();
        for (ErasureRecord record : records) {
            if (record.scope() instanceof ErasureRecord.InPartition link) {
                chains.computeIfAbsent(new PartitionId(record.topic(), link.partition()), _ -> new ArrayList<>())
                        .add(link);
            }
        }
        Set<TopicName> found = new HashSet<>();
        for (Topic topic : LogSwitch.publicTopics(restored)) {
            Map<PartitionId, PartitionHead> later = new PartitionHeadStore(replaced).readAll(topic.partitions());
            new PartitionHeadStore(restored).readAll(topic.partitions()).forEach((partition, head) -> {
                List<ErasureRecord.InPartition> chain = chains.getOrDefault(partition, List.of());
                Set<Long> ends = new HashSet<>();
                Optional.ofNullable(later.get(partition))
                        .ifPresent(last -> ends.add(last.offsets().erased()));
                chain.forEach(link -> ends.add(link.erasedBefore()));
                chain.forEach(link -> ends.remove(link.end()));
                if (ends.stream().anyMatch(end -> end > head.offsets().erased())) {
                    found.add(topic.name());
                }
            });
        }
        return found;
    }

    /** An erasure from only an Iceberg table changes no head. It shows as long as its request is stored. */
    private static Set<TopicName> unrecordedInTables(
            ItemStore restored, ItemStore replaced, List<ErasureRecord> records) {
        Set<Bytes> recorded = records.stream().map(ErasureRecord::keyHash).collect(Collectors.toSet());
        Set<TopicName> found = new HashSet<>();
        for (StoredTable table : tablesOf(restored)) {
            ItemRangeQuery requests = RowRemoval.range(table.topicId(), LogSwitch.ITEMS_PER_QUERY);
            for (RowRemoval request :
                    LogSwitch.readSound(replaced, requests, (_, item) -> RowRemoval.decode(table.topicId(), item))) {
                boolean isRecorded = request.isSalted()
                        || request.keyHash().isEmpty()
                        || recorded.contains(ErasureRecord.salted(table.topicId(), request.keyHash()));
                if (!isRecorded && restored.get(request.key()).isEmpty()) {
                    found.add(table.topic());
                }
            }
        }
        return found;
    }

    private static List<ErasureRecord> recordsOf(ItemStore log) {
        return LogSwitch.readSound(log, ErasureRecord.all(), ErasureRecord::decode);
    }

    /** Returns the Iceberg tables of a log that keep their rows. */
    static List<StoredTable> tablesOf(ItemStore log) {
        return LogSwitch.readSound(log, TableItem.range(LogSwitch.ITEMS_PER_QUERY), TableItem::decode).stream()
                .filter(table -> !table.dropping())
                .toList();
    }
}
