package io.tidemark.api.json;

import static io.tidemark.api.json.RequestBinder.invalid;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.admin.NewTopic;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.wire.ConfigChange;
import io.tidemark.wire.NewTopicData;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** Checks the requests that create topics or change configs, and converts them for the log. */
public final class TopicRequestJson {

    private static final String ASSIGNMENTS = "replicas_assignments";

    private TopicRequestJson() {}

    /** Returns the topic that a request asks for. */
    public static NewTopic topic(NewTopicData request) {
        Map<String, String> configs = new LinkedHashMap<>();
        for (NewTopicData.Config config : request.configs()) {
            if (configs.containsKey(config.name())) {
                throw invalid("configs", configs.size(), "name", "is the same as in an earlier config");
            }
            configs.put(config.name(), config.value());
        }
        List<NewTopicData.Assignment> assignments = request.replicasAssignments();
        if (assignments.isEmpty()) {
            return new NewTopic(request.topicName(), request.partitionsCount(), configs, request.replicationFactor());
        }
        if (request.partitionsCount().isPresent() || request.replicationFactor().isPresent()) {
            throw invalid(ASSIGNMENTS, "cannot be combined with partitions_count or replication_factor");
        }
        return new NewTopic(
                request.topicName(),
                Optional.of(assignments.size()),
                configs,
                Optional.of(replicationFactor(assignments)));
    }

    /** Checks the assignments, and returns the number of brokers in each. Which brokers they name is ignored. */
    private static int replicationFactor(List<NewTopicData.Assignment> assignments) {
        int replicas = assignments.getFirst().brokerIds().size();
        Set<Integer> partitions = new HashSet<>();
        for (int i = 0; i < assignments.size(); i++) {
            int partition = assignments.get(i).partitionId();
            if (partition < 0 || partition >= assignments.size()) {
                throw invalid(
                        ASSIGNMENTS, i, "partition_id", "is not a whole number from 0 to " + (assignments.size() - 1));
            }
            if (!partitions.add(partition)) {
                throw invalid(ASSIGNMENTS, i, "partition_id", "is the same as in an earlier assignment");
            }
            List<JsonNode> brokers = assignments.get(i).brokerIds();
            if (brokers.isEmpty()
                    || brokers.size() != replicas
                    || !brokers.stream().allMatch(JsonNode::isInt)) {
                throw invalid(
                        ASSIGNMENTS,
                        i,
                        "broker_ids",
                        "must list whole numbers: at least one, and the same number of them for" + " each partition");
            }
        }
        return replicas;
    }

    public static List<TopicConfigChange> changes(List<ConfigChange> data) {
        return IntStream.range(0, data.size())
                .mapToObj(i -> change(i, data.get(i)))
                .toList();
    }

    private static TopicConfigChange change(int index, ConfigChange change) {
        if (change.operation().orElse(ConfigChange.Operation.SET) == ConfigChange.Operation.SET) {
            String value = change.value().orElseThrow(() -> invalid("data", index, "value", "is missing"));
            return TopicConfigChange.set(change.name(), value);
        }
        if (change.value().isPresent()) {
            throw invalid("data", index, "value", "is not allowed with the operation DELETE");
        }
        return TopicConfigChange.reset(change.name());
    }
}
