package io.tidemark.server.kafka.group;

import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupCurrentMemberAssignmentKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupTargetAssignmentMemberKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupCurrentMemberAssignmentKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupTargetAssignmentMemberKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupCurrentMemberAssignmentKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTargetAssignmentMemberKey;

/** A member of a group of the new protocols. Three records in {@code __consumer_offsets} describe it. */
record GroupMember(String groupId, String memberId, Protocol protocol) {
    enum Protocol {
        CONSUMER,
        STREAMS,
        SHARE
    }

    /** Returns the member that a record describes, if it describes one. */
    static Optional<GroupMember> of(ApiMessage key) {
        return switch (key) {
            case ConsumerGroupCurrentMemberAssignmentKey member ->
                of(member.groupId(), member.memberId(), Protocol.CONSUMER);
            case ConsumerGroupTargetAssignmentMemberKey member ->
                of(member.groupId(), member.memberId(), Protocol.CONSUMER);
            case ConsumerGroupMemberMetadataKey member -> of(member.groupId(), member.memberId(), Protocol.CONSUMER);
            case StreamsGroupCurrentMemberAssignmentKey member ->
                of(member.groupId(), member.memberId(), Protocol.STREAMS);
            case StreamsGroupTargetAssignmentMemberKey member ->
                of(member.groupId(), member.memberId(), Protocol.STREAMS);
            case StreamsGroupMemberMetadataKey member -> of(member.groupId(), member.memberId(), Protocol.STREAMS);
            case ShareGroupCurrentMemberAssignmentKey member -> of(member.groupId(), member.memberId(), Protocol.SHARE);
            case ShareGroupTargetAssignmentMemberKey member -> of(member.groupId(), member.memberId(), Protocol.SHARE);
            case ShareGroupMemberMetadataKey member -> of(member.groupId(), member.memberId(), Protocol.SHARE);
            default -> Optional.empty();
        };
    }

    private static Optional<GroupMember> of(String groupId, String memberId, Protocol protocol) {
        return Optional.of(new GroupMember(groupId, memberId, protocol));
    }

    /** Returns the key of the record that is written first and deleted last. */
    ApiMessage metadataKey() {
        return keys().get(2);
    }

    /** Returns the records that remove this member, in the order that the coordinator demands. */
    List<CoordinatorRecord> tombstones() {
        return keys().stream().map(CoordinatorRecord::tombstone).toList();
    }

    List<ApiMessage> keys() {
        return switch (protocol) {
            case CONSUMER ->
                List.of(
                        new ConsumerGroupCurrentMemberAssignmentKey()
                                .setGroupId(groupId)
                                .setMemberId(memberId),
                        new ConsumerGroupTargetAssignmentMemberKey()
                                .setGroupId(groupId)
                                .setMemberId(memberId),
                        new ConsumerGroupMemberMetadataKey().setGroupId(groupId).setMemberId(memberId));
            case STREAMS ->
                List.of(
                        new StreamsGroupCurrentMemberAssignmentKey()
                                .setGroupId(groupId)
                                .setMemberId(memberId),
                        new StreamsGroupTargetAssignmentMemberKey()
                                .setGroupId(groupId)
                                .setMemberId(memberId),
                        new StreamsGroupMemberMetadataKey().setGroupId(groupId).setMemberId(memberId));
            case SHARE ->
                List.of(
                        new ShareGroupCurrentMemberAssignmentKey()
                                .setGroupId(groupId)
                                .setMemberId(memberId),
                        new ShareGroupTargetAssignmentMemberKey()
                                .setGroupId(groupId)
                                .setMemberId(memberId),
                        new ShareGroupMemberMetadataKey().setGroupId(groupId).setMemberId(memberId));
        };
    }
}
