package io.tidemark;

import static io.tidemark.simulation.TestEnvironment.produce;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.HeapShare;
import io.tidemark.concurrent.WorkMemory;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.range.PageLimits;
import io.tidemark.range.RangeQuery;
import io.tidemark.range.RangeSelection;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.ExpandingBatches;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests that the log counts or refuses what a small request makes large. */
final class ExpandingInputTest {
    private static final TopicName TOPIC = new TopicName("t");
    private static final int LARGE_BYTES = 1_000_000;

    private final TestEnvironment world = new TestEnvironment(1);
    private final TestProcess log = world.process();

    @Test
    void batchesThatGrowBeyondTheirMemoryWaitUntilTheEarlierOnesAreStored() {
        int partitions = (int) (HeapShare.GROWN_BATCHES.bytes() / LARGE_BYTES) + 3;
        world.create("t", partitions, Map.of("compression.type", "uncompressed"));
        Bytes batch = ExpandingBatches.withValue(LARGE_BYTES);
        List<PartitionBatch> batches = partitions(partitions).stream()
                .map(partition -> new PartitionBatch(partition, batch))
                .toList();

        List<ResultOrError<BatchAppendResult>> results = log.produce(new ProduceRequest(Optional.empty(), batches));

        assertThat(results).hasSize(partitions).hasOnlyElementsOfType(ResultOrError.Success.class);
    }

    @Test
    void fetchLoadsOnlyTheLargeBatchThatItReturns() {
        List<FetchRequest> requests = withLargeBatches(4).stream()
                .map(partition -> new FetchRequest(
                        partition, 0, 100, IsolationLevel.READ_UNCOMMITTED, Duration.ZERO, Optional.empty()))
                .toList();
        List<Integer> loaded = new ArrayList<>();

        List<FetchResult> results = log.fetch(requests, LARGE_BYTES * 8, size -> {
            loaded.add(size);
            return ByteBuffer.allocate(size);
        });

        assertThat(results)
                .extracting(result -> ((FetchedBatches) result).nextOffset())
                .containsExactly(1L, 0L, 0L, 0L);
        assertThat(loaded).hasSize(1);
    }

    @Test
    void timeRangeTakesALargeBatchAndItsRecordFromTheWorkMemory() {
        withLargeBatches(1);
        RangeSelection selection = new RangeSelection(
                TOPIC, Set.of(), Optional.empty(), Optional.empty(), IsolationLevel.READ_UNCOMMITTED);
        List<Long> counted = new ArrayList<>();
        PageLimits limits = new PageLimits(
                1,
                2 * LARGE_BYTES,
                record -> {
                    record.value()
                            .ifPresent(
                                    _ -> counted.add(WorkMemory.PROCESS.budget().usedBytes()));
                    return LARGE_BYTES;
                },
                RequestDeadline.NONE);

        log.readRange(
                new RangeQuery(selection, Optional.empty(), RangeQuery.Order.TIME, false), Optional.empty(), limits);

        assertThat(counted).singleElement().matches(bytes -> bytes >= 10L * LARGE_BYTES);
    }

    @Test
    void deepAuditDoesNotBuildTheHeadersOfARecord() {
        world.create("t", 1, Map.of());
        assertThat(produce(log, new TopicPartition(TOPIC, 0), ExpandingBatches.withHeaders(500_000)))
                .isInstanceOf(ResultOrError.Success.class);
        assertThat(world.audit().findings()).isEmpty();

        assertThat(ExpandingBatches.allocatedBy(world::audit)).isLessThan(10_000_000);
    }

    private List<TopicPartition> withLargeBatches(int count) {
        world.create("t", count, Map.of());
        NewRecord record =
                new NewRecord(0, Optional.empty(), Optional.of(Bytes.wrap(new byte[LARGE_BYTES])), List.of());
        partitions(count)
                .forEach(partition -> produce(log, partition, BatchWriter.plain(List.of(record), Optional.empty())));
        return partitions(count);
    }

    private static List<TopicPartition> partitions(int count) {
        return IntStream.range(0, count)
                .mapToObj(partition -> new TopicPartition(TOPIC, partition))
                .toList();
    }
}
