package io.tidemark.api.json;

import io.tidemark.common.ResultOrError;
import io.tidemark.log.OffsetLookupResult;
import io.tidemark.topic.TopicPartition;
import io.tidemark.wire.OffsetsResults;
import io.tidemark.wire.PartitionOffset;
import io.tidemark.wire.PartitionWithOffsets;
import java.util.Optional;

/** Writes the offsets of partitions as JSON. As in Kafka, -1 means that an offset or a timestamp does not exist. */
public final class PartitionOffsetsJson {
    private static final int NONE = -1;

    private PartitionOffsetsJson() {}

    public static PartitionOffset partitionOffset(TopicPartition partition, OffsetLookupResult found) {
        return new PartitionOffset(
                partition.topic().value(),
                partition.partition(),
                orNone(found.offset()),
                orNone(found.timestampMs()),
                found.leaderEpoch().orElse(NONE));
    }

    public static PartitionWithOffsets earliestAndLatest(
            String clusterId, TopicPartition partition, OffsetLookupResult earliest, OffsetLookupResult latest) {
        return new PartitionWithOffsets(
                RestResourcePathAndName.topic(clusterId, partition.topic())
                        .child("partitions", "partition", Integer.toString(partition.partition()))
                        .metadata(),
                clusterId,
                partition.topic().value(),
                partition.partition(),
                orNone(earliest.offset()),
                orNone(latest.offset()));
    }

    static OffsetsResults.Result result(String topic, int partition, ResultOrError<OffsetLookupResult> answer) {
        OffsetLookupResult found = answer.orElseGet(_ -> OffsetLookupResult.NO_MATCH);
        PartitionError error = PartitionError.of(answer);
        return new OffsetsResults.Result(
                topic,
                partition,
                orNone(found.offset()),
                orNone(found.timestampMs()),
                found.leaderEpoch().orElse(NONE),
                error.name(),
                error.code(),
                error.message());
    }

    private static long orNone(Optional<Long> number) {
        return number.orElse((long) NONE);
    }
}
