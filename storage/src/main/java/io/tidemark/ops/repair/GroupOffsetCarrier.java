package io.tidemark.ops.repair;

import io.tidemark.admin.NewTopic;
import io.tidemark.admin.TopicAdmin;
import io.tidemark.cluster.InternalTopicWriter;
import io.tidemark.cluster.LeaderToken;
import io.tidemark.common.ResultOrError;
import io.tidemark.ops.repair.CommittedOffsets.OffsetKey;
import io.tidemark.ops.repair.Cutover.CarriedOffsets;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.record.StoredRecord;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Gives a restored log the committed offsets that only the replaced log has.
 *
 * <p>A consumer without an offset starts at the end by default, and would skip the records that are written between
 * the cutover and its return. Its offset from the replaced log lies below all of them, because the cutover leaves a
 * gap. An offset that the backup has stays as it is, because the results of the later processing may have been dropped.
 *
 * <p>After a crash, a second run appends what is still missing. An append that lands late is fenced by the token of the
 * next leader.
 */
record GroupOffsetCarrier(LogRepair.Stores restored, TopicAdmin topics, InternalTopicWriter writer) {
    /**
     * Below the topic's limit of 1 MB, and above the largest offset record, whose three strings have 32 KiB at most.
     */
    private static final int BATCH_BYTES = 256 << 10;

    /** No server has this id. */
    private static final int NODE_ID = -1;

    /** Call this when the transactions of the restored log have ended. */
    CarriedOffsets carryFrom(LogRepair.Stores replaced) {
        CommittedOffsets old = CommittedOffsets.read(replaced);
        Map<OffsetKey, StoredRecord> missing = old.records();
        if (missing.isEmpty()) {
            return new CarriedOffsets(List.of(), old.isComplete());
        }
        CommittedOffsets own = CommittedOffsets.read(restored);
        Map<OffsetKey, StoredRecord> inBackup = own.records();
        Map<String, Topic> sharedTopics = topicsSharedWith(replaced);
        missing.keySet().removeIf(key -> {
            Topic topic = sharedTopics.get(key.topic());
            return topic == null || !topic.hasPartition(key.partition()) || isOffsetFor(topic, inBackup.get(key));
        });
        if (!missing.isEmpty()) {
            append(own.topic().orElseGet(() -> createLike(old.topic().orElseThrow())), missing);
        }
        List<String> groups = missing.keySet().stream()
                .map(OffsetKey::group)
                .distinct()
                .sorted()
                .toList();
        return new CarriedOffsets(groups, old.isComplete());
    }

    private Map<String, Topic> topicsSharedWith(LogRepair.Stores replaced) {
        Set<TopicId> old =
                Cutover.publicTopics(replaced.items()).stream().map(Topic::id).collect(Collectors.toSet());
        return Cutover.publicTopics(restored.items()).stream()
                .filter(topic -> old.contains(topic.id()))
                .collect(Collectors.toMap(topic -> topic.name().value(), topic -> topic));
    }

    /** The offsets of an earlier topic with the same name stay in the log until a server loads them. */
    private static boolean isOffsetFor(Topic topic, @Nullable StoredRecord offset) {
        return offset != null && offset.timestampMs() >= topic.createdAt().toEpochMilli();
    }

    private Topic createLike(Topic old) {
        return require(topics.createInternal(new NewTopic(
                old.name().value(),
                Optional.of(old.partitionCount()),
                old.config().overrides())));
    }

    private void append(Topic topic, Map<OffsetKey, StoredRecord> offsets) {
        long nowMs = restored.items().now(restored.environment().clock()).toEpochMilli();
        Map<Integer, List<NewRecord>> byPartition = new TreeMap<>();
        offsets.forEach((key, record) -> byPartition
                .computeIfAbsent(partitionOf(key.group(), topic), _ -> new ArrayList<>())
                .add(new NewRecord(nowMs, record.key(), record.value(), List.of())));
        List<Optional<String>> leaders = writer.leaders(topic);
        String token = new LeaderToken(
                        NODE_ID,
                        Long.toHexString(restored.environment().random().nextLong()),
                        0)
                .toString();
        byPartition.forEach((number, records) -> {
            TopicPartition partition = new TopicPartition(topic.name(), number);
            require(writer.becomeLeader(partition, leaders.get(number), token));
            appendInBatches(partition, records, new ProduceRequest.Leader(token, Optional.empty()));
        });
    }

    /** This is the rule of Kafka's group coordinator. */
    private static int partitionOf(String group, Topic topic) {
        int hash = group.hashCode();
        return hash == Integer.MIN_VALUE ? 0 : Math.abs(hash) % topic.partitionCount();
    }

    private void appendInBatches(TopicPartition partition, List<NewRecord> records, ProduceRequest.Leader leader) {
        for (int from = 0; from < records.size(); ) {
            int to = from + BatchWriter.countFitting(records.subList(from, records.size()), BATCH_BYTES);
            PartitionBatch batch =
                    new PartitionBatch(partition, BatchWriter.plain(records.subList(from, to), Optional.empty()));
            require(writer.append(batch, Optional.empty(), /* adds= */ false, leader));
            from = to;
        }
    }

    private static <T> T require(ResultOrError<T> result) {
        return result.orElseThrow(error ->
                new RepairException("the offsets of the consumer groups cannot be stored: " + error.message()));
    }
}
