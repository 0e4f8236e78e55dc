package io.tidemark.ops.repair;

import io.tidemark.common.Bytes;
import io.tidemark.layout.TopicItem;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.partition.StalePartitionHeadException;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import io.tidemark.store.ItemKey;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The committed offsets of all consumer groups of a log, read from {@code __consumer_offsets} without a server. Damage
 * is a common reason for a restore, so it does not stop the reading. Used by one thread.
 */
final class CommittedOffsets {
    private static final TopicName TOPIC = new TopicName("__consumer_offsets");

    private final Map<OffsetKey, StoredRecord> newest = new HashMap<>();
    private Optional<Topic> topic = Optional.empty();
    private boolean isComplete = true;

    /** Kafka's {@code OffsetCommitKey}. The other records of the topic describe the members of groups. */
    record OffsetKey(String group, String topic, int partition) {
        private static final short RECORD_TYPE = 1;

        static Optional<OffsetKey> parse(Bytes bytes) {
            ByteBuffer key = bytes.asByteBuffer();
            if (key.getShort() != RECORD_TYPE) {
                return Optional.empty();
            }
            return Optional.of(new OffsetKey(readString(key), readString(key), key.getInt()));
        }

        private static String readString(ByteBuffer key) {
            byte[] text = new byte[key.getShort()];
            key.get(text);
            return Bytes.wrap(text).utf8();
        }
    }

    private CommittedOffsets() {}

    static CommittedOffsets read(LogRepair.Stores log) {
        CommittedOffsets offsets = new CommittedOffsets();
        ItemKey key = TopicItem.key(TOPIC);
        try {
            offsets.topic =
                    log.items().get(key).map(item -> TopicItem.decode(key, item).topic());
        } catch (UnreadableItemException _) {
            offsets.isComplete = false;
        }
        for (PartitionId partition : offsets.topic.map(Topic::partitions).orElse(List.of())) {
            try {
                offsets.readPartition(log, partition);
            } catch (UnreadableItemException | StalePartitionHeadException _) {
                offsets.isComplete = false;
            }
        }
        return offsets;
    }

    private void readPartition(LogRepair.Stores log, PartitionId partition) {
        Map<Long, Map<OffsetKey, StoredRecord>> uncommittedByProducer = new HashMap<>();
        LogWalk walk = new LogWalk(log, partition, log.head(partition));
        for (Optional<LogWalk.Piece> piece = walk.at(0);
                piece.isPresent();
                piece = walk.at(piece.get().range().lastOffset() + 1)) {
            isComplete &= piece.get().batches().isPresent();
            for (StoredBatch batch : piece.get().batches().orElse(List.of())) {
                if (batch.isControl()) {
                    Map<OffsetKey, StoredRecord> ended =
                            uncommittedByProducer.remove(batch.producerId().orElseThrow());
                    if (ended != null && batch.commits()) {
                        ended.forEach(this::commit);
                    }
                } else if (batch.isTransactional()) {
                    uncommittedByProducer
                            .computeIfAbsent(batch.producerId().orElseThrow(), _ -> new HashMap<>())
                            .putAll(offsetsIn(batch));
                } else {
                    offsetsIn(batch).forEach(this::commit);
                }
            }
        }
    }

    /** Copies the bytes, so that a single record does not keep a whole download in memory. */
    private static Map<OffsetKey, StoredRecord> offsetsIn(StoredBatch batch) {
        Map<OffsetKey, StoredRecord> offsets = new HashMap<>();
        for (StoredRecord record : batch.records()) {
            record.key()
                    .flatMap(OffsetKey::parse)
                    .ifPresent(key -> offsets.put(
                            key,
                            new StoredRecord(
                                    record.offset(),
                                    record.timestampMs(),
                                    copy(record.key()),
                                    copy(record.value()),
                                    List.of())));
        }
        return offsets;
    }

    private static Optional<Bytes> copy(Optional<Bytes> bytes) {
        return bytes.map(shared -> Bytes.copyOf(shared.asByteBuffer()));
    }

    /** As in Kafka, the record that was written last wins, also if an earlier one is committed later. */
    private void commit(OffsetKey key, StoredRecord record) {
        newest.merge(key, record, (one, other) -> one.offset() > other.offset() ? one : other);
    }

    /** Returns {@code __consumer_offsets}; empty if no group has been used. */
    Optional<Topic> topic() {
        return topic;
    }

    /** Returns the newest record of each offset that has not been deleted. */
    Map<OffsetKey, StoredRecord> records() {
        Map<OffsetKey, StoredRecord> live = new HashMap<>(newest);
        live.values().removeIf(record -> record.value().isEmpty());
        return live;
    }

    /** Returns false if some offsets may be missing or outdated, because the log is damaged. */
    boolean isComplete() {
        return isComplete;
    }
}
