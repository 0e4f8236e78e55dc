package io.tidemark.wire;

import java.util.List;
import java.util.Optional;

/**
 * A consumer group.
 *
 * @param isSimple True if the group has only committed offsets, and has never had members.
 * @param authorizedOperations The operations that the caller may perform on the group.
 * @param lag Present only in the list of a topic's groups: the group's lag in that topic.
 */
@ResourceKind("KafkaConsumerGroup")
public record ConsumerGroup(
        Metadata metadata,
        String clusterId,
        String consumerGroupId,
        boolean isSimple,
        String partitionAssignor,
        @Schema("examples: [STABLE]") String state,
        int consumerCount,
        List<String> authorizedOperations,
        Related consumers,
        Related lags,
        Related lagSummary,
        Related coordinator,
        Optional<Long> lag)
        implements Resource {}
