package io.tidemark.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.topic.NearestName;
import java.net.URLDecoder;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Asks the API which name the user may have meant. Each method returns a sentence after a space. It is empty if the name
 * exists, if no other is near, or if the list cannot be read: a hint never fails a command.
 */
public final class NameHints {
    private static final Pattern PATH = Pattern.compile(
            "(?:/compatibility)?/(topics|consumer-groups|subjects)/([^/?]+)(?:/(subscriptions|queues)/([^/?:]+))?");

    private final ApiClient api;

    NameHints(ApiClient api) {
        this.api = api;
    }

    /** Call it before the topic is created. */
    public String newTopic(String name) {
        return NearestName.hintForNew(name, orNone(this::topics));
    }

    public String group(String name) {
        return hint(name, () -> names(api.list("/consumer-groups").stream(), "consumer_group_id"));
    }

    public String subject(String name) {
        return hint(name, () -> api.registry().subjects(false));
    }

    /** Returns the hint for a name in the path of a refused call. */
    String path(String path) {
        Matcher parts = PATH.matcher(path);
        if (!parts.lookingAt()) {
            return "";
        }
        String name = URLDecoder.decode(parts.group(2), UTF_8);
        String hint = switch (parts.group(1)) {
            case "topics" -> hint(name, this::topics);
            case "subjects" -> subject(name);
            default -> group(name);
        };
        return (hint.isEmpty() && parts.group(3) != null)
                ? hint(URLDecoder.decode(parts.group(4), UTF_8), () -> readers(name, parts.group(3)))
                : hint;
    }

    private List<String> topics() {
        return names(api.list("/topics").stream(), "topic_name");
    }

    private List<String> readers(String topic, String kind) {
        return kind.equals("queues")
                ? names(
                        api.list("/queues").stream()
                                .filter(queue ->
                                        queue.path("topic_name").asText().equals(topic)),
                        "group_id")
                : names(api.list(ApiCall.topicPath(topic) + "/subscriptions").stream(), "subscription_name");
    }

    private static List<String> names(Stream<JsonNode> entries, String field) {
        return entries.map(entry -> entry.path(field).asText()).toList();
    }

    private static String hint(String name, Supplier<List<String>> names) {
        return NearestName.hint(name, orNone(names));
    }

    private static List<String> orNone(Supplier<List<String>> names) {
        try {
            return names.get();
        } catch (CommandFailure e) {
            return List.of();
        }
    }
}
