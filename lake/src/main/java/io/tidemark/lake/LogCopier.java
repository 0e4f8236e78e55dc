package io.tidemark.lake;

import io.tidemark.Tidemark;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.PartitionOffsets;
import io.tidemark.log.PartitionOffsetsAndSize;
import io.tidemark.record.Bytes;
import io.tidemark.record.KafkaError;
import io.tidemark.record.KafkaErrorDetails;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.ResultOrError;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import io.tidemark.topic.TableColumns;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.iceberg.DataFile;

/** Writes the committed records of a topic into one data file. Each instance is used once. */
final class LogCopier {
    private static final int BYTES_PER_FETCH = 8 << 20;
    private static final int PARTITIONS_PER_FETCH = 16;

    /** What a row counts beside its content, so that empty records also reach the limit. */
    private static final int ROW_BYTES = 32;

    private final Tidemark log;
    private final TopicName topic;
    private final RowConverter converter;
    private final long maxBytes;
    private final BooleanSupplier hasTime;

    private final List<Long> next = new ArrayList<>();
    private final List<Gap> gaps = new ArrayList<>();
    private long batchBytes;
    private long rowBytes;
    private boolean hasStoreFailed;

    /** Offsets that were deleted from the log before they were copied. {@code to} is not one of them. */
    record Gap(int partition, long from, long to) {}

    /**
     * @param file empty if only transaction markers and aborted records were read
     * @param bytes the size of the batches that the rows come from
     */
    record Copied(Optional<DataFile> file, List<Long> nextOffsets, List<Gap> gaps, long bytes, long rowsWithError) {
        long missedOffsets() {
            return gaps.stream().mapToLong(gap -> gap.to() - gap.from()).sum();
        }
    }

    /** @param maxBytes the file ends with the batch in which its records reach this size */
    LogCopier(Tidemark log, TopicName topic, TableColumns columns, long maxBytes, BooleanSupplier hasTime) {
        this.log = log;
        this.topic = topic;
        this.converter = new RowConverter(columns);
        this.maxBytes = maxBytes;
        this.hasTime = hasTime;
    }

    static List<PartitionOffsets> offsetsOf(Tidemark log, Topic topic) {
        List<TopicPartition> partitions = IntStream.range(0, topic.partitionCount())
                .mapToObj(partition -> new TopicPartition(topic.name(), partition))
                .toList();
        List<PartitionOffsets> offsets = new ArrayList<>();
        for (ResultOrError<PartitionOffsetsAndSize> status : log.status(partitions)) {
            if (status instanceof ResultOrError.Failure<PartitionOffsetsAndSize> failure) {
                throw unreadable(offsets.size(), failure.details());
            }
            offsets.add(((ResultOrError.Success<PartitionOffsetsAndSize>) status)
                    .value()
                    .offsets());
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
                fetch(behind, file);
                behind = mayGoOn() ? mostBehind(ends) : List.of();
            }
            return new Copied(file.finish(), next, gaps, batchBytes, converter.rowsWithError());
        }
    }

    private boolean mayGoOn() {
        return !hasStoreFailed && rowBytes < maxBytes && hasTime.getAsBoolean();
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

    private void fetch(List<Integer> partitions, ParquetFile file) {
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
        List<FetchResult> results = log.fetch(requests, BYTES_PER_FETCH, ByteBuffer::allocate);
        for (int i = 0; i < results.size() && (next.equals(before) || mayGoOn()); i++) {
            take(partitions.get(i), results.get(i), file);
        }
        if (next.equals(before) && !hasStoreFailed) {
            throw new TableException("Cannot read partition " + partitions.get(0) + " of the topic: it has nothing at"
                    + " offset " + next.get(partitions.get(0)) + ", which is before its end.");
        }
    }

    private void take(int partition, FetchResult result, ParquetFile file) {
        long from = next.get(partition);
        if (result instanceof FetchedBatches fetched) {
            next.set(partition, write(partition, from, fetched, file));
        } else if (result instanceof FetchResult.OutOfRange range) {
            if (from >= range.logStartOffset()) {
                throw unreadable(partition, range.details());
            }
            gaps.add(new Gap(partition, from, range.logStartOffset()));
            next.set(partition, range.logStartOffset());
        } else {
            KafkaErrorDetails failure = ((FetchResult.FailedFetch) result).details();
            if (failure.error() != KafkaError.KAFKA_STORAGE_ERROR || batchBytes == 0) {
                throw unreadable(partition, failure);
            }
            // Keep the rows so far. Otherwise a table that throttles each run at some point would never let one commit.
            hasStoreFailed = true;
        }
    }

    /** Returns the next offset to copy. */
    private long write(int partition, long from, FetchedBatches fetched, ParquetFile file) {
        for (StoredBatch batch : fetched.visibleBatches(IsolationLevel.READ_COMMITTED)) {
            batch.verified().visit(RowConverter.MAX_RECORD_BYTES, (record, isTooLarge) -> {
                // The log start can be inside a batch.
                if (record.offset() >= from) {
                    file.write(
                            isTooLarge
                                    ? converter.rowOfTooLarge(partition, record)
                                    : converter.rowOf(partition, record));
                    rowBytes += sizeOf(record);
                }
                return true;
            });
            batchBytes += batch.sizeBytes();
            if (!mayGoOn()) {
                return batch.lastOffset() + 1;
            }
        }
        return fetched.nextOffset();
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
