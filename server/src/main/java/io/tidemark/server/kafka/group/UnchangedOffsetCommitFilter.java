package io.tidemark.server.kafka.group;

import io.tidemark.concurrent.HeapShare;
import io.tidemark.concurrent.LruCache;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.coordinator.group.GroupCoordinator;

/**
 * Recognizes offset commits that change nothing, so that they are not written to the stores. Consumers send a commit
 * every 5 seconds, also if there are no new records. Thread-safe.
 */
final class UnchangedOffsetCommitFilter {
    /** After this time, an unchanged offset commit is stored again, so that the committed offsets do not expire. */
    private static final Duration REFRESH = Duration.ofHours(1);

    /** The memory for one entry of either cache. */
    private static final int ENTRY_BYTES = 128;

    private static final int NO_GENERATION = -1;

    /**
     * When each recent commit was stored. The key is a hash, because a commit can have megabytes.
     */
    private final LruCache<UUID, Instant> stored = new LruCache<>(HeapShare.SMALL_CACHE.bytes(), _ -> ENTRY_BYTES);

    /** Hashes of the ids of the group members that use the new consumer protocol (KIP-848). */
    private final LruCache<UUID, Boolean> modernMembers =
            new LruCache<>(HeapShare.SMALL_CACHE.bytes(), _ -> ENTRY_BYTES);

    private final Clock clock;

    UnchangedOffsetCommitFilter(Clock clock) {
        this.clock = clock;
    }

    /**
     * Remembers that this group member uses the new consumer protocol (KIP-848). Called for each of its heartbeats.
     *
     * <p>{@link #isMember} skips such members, because its check works only with the classic protocol. This is safe:
     * the coordinator checks their membership when {@link #committed} reads their offsets.
     */
    void heartbeat(String memberId) {
        modernMembers.put(hash(memberId), true);
    }

    /** Remembers an offset commit that was stored, so that an identical commit need not be stored again. */
    void stored(OffsetCommitRequestData commit) {
        stored.put(hash(commit), clock.instant());
    }

    /** Leaves out the metadata, which is most of a large commit. {@link #answer} compares it with the stored one. */
    private static UUID hash(OffsetCommitRequestData commit) {
        StringBuilder text = new StringBuilder(text(
                commit.groupId(),
                commit.memberId(),
                commit.generationIdOrMemberEpoch(),
                commit.retentionTimeMs(),
                String.valueOf(commit.groupInstanceId())));
        for (OffsetCommitRequestTopic topic : commit.topics()) {
            text.append(topic.topicId());
            topic.partitions()
                    .forEach(each -> text.append(' ')
                            .append(each.partitionIndex())
                            .append('=')
                            .append(each.committedOffset()));
        }
        return hash(text.toString());
    }

    private static UUID hash(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Returns a success response if the commit repeats a recently stored one, and its sender may still commit. Returns
     * empty if the coordinator must handle the commit.
     */
    CompletableFuture<Optional<OffsetCommitResponseData>> answer(
            GroupCoordinator coordinator, RequestContext context, OffsetCommitRequestData commit) {
        boolean isRecent = stored.get(hash(commit))
                .filter(time -> Duration.between(time, clock.instant()).compareTo(REFRESH) < 0)
                .isPresent();
        if (!isRecent) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        // Admin tools and consumers that choose their own partitions commit without joining the group. Kafka allows
        // this only while the group has no members.
        CompletableFuture<Boolean> mayCommit = commit.generationIdOrMemberEpoch() == NO_GENERATION
                ? isEmptyGroup(coordinator, context, commit.groupId())
                : isMember(coordinator, context, commit);
        return mayCommit
                .thenCombine(
                        committed(coordinator, context, commit),
                        (isAllowed, committed) -> isAllowed && committed.equals(offsets(commit)))
                .thenApply(changesNothing -> changesNothing ? Optional.of(success(commit)) : Optional.empty());
    }

    /** Returns whether the group has no members. Asks twice, because each group protocol has its own request. */
    private static CompletableFuture<Boolean> isEmptyGroup(
            GroupCoordinator coordinator, RequestContext context, String groupId) {
        List<String> ids = List.of(groupId);
        return coordinator
                .describeGroups(context, ids)
                .thenCombine(
                        coordinator.consumerGroupDescribe(context, ids),
                        (classic, modern) -> isEmpty(classic.get(0).groupState())
                                || isEmpty(modern.get(0).groupState()));
    }

    private static boolean isEmpty(String groupState) {
        return GroupState.parse(groupState) == GroupState.EMPTY;
    }

    /**
     * Returns whether the commit comes from a current member of the group. Sends a heartbeat to find out. Like a
     * commit, the heartbeat also extends the session of the member.
     */
    private CompletableFuture<Boolean> isMember(
            GroupCoordinator coordinator, RequestContext context, OffsetCommitRequestData commit) {
        if (modernMembers.get(hash(commit.memberId())).isPresent()) {
            return CompletableFuture.completedFuture(true);
        }
        HeartbeatRequestData heartbeat = new HeartbeatRequestData()
                .setGroupId(commit.groupId())
                .setMemberId(commit.memberId())
                .setGroupInstanceId(commit.groupInstanceId())
                .setGenerationId(commit.generationIdOrMemberEpoch());
        return coordinator.heartbeat(context, heartbeat).thenApply(answer -> answer.errorCode() == Errors.NONE.code());
    }

    /** Returns the offsets of a commit as sorted strings, for comparison with the group's stored offsets. */
    private static List<String> offsets(OffsetCommitRequestData commit) {
        List<String> offsets = new ArrayList<>();
        for (OffsetCommitRequestTopic topic : commit.topics()) {
            for (OffsetCommitRequestPartition partition : topic.partitions()) {
                offsets.add(text(
                        topic.name(),
                        partition.partitionIndex(),
                        partition.committedOffset(),
                        partition.committedLeaderEpoch(),
                        Optional.ofNullable(partition.committedMetadata()).orElse("")));
            }
        }
        return offsets.stream().sorted().toList();
    }

    private static String text(String topic, Object... values) {
        return topic + " " + List.of(values);
    }

    /**
     * Returns the stored offsets of the commit's partitions. Leaves out one that a transaction may replace, or has
     * replaced without the coordinator knowing yet. A commit for it is never unchanged.
     */
    private static CompletableFuture<List<String>> committed(
            GroupCoordinator coordinator, RequestContext context, OffsetCommitRequestData commit) {
        OffsetFetchRequestGroup group = new OffsetFetchRequestGroup()
                .setGroupId(commit.groupId())
                .setMemberId(commit.memberId().isEmpty() ? null : commit.memberId())
                .setMemberEpoch(commit.generationIdOrMemberEpoch())
                .setTopics(commit.topics().stream()
                        .map(topic -> new OffsetFetchRequestTopics()
                                .setName(topic.name())
                                .setTopicId(topic.topicId())
                                .setPartitionIndexes(topic.partitions().stream()
                                        .map(OffsetCommitRequestPartition::partitionIndex)
                                        .toList()))
                        .toList());
        return coordinator
                .fetchOffsets(context, group, /* requireStable= */ true)
                .thenApply(fetched -> {
                    List<String> offsets = new ArrayList<>();
                    for (OffsetFetchResponseTopics topic : fetched.topics()) {
                        for (OffsetFetchResponsePartitions partition : topic.partitions()) {
                            if (partition.errorCode() != Errors.NONE.code()) {
                                continue;
                            }
                            offsets.add(text(
                                    topic.name(),
                                    partition.partitionIndex(),
                                    partition.committedOffset(),
                                    partition.committedLeaderEpoch(),
                                    Optional.ofNullable(partition.metadata()).orElse("")));
                        }
                    }
                    return offsets.stream().sorted().toList();
                })
                // If the offsets cannot be read, the commit goes to the coordinator, which reports any error.
                .exceptionally(_ -> List.of());
    }

    private static OffsetCommitResponseData success(OffsetCommitRequestData commit) {
        return new OffsetCommitResponseData()
                .setTopics(commit.topics().stream()
                        .map(topic -> new OffsetCommitResponseTopic()
                                .setName(topic.name())
                                .setTopicId(topic.topicId())
                                .setPartitions(topic.partitions().stream()
                                        .map(partition -> new OffsetCommitResponsePartition()
                                                .setPartitionIndex(partition.partitionIndex()))
                                        .toList()))
                        .toList());
    }
}
