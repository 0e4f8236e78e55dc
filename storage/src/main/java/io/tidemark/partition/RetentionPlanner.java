package io.tidemark.partition;

import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SegmentOrPage;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicConfig;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds what {@code retention.ms} and {@code retention.bytes} delete from one partition. Writes nothing.
 *
 * <p>They delete only whole segments, pages or tail batches, oldest first. As in Kafka, their largest record timestamp
 * decides their age.
 *
 * <p>Source in Kafka: {@code org.apache.kafka.storage.internals.log.UnifiedLog.deleteOldSegments}.
 */
public final class RetentionPlanner {
    private final ItemStore items;
    private final PartitionId partition;
    private final PartitionHead head;
    private final TopicConfig config;
    private final Hold hold;

    /** Can keep data that retention would delete. */
    public interface Hold {
        /** @param dueMs since when the data up to this offset could be deleted */
        boolean keeps(long lastOffset, long dueMs);
    }

    /**
     * @param low the new log start offset
     * @param next when the oldest remaining data expires
     * @param isHeld whether the log start would be higher without the hold
     * @param oldest the data that expires next
     */
    public record TimePlan(long low, Optional<Instant> next, boolean isHeld, Optional<SegmentOrPage> oldest) {}

    /**
     * @param remainingBytes the exact size of the log from the new log start on
     * @param savedBytes how much of that size the compression of segments saves
     */
    public record SizePlan(long low, long remainingBytes, long savedBytes, boolean isHeld) {}

    /** A {@link SegmentOrPage} without its large fields, to save memory. */
    private record PartSize(long lastOffset, long sizeBytes, long savedBytes, long appendedMs) {}

    public RetentionPlanner(ItemStore items, PartitionId partition, PartitionHead head, TopicConfig config, Hold hold) {
        this.items = items;
        this.partition = partition;
        this.head = head;
        this.config = config;
        this.hold = hold;
    }

    public TimePlan byTime(Instant now) {
        long low = head.offsets().low();
        Optional<Duration> limit = config.retentionTime();
        LogIterator<SegmentOrPage> parts = partsFrom(low);
        while (limit.isPresent() && parts.hasNext()) {
            SegmentOrPage part = parts.next();
            long limitMs = limit.get().toMillis();
            // Compare the age with retention.ms. Adding retention.ms to the timestamp instead could overflow.
            if (now.toEpochMilli() - part.retentionTimeMs() <= limitMs) {
                return new TimePlan(low, expiry(part, limitMs), false, Optional.of(part));
            }
            // Records can be older than the retention when they arrive.
            if (hold.keeps(part.lastOffset(), Math.max(part.retentionTimeMs() + limitMs, part.newestObjectMs()))) {
                return new TimePlan(low, Optional.empty(), true, Optional.empty());
            }
            low = part.lastOffset() + 1;
        }
        return new TimePlan(low, Optional.empty(), false, Optional.empty());
    }

    /** Returns empty if the time overflows a {@code long}. */
    private static Optional<Instant> expiry(SegmentOrPage part, long limitMs) {
        try {
            return Optional.of(Instant.ofEpochMilli(Math.addExact(part.retentionTimeMs(), limitMs)));
        } catch (ArithmeticException _) {
            return Optional.empty();
        }
    }

    /**
     * Plans to delete the oldest data as long as at least {@code retention.bytes} remain. The size in the head can be
     * too high, for example after DeleteRecords. So this method scans the log for the exact size.
     *
     * @param from the offset at which to begin, which the log must have
     * @return empty if even the size in the head lets nothing go
     */
    public Optional<SizePlan> bySize(long from) {
        return config.retentionSizeBytes()
                .filter(limit -> head.sizeBytes() >= limit)
                .filter(limit -> head.sizeBytes() - partsFrom(from).next().sizeBytes() >= limit)
                .map(limit -> bySize(from, limit));
    }

    private SizePlan bySize(long from, long limitBytes) {
        List<PartSize> parts = new ArrayList<>();
        partsFrom(from)
                .forEachRemaining(part -> parts.add(new PartSize(
                        part.lastOffset(),
                        part.sizeBytes(),
                        part.sizeBytes() - part.storedBytes(),
                        part.newestObjectMs())));
        long remainingBytes = parts.stream().mapToLong(PartSize::sizeBytes).sum();
        long savedBytes = parts.stream().mapToLong(PartSize::savedBytes).sum();
        long low = from;
        // A part became due with the append that brought the bytes after it to the limit.
        int filling = -1;
        long bytesAfter = 0;
        for (int i = 0; i < parts.size() && remainingBytes - parts.get(i).sizeBytes() >= limitBytes; i++) {
            PartSize part = parts.get(i);
            bytesAfter -= part.sizeBytes();
            while (filling < i || bytesAfter < limitBytes) {
                bytesAfter += parts.get(++filling).sizeBytes();
            }
            if (hold.keeps(part.lastOffset(), parts.get(filling).appendedMs())) {
                return new SizePlan(low, remainingBytes, savedBytes, true);
            }
            remainingBytes -= part.sizeBytes();
            savedBytes -= part.savedBytes();
            low = part.lastOffset() + 1;
        }
        return new SizePlan(low, remainingBytes, savedBytes, false);
    }

    private LogIterator<SegmentOrPage> partsFrom(long offset) {
        return LogIterator.of(items, partition, head, offset);
    }
}
