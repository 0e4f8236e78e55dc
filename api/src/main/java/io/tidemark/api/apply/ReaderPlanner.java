package io.tidemark.api.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.apply.ApplyPlan.Phase;
import io.tidemark.api.delivery.QueueFunctionJson;
import io.tidemark.api.delivery.SubscriptionJson;
import io.tidemark.api.delivery.UrlSecrets;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.json.RequestBinder;
import io.tidemark.api.json.RestResourcePathAndName;
import io.tidemark.topic.TopicName;
import io.tidemark.wire.NewQueueFunction;
import io.tidemark.wire.QueueData;
import io.tidemark.wire.SubscriptionData;
import io.tidemark.wire.SubscriptionList;
import io.tidemark.wire.WireJson;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Plans the readers of topics: their subscriptions and queues. They are JSON trees here, because their settings are
 * compared by name with those of the declaration. A missing node stands for a reader that does not exist.
 */
record ReaderPlanner(
        ClusterView api, ApplyPlan plan, GroupPlanner groups, Function<String, Optional<String>> refusal, Clock clock) {
    private static final JsonNode NONE = MissingNode.getInstance();
    private static final String FUNCTION = "function";

    /** @param partitions how many the topic has now; 0 if it is missing */
    void add(Entry topic, int partitions, List<Entry> subscriptions, List<Entry> queues) {
        List<Entry> newCallers = new ArrayList<>();
        for (Entry entry : subscriptions) {
            entry.naming(() -> {
                JsonNode current = partitions == 0 ? NONE : api.find(entry.path());
                addSubscription(topic, entry, current, partitions);
                addCalls(entry, current, newCallers);
            });
        }
        for (Entry entry : queues) {
            entry.naming(() -> {
                JsonNode current = partitions == 0 ? NONE : api.find(entry.path());
                addQueue(entry, current);
                addQueueFunction(entry, current.path(FUNCTION));
                addCalls(entry, current.path(FUNCTION), newCallers);
            });
        }
        if (partitions > 0 && !newCallers.isEmpty()) {
            refuseRenames(topic, newCallers);
        }
    }

    private void addSubscription(Entry topic, Entry entry, JsonNode current, int partitions) {
        String start = entry.start(current.isMissingNode(), clock);
        entry.fields().required(FUNCTION, entry.fields().text(FUNCTION));
        ObjectNode body = entry.over(current, Entry.SUBSCRIPTION_SETTINGS);
        SubscriptionJson.check(new TopicName(topic.name()), entry.name(), body.toString());
        if (current.isMissingNode()) {
            body.put("start", start);
        }
        boolean isPlanned = put(entry, entry.path(), current, body, () -> "");
        if (!isPlanned && current.path("partitions").size() < partitions) {
            plan.add(Phase.CREATE, entry, "finish its creation", "PUT", entry.path(), body);
        }
    }

    private void addQueue(Entry entry, JsonNode current) {
        ObjectNode body = groups.body(entry).put("start", entry.start(current.isMissingNode(), clock));
        boolean getsDeadLetters = groups.add(entry);
        if (current.isMissingNode()) {
            String sideEffect = body.has("dead_letters") ? "" : groups.sideEffect(entry, GroupPlanner.DEAD_LETTERS);
            plan.add(Phase.CREATE, entry, "create, " + differences(NONE, body) + sideEffect, "PUT", entry.path(), body);
        } else if (getsDeadLetters || (body.path("dead_letters").asBoolean(true) && lacksDeadLetterTopic(current))) {
            // The PUT changes nothing else of a queue that exists.
            plan.add(Phase.CREATE, entry, "create its dead-letter topic", "PUT", entry.path(), body);
        }
    }

    private boolean lacksDeadLetterTopic(JsonNode current) {
        QueueData queue = ClusterApi.read(current, QueueData.class);
        return queue.deadLetters() != null
                && api.find("/topics/" + queue.deadLetterTopic()).isMissingNode();
    }

    private void addQueueFunction(Entry entry, JsonNode current) {
        ObjectNode body = entry.over(current, Entry.FUNCTION_SETTINGS);
        if (!body.isEmpty() || entry.isPaused()) {
            QueueFunctionJson.settings(RequestBinder.read(body, NewQueueFunction.class));
            put(
                    entry,
                    entry.path() + "/function",
                    current,
                    body,
                    () -> groups.sideEffect(entry, GroupPlanner.ISOLATION, GroupPlanner.BACKOFF));
        }
    }

    /** Plans the PUT of a subscription or a queue's function. Returns false if nothing differs. */
    private boolean put(Entry entry, String path, JsonNode current, ObjectNode body, Supplier<String> sideEffect) {
        boolean isNew = !current.has(FUNCTION);
        if (isNew && entry.isPaused()) {
            body.put("start_paused", true);
        }
        String change = (body.has("start") ? "create, " : "") + differences(current, body);
        if (!change.isEmpty()) {
            refusal.apply(body.path(FUNCTION).asText()).ifPresent(reason -> {
                throw entry.refused(reason);
            });
            plan.add(isNew ? Phase.CREATE : Phase.CHANGE, entry, change + sideEffect.get(), "PUT", path, body);
        }
        return !change.isEmpty();
    }

    /** Plans a pause or its end, and notes an entry that will call a function which it does not call now. */
    private void addCalls(Entry entry, JsonNode current, List<Entry> newCallers) {
        entry.fields()
                .flag("paused")
                .filter(paused -> current.has(FUNCTION) && !hasPause(current, paused))
                .ifPresent(paused -> {
                    String verb = paused ? "pause" : "resume";
                    plan.add(paused ? Phase.PAUSE : Phase.RESUME, entry, verb, "POST", entry.path() + ":" + verb, NONE);
                });
        boolean isResumed = entry.fields().flag("paused").equals(Optional.of(false)) && hasPause(current, true);
        if (entry.fields().text(FUNCTION).isPresent() && (isResumed || !callSameFunction(entry, current))) {
            newCallers.add(entry);
        }
    }

    private void refuseRenames(Entry topic, List<Entry> newCallers) {
        Map<String, JsonNode> others = new TreeMap<>();
        List<Entry> subscriptions = topic.subscriptions();
        List<Entry> queues = topic.queues();
        for (SubscriptionData other : api.list(topic.path() + "/subscriptions", SubscriptionList.class)) {
            String name = other.subscriptionName();
            // Nobody can declare a replay, and it ends by itself.
            if (other.replay().isEmpty() && !declaresCalls(subscriptions, name)) {
                others.put("subscription " + name, WireJson.tree(other));
            }
        }
        for (String name : api.groupsWithQueueOn(topic.name())) {
            if (!declaresCalls(queues, name)) {
                JsonNode queue = api.find(topic.path() + "/queues/" + RestResourcePathAndName.encode(name));
                others.put("queue " + name, queue.path(FUNCTION));
            }
        }
        others.forEach((name, other) -> newCallers.stream()
                .filter(entry -> callSameFunction(entry, other) && !hasPause(other, true))
                .forEach(entry -> {
                    throw entry.refused("the " + name + " calls the same function, so records would arrive twice."
                            + " Pause or delete it. If you want both, declare it with its function.");
                }));
    }

    private static boolean declaresCalls(List<Entry> entries, String name) {
        return entries.stream()
                .filter(entry -> entry.name().equals(name))
                .anyMatch(entry ->
                        entry.isPaused() || entry.fields().text(FUNCTION).isPresent());
    }

    private static boolean callSameFunction(Entry entry, JsonNode other) {
        return withoutAlias(entry.fields().text(FUNCTION).orElseThrow())
                .equals(withoutAlias(other.path(FUNCTION).asText()));
    }

    private static String withoutAlias(String function) {
        return function.replaceFirst("^(arn:.*?:function:[^:]+):.*", "$1");
    }

    /** Looks at each partition too, because a pause or its end can stop half way. */
    private static boolean hasPause(JsonNode current, boolean paused) {
        return Stream.concat(Stream.of(current), current.path("partitions").valueStream())
                .allMatch(part -> part.path("state").asText().equals("PAUSED") == paused);
    }

    private static String differences(JsonNode current, ObjectNode wanted) {
        List<String> changes = new ArrayList<>();
        wanted.forEachEntry((name, value) -> {
            JsonNode before = current.path(name);
            if (before.isMissingNode()) {
                changes.add(name + " " + shown(value));
            } else if (!reread(before).equals(reread(value))) {
                changes.add(name + " " + shown(before) + " -> " + shown(value));
            }
        });
        return String.join(", ", changes);
    }

    /** Parsers choose different types for one number. */
    private static JsonNode reread(JsonNode value) {
        return StrictJsonMapper.read(value.toString());
    }

    static String shown(JsonNode value) {
        return value.isTextual() ? UrlSecrets.hide(value.textValue()) : value.toString();
    }
}
