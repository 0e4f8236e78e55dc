package io.tidemark.oracle;

import io.tidemark.common.Bytes;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;

/**
 * Simple log in memory that gives the expected results for tests. It scans all records for each lookup, and does not
 * validate batches. Used by one thread.
 */
final class ModelLog implements ComparedLog {
    private final Clock clock;
    private final Map<String, List<ModelPartition>> topics = new HashMap<>();

    /** @param clock gives the append times on LogAppendTime topics */
    ModelLog(Clock clock) {
        this.clock = clock;
    }

    @Override
    public Errors createTopic(String topic, int partitions, Map<String, String> configs) {
        boolean usesLogAppendTime = "LogAppendTime".equals(configs.get("message.timestamp.type"));
        List<ModelPartition> created = new ArrayList<>();
        for (int partition = 0; partition < partitions; partition++) {
            created.add(new ModelPartition(usesLogAppendTime));
        }
        topics.put(topic, created);
        return Errors.NONE;
    }

    @Override
    public SortedMap<Integer, ProduceOutcome> produce(String topic, SortedMap<Integer, Bytes> batches) {
        SortedMap<Integer, ProduceOutcome> answers = new TreeMap<>();
        batches.forEach((partition, batch) ->
                answers.put(partition, partition(topic, partition).append(batch, clock.millis())));
        return answers;
    }

    @Override
    public List<ListOffsetsOutcome> listOffsets(String topic, int partitions, long timestamp) {
        List<ListOffsetsOutcome> answers = new ArrayList<>();
        for (int partition = 0; partition < partitions; partition++) {
            answers.add(partition(topic, partition).list(timestamp));
        }
        return answers;
    }

    @Override
    public FetchOutcome fetch(String topic, int partition, long offset, int maxSizeBytes) {
        return partition(topic, partition).fetch(offset, maxSizeBytes);
    }

    @Override
    public DeleteRecordsOutcome deleteRecords(String topic, int partition, long offset) {
        return partition(topic, partition).trim(offset);
    }

    long logStartOffset(String topic, int partition) {
        return partition(topic, partition).logStartOffset;
    }

    long highWatermark(String topic, int partition) {
        return partition(topic, partition).highWatermark;
    }

    /**
     * Returns the largest timestamp of the records from offset {@code from} (included) to {@code to} (excluded).
     * Deleted records count, too. Returns -1 if there are no records.
     */
    long maxTimestampMs(String topic, int partition, long from, long to) {
        return partition(topic, partition).records.stream()
                .filter(record -> record.offset() >= from && record.offset() < to)
                .mapToLong(TimedRecord::timestampMs)
                .reduce(-1, Math::max);
    }

    /** Returns the distinct timestamps of the topic's records, including deleted records. */
    List<Long> timestamps(String topic) {
        return partitions(topic).stream()
                .flatMap(partition -> partition.records.stream())
                .map(TimedRecord::timestampMs)
                .distinct()
                .toList();
    }

    private ModelPartition partition(String topic, int partition) {
        return partitions(topic).get(partition);
    }

    private List<ModelPartition> partitions(String topic) {
        List<ModelPartition> partitions = topics.get(topic);
        if (partitions == null) {
            throw new IllegalArgumentException("the model has no topic " + topic);
        }
        return partitions;
    }

    private record TimedRecord(long offset, long timestampMs) {
        ListOffsetsOutcome asAnswer() {
            return ListOffsetsOutcome.of(offset, timestampMs);
        }
    }

    private static final class ModelPartition {
        private final boolean usesLogAppendTime;
        private final List<Bytes> batches = new ArrayList<>();
        private final List<Long> baseOffsets = new ArrayList<>();
        private final List<TimedRecord> records = new ArrayList<>();
        private final IdempotentProducerModel producers = new IdempotentProducerModel();
        private long logStartOffset;
        private long highWatermark;

        ModelPartition(boolean usesLogAppendTime) {
            this.usesLogAppendTime = usesLogAppendTime;
        }

        ProduceOutcome append(Bytes sent, long nowMs) {
            Bytes stored = usesLogAppendTime ? RawBatch.appendedAt(sent, nowMs) : sent;
            List<Long> times = RawBatch.timestampsOf(stored);
            Optional<ProduceOutcome> decided = producers.decide(sent, times.size(), logStartOffset);
            if (decided.isPresent()) {
                return decided.get();
            }
            long baseOffset = highWatermark;
            times.forEach(time -> records.add(new TimedRecord(highWatermark++, time)));
            batches.add(RawBatch.withBaseOffset(stored, baseOffset));
            baseOffsets.add(baseOffset);
            producers.remember(sent, times.size(), baseOffset);
            return new ProduceOutcome(
                    Errors.NONE, baseOffset, usesLogAppendTime ? nowMs : -1, logStartOffset, List.of());
        }

        ListOffsetsOutcome list(long timestamp) {
            return switch ((int) Math.max(-7, Math.min(0, timestamp))) {
                case -1 -> ListOffsetsOutcome.of(highWatermark, -1);
                // EARLIEST, EARLIEST_LOCAL and EARLIEST_PENDING_UPLOAD. This model has no tiered storage, so all three
                // return the log start offset.
                case -2, -4, -6 -> ListOffsetsOutcome.of(logStartOffset, -1);
                case -3 -> maxTimestamp();
                case -5 -> ListOffsetsOutcome.NO_MATCH;
                case -7 -> ListOffsetsOutcome.refused(Errors.UNSUPPORTED_VERSION);
                default -> atOrAfter(timestamp);
            };
        }

        FetchOutcome fetch(long offset, int maxSizeBytes) {
            if (offset < logStartOffset || offset > highWatermark) {
                return FetchOutcome.refused(Errors.OFFSET_OUT_OF_RANGE);
            }
            List<Bytes> fetched = new ArrayList<>();
            long capacity = maxSizeBytes;
            for (int i = 0; i < batches.size(); i++) {
                long end = i + 1 < batches.size() ? baseOffsets.get(i + 1) : highWatermark;
                if (end <= offset) {
                    continue;
                }
                capacity -= batches.get(i).size();
                if (capacity < 0 && !fetched.isEmpty()) {
                    break;
                }
                fetched.add(batches.get(i));
            }
            return new FetchOutcome(Errors.NONE, highWatermark, highWatermark, logStartOffset, fetched);
        }

        DeleteRecordsOutcome trim(long offset) {
            long asked = offset == -1 ? highWatermark : offset;
            if (asked < 0 || asked > highWatermark) {
                return new DeleteRecordsOutcome(Errors.OFFSET_OUT_OF_RANGE, -1);
            }
            logStartOffset = Math.max(logStartOffset, asked);
            return new DeleteRecordsOutcome(Errors.NONE, logStartOffset);
        }

        /** Returns the first record with the largest timestamp. Ignores deleted records and timestamps below -1. */
        private ListOffsetsOutcome maxTimestamp() {
            Optional<TimedRecord> best = Optional.empty();
            for (TimedRecord record : records) {
                if (record.offset() >= logStartOffset
                        && record.timestampMs()
                                > best.map(TimedRecord::timestampMs).orElse(-2L)) {
                    best = Optional.of(record);
                }
            }
            return best.map(TimedRecord::asAnswer).orElse(ListOffsetsOutcome.NO_MATCH);
        }

        private ListOffsetsOutcome atOrAfter(long timestampMs) {
            for (TimedRecord record : records) {
                if (record.offset() >= logStartOffset && record.timestampMs() >= timestampMs) {
                    return record.asAnswer();
                }
            }
            return ListOffsetsOutcome.NO_MATCH;
        }
    }
}
