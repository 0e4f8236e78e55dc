package io.tidemark.log;

import static io.tidemark.log.IsolationLevel.READ_COMMITTED;
import static io.tidemark.log.IsolationLevel.READ_UNCOMMITTED;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.admin.NewTopic;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SwapItem;
import io.tidemark.log.ListOffsetsRequest.OffsetQuery;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.RawBatchBuilder;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.AttributePath;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.InitProducerIdParameters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests which lookups the in-memory time index answers. {@link OwnedLog} compares each such answer with that of the
 * stores.
 */
final class InMemoryTimeIndexTest {
    private static final long NO_MATCH = -1;

    private final OwnedLog log =
            new OwnedLog(1, 2, Map.of("retention.ms", "-1", "message.timestamp.after.max.ms", "" + Long.MAX_VALUE));

    @ParameterizedTest
    @EnumSource
    void lookupsInBatchesOfEachCodecCallNoStore(CompressionCodec codec) {
        FaultInjector calls = new FaultInjector();
        log.start(Bytes.EMPTY, OwnedLog.ROOMY_BYTES, calls);
        value(TestEnvironment.produce(log.owner, log.partition(0), batch(codec, -1, 20, 10, 20, 30)));
        append(0, 25, 40, Long.MAX_VALUE - 1);
        int before = calls.count();

        assertThat(offsets(0, 20, 21, 31, 41, Long.MAX_VALUE, OffsetFinder.EARLIEST, OffsetFinder.LATEST))
                .containsExactly(1L, 1L, 4L, 6L, 7L, NO_MATCH, 0L, 8L);
        assertThat(value(log.owner
                                .listSeveralOffsets(log.request(0, 31, READ_COMMITTED))
                                .get(0))
                        .offset())
                .contains(6L);
        assertThat(calls.count()).isEqualTo(before);
    }

    @Test
    void requestWithAnErrorIsLeftToTheUsualPath() {
        append(0, 10);
        OffsetQuery sound = new OffsetQuery(log.partition(0), 10, Optional.of(0));

        assertThat(log.atOnce(new ListOffsetsRequest(READ_COMMITTED, false, List.of(sound))))
                .isPresent();
        assertThat(List.of(
                        List.of(sound, sound),
                        List.of(sound, new OffsetQuery(log.partition(2), 10, Optional.empty())),
                        List.of(sound, new OffsetQuery(log.partition(-1), 10, Optional.empty())),
                        List.of(new OffsetQuery(log.partition(0), 10, Optional.of(1))),
                        List.of(new OffsetQuery(log.partition(0), -7, Optional.empty()))))
                .allMatch(entries -> log.atOnce(new ListOffsetsRequest(READ_COMMITTED, false, entries))
                        .isEmpty());
    }

    @Test
    void openTransactionHidesItsMatchAndItsMarkerIsAnEntry() {
        Consumer<Boolean> end = appendInTransaction("t", 10);
        assertThat(offset(0, 10, READ_COMMITTED)).contains(NO_MATCH);
        assertThat(offset(0, 10, READ_UNCOMMITTED)).contains(0L);

        end.accept(false);

        assertThat(offset(0, 10, READ_COMMITTED)).contains(0L);
        assertThat(offset(0, 11, READ_COMMITTED)).contains(1L);
    }

    @Test
    void duringAWriteOnlyMatchesThatItCannotChangeAreAnswered() {
        List<List<Long>> during = new ArrayList<>();
        log.start(Bytes.EMPTY, OwnedLog.ROOMY_BYTES, new FaultInjector().afterEach(call -> {
                    if (call.isHeadUpdate()) {
                        during.add(offsets(10, 20, 30, OffsetFinder.LATEST));
                    }
                }));
        append(0, 10, 20);
        during.clear();

        append(0, 30);
        trim(1);

        assertThat(during.get(0)).containsExactly(0L, 1L, null, null);
        assertThat(during.get(1)).containsExactly(null, 1L, 2L, null);
    }

    @Test
    void afterAWriteThatMayLandLaterOnlyMatchesAreAnswered() {
        FaultInjector faults = new FaultInjector().lose(StoreCall::isHeadUpdate, 2, FaultInjector.Loss.LOST_REPLY);
        log.start(Bytes.EMPTY, OwnedLog.ROOMY_BYTES, faults);
        append(0, 10);
        append(0, 20);
        append(0, 30);

        assertThat(faults.triggered()).isTrue();
        assertThat(offsets(10, 30, 31, OffsetFinder.LATEST)).containsExactly(0L, 2L, null, null);
    }

    @Test
    void recordsOfAnEarlierProcessAreLeftToTheStores() {
        append(0, 10, 50);
        log.start(Bytes.EMPTY, OwnedLog.ROOMY_BYTES, StoreInterceptor.NONE);
        append(0, 40, 60);

        assertThat(offsets(10, 40, 50, 51, 61)).containsExactly(null, null, null, 3L, NO_MATCH);
    }

    @Test
    void entriesOutliveMergesAndJoins() {
        for (int day = 0; day < 8; day++) {
            append(0, 10L * day, 10L * day + 1);
            maintain();
        }

        assertThat(log.items()
                        .query(LogSegment.between(log.topic.partition(0), 0, 16, 100))
                        .entries())
                .hasSizeBetween(1, 5);
        assertThat(offsets(0, 11, 70)).containsExactly(0L, 3L, 14L);
    }

    @Test
    void compactionDropsTheEntriesOfItsSegment() {
        append(0, 10, 20);
        append(0, 10);
        value(log.owner
                .topics()
                .alterConfigs(log.topic.name(), List.of(TopicConfigChange.set("cleanup.policy", "compact"))));
        maintain();
        maintain();
        append(0, 30);

        assertThat(value(TestEnvironment.list(log.owner, log.partition(0), 10)).offset())
                .contains(1L);
        assertThat(offsets(10, 30)).containsExactly(null, 3L);
    }

    @Test
    void erasureDropsTheEntriesOfItsSegment() {
        append(0, 10, 20);
        value(log.owner.erasures().erase(log.partition(0), Bytes.utf8("k10"), RequestDeadline.NONE));
        maintain();

        assertThat(value(TestEnvironment.list(log.owner, log.partition(0), 10)).offset())
                .contains(1L);
        assertThat(offsets(10)).containsOnlyNulls();
    }

    @Test
    void deletedTimeOfTheFarFutureDoesNotStopNewEntries() {
        append(0, 10, 4_102_444_800_000L);
        maintain();
        trim(2);
        append(0, 20, 30);

        assertThat(offsets(5, 25, 31)).containsExactly(2L, 3L, NO_MATCH);
    }

    @Test
    void topicThatIsCreatedAgainHasNoOldEntries() {
        append(0, 10);
        value(log.owner.topics().delete(log.topic.name()));
        assertThat(log.memoryIndex.view(log.topic.partition(0), 10, false)).isEmpty();
        assertThat(log.memoryIndex.memory().usedBytes()).isZero();

        value(log.owner.topics().createInternal(new NewTopic("events", Optional.of(1), Map.of())));

        assertThat(offsets(10)).containsExactly(NO_MATCH);
    }

    @Test
    void batchWhoseEntriesAreLargerThanItselfKeepsOnlyTheFirst() {
        // Each distance in time needs seven bytes, and compresses well.
        List<NewRecord> records = LongStream.range(0, 20_000)
                .mapToObj(number -> new NewRecord(number << 42, Optional.empty(), Optional.empty(), List.of()))
                .toList();
        Bytes batch = BatchWriter.write(records, CompressionCodec.ZSTD, Optional.empty(), false);
        assertThat(batch.size()).isLessThan(7 * 20_000);
        value(TestEnvironment.produce(log.owner, log.partition(0), batch));
        append(0, 20_000L << 42);

        assertThat(offsets(1, 19_999L << 42, 20_000L << 42)).containsExactly(1L, null, 20_000L);
    }

    @Test
    void atTheLimitTheOldestEntriesOfTheLargestPartitionGo() {
        int limitBytes = 8_000;
        log.start(Bytes.EMPTY, limitBytes, StoreInterceptor.NONE);
        append(1, 5);
        for (int from = 0; from < 3 * limitBytes / 2; from += 200) {
            append(0, LongStream.range(from, from + 200).toArray());
            assertThat(log.memoryIndex.save().size()).isLessThan(limitBytes);
            assertThat(log.memoryIndex.memory().usedBytes())
                    .isBetween((long) log.memoryIndex.save().size(), (long) limitBytes);
        }

        assertThat(offsets(0, 8_000, 10_000, 11_999)).containsExactly(null, null, 10_000L, 11_999L);
        assertThat(offset(1, 5, READ_COMMITTED)).contains(0L);
    }

    @Test
    void withTooManyPartitionsOnlyThoseThatWereWrittenLongestAgoGo() {
        // The limit holds 21 partitions with one entry each.
        OwnedLog wide = new OwnedLog(1, 70, Map.of());
        wide.start(Bytes.EMPTY, 8_000, StoreInterceptor.NONE);
        for (int newest = 0; newest < 70; newest++) {
            value(TestEnvironment.produce(wide.owner, wide.partition(newest), batch(CompressionCodec.UNCOMPRESSED, 5)));

            for (int number = 0; number <= newest; number++) {
                var answer = wide.atOnce(wide.request(number, 5, READ_COMMITTED));
                if (number > newest - 20) {
                    assertThat(answer).as("%d after %d", number, newest).isPresent();
                } else if (number <= newest - 21) {
                    assertThat(answer).as("%d after %d", number, newest).isEmpty();
                }
            }
        }
    }

    @Test
    void hintServesOnlyThePartitionsThatNobodyHasChanged() {
        append(0, 10, 20);
        append(1, 10, 20);
        Bytes hint = log.memoryIndex.save();
        log.deleteBefore(log.partition(1), 1);

        restart(hint);

        assertThat(offsets(15, 21)).containsExactly(1L, NO_MATCH);
        assertThat(offset(1, 20, READ_COMMITTED)).isEmpty();
    }

    @Test
    void hintIsIgnoredAfterAChangeOfAnyAttributeOfTheHeadOrOfTheSwaps() {
        append(0, 10);
        append(1, 10);
        Bytes hint = log.memoryIndex.save();
        log.items()
                .update(
                        PartitionHead.key(log.topic.partition(0)),
                        ItemUpdate.builder()
                                .set(AttributePath.of("unknown"), ItemValue.of(1))
                                .build());
        SwapItem.NONE.write(
                log.items(), log.topic.partition(1), log.environment().random());

        restart(hint);

        assertThat(offset(0, 10, READ_COMMITTED)).isEmpty();
        assertThat(offset(1, 10, READ_COMMITTED)).isEmpty();
    }

    @Test
    void hintWithAChangedOrMissingByteIsRefused() {
        append(0, 10, 20);
        Bytes hint = log.memoryIndex.save();

        for (int position = 0; position < hint.size(); position++) {
            byte[] changed = hint.toByteArray();
            changed[position] ^= 1;
            for (Bytes damaged : List.of(Bytes.wrap(changed), hint.slice(0, position))) {
                assertThatThrownBy(() -> log.memoryIndex.load(damaged)).hasMessageContaining("damaged");
            }
        }
    }

    @Test
    void appendsAndMarkersOfManyThreadsGiveTheAnswersOfTheStores() {
        List<CompletableFuture<Void>> writers = IntStream.range(0, 4)
                .mapToObj(writer -> CompletableFuture.runAsync(
                        () -> IntStream.range(0, 40).forEach(round -> {
                            log.passes(Duration.ofMillis(1));
                            appendInTransaction("t" + writer, log.clock().millis() - writer)
                                    .accept(round % 2 == 0);
                        }),
                        task -> new Thread(task).start()))
                .toList();
        writers.forEach(CompletableFuture::join);

        long startMs = TestEnvironment.START.toEpochMilli();
        assertThat(offsets(LongStream.rangeClosed(startMs, log.clock().millis() + 1)
                        .toArray()))
                .anyMatch(offset -> offset != null && offset > 0);
    }

    /** Returns what commits or aborts the transaction. */
    private Consumer<Boolean> appendInTransaction(String id, long timeMs) {
        ProducerEpoch producer =
                value(log.owner.initProducer(InitProducerIdParameters.begin(Optional.of(id), Duration.ofMinutes(1))));
        Bytes batch = RawBatchBuilder.transactional(
                RawBatchBuilder.idAndSequence(producer.producerId(), producer.epoch(), 0), "a", timeMs);
        value(log.owner
                .produce(new ProduceRequest(Optional.of(id), List.of(new PartitionBatch(log.partition(0), batch))))
                .get(0));
        return commits -> value(log.owner.endTransaction(
                new EndTransactionRequest(id, producer.producerId(), producer.epoch(), commits)));
    }

    private void restart(Bytes hint) {
        log.start(hint, OwnedLog.ROOMY_BYTES, StoreInterceptor.NONE);
    }

    private void append(int partition, long... timesMs) {
        value(TestEnvironment.produce(
                log.owner, log.partition(partition), batch(CompressionCodec.UNCOMPRESSED, timesMs)));
    }

    private static Bytes batch(CompressionCodec codec, long... timesMs) {
        List<NewRecord> records = LongStream.of(timesMs)
                .mapToObj(time ->
                        new NewRecord(time, Optional.of(Bytes.utf8("k" + time)), Optional.of(Bytes.EMPTY), List.of()))
                .toList();
        return BatchWriter.write(records, codec, Optional.empty(), false);
    }

    private void trim(long offset) {
        value(log.owner
                .deleteRecords(new DeleteRecordsRequest(
                        log.topic.name(), List.of(new DeleteRecordsRequest.PartitionDeletion(0, Optional.of(offset)))))
                .get(0));
    }

    private void maintain() {
        log.passes(Duration.ofHours(26));
        assertThat(log.owner
                        .maintain(new MaintenanceRequest(Duration.ofMinutes(10), Set.of(), Set.of(log.topic.name())))
                        .failed())
                .isEmpty();
    }

    /** Returns the offsets in partition 0, with null for each time that needs a store. */
    private List<Long> offsets(long... timesMs) {
        List<Long> offsets = new ArrayList<>();
        for (long timeMs : timesMs) {
            offsets.add(offset(0, timeMs, READ_UNCOMMITTED).orElse(null));
        }
        return offsets;
    }

    private Optional<Long> offset(int partition, long timeMs, IsolationLevel isolation) {
        ListOffsetsRequest request = log.request(partition, timeMs, isolation);
        // The second try has the topic in its cache.
        return log.atOnce(request)
                .or(() -> {
                    log.owner.listOffsets(request);
                    return log.atOnce(request);
                })
                .map(answer -> value(answer).offset().orElse(NO_MATCH));
    }
}
