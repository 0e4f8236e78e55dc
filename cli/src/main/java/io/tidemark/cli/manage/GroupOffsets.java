package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.cli.client.ApiCall;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Where a consumer group is in its partitions. */
final class GroupOffsets {
    static final String GROUPS = "/consumer-groups";

    private final Map<Partition, JsonNode> lags = new HashMap<>();

    private record Partition(String topic, int number) {
        static Partition of(JsonNode json) {
            return new Partition(
                    json.path("topic_name").asText(), json.path("partition_id").asInt());
        }

        static Partition of(PartitionRange range) {
            return new Partition(range.topic(), range.partition());
        }
    }

    /** The lags are those of the API, which lists only partitions with a committed offset. */
    GroupOffsets(Iterable<JsonNode> committedLags) {
        committedLags.forEach(lag -> lags.put(Partition.of(lag), lag));
    }

    static String path(String group) {
        return GROUPS + "/" + ApiCall.encode(group);
    }

    Optional<Long> committed(PartitionRange range) {
        return Optional.ofNullable(lags.get(Partition.of(range)))
                .map(lag -> lag.path("current_offset").asLong());
    }
}
