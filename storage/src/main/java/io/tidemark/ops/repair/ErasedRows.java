package io.tidemark.ops.repair;

import io.tidemark.layout.ErasureRecord;
import io.tidemark.layout.ErasureRecord.Scope;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.RowRemoval;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.DeadLetterNames;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.StoredTable;
import io.tidemark.topic.Topic;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Repeats erasures in one Iceberg table of a restored log, by storing removal requests for its next runs.
 *
 * @param partitions those of the table's topic; empty if that topic is deleted
 */
record ErasedRows(StoredTable table, List<PartitionId> partitions, Map<PartitionId, PartitionHead> heads) {
    static void requestRemovals(ItemStore restored, List<ErasureRecord> erasures) {
        List<Topic> topics = Cutover.publicTopics(restored);
        for (StoredTable table : ErasurePlan.tablesOf(restored)) {
            List<PartitionId> partitions = topics.stream()
                    .filter(table::belongsTo)
                    .flatMap(topic -> topic.partitions().stream())
                    .toList();
            ErasedRows rows = new ErasedRows(table, partitions, new PartitionHeadStore(restored).readAll(partitions));
            for (ErasureRecord erasure : erasures) {
                rows.requestFor(erasure)
                        .ifPresent(request -> restored.put(
                                request.key(), request.encode(), List.of(ItemFormatVersion.absentCondition())));
            }
        }
    }

    private Optional<RowRemoval> requestFor(ErasureRecord erasure) {
        if (erasure.scope() == Scope.PARTITION || !erasure.canAffect(table.topicId(), table.createdAt())) {
            return Optional.empty();
        }
        String name = table.topic().value();
        String source = erasure.topic().value();
        if (name.equals(source)) {
            return Optional.of(request(erasure, erasure.origin()));
        }
        if (erasure.scope() == Scope.TOPIC && DeadLetterNames.canHoldRecordsOf(name, source)) {
            // The table of a queue can also have dead letters of other topics.
            return Optional.of(request(erasure, DeadLetterNames.descendsFrom(name, source) ? "" : source));
        }
        return Optional.empty();
    }

    /** The request ends no later than the restored partitions do, so that it leaves the key's new rows alone. */
    private RowRemoval request(ErasureRecord erasure, String origin) {
        List<Long> ends = partitions.stream()
                .map(partition -> Math.min(erasure.endIn(partition), highWatermarkOf(partition)))
                .toList();
        return new RowRemoval(
                table.topicId(),
                erasure.keyHash(),
                Optional.of(erasure.topicId()),
                Optional.of(origin),
                0,
                ends,
                RowRemoval.START,
                0);
    }

    private long highWatermarkOf(PartitionId partition) {
        PartitionHead head = heads.get(partition);
        return head == null ? 0 : head.offsets().high();
    }
}
