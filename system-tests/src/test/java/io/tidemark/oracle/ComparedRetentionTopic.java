package io.tidemark.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.maintenance.MaintenanceReport;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceRunner;
import io.tidemark.maintenance.MaintenanceSettings;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.SegmentForms;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.TopicName;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/**
 * Test topic for checking that Kafka and Tidemark delete the same batches by retention. Used by one thread.
 *
 * <p>Each batch gets its own segment, because retention deletes only whole segments.
 */
final class ComparedRetentionTopic {
    /**
     * Minimum size of a batch in these tests. Two such batches do not fit into one segment of the broker, so each batch
     * gets its own segment.
     */
    static final int MIN_SIZE_BYTES = 601;

    static final int MAX_SIZE_BYTES = 1_200;

    private static final Duration UNTIL_MERGED = Duration.ofHours(26);

    private final KafkaAndTidemarkLog both;
    private final String topic;

    /** Compressed and plain segments take turns. */
    private final SegmentForms forms = new SegmentForms(1);

    ComparedRetentionTopic(KafkaAndTidemarkLog both, String topic, Map<String, String> configs) {
        this.both = both;
        this.topic = topic;
        Map<String, String> all = new HashMap<>(Map.of("segment.ms", Long.toString(Long.MAX_VALUE)));
        all.putAll(configs);
        assertThat(both.tidemark().createTopic(topic, 1, all)).isEqualTo(Errors.NONE);
        all.put("internal.segment.bytes", Integer.toString(MAX_SIZE_BYTES));
        assertThat(both.broker().createTopic(topic, 1, all)).isEqualTo(Errors.NONE);
    }

    /** Returns a batch with one record. The whole batch is exactly {@code sizeBytes} long. */
    static Bytes batch(long timestampMs, int sizeBytes) {
        int about = sizeBytes - (filled(timestampMs, sizeBytes).size() - sizeBytes);
        // The record's value must pad the batch to exactly sizeBytes. The first estimate can be off by a few bytes,
        // because lengths are stored as varints. So build a trial batch, and correct the estimate by the difference.
        Bytes batch = filled(
                timestampMs, about + sizeBytes - filled(timestampMs, about).size());
        assertThat(batch.size()).isEqualTo(sizeBytes);
        return batch;
    }

    private static Bytes filled(long timestampMs, int valueSizeBytes) {
        NewRecord record = new NewRecord(
                timestampMs, Optional.empty(), Optional.of(Bytes.utf8("v".repeat(valueSizeBytes))), List.of());
        return BatchWriter.write(List.of(record), CompressionCodec.UNCOMPRESSED, Optional.empty(), false);
    }

    void append(Bytes batch) {
        assertThat(both.produce(topic, batch).error()).isEqualTo(Errors.NONE);
    }

    /** Makes Tidemark merge all batches that are not in a segment yet into a new segment. */
    void merge() {
        forms.chooseNext(both.stores().tidemark(Clock.systemUTC(), 1), new TopicName(topic));
        maintain(UNTIL_MERGED, Set.of(MaintenanceStepName.SEAL, MaintenanceStepName.MERGE));
    }

    /** Runs retention in Kafka and Tidemark, and checks that their reads match. Returns the new log start offset. */
    long retain() {
        KafkaBroker.running().deleteOldSegments(topic);
        maintain(Duration.ZERO, Set.of(MaintenanceStepName.RETENTION));
        maintain(Duration.ZERO, Set.of(MaintenanceStepName.REMOVE));
        long high = both.listOffset(topic, -1).offset();
        for (long offset = 0; offset <= high; offset++) {
            both.fetch(topic, 0, offset, MAX_SIZE_BYTES);
        }
        both.listOffset(topic, -3);
        return both.listOffset(topic, -2).offset();
    }

    private void maintain(Duration late, Set<MaintenanceStepName> steps) {
        MaintenanceRunner maintenance = new MaintenanceRunner(
                both.stores().objects(),
                both.stores().items(),
                new RuntimeEnvironment(Clock.offset(Clock.systemUTC(), late), new Random(1), _ -> {}, Runnable::run),
                MaintenanceSettings.USUAL);
        MaintenanceReport report =
                maintenance.run(new MaintenanceRequest(Duration.ofMinutes(5), steps, Set.of(new TopicName(topic))));
        assertThat(report.failed()).isEmpty();
        assertThat(report.skipped()).isEmpty();
    }
}
