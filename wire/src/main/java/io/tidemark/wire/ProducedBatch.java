package io.tidemark.wire;

import java.util.Optional;

/**
 * Where a record batch has been stored.
 *
 * @param logAppendTime Epoch milliseconds if the topic uses LogAppendTime, and otherwise -1.
 */
public record ProducedBatch(
        @Ref("Warning") Optional<String> warning,
        @PartitionNumber int partitionId,
        @Offset long baseOffset,
        @Offset long lastOffset,
        @Range(min = -1) long logAppendTime,
        @Offset long logStartOffset) {}
