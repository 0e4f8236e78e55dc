package io.tidemark.produce;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.concurrent.MemoryBudget;
import io.tidemark.partition.InMemoryTimeIndex;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.TailWriter;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.partition.TopicCache;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.TimeEntries;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.simulation.TransactionWritingProcess;
import io.tidemark.topic.Topic;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests how many time entries the check of a batch collects. No pool counts them until the batch is appended. */
final class TimeEntriesOfBatchTest {
    private final TestEnvironment log = new TestEnvironment(1);
    private final Topic topic = log.create(
            "events", 1, Map.of("retention.ms", "-1", "message.timestamp.after.max.ms", "" + Long.MAX_VALUE));
    private final InMemoryTimeIndex index = new InMemoryTimeIndex(log.items(), new MemoryBudget("time_steps", 1 << 20));

    @Test
    void processWithoutAnIndexCollectsNoEntry() {
        Bytes batch = batch(CompressionCodec.UNCOMPRESSED, 100, 1);

        assertThat(entries(Optional.empty(), batch).sizeBytes()).isZero();
        assertThat(entries(Optional.of(index), batch).last().offset()).isEqualTo(99);
    }

    @Test
    void entriesOfALargeBatchEndAt64KiB() {
        Bytes batch = batch(CompressionCodec.UNCOMPRESSED, 80_000, 1);

        assertThat(entries(Optional.of(index), batch).sizeBytes()).isEqualTo(64 << 10);
    }

    @Test
    void entriesOfACompressedBatchEndAtHalfItsSize() {
        // Each entry needs eight bytes, and its record compresses well.
        Bytes batch = batch(CompressionCodec.ZSTD, 5_000, 1L << 42);

        assertThat(entries(Optional.of(index), batch).sizeBytes()).isBetween(batch.size() / 2, batch.size() / 2 + 8);
    }

    private static Bytes batch(CompressionCodec codec, int count, long distanceMs) {
        List<NewRecord> records = LongStream.range(0, count)
                .mapToObj(number -> new NewRecord(number * distanceMs, Optional.empty(), Optional.empty(), List.of()))
                .toList();
        return BatchWriter.write(records, codec, Optional.empty(), false);
    }

    private TimeEntries entries(Optional<InMemoryTimeIndex> memoryIndex, Bytes batch) {
        PartitionHeadStore heads = new PartitionHeadStore(log.items());
        BatchProduceService service = new BatchProduceService(
                log.objects(),
                new TopicAndPartitionFinder(new TopicCache(log.items(), log.clock())),
                new TailWriter(heads, log.environment(), false, _ -> Optional.empty(), Optional.empty(), memoryIndex),
                TransactionWritingProcess.ALLOW_ALL,
                BatchProduceService.NO_REGISTRY,
                log.environment());
        return value(service.prepare(topic, batch)).timeEntries();
    }
}
