package io.tidemark.range;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.WorkMemory;
import io.tidemark.layout.LogSegment;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TimedLog;
import io.tidemark.store.ItemKey;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.PartitionId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A search reads twelve segments of one block each. It asks for the fourth together with the second. */
@Isolated
final class ReadAheadFaultsTest {
    private final TimedLog log = new TimedLog(1);
    private final PartitionId partition = log.topic().partition(0);
    private final ItemKey fourth = LogSegment.key(partition, 30);
    private final RangeQuery second = CountedRead.search(log, RangeQuery.Order.TIME, offset -> offset >= 10);

    enum Fault {
        DAMAGED_OBJECT,
        MISSING_OBJECT,
        FAILING_GET,
        MISSING_ITEM
    }

    @BeforeEach
    void appendSegments() {
        for (int i = 0; i < 12; i++) {
            log.append(1, 10, 27_000).merge();
        }
    }

    @Test
    void laterBlocksShareARoundTrip() {
        CountedRead read = new CountedRead(log, second, 20);

        assertThat(read.cost.gets()).isEqualTo(4);
        assertThat(read.cost.time()).isLessThan(Duration.ofMillis(4 * 30));
    }

    @ParameterizedTest
    @EnumSource
    void faultFurtherOnFailsOnlyThePageThatReachesIt(Fault fault) {
        TestProcess reader = log.process(cause(fault));

        RangePage page = value(reader.readRange(second, Optional.empty(), CountedRead.limits(20)));

        assertThat(page.records())
                .extracting(found -> found.record().offset())
                .isEqualTo(LongStream.range(10, 30).boxed().toList());
        assertThat(reader.readRange(second, page.nextToken(), CountedRead.limits(20)))
                .isInstanceOf(ResultOrError.Failure.class);
        assertThat(WorkMemory.PROCESS.budget().usedBytes()).isZero();
    }

    @Test
    void pageEndsBeforeADamagedBlockThatItHasDownloaded() {
        TestProcess reader = log.process(cause(Fault.DAMAGED_OBJECT));

        assertThat(value(reader.readRange(second, Optional.empty(), CountedRead.limits(100)))
                        .records())
                .hasSize(20);
    }

    private StoreInterceptor cause(Fault fault) {
        String key =
                LogSegment.decode(fourth, log.items().get(fourth).orElseThrow()).objectKey(partition);
        byte[] bytes = log.bucket().get(key, 0, 1 << 20).orElseThrow().toByteArray();
        bytes[100] ^= 1;
        switch (fault) {
            case DAMAGED_OBJECT -> {
                log.bucket().delete(List.of(key));
                log.bucket().putIfAbsent(key, Bytes.wrap(bytes));
            }
            case MISSING_OBJECT -> log.bucket().delete(List.of(key));
            case MISSING_ITEM -> log.items().delete(fourth, List.of());
            case FAILING_GET -> {}
        }
        return new StoreInterceptor() {
            @Override
            public <T> T intercept(StoreCall call, Supplier<T> action) {
                if (fault == Fault.FAILING_GET && call.key().equals(key)) {
                    throw new StoreUnavailableException(
                            StoreUnavailableException.Effect.NONE, "the object is archived");
                }
                return action.get();
            }
        };
    }
}
