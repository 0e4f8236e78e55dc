package io.tidemark.api.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.apply.ApplyPlan.Phase;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.json.QueueJson;
import io.tidemark.queue.group.GroupConfigKey;
import io.tidemark.topic.DeadLetterNames;
import io.tidemark.wire.ConfigChange;
import io.tidemark.wire.GroupConfigChanges;
import io.tidemark.wire.WireJson;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Plans those settings of queues that are configs of their group. All queues of one name share them. */
final class GroupPlanner {
    static final String DEAD_LETTERS = GroupConfigKey.DEAD_LETTER_TOPIC.configName();
    static final String BACKOFF = GroupConfigKey.RETRY_BACKOFF.configName();
    static final String ISOLATION = GroupConfigKey.SHARE_ISOLATION_LEVEL.configName();

    /** The settings whose values are those of a config. */
    static final Map<String, String> CONFIGS = Map.of("retry_backoff_ms", BACKOFF, "isolation_level", ISOLATION);

    private final ClusterView api;
    private final ApplyPlan plan;
    private final Map<String, ObjectNode> declared;

    /** The configs that each group has set once the planned requests have run. */
    private final Map<String, Map<String, String>> planned = new HashMap<>();

    GroupPlanner(ClusterView api, ApplyPlan plan, Map<String, ObjectNode> declared) {
        this.api = api;
        this.plan = plan;
        this.declared = declared;
    }

    /** Returns for each group what any of its queues declares. */
    static Map<String, ObjectNode> declaredIn(List<Entry> topics) {
        Map<String, ObjectNode> declared = new HashMap<>();
        topics.stream().flatMap(topic -> topic.queues().stream()).forEach(queue -> {
            ObjectNode earlier = declared.getOrDefault(queue.name(), StrictJsonMapper.object());
            ObjectNode merged = queue.over(earlier, Entry.GROUP_SETTINGS);
            queue.naming(() -> QueueJson.readPut(forPut(merged).toString()));
            if (!queue.fields().text("isolation_level").orElse("read_committed").matches("read_(un)?committed")) {
                throw queue.refused("isolation_level must be read_committed or read_uncommitted.");
            }
            earlier.forEachEntry((name, value) -> {
                if (!value.equals(merged.get(name))) {
                    throw queue.refused("all queues of this group share the setting " + name
                            + ", and another queue declares " + value + ".");
                }
            });
            declared.put(queue.name(), merged);
        });
        return declared;
    }

    /** Returns the declared settings that the PUT of this queue takes. */
    ObjectNode body(Entry queue) {
        return forPut(settings(queue));
    }

    private static ObjectNode forPut(ObjectNode settings) {
        return settings.deepCopy().without("isolation_level");
    }

    private ObjectNode settings(Entry queue) {
        return Objects.requireNonNull(declared.get(queue.name()));
    }

    /** Returns whether the group gets dead letters by this plan. */
    boolean add(Entry queue) {
        ObjectNode wanted = settings(queue);
        if (wanted.isEmpty()) {
            return false;
        }
        Map<String, String> set = configsOf(queue);
        Map<String, String> changes = new TreeMap<>();
        boolean hasDeadLetters = !set.getOrDefault(DEAD_LETTERS, "").isEmpty();
        boolean wantsDeadLetters = wanted.path("dead_letters").asBoolean(hasDeadLetters);
        if (wantsDeadLetters != hasDeadLetters) {
            changes.put(DEAD_LETTERS, wantsDeadLetters ? DeadLetterNames.forGroup(queue.name()) : "");
        }
        boolean getsDeadLetters = wantsDeadLetters && !hasDeadLetters;
        if (getsDeadLetters && !set.containsKey(GroupConfigKey.DEAD_LETTER_COPY.configName())) {
            changes.put(GroupConfigKey.DEAD_LETTER_COPY.configName(), "true");
        }
        CONFIGS.forEach((setting, config) -> Optional.ofNullable(wanted.get(setting))
                .map(JsonNode::asText)
                .filter(value -> !value.equals(set.get(config)))
                .ifPresent(value -> changes.put(config, value)));
        if (!changes.isEmpty()) {
            alter(queue, changes);
        }
        return getsDeadLetters;
    }

    /** Returns the end of the line for a PUT that gives the group these configs, if it lacks them and has queues. */
    String sideEffect(Entry queue, String... configs) {
        List<String> unset =
                Stream.of(configs).filter(config -> mayLack(queue, config)).toList();
        return unset.isEmpty() || reach(queue).isEmpty()
                ? ""
                : "; defaults for the group configs " + unset + reach(queue);
    }

    private void alter(Entry queue, Map<String, String> changes) {
        String path = "/groups/" + queue.name() + "/configs:alter";
        List<ConfigChange> data = ApplyPlan.setting(changes);
        api.send("POST", path, WireJson.tree(new GroupConfigChanges(data, /* validateOnly= */ true)));
        JsonNode body = WireJson.tree(new GroupConfigChanges(data, /* validateOnly= */ false));
        plan.add(Phase.CHANGE, queue, "group configs " + changes + reach(queue), "POST", path, body);
        configsOf(queue).putAll(changes);
    }

    private String reach(Entry queue) {
        List<String> topics = api.topicsWithQueueOf(queue.name()).orElse(List.of("all topics"));
        return topics.isEmpty() ? "" : ", for its queues on " + String.join(", ", topics);
    }

    private boolean mayLack(Entry queue, String config) {
        return ClusterView.unlessDenied(() -> !configsOf(queue).containsKey(config), _ -> true);
    }

    private Map<String, String> configsOf(Entry queue) {
        return planned.computeIfAbsent(queue.name(), api::ownGroupConfigs);
    }
}
