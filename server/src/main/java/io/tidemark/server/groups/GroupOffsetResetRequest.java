package io.tidemark.server.groups;

import io.tidemark.Log;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.json.RequestBinder;
import io.tidemark.api.json.SeekReport;
import io.tidemark.api.json.TimestampParser;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.delivery.SeekEffect;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.ListOffsetsRequest;
import io.tidemark.log.ListOffsetsRequest.OffsetQuery;
import io.tidemark.log.ListOffsetsService;
import io.tidemark.log.PartitionOffsets;
import io.tidemark.log.PartitionOffsetsAndSize;
import io.tidemark.log.PartitionOffsetsAndSizeReader;
import io.tidemark.topic.TopicName;
import io.tidemark.wire.OffsetReset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * A request to move the committed offsets of a group.
 *
 * @param partition empty for all partitions of the topic
 * @param timestampMs the group continues with the first record at or after this time
 * @param offsets by partition, the record with which the group continues. Empty if there is a timestamp.
 */
record GroupOffsetResetRequest(
        String topic,
        Optional<Integer> partition,
        Optional<Long> timestampMs,
        Map<Integer, Long> offsets,
        SeekReport report) {

    static GroupOffsetResetRequest read(String text) {
        OffsetReset reset = RequestBinder.read(text, OffsetReset.class);
        Optional<Integer> partition = reset.partitionId();
        Optional<Long> timestamp = reset.timestamp()
                .map(value -> TimestampParser.parse(value.asText())
                        .orElseThrow(() ->
                                RequestBinder.invalid("timestamp", "is not a time: " + TimestampParser.EXPECTED)));
        Optional<Long> offset = reset.offset();
        Map<Integer, Long> offsets = listedOffsets(reset.partitions());
        boolean isClear = offsets.isEmpty()
                ? timestamp.isPresent() != offset.isPresent() && (offset.isEmpty() || partition.isPresent())
                : timestamp.isEmpty() && offset.isEmpty() && partition.isEmpty();
        if (!isClear) {
            throw new HttpErrorException(
                    new HttpError(40000, "Specify either timestamp, or both partition_id and offset, or partitions."));
        }
        offset.ifPresent(next -> offsets.put(partition.orElseThrow(), next));
        return new GroupOffsetResetRequest(
                reset.topicName(),
                partition,
                timestamp,
                offsets,
                new SeekReport(timestamp.isPresent(), reset.validateOnly().orElse(false), reset.allow()));
    }

    private static Map<Integer, Long> listedOffsets(List<OffsetReset.Partition> partitions) {
        Map<Integer, Long> offsets = new HashMap<>();
        for (OffsetReset.Partition entry : partitions) {
            if (offsets.containsKey(entry.partitionId())) {
                throw RequestBinder.invalid(
                        "partitions", offsets.size(), "partition_id", "is the same as in an earlier entry");
            }
            offsets.put(entry.partitionId(), entry.offset());
        }
        return offsets;
    }

    /** Moves the committed offsets of the group, and returns the new offsets. Fails if the group has members. */
    Map<TopicPartition, Long> apply(Admin admin, Log log, String groupId)
            throws ExecutionException, InterruptedException {
        TopicName name = HttpErrorConverter.valueOf(TopicName.parse(topic));
        Map<TopicPartition, Long> targets = new TreeMap<>(Comparator.comparingInt(TopicPartition::partition));
        offsets.forEach((number, next) -> targets.put(new TopicPartition(topic, number), next));
        if (timestampMs.isPresent()) {
            targets.putAll(offsetsAt(log.lookups(), name, partitions(admin), timestampMs.get()));
        }
        Map<TopicPartition, OffsetAndMetadata> committed = new HashMap<>();
        targets.forEach((each, next) -> committed.put(each, new OffsetAndMetadata(next)));
        Map<TopicPartition, OffsetAndMetadata> before = admin.listConsumerGroupOffsets(groupId)
                .partitionsToOffsetAndMetadata()
                .get();
        boolean isNew = before.keySet().stream().noneMatch(each -> each.topic().equals(topic));
        if (report.approves(effects(log.partitions(), name, targets, before), isNew)) {
            admin.alterConsumerGroupOffsets(groupId, committed).all().get();
        }
        return targets;
    }

    /** A partition without a commit counts as unread. */
    private List<SeekEffect> effects(
            PartitionOffsetsAndSizeReader partitions,
            TopicName name,
            Map<TopicPartition, Long> targets,
            Map<TopicPartition, OffsetAndMetadata> before) {
        Iterator<ResultOrError<PartitionOffsetsAndSize>> logs = partitions
                .status(targets.keySet().stream()
                        .map(each -> new io.tidemark.topic.TopicPartition(name, each.partition()))
                        .toList())
                .iterator();
        List<SeekEffect> effects = new ArrayList<>();
        targets.forEach((each, offset) -> {
            PartitionOffsets log = valueOf(logs.next()).offsets();
            Optional<Long> previous = Optional.ofNullable(before.get(each)).map(OffsetAndMetadata::offset);
            long next = Math.max(log.logStartOffset(), Math.min(log.highWatermark(), previous.orElse(0L)));
            effects.add(
                    SeekEffect.of(each.partition(), previous, next, log.highWatermark() - next, offset, log.dropped()));
        });
        return effects;
    }

    private List<TopicPartition> partitions(Admin admin) throws ExecutionException, InterruptedException {
        if (partition.isPresent()) {
            return List.of(new TopicPartition(topic, partition.get()));
        }
        int count = admin.describeTopics(List.of(topic)).allTopicNames().get().values().stream()
                .mapToInt(found -> found.partitions().size())
                .sum();
        return IntStream.range(0, count)
                .mapToObj(number -> new TopicPartition(topic, number))
                .toList();
    }

    /** Returns the offset of the first record at or after the time, or the end of a partition that has none. */
    private static Map<TopicPartition, Long> offsetsAt(
            ListOffsetsService lookups, TopicName name, List<TopicPartition> partitions, long timeMs) {
        List<OffsetQuery> queries = partitions.stream()
                .map(each -> new OffsetQuery(
                        new io.tidemark.topic.TopicPartition(name, each.partition()), timeMs, Optional.empty()))
                .toList();
        List<ResultOrError<Long>> found =
                lookups.findOffsetsOrEnd(new ListOffsetsRequest(IsolationLevel.READ_UNCOMMITTED, false, queries));
        Map<TopicPartition, Long> targets = new HashMap<>();
        for (int i = 0; i < partitions.size(); i++) {
            targets.put(partitions.get(i), valueOf(found.get(i)));
        }
        return targets;
    }

    /** All routes of groups use one code for things that do not exist. */
    private static <T> T valueOf(ResultOrError<T> result) {
        if (result instanceof ResultOrError.Failure<T> failure
                && failure.details().error() == KafkaError.UNKNOWN_TOPIC_OR_PARTITION) {
            throw new HttpErrorException(new HttpError(40400, failure.details().message()));
        }
        return HttpErrorConverter.valueOf(result);
    }
}
