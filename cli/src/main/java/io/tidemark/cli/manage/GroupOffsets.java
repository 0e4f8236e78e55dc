package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Where a consumer group is in its partitions. */
final class GroupOffsets {
    static final String GROUPS = "/consumer-groups";

    private final String group;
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
    GroupOffsets(String group, Iterable<JsonNode> committedLags) {
        this.group = group;
        committedLags.forEach(lag -> lags.put(Partition.of(lag), lag));
    }

    static String path(String group) {
        return GROUPS + "/" + ApiCall.encode(group);
    }

    Optional<Long> committed(PartitionRange range) {
        return Optional.ofNullable(lags.get(Partition.of(range)))
                .map(lag -> lag.path("current_offset").asLong());
    }

    /** Returns the lag in all partitions of the topics that the group reads. Without a commit, every record counts. */
    static List<JsonNode> backlog(ApiClient api, String group) {
        return api.find(path(group) + "/backlog")
                .map(backlog -> backlog.path("data").valueStream().toList())
                .orElseGet(() -> new GroupOffsets(group, api.list(path(group) + "/lags")).backlogOfOldServer(api));
    }

    /** Servers up to 0.4.0 lack the route for the backlog. */
    private List<JsonNode> backlogOfOldServer(ApiClient api) {
        Map<Partition, JsonNode> readers = new HashMap<>();
        for (JsonNode member : api.list(path(group) + "/consumers")) {
            member.path("assignments").forEach(partition -> readers.put(Partition.of(partition), member));
        }
        Set<String> topics = new TreeSet<>();
        lags.keySet().forEach(partition -> topics.add(partition.topic()));
        readers.keySet().forEach(partition -> topics.add(partition.topic()));
        List<JsonNode> all = new ArrayList<>(lags.values());
        topics.stream()
                .flatMap(topic -> PartitionRange.of(api, topic, Optional.empty()).stream())
                .filter(range -> committed(range).isEmpty())
                .forEach(range -> all.add(withoutCommit(range, Optional.ofNullable(readers.get(Partition.of(range))))));
        all.sort(Comparator.comparing(
                Partition::of, Comparator.comparing(Partition::topic).thenComparingInt(Partition::number)));
        return all;
    }

    private JsonNode withoutCommit(PartitionRange range, Optional<JsonNode> reader) {
        JsonNode member = reader.orElseGet(JsonNodeFactory.instance::objectNode);
        return JsonNodeFactory.instance
                .objectNode()
                .put("consumer_group_id", group)
                .put("topic_name", range.topic())
                .put("partition_id", range.partition())
                .putNull("current_offset")
                .put("log_end_offset", range.end())
                .put("lag", range.size())
                .put("consumer_id", member.path("consumer_id").textValue())
                .put("instance_id", member.path("instance_id").textValue())
                .put("client_id", member.path("client_id").textValue());
    }
}
