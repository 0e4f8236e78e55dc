package io.tidemark.server.kafka.group;

import io.tidemark.concurrent.MemoryBudget;
import java.util.HashMap;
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

    private boolean hasWarned;

    /** @param budget shared by all partitions */
    OffsetMemory(MemoryBudget budget) {
        this.budget = budget;
    }

    /** Returns whether an offset may be committed. One that needs no more memory than the one it replaces always may. */
    synchronized boolean hasRoomFor(String group, String topic, int partition, @Nullable String metadata) {
        if (budget.freeBytes() > 0 || size(group, metadata) <= sizes.getOrDefault(hash(group, topic, partition), 0)) {
            return true;
        }
        if (!hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "refusing offsets of new groups and partitions: delete unused groups, or raise -Xmx, limitBytes={} group={}",
                    budget.limitBytes(),
                    group);
        }
        return false;
    }

    /** Counts a record that the coordinator has written or loaded. */
    synchronized void apply(CoordinatorRecord record) {
        if (record.key() instanceof OffsetCommitKey key) {
            long hash = hash(key.group(), key.topic(), key.partition());
            budget.release(Objects.requireNonNullElse(sizes.remove(hash), 0));
            if (record.value() != null) {
                int size = size(key.group(), ((OffsetCommitValue) record.value().message()).metadata());
                sizes.put(hash, size);
                budget.add(size);
            }
        }
    }

    synchronized void clear() {
        sizes.values().forEach(budget::release);
        sizes.clear();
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
