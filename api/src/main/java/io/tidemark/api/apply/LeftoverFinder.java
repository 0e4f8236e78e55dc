package io.tidemark.api.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.delivery.DeadLetterTopics;
import io.tidemark.queue.QueueAdmin;
import io.tidemark.topic.DeadLetterNames;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.wire.SubscriptionData;
import io.tidemark.wire.SubscriptionList;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds what a declared topic has, and is neither declared nor a default. An apply leaves that as it is. */
record LeftoverFinder(ClusterView api, Map<String, ObjectNode> declaredGroups) {
    private static final JsonNode SUBSCRIPTION_DEFAULTS = StrictJsonMapper.read("""
            {"batch_size": 100, "tries": 5, "dead_letters": true, "decode": false, "filters": [], "batch_window_ms": 0}""");
    private static final JsonNode FUNCTION_DEFAULTS = StrictJsonMapper.read("""
            {"concurrency": 10, "batch_size": 10, "decode": false}""");

    /** Returns a search for each entry of an existing topic. It gives a line if the entry has leftovers. */
    List<Supplier<List<String>>> searches(Entry topic) {
        List<Supplier<List<String>>> lines = new ArrayList<>();
        lines.add(() -> line(topic, List.of(() -> configs(topic), () -> subscriptions(topic), () -> queues(topic))));
        for (Entry entry : topic.subscriptions()) {
            ObjectNode defaults = SUBSCRIPTION_DEFAULTS
                    .<ObjectNode>deepCopy()
                    .put("dead_letters", !DeadLetterNames.isForSubscription(topic.name()));
            lines.add(() -> line(
                    entry,
                    List.of(() -> settings(entry, api.find(entry.path()), Entry.SUBSCRIPTION_SETTINGS, defaults))));
        }
        for (Entry entry : topic.queues()) {
            JsonNode queue = api.find(entry.path());
            if (!queue.isMissingNode()) {
                lines.add(() -> line(
                        entry,
                        List.of(
                                () -> settings(
                                        entry, queue.path("function"), Entry.FUNCTION_SETTINGS, FUNCTION_DEFAULTS),
                                () -> groupSettings(entry))));
            }
        }
        return lines;
    }

    private static List<String> line(Entry entry, List<Supplier<Stream<String>>> searches) {
        String found = searches.stream()
                .flatMap(search ->
                        ClusterView.unlessDenied(search, _ -> Stream.of("anything that you are not allowed to see")))
                .distinct()
                .collect(Collectors.joining(", "));
        return found.isEmpty()
                ? List.of()
                : List.of(entry.displayName() + ": not declared, and left unchanged: " + found);
    }

    private Stream<String> configs(Entry topic) {
        Map<String, String> set = api.ownTopicConfigs(topic.path());
        set.keySet().removeAll(topic.map("configs").keySet());
        Map<String, String> defaults =
                new HashMap<>(DeadLetterNames.isDeadLetterTopic(topic.name()) ? DeadLetterTopics.CONFIGS : Map.of());
        set.keySet()
                .forEach(name -> TopicConfig.DEFAULTS
                        .described(name)
                        .ifPresent(config -> defaults.putIfAbsent(name, config.value())));
        set.entrySet().removeAll(defaults.entrySet());
        return set.entrySet().stream().map(config -> "config " + config);
    }

    private Stream<String> subscriptions(Entry topic) {
        Set<String> declared = topic.map("subscriptions").keySet();
        return api.list(topic.path() + "/subscriptions", SubscriptionList.class).stream()
                .filter(subscription -> subscription.replay().isEmpty())
                .map(SubscriptionData::subscriptionName)
                .filter(name -> !declared.contains(name))
                .map("subscription "::concat);
    }

    private Stream<String> queues(Entry topic) {
        Set<String> declared = topic.map("queues").keySet();
        return api.groupsWithQueueOn(topic.name()).stream()
                .filter(name -> !declared.contains(name))
                .map("queue "::concat);
    }

    private static Stream<String> settings(Entry entry, JsonNode current, List<String> names, JsonNode defaults) {
        boolean staysPaused = current.path("state").asText().equals("PAUSED")
                && entry.fields().value("paused").isEmpty();
        return Stream.concat(
                names.stream()
                        .filter(name ->
                                current.has(name) && entry.fields().value(name).isEmpty())
                        .filter(name -> !current.path(name)
                                .toString()
                                .equals(defaults.path(name).toString()))
                        .map(name -> name + " " + ReaderPlanner.shown(current.path(name))),
                staysPaused ? Stream.of("paused true") : Stream.empty());
    }

    private Stream<String> groupSettings(Entry queue) {
        Map<String, String> set = api.ownGroupConfigs(queue.name());
        Map<String, String> found = new TreeMap<>();
        GroupPlanner.CONFIGS.forEach((setting, config) -> Optional.ofNullable(set.get(config))
                .filter(value -> !QueueAdmin.SAFE_DEFAULTS.contains(TopicConfigChange.set(config, value)))
                .ifPresent(value -> found.put(setting, value)));
        if (set.getOrDefault(GroupPlanner.DEAD_LETTERS, "").isEmpty()) {
            found.put("dead_letters", "false");
        }
        found.keySet().removeIf(Objects.requireNonNull(declaredGroups.get(queue.name()))::has);
        return found.entrySet().stream().map(setting -> setting.getKey() + " " + setting.getValue());
    }
}
