package io.tidemark.server.kafka.group;

import org.apache.kafka.common.errors.InvalidCommitOffsetSizeException;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.jspecify.annotations.Nullable;

/**
 * Counts the batch that one commit becomes, before Kafka's coordinator builds it. Each of its records repeats the group
 * and the topic, so it can be thousands of times as large as the request. Used by one thread.
 */
final class OffsetCommitSize {
    /** The version, the lengths of two names, and the partition. */
    private static final int KEY_BYTES = 10;

    /** The version, the offset, its leader epoch and time, and the tagged id of the topic. */
    private static final int VALUE_BYTES = 41;

    private final int groupBytes;
    private int records;
    private int bytes = DefaultRecordBatch.RECORD_BATCH_OVERHEAD;

    OffsetCommitSize(String group) {
        this.groupBytes = Utils.utf8Length(group);
    }

    /** @throws InvalidCommitOffsetSizeException if the offsets no longer fit into one batch */
    void add(String topic, @Nullable String metadata) {
        if (metadata != null && metadata.length() > GroupCoordinatorConfig.OFFSET_METADATA_MAX_SIZE_DEFAULT) {
            // The coordinator refuses this offset alone.
            return;
        }
        int metadataBytes = metadata == null ? 0 : Utils.utf8Length(metadata);
        bytes += DefaultRecord.sizeInBytes(
                records++,
                0,
                KEY_BYTES + groupBytes + topic.length(),
                VALUE_BYTES + ByteUtils.sizeOfUnsignedVarint(metadataBytes + 1) + metadataBytes,
                Record.EMPTY_HEADERS);
        if (bytes > CoordinatorLogWriter.MAX_BATCH_BYTES) {
            throw new InvalidCommitOffsetSizeException("The offsets need more than "
                    + CoordinatorLogWriter.MAX_BATCH_BYTES + " bytes. Commit fewer partitions at once.");
        }
    }
}
