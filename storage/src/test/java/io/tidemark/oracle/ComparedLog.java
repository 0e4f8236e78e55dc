package io.tidemark.oracle;

import io.tidemark.record.Bytes;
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
    record Appended(
            Errors error, long baseOffset, long logAppendTimeMs, long logStartOffset, List<Integer> recordErrors) {
        static Appended refused(Errors error) {
            return refused(error, List.of());
        }

        static Appended refused(Errors error, List<Integer> recordErrors) {
            return new Appended(error, -1, -1, -1, recordErrors);
        }

        static Appended at(long baseOffset) {
            return new Appended(Errors.NONE, baseOffset, -1, 0, List.of());
        }
    }

    /** Response to ListOffsets, for one partition. */
    record Listed(Errors error, long offset, long timestampMs, int leaderEpoch) {
        static final Listed NO_MATCH = new Listed(Errors.NONE, -1, -1, -1);

        static Listed refused(Errors error) {
            return new Listed(error, -1, -1, -1);
        }

        static Listed of(long offset, long timestampMs) {
            return new Listed(Errors.NONE, offset, timestampMs, 0);
        }
    }

    /** Response to a fetch from one partition. A truncated last batch is omitted. */
    record Read(Errors error, long highWatermark, long lastStableOffset, long logStartOffset, List<Bytes> batches) {
        static Read refused(Errors error) {
            return new Read(error, -1, -1, -1, List.of());
        }
    }

    /** Response to DeleteRecords, for one partition. */
    record Trimmed(Errors error, long lowWatermark) {}

    Errors createTopic(String topic, int partitions, Map<String, String> configs);

    /**
     * Sends one produce request.
     *
     * @param batches the batch for each partition; the keys are partition numbers
     */
    SortedMap<Integer, Appended> produce(String topic, SortedMap<Integer, Bytes> batches);

    /** Sends one READ_UNCOMMITTED request that looks up the timestamp in the partitions 0 to {@code partitions - 1}. */
    List<Listed> listOffsets(String topic, int partitions, long timestamp);

    /** Fetches with READ_UNCOMMITTED. Returns immediately, even if there are no new records. */
    Read fetch(String topic, int partition, long offset, int maxSizeBytes);

    Trimmed deleteRecords(String topic, int partition, long offset);

    default Appended produce(String topic, Bytes batch) {
        SortedMap<Integer, Appended> answers = produce(topic, new TreeMap<>(Map.of(0, batch)));
        return answers.values().iterator().next();
    }

    default Listed listOffset(String topic, long timestamp) {
        return listOffsets(topic, 1, timestamp).get(0);
    }
}
