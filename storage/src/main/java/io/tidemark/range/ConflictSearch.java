package io.tidemark.range;

import io.tidemark.common.Bytes;
import io.tidemark.concurrent.CpuBudget;
import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.log.IsolationLevel;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.BatchLoader;
import io.tidemark.partition.PartitionReader;
import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.produce.ConditionCheck;
import io.tidemark.produce.ConditionalWriteOutcome.Reason;
import io.tidemark.produce.ConditionalWriteOutcome.Unmet;
import io.tidemark.produce.ProduceLimits;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.record.KeyHashes;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.PartitionId;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;

/** Checks the condition of one write. All its parts together read as much as one page of a search. */
public final class ConflictSearch implements ConditionCheck {
    /** Two full flushes: what the appends of this process usually add while a batch waits for its turn. */
    static final long PART_BYTES = 16 << 20;

    static final Duration PART_TIME = Duration.ofMillis(250);

    /** Small batches can be items of the table, and one request reads so many. */
    private static final int MAX_RANGES_PER_READ = 100;

    /** From a remote store, each read takes this many times as much as all before it, up to {@link #MAX_READ_BYTES}. */
    private static final int GROWTH = 3;

    private static final int MAX_READ_BYTES = 4 << 20;

    private final PartitionReader reader;
    private final Clock clock;
    private final PartitionId partition;
    private final Set<Bytes> keys;
    private final ReadBudget budget;
    private final KeySearch search;
    private final long conditionOffset;
    private long checkedUpTo;
    private long readBytes;
    private boolean readsSingleBlocks;
    private boolean hasReadFar;
    private Optional<Unmet> unmet = Optional.empty();

    private ConflictSearch(
            PartitionReader reader,
            Clock clock,
            PartitionId partition,
            long offset,
            Set<Bytes> keys,
            ReadBudget budget,
            KeySearch search) {
        this.search = search;
        this.reader = reader;
        this.clock = clock;
        this.partition = partition;
        this.conditionOffset = offset;
        this.checkedUpTo = offset;
        this.keys = keys;
        this.budget = budget;
    }

    public static Factory factory(PartitionReader reader, RuntimeEnvironment environment) {
        Executor executor = reader.isLocal() ? ParallelTaskRunner.CALLER : environment.executor();
        return (topic, partition, offset, keys, deadline, searched) -> {
            ReadBudget budget =
                    new ReadBudget(environment.clock(), deadline, /* partitions= */ 1, ReadBudget.MAX_TIME, searched);
            boolean usesIndex = topic.config().hasKeyIndex() && !keys.isEmpty() && keys.size() <= KeySearch.MAX_KEYS;
            KeySearch search =
                    new KeySearch(usesIndex ? KeyHashes.ofKeys(keys) : Set.of(), TimeRange.ALL, executor, budget);
            return new ConflictSearch(
                    reader, environment.clock(), topic.partition(partition), offset, keys, budget, search);
        };
    }

    @Override
    public long checkedUpTo() {
        return checkedUpTo;
    }

    @Override
    public Optional<Unmet> unmet() {
        return unmet;
    }

    @Override
    public boolean checkPart(PartitionHead head) {
        long end = head.offsets().high();
        if (checkedUpTo > end || head.offsets().dropped().isDroppedEnd(conditionOffset)) {
            refuse(checkedUpTo > end ? Reason.ABOVE_END : Reason.DROPPED, end);
            return false;
        }
        try {
            // If maintenance moves the data, the part goes on with a newer snapshot from where it has come.
            return reader.read(partition, head, new Part(end)::search).orElse(false);
        } catch (CorruptBatchException | StoreUnavailableException e) {
            if (!hasReadFar) {
                throw e;
            }
            // A record before the failure may decide the condition.
            readsSingleBlocks = true;
            hasReadFar = false;
            return false;
        }
    }

    private void refuse(Reason reason, long offset) {
        unmet = Optional.of(new Unmet(reason, partition.partition(), offset));
    }

    /** One part of the check. It passes at least one offset before a limit ends it, so that every check advances. */
    private final class Part {
        private final long from = checkedUpTo;
        private final long end;
        private final Instant endTime = clock.instant().plus(PART_TIME);
        private final Duration endCpuTime = CpuBudget.used().plus(PART_TIME);
        private long bytesLeft = PART_BYTES;

        Part(long end) {
            this.end = end;
        }

        /** Returns whether the search has reached the end without a record that counts. */
        boolean search(PartitionSnapshot snapshot) {
            long logStart = snapshot.logStartOffset();
            if (snapshot.head().offsets().dropped().hasMissedRecords(checkedUpTo, logStart)) {
                refuse(Reason.DELETED, logStart);
                return false;
            }
            checkedUpTo = Math.max(checkedUpTo, Math.min(logStart, end));
            while (checkedUpTo < end) {
                if (!searchAll(search.open(snapshot, Offsets.forward(checkedUpTo, end), end - checkedUpTo))) {
                    if (unmet.isEmpty() && (budget.isUsedUp() || budget.isOutOfCpuTime())) {
                        refuse(Reason.UNFINISHED, checkedUpTo);
                    }
                    return false;
                }
            }
            return true;
        }

        /** Returns false if a record or a limit has stopped the search. */
        private boolean searchAll(LogStretch stretch) {
            long stretchEnd = stretch.offsets().end();
            while (checkedUpTo < stretchEnd) {
                if (checkedUpTo > from && !mayRead()) {
                    return false;
                }
                List<BatchByteRange> ranges = nextRanges(stretch);
                long sizeBytes = BatchLoader.sizeBytes(ranges);
                bytesLeft -= sizeBytes;
                readBytes += sizeBytes;
                budget.spend(sizeBytes);
                budget.reportSearched(sizeBytes);
                // This level leaves out aborted records. It does not stop at the last stable offset.
                if (!stretch.visit(
                        ranges,
                        Offsets.forward(checkedUpTo, stretchEnd),
                        IsolationLevel.READ_COMMITTED,
                        keys.isEmpty() ? LogStretch.ONLY_TIMESTAMPS_BYTES : ProduceLimits.MAX_RECORD_BYTES,
                        (batch, record, isTooLarge) -> pass(stretch.snapshot(), batch, record, isTooLarge))) {
                    return false;
                }
                checkedUpTo = ranges.isEmpty()
                        ? stretchEnd
                        : Math.min(stretchEnd, ranges.getLast().lastOffset() + 1);
            }
            return true;
        }

        /** Without keys, the first record usually ends the search. So the first read then has only one range. */
        private List<BatchByteRange> nextRanges(LogStretch stretch) {
            int maxRanges = keys.isEmpty() && checkedUpTo == from ? 1 : MAX_RANGES_PER_READ;
            List<BatchByteRange> ranges = new ArrayList<>();
            long far = readsSingleBlocks || reader.isLocal()
                    ? 0
                    : Math.min(GROWTH * readBytes, Math.min(MAX_READ_BYTES, Math.min(bytesLeft, budget.bytesLeft())));
            hasReadFar = far > LogSegment.BLOCK_SIZE_BYTES;
            while (ranges.size() < maxRanges
                    && BatchLoader.sizeBytes(ranges) < Math.max(far, LogSegment.BLOCK_SIZE_BYTES)) {
                Optional<BatchByteRange> next = stretch.nextRange();
                if (next.isEmpty()) {
                    break;
                }
                ranges.add(next.get());
            }
            return ranges;
        }

        /** Moves past a record, unless it counts or the CPU time is used up. */
        private boolean pass(PartitionSnapshot snapshot, StoredBatch batch, StoredRecord record, boolean isTooLarge) {
            if (keys.isEmpty() || hasKey(isTooLarge ? withoutValue(batch, record) : record)) {
                boolean isStable = record.offset() < snapshot.lastStableOffset();
                refuse(isStable ? Reason.CHANGED : Reason.OPEN_TRANSACTION, record.offset());
                return false;
            }
            checkedUpTo = record.offset() + 1;
            return checkedUpTo == end || hasCpuTime();
        }

        private boolean hasKey(StoredRecord record) {
            return record.key().filter(keys::contains).isPresent();
        }

        /** A key that is too large for this is larger than any key of the write. */
        private static StoredRecord withoutValue(StoredBatch batch, StoredRecord record) {
            return batch.withoutValue(record.offset(), ProduceLimits.MAX_RECORD_BYTES);
        }

        private boolean mayRead() {
            return bytesLeft > 0 && clock.instant().isBefore(endTime) && !budget.isUsedUp() && hasCpuTime();
        }

        /** A slow store is no reason to stop within bytes that are downloaded, but bytes that unpack to far more are. */
        private boolean hasCpuTime() {
            return !budget.isOutOfCpuTime() && CpuBudget.used().compareTo(endCpuTime) < 0;
        }
    }
}
