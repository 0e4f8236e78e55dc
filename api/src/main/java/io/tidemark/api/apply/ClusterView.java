package io.tidemark.api.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.wire.ConfigSource;
import io.tidemark.wire.GroupConfigList;
import io.tidemark.wire.QueueList;
import io.tidemark.wire.QueueNameData;
import io.tidemark.wire.TopicConfigList;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The cluster as one plan sees it. Each request is sent once, and its answer or error is kept, so no request may change
 * anything. Thread-safe.
 */
final class ClusterView implements ClusterApi {

    private final ClusterApi api;
    private final Map<List<String>, CompletableFuture<JsonNode>> answers = new ConcurrentHashMap<>();

    ClusterView(ClusterApi api) {
        this.api = api;
    }

    @Override
    public JsonNode send(String method, String path, JsonNode body) {
        CompletableFuture<JsonNode> own = new CompletableFuture<>();
        CompletableFuture<JsonNode> first = answers.putIfAbsent(List.of(method, path, body.toString()), own);
        try {
            return (first != null
                            ? first
                            : own.completeAsync(() -> shortened(api.send(method, path, body)), Runnable::run))
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }

    /** Drops the bulk of an answer, which no plan needs. */
    private static JsonNode shortened(JsonNode answer) {
        for (JsonNode partition : answer.path("partitions")) {
            if (partition instanceof ObjectNode fields) {
                fields.retain("state");
            }
        }
        for (JsonNode entry : answer.path("data")) {
            ((ObjectNode) shortened(entry)).remove(List.of("metadata", "synonyms"));
        }
        return answer;
    }

    /** Returns the configs that a topic has set itself. */
    Map<String, String> ownTopicConfigs(String topicPath) {
        Map<String, String> set = new TreeMap<>();
        list(topicPath + "/configs", TopicConfigList.class).stream()
                .filter(config -> !config.isDefault() && config.source().is(ConfigSource.DYNAMIC_TOPIC_CONFIG))
                .forEach(config -> set.put(config.name(), config.value()));
        return set;
    }

    /** Returns the configs that a group has set itself. */
    Map<String, String> ownGroupConfigs(String group) {
        Map<String, String> set = new TreeMap<>();
        list("/groups/" + group + "/configs", GroupConfigList.class).stream()
                .filter(config -> !config.isDefault())
                .forEach(config -> set.put(config.name(), config.value()));
        return set;
    }

    List<String> groupsWithQueueOn(String topic) {
        return queues().filter(queue -> queue.topicName().equals(topic))
                .map(QueueNameData::groupId)
                .toList();
    }

    /**
     * Returns the names of the topics, and then a text for those that ACLs hide. Returns empty if the list is denied.
     */
    Optional<List<String>> topicsWithQueueOf(String group) {
        List<QueueList> pages = unlessDenied(() -> pages("/queues", QueueList.class), _ -> List.of());
        if (pages.isEmpty()) {
            return Optional.empty();
        }
        List<String> topics =
                new ArrayList<>(queues().filter(queue -> queue.groupId().equals(group))
                        .map(QueueNameData::topicName)
                        .toList());
        int unlisted = pages.stream()
                .mapToInt(page -> page.unlistedQueues().getOrDefault(group, 0))
                .sum();
        if (unlisted > 0) {
            topics.add(unlisted + (unlisted == 1 ? " topic" : " topics") + " that you are not allowed to see");
        }
        return Optional.of(topics);
    }

    /** The API lists only the queues of all topics together. */
    private Stream<QueueNameData> queues() {
        return list("/queues", QueueList.class).stream();
    }

    /** Returns the result of the requests, or for status 403 what the second function makes of the message. */
    static <T> T unlessDenied(Supplier<T> requests, Function<String, T> otherwise) {
        try {
            return requests.get();
        } catch (HttpErrorException e) {
            if (e.problem().status() != 403) {
                throw e;
            }
            return otherwise.apply(e.problem().message());
        }
    }
}
