package io.tidemark.ops.repair;

import io.tidemark.common.Bytes;
import io.tidemark.layout.ErasureRecord;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import io.tidemark.topic.DeadLetterNames;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Says which records of a restored log an erasure has removed after the backup. Does no I/O.
 *
 * @param ends for each partition and key hash, the offset below which the key is erased
 * @param topics the ids of the restored topics, by name
 */
record ErasedRecords(Map<PartitionId, Map<Bytes, Long>> ends, Map<String, TopicId> topics) {
    /** The headers that name the source topic of a dead letter. Those for its position have the same prefix. */
    private static final List<String> ORIGIN_HEADERS =
            List.of(DeadLetterNames.QUEUE_ORIGIN_HEADER, DeadLetterNames.SUBSCRIPTION_ORIGIN_HEADER);

    static ErasedRecords of(List<ErasureRecord> erasures, List<Topic> topics) {
        Map<PartitionId, Map<Bytes, Long>> ends = new HashMap<>();
        for (ErasureRecord erasure : erasures) {
            if (erasure.scope() instanceof ErasureRecord.InPartition in
                    && !erasure.keyHash().isEmpty()) {
                ends.computeIfAbsent(new PartitionId(erasure.topic(), in.partition()), _ -> new HashMap<>())
                        .merge(erasure.keyHash(), in.end(), Math::max);
            }
        }
        return new ErasedRecords(
                ends,
                topics.stream().collect(Collectors.toMap(topic -> topic.name().value(), Topic::id)));
    }

    boolean mayBeIn(Topic topic, PartitionId partition) {
        return ends.containsKey(partition) || (!ends.isEmpty() && hasDeadLetters(topic));
    }

    /** Returns the offset below which a key is erased in a partition; empty if it was not erased there. */
    Optional<Long> endOf(PartitionId partition, Bytes key) {
        return Optional.ofNullable(ends.get(partition))
                .map(keys -> keys.get(ErasureRecord.hashOf(partition.topic(), key)));
    }

    /**
     * Returns whether a record is erased, or is the dead letter of an erased record. Such a dead letter has no erasure
     * of its own if it was trimmed or its topic was deleted between the backup and the erasure.
     */
    boolean contains(Topic topic, PartitionId partition, StoredRecord record) {
        if (record.key().isEmpty()) {
            return false;
        }
        Bytes key = record.key().get();
        return isErased(partition, record.offset(), key)
                || (hasDeadLetters(topic)
                        && ORIGIN_HEADERS.stream().anyMatch(name -> isOriginErased(record.headers(), name, key)));
    }

    private boolean isErased(PartitionId partition, long offset, Bytes key) {
        return endOf(partition, key).filter(end -> offset < end).isPresent();
    }

    private boolean isOriginErased(List<RecordHeader> headers, String topicHeader, Bytes key) {
        TopicId topic = topics.get(lastText(headers, topicHeader));
        if (topic == null) {
            return false;
        }
        String prefix = topicHeader.substring(0, topicHeader.lastIndexOf("topic"));
        try {
            PartitionId origin = new PartitionId(topic, Integer.parseInt(lastText(headers, prefix + "partition")));
            return isErased(origin, Long.parseLong(lastText(headers, prefix + "offset")), key);
        } catch (IllegalArgumentException _) {
            // Any producer can write such headers.
            return false;
        }
    }

    private static String lastText(List<RecordHeader> headers, String name) {
        return headers.reversed().stream()
                .filter(header -> header.name().equals(name))
                .findFirst()
                .flatMap(RecordHeader::value)
                .map(Bytes::utf8)
                .orElse("");
    }

    private static boolean hasDeadLetters(Topic topic) {
        return DeadLetterNames.isDeadLetterTopic(topic.name().value());
    }
}
