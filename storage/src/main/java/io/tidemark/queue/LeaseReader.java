package io.tidemark.queue;

import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.concurrent.CpuBudget;
import io.tidemark.layout.Lease;
import io.tidemark.layout.ShareItem;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.PartitionFetcher;
import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.range.PageLimits;
import io.tidemark.range.RangeRecord;
import io.tidemark.record.HeldBatches;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Reads the records at given offsets of one partition, until they fill a page. Several reads can share the page. Not
 * thread-safe.
 */
final class LeaseReader {
    private static final int FETCH_BYTES = 1 << 20;

    /** Limits the work for a lease whose records are far apart, or in many small objects. */
    private static final int MAX_FETCHES = 8;

    private final PartitionFetcher fetcher;
    private final BatchCache cache;
    private final SharedPartition partition;
    private final PageLimits limits;
    private final int maxRecordBytes;
    private long usedBytes;
    private OffsetRange ahead = OffsetRange.NONE;
    private Optional<HeldBatches> last = Optional.empty();

    /**
     * The result of a read.
     *
     * @param withoutRecord the offsets that the read has passed without finding a record that the queue delivers
     * @param notReached the other offsets without a record in {@code records}
     * @param emptyAfter the offsets after the last wanted one that the read has also seen without a record
     * @param failure why the read has ended early, unless the page is full
     */
    record Found(
            List<RangeRecord> records,
            List<Long> withoutRecord,
            List<Long> notReached,
            OffsetRange emptyAfter,
            Optional<KafkaErrorDetails> failure) {}

    /** @param maxRecordBytes a larger record comes without its content. Only the first record can exceed the page. */
    LeaseReader(
            PartitionFetcher fetcher,
            BatchCache cache,
            SharedPartition partition,
            PageLimits limits,
            int maxRecordBytes) {
        this.fetcher = fetcher;
        this.cache = cache;
        this.partition = partition;
        this.limits = limits;
        this.maxRecordBytes = maxRecordBytes;
    }

    /** Lets the reads of leases that lie side by side share their fetches. */
    void expect(List<Lease> leases) {
        long from = leases.stream().mapToLong(Lease::first).min().orElse(0);
        long to = leases.stream().mapToLong(Lease::end).max().orElse(0);
        ahead = to - from == ShareItem.spanOf(leases) && leases.size() > 1
                ? new OffsetRange(from, to)
                : OffsetRange.NONE;
    }

    /** @param offsets at least one, in ascending order */
    Found read(List<Long> offsets) {
        Read read = new Read(offsets);
        Optional<KafkaErrorDetails> failure = PartitionErrorConverter.guard(
                partition.queue().topicPartition(partition.number()), read::fetchAll, Optional::of);
        Set<Long> found =
                read.records.stream().map(each -> each.record().offset()).collect(Collectors.toSet());
        return new Found(
                read.records,
                read.wanted.headSet(read.next).stream()
                        .filter(offset -> !found.contains(offset))
                        .toList(),
                List.copyOf(read.wanted.tailSet(read.next)),
                new OffsetRange(read.wanted.last() + 1, read.next),
                failure);
    }

    private final class Read {
        private final NavigableSet<Long> wanted;
        private final List<RangeRecord> records = new ArrayList<>();

        /** Each wanted record below this offset is in {@link #records}. */
        private long next;

        private boolean isOver;

        Read(List<Long> offsets) {
            this.wanted = new TreeSet<>(offsets);
            this.next = wanted.first();
        }

        Optional<KafkaErrorDetails> fetchAll() {
            for (int i = 0; i < MAX_FETCHES && !isOver && next <= wanted.last(); i++) {
                next = Objects.requireNonNull(wanted.ceiling(next));
                long from = next;
                last = cache.find(partition, from).or(() -> last.filter(held -> held.contains(from)));
                if (last.isEmpty()) {
                    switch (fetch()) {
                        case FetchResult.FailedFetch failed -> {
                            return Optional.of(failed.details());
                        }
                        case FetchedBatches fetched -> last = Optional.of(hold(fetched));
                        case FetchResult.OutOfRange outOfRange -> next = Math.max(next, outOfRange.logStartOffset());
                    }
                }
                last.ifPresent(this::collect);
                // Without progress, the lease is beyond the end that this request knows.
                isOver |= next == from;
            }
            return Optional.empty();
        }

        private FetchResult fetch() {
            OpenQueue queue = partition.queue();
            FetchRequest request = new FetchRequest(
                    queue.topicPartition(partition.number()),
                    next,
                    FETCH_BYTES,
                    queue.isolation(),
                    Duration.ZERO,
                    Optional.empty(),
                    Math.max(
                            Math.max(wanted.last() + 1, ahead.skip(next)) - next, cache.offsetsAhead(partition, next)));
            var found = new TopicAndPartitionFinder.ResolvedPartition(
                    queue.topic(), queue.topic().partition(partition.number()));
            return fetcher.fetch(request, found, partition.head());
        }

        private HeldBatches hold(FetchedBatches fetched) {
            // The batches are a slice of a buffer, and keep all of it in memory.
            HeldBatches held = new HeldBatches(
                    next,
                    fetched.nextOffset(),
                    fetched.visibleBatches(partition.queue().isolation()),
                    fetched.bytes().array().length);
            return held.end() > wanted.last() + 1 ? cache.keep(partition, held, next) : held;
        }

        private void collect(HeldBatches held) {
            for (StoredBatch batch : held.from(next)) {
                batch.visit(maxRecordBytes, (record, isTooLarge) -> take(batch, record, isTooLarge));
                if (isOver) {
                    return;
                }
            }
            next = Math.max(next, held.end());
        }

        private boolean take(StoredBatch batch, StoredRecord record, boolean isTooLarge) {
            if (record.offset() < next) {
                return true;
            }
            next = record.offset();
            if (!wanted.contains(next)) {
                isOver = next > wanted.last();
                return !isOver;
            }
            long sizeBytes = limits.sizeOf().applyAsLong(record);
            if (sizeBytes > maxRecordBytes && !isTooLarge) {
                return take(batch, StoredRecord.withoutContent(next, record.timestampMs()), true);
            }
            isOver = usedBytes > 0 && (usedBytes + sizeBytes > limits.maxBytes() || CpuBudget.isUsedUp());
            if (!isOver) {
                records.add(new RangeRecord(partition.number(), record, batch.timestampType(), false, isTooLarge));
                usedBytes += sizeBytes;
                next++;
            }
            return !isOver;
        }
    }
}
