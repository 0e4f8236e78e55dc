package io.tidemark.wire;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The result of a lookup for each partition. */
@Schema(name = "OffsetsAnswers")
public record OffsetsResults(List<Result> data) {
    /**
     * The result for one partition. As in Kafka, -1 means that there is no such offset, timestamp or epoch.
     *
     * @param message Present only for errors.
     */
    public record Result(
            String topicName,
            @PartitionNumber int partitionId,
            @Range(min = -1) long offset,
            @Range(min = -1) long timestamp,
            @Range(min = -1) int leaderEpoch,
            @Ref("KafkaError") String kafkaError,
            int kafkaErrorCode,
            Optional<String> message) {}

    /** Returns the offsets by partition, for a query about one topic. */
    public Map<Integer, Long> offsetsWithoutError() {
        return data.stream()
                .filter(result -> result.kafkaErrorCode() == 0)
                .collect(Collectors.toMap(Result::partitionId, Result::offset));
    }
}
