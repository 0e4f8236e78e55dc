package io.tidemark.maintenance.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.BatchLoader;
import io.tidemark.partition.LogIterator;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.record.StoredBatch;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SegmentCompression;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Reads one segment as a pass does: first for its keys, and then to write it again. */
final class SegmentScanTest {
    private final SweepEnvironment env = new SweepEnvironment(1);
    private final Topic topic = env.create("orders", 1);
    private final PartitionId partition = topic.partition(0);
    private final BatchLoader loader = new BatchLoader(env.objects());

    /** Each record has the key k. */
    private LogSegment segmentOf(int batches, int recordsPerBatch, int valueBytes) {
        NewRecord record = new NewRecord(
                1, Optional.of(Bytes.utf8("k")), Optional.of(Bytes.wrap(new byte[valueBytes])), List.of());
        Bytes batch = BatchWriter.plain(Collections.nCopies(recordsPerBatch, record), Optional.empty());
        for (int i = 0; i < batches; i++) {
            TestEnvironment.value(TestEnvironment.produce(env.process(), new TopicPartition(topic.name(), 0), batch));
        }
        env.mergeAll();
        return LogIterator.ofSegments(env.items(), partition, 0, 1).next();
    }

    /** The aborts behind the end are not loaded, so such a record may be an aborted one. */
    @Test
    void recordAtTheEndOfTheScanReplacesNoEarlierOne() {
        LogSegment segment = segmentOf(1, 3, 1);
        KeyOffsetTableBuilder keys = new KeyOffsetTableBuilder(0, 2, 1 << 10);

        keys.add(partition, segment, loader, new CompactionTransactionTracker(List.of(), Set.of()));

        assertThat(keys.newestOffsets().newest(Bytes.utf8("k"))).isOne();
    }

    @Test
    void rewriteKeepsTheChunksBeforeItsFirstChangeOnce() {
        LogSegment segment = segmentOf(17, 1, 1_000_000);
        assertThat(BatchLoader.chunks(partition, List.of(segment), 0)).hasSize(3);
        Set<Long> removed = Set.of(9L, 16L);

        LogSegment result;
        try (SegmentRewriter rewriter = new SegmentRewriter(
                env.objects(),
                loader,
                partition,
                List.of(segment),
                () -> ObjectId.create(env.now(), env.environment().random()),
                SegmentCompression.ZSTD)) {
            result = rewriter.run(batch -> Optional.of(batch).filter(kept -> !removed.contains(kept.baseOffset())))
                    .orElseThrow();
        }

        assertThat(loader.load(BatchByteRange.of(partition, result)))
                .map(StoredBatch::baseOffset)
                .isEqualTo(LongStream.range(0, 17)
                        .boxed()
                        .filter(offset -> !removed.contains(offset))
                        .toList());
    }
}
