package io.tidemark.wire;

import java.util.List;
import java.util.Optional;

/** The result of a deletion for each partition. */
@Schema(name = "DeletionAnswers")
public record DeletionResults(List<Result> data) {
    /**
     * The result for one partition.
     *
     * @param lowWatermark The new log start offset, or -1 after an error.
     * @param message Present only for errors.
     */
    public record Result(
            @PartitionNumber int partitionId,
            @Range(min = -1) long lowWatermark,
            @Ref("KafkaError") String kafkaError,
            int kafkaErrorCode,
            Optional<String> message) {}
}
