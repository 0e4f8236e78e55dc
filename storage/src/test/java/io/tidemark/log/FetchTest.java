package io.tidemark.log;

import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.TopicEnvironment.produce;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.layout.BatchReference;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.partition.PartitionReader;
import io.tidemark.record.StoredBatch;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.metered.MeteredItemStore;
import io.tidemark.store.metered.StoreUsage;
import io.tidemark.store.metered.StoreUsageCounter;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class FetchTest {
    private static final int PLENTY = 1 << 20;
    private static final Duration NO_WAIT = Duration.ZERO;

    private final TopicEnvironment env = TopicEnvironment.inMemory(1);
    private final TestProcess process = env.process();

    @Test
    void fetchFromOffsetInsideABatchReturnsTheWholeBatch() {
        append(3, 2);

        FetchedBatches fetched = fetched(4);

        assertThat(fetched.batches()).extracting(StoredBatch::baseOffset).containsExactly(3L);
        assertThat(fetched.nextOffset()).isEqualTo(5);
        assertThat(fetched(2).batches()).extracting(StoredBatch::baseOffset).containsExactly(0L, 3L);
    }

    @Test
    void fetchReturnsWatermarksAndBatchesWithTheirAssignedBaseOffsets() {
        append(3, 2);

        FetchedBatches fetched = fetched(0);

        assertThat(fetched.highWatermark()).isEqualTo(5);
        assertThat(fetched.lastStableOffset()).isEqualTo(5);
        assertThat(fetched.logStartOffset()).isZero();
        assertThat(fetched.batches().get(1).bytesWithOffset().asByteBuffer().getLong())
                .isEqualTo(3);
    }

    @Test
    void onlyTheFirstFetchedBatchMayExceedTheSizeLimit() {
        append(1, 1, 1);
        int size = fetched(0).batches().get(0).sizeBytes();

        assertThat(fetched(0, 1).batches()).hasSize(1);
        assertThat(fetched(0, 0).batches()).hasSize(1);
        assertThat(fetched(0, 2 * size - 1).batches()).hasSize(1);
        assertThat(fetched(0, 2 * size).batches()).hasSize(2);
        assertThat(fetched(0, 3 * size).batches()).hasSize(3);
    }

    @Test
    void fetchGetsAllBatchesBeforeADamagedOneAndFailsThere() {
        append(2, 2, 2, 2, 2, 2);
        env.damageBatch(TopicEnvironment.partition(0), 3);
        env.damageBatch(TopicEnvironment.partition(0), 5);

        assertThat(fetched(1).batches()).extracting(StoredBatch::baseOffset).containsExactly(0L, 2L, 4L);
        assertThat(fetched(1).nextOffset()).isEqualTo(6);
        assertRefused(TopicEnvironment.fetch(process, 0, 6, PLENTY), KafkaError.CORRUPT_MESSAGE.code());
        assertRefused(TopicEnvironment.fetch(process, 0, 7, PLENTY), KafkaError.CORRUPT_MESSAGE.code());
        assertThat(fetched(8).nextOffset()).isEqualTo(10);
    }

    @Test
    void fetchFromATimeGetsTheBatchesBeforeADamagedOneAndFailsThere() {
        for (long time = 10; time <= 40; time += 10) {
            value(produce(process, 0, plain("r", time)));
        }
        env.damageBatch(TopicEnvironment.partition(0), 2);
        FetchRequest request = new FetchRequest(
                TopicEnvironment.partition(0), 0, PLENTY, IsolationLevel.READ_COMMITTED, NO_WAIT, Optional.empty());

        assertThat(value(process.fetchFromTime(15, request)).batches().batches())
                .extracting(StoredBatch::baseOffset)
                .containsExactly(1L);
        assertThat(process.fetchFromTime(25, request)).asString().contains("offset 2 is damaged");
    }

    @Test
    void fetchReturnsBatchesOfPagesAndOfTheTail() {
        for (int i = 0; i < 600; i++) {
            append(1 + i % 2);
        }
        assertThat(env.head(0).tail()).isNotEmpty();

        for (long offset : List.of(0L, 23L, 24L, 25L, 800L, 898L, 899L)) {
            FetchedBatches fetched = fetched(offset);
            assertThat(fetched.nextOffset()).isEqualTo(900);
            assertThat(fetched.batches().get(0).lastOffset()).isBetween(offset, offset + 1);
        }
    }

    @Test
    void smallFetchFromLongLogReadsFewPages() {
        for (int i = 0; i < 600; i++) {
            append(1);
        }
        int twoPages = 32 * fetched(0, 1).sizeBytes();

        // A fetch of 32 batches reads 6 more pages than a fetch of 1 byte. It needs 2 for the batches. It reads 4 extra
        // (LogIterator.SPARE_PAGES), because it can only estimate how many pages it needs.
        assertThat(itemReads(1, twoPages).returned() - itemReads(1, 1).returned())
                .isEqualTo(2 + 4);
        assertThat(fetched(15, Integer.MIN_VALUE).batches()).hasSize(1);
    }

    @Test
    void fetchNeedsOnlyThreeQueriesEvenIfOnePageHasAVeryLargeBatch() {
        append(10_000);
        for (int i = 0; i < 600; i++) {
            append(1);
        }

        assertThat(itemReads(10_000, 100_000).queries()).isEqualTo(3);
    }

    /** Runs one fetch, and returns its reads from the item store. Reads of batch data are not counted. */
    private StoreUsage.ItemReads itemReads(long offset, int sizeBytes) {
        StoreUsageCounter meter = new StoreUsageCounter();
        TestProcess metered =
                new TestProcess(env.objects(), new MeteredItemStore(env.items(), meter), env.environment());
        assertThat(TopicEnvironment.fetch(metered, 0, offset, sizeBytes)).isInstanceOf(FetchedBatches.class);
        return meter.reading().itemReads();
    }

    @Test
    void fetchAcceptsOnlyOffsetsFromLogStartToLogEnd() {
        append(2);

        assertThat(fetched(2).batches()).isEmpty();
        assertThat(fetched(2).nextOffset()).isEqualTo(2);
        assertOutOfRange(3, 0);
        assertOutOfRange(-1, 0);

        TopicEnvironment.value(process.deleteRecords(new DeleteRecordsRequest(
                        TopicEnvironment.TOPIC,
                        List.of(new DeleteRecordsRequest.PartitionDeletion(0, Optional.of(1L)))))
                .get(0));
        assertOutOfRange(0, 1);
        assertThat(fetched(1).batches()).hasSize(1);
    }

    @Test
    void fetchWithUnknownTopicOrWrongLeaderEpochIsRejected() {
        assertRefused(fetch(process, new TopicPartition(new TopicName("unknown"), 0), Optional.empty()), 3);
        assertRefused(fetch(process, TopicEnvironment.partition(1), Optional.empty()), 3);
        assertRefused(fetch(process, TopicEnvironment.partition(0), Optional.of(1)), 75);
        assertRefused(fetch(process, TopicEnvironment.partition(0), Optional.of(-1)), 74);
        assertThat(fetch(process, TopicEnvironment.partition(0), Optional.of(0)))
                .isInstanceOf(FetchedBatches.class);
    }

    @Test
    void longPollingFetchReturnsBatchAppendedWhileItWaits() {
        List<Duration> pauses = new ArrayList<>();
        TestProcess waiting = env.process(StoreInterceptor.NONE, environment(pauses, 3));

        FetchedBatches fetched = (FetchedBatches) fetch(waiting, 0, Duration.ofSeconds(10));

        assertThat(fetched.batches()).hasSize(1);
        assertThat(pauses).hasSize(3);
    }

    @Test
    void fetchOnEmptyLogWaitsForTheRequestedTimeButAtMost20Seconds() {
        List<Duration> pauses = new ArrayList<>();
        TestProcess waiting = env.process(StoreInterceptor.NONE, environment(pauses, Integer.MAX_VALUE));

        assertThat(((FetchedBatches) fetch(waiting, 0, Duration.ofMillis(500))).batches())
                .isEmpty();
        assertThat(total(pauses)).isEqualTo(Duration.ofMillis(500));

        pauses.clear();
        assertThat(((FetchedBatches) fetch(waiting, 0, Duration.ofDays(1))).batches())
                .isEmpty();
        assertThat(total(pauses)).isEqualTo(PartitionFetcher.MAX_WAIT);
    }

    @Test
    void timeOfSlowReadsCountsTowardTheWait() {
        List<Duration> pauses = new ArrayList<>();
        FaultInjector slow = new FaultInjector().afterEach(_ -> env.passes(Duration.ofMillis(400)));

        fetch(env.process(slow, environment(pauses, Integer.MAX_VALUE)), 0, Duration.ofSeconds(2));

        assertThat(slow.count()).as("reads of the topic and the head").isEqualTo(5);
    }

    @Test
    void fetchFailsAfterMaximumAttemptsIfObjectIsMissing() {
        append(1);
        env.objects().delete(List.of(firstReference().object().objectKey()));
        FaultInjector faults = new FaultInjector();

        assertRefused(fetch(env.process(faults), TopicEnvironment.partition(0), Optional.empty()), 56);
        assertThat(faults.count(CallType.GET_OBJECT)).isEqualTo(PartitionReader.MAX_ATTEMPTS);
    }

    @Test
    void fetchOfDamagedObjectReturnsCorruptMessage() {
        append(3);
        BatchReference.InObject reference = firstReference();
        String key = reference.object().objectKey();
        byte[] bytes = env.objects().get(key, 0, PLENTY).orElseThrow().toByteArray();
        bytes[bytes.length - 1] ^= 1;
        env.objects().delete(List.of(key));
        env.objects().putIfAbsent(key, Bytes.wrap(bytes));
        assertRefused(fetch(process, TopicEnvironment.partition(0), Optional.empty()), 2);

        env.objects().delete(List.of(key));
        env.objects().putIfAbsent(key, Bytes.wrap(bytes).slice(0, bytes.length - 1));
        assertRefused(fetch(process, TopicEnvironment.partition(0), Optional.empty()), 2);
    }

    @Test
    void fetchReturnsOffsetOutOfRangeIfRecordsAreDeletedMeanwhile() {
        for (int i = 0; i < 40; i++) {
            append(1);
        }
        FaultInjector faults = new FaultInjector().beforeFirst(call -> call.kind() == CallType.QUERY, () -> {
            TopicEnvironment.value(process.deleteRecords(new DeleteRecordsRequest(
                            TopicEnvironment.TOPIC,
                            List.of(new DeleteRecordsRequest.PartitionDeletion(0, Optional.of(16L)))))
                    .get(0));
            env.items().delete(BatchReferencePage.key(env.topic().partition(0), 0), List.of());
        });

        assertThat(TopicEnvironment.fetch(env.process(faults), 0, 3, PLENTY))
                .isInstanceOfSatisfying(
                        FetchResult.OutOfRange.class,
                        outOfRange -> assertThat(outOfRange.logStartOffset()).isEqualTo(16));
    }

    @Test
    void fetchFailsInsteadOfSkippingAMissingPage() {
        for (int i = 0; i < 40; i++) {
            append(1);
        }
        env.items().delete(BatchReferencePage.key(env.topic().partition(0), 16), List.of());

        assertRefused(TopicEnvironment.fetch(process, 0, 3, PLENTY), 56);
        assertRefused(TopicEnvironment.fetch(process, 0, 16, PLENTY), 56);
        assertThat(TopicEnvironment.fetch(process, 0, 3, 1)).isInstanceOf(FetchedBatches.class);
        assertThat(TopicEnvironment.fetch(process, 0, 32, PLENTY)).isInstanceOf(FetchedBatches.class);
    }

    /**
     * Appends one batch for each count. For example, {@code append(3, 2)} appends a batch of 3 records and a batch of 2
     * records.
     */
    private void append(int... counts) {
        for (int count : counts) {
            value(produce(process, 0, plain("r", new long[count])));
        }
    }

    private BatchReference.InObject firstReference() {
        return (BatchReference.InObject) env.head(0).tail().get(0);
    }

    private FetchedBatches fetched(long offset) {
        return fetched(offset, PLENTY);
    }

    private FetchedBatches fetched(long offset, int sizeBytes) {
        return (FetchedBatches) TopicEnvironment.fetch(process, 0, offset, sizeBytes);
    }

    private static FetchResult fetch(TestProcess process, TopicPartition partition, Optional<Integer> epoch) {
        return process.fetch(new FetchRequest(partition, 0, PLENTY, IsolationLevel.READ_COMMITTED, NO_WAIT, epoch));
    }

    private static FetchResult fetch(TestProcess process, long offset, Duration wait) {
        return process.fetch(new FetchRequest(
                TopicEnvironment.partition(0),
                offset,
                PLENTY,
                IsolationLevel.READ_UNCOMMITTED,
                wait,
                Optional.empty()));
    }

    /**
     * Returns an environment that records each sleep in {@code pauses} instead of sleeping.
     *
     * @param appendDuringPause number of the sleep during which a batch is appended, counted from 1
     */
    private RuntimeEnvironment environment(List<Duration> pauses, int appendDuringPause) {
        return new RuntimeEnvironment(
                env.clock(),
                new Random(1),
                pause -> {
                    pauses.add(pause);
                    if (pauses.size() == appendDuringPause) {
                        append(1);
                    }
                },
                Runnable::run);
    }

    private static Duration total(List<Duration> pauses) {
        return pauses.stream().reduce(Duration.ZERO, Duration::plus);
    }

    private void assertOutOfRange(long offset, long low) {
        assertThat(TopicEnvironment.fetch(process, 0, offset, PLENTY))
                .isInstanceOfSatisfying(FetchResult.OutOfRange.class, outOfRange -> {
                    assertThat(outOfRange.details().error()).isEqualTo(KafkaError.OFFSET_OUT_OF_RANGE);
                    assertThat(outOfRange.logStartOffset()).isEqualTo(low);
                    assertThat(outOfRange.highWatermark()).isEqualTo(2);
                });
    }

    private static void assertRefused(FetchResult answer, int code) {
        assertThat(answer)
                .isInstanceOfSatisfying(
                        FetchResult.FailedFetch.class,
                        refused -> assertThat(refused.details().error().code()).isEqualTo((short) code));
    }
}
