package io.tidemark.log;

import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.TopicEnvironment.partition;
import static io.tidemark.simulation.TopicEnvironment.value;
import static io.tidemark.simulation.TransactionWritingProcess.transaction;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.PartitionHead;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.TransactionWritingProcess;
import io.tidemark.store.Item;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ReadableRangeReaderTest {
    private final TopicEnvironment env = TopicEnvironment.inMemory(2);
    private final TransactionWritingProcess writer = new TransactionWritingProcess(env);
    private final FaultInjector calls = new FaultInjector();
    private final TestProcess server = env.process(calls);

    @Test
    void deletedRecordsAreNoLag() {
        append(5);
        env.deleteBefore(partition(0), 3);
        assertThat(lagOf(1)).isEqualTo(2);

        env.deleteBefore(partition(0), 5);
        assertThat(lagOf(1)).isZero();
    }

    /** The batches are in the tail at first, in a page after half an hour, and in a segment after two days. */
    @ParameterizedTest
    @ValueSource(ints = {0, 30, 2 * 24 * 60})
    void markersAndAbortedRecordsAfterTheLastRecordAreNoLag(int minutes) {
        value(writer.write(0, transaction(1, 0), 0));
        value(writer.write(0, transaction(1, 0), 1));
        writer.commit(0, transaction(1, 0));
        for (int epoch = 0; epoch < 3; epoch++) {
            value(writer.write(0, transaction(2, epoch), 0));
            writer.abort(0, transaction(2, epoch));
        }
        env.passes(Duration.ofMinutes(minutes));
        env.runDue(StoreInterceptor.NONE);
        assertThat(env.head(0).offsets().sealed()).isEqualTo(minutes > 0 ? 9 : 0);
        assertThat(env.head(0).offsets().merged()).isEqualTo(minutes > 30 ? 9 : 0);

        assertThat(List.of(lagOf(0), lagOf(1), lagOf(2), lagOf(3), lagOf(9))).containsExactly(2L, 1L, 0L, 0L, 0L);
    }

    @Test
    void recordsOfAnOpenTransactionAreLag() {
        value(writer.write(0, transaction(1, 0), 0));

        assertThat(lagOf(0)).isEqualTo(1);
    }

    @Test
    void commitMarkerInTheTailCostsNoReadBesideTheHead() {
        value(writer.write(0, transaction(1, 0), 0));
        writer.commit(0, transaction(1, 0));

        assertThat(lagOf(1)).isZero();
        assertThat(calls.calls()).as("topic and head").hasSize(2);
    }

    @Test
    void idlePartitionIsSearchedOnce() {
        append(16);
        assertThat(lagOf(3)).isEqualTo(13);
        assertThat(calls.count(CallType.GET_OBJECT)).isPositive();
        int before = calls.count();

        assertThat(lagOf(4)).isEqualTo(12);

        assertThat(calls.count() - before).isEqualTo(1);
    }

    @Test
    void damagedPartitionDoesNotFailTheOthers() {
        append(2);
        env.items().put(PartitionHead.key(env.topic().partition(1)), Item.EMPTY, List.of());

        Map<TopicPartition, ResultOrError<ReadableRange>> ranges =
                server.readableRanges(Map.of(partition(0), 0L, partition(1), 0L));

        assertThat(value(Objects.requireNonNull(ranges.get(partition(0)))).lagOf(0))
                .isEqualTo(2);
        assertThat(ranges.get(partition(1))).isInstanceOf(ResultOrError.Failure.class);
    }

    private void append(int records) {
        for (int i = 0; i < records; i++) {
            value(TopicEnvironment.produce(writer.tidemark(), 0, plain("a", TopicEnvironment.START_MS)));
        }
    }

    private long lagOf(long offset) {
        return value(Objects.requireNonNull(
                        server.readableRanges(Map.of(partition(0), offset)).get(partition(0))))
                .lagOf(offset);
    }
}
