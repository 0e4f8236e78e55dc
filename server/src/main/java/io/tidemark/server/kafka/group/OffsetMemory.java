package io.tidemark.server.kafka.group;

import io.tidemark.concurrent.MemoryBudget;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Estimates the memory for the committed offsets in one partition of {@code __consumer_offsets}. Kafka's coordinator
 * keeps all of them, without a limit. If they outgrew the heap, the server could not even start again. Thread-safe.
 */
final class OffsetMemory {
    /** The objects of one offset in the coordinator and in this class, without its metadata. */
    private static final int OFFSET_BYTES = 300;

    private static final Logger LOG = LoggerFactory.getLogger(OffsetMemory.class);

    private final MemoryBudget budget;

    /** The size of each offset, by a hash of its key. A collision only makes the estimate a little too low. */
    private final Map<Long, Integer> sizes = new HashMap<>();

    /** The size of all offsets of each group, by the hash of its id. A commit creates its group, even without members. */
    private final Map<Integer, Long> groupSizes = new HashMap<>();

    /** The size of the offsets in each open transaction. The coordinator keeps them beside the committed ones. */
    private final Map<Long, Long> pendingSizes = new HashMap<>();

    private boolean hasWarned;

    /** @param budget shared by all partitions */
    OffsetMemory(MemoryBudget budget) {
        this.budget = budget;
    }

    /** Returns whether an offset may be committed. One that needs no more memory than the one it replaces always may. */
    synchronized boolean hasCapacityFor(String group, String topic, int partition, @Nullable String metadata) {
        if (budget.freeBytes() > 0 || size(group, metadata) <= sizes.getOrDefault(hash(group, topic, partition), 0)) {
            return true;
        }
        if (!hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "rejecting offsets of new groups and partitions: delete unused groups, or"
                            + " raise -Xmx, limitBytes={} group={}",
                    budget.limitBytes(),
                    group);
        }
        return false;
    }

    /** Returns whether a transaction may add offsets. If the memory is full, only a few may be open at a time. */
    synchronized boolean hasCapacityForPending() {
        return budget.freeBytes() > 0
                || pendingSizes.values().stream().mapToLong(Long::longValue).sum() < budget.limitBytes() / 32;
    }

    /** Returns whether the group has an offset for one of these partitions, or may get one from a transaction. */
    synchronized boolean hasAny(String group, String topic, List<Integer> partitions) {
        return partitions.stream().anyMatch(partition -> sizes.containsKey(hash(group, topic, partition)));
    }

    synchronized long sizeOf(String group) {
        return groupSizes.getOrDefault(group.hashCode(), 0L);
    }

    /** Counts a record that the coordinator has written or loaded. */
    synchronized void apply(CoordinatorRecord record) {
        if (record.key() instanceof OffsetCommitKey key) {
            long hash = hash(key.group(), key.topic(), key.partition());
            int size = size(key, record);
            Integer previous;
            if (size == 0) {
                previous = sizes.remove(hash);
            } else {
                previous = sizes.put(hash, size);
            }
            int growth = size - Objects.requireNonNullElse(previous, 0);
            int groupsBefore = groupSizes.size();
            groupSizes.merge(key.group().hashCode(), (long) growth, Long::sum);
            groupSizes.remove(key.group().hashCode(), 0L);
            budget.add(growth + (long) (groupSizes.size() - groupsBefore) * GroupSize.GROUP_BYTES);
        }
    }

    /** Counts a record of a transaction once more, until {@link #removePending}. */
    synchronized void addPending(long producerId, CoordinatorRecord record) {
        if (record.key() instanceof OffsetCommitKey key) {
            pendingSizes.merge(producerId, (long) size(key, record), Long::sum);
            budget.add(size(key, record));
        }
    }

    synchronized void removePending(long producerId) {
        budget.release(Objects.requireNonNullElse(pendingSizes.remove(producerId), 0L));
    }

    synchronized void clear() {
        sizes.values().forEach(budget::release);
        pendingSizes.values().forEach(budget::release);
        budget.release((long) groupSizes.size() * GroupSize.GROUP_BYTES);
        sizes.clear();
        pendingSizes.clear();
        groupSizes.clear();
    }

    private static int size(OffsetCommitKey key, CoordinatorRecord record) {
        return record.value() == null
                ? 0
                : size(key.group(), ((OffsetCommitValue) record.value().message()).metadata());
    }

    /** Rounds up, so that metadata which varies by a few characters, such as a number, still fits. */
    private static int size(String group, @Nullable String metadata) {
        int chars = group.length() + (metadata == null ? 0 : metadata.length());
        return OFFSET_BYTES + (chars | 63);
    }

    private static long hash(String group, String topic, int partition) {
        long prime = 0x1_0000_0001_B3L;
        return (group.hashCode() * prime + topic.hashCode()) * prime + partition;
    }
}
