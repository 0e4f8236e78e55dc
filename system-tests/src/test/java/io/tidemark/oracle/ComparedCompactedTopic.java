package io.tidemark.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.maintenance.MaintenanceReport;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceRunner;
import io.tidemark.maintenance.MaintenanceSettings;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.oracle.ComparedLog.ListOffsetsOutcome;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.SegmentForms;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.TopicName;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/**
 * Compacted topic that exists in a broker and in Tidemark. Checks that compaction keeps the same records in both logs.
 *
 * <p>Compaction works on whole segments, so both logs need the same segment boundaries. Whenever the broker rolls a
 * segment, this class creates a matching segment in Tidemark. Used by one thread.
 */
final class ComparedCompactedTopic {
    private static final int MANY_BYTES = 1 << 20;

    private final KafkaAndTidemarkLog both;
    private final String topic;

    /** Compressed and plain segments take turns. */
    private final SegmentForms forms = new SegmentForms(1);

    private Duration late = Duration.ZERO;

    /**
     * Creates a compacted topic in both the Kafka broker and Tidemark.
     *
     * @param segmentSizeBytes maximum size of a segment in the broker
     */
    ComparedCompactedTopic(KafkaAndTidemarkLog both, String topic, int segmentSizeBytes, Map<String, String> configs) {
        this.both = both;
        this.topic = topic;
        Map<String, String> all = new HashMap<>(Map.of(
                "cleanup.policy",
                "compact",
                "min.cleanable.dirty.ratio",
                "0",
                "segment.ms",
                Long.toString(Long.MAX_VALUE),
                "message.timestamp.after.max.ms",
                Long.toString(Long.MAX_VALUE)));
        all.putAll(configs);
        assertThat(both.compared().createTopic(topic, 1, all)).isEqualTo(Errors.NONE);
        all.put("internal.segment.bytes", Integer.toString(segmentSizeBytes));
        assertThat(both.broker().createTopic(topic, 1, all)).isEqualTo(Errors.NONE);
    }

    String topic() {
        return topic;
    }

    void append(Bytes batch) {
        assertThat(both.produce(topic, batch).error()).isEqualTo(Errors.NONE);
    }

    /** Makes Tidemark merge all batches that are not in a segment yet into a new segment. Does not compact them. */
    void merge() {
        forms.chooseNext(both.stores().tidemark(Clock.systemUTC(), 1), new TopicName(topic));
        late = late.plusHours(26);
        maintain(Set.of(MaintenanceStepName.SEAL, MaintenanceStepName.MERGE));
    }

    /** Starts a compaction in Tidemark, and checks that it finds nothing to compact. */
    void compactNothing() {
        assertThat(maintain(Set.of(MaintenanceStepName.COMPACT)).done()).isEmpty();
    }

    /**
     * Compacts all existing batches in Kafka and in Tidemark. First appends the given batch to start a new segment,
     * because Kafka never compacts its newest segment.
     */
    void compactBefore(Bytes next) {
        merge();
        long end = both.listOffset(topic, -1).offset();
        append(next);
        assertThat(maintain(Set.of(MaintenanceStepName.COMPACT)).done()).containsEntry(MaintenanceStepName.COMPACT, 1);
        ConditionWaiter.holds(
                "the broker cleans " + topic, () -> KafkaBroker.running().cleanedTo(topic) >= end);
    }

    private MaintenanceReport maintain(Set<MaintenanceStepName> steps) {
        Clock clock = Clock.offset(Clock.systemUTC(), late);
        MaintenanceRunner maintenance = new MaintenanceRunner(
                both.stores().objects(),
                both.stores().items(),
                new RuntimeEnvironment(clock, new Random(1), _ -> {}, Runnable::run),
                MaintenanceSettings.USUAL);
        MaintenanceReport report =
                maintenance.run(new MaintenanceRequest(Duration.ofMinutes(5), steps, Set.of(new TopicName(topic))));
        assertThat(report.failed()).isEmpty();
        return report;
    }

    /**
     * Asserts that Kafka and Tidemark contain the same batches, and returns the batches as text. Ignores empty batches,
     * which only Kafka keeps.
     */
    List<String> left() {
        List<String> brokers = shapes(both.broker());
        assertThat(shapes(both.compared()))
                .as("Tidemark compared with the broker, topic %s", topic)
                .isEqualTo(brokers);
        return brokers;
    }

    /**
     * Asserts that the batches in Kafka and in Tidemark have the same offset ranges. Returns the ranges, such as
     * {@code 4..5}.
     */
    List<String> assertSameOffsetRanges() {
        List<String> brokers = positions(both.broker());
        assertThat(positions(both.compared())).isEqualTo(brokers);
        return brokers;
    }

    private List<String> positions(ComparedLog log) {
        return batches(log).stream()
                .map(batch -> batch.baseOffset() + ".." + batch.lastOffset())
                .toList();
    }

    /**
     * Asserts that ListOffsets in Tidemark finds the right record for each timestamp. The Kafka broker may find the
     * same record or miss it, because the broker searches only one segment.
     */
    void assertFound(long... timestamps) {
        List<StoredRecord> left = batches(both.compared()).stream()
                .flatMap(batch -> batch.records().stream())
                .toList();
        long max = left.stream().mapToLong(StoredRecord::timestampMs).max().orElseThrow();
        for (long asked : timestamps) {
            ListOffsetsOutcome expected = left.stream()
                    .filter(record -> record.timestampMs() >= (asked < 0 ? max : asked))
                    .findFirst()
                    .map(record -> ListOffsetsOutcome.of(record.offset(), record.timestampMs()))
                    .orElse(ListOffsetsOutcome.NO_MATCH);
            assertThat(both.compared().listOffset(topic, asked))
                    .as("%d in %s", asked, topic)
                    .isEqualTo(expected);
            assertThat(both.broker().listOffset(topic, asked))
                    .as("broker, %d in %s", asked, topic)
                    .isIn(expected, ListOffsetsOutcome.NO_MATCH);
        }
    }

    private List<String> shapes(ComparedLog log) {
        return batches(log).stream().map(ComparedCompactedTopic::shape).toList();
    }

    /** Reads the whole log, and returns all batches that contain records. */
    private List<StoredBatch> batches(ComparedLog log) {
        List<StoredBatch> batches = new ArrayList<>();
        long high = log.listOffset(topic, -1).offset();
        for (long next = 0; next < high; ) {
            // A fetch from a broker returns batches from only one segment. So the outer loop repeats the fetch until
            // the end of the log.
            for (Bytes bytes : log.fetch(topic, 0, next, MANY_BYTES).batches()) {
                StoredBatch batch =
                        StoredBatch.at(bytes.asByteBuffer().getLong(), bytes).verified();
                if (!batch.records().isEmpty()) {
                    batches.add(batch);
                }
                next = batch.lastOffset() + 1;
            }
        }
        return batches;
    }

    /**
     * Returns a batch as text, so that tests can compare it. The text says whether the batch has a delete horizon (the
     * time when its tombstones expire). It omits the time itself, because Kafka and Tidemark use different clocks.
     */
    private static String shape(StoredBatch batch) {
        String records = batch.records().stream()
                .map(record -> record.offset() + ":"
                        + record.key().map(Bytes::utf8).orElse("")
                        + record.value().map(value -> "=" + value.utf8()).orElse("") + "@" + record.timestampMs())
                .toList()
                .toString();
        return batch.baseOffset() + ".." + batch.lastOffset() + " " + records
                + (batch.deleteHorizonMs().isPresent() ? " until a horizon" : "")
                + " max " + batch.maxTimestampMs() + " " + batch.timestampType()
                + (batch.isControl() ? " marker" : "")
                + (batch.isTransactional() ? " in a transaction" : "")
                + batch.producerId().map(id -> " of " + id).orElse("")
                + batch.producer().map(producer -> " by " + producer).orElse("");
    }
}
