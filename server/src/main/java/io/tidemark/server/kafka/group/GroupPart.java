package io.tidemark.server.kafka.group;

import io.tidemark.server.kafka.network.ClientPattern;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidRegularExpression;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskOffset;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupCurrentMemberAssignmentValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupCurrentMemberAssignmentValue.TopicPartitions;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupRegularExpressionValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupTargetAssignmentMemberValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupTargetAssignmentMemberValue.TopicPartition;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupCurrentMemberAssignmentValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupStatePartitionMetadataValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupTargetAssignmentMemberValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupCurrentMemberAssignmentValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTargetAssignmentMemberValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTopologyValue;

/**
 * An estimate of what Kafka's coordinator keeps for one record of a group, or will keep for one request.
 *
 * @param bytes the memory beside assignments
 * @param assignmentBytes the memory for partitions that are assigned already
 * @param topics the names in a subscription
 * @param pattern the regular expression of a subscription, or an empty string
 * @param subtopologies the source topics of each subtopology of a Streams application
 */
record GroupPart(
        long bytes, long assignmentBytes, List<String> topics, String pattern, List<List<String>> subtopologies) {
    /** An assigned partition is in the target and in the current assignment, and in an index of each. */
    static final int PARTITION_BYTES = 200;

    /** A topic of a subscription or an assignment, with its entries in the group's maps. */
    static final int TOPIC_BYTES = 200;

    private static final int RECORD_BYTES = 400;
    private static final int SET_ENTRY_BYTES = 56;

    /** A text or an array is in the request or record, in the coordinator, and in the keys of this estimate. */
    private static final int COPIES = 3;

    static GroupPart ofBytes(long bytes) {
        return new GroupPart(bytes, 0, List.of(), "", List.of());
    }

    /** Returns the part for a record that is no offset and no tombstone. */
    static GroupPart of(ApiMessage key, ApiMessage value) {
        long bytes = RECORD_BYTES + COPIES * sizeOf(key);
        return switch (value) {
            case ConsumerGroupTargetAssignmentMemberValue target ->
                assigned(bytes, target.topicPartitions().stream().map(TopicPartition::partitions));
            case ConsumerGroupCurrentMemberAssignmentValue current ->
                assigned(
                        bytes,
                        Stream.of(current.assignedPartitions(), current.partitionsPendingRevocation())
                                .flatMap(List::stream)
                                .map(TopicPartitions::partitions));
            case StreamsGroupTargetAssignmentMemberValue target ->
                assigned(
                        bytes,
                        Stream.of(target.activeTasks(), target.standbyTasks(), target.warmupTasks())
                                .flatMap(List::stream)
                                .map(StreamsGroupTargetAssignmentMemberValue.TaskIds::partitions));
            case StreamsGroupCurrentMemberAssignmentValue current ->
                assigned(
                        bytes,
                        Stream.of(current.activeTasks(), current.standbyTasks(), current.activeTasksPendingRevocation())
                                .flatMap(List::stream)
                                .map(StreamsGroupCurrentMemberAssignmentValue.TaskIds::partitions));
            case ShareGroupTargetAssignmentMemberValue target ->
                assigned(
                        bytes,
                        target.topicPartitions().stream()
                                .map(ShareGroupTargetAssignmentMemberValue.TopicPartition::partitions));
            case ShareGroupCurrentMemberAssignmentValue current ->
                assigned(
                        bytes,
                        current.assignedPartitions().stream()
                                .map(ShareGroupCurrentMemberAssignmentValue.TopicPartitions::partitions));
            // This record names each partition that the group has ever had, and stays when the members have left.
            case ShareGroupStatePartitionMetadataValue state ->
                ofBytes(bytes
                        + Stream.concat(state.initializingTopics().stream(), state.initializedTopics().stream())
                                .mapToLong(topic ->
                                        TOPIC_BYTES + (long) topic.partitions().size() * SET_ENTRY_BYTES)
                                .sum());
            case ConsumerGroupRegularExpressionValue resolved ->
                new GroupPart(bytes, (long) resolved.topics().size() * TOPIC_BYTES, List.of(), "", List.of());
            case GroupMetadataValue classic ->
                ofBytes(bytes
                        + classic.members().stream()
                                .mapToLong(member -> member.assignment().length)
                                .sum());
            default -> ofMetadata(bytes + COPIES * sizeOf(value), value);
        };
    }

    /** Returns the part for a record whose value is kept whole, such as a member's subscription or a topology. */
    private static GroupPart ofMetadata(long bytes, ApiMessage value) {
        return switch (value) {
            case ConsumerGroupMemberMetadataValue member -> {
                String pattern = Objects.requireNonNullElse(member.subscribedTopicRegex(), "");
                List<String> topics = member.subscribedTopicNames();
                yield new GroupPart(
                        bytes + (long) topics.size() * TOPIC_BYTES + patternBytes(pattern),
                        0,
                        topics,
                        pattern,
                        List.of());
            }
            case ShareGroupMemberMetadataValue member -> {
                List<String> topics = member.subscribedTopicNames();
                yield ofBytes(bytes + (long) topics.size() * TOPIC_BYTES).withTopics(topics);
            }
            // A topology has many short lists and names.
            case StreamsGroupTopologyValue topology ->
                new GroupPart(
                        bytes + 16 * sizeOf(value),
                        0,
                        List.of(),
                        "",
                        topology.subtopologies().stream()
                                .map(GroupPart::sources)
                                .toList());
            default -> ofBytes(bytes);
        };
    }

    /**
     * Returns the part for a member of a classic group.
     *
     * @param textChars the length of its ids
     * @param metadata its subscription for each protocol that it offers
     */
    static GroupPart ofClassicMember(int textChars, List<byte[]> metadata) {
        long bytes = 3L * RECORD_BYTES + (long) COPIES * textChars;
        int topics = 0;
        for (byte[] subscription : metadata) {
            bytes += TOPIC_BYTES + subscription.length;
            topics = Math.max(topics, topicCount(subscription));
        }
        // The coordinator parses the names of the topics, but shares them within a group.
        return ofBytes(bytes + (long) topics * TOPIC_BYTES / 2);
    }

    /** Returns the part for the offsets of a Streams member's tasks. In the worst case, each has a map of its own. */
    static GroupPart ofTaskOffsets(List<TaskOffset> offsets) {
        return ofBytes(offsets.stream()
                .mapToLong(offset ->
                        TOPIC_BYTES + (long) COPIES * offset.subtopologyId().length())
                .sum());
    }

    /** A consumer's subscription begins with a version and the number of its topics. Each name has at least 2 bytes. */
    private static int topicCount(byte[] subscription) {
        int count = subscription.length < Short.BYTES + Integer.BYTES
                ? 0
                : ByteBuffer.wrap(subscription).getInt(Short.BYTES);
        return count >= 0 && count <= subscription.length / Short.BYTES ? count : 0;
    }

    private static GroupPart assigned(long bytes, Stream<List<Integer>> partitionsOfTopics) {
        long both = partitionsOfTopics
                .mapToLong(partitions -> TOPIC_BYTES + (long) partitions.size() * PARTITION_BYTES)
                .sum();
        return new GroupPart(bytes, both / 2, List.of(), "", List.of());
    }

    private static List<String> sources(StreamsGroupTopologyValue.Subtopology subtopology) {
        return Stream.concat(
                        subtopology.sourceTopics().stream(),
                        subtopology.repartitionSourceTopics().stream().map(StreamsGroupTopologyValue.TopicInfo::name))
                .toList();
    }

    private static long patternBytes(String pattern) {
        try {
            return pattern.isEmpty() ? 0 : ClientPattern.of(pattern).sizeBytes();
        } catch (InvalidRegularExpression storedByEarlierRelease) {
            return 0;
        }
    }

    private static long sizeOf(ApiMessage message) {
        return message.size(new ObjectSerializationCache(), message.highestSupportedVersion());
    }

    boolean subscribes() {
        return !topics.isEmpty() || !pattern.isEmpty() || !subtopologies.isEmpty();
    }

    GroupPart withBytes(long newBytes) {
        return new GroupPart(newBytes, assignmentBytes, topics, pattern, subtopologies);
    }

    GroupPart withTopics(List<String> newTopics) {
        return new GroupPart(bytes, assignmentBytes, newTopics, pattern, subtopologies);
    }
}
