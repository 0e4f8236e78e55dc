package io.tidemark.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.topic.NearestName;
import io.tidemark.wire.ConsumerGroup;
import io.tidemark.wire.ConsumerGroupList;
import io.tidemark.wire.QueueList;
import io.tidemark.wire.QueueNameData;
import io.tidemark.wire.SubscriptionData;
import io.tidemark.wire.TopicData;
import io.tidemark.wire.TopicList;
import java.net.URLDecoder;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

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
        return hint(
                name,
                () -> names(api.list("/consumer-groups", ConsumerGroupList.class), ConsumerGroup::consumerGroupId));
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
        return names(api.list("/topics", TopicList.class), TopicData::topicName);
    }

    private List<String> readers(String topic, String kind) {
        if (!kind.equals("queues")) {
            return names(api.subscriptions(topic), SubscriptionData::subscriptionName);
        }
        return api.list("/queues", QueueList.class).stream()
                .filter(queue -> queue.topicName().equals(topic))
                .map(QueueNameData::groupId)
                .toList();
    }

    private static <T> List<String> names(List<T> entries, Function<T, String> nameOf) {
        return entries.stream().map(nameOf).toList();
    }

    private static String hint(String name, Supplier<List<String>> names) {
        return NearestName.hint(name, orNone(names));
    }

    private static List<String> orNone(Supplier<List<String>> names) {
        try {
            return names.get();
        } catch (CommandFailure _) {
            return List.of();
        }
    }
}
