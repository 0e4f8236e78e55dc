package io.tidemark.range;

import static io.tidemark.range.RangeTestTopic.limits;
import static io.tidemark.range.RangeTestTopic.times;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.tidemark.common.KafkaError;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.PartitionHead;
import io.tidemark.maintenance.GapWriter;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.PartitionReader;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.topic.DroppedOffsets;
import io.tidemark.topic.PartitionId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Partition 1 has five records, and two after the restore. */
final class RestoredLogTest {
    private final RangeTestTopic log = new RangeTestTopic(2);
    private final ItemKey head = PartitionHead.key(log.topic.partition(1));
    private final RangeQuery following = query(RangeQuery.Order.TIME, true);
    private final Item backup;
    private final Optional<String> tokenOfBackup;

    RestoredLogTest() {
        log.append(0, 1, 5);
        log.append(1, 1, 10, 20);
        backup = log.items().get(head).orElseThrow();
        tokenOfBackup = log.read(following, Optional.empty(), 100).nextToken();
        log.append(1, 1, 30, 40, 50);
    }

    @ParameterizedTest
    @CsvSource({
        "TIME, true, 100",
        "TIME, true, 4",
        "TIME, true, 1",
        "TIME, false, 4",
        "PARTITION, true, 100",
        "PARTITION, false, 1",
        "NEWEST, false, 2"
    })
    void tokenAboveTheEndIsRefused(RangeQuery.Order order, boolean follows, int records) {
        RangeQuery query = query(order, follows);
        Optional<String> token = log.read(query, Optional.empty(), records).nextToken();

        restore();

        assertRefused(log.reader.readRange(query, token, limits(100)), "partition 1, which ends at 2");
    }

    @Test
    void tokenWithAPartitionThatWasAddedAfterTheBackupIsRefused() {
        String token = PageToken.encode(log.topic, following, List.of(new PartitionCursor(2, 1, 1, 0)));

        assertRefused(log.reader.readRange(following, Optional.of(token), limits(1)), "partition 2");
    }

    @Test
    void tokenOfAHistogramAboveTheEndIsRefused() {
        RangeQuery query = log.query(TimeRange.between(0, 100));
        Bucketing one = new Bucketing.Equal(1);
        CountProgress progress = new CountProgress(
                TestEnvironment.value(one.divide(0, 100)),
                List.of(new PartitionCursor(1, 3, 5, 0)),
                2,
                Uncompared.NONE);
        Optional<String> token = Optional.of(PageToken.encode(log.topic, query, one, progress));

        restore();

        assertRefused(log.reader.histogram(query, 1, token, RequestDeadline.NONE), "which ends at 2");
    }

    @Test
    void recordsAfterAJumpHaveTheirShareOfTheBytesOfASplit() {
        PartitionId partition = log.topic.partition(1);
        long jump = 1L << 40;
        GapWriter gaps = new GapWriter(log.objects(), log.items(), log.environment());
        gaps.mergeAll(log.topic, List.of(partition));
        gaps.dropUpTo(partition, jump);
        log.append(1, 1, 60, 70, 80, 90, 100);

        assertThat(new PartitionReader(new PartitionHeadStore(log.items()), log.objects())
                        .read(
                                partition,
                                snapshot -> PartitionCutter.estimateBytes(
                                        snapshot, new PartitionCursor(1, jump, jump + 5, 0), TimeRange.ALL))
                        .orElseThrow())
                .isCloseTo(log.head(partition).sizeBytes() / 2, within(1L));
    }

    @Test
    void backupFromTheMiddleOfASealGetsItsGapInOneRun() {
        PartitionId partition = log.topic.partition(1);
        BatchReferencePage page = new BatchReferencePage(0, log.head(partition).tail());
        log.items().put(BatchReferencePage.key(partition, 0), page.encode(), List.of());
        log.append(1, 1, 60);
        GapWriter gaps = new GapWriter(log.objects(), log.items(), log.environment());

        gaps.mergeAll(log.topic, List.of(partition));

        assertThat(gaps.dropUpTo(partition, 9).ranges()).containsExactly(new DroppedOffsets.Range(6, 9));
    }

    @Test
    void tokenExactlyAtTheEndGoesOn() {
        restore();
        assertThat(log.read(following, tokenOfBackup, 100).caughtUp()).containsEntry(1, 2L);

        log.append(1, 1, 60);

        assertThat(times(log.read(following, tokenOfBackup, 100))).containsExactly(60L);
    }

    @Test
    void tokenAboveAHeadThatTheReaderHasCachedGoesOn() {
        Optional<String> token = TestEnvironment.value(log.writer.readRange(following, Optional.empty(), limits(100)))
                .nextToken();

        assertThat(log.read(following, token, 100).caughtUp()).containsEntry(1, 5L);
    }

    private RangeQuery query(RangeQuery.Order order, boolean follows) {
        return new RangeQuery(log.select(TimeRange.ALL), Optional.empty(), order, follows);
    }

    private void restore() {
        log.items().put(head, backup, List.of());
    }

    private static void assertRefused(ResultOrError<?> result, String position) {
        assertThat(result).isInstanceOfSatisfying(ResultOrError.Failure.class, failure -> {
            assertThat(failure.details().error()).isEqualTo(KafkaError.INVALID_REQUEST);
            assertThat(failure.details().message()).contains(position, "restored");
        });
    }
}
