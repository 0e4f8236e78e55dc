package io.tidemark.server.kafka.group;

import io.tidemark.record.Bytes;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.Deserializer;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads one partition of {@code __consumer_offsets}: passes all records in the log to the coordinator. Used by one
 * thread.
 */
final class CoordinatorLogReplay {
    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorLogReplay.class);

    private final CoordinatorPartitionState partition;
    private final CoordinatorPlayback<CoordinatorRecord> coordinator;
    private final GroupCoordinatorRecordSerde serde = new GroupCoordinatorRecordSerde();
    private long nextOffset;
    private long records;
    private long bytes;

    CoordinatorLogReplay(CoordinatorPartitionState partition, CoordinatorPlayback<CoordinatorRecord> coordinator) {
        this.partition = partition;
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

    void replay(List<StoredBatch> batches) {
        for (StoredBatch batch : batches) {
            if (batch.isControl()) {
                long producerId = batch.producerId().orElseThrow();
                coordinator.replayEndTransactionMarker(
                        producerId, RecordBatch.NO_PRODUCER_EPOCH, TransactionEndNotifier.result(batch));
                partition.openTransactions().remove(producerId);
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
            coordinator.replay(stored.offset(), producerId, RecordBatch.NO_PRODUCER_EPOCH, record);
        } catch (Deserializer.UnknownRecordTypeException e) {
            LOG.warn("skipped a group record of a newer version, offset={} type={}", stored.offset(), e.unknownType());
        }
    }

    private static @Nullable ByteBuffer buffer(Optional<Bytes> bytes) {
        return bytes.map(Bytes::asByteBuffer).orElse(null);
    }
}
