package io.tidemark.log;

import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.TopicEnvironment.partition;
import static io.tidemark.simulation.TopicEnvironment.produce;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.TidemarkSettings;
import io.tidemark.common.Bytes;
import io.tidemark.layout.PartitionHead;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.RawBatchBuilder;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.InitProducerIdParameters;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the readers of a server wait for new records, and what they read from the stores. */
final class NewRecordsWatcherTest {
    private static final int PARTITIONS = 12;
    private static final int TICKS_PER_SECOND = 4;

    private final TopicEnvironment env = TopicEnvironment.inMemory(PARTITIONS);
    private final FaultInjector calls = new FaultInjector();

    /** Old versions of items, which polls return in place of the current ones. */
    private final Map<ItemKey, Item> staleReplica = new HashMap<>();

    private final TestProcess server = server();
    private final NewRecordsWatcher watcher = server.newRecords();
    private final TestProcess other = env.process();
    private int polls;

    private TestProcess server() {
        TidemarkSettings usual = TidemarkSettings.DEFAULT;
        ForwardingItemStore items = new ForwardingItemStore(env.items(calls)) {
            @Override
            public Map<ItemKey, Item> getAllEventuallyConsistent(Set<ItemKey> keys) {
                polls++;
                Map<ItemKey, Item> found = new HashMap<>(getAll(keys));
                found.replaceAll(staleReplica::getOrDefault);
                return found;
            }
        };
        return new TestProcess(
                env.objects(calls),
                items,
                env.environment(),
                new TidemarkSettings(usual.maintenance(), usual.maxTransactionTimeout(), 1 << 20, false));
    }

    @Test
    void ownAppendWakesAllReadersOfThePartitionWithoutAPoll() {
        CompletableFuture<Boolean> first = waitAtEnd(0);
        CompletableFuture<Boolean> second = waitAtEnd(0);
        CompletableFuture<Boolean> ofOtherPartition = waitAtEnd(1);

        append(server);

        assertThat(first).isCompletedWithValue(true);
        assertThat(second).isCompletedWithValue(true);
        assertThat(ofOtherPartition).isNotDone();
        assertThat(polls).isZero();
    }

    @Test
    void appendBetweenTheFetchAndTheWaitIsNotMissed() {
        PartitionOffsets seen = offsets(0);
        append(server);

        assertThat(watcher.nextChange(Map.of(partition(0), seen))).isCompletedWithValue(true);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void endOfATransactionWakesOnlyTheReadersOfItsPartitions(boolean commits) {
        ProducerEpoch producer = beginTransaction();
        CompletableFuture<Boolean> change = waitAtEnd(0);
        CompletableFuture<Boolean> ofOtherPartition = waitAtEnd(1);

        value(server.endTransaction(
                new EndTransactionRequest("shop", producer.producerId(), producer.epoch(), commits)));

        assertThat(change).isCompletedWithValue(true);
        assertThat(ofOtherPartition).isNotDone();
        assertThat(watcher.recentOffsets(partition(0))).contains(new PartitionOffsets(0, 2, 2));
    }

    @Test
    void abortByMaintenanceWakesTheReader() {
        beginTransaction();
        env.passes(Duration.ofMinutes(30));
        CompletableFuture<Boolean> change = waitAtEnd(0);

        server.maintain(MaintenanceRequest.due(Duration.ofMinutes(5)));

        assertThat(change).isCompletedWithValue(true);
        assertThat(watcher.recentOffsets(partition(0))).contains(new PartitionOffsets(0, 2, 2));
    }

    @Test
    void idlePartitionsArePolledTogetherEveryTwoSeconds() {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            assertThat(waitAtEnd(partition)).isNotDone();
            env.passes(Duration.ofMillis(7));
        }

        tick(60 * TICKS_PER_SECOND);

        assertThat(polls).isEqualTo(30);
    }

    @Test
    void appendOfAnotherProcessIsSeenAfterTwoSecondsAndMakesPollsQuickForAWhile() {
        CompletableFuture<Boolean> first = waitAtEnd(0);
        append(other);
        tick(2 * TICKS_PER_SECOND);
        assertThat(first).isCompletedWithValue(true);

        CompletableFuture<Boolean> second = waitAtEnd(0);
        append(other);
        tick(1);
        assertThat(second).isCompletedWithValue(true);

        assertThat(waitAtEnd(0)).isNotDone();
        polls = 0;
        tick(60 * TICKS_PER_SECOND);
        assertThat(polls).as("polls in the first minute").isBetween(88, 90);
        polls = 0;
        tick(60 * TICKS_PER_SECOND);
        assertThat(polls).as("polls in the second minute").isEqualTo(30);
    }

    @Test
    void pollThatOvertakesTheReplyToAnOwnAppendDoesNotMakePollsQuick() {
        assertThat(waitAtEnd(0)).isNotDone();
        env.passes(Duration.ofSeconds(2));
        calls.afterEach(call -> {
            if (call.isHeadUpdate()) {
                watcher.poll();
            }
        });
        append(server);
        assertThat(polls).isEqualTo(1);

        assertThat(waitAtEnd(0)).isNotDone();
        tick(4 * TICKS_PER_SECOND);

        assertThat(polls).isEqualTo(1 + 2);
    }

    @Test
    void pollThatReturnsAnOldHeadWakesNobodyAndLowersNoOffset() {
        ItemKey head = PartitionHead.key(env.topic().partition(0));
        staleReplica.put(head, env.items().get(head).orElseThrow());
        append(server);
        CompletableFuture<Boolean> change = waitAtEnd(0);

        tick(4 * TICKS_PER_SECOND);

        assertThat(polls).isEqualTo(2);
        assertThat(change).isNotDone();
        assertThat(watcher.recentOffsets(partition(0))).contains(new PartitionOffsets(0, 1, 1));
    }

    @Test
    void deletionOfTheTopicWakesTheReader() {
        CompletableFuture<Boolean> change = waitAtEnd(0);
        value(other.topics().delete(TopicEnvironment.TOPIC));

        tick(2 * TICKS_PER_SECOND);

        assertThat(change).isCompletedWithValue(true);
        assertThat(watcher.recentOffsets(partition(0))).isEmpty();
    }

    @Test
    void failedPollWakesTheReader() {
        CompletableFuture<Boolean> change = waitAtEnd(0);
        calls.fail(call -> call.kind() == CallType.GET_ALL);

        tick(2 * TICKS_PER_SECOND);

        assertThat(change).isCompletedWithValue(true);
        assertThat(watcher.recentOffsets(partition(0))).isEmpty();
    }

    @Test
    void partitionWithoutAReaderIsNotPolledAndItsOffsetsExpire() {
        assertThat(waitAtEnd(0).complete(false)).isTrue();

        tick(11);

        assertThat(polls).isZero();
        assertThat(watcher.recentOffsets(partition(0))).isEmpty();
    }

    @Test
    void offsetsStayValidForSomeSecondsWhileAPollIsLate() {
        assertThat(waitAtEnd(0)).isNotDone();
        tick(1);

        env.passes(Duration.ofSeconds(5));
        assertThat(watcher.recentOffsets(partition(0))).isPresent();
        env.passes(Duration.ofSeconds(5));
        assertThat(watcher.recentOffsets(partition(0))).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(IsolationLevel.class)
    void readerThatKeepsUpReadsOnlyAPageAfterEachSeal(IsolationLevel isolation) {
        int seals = 3;
        long reads = 0;
        PartitionOffsets seen = offsets(0);
        for (int offset = 0; offset < 16 * seals; offset++) {
            CompletableFuture<Boolean> change = watcher.nextChange(Map.of(partition(0), seen));
            append(server);
            assertThat(change).isCompletedWithValue(true);
            int before = calls.count();
            tick(1);

            FetchedBatches fetched = (FetchedBatches) fetchRecent(offset, isolation);

            assertThat(fetched.nextOffset()).isEqualTo(offset + 1);
            seen = fetched.offsets();
            List<StoreCall> made = calls.calls().subList(before, calls.count());
            assertThat(made).allMatch(call -> call.kind() == CallType.QUERY);
            reads += made.size();
        }
        // Outside the tail, READ_COMMITTED also asks for aborted transactions.
        assertThat(reads).isEqualTo(isolation == IsolationLevel.READ_COMMITTED ? 2 * seals : seals);
    }

    @Test
    void readerFromAnotherServerIsNotRefusedBecauseOfACachedHead() {
        append(server);
        append(other);
        append(other);

        assertThat(((FetchedBatches) fetchRecent(2)).nextOffset()).isEqualTo(3);
    }

    @Test
    void recordsDeletedElsewhereStayReadableForHalfASecond() {
        append(server);
        env.deleteBefore(partition(0), 1);

        env.passes(NewRecordsWatcher.MAX_HEAD_AGE);
        assertThat(fetchRecent(0)).isInstanceOf(FetchedBatches.class);
        env.passes(Duration.ofMillis(1));
        assertThat(fetchRecent(0)).isInstanceOf(FetchResult.OutOfRange.class);
    }

    @Test
    void fetchThatDoesNotWaitReadsTheCurrentHead() {
        append(server);
        append(other);

        List<FetchResult> fetched =
                server.fetch(List.of(request(0, IsolationLevel.READ_UNCOMMITTED)), 1 << 20, ByteBuffer::allocate);

        assertThat(((FetchedBatches) fetched.get(0)).nextOffset()).isEqualTo(2);
    }

    @Test
    void cachedHeadIsNotUsedAfterAPollHasSeenANewerOne() {
        assertThat(waitAtEnd(0)).isNotDone();
        append(other);
        tick(2 * TICKS_PER_SECOND);
        assertThat(((FetchedBatches) fetchRecent(0)).nextOffset()).isEqualTo(1);
        append(other);
        tick(1);

        assertThat(((FetchedBatches) fetchRecent(0)).nextOffset()).isEqualTo(2);
    }

    @Test
    void missingObjectOfACachedHeadIsJudgedByTheCurrentHead() {
        append(other);
        assertThat(offsets(0).highWatermark()).isEqualTo(1);
        env.deleteBefore(partition(0), 1);
        env.objects()
                .delete(env.objects().list("data/", "", 9).stream()
                        .map(object -> object.key())
                        .toList());

        assertThat(fetchRecent(0)).isInstanceOf(FetchResult.OutOfRange.class);
    }

    @Test
    void lateReplyWithALowerLogStartIsNotCached() {
        append(server);
        boolean[] isOvertaken = {false};
        // The deletion is requested first. The read that overtakes it is requested later, and returns the older head.
        calls.beforeFirst(
                StoreCall::isHeadUpdate, () -> isOvertaken[0] = offsets(0).logStartOffset() == 0);

        server.deleteRecords(new DeleteRecordsRequest(
                TopicEnvironment.TOPIC, List.of(new DeleteRecordsRequest.PartitionDeletion(0, Optional.of(1L)))));

        assertThat(isOvertaken[0]).isTrue();
        assertThat(fetchRecent(0)).isInstanceOf(FetchResult.OutOfRange.class);
    }

    private ProducerEpoch beginTransaction() {
        ProducerEpoch producer =
                value(server.initProducer(InitProducerIdParameters.begin(Optional.of("shop"), Duration.ofMinutes(1))));
        Bytes batch = RawBatchBuilder.transactional(
                RawBatchBuilder.idAndSequence(producer.producerId(), producer.epoch(), 0),
                "a",
                TopicEnvironment.START_MS);
        value(server.produce(new ProduceRequest(Optional.of("shop"), List.of(new PartitionBatch(partition(0), batch))))
                .get(0));
        return producer;
    }

    private static void append(TestProcess process) {
        value(produce(process, 0, plain("a", TopicEnvironment.START_MS)));
    }

    private PartitionOffsets offsets(int partition) {
        return value(server.status(List.of(partition(partition))).get(0)).offsets();
    }

    /** Starts a reader that has read all records of this partition, and now waits for new ones. */
    private CompletableFuture<Boolean> waitAtEnd(int partition) {
        return watcher.nextChange(Map.of(partition(partition), offsets(partition)));
    }

    private void tick(int count) {
        for (int i = 0; i < count; i++) {
            env.passes(NewRecordsWatcher.POLL_TICK);
            watcher.poll();
        }
    }

    private FetchResult fetchRecent(long offset) {
        return fetchRecent(offset, IsolationLevel.READ_UNCOMMITTED);
    }

    private FetchResult fetchRecent(long offset, IsolationLevel isolation) {
        return server.log()
                .multiFetcher()
                .fetchRecent(List.of(request(offset, isolation)), 1 << 20, ByteBuffer::allocate)
                .get(0);
    }

    private static FetchRequest request(long offset, IsolationLevel isolation) {
        return new FetchRequest(partition(0), offset, 1 << 20, isolation, Duration.ZERO, Optional.empty());
    }
}
