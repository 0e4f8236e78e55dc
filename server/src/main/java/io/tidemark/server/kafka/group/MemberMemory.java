package io.tidemark.server.kafka.group;

import io.tidemark.concurrent.MemoryBudget;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.GroupMaxSizeReachedException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupPartitionMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupRegularExpressionKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupTargetAssignmentMetadataKey;
import org.apache.kafka.coordinator.group.generated.GroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupStatePartitionMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupTargetAssignmentMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTargetAssignmentMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTopologyKey;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Estimates the memory for the members of the groups in one partition of {@code __consumer_offsets}, and refuses what
 * does not fit. Kafka's coordinator has no such limit. It counts the stored records, and the requests that the
 * coordinator is working on. Thread-safe.
 */
final class MemberMemory {
    private static final Logger LOG = LoggerFactory.getLogger(MemberMemory.class);

    private final MemoryBudget budget;
    private final Map<String, GroupSize> groups = new HashMap<>();

    private boolean hasWarned;

    /** The key for a member of a classic group. The coordinator keeps it from its join on, long before it stores it. */
    record ClassicMember(String memberId) {}

    /** The key for a member id that a classic group has handed out. The coordinator forgets it after a timeout. */
    record PromisedId(String memberId) {}

    /** The key for one of the two lists of offsets that a member of a Streams group reports. No record has them. */
    record TaskOffsets(String memberId, boolean areEndOffsets) {}

    /** The memory for one request, until the coordinator has answered it. */
    final class Admission implements AutoCloseable {
        private final String groupId;

        private Admission(String groupId) {
            this.groupId = groupId;
        }

        @Override
        public void close() {
            remove(groupId, this);
        }
    }

    /** @param budget shared by all partitions */
    MemberMemory(MemoryBudget budget) {
        this.budget = budget;
    }

    /**
     * Takes the memory for a request. A request that needs no more memory is always admitted. The last eighth of the
     * budget is only for groups that have members, so that they can go on while new groups are refused.
     *
     * @param replaced the key of the part that the request replaces, if the group has it
     * @throws GroupMaxSizeReachedException if the memory is not free
     * @throws io.tidemark.concurrent.CpuLimitException if the patterns of the group take too long. Nothing has changed.
     */
    Admission admit(String groupId, Object replaced, GroupPart wanted, PartitionCounts topics) {
        Map<String, List<String>> matches = new HashMap<>();
        while (true) {
            Set<String> patterns;
            synchronized (this) {
                patterns = unmatchedPatterns(groupId, wanted, topics);
                patterns.removeAll(matches.keySet());
                if (patterns.isEmpty()) {
                    return admit(groupId, replaced, wanted, topics, matches);
                }
            }
            // A pattern can need seconds for all topics, so no lock is held.
            patterns.forEach(pattern -> matches.put(pattern, topics.matching(pattern)));
        }
    }

    private Admission admit(
            String groupId,
            Object replaced,
            GroupPart wanted,
            PartitionCounts topics,
            Map<String, List<String>> matches) {
        Admission admission = new Admission(groupId);
        GroupSize group = groups.computeIfAbsent(groupId, _ -> new GroupSize());
        boolean hasMembers =
                !group.members().isEmpty() || group.keys().stream().anyMatch(ClassicMember.class::isInstance);
        long before = group.sizeBytes();
        long subscribedBefore = group.subscribedBytes();
        group.put(admission, wanted.withBytes(Math.max(0, wanted.bytes() - group.bytesOf(replaced))));
        group.countSubscriptions(topics, matches);
        long growth = group.sizeBytes() - before;
        budget.add(growth);
        if (growth > 0 && budget.usedBytes() > budget.limitBytes() - (hasMembers ? 0 : budget.limitBytes() / 8)) {
            change(groupId, refused -> {
                refused.remove(admission);
                refused.resetSubscriptions(subscribedBefore);
            });
            throw refusal(groupId, growth);
        }
        return admission;
    }

    /** Returns the patterns that {@link #admit} would have to match. */
    synchronized Set<String> unmatchedPatterns(String groupId, GroupPart wanted, PartitionCounts topics) {
        return find(groupId).orElseGet(GroupSize::new).unmatchedPatterns(wanted, topics);
    }

    private GroupMaxSizeReachedException refusal(String groupId, long bytes) {
        if (!hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "rejecting new group members: stop unused consumers, or raise -Xmx," + " limitBytes={} group={}",
                    budget.limitBytes(),
                    groupId);
        }
        return new GroupMaxSizeReachedException("The member and its partitions need " + bytes
                + " bytes, but the server's memory for group members is full."
                + " Stop unused consumers, or give the server a larger heap.");
    }

    /** Returns whether a heartbeat of this member can assign partitions that are not counted yet. */
    synchronized boolean needsCount(GroupMember member, PartitionCounts topics) {
        return find(member.groupId())
                .filter(group -> group.members().contains(member) && !group.isCounted(topics))
                .isPresent();
    }

    synchronized boolean has(String groupId, Object key) {
        return find(groupId).filter(group -> group.keys().contains(key)).isPresent();
    }

    synchronized boolean hasNewProtocol(String groupId) {
        return find(groupId).filter(group -> !group.members().isEmpty()).isPresent();
    }

    /** Returns the stored members of a group that has one of the new protocols. */
    synchronized Set<GroupMember> members(String groupId) {
        return Set.copyOf(find(groupId).map(GroupSize::members).orElse(Set.of()));
    }

    /** Returns the ids of the share groups that have no member, and none that is joining. */
    synchronized List<String> emptyShareGroups() {
        return groups.entrySet().stream()
                .filter(group -> group.getValue().isEmpty()
                        && group.getValue().keys().contains(new ShareGroupMetadataKey().setGroupId(group.getKey())))
                .map(Map.Entry::getKey)
                .toList();
    }

    synchronized long sizeOf(String groupId) {
        return find(groupId).map(GroupSize::sizeBytes).orElse(0L);
    }

    /** Returns whether the members are far above the limit. Only a larger heap or an earlier release admits so many. */
    boolean isOverloaded() {
        return budget.usedBytes() > 2 * budget.limitBytes();
    }

    private Optional<GroupSize> find(String groupId) {
        return Optional.ofNullable(groups.get(groupId));
    }

    /** Counts something that the coordinator keeps, but has not stored. */
    synchronized void put(String groupId, Object key, GroupPart part) {
        change(groupId, group -> group.put(key, part));
    }

    /** Counts the offsets of a member until it leaves. Does nothing if it has left already. */
    synchronized void reported(GroupMember member, TaskOffsets key, GroupPart part) {
        if (has(member.groupId(), member.metadataKey())) {
            put(member.groupId(), key, part);
        }
    }

    /** Counts a classic member until a record of this generation, or of a later one, lacks it. */
    synchronized void joined(String groupId, ClassicMember member, int generation, GroupPart part) {
        change(groupId, group -> {
            group.put(member, part);
            group.setGeneration(generation);
        });
    }

    synchronized void remove(String groupId, Object key) {
        change(groupId, group -> group.remove(key));
    }

    /** Counts a record that the coordinator has written or loaded. */
    synchronized void apply(CoordinatorRecord record) {
        ApiMessage key = record.key();
        Optional<ApiMessage> value = Optional.ofNullable(record.value()).map(ApiMessageAndVersion::message);
        Optional<GroupMember> member = GroupMember.of(key);
        member.map(GroupMember::groupId)
                .or(() -> groupOf(key))
                .ifPresent(groupId -> change(groupId, group -> {
                    value.ifPresentOrElse(
                            present -> group.put(key, GroupPart.of(key, present)), () -> group.remove(key));
                    if (member.isPresent() && value.isPresent()) {
                        group.members().add(member.get());
                    } else if (member.isPresent() && key.equals(member.get().metadataKey())) {
                        group.members().remove(member.get());
                        group.remove(new TaskOffsets(member.get().memberId(), false));
                        group.remove(new TaskOffsets(member.get().memberId(), true));
                    } else if (key instanceof GroupMetadataKey) {
                        applyClassic(group, value.map(GroupMetadataValue.class::cast));
                    }
                }));
    }

    private static Optional<String> groupOf(ApiMessage key) {
        return switch (key) {
            case ConsumerGroupMetadataKey group -> Optional.of(group.groupId());
            case ConsumerGroupTargetAssignmentMetadataKey group -> Optional.of(group.groupId());
            case ConsumerGroupRegularExpressionKey group -> Optional.of(group.groupId());
            case ConsumerGroupPartitionMetadataKey group -> Optional.of(group.groupId());
            case StreamsGroupMetadataKey group -> Optional.of(group.groupId());
            case StreamsGroupTargetAssignmentMetadataKey group -> Optional.of(group.groupId());
            case StreamsGroupTopologyKey group -> Optional.of(group.groupId());
            case ShareGroupMetadataKey group -> Optional.of(group.groupId());
            case ShareGroupTargetAssignmentMetadataKey group -> Optional.of(group.groupId());
            case ShareGroupStatePartitionMetadataKey group -> Optional.of(group.groupId());
            case GroupMetadataKey group -> Optional.of(group.group());
            case null, default -> Optional.empty();
        };
    }

    /** The coordinator answers a join without waiting for its earlier records, which do not have the member yet. */
    private static void applyClassic(GroupSize group, Optional<GroupMetadataValue> stored) {
        if (stored.isEmpty()) {
            group.setGeneration(0);
            setClassicMembers(group, List.of());
        } else if (stored.get().generation() >= group.generation()) {
            setClassicMembers(group, stored.get().members());
        }
    }

    /** A record has only the chosen protocol of a member. So the estimate from its join stays, if there is one. */
    private static void setClassicMembers(GroupSize group, List<GroupMetadataValue.MemberMetadata> members) {
        Set<Object> gone = group.keys().stream()
                .filter(ClassicMember.class::isInstance)
                .collect(Collectors.toCollection(HashSet::new));
        for (GroupMetadataValue.MemberMetadata member : members) {
            ClassicMember key = new ClassicMember(member.memberId());
            if (!gone.remove(key)) {
                group.put(
                        key,
                        GroupPart.ofClassicMember(
                                member.memberId().length() + member.clientId().length(),
                                List.of(member.subscription())));
            }
        }
        gone.forEach(group::remove);
    }

    private void change(String groupId, Consumer<GroupSize> change) {
        GroupSize group = groups.computeIfAbsent(groupId, _ -> new GroupSize());
        long before = group.sizeBytes();
        change.accept(group);
        group.forgetUnusedSubscriptions();
        budget.add(group.sizeBytes() - before);
        if (group.keys().isEmpty()) {
            groups.remove(groupId);
        }
    }

    synchronized void clear() {
        groups.values().forEach(group -> budget.release(group.sizeBytes()));
        groups.clear();
    }
}
