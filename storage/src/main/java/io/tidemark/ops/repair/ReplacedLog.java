package io.tidemark.ops.repair;

import io.tidemark.layout.LastMaintenanceRun;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PendingTopicPurge;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.layout.UserItem;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.DroppedOffsets.Range;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The log that a restored log replaces, and whether it can tell what has happened since the backup.
 *
 * @param items its items, even if it is outdated or unrelated; empty only if it is gone
 */
public record ReplacedLog(Kind kind, Optional<ItemStore> items) {
    public enum Kind {
        /** It was in service last, so it knows each offset that was used. */
        CURRENT,
        /** It is older than the backup, so another copy of the log was in service after it. */
        OUTDATED,
        /** It shares no topic and no user with the backup. */
        UNRELATED,
        GONE
    }

    /** A DynamoDB table is replaced only if it owns the bucket, so it is current. A directory can hold anything. */
    public static ReplacedLog of(ItemStore restored, Optional<ItemStore> replaced) {
        if (replaced.isEmpty()) {
            return new ReplacedLog(Kind.GONE, replaced);
        }
        if (restored.tableName().isPresent()) {
            return new ReplacedLog(Kind.CURRENT, replaced);
        }
        if (!isSameLog(restored, replaced.get())) {
            return new ReplacedLog(Kind.UNRELATED, replaced);
        }
        return new ReplacedLog(isBehind(replaced.get(), restored) ? Kind.OUTDATED : Kind.CURRENT, replaced);
    }

    /**
     * Topic ids and the salts of passwords are random, so only copies of one log have the same. The id of a deleted
     * topic stays in its erasure links.
     */
    static boolean isSameLog(ItemStore one, ItemStore other) {
        Set<TopicId> linked = UnrecordedErasures.linksOf(other).stream()
                .map(link -> link.partition().topic())
                .collect(Collectors.toSet());
        return Cutover.topicsOf(one).stream()
                        .anyMatch(topic -> linked.contains(topic.id())
                                || other.get(PartitionHead.key(topic.partition(0)))
                                        .isPresent())
                || ItemIterator.stream(
                                one,
                                UserItem.range(Cutover.ITEMS_PER_QUERY),
                                (key, user) -> other.get(key).equals(Optional.of(user)))
                        .anyMatch(isSame -> isSame);
    }

    private static boolean isBehind(ItemStore log, ItemStore backup) {
        Instant lastInService = lastInService(log);
        Set<TopicId> live = Cutover.publicTopics(log).stream().map(Topic::id).collect(Collectors.toSet());
        for (Topic topic : Cutover.publicTopics(backup)) {
            Map<PartitionId, PartitionHead> heads = new PartitionHeadStore(log).readAll(topic.partitions());
            boolean hasNeverSeenTopic = heads.isEmpty()
                    && topic.createdAt().isAfter(lastInService)
                    && log.get(PendingTopicPurge.key(topic.id())).isEmpty();
            if (hasNeverSeenTopic || (live.contains(topic.id()) && lacksLastPartition(log, topic))) {
                return true;
            }
            for (var inBackup :
                    new PartitionHeadStore(backup).readAll(topic.partitions()).entrySet()) {
                PartitionHead head = heads.get(inBackup.getKey());
                if (head != null
                        && head.offsets().high() < inBackup.getValue().offsets().high()) {
                    return true;
                }
            }
        }
        return false;
    }

    /** A cutover creates heads for the partitions that it drops, so this does not hold before a rollback. */
    private static boolean lacksLastPartition(ItemStore log, Topic topic) {
        return log.get(PartitionHead.key(topic.partitions().getLast())).isEmpty();
    }

    /**
     * Returns a time at which a log was still in service. With scheduled maintenance, it is at most ten minutes too
     * early. {@code tidemark copy} leaves the time of the last run behind, but the sweep also marks each head daily.
     */
    static Instant lastInService(ItemStore log) {
        long timeMs = lastMaintenanceMs(log);
        for (Topic topic : Cutover.topicsOf(log)) {
            timeMs = Math.max(timeMs, topic.createdAt().toEpochMilli());
            for (PartitionHead head : new PartitionHeadStore(log)
                    .readAll(List.of(topic.partition(0)))
                    .values()) {
                timeMs = Math.max(timeMs, head.objectCutoffMs());
            }
        }
        return Instant.ofEpochMilli(timeMs);
    }

    private static long lastMaintenanceMs(ItemStore log) {
        try {
            return log.get(LastMaintenanceRun.key())
                    .map(item -> LastMaintenanceRun.decode(item).toEpochMilli())
                    .orElse(0L);
        } catch (UnreadableItemException _) {
            // Damage is a reason for a restore, so it must not stop one.
            return 0;
        }
    }

    /** Returns the items if they show what has happened since the backup. */
    Optional<ItemStore> itemsIfCurrent() {
        return kind == Kind.CURRENT ? items : Optional.empty();
    }

    /** Returns the items if they are a copy of the same log as the backup. */
    Optional<ItemStore> related() {
        return kind == Kind.UNRELATED ? Optional.empty() : items;
    }

    /** Counts the offsets that only this log has. Call it after the restored log has got its gaps. */
    Optional<Long> countDropped(ItemStore restored) {
        return kind == Kind.OUTDATED ? Optional.empty() : items.map(log -> countDropped(log, restored));
    }

    private static long countDropped(ItemStore log, ItemStore restored) {
        long count = 0;
        for (Topic topic : Cutover.publicTopics(log)) {
            Map<PartitionId, PartitionHead> heads = new PartitionHeadStore(restored).readAll(topic.partitions());
            for (var had :
                    new PartitionHeadStore(log).readAll(topic.partitions()).entrySet()) {
                PartitionHead.Offsets used = had.getValue().offsets();
                PartitionHead own = heads.get(had.getKey());
                List<Range> gaps = own == null
                        ? List.of(new Range(0, used.high()))
                        : own.offsets().dropped().ranges();
                for (Range gap : gaps) {
                    count += used.dropped()
                            .keptBetween(Math.max(gap.from(), used.low()), Math.min(gap.to(), used.high()));
                }
            }
        }
        return count;
    }

    /** Returns the names of the topics that only this log has. */
    List<String> droppedTopics(ItemStore restored) {
        List<TopicId> kept =
                Cutover.publicTopics(restored).stream().map(Topic::id).toList();
        return items.map(Cutover::publicTopics).orElse(List.of()).stream()
                .filter(topic -> !kept.contains(topic.id()))
                .map(topic -> topic.name().value())
                .toList();
    }
}
