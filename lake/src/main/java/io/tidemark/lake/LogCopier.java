package io.tidemark.lake;

import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.ResultOrError;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.MultiPartitionFetcher;
import io.tidemark.log.PartitionOffsets;
import io.tidemark.log.PartitionOffsetsAndSize;
import io.tidemark.log.PartitionOffsetsAndSizeReader;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import io.tidemark.topic.DroppedOffsets;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.iceberg.DataFile;

/** Writes the committed records of a topic into one data file. Each instance is used once. */
final class LogCopier {
    private static final int BYTES_PER_FETCH = 8 << 20;
    private static final int PARTITIONS_PER_FETCH = 16;

    /** What a row counts beside its content, so that empty records also reach the limit. */
    private static final int ROW_BYTES = 32;

    /** One batch can have many records that are slow to decode. */
    private static final int RECORDS_PER_TIME_CHECK = 256;

    private final MultiPartitionFetcher fetcher;
    private final TopicName topic;
    private final RowConverter converter;
    private final Bounds bounds;
    private final BooleanSupplier hasTime;

    private final List<Long> next = new ArrayList<>();
    private final List<Gap> gaps = new ArrayList<>();
    private long batchBytes;
    private long rowBytes;
    private long records;
    private boolean hasStoreFailed;
    private Optional<UnaryOperator<TableLayout>> lacksColumns = Optional.empty();

    /**
     * @param maxBytes the file ends with the batch in which its records reach this size
     * @param expiredBeforeMs a record with an older timestamp gets no row
     * @param firstEnds for each partition, the offset below which compacted records do not count as missed
     */
    record Bounds(long maxBytes, long expiredBeforeMs, List<Long> firstEnds) {}

    /** Of the offsets from {@code from} to before {@code to}, {@code count} left the log before they were copied. */
    record Gap(int partition, long from, long to, long count) {}

    /**
     * @param file empty if only transaction markers and aborted records were read
     * @param bytes the size of the batches that the rows come from
     * @param lacksColumns what adds the columns that the next record needs
     */
    record Copied(
            Optional<DataFile> file,
            List<Long> nextOffsets,
            List<Gap> gaps,
            long bytes,
            long rowsWithError,
            Optional<UnaryOperator<TableLayout>> lacksColumns) {
        long missedOffsets() {
            return gaps.stream().mapToLong(Gap::count).sum();
        }
    }

    LogCopier(
            MultiPartitionFetcher fetcher,
            TopicName topic,
            RowConverter converter,
            Bounds bounds,
            BooleanSupplier hasTime) {
        this.fetcher = fetcher;
        this.topic = topic;
        this.converter = converter;
        this.bounds = bounds;
        this.hasTime = hasTime;
    }

    static List<PartitionOffsets> offsetsOf(PartitionOffsetsAndSizeReader reader, Topic topic) {
        List<TopicPartition> partitions = IntStream.range(0, topic.partitionCount())
                .mapToObj(partition -> new TopicPartition(topic.name(), partition))
                .toList();
        List<PartitionOffsets> offsets = new ArrayList<>();
        for (ResultOrError<PartitionOffsetsAndSize> status : reader.status(partitions)) {
            switch (status) {
                case ResultOrError.Success(var found) -> offsets.add(found.offsets());
                case ResultOrError.Failure(var details) -> throw unreadable(offsets.size(), details);
            }
        }
        return offsets;
    }

    /** Copies until each partition has reached its last stable offset in {@code ends}, or the size or time is used. */
    Copied copy(CopyPosition from, List<PartitionOffsets> ends, ParquetFile file) {
        IntStream.range(0, Math.max(ends.size(), from.nextOffsets().size()))
                .forEach(partition -> next.add(from.nextOffset(partition)));
        try (file) {
            List<Integer> behind = mostBehind(ends);
            while (!behind.isEmpty()) {
                fetch(behind, ends, file);
                behind = mayGoOn() ? mostBehind(ends) : List.of();
            }
            return new Copied(file.finish(), next, gaps, batchBytes, converter.rowsWithError(), lacksColumns);
        }
    }

    private boolean mayGoOn() {
        return !hasStoreFailed
                && lacksColumns.isEmpty()
                && rowBytes + converter.decodedBytes() < bounds.maxBytes()
                && hasTime.getAsBoolean();
    }

    private List<Integer> mostBehind(List<PartitionOffsets> ends) {
        return IntStream.range(0, ends.size())
                .filter(partition -> next.get(partition) < ends.get(partition).lastStableOffset())
                .boxed()
                .sorted(Comparator.comparingLong(
                        partition -> next.get(partition) - ends.get(partition).lastStableOffset()))
                .limit(PARTITIONS_PER_FETCH)
                .toList();
    }

    private void fetch(List<Integer> partitions, List<PartitionOffsets> ends, ParquetFile file) {
        List<FetchRequest> requests = partitions.stream()
                .map(partition -> new FetchRequest(
                        new TopicPartition(topic, partition),
                        next.get(partition),
                        BYTES_PER_FETCH / partitions.size(),
                        IsolationLevel.READ_COMMITTED,
                        Duration.ZERO,
                        Optional.empty()))
                .toList();
        List<Long> before = List.copyOf(next);
        List<FetchResult> results = fetcher.fetch(requests, BYTES_PER_FETCH, ByteBuffer::allocate);
        converter.forgetMissingSchemas();
        for (int i = 0; i < results.size() && lacksColumns.isEmpty() && (next.equals(before) || mayGoOn()); i++) {
            take(partitions.get(i), results.get(i), ends.get(partitions.get(i)).dropped(), file);
        }
        if (next.equals(before) && !hasStoreFailed && lacksColumns.isEmpty()) {
            throw new TableException(
                    "Cannot read partition " + partitions.get(0) + " of the topic: there is no data at offset "
                            + next.get(partitions.get(0)) + ", although it is before the end offset.");
        }
    }

    private void take(int partition, FetchResult result, DroppedOffsets dropped, ParquetFile file) {
        long from = next.get(partition);
        switch (result) {
            case FetchedBatches fetched -> {
                next.set(partition, write(partition, from, fetched, file));
                countCompacted(partition, from, fetched.batches(), dropped);
            }
            case FetchResult.OutOfRange range -> {
                if (from >= range.logStartOffset()) {
                    throw unreadable(partition, range.details());
                }
                note(new Gap(
                        partition, from, range.logStartOffset(), dropped.keptBetween(from, range.logStartOffset())));
                next.set(partition, range.logStartOffset());
            }
            case FetchResult.FailedFetch failed -> {
                if (batchBytes == 0) {
                    throw unreadable(partition, failed.details());
                }
                // Keep the rows so far. Otherwise a damaged batch, or a store that throttles each run,
                // would keep them out.
                hasStoreFailed = true;
            }
        }
    }

    /** Returns the next offset to copy. */
    private long write(int partition, long from, FetchedBatches fetched, ParquetFile file) {
        for (StoredBatch batch : fetched.visibleBatches(IsolationLevel.READ_COMMITTED)) {
            Optional<Long> unwritten = write(partition, from, batch.verified(), file);
            if (unwritten.isPresent()) {
                return unwritten.get();
            }
            batchBytes += batch.sizeBytes();
            if (!mayGoOn()) {
                return batch.lastOffset() + 1;
            }
        }
        return fetched.nextOffset();
    }

    /** Returns the offset at which it has stopped, if that is before the end of the batch. */
    private Optional<Long> write(int partition, long from, StoredBatch batch, ParquetFile file) {
        AtomicReference<Long> unwritten = new AtomicReference<>();
        try {
            batch.visit(ShapeReader.MAX_RECORD_BYTES, (record, isTooLarge) -> {
                // The position can be inside a batch.
                if (record.offset() < from || hasExpired(record)) {
                    return true;
                }
                records++;
                if (records % RECORDS_PER_TIME_CHECK == 0 && !hasTime.getAsBoolean()) {
                    unwritten.set(record.offset());
                    return false;
                }
                file.write(
                        isTooLarge ? converter.rowOfTooLarge(partition, record) : converter.rowOf(partition, record));
                rowBytes += sizeOf(record);
                return true;
            });
        } catch (MissingColumnsException e) {
            lacksColumns = Optional.of(e.extension());
            unwritten.set(e.offset());
        }
        return Optional.ofNullable(unwritten.get());
    }

    private boolean hasExpired(StoredRecord record) {
        return record.timestampMs() != -1 && record.timestampMs() < bounds.expiredBeforeMs();
    }

    /** Each offset has a record or a marker until it is compacted. A batch counts for the copy that enters it. */
    private void countCompacted(int partition, long from, List<StoredBatch> batches, DroppedOffsets dropped) {
        long first = Math.max(
                from, partition < bounds.firstEnds().size() ? bounds.firstEnds().get(partition) : 0);
        long to = next.get(partition);
        long checked = first;
        long count = 0;
        for (StoredBatch batch : batches) {
            if (batch.baseOffset() < to) {
                if (batch.baseOffset() >= first) {
                    count += dropped.keptBetween(checked, batch.lastOffset() + 1) - batch.recordCount();
                }
                checked = Math.max(checked, batch.lastOffset() + 1);
            }
        }
        note(new Gap(partition, first, Math.max(to, checked), count + dropped.keptBetween(checked, to)));
    }

    private void note(Gap gap) {
        if (gap.count() > 0) {
            gaps.add(gap);
        }
    }

    private static long sizeOf(StoredRecord record) {
        long size = ROW_BYTES + sizeOf(record.key()) + sizeOf(record.value());
        for (RecordHeader header : record.headers()) {
            size += header.name().length() + sizeOf(header.value());
        }
        return size;
    }

    private static long sizeOf(Optional<Bytes> bytes) {
        return bytes.orElse(Bytes.EMPTY).size();
    }

    private static TableException unreadable(int partition, KafkaErrorDetails details) {
        return new TableException("Cannot read partition " + partition + " of the topic: " + details.message());
    }
}
