package io.tidemark.table;

import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.TableItem;
import io.tidemark.partition.LogIterator;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.RetentionPlanner;
import io.tidemark.partition.StalePartitionHeadException;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.StoredTable;
import io.tidemark.topic.TableProgress;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import java.time.Instant;
import java.util.Optional;

/**
 * Keeps the records of one partition from retention and compaction until its table has them, but at most for
 * {@link TopicConfig#maxTableHold}. Used by one thread, for one decision.
 *
 * <p>A run reports its offsets after its commit. So a stale report only keeps too much.
 */
public final class TableHold implements RetentionPlanner.Hold {
    private final ItemStore items;
    private final Topic topic;
    private final PartitionId partition;
    private final Instant now;

    /** Is read only when something could be removed. */
    private Optional<TableProgress> progress;

    public TableHold(ItemStore items, Topic topic, PartitionId partition, Instant now) {
        this(items, topic, partition, now, Optional.empty());
    }

    TableHold(ItemStore items, Topic topic, PartitionId partition, Instant now, Optional<TableProgress> progress) {
        this.items = items;
        this.topic = topic;
        this.partition = partition;
        this.now = now;
        this.progress = progress;
    }

    @Override
    public boolean keeps(long lastOffset, long dueMs) {
        return mayWaitLonger(now.toEpochMilli() - dueMs) && lastOffset >= nextToCopy();
    }

    /** Returns the offset at which compaction must stop for the table. Returns empty if it may take all segments. */
    public Optional<Long> compactionEnd(PartitionHead head) {
        if (!topic.config().isCompacted() || !mayWaitLonger(0)) {
            return Optional.empty();
        }
        PartitionHead.Offsets offsets = head.offsets();
        long from = Math.max(nextToCopy(), Math.max(offsets.cleaned(), offsets.low()));
        long end = Math.min(offsets.merged(), head.lastStableOffset());
        for (LogIterator<LogSegment> segments = LogIterator.ofSegments(items, partition, from, end);
                segments.hasNext(); ) {
            LogSegment segment = segments.next();
            long ageMs = Math.max(0, now.toEpochMilli() - segment.newestObjectMs());
            if (mayWaitLonger(ageMs - topic.config().minCompactionLag().toMillis())) {
                return Optional.of(segment.beginOffset());
            }
        }
        return Optional.empty();
    }

    /** Returns whether retention or compaction would wait for the table now. */
    boolean isHolding() {
        try {
            return mayWaitLonger(0)
                    && new PartitionHeadStore(items)
                            .read(partition)
                            .filter(this::isHolding)
                            .isPresent();
        } catch (StalePartitionHeadException _) {
            // Maintenance has just moved the data. That must not fail the description of a table.
            return false;
        }
    }

    private boolean isHolding(PartitionHead head) {
        long from = Math.max(nextToCopy(), head.offsets().low());
        RetentionPlanner retention = new RetentionPlanner(items, partition, head, topic.config(), this);
        return from < head.offsets().high()
                && (retention.byTime(now).isHeld()
                        || retention
                                .bySize(from)
                                .filter(RetentionPlanner.SizePlan::isHeld)
                                .isPresent()
                        || compactionEnd(head).isPresent());
    }

    private boolean mayWaitLonger(long waitedMs) {
        return Math.max(0, waitedMs) < topic.config().maxTableHold().toMillis();
    }

    /** A table that is not created yet, is blocked or has a damaged item needs all records. */
    private long nextToCopy() {
        if (progress.isEmpty()) {
            ItemKey key = TableItem.key(topic.name());
            progress = Optional.of(items.get(key)
                    .flatMap(item -> TableRegistry.decode(key, item))
                    .filter(table -> table.belongsTo(topic) && !table.dropping())
                    .map(StoredTable::progress)
                    .orElse(TableProgress.NONE));
        }
        return progress.orElseThrow().nextOffset(partition.partition());
    }
}
