package io.tidemark.wire;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A queue and its progress.
 *
 * @param lag The sum over all partitions.
 * @param held The sum over all partitions.
 * @param deadLetters The number of this queue's dead letters in the dead-letter topic. Null if there is no such topic,
 *     if the caller may not describe it, or if its dead letters cannot be counted.
 * @param waiting The sum over all partitions.
 * @param lagSeconds The maximum over all partitions, or null if it is null for any of them.
 * @param retryBackoffMs The group's {@code tidemark.retry.backoff.ms}.
 * @param function Null if the queue does not invoke a function.
 * @param moves Present only in the response to a seek to a time.
 */
@ResourceKind("KafkaQueue")
public record QueueData(
        @Ref("Warning") Optional<String> warning,
        Metadata metadata,
        String clusterId,
        String topicName,
        String groupId,
        @Range(min = 0) long lag,
        @Range(min = 0) long held,
        @Nullable String deadLetterTopic,
        @Nullable Long deadLetters,
        @Range(min = 0) long waiting,
        @Nullable Long lagSeconds,
        int retryBackoffMs,
        List<QueuePartitionData> partitions,
        @Nullable QueueFunctionData function,
        @OmitEmpty List<Move> moves)
        implements Resource {}
