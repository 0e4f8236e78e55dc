package io.tidemark.api.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.apply.ApplyPlan.Phase;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.json.QueueJson;
import io.tidemark.group.GroupConfigKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Plans those settings of queues that are configs of their group. All queues of one name share them. */
final class GroupPlanner {
    private static final String LETTERS = GroupConfigKey.DEAD_LETTER_TOPIC.configName();
    private static final String BACKOFF = GroupConfigKey.RETRY_BACKOFF.configName();

    private final ClusterApi api;
    private final ApplyPlan plan;
    private final Map<String, ObjectNode> declared = new HashMap<>();

    /** The configs that each group has set once the planned requests have run. */
    private final Map<String, Map<String, String>> planned = new HashMap<>();

    GroupPlanner(ClusterApi api, ApplyPlan plan, List<Entry> topics) {
        this.api = api;
        this.plan = plan;
        topics.stream().flatMap(topic -> topic.queues().stream()).forEach(queue -> {
            ObjectNode earlier = settings(queue);
            ObjectNode merged = queue.over(earlier, Entry.GROUP_SETTINGS);
            queue.naming(() -> QueueJson.readPut(merged.toString()));
            earlier.forEachEntry((name, value) -> {
                if (!value.equals(merged.get(name))) {
                    throw queue.refused(
                            "all queues of this name share " + name + ", and another declares " + value + ".");
                }
            });
            declared.put(queue.name(), merged);
        });
    }

    /** Returns what any queue of this group declares. */
    ObjectNode settings(Entry queue) {
        return declared.getOrDefault(queue.name(), StrictJsonMapper.object()).deepCopy();
    }

    /** Returns whether the group gets dead letters by this plan. */
    boolean add(Entry queue) {
        ObjectNode wanted = settings(queue);
        if (wanted.isEmpty()) {
            return false;
        }
        String path = "/groups/" + queue.name() + "/configs";
        Map<String, String> set = planned.computeIfAbsent(path, this::setConfigs);
        Map<String, String> changes = new TreeMap<>();
        boolean hasLetters = !set.getOrDefault(LETTERS, "").isEmpty();
        boolean wantsLetters = wanted.path("dead_letters").asBoolean(hasLetters);
        if (wantsLetters != hasLetters) {
            changes.put(LETTERS, wantsLetters ? "dlq." + queue.name() : "");
        }
        boolean getsLetters = wantsLetters && !hasLetters;
        if (getsLetters && !set.containsKey(GroupConfigKey.DEAD_LETTER_COPY.configName())) {
            changes.put(GroupConfigKey.DEAD_LETTER_COPY.configName(), "true");
        }
        Optional.ofNullable(wanted.get("retry_backoff_ms"))
                .map(JsonNode::asText)
                .filter(wait -> !wait.equals(set.get(BACKOFF)))
                .ifPresent(wait -> changes.put(BACKOFF, wait));
        if (!changes.isEmpty()) {
            ObjectNode body = ApplyPlan.withConfigs("data", changes);
            api.send("POST", path + ":alter", body.deepCopy().put("validate_only", true));
            plan.add(Phase.CHANGE, queue, "group configs " + changes, "POST", path + ":alter", body);
            set.putAll(changes);
        }
        return getsLetters;
    }

    private Map<String, String> setConfigs(String path) {
        Map<String, String> set = new HashMap<>();
        for (JsonNode config : api.list(path)) {
            if (!config.path("is_default").asBoolean()) {
                set.put(config.path("name").asText(), config.path("value").asText());
            }
        }
        return set;
    }
}
