package io.tidemark.api.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.HttpErrorException;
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

/**
 * The cluster as one plan sees it. Each request is sent once, and its answer or error is kept, so no request may change
 * anything. Thread-safe.
 */
final class ClusterView implements ClusterApi {
    private static final String UNLISTED = "unlisted_queues";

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

    /** Returns the configs that a topic or a group has set itself. */
    Map<String, String> ownConfigs(String path) {
        Map<String, String> set = new TreeMap<>();
        for (JsonNode config : list(path + "/configs")) {
            if (!config.path("is_default").asBoolean()
                    && !config.path("source").asText().contains("BROKER")) {
                set.put(config.path("name").asText(), config.path("value").asText());
            }
        }
        return set;
    }

    List<String> groupsWithQueueOn(String topic) {
        return queues("topic_name", topic, "group_id");
    }

    /**
     * Returns the names of the topics, and then a text for those that ACLs hide. Returns empty if the list is denied.
     */
    Optional<List<String>> topicsWithQueueOf(String group) {
        List<JsonNode> pages = unlessDenied(() -> pages("/queues"), denial -> List.of());
        if (pages.isEmpty()) {
            return Optional.empty();
        }
        List<String> topics = new ArrayList<>(queues("group_id", group, "topic_name"));
        int unlisted = pages.stream()
                .mapToInt(page -> page.path(UNLISTED).path(group).asInt())
                .sum();
        if (unlisted > 0) {
            topics.add(unlisted + (unlisted == 1 ? " topic" : " topics") + " that you may not see");
        }
        return Optional.of(topics);
    }

    /** The API lists only the queues of all topics together. */
    private List<String> queues(String field, String value, String wanted) {
        return list("/queues").stream()
                .filter(queue -> queue.path(field).asText().equals(value))
                .map(queue -> queue.path(wanted).asText())
                .toList();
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
