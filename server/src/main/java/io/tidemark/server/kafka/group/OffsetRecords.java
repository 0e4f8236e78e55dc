package io.tidemark.server.kafka.group;

import io.tidemark.server.kafka.records.TopicNameResolver;
import io.tidemark.topic.Topic;
import java.util.Collection;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;

/**
 * Ties the records of committed offsets to the id of their topic. Their key has only the topic's name. Without the id,
 * a new topic would inherit the offsets of a deleted one, and its consumers would skip records.
 */
final class OffsetRecords {
    private static final GroupCoordinatorRecordSerde SERDE = new GroupCoordinatorRecordSerde();

    private OffsetRecords() {}

    static CoordinatorRecord decode(Record record) {
        return SERDE.deserialize(record.key(), record.value());
    }

    /**
     * Returns whether an offset was committed for this topic, and not for an earlier one with the same name.
     *
     * <p>Some stored offsets have no id, such as those of a commit with its own retention time. For them, the clocks
     * decide: an offset that is older than the topic is not for this topic.
     */
    static boolean isFor(Topic topic, OffsetCommitValue offset) {
        return offset.topicId().equals(Uuid.ZERO_UUID)
                ? offset.commitTimestamp() >= topic.createdAt().toEpochMilli()
                : offset.topicId().equals(TopicNameResolver.uuid(topic.id()));
    }

    /** Returns a batch that deletes the records with these keys. */
    static MemoryRecords tombstones(Collection<? extends ApiMessage> keys, long nowMs) {
        return MemoryRecords.withRecords(
                Compression.NONE,
                keys.stream()
                        .map(key -> new SimpleRecord(nowMs, SERDE.serializeKey(CoordinatorRecord.tombstone(key)), null))
                        .toArray(SimpleRecord[]::new));
    }
}
