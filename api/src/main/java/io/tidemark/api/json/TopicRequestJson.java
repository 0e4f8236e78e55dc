package io.tidemark.api.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.admin.NewTopic;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.topic.TopicConfigChange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads the bodies of requests that create topics or change configs. */
public final class TopicRequestJson {
    private static final Map<String, Boolean> RESETS = Map.of("SET", false, "DELETE", true);

    private TopicRequestJson() {}

    /**
     * A request to create a topic.
     *
     * @param validateOnly if true, the request is only checked, and no topic is created
     */
    public record Creation(NewTopic topic, boolean validateOnly) {}

    /**
     * A request to change several configs.
     *
     * @param validateOnly if true, the request is only checked, and nothing is changed
     * @param allowed empty if the change needs no consent, because the request has no list {@code allow}
     */
    public record Alteration(List<TopicConfigChange> changes, boolean validateOnly, Optional<Set<Consent>> allowed) {}

    /** A request to add partitions. The other components are those of an {@link Alteration}. */
    public record Growth(int partitionCount, boolean validateOnly, Optional<Set<Consent>> allowed) {}

    /** Reads a request to create a topic. */
    public static Creation readCreation(String text) {
        JsonFieldReader body = JsonFieldReader.ofBody(
                text,
                List.of(
                        "topic_name",
                        "partitions_count",
                        "replication_factor",
                        "replicas_assignments",
                        "configs",
                        "validate_only"));
        Optional<Integer> replicationFactor = body.number("replication_factor", Short.MIN_VALUE, Short.MAX_VALUE)
                .map(Long::intValue);
        String name = body.required("topic_name", body.text("topic_name"));
        Map<String, String> configs = new LinkedHashMap<>();
        for (JsonNode node : body.list("configs", HttpLimits.MAX_CONFIGS)) {
            JsonFieldReader config =
                    JsonFieldReader.of("configs[" + configs.size() + "]", node, List.of("name", "value"));
            String key = config.required("name", config.text("name"));
            if (configs.putIfAbsent(key, config.required("value", config.text("value"))) != null) {
                throw config.invalid("name", "is the same as in an earlier config");
            }
        }
        NewTopic topic = withAssignments(new NewTopic(name, partitionsCount(body), configs, replicationFactor), body);
        return new Creation(topic, body.flag("validate_only").orElse(false));
    }

    /** Takes the numbers of partitions and replicas from the assignments, if there are any. Ignores their brokers. */
    private static NewTopic withAssignments(NewTopic topic, JsonFieldReader body) {
        List<JsonNode> assignments = body.list("replicas_assignments", HttpLimits.MAX_PARTITIONS);
        if (assignments.isEmpty()) {
            return topic;
        }
        if (body.value("partitions_count").isPresent()
                || body.value("replication_factor").isPresent()) {
            throw body.invalid(
                    "replicas_assignments", "cannot be combined with partitions_count or replication_factor");
        }
        Set<Long> partitions = new HashSet<>();
        Set<Integer> replicas = new HashSet<>();
        for (JsonNode node : assignments) {
            JsonFieldReader assignment = JsonFieldReader.of(
                    "replicas_assignments[" + partitions.size() + "]", node, List.of("partition_id", "broker_ids"));
            if (!partitions.add(assignment.required(
                    "partition_id", assignment.number("partition_id", 0, assignments.size() - 1)))) {
                throw assignment.invalid("partition_id", "is the same as in an earlier assignment");
            }
            List<JsonNode> brokers = assignment.list("broker_ids", Short.MAX_VALUE);
            replicas.add(brokers.size());
            if (brokers.isEmpty() || replicas.size() > 1 || !brokers.stream().allMatch(JsonNode::isInt)) {
                throw assignment.invalid(
                        "broker_ids", "must list whole numbers: at least one, and equally many for each partition");
            }
        }
        return new NewTopic(
                topic.name(),
                Optional.of(partitions.size()),
                topic.configs(),
                replicas.stream().findFirst());
    }

    public static Growth readGrowth(String text) {
        JsonFieldReader body = JsonFieldReader.ofBody(text, List.of("partitions_count", "validate_only", "allow"));
        return new Growth(
                body.required("partitions_count", partitionsCount(body)),
                body.flag("validate_only").orElse(false),
                Consent.allowedIn(body));
    }

    private static Optional<Integer> partitionsCount(JsonFieldReader body) {
        return body.number("partitions_count", Integer.MIN_VALUE, Integer.MAX_VALUE)
                .map(Long::intValue);
    }

    /** Reads the body of a request that sets one config, and returns the change. */
    public static TopicConfigChange readValue(String name, String text) {
        JsonFieldReader body = JsonFieldReader.ofBody(text, List.of("value"));
        return TopicConfigChange.set(name, body.required("value", body.text("value")));
    }

    public static Alteration readTopicChanges(String text) {
        return readChanges(text, List.of("data", "validate_only", "allow"));
    }

    public static Alteration readGroupChanges(String text) {
        return readChanges(text, List.of("data", "validate_only"));
    }

    private static Alteration readChanges(String text, List<String> known) {
        JsonFieldReader body = JsonFieldReader.ofBody(text, known);
        body.required("data", body.value("data"));
        List<TopicConfigChange> changes = new ArrayList<>();
        for (JsonNode node : body.list("data", HttpLimits.MAX_CONFIGS)) {
            JsonFieldReader change =
                    JsonFieldReader.of("data[" + changes.size() + "]", node, List.of("name", "operation", "value"));
            String name = change.required("name", change.text("name"));
            if (!change.choice("operation", RESETS).orElse(false)) {
                changes.add(TopicConfigChange.set(name, change.required("value", change.text("value"))));
            } else if (change.value("value").isEmpty()) {
                changes.add(TopicConfigChange.reset(name));
            } else {
                throw change.invalid("value", "is not allowed with the operation DELETE");
            }
        }
        return new Alteration(changes, body.flag("validate_only").orElse(false), Consent.allowedIn(body));
    }
}
