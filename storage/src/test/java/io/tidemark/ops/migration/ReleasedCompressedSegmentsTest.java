package io.tidemark.ops.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SwapItem;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.ops.audit.DataIntegrityAudit;
import io.tidemark.ops.audit.TestAudits;
import io.tidemark.ops.migration.release.JavaApi;
import io.tidemark.partition.LogIterator;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.ManualClock;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SegmentCompression;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads and maintains the sample of compressed segments. The expected values are those in {@code WriteCompressedSegments}. */
final class ReleasedCompressedSegmentsTest {
    @AutoClose
    private final EmbeddedStore store;

    private final ManualClock clock;
    private final TestProcess log;

    ReleasedCompressedSegmentsTest(@TempDir Path directory) throws IOException {
        ReleasedSample.unzip("compressed-segments", directory);
        store = EmbeddedStore.open(directory.resolve("data"));
        clock = new ManualClock(Long.parseLong(Files.readString(directory.resolve("time.txt"))));
        log = new TestProcess(
                store.objects(), store.items(), new RuntimeEnvironment(clock, new Random(13), _ -> {}, Runnable::run));
    }

    @ParameterizedTest
    @CsvSource({
        "merged,       0, 400, ZSTD",
        "mixed,        0,  40, NONE ZSTD NONE ZSTD",
        "trimmed,      3,  40, ZSTD",
        "compacted,   30,  40, ZSTD",
        "interrupted,  0,  40, ZSTD ZSTD ZSTD ZSTD"
    })
    void topicHasItsRecordsAndFindsTheirTimes(String topic, long first, long end, String forms) {
        assertThat(formsOf(topic)).map(Enum::name).containsExactly(forms.split(" "));
        assertHas(topic, first, end);
    }

    @Test
    void maintenanceFinishesTheInterruptedJoinAndLosesNothing() {
        assertThat(SwapItem.read(store.items(), partition("interrupted")).swap())
                .isPresent();

        for (int day = 0; day < 3; day++) {
            clock.advance(Duration.ofHours(25));
            assertThat(log.maintain(MaintenanceRequest.due(Duration.ofMinutes(1)))
                            .failed())
                    .isEmpty();
        }

        assertThat(formsOf("interrupted")).containsExactly(SegmentCompression.ZSTD);
        assertHas("interrupted", 0, 40);
        assertHas("mixed", 0, 40);
        assertThat(new DataIntegrityAudit(store.objects(), store.items(), clock, Runnable::run)
                        .run(TestAudits.EVERYTHING)
                        .findings())
                .isEmpty();
    }

    private void assertHas(String topic, long first, long end) {
        TopicPartition partition = new TopicPartition(new TopicName(topic), 0);
        List<StoredRecord> records = new JavaApi(log)
                .fetch(topic, 0, first, false).batches().stream()
                        .map(Bytes::wrap)
                        .flatMap(batch -> StoredBatch.at(batch.asByteBuffer().getLong(), batch).records().stream())
                        .toList();

        assertThat(records)
                .extracting(StoredRecord::offset)
                .isEqualTo(LongStream.range(first, end).boxed().toList());
        for (StoredRecord record : records) {
            long offset = record.offset();
            assertThat(record.value()).contains(Bytes.utf8(("event " + offset + " ").repeat(100)));
            assertThat(JavaApi.value(TestEnvironment.list(log, partition, 1_000 + offset))
                            .offset())
                    .contains(offset);
        }
    }

    private PartitionId partition(String topic) {
        return JavaApi.value(log.topics().describe(new TopicName(topic))).partition(0);
    }

    /** Leaves out the segments that compaction has emptied. */
    private List<SegmentCompression> formsOf(String topic) {
        PartitionId partition = partition(topic);
        PartitionHead.Offsets offsets = new PartitionHeadStore(store.items())
                .read(partition)
                .orElseThrow()
                .offsets();
        List<LogSegment> segments = new ArrayList<>();
        LogIterator.ofSegments(store.items(), partition, offsets.low(), offsets.merged())
                .forEachRemaining(segments::add);
        return segments.stream()
                .filter(segment -> segment.sizeBytes() > 0)
                .map(LogSegment::compression)
                .toList();
    }
}
