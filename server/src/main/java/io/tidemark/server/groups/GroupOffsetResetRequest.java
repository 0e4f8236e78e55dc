package io.tidemark.server.groups;

import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.json.JsonFieldReader;
import io.tidemark.api.json.TimestampParser;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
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
    Map<TopicPartition, Long> apply(Admin admin, String groupId) throws ExecutionException, InterruptedException {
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
            ConsumerGroupStateReader reader = new ConsumerGroupStateReader(admin);
            offsets.putAll(reader.offsets(partitions, OffsetSpec.forTimestamp(timestampMs.orElseThrow())));
            // The lookup by timestamp finds no offset if all records are older. Then move the group to the end of the
            // partition.
            Map<TopicPartition, Long> ends = reader.offsets(partitions, OffsetSpec.latest());
            offsets.replaceAll((each, found) -> found < 0 ? ends.getOrDefault(each, 0L) : found);
        }
        Map<TopicPartition, OffsetAndMetadata> committed = new HashMap<>();
        offsets.forEach((each, next) -> committed.put(each, new OffsetAndMetadata(next)));
        admin.alterConsumerGroupOffsets(groupId, committed).all().get();
        return offsets;
    }
}
