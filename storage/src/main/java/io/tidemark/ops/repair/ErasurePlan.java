package io.tidemark.ops.repair;

import io.tidemark.common.Bytes;
import io.tidemark.layout.ErasureRecord;
import io.tidemark.layout.StoreLayout;
import io.tidemark.layout.TableItem;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.StoredTable;
import io.tidemark.topic.TopicName;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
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
 * @param unrecorded the restored topics that may have had an erasure since the backup, of which there is no record
 */
public record ErasurePlan(
        List<ErasureRecord> missing,
        SortedMap<TopicName, Integer> keysByTopic,
        boolean isReplacedLogUnknown,
        boolean isBackupTooOld,
        SortedSet<TopicName> unrecorded) {

    public static ErasurePlan of(ItemStore restored, ReplacedLog replaced, Instant now) {
        List<ErasureRecord> records =
                replaced.related().map(ErasurePlan::recordsOf).orElse(List.of());
        Set<ErasureRecord> known = Set.copyOf(recordsOf(restored));
        List<ErasureRecord> missing =
                records.stream().filter(record -> !known.contains(record)).toList();
        SortedSet<TopicName> unrecorded = replaced.itemsIfCurrent()
                .map(log -> new UnrecordedErasures(restored, log).topics(records))
                .orElseGet(TreeSet::new);
        boolean hasData = StoreLayout.hasTopics(restored) || !tablesOf(restored).isEmpty();
        return new ErasurePlan(
                missing,
                countKeys(restored, missing),
                hasData && replaced.itemsIfCurrent().isEmpty(),
                hasData && ReplacedLog.lastInService(restored).isBefore(now.minus(ErasureRecord.RETENTION)),
                unrecorded);
    }

    /** Returns whether the cutover repeats each erasure that was made after the backup. */
    public boolean isComplete() {
        return !isReplacedLogUnknown && !isBackupTooOld && unrecorded.isEmpty();
    }

    private static SortedMap<TopicName, Integer> countKeys(ItemStore restored, List<ErasureRecord> missing) {
        Set<TopicName> names = new HashSet<>();
        tablesOf(restored).forEach(table -> names.add(table.topic()));
        Cutover.publicTopics(restored).forEach(topic -> names.add(topic.name()));
        Map<TopicName, Set<Bytes>> keys = missing.stream()
                .filter(record -> names.contains(record.topic()))
                .collect(Collectors.groupingBy(
                        ErasureRecord::topic, Collectors.mapping(ErasureRecord::keyHash, Collectors.toSet())));
        SortedMap<TopicName, Integer> counts = new TreeMap<>();
        keys.forEach((topic, hashes) -> counts.put(topic, hashes.size()));
        return counts;
    }

    private static List<ErasureRecord> recordsOf(ItemStore log) {
        return Cutover.readSound(log, ErasureRecord.all(), ErasureRecord::decode);
    }

    /** Returns the Iceberg tables of a log that keep their rows. */
    static List<StoredTable> tablesOf(ItemStore log) {
        return Cutover.readSound(log, TableItem.range(Cutover.ITEMS_PER_QUERY), TableItem::decode).stream()
                .filter(table -> !table.dropping())
                .toList();
    }
}
