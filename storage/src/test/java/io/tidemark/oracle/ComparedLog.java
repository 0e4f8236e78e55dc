package io.tidemark.oracle;

import io.tidemark.common.Bytes;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;

/**
 * Common interface of a Kafka broker, Tidemark and an in-memory model, so that tests can compare their responses. As in
 * Kafka, a response field without a value is -1.
 */
interface ComparedLog {

    /** Response to a produce request, for one partition. */
    record ProduceOutcome(
            Errors error, long baseOffset, long logAppendTimeMs, long logStartOffset, List<Integer> recordErrors) {
        static ProduceOutcome refused(Errors error) {
            return refused(error, List.of());
        }

        static ProduceOutcome refused(Errors error, List<Integer> recordErrors) {
            return new ProduceOutcome(error, -1, -1, -1, recordErrors);
        }

        static ProduceOutcome at(long baseOffset) {
            return new ProduceOutcome(Errors.NONE, baseOffset, -1, 0, List.of());
        }
    }

    /** Response to ListOffsets, for one partition. */
    record ListOffsetsOutcome(Errors error, long offset, long timestampMs, int leaderEpoch) {
        static final ListOffsetsOutcome NO_MATCH = new ListOffsetsOutcome(Errors.NONE, -1, -1, -1);

        static ListOffsetsOutcome refused(Errors error) {
            return new ListOffsetsOutcome(error, -1, -1, -1);
        }

        static ListOffsetsOutcome of(long offset, long timestampMs) {
            return new ListOffsetsOutcome(Errors.NONE, offset, timestampMs, 0);
        }
    }

    /** Response to a fetch from one partition. A truncated last batch is omitted. */
    record FetchOutcome(
            Errors error, long highWatermark, long lastStableOffset, long logStartOffset, List<Bytes> batches) {
        static FetchOutcome refused(Errors error) {
            return new FetchOutcome(error, -1, -1, -1, List.of());
        }
    }

    /** Response to DeleteRecords, for one partition. */
    record DeleteRecordsOutcome(Errors error, long lowWatermark) {}

    Errors createTopic(String topic, int partitions, Map<String, String> configs);

    /**
     * Sends one produce request.
     *
     * @param batches the batch for each partition; the keys are partition numbers
     */
    SortedMap<Integer, ProduceOutcome> produce(String topic, SortedMap<Integer, Bytes> batches);

    /** Sends one READ_UNCOMMITTED request that looks up the timestamp in the partitions 0 to {@code partitions - 1}. */
    List<ListOffsetsOutcome> listOffsets(String topic, int partitions, long timestamp);

    /** Fetches with READ_UNCOMMITTED. Returns immediately, even if there are no new records. */
    FetchOutcome fetch(String topic, int partition, long offset, int maxSizeBytes);

    DeleteRecordsOutcome deleteRecords(String topic, int partition, long offset);

    default ProduceOutcome produce(String topic, Bytes batch) {
        SortedMap<Integer, ProduceOutcome> answers = produce(topic, new TreeMap<>(Map.of(0, batch)));
        return answers.values().iterator().next();
    }

    default ListOffsetsOutcome listOffset(String topic, long timestamp) {
        return listOffsets(topic, 1, timestamp).get(0);
    }
}
