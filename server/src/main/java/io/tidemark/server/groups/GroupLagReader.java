package io.tidemark.server.groups;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.ResultOrError;
import io.tidemark.log.ReadableRange;
import io.tidemark.log.ReadableRangeReader;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsResult;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/** Computes the lag of consumer groups. Reads each partition once, however many groups use it. Thread-safe. */
final class GroupLagReader {
    /** Limits the size of one answer of the coordinator. */
    private static final int GROUPS_PER_REQUEST = 20;

    private static final long NO_COMMIT = -1;

    private static final Comparator<Lag> ORDER = Comparator.comparing(
                    (Lag lag) -> lag.partition().topic())
            .thenComparingInt(lag -> lag.partition().partition());

    private final Admin admin;
    private final TopicAdmin topicAdmin;
    private final ReadableRangeReader readableRanges;

    /**
     * The lag of a group in one partition.
     *
     * @param end the high watermark
     * @param records the offsets from the next record that the group can read up to the last record
     */
    record Lag(String groupId, TopicPartition partition, long committed, long end, long records) {
        boolean hasCommit() {
            return committed != NO_COMMIT;
        }
    }

    /**
     * @param lags one for each committed offset of an existing partition, ordered by partition
     * @param failures why a group or a partition is missing in {@code lags}
     */
    record Measurement(List<Lag> lags, List<Throwable> failures) {}

    private record Position(String groupId, io.tidemark.topic.TopicPartition partition, long committed) {}

    GroupLagReader(Admin admin, TopicAdmin topicAdmin, ReadableRangeReader readableRanges) {
        this.admin = admin;
        this.topicAdmin = topicAdmin;
        this.readableRanges = readableRanges;
    }

    /** Returns the lag of one group in some topics. Fails if a part of it is unknown, because the sum would be wrong. */
    List<Lag> lags(String groupId, Predicate<String> topics) throws ExecutionException, InterruptedException {
        return lags(List.of(groupId), topics);
    }

    List<Lag> lags(List<String> groupIds, Predicate<String> topics) throws ExecutionException, InterruptedException {
        return whole(measure(groupIds, topics));
    }

    /**
     * Returns the lag in all partitions of the topics in which a group has a commit or an assignment. In a partition
     * without a commit, every record counts.
     *
     * @param checkLength gets the number of partitions before they are read, and throws if there are too many
     */
    List<Lag> backlog(String groupId, Set<TopicPartition> assigned, Predicate<String> topics, IntConsumer checkLength)
            throws ExecutionException, InterruptedException {
        List<Throwable> failures = new ArrayList<>();
        List<Position> commits = new ArrayList<>();
        addPositions(List.of(groupId), topics, commits, failures);
        Map<io.tidemark.topic.TopicPartition, Position> positions = new HashMap<>();
        commits.forEach(commit -> positions.put(commit.partition(), commit));
        List<String> names = Stream.concat(
                        commits.stream()
                                .map(commit -> commit.partition().topic().value()),
                        assigned.stream().map(TopicPartition::topic).filter(topics))
                .distinct()
                .toList();
        for (String name : names) {
            ResultOrError<Topic> found = TopicName.parse(name).then(topicAdmin::describe);
            if (found instanceof ResultOrError.Failure<Topic> failed && isDeleted(failed.details())) {
                continue;
            }
            Topic topic = HttpErrorConverter.valueOf(found);
            topic.namedPartitions()
                    .forEach(each -> positions.putIfAbsent(each, new Position(groupId, each, NO_COMMIT)));
            checkLength.accept(positions.size());
        }
        return whole(measure(positions.values(), failures));
    }

    private static List<Lag> whole(Measurement measured) throws ExecutionException {
        if (!measured.failures().isEmpty()) {
            throw new ExecutionException(measured.failures().get(0));
        }
        return measured.lags();
    }

    /** Returns the lag of all these groups, as far as it can be read. */
    Measurement measure(List<String> groupIds) throws InterruptedException {
        return measure(groupIds, _ -> true);
    }

    private Measurement measure(List<String> groupIds, Predicate<String> topics) throws InterruptedException {
        List<Throwable> failures = new ArrayList<>();
        List<Position> positions = new ArrayList<>();
        for (int from = 0; from < groupIds.size(); from += GROUPS_PER_REQUEST) {
            addPositions(
                    groupIds.subList(from, Math.min(from + GROUPS_PER_REQUEST, groupIds.size())),
                    topics,
                    positions,
                    failures);
        }
        return measure(positions, failures);
    }

    private Measurement measure(Collection<Position> positions, List<Throwable> failures) {
        Map<io.tidemark.topic.TopicPartition, Long> slowest = new HashMap<>();
        positions.forEach(position -> slowest.merge(position.partition(), position.committed(), Math::min));
        Map<io.tidemark.topic.TopicPartition, ResultOrError<ReadableRange>> ranges = readableRanges.read(slowest);
        for (ResultOrError<ReadableRange> range : ranges.values()) {
            if (range instanceof ResultOrError.Failure<ReadableRange> failed && !isDeleted(failed.details())) {
                failures.add(Errors.forCode(failed.details().error().code())
                        .exception(failed.details().message()));
            }
        }
        List<Lag> lags = new ArrayList<>();
        for (Position position : positions) {
            if (ranges.get(position.partition()) instanceof ResultOrError.Success<ReadableRange> range) {
                lags.add(lag(position, range.value()));
            }
        }
        lags.sort(ORDER);
        return new Measurement(lags, failures);
    }

    private void addPositions(
            List<String> groupIds, Predicate<String> topics, List<Position> positions, List<Throwable> failures)
            throws InterruptedException {
        Map<String, ListConsumerGroupOffsetsSpec> asked = new HashMap<>();
        groupIds.forEach(id -> asked.put(id, new ListConsumerGroupOffsetsSpec()));
        ListConsumerGroupOffsetsResult committed = admin.listConsumerGroupOffsets(asked);
        for (String id : groupIds) {
            try {
                committed.partitionsToOffsetAndMetadata(id).get().forEach((partition, offset) -> {
                    if (offset != null
                            && topics.test(partition.topic())
                            && TopicName.parse(partition.topic()) instanceof ResultOrError.Success<TopicName> name) {
                        positions.add(new Position(
                                id,
                                new io.tidemark.topic.TopicPartition(name.value(), partition.partition()),
                                offset.offset()));
                    }
                });
            } catch (ExecutionException e) {
                failures.add(e.getCause() == null ? e : e.getCause());
            }
        }
    }

    /** The coordinator can keep the offsets of a deleted topic for some time. */
    private static boolean isDeleted(KafkaErrorDetails failure) {
        return failure.error() == KafkaError.UNKNOWN_TOPIC_OR_PARTITION
                || failure.error() == KafkaError.UNKNOWN_TOPIC_ID;
    }

    private static Lag lag(Position position, ReadableRange range) {
        return new Lag(
                position.groupId(),
                new TopicPartition(
                        position.partition().topic().value(),
                        position.partition().partition()),
                position.committed(),
                range.offsets().highWatermark(),
                range.lagOf(position.committed()));
    }
}
