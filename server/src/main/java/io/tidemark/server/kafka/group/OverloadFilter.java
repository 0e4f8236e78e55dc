package io.tidemark.server.kafka.group;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.generated.GroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue;

/**
 * Leaves out the members of groups during a load, while the memory for members is overloaded. So a server starts with
 * any stored groups. They keep their offsets, and their members join again if there is room. Used by one thread.
 */
final class OverloadFilter {
    private final MemberMemory memory;

    /** The members that the log has but the coordinator has not, for each group. A group is left out as a whole. */
    private final Map<String, Set<GroupMember>> leftOut = new HashMap<>();

    private final Set<String> emptiedClassicGroups = new HashSet<>();

    OverloadFilter(MemberMemory memory) {
        this.memory = memory;
    }

    /** Returns what the coordinator gets in place of a stored record. */
    List<CoordinatorRecord> apply(CoordinatorRecord record) {
        if (record.key() instanceof GroupMetadataKey key) {
            emptiedClassicGroups.remove(key.group());
            if (record.value() != null
                    && record.value().message() instanceof GroupMetadataValue classic
                    && !classic.members().isEmpty()
                    && memory.isOverloaded()) {
                emptiedClassicGroups.add(key.group());
                classic.setMembers(List.of()).setLeader(null).setProtocol(null);
            }
        }
        return GroupMember.of(record.key()).map(member -> apply(record, member)).orElse(List.of(record));
    }

    private List<CoordinatorRecord> apply(CoordinatorRecord record, GroupMember member) {
        Set<GroupMember> members = leftOut.get(member.groupId());
        if (members == null) {
            return record.value() == null || !memory.isOverloaded() ? List.of(record) : leaveOut(member);
        }
        if (record.value() != null) {
            members.add(member);
        } else if (record.key().equals(member.metadataKey())) {
            boolean wasLeftOut = members.remove(member);
            if (wasLeftOut && members.isEmpty()) {
                leftOut.remove(member.groupId());
            }
        }
        return List.of();
    }

    private List<CoordinatorRecord> leaveOut(GroupMember member) {
        Set<GroupMember> members = new HashSet<>(memory.members(member.groupId()));
        members.add(member);
        leftOut.put(member.groupId(), members);
        return members.stream().flatMap(each -> each.tombstones().stream()).toList();
    }

    /** Returns the keys of the stored records that the coordinator has not got, in the order for their deletion. */
    List<ApiMessage> keysToDelete() {
        return leftOut.values().stream()
                .flatMap(Set::stream)
                .flatMap(member -> member.keys().stream())
                .toList();
    }

    int groupsWithoutMembers() {
        return leftOut.size() + emptiedClassicGroups.size();
    }
}
