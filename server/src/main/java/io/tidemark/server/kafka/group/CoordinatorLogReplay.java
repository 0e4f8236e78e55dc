package io.tidemark.server.kafka.group;

import io.tidemark.common.Bytes;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import io.tidemark.server.kafka.records.TopicNameResolver;
import io.tidemark.topic.Topic;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.Deserializer;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupRegularExpressionValue;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads one partition of {@code __consumer_offsets}: passes all records in the log to the coordinator. Leaves out
 * the offsets of deleted topics, because any process can delete a topic, also while no server runs. Used by one thread.
 */
final class CoordinatorLogReplay {
    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorLogReplay.class);

    private final CoordinatorPartitionState partition;
    private final CoordinatorPlayback<CoordinatorRecord> coordinator;
    private final GroupCoordinatorRecordSerde serde = new GroupCoordinatorRecordSerde();
    private final Function<String, Optional<Topic>> topics;

    /** For the key of each stored offset: whether one of its records is for the topic that has the name now. */
    private final Map<OffsetCommitKey, Boolean> isCurrent = new HashMap<>();

    private final OverloadFilter overload;
    private long nextOffset;
    private long records;
    private long bytes;

    /** @param topics returns the topic that has a name now */
    CoordinatorLogReplay(
            CoordinatorPartitionState partition,
            CoordinatorPlayback<CoordinatorRecord> coordinator,
            Function<String, Optional<Topic>> topics) {
        this.topics = topics;
        this.partition = partition;
        this.overload = new OverloadFilter(partition.memberMemory());
        this.coordinator = coordinator;
    }

    long nextOffset() {
        return nextOffset;
    }

    long records() {
        return records;
    }

    long bytes() {
        return bytes;
    }

    /** Returns the keys of the records that were left out, and that no later record replaces or deletes. */
    List<ApiMessage> leftOutKeys() {
        return Stream.concat(
                        isCurrent.entrySet().stream()
                                .filter(entry -> !entry.getValue())
                                .map(Map.Entry::getKey),
                        overload.keysToDelete().stream())
                .toList();
    }

    /** Returns how many groups have lost their members, because there was no memory for them. */
    int groupsWithoutMembers() {
        return overload.groupsWithoutMembers();
    }

    void replay(List<StoredBatch> batches) {
        for (StoredBatch batch : batches) {
            if (batch.isControl()) {
                long producerId = batch.producerId().orElseThrow();
                coordinator.replayEndTransactionMarker(
                        producerId, RecordBatch.NO_PRODUCER_EPOCH, TransactionEndNotifier.result(batch));
                partition.transactionEnded(producerId);
            } else {
                long producerId = batch.producerId().orElse(RecordBatch.NO_PRODUCER_ID);
                if (batch.isTransactional()) {
                    partition.openTransactions().add(producerId);
                }
                batch.records().forEach(record -> replay(producerId, record));
            }
            records += batch.offsetCount();
            bytes += batch.sizeBytes();
            nextOffset = batch.lastOffset() + 1;
        }
        if (!batches.isEmpty()) {
            coordinator.updateLastWrittenOffset(nextOffset);
            coordinator.updateLastCommittedOffset(nextOffset);
        }
    }

    private void replay(long producerId, StoredRecord stored) {
        try {
            CoordinatorRecord record = serde.deserialize(buffer(stored.key()), buffer(stored.value()));
            outdateMatchedTopics(record);
            if (admit(record)) {
                for (CoordinatorRecord loaded : overload.apply(record)) {
                    coordinator.replay(stored.offset(), producerId, RecordBatch.NO_PRODUCER_EPOCH, loaded);
                    partition.count(producerId, loaded);
                }
            }
        } catch (Deserializer.UnknownRecordTypeException e) {
            LOG.warn("skipped a group record of a newer version, offset={} type={}", stored.offset(), e.unknownType());
        }
    }

    /**
     * Makes the coordinator match a pattern against the topics again. The record has the version of the list of topics
     * that it was matched with. But each process counts these versions from 0, so a stored one means nothing here.
     */
    private static void outdateMatchedTopics(CoordinatorRecord record) {
        if (record.value() != null && record.value().message() instanceof ConsumerGroupRegularExpressionValue matched) {
            matched.setVersion(-1);
        }
    }

    /** Returns false for an offset of a deleted topic. Gives any other offset the id of its topic. */
    private boolean admit(CoordinatorRecord record) {
        if (!(record.key() instanceof OffsetCommitKey key)) {
            return true;
        }
        if (record.value() == null) {
            isCurrent.remove(key);
            return true;
        }
        OffsetCommitValue offset = (OffsetCommitValue) record.value().message();
        Optional<Topic> topic = topics.apply(key.topic()).filter(found -> OffsetRecords.isFor(found, offset));
        topic.ifPresent(found -> offset.setTopicId(TopicNameResolver.uuid(found.id())));
        isCurrent.merge(key, topic.isPresent(), Boolean::logicalOr);
        return topic.isPresent();
    }

    private static @Nullable ByteBuffer buffer(Optional<Bytes> bytes) {
        return bytes.map(Bytes::asByteBuffer).orElse(null);
    }
}
