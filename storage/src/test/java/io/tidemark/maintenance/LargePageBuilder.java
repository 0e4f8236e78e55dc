package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.layout.PartitionHead;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Creates large pages for tests of {@code segment.bytes}. That setting is at least 1 MiB. Each page has about 640 kB of
 * batches, so two pages are enough to exceed this minimum.
 */
final class LargePageBuilder {
    private static final int PAGE = 16;

    private final SweepEnvironment env = new SweepEnvironment(37);
    private final Bytes batch = BatchWriter.write(
            List.of(new NewRecord(
                    SweepEnvironment.START.toEpochMilli(),
                    Optional.empty(),
                    Optional.of(Bytes.utf8("v".repeat(40_000))),
                    List.of())),
            CompressionCodec.UNCOMPRESSED,
            Optional.empty(),
            false);
    private Optional<Topic> topic = Optional.empty();

    int pageSizeBytes() {
        return PAGE * batch.size();
    }

    void create(int segmentSizeBytes) {
        topic = Optional.of(env.create(
                "large", 1, Map.of("retention.ms", "-1", "segment.bytes", Integer.toString(segmentSizeBytes))));
    }

    private Topic topic() {
        return topic.orElseThrow();
    }

    void append(int pages) {
        PartitionBatch sent = new PartitionBatch(new TopicPartition(topic().name(), 0), batch);
        for (int i = 0; i < pages * PAGE; i++) {
            SweepEnvironment.value(env.process()
                    .produce(new ProduceRequest(Optional.empty(), List.of(sent)))
                    .get(0));
        }
        assertThat(head().tail()).isEmpty();
    }

    PartitionHead head() {
        return env.head(topic().partition(0));
    }

    /** Runs the merge step once, which can merge several pages into one segment. */
    void merge() {
        new SinglePartitionMerge(env)
                .run(new MaintenanceStepInput(topic(), topic().partition(0), head(), env.now(), Instant.MAX));
    }
}
