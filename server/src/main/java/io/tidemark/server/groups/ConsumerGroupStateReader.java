package io.tidemark.server.groups;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Reads consumer groups and their lag. Thread-safe. */
final class ConsumerGroupStateReader {
    private final Admin admin;

    ConsumerGroupStateReader(Admin admin) {
        this.admin = admin;
    }

    /**
     * The lag of a group in one partition.
     *
     * @param member the member that reads the partition; empty if there is none
     */
    record Lag(TopicPartition partition, long committed, long end, Optional<MemberDescription> member) {
        long records() {
            return Math.max(0, end - committed);
        }
    }

    /** Returns the ids of all consumer groups in alphabetical order. */
    List<String> ids() throws ExecutionException, InterruptedException {
        return admin.listGroups(ListGroupsOptions.forConsumerGroups()).all().get().stream()
                .map(GroupListing::groupId)
                .sorted()
                .toList();
    }

    Map<String, ConsumerGroupDescription> describe(List<String> ids) throws ExecutionException, InterruptedException {
        return admin.describeConsumerGroups(ids).all().get();
    }

    /** Returns the lag in all partitions for which the group has committed an offset, ordered by partition. */
    List<Lag> lags(ConsumerGroupDescription group) throws ExecutionException, InterruptedException {
        Map<TopicPartition, OffsetAndMetadata> committed = new HashMap<>(admin.listConsumerGroupOffsets(group.groupId())
                .partitionsToOffsetAndMetadata()
                .get());
        committed.values().removeIf(offset -> offset == null);
        // Skip the offsets of deleted topics. The coordinator can still have them for some time.
        Set<String> topics = admin.listTopics(new ListTopicsOptions().listInternal(true))
                .names()
                .get();
        committed.keySet().removeIf(partition -> !topics.contains(partition.topic()));
        Map<TopicPartition, Long> ends = offsets(List.copyOf(committed.keySet()), OffsetSpec.latest());
        Map<TopicPartition, MemberDescription> members = new HashMap<>();
        group.members()
                .forEach(member ->
                        member.assignment().topicPartitions().forEach(partition -> members.put(partition, member)));
        List<Lag> lags = new ArrayList<>();
        committed.forEach((partition, offset) -> lags.add(new Lag(
                partition,
                offset.offset(),
                ends.getOrDefault(partition, offset.offset()),
                Optional.ofNullable(members.get(partition)))));
        lags.sort(Comparator.comparing((Lag lag) -> lag.partition().topic())
                .thenComparing(lag -> lag.partition().partition()));
        return lags;
    }

    /**
     * Returns the offset that {@code spec} selects in each partition; -1 if {@code spec} is a time after the last
     * record.
     */
    Map<TopicPartition, Long> offsets(List<TopicPartition> partitions, OffsetSpec spec)
            throws ExecutionException, InterruptedException {
        Map<TopicPartition, OffsetSpec> asked = new HashMap<>();
        partitions.forEach(partition -> asked.put(partition, spec));
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (Map.Entry<TopicPartition, ListOffsetsResultInfo> found :
                admin.listOffsets(asked).all().get().entrySet()) {
            offsets.put(found.getKey(), found.getValue().offset());
        }
        return offsets;
    }
}
