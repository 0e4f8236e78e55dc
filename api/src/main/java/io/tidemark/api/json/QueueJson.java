package io.tidemark.api.json;

import io.tidemark.api.http.HttpErrorException;
import io.tidemark.common.ResultOrError;
import io.tidemark.queue.QueueAges;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.QueueStatus;
import io.tidemark.queue.group.GroupId;
import io.tidemark.topic.TopicName;
import io.tidemark.wire.Metadata;
import io.tidemark.wire.Move;
import io.tidemark.wire.NewQueue;
import io.tidemark.wire.QueueData;
import io.tidemark.wire.QueueFunctionData;
import io.tidemark.wire.QueueList;
import io.tidemark.wire.QueueNameData;
import io.tidemark.wire.QueuePartitionData;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** Reads and writes the JSON of queues. {@link DeliveryJson} has that of their records. */
public final class QueueJson {
    private final String clusterId;

    /** @param start epoch milliseconds, or a special timestamp of ListOffsets; empty for the group's config */
    public record Creation(Optional<Long> start, boolean hasDeadLetters, Optional<Duration> retryBackoff) {}

    public QueueJson(String clusterId) {
        this.clusterId = clusterId;
    }

    public static Creation readPut(String text) {
        NewQueue queue = RequestBinder.read(text, NewQueue.class);
        return new Creation(
                queue.start().map(TimestampParser::start),
                queue.deadLetters().orElse(true),
                queue.retryBackoffMs().map(Duration::ofMillis));
    }

    /** @param deadLetters the offsets in the dead-letter topic; empty if unknown */
    public QueueData queue(
            QueueStatus status,
            QueueAges ages,
            Optional<Long> deadLetters,
            Optional<QueueFunctionData> function,
            List<Move> moves) {
        QueueName name = status.name();
        return new QueueData(
                /* warning= */ Optional.empty(),
                metadata(name),
                clusterId,
                name.topic().value(),
                name.group().value(),
                status.lag(),
                sum(status, QueueStatus.Partition::held),
                status.deadLetterTopic().map(TopicName::value).orElse(null),
                deadLetters.orElse(null),
                sum(status, QueueStatus.Partition::waiting),
                ages.highest().map(Duration::toSeconds).orElse(null),
                Math.toIntExact(status.retryBackoff().toMillis()),
                status.partitions().stream()
                        .map(each -> partition(each, ages.partitions().get(each.partition())))
                        .toList(),
                function.orElse(null),
                moves);
    }

    private static QueuePartitionData partition(QueueStatus.Partition status, Optional<Duration> age) {
        return new QueuePartitionData(
                status.partition(),
                status.startOffset(),
                status.lag(),
                status.held(),
                status.dead(),
                status.skipped(),
                status.waiting(),
                age.map(Duration::toSeconds).orElse(null));
    }

    private static long sum(QueueStatus status, ToLongFunction<QueueStatus.Partition> field) {
        return status.partitions().stream().mapToLong(field).sum();
    }

    /** @param hasMore whether another page follows. Then {@code names} must not be empty. */
    public QueueList list(List<QueueName> names, boolean hasMore, Map<String, Integer> unlisted) {
        Optional<String> next = hasMore ? Optional.of(text(names.getLast())) : Optional.empty();
        List<QueueNameData> queues = names.stream()
                .map(name -> new QueueNameData(
                        metadata(name),
                        clusterId,
                        name.topic().value(),
                        name.group().value()))
                .toList();
        return new QueueList(RestResourcePathAndName.cluster(clusterId).list("queues", next), queues, unlisted);
    }

    private Metadata metadata(QueueName name) {
        return RestResourcePathAndName.topic(clusterId, name.topic())
                .child("queues", "queue", name.group().value())
                .metadata();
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
