package io.tidemark.api.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.common.ResultOrError;
import io.tidemark.queue.QueueAges;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.QueueStatus;
import io.tidemark.queue.group.GroupConfigKey;
import io.tidemark.queue.group.GroupId;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** Reads and writes the JSON of queues. {@link DeliveryJson} has that of their records. */
public final class QueueJson {
    private final String clusterId;

    /** @param start epoch milliseconds, or a special timestamp of ListOffsets; empty for the group's config */
    public record NewQueue(Optional<Long> start, boolean hasDeadLetters, Optional<Duration> retryBackoff) {}

    public QueueJson(String clusterId) {
        this.clusterId = clusterId;
    }

    public static NewQueue readPut(String text) {
        JsonFieldReader body = JsonFieldReader.ofBody(text, List.of("start", "dead_letters", "retry_backoff_ms"));
        return new NewQueue(
                TimestampParser.start(body),
                body.flag("dead_letters").orElse(true),
                body.number("retry_backoff_ms", 0, GroupConfigKey.Limits.RETRY_BACKOFF.max())
                        .map(Duration::ofMillis));
    }

    /** @param deadLetters the offsets in the dead-letter topic; empty if unknown */
    public ObjectNode queue(QueueStatus status, QueueAges ages, Optional<Long> deadLetters) {
        ObjectNode json = named(status.name(), "KafkaQueue")
                .put("lag", status.lag())
                .put("held", sum(status, QueueStatus.Partition::held))
                .put(
                        "dead_letter_topic",
                        status.deadLetterTopic().map(TopicName::value).orElse(null))
                .put("dead_letters", deadLetters.orElse(null))
                .put("waiting", sum(status, QueueStatus.Partition::waiting))
                .put("lag_seconds", ages.highest().map(Duration::toSeconds).orElse(null))
                .put("retry_backoff_ms", status.retryBackoff().toMillis());
        ArrayNode partitions = json.putArray("partitions");
        status.partitions()
                .forEach(each -> partitions
                        .addObject()
                        .put("partition_id", each.partition())
                        .put("start_offset", each.startOffset())
                        .put("lag", each.lag())
                        .put("held", each.held())
                        .put("dead", each.dead())
                        .put("skipped", each.skipped())
                        .put("waiting", each.waiting())
                        .put(
                                "lag_seconds",
                                ages.partitions()
                                        .get(each.partition())
                                        .map(Duration::toSeconds)
                                        .orElse(null)));
        return json;
    }

    private static long sum(QueueStatus status, ToLongFunction<QueueStatus.Partition> field) {
        return status.partitions().stream().mapToLong(field).sum();
    }

    /** @param hasMore whether another page follows. Then {@code names} must not be empty. */
    public ObjectNode list(List<QueueName> names, boolean hasMore) {
        Optional<String> next = hasMore ? Optional.of(text(names.getLast())) : Optional.empty();
        return RestResourcePathAndName.cluster(clusterId)
                .list(
                        "queues",
                        "KafkaQueueList",
                        next,
                        names.stream()
                                .map(name -> named(name, "KafkaQueueName"))
                                .toList());
    }

    private ObjectNode named(QueueName name, String kind) {
        return RestResourcePathAndName.topic(clusterId, name.topic())
                .child("queues", "queue", name.group().value())
                .describe(kind)
                .put("cluster_id", clusterId)
                .put("topic_name", name.topic().value())
                .put("group_id", name.group().value());
    }

    /** Names a queue in one word. The name of a topic has no slash. */
    public static String text(QueueName name) {
        return name.topic() + "/" + name.group();
    }

    /** Returns the last queue of the page that had this token. */
    public static QueueName readPageToken(String token) {
        String[] parts = token.split("/", 2);
        if (parts.length == 2
                && TopicName.parse(parts[0]) instanceof ResultOrError.Success<TopicName> topic
                && GroupId.isValid(parts[1])) {
            return new QueueName(topic.value(), new GroupId(parts[1]));
        }
        throw HttpErrorException.badRequest("The page_token is not from a list of queues: follow metadata.next.");
    }
}
