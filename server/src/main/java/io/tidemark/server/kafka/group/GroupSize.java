package io.tidemark.server.kafka.group;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The estimated memory of one group, without its offsets. It counts the partitions that the group subscribes to, also
 * before they are assigned. Not thread-safe.
 */
final class GroupSize {
    /** The maps and timers of an empty group. */
    static final int GROUP_BYTES = 1_500;

    private final Map<Object, GroupPart> parts = new HashMap<>();
    private final Map<String, List<String>> topicsOfPatterns = new HashMap<>();
    private final Set<GroupMember> members = new HashSet<>();
    private long bytes;
    private long assignmentBytes;
    private long subscribedBytes;
    private boolean isCounted;
    private long topicsVersion = -1;
    private int generation;

    long sizeBytes() {
        return parts.isEmpty() ? 0 : GROUP_BYTES + bytes + Math.max(assignmentBytes, subscribedBytes);
    }

    /** Returns the stored members, if the group has one of the new protocols. */
    Set<GroupMember> members() {
        return members;
    }

    /** Returns the generation of the last answered join, if the group is classic. */
    int generation() {
        return generation;
    }

    void setGeneration(int joined) {
        generation = joined;
    }

    Set<Object> keys() {
        return parts.keySet();
    }

    long bytesOf(Object key) {
        return Optional.ofNullable(parts.get(key)).map(GroupPart::bytes).orElse(0L);
    }

    void put(Object key, GroupPart part) {
        remove(key);
        parts.put(key, part);
        bytes += part.bytes();
        assignmentBytes += part.assignmentBytes();
        isCounted &= !part.subscribes();
    }

    void remove(Object key) {
        GroupPart part = parts.remove(key);
        if (part != null) {
            bytes -= part.bytes();
            assignmentBytes -= part.assignmentBytes();
            isCounted &= !part.subscribes();
        }
    }

    /** Returns whether no member of the new protocols is left, and none is joining. */
    boolean isEmpty() {
        return members.isEmpty() && parts.keySet().stream().noneMatch(MemberMemory.Admission.class::isInstance);
    }

    void forgetUnusedSubscriptions() {
        if (isEmpty()) {
            subscribedBytes = 0;
            isCounted = false;
            topicsOfPatterns.clear();
        }
    }

    boolean isCounted(PartitionCounts topics) {
        return isCounted && topicsVersion == topics.version();
    }

    long subscribedBytes() {
        return subscribedBytes;
    }

    /** Takes back the result of {@link #countSubscriptions}, after a refusal. */
    void resetSubscriptions(long earlierBytes) {
        subscribedBytes = earlierBytes;
        isCounted = false;
    }

    /** Returns the patterns of this group and of a new part, unless it is known which of these topics they match. */
    Set<String> unmatchedPatterns(GroupPart wanted, PartitionCounts topics) {
        Set<String> patterns = new HashSet<>(Set.of(wanted.pattern()));
        parts.values().forEach(part -> patterns.add(part.pattern()));
        patterns.remove("");
        if (topicsVersion == topics.version()) {
            patterns.removeAll(topicsOfPatterns.keySet());
        }
        return patterns;
    }

    /**
     * Finds how many partitions the coordinator would assign with these topics.
     *
     * @param newMatches the topics of each of the {@link #unmatchedPatterns}
     */
    void countSubscriptions(PartitionCounts topics, Map<String, List<String>> newMatches) {
        if (isCounted(topics)) {
            return;
        }
        Set<String> names = new HashSet<>();
        Set<String> patterns = new HashSet<>();
        long sum = 0;
        for (GroupPart part : parts.values()) {
            names.addAll(part.topics());
            patterns.add(part.pattern());
            for (List<String> sources : part.subtopologies()) {
                sum += assignedBytes(sources.stream().mapToInt(topics::of).max().orElse(0));
            }
        }
        patterns.remove("");
        topicsOfPatterns.putAll(newMatches);
        topicsOfPatterns.keySet().retainAll(patterns);
        for (List<String> matches : topicsOfPatterns.values()) {
            names.addAll(matches);
            sum += (long) matches.size() * GroupPart.TOPIC_BYTES;
        }
        subscribedBytes = sum
                + names.stream()
                        .mapToLong(name -> assignedBytes(topics.of(name)))
                        .sum();
        topicsVersion = topics.version();
        isCounted = true;
    }

    private static long assignedBytes(int partitions) {
        return partitions == 0 ? 0 : GroupPart.TOPIC_BYTES + (long) partitions * GroupPart.PARTITION_BYTES;
    }
}
