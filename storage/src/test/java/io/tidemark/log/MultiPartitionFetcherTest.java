package io.tidemark.log;

import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.TopicEnvironment.partition;
import static io.tidemark.simulation.TopicEnvironment.produce;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.KafkaError;
import io.tidemark.record.StoredBatch;
import io.tidemark.simulation.TopicEnvironment;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;

final class MultiPartitionFetcherTest {
    private static final int PARTITIONS = 5;
    private static final int PLENTY = 1 << 20;

    private final TopicEnvironment env = TopicEnvironment.inMemory(PARTITIONS);
    private final TestProcess process = env.process();

    /** Size of each batch. All batches in these tests have the same size. */
    private final int size = appendToAll();

    private int appendToAll() {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            for (int batch = 0; batch < 3; batch++) {
                value(produce(process, partition, plain("r", 1, 2)));
            }
        }
        FetchedBatches fetched = (FetchedBatches) TopicEnvironment.fetch(process, 0, 0, 0);
        return fetched.batches().get(0).sizeBytes();
    }

    @Test
    void fetchOfSeveralPartitionsStaysBelowItsSizeLimit() {
        assertThat(batchCounts(PLENTY, PLENTY)).containsExactly(3, 3, 3, 3, 3);
        assertThat(batchCounts(PLENTY, 15 * size)).containsExactly(3, 3, 3, 3, 3);
        assertThat(batchCounts(PLENTY, 5 * size)).containsExactly(3, 2, 0, 0, 0);
        assertThat(batchCounts(2 * size, 5 * size)).containsExactly(2, 2, 1, 0, 0);
        assertThat(batchCounts(2 * size, 5 * size - 1)).containsExactly(2, 2, 0, 0, 0);
    }

    @Test
    void onlyTheFirstBatchOfAResponseMayExceedThePartitionOrTotalSizeLimit() {
        assertThat(batchCounts(1, PLENTY)).containsExactly(1, 0, 0, 0, 0);
        assertThat(batchCounts(PLENTY, 1)).containsExactly(1, 0, 0, 0, 0);
        assertThat(batchCounts(0, 0)).containsExactly(1, 0, 0, 0, 0);

        List<FetchRequest> fromEnd = new ArrayList<>(requests(1));
        fromEnd.set(0, request(0, 6, 1));
        assertThat(process.fetch(fromEnd, PLENTY, ByteBuffer::allocate))
                .extracting(MultiPartitionFetcherTest::batchCount)
                .containsExactly(0, 1, 0, 0, 0);
    }

    @Test
    void fetchReturnsWatermarksEvenIfNoBatchFits() {
        FetchResult last =
                process.fetch(requests(PLENTY), 1, ByteBuffer::allocate).get(PARTITIONS - 1);

        assertThat(last).isEqualTo(FetchedBatches.none(new PartitionOffsets(0, 6, 6), 0));
    }

    @Test
    void batchesAreReadIntoTheCallersBuffer() {
        ByteBuffer buffer = ByteBuffer.allocateDirect(2 * size);

        FetchResult answer = process.fetch(List.of(request(0, 2, PLENTY)), PLENTY, _ -> buffer)
                .get(0);

        assertThat(((FetchedBatches) answer).bytes()).isEqualTo(buffer);
        assertThat(MemoryRecords.readableRecords(buffer).records())
                .extracting(record -> record.offset())
                .containsExactly(2L, 3L, 4L, 5L);
    }

    @Test
    void errorOfOnePartitionDoesNotAffectTheOthers() {
        List<FetchResult> answers = process.fetch(
                List.of(request(0, 7, PLENTY), request(PARTITIONS, 0, PLENTY), request(1, 0, PLENTY)),
                PLENTY,
                ByteBuffer::allocate);

        assertThat(answers.get(0)).isInstanceOf(FetchResult.OutOfRange.class);
        assertThat(((FetchResult.FailedFetch) answers.get(1)).details().error())
                .isEqualTo(KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(batchCount(answers.get(2))).isEqualTo(3);
    }

    private List<Integer> batchCounts(int maxSizeOfPartition, int maxSizeBytes) {
        return process.fetch(requests(maxSizeOfPartition), maxSizeBytes, ByteBuffer::allocate).stream()
                .map(MultiPartitionFetcherTest::batchCount)
                .toList();
    }

    private static int batchCount(FetchResult answer) {
        List<StoredBatch> batches = ((FetchedBatches) answer).batches();
        return batches.size();
    }

    private static List<FetchRequest> requests(int maxSizeBytes) {
        List<FetchRequest> requests = new ArrayList<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            requests.add(request(partition, 0, maxSizeBytes));
        }
        return requests;
    }

    private static FetchRequest request(int partition, long offset, int maxSizeBytes) {
        return new FetchRequest(
                partition(partition),
                offset,
                maxSizeBytes,
                IsolationLevel.READ_UNCOMMITTED,
                Duration.ZERO,
                Optional.empty());
    }
}
