package io.tidemark.record;

import java.util.Optional;

/**
 * The rules that new batches of a topic must follow. They come from the configs of the topic.
 *
 * @param timestampType {@code message.timestamp.type}
 * @param timestampBeforeMaxMs {@code message.timestamp.before.max.ms}: how old a record may be
 * @param timestampAfterMaxMs {@code message.timestamp.after.max.ms}: how far in the future a record may be
 * @param keyRequired whether each record needs a key; true for a compacted topic
 * @param compression the codec for stored batches. Empty for {@code compression.type=producer}: then the batch keeps
 *     its codec.
 * @param compressionLevel the compression level, if the topic sets one
 * @param maxBatchSizeBytes {@code max.message.bytes}
 * @param segmentSizeBytes {@code segment.bytes}: a larger batch is rejected
 */
public record BatchValidationSettings(
        TimestampType timestampType,
        long timestampBeforeMaxMs,
        long timestampAfterMaxMs,
        boolean keyRequired,
        Optional<CompressionCodec> compression,
        Optional<Integer> compressionLevel,
        int maxBatchSizeBytes,
        int segmentSizeBytes) {}
