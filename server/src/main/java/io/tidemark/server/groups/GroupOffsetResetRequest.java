package io.tidemark.server.groups;

import io.tidemark.Tidemark;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.json.JsonFieldReader;
import io.tidemark.api.json.TimestampParser;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.ListOffsetsRequest;
import io.tidemark.log.ListOffsetsRequest.OffsetQuery;
import io.tidemark.record.KafkaError;
import io.tidemark.record.ResultOrError;
import io.tidemark.topic.TopicName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
 * @param offset the group continues with this record. Either {@code offset} or {@code timestampMs} is present.
 */
record GroupOffsetResetRequest(
        String topic, Optional<Integer> partition, Optional<Long> timestampMs, Optional<Long> offset) {

    static GroupOffsetResetRequest read(String text) {
        JsonFieldReader body = JsonFieldReader.of(
                "The body", StrictJsonMapper.read(text), List.of("topic_name", "partition_id", "timestamp", "offset"));
        Optional<Integer> partition =
                body.number("partition_id", 0, Integer.MAX_VALUE).map(Long::intValue);
        Optional<Long> timestamp = body.value("timestamp")
                .map(value -> TimestampParser.parse(value.asText())
                        .orElseThrow(() -> body.invalid("timestamp", TimestampParser.EXPECTED)));
        Optional<Long> offset = body.number("offset", 0, Long.MAX_VALUE);
        if (timestamp.isPresent() == offset.isPresent() || (offset.isPresent() && partition.isEmpty())) {
            throw new HttpErrorException(
                    new HttpError(40000, "Give either timestamp, or both partition_id and offset."));
        }
        return new GroupOffsetResetRequest(
                body.required("topic_name", body.text("topic_name")), partition, timestamp, offset);
    }

    /** Moves the committed offsets of the group, and returns the new offsets. Fails if the group has members. */
    Map<TopicPartition, Long> apply(Admin admin, Tidemark tidemark, String groupId)
            throws ExecutionException, InterruptedException {
        List<TopicPartition> partitions =
                partition.map(only -> List.of(new TopicPartition(topic, only))).orElse(List.of());
        if (partitions.isEmpty()) {
            int count = admin.describeTopics(List.of(topic)).allTopicNames().get().values().stream()
                    .mapToInt(found -> found.partitions().size())
                    .sum();
            partitions = IntStream.range(0, count)
                    .mapToObj(number -> new TopicPartition(topic, number))
                    .toList();
        }
        Map<TopicPartition, Long> offsets = new HashMap<>();
        if (offset.isPresent()) {
            partitions.forEach(each -> offsets.put(each, offset.get()));
        } else {
            offsets.putAll(offsetsAt(tidemark, partitions, timestampMs.orElseThrow()));
        }
        Map<TopicPartition, OffsetAndMetadata> committed = new HashMap<>();
        offsets.forEach((each, next) -> committed.put(each, new OffsetAndMetadata(next)));
        admin.alterConsumerGroupOffsets(groupId, committed).all().get();
        return offsets;
    }

    /** Returns the offset of the first record at or after the time, or the end of a partition that has none. */
    private Map<TopicPartition, Long> offsetsAt(Tidemark tidemark, List<TopicPartition> partitions, long timeMs) {
        TopicName name = HttpErrorConverter.valueOf(TopicName.parse(topic));
        List<OffsetQuery> queries = partitions.stream()
                .map(each -> new OffsetQuery(
                        new io.tidemark.topic.TopicPartition(name, each.partition()), timeMs, Optional.empty()))
                .toList();
        List<ResultOrError<Long>> found =
                tidemark.findOffsetsOrEnd(new ListOffsetsRequest(IsolationLevel.READ_UNCOMMITTED, false, queries));
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (int i = 0; i < partitions.size(); i++) {
            if (found.get(i) instanceof ResultOrError.Failure<Long> failure
                    && failure.details().error() == KafkaError.UNKNOWN_TOPIC_OR_PARTITION) {
                // All routes of groups use this one code for things that do not exist.
                throw new HttpErrorException(
                        new HttpError(40400, failure.details().message()));
            }
            offsets.put(partitions.get(i), HttpErrorConverter.valueOf(found.get(i)));
        }
        return offsets;
    }
}
