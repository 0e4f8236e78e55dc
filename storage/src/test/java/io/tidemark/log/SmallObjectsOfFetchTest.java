package io.tidemark.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TopicEnvironment;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Each record of this log is a small object, which is one item of the table. */
final class SmallObjectsOfFetchTest {
    private static final int PLENTY = 1 << 20;
    private static final List<Integer> RECORDS = List.of(1_100, 300, 2);
    private static final TopicEnvironment ENV = TopicEnvironment.inMemory(RECORDS.size());

    @BeforeAll
    static void append() {
        TestProcess writer = ENV.process();
        Bytes batch = BatchWriter.plain(
                List.of(new NewRecord(0, Optional.empty(), Optional.empty(), List.of())), Optional.empty());
        for (int partition = 0; partition < RECORDS.size(); partition++) {
            for (int i = 0; i < RECORDS.get(partition); i++) {
                TopicEnvironment.value(TopicEnvironment.produce(writer, partition, batch));
            }
        }
    }

    @Test
    void fetchEndsAfterAThousandSmallObjectsAndTheNextOneGoesOn() {
        TestProcess reader = ENV.process(StoreInterceptor.NONE);

        assertThat(nextOffset(reader.fetch(from(0, 0)))).isEqualTo(1_001);
        assertThat(nextOffset(reader.fetch(from(0, 1_001)))).isEqualTo(1_100);
    }

    @Test
    void partitionsOfAFetchShareTheLimitAndEachMakesProgress() {
        List<Long> read = fetchAll(ENV.process(StoreInterceptor.NONE));

        assertThat(read).doesNotContain(0L);
        assertThat(read.stream().mapToLong(Long::longValue).sum()).isEqualTo(1_000 + RECORDS.size());
    }

    @Test
    void fetchFromALocalStoreHasNoSuchLimit() {
        assertThat(fetchAll(ENV.process(new FaultInjector().local()))).containsExactly(1_100L, 300L, 2L);
    }

    private static List<Long> fetchAll(TestProcess reader) {
        List<FetchRequest> requests =
                IntStream.range(0, RECORDS.size()).mapToObj(i -> from(i, 0)).toList();
        return reader.fetch(requests, 8 * PLENTY, ByteBuffer::allocate).stream()
                .map(SmallObjectsOfFetchTest::nextOffset)
                .toList();
    }

    private static FetchRequest from(int partition, long offset) {
        return new FetchRequest(
                TopicEnvironment.partition(partition),
                offset,
                PLENTY,
                IsolationLevel.READ_UNCOMMITTED,
                Duration.ZERO,
                Optional.empty());
    }

    private static long nextOffset(FetchResult result) {
        return ((FetchedBatches) result).nextOffset();
    }
}
