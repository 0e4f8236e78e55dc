package io.tidemark.api.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.admin.NewTopic;
import io.tidemark.api.apply.ApplyPlan.Phase;
import io.tidemark.api.http.ErrorTextShortener;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.delivery.DeadLetterTopics;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicConfigKey.Effect;
import io.tidemark.topic.TopicConfigKeys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Plans the partitions and configs of topics. */
final class TopicPlanner {
    private static final String LOWER_RETENTION = "lower_retention";
    private static final String OTHER_POLICY = "other_cleanup_policy";
    private static final String MORE_PARTITIONS = "more_partitions";
    private static final List<String> CONSENTS = List.of(LOWER_RETENTION, OTHER_POLICY, MORE_PARTITIONS);

    private final ClusterApi api;
    private final ApplyPlan plan;
    private final Set<String> names = new HashSet<>();

    TopicPlanner(ClusterApi api, ApplyPlan plan) {
        this.api = api;
        this.plan = plan;
    }

    /** @param partitions how many the topic has now; 0 if it is missing */
    void add(Entry topic, int partitions) {
        if (!names.add(topic.name().replace('.', '_'))) {
            throw topic.refused("another declared name differs only in '.' and '_'. Rename one.");
        }
        if (!CONSENTS.containsAll(consents(topic))) {
            throw topic.refused("allow can only have " + String.join(", ", CONSENTS) + ".");
        }
        Optional<Long> wanted = topic.fields().number("partitions", 1, NewTopic.MAX_PARTITIONS);
        Map<String, String> configs = new TreeMap<>();
        topic.map("configs").forEach((name, value) -> {
            if (value.isContainerNode()) {
                throw topic.refused("the config " + ErrorTextShortener.text(name) + " must be a string.");
            }
            configs.put(name, value.asText());
        });
        if (partitions == 0) {
            create(topic, wanted, configs);
            return;
        }
        if (!configs.isEmpty()) {
            configure(topic, configs);
        }
        wanted.filter(count -> count != partitions).ifPresent(count -> grow(topic, partitions, count));
    }

    private void create(Entry topic, Optional<Long> partitions, Map<String, String> configs) {
        // A queue or a subscription would create this topic so that no letter expires or is refused.
        boolean isForLetters = isForLetters(topic);
        if (isForLetters) {
            DeadLetterTopics.CONFIGS.forEach(configs::putIfAbsent);
        }
        ObjectNode body = ApplyPlan.withConfigs("configs", configs).put("topic_name", topic.name());
        partitions
                .or(() -> isForLetters ? Optional.of(1L) : Optional.empty())
                .ifPresent(count -> body.put("partitions_count", count));
        JsonNode valid = api.send("POST", "/topics", body.deepCopy().put("validate_only", true));
        String change = "create, partitions " + valid.path("partitions_count")
                + (configs.isEmpty() ? "" : ", configs " + configs);
        plan.add(Phase.TOPIC, topic, change, "POST", "/topics", body);
    }

    static boolean isForLetters(Entry topic) {
        return topic.name().startsWith("dlq.") || topic.name().endsWith(".dead");
    }

    private void configure(Entry topic, Map<String, String> configs) {
        Map<String, String> listed = new HashMap<>();
        for (JsonNode config : api.list(topic.path() + "/configs")) {
            listed.put(config.path("name").asText(), config.path("value").asText());
        }
        TopicConfig before = HttpErrorConverter.valueOf(TopicConfig.ofStored(listed, Map.of()));
        TopicConfig after = HttpErrorConverter.valueOf(before.altered(configs.entrySet().stream()
                .map(config -> TopicConfigChange.set(config.getKey(), config.getValue()))
                .toList()));
        configs.keySet().removeIf(name -> value(before, name).equals(value(after, name)));
        List<String> changes = new ArrayList<>();
        for (String name : configs.keySet()) {
            String change = name + " " + value(before, name) + " -> " + value(after, name);
            Effect effect = TopicConfigKeys.find(name).orElseThrow().effect();
            if (effect == Effect.LOWERING_DELETES_DATA && limit(after, name) < limit(before, name)) {
                requireConsent(topic, LOWER_RETENTION, change + " can delete data");
            }
            if (name.equals("cleanup.policy") && !before.cleanupPolicy().equals(after.cleanupPolicy())) {
                requireConsent(topic, OTHER_POLICY, change + " can delete data");
            }
            changes.add(change);
        }
        if (!changes.isEmpty()) {
            String path = topic.path() + "/configs:alter";
            ObjectNode body = ApplyPlan.withConfigs("data", configs);
            api.send("POST", path, body.deepCopy().put("validate_only", true));
            plan.add(Phase.TOPIC, topic, String.join(", ", changes), "POST", path, body);
        }
    }

    private void grow(Entry topic, int partitions, long wanted) {
        if (wanted < partitions) {
            throw topic.refused(
                    "it has " + partitions + " partitions, and cannot get fewer. Declare that number, or none.");
        }
        String change = "partitions " + partitions + " -> " + wanted;
        requireConsent(topic, MORE_PARTITIONS, change + " sends keys to other partitions, and cannot be undone");
        plan.warn(topic, ApplyPlan.MOVED_KEYS);
        ObjectNode body = StrictJsonMapper.object().put("partitions_count", wanted);
        plan.add(Phase.TOPIC, topic, change, "PATCH", topic.path(), body);
    }

    private static String value(TopicConfig config, String name) {
        return config.described(name).orElseThrow().value();
    }

    private static long limit(TopicConfig config, String name) {
        long limit = Long.parseLong(value(config, name));
        return limit < 0 ? Long.MAX_VALUE : limit;
    }

    private static void requireConsent(Entry topic, String consent, String risk) {
        if (!consents(topic).contains(consent)) {
            throw topic.refused(risk + ". To agree, add " + consent + " to the topic's list allow.");
        }
    }

    private static List<String> consents(Entry topic) {
        return topic.fields().list("allow", CONSENTS.size()).stream()
                .map(JsonNode::asText)
                .toList();
    }
}
