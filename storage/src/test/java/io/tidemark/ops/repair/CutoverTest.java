package io.tidemark.ops.repair;

import static io.tidemark.ops.repair.RestorableLog.ORDERS;
import static io.tidemark.simulation.TestEnvironment.value;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.TestProcess;
import io.tidemark.cluster.access.AccessStore;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.KeyFileList;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.ProducerIdBlock;
import io.tidemark.layout.TopicItem;
import io.tidemark.layout.UnfinishedCopy;
import io.tidemark.log.IsolationLevel;
import io.tidemark.partition.keyindex.KeyIndexStatusReader;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.produce.ConditionalWriteOutcome;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRecordsRequest;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.produce.WriteCondition;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.queue.Acknowledgement;
import io.tidemark.queue.Acknowledgements;
import io.tidemark.queue.BatchDelivery;
import io.tidemark.queue.BatchDemand;
import io.tidemark.queue.BatchService;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.QueuePartition;
import io.tidemark.queue.RecordLock;
import io.tidemark.queue.group.GroupId;
import io.tidemark.range.PageLimits;
import io.tidemark.range.RangePage;
import io.tidemark.range.RangeQuery;
import io.tidemark.range.RangeSelection;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.registry.RegistryStore;
import io.tidemark.registry.subject.SchemaContent;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.registry.subject.StoredSchema;
import io.tidemark.registry.subject.Subject;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.SilencedLogger;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.DroppedOffsets.Range;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.InitProducerIdParameters;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The live table has the offsets 0 and 1 when a test begins. {@link RestoreSimulationTest} kills the cutover. */
@ResourceLock(SilencedLogger.LOCK)
final class CutoverTest {
    @RegisterExtension
    static final SilencedLogger LOG = SilencedLogger.of("io.tidemark");

    private static final QueueName QUEUE = new QueueName(ORDERS.topic(), new GroupId("g"));

    private final RestorableLog live = new RestorableLog(1, "delete");

    CutoverTest() {
        live.adopt();
        live.append(RestorableLog.LARGE, "k1", "k2");
    }

    /** Restores the table as it is now, after the live one has got three more records. */
    private RestorableLog cutOverAfterThreeRecords(boolean isOldDeleted) {
        RestorableLog restored = live.restoreAs("restored");
        live.append(10, "k1", "k2", "k3");
        restored.cutOverFrom(isOldDeleted ? Optional.empty() : Optional.of(live));
        return restored;
    }

    @Test
    void newRecordsBeginAboveTheOldEndAndASecondRunChangesNothing() {
        RestorableLog restored = cutOverAfterThreeRecords(false);
        Map<ItemKey, Item> after = restored.env.scan();

        restored.cutOverFrom(Optional.empty());

        assertThat(restored.env.scan()).isEqualTo(after);
        restored.append(10, "k1");
        assertThat(restored.offsets()).containsExactly(0L, 1L, 6L);
        assertThat(restored.head().offsets().dropped().ranges()).containsExactly(new Range(2, 6));
        restored.assertSound();
    }

    @Test
    void partitionThatWasNotExtendedGetsNoGap() {
        RestorableLog restored = live.restoreAs("restored");
        restored.cutOverFrom(Optional.of(live));

        restored.append(10, "k1");
        assertThat(restored.offsets()).containsExactly(0L, 1L, 2L);
    }

    @Test
    void oldTableRefusesARunningProcessAndSaysWhy() {
        TestProcess forgotten = live.process();
        ProducerEpoch producer = begin(forgotten, "t");
        value(write(forgotten, Optional.of(producer), 0));
        AccessStore users = new AccessStore(live.env.items());
        users.putUser("ann", credential(1));

        cutOverAfterThreeRecords(false);

        assertThat(List.of(
                        write(forgotten, Optional.empty(), 0),
                        write(forgotten, Optional.of(producer), 1),
                        TestEnvironment.produce(live.process(), ORDERS, batch(Optional.empty(), 0))))
                .allSatisfy(refused -> assertThat(refused.toString()).contains("is retired", "the table restored"));
        assertThat(List.<Runnable>of(
                        () -> value(forgotten.endTransaction(
                                new EndTransactionRequest("t", producer.producerId(), producer.epoch(), true))),
                        () -> live.env.create("new", 1, Map.of()),
                        () -> value(forgotten.topics().grow(ORDERS.topic(), 2, false)),
                        () -> value(forgotten.topics().delete(ORDERS.topic())),
                        () -> forgotten.registryStore().subject(Subject.GLOBAL),
                        () -> users.removeUser("ann")))
                .allSatisfy(change -> assertThatThrownBy(change::run).hasMessageContaining("is retired"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oldTableRefusesTheAcknowledgementOfAQueue(boolean isKafkas) {
        TestProcess forgotten = live.process();
        value(forgotten.queues().admin().create(QUEUE, Optional.of(0L), List.of()));
        RecordLock lock =
                value(exchange(forgotten, List.of(), 1)).ranges().get(0).lock();
        List<Acknowledgement> accepted =
                List.of(new Acknowledgement(lock, Acknowledgement.Type.ACCEPT, Optional.empty()));

        cutOverAfterThreeRecords(false);

        ResultOrError<?> answer = isKafkas
                ? exchange(forgotten, accepted, 0)
                : forgotten.queues().acknowledge(QUEUE, new Acknowledgements(accepted, Optional.empty()));
        assertThat(answer.toString()).contains("is retired");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void slowJobBeforeAJumpHoldsUpNoNewJob(boolean isKafkas) {
        value(live.process().queues().admin().create(QUEUE, Optional.of(0L), List.of()));
        RestorableLog restored = cutOverAfterThreeRecords(true);
        restored.append(10, "k1", "k2", "k3");
        TestProcess log = restored.process();
        List<Long> held = new ArrayList<>();

        for (int request = 0; request < 3; request++) {
            if (isKafkas) {
                value(exchange(log, List.of(), 100))
                        .ranges()
                        .forEach(range -> LongStream.rangeClosed(range.first(), range.last())
                                .forEach(held::add));
            } else {
                value(log.queues().receive(QUEUE, Acknowledgements.NONE, limits()))
                        .records()
                        .forEach(job -> held.add(job.offset()));
            }
        }

        assertThat(held).hasSize(5).isEqualTo(restored.offsets());
    }

    /** Acknowledges and receives as Kafka's share consumer does. */
    private ResultOrError<BatchDelivery> exchange(TestProcess log, List<Acknowledgement> acknowledgements, int wanted) {
        Optional<BatchDemand> demand = Optional.of(wanted)
                .filter(some -> some > 0)
                .map(some -> new BatchDemand(some, 1 << 20, false, ByteBuffer::allocate));
        return log.queues()
                .batches()
                .exchange(
                        List.of(new BatchService.Exchange(
                                new QueuePartition(QUEUE, live.partition), acknowledgements, demand)),
                        Duration.ofMinutes(1))
                .get(0);
    }

    /** It lands after the repeated cutover, and once more after going back. */
    @Test
    void requestOfAStoppedCutoverThatLandsLateChangesNoLiveTable() {
        for (int write = 1; landsLate(write); write++) {
            assertThat(write).isLessThan(200);
        }
    }

    private static boolean landsLate(int write) {
        RestorableLog old = new RestorableLog(1, "delete");
        old.adopt();
        old.append(10, "k1");
        newProducer(old);
        new AccessStore(old.env.items()).putUser("ann", credential(1));
        RestorableLog restored = old.restoreAs("restored");
        old.append(10, "k2");
        List<Runnable> late = new ArrayList<>();
        Predicate<StoreCall> isItemWrite = call -> call.isWrite() && !call.isForObjects();
        FaultInjector calls = new FaultInjector()
                .lose(isItemWrite, write, FaultInjector.Loss.LATE)
                .delayWith(call -> late.add(() -> {
                    var _ = call.get();
                }));
        try {
            restored.cutOverFrom(Optional.of(old), calls);
        } catch (StoreUnavailableException | IllegalStateException expected) {
            // The operator runs the command again.
        }
        if (late.isEmpty()) {
            return false;
        }
        restored.cutOverFrom(Optional.of(old));
        AccessStore users = new AccessStore(restored.env.items());
        users.putUser("ann", credential(2));
        long producer = newProducer(restored);

        late.forEach(Runnable::run);

        StoreCall lost = calls.calls().stream().filter(isItemWrite).toList().get(write - 1);
        String which = "write " + write + ": " + lost;
        assertThat(restored.tryAppend(restored.process())).as(which).isPresent();
        assertThat(restored.env.scan().values())
                .as(which)
                .noneMatch(item -> item.attribute("v").orElseThrow() instanceof ItemValue.Number version
                        && version.value() > 1_000);
        assertThat(restored.cutover(StoreInterceptor.NONE).ownership().isOwner())
                .as(which)
                .isTrue();
        assertThat(newProducer(restored)).as(which).isGreaterThan(producer);
        assertThat(requireNonNull(users.load().users().get("ann")).salt())
                .as(which)
                .isEqualTo(credential(2).salt());

        old.cutOverFrom(Optional.of(restored));
        // The put of this mark has no condition that going back could make false.
        if (!lost.isFor(UnfinishedCopy.KEY)) {
            late.forEach(Runnable::run);
        }
        assertThat(restored.tryAppend(restored.process())).as(which).isEmpty();
        assertThat(old.tryAppend(old.process())).as(which).isPresent();
        return true;
    }

    @Test
    void partitionThatIsAddedAgainAfterAJumpUsesNoOffsetTwice() {
        RestorableLog restored = live.restoreAs("restored");
        value(live.process().topics().grow(ORDERS.topic(), 2, false));
        TopicPartition added = new TopicPartition(ORDERS.topic(), 1);
        value(TestEnvironment.produce(live.process(), added, batch(Optional.empty(), 0)));
        Optional<String> token = follow(live, Optional.empty()).nextToken();
        restored.cutOverFrom(Optional.empty());
        value(restored.process().queues().admin().create(QUEUE, Optional.of(0L), List.of()));

        value(restored.process().topics().grow(ORDERS.topic(), 2, false));

        long first = value(TestEnvironment.produce(restored.process(), added, batch(Optional.empty(), 0)))
                .baseOffset();
        assertThat(first).isGreaterThan(Integer.MAX_VALUE);
        assertThat(restored.audit().findings()).isEmpty();
        assertThat(value(restored.process().queues().admin().describe(QUEUE)).lag())
                .isEqualTo(3);
        for (int days : new int[] {0, 3}) {
            restored.live(days);
            RangePage page = follow(restored, token);
            assertThat(page.records())
                    .extracting(found -> found.record().offset())
                    .containsExactly(first);
            assertThat(page.lost()).isEmpty();
        }
        assertThat(restored.audit().findings()).isEmpty();
        restored.assertCanBeCopied();
    }

    @Test
    void topicWhoseCreationWasInFlightIsRetiredToo() {
        Topic late = live.env.create("late", 1, Map.of());
        ItemKey key = TopicItem.key(late.name());
        Item item = live.env.items().get(key).orElseThrow();
        live.env.items().delete(key, List.of());
        RestorableLog restored = live.restoreAs("restored");

        restored.cutOverFrom(
                Optional.of(live),
                new FaultInjector()
                        .beforeFirst(
                                call -> call.isWrite() && call.isFor(TopicItem.key(ORDERS.topic())),
                                () -> live.env.items().put(key, item, List.of())));

        assertThatThrownBy(() -> live.env.head(late.partition(0))).hasMessageContaining("is retired");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void savedTokenInTheDroppedPartGetsEachNewRecord(boolean isOldDeleted) {
        RestorableLog restored = live.restoreAs("restored");
        live.append(10, "k1", "k2", "k3");
        Optional<String> token = follow(live, Optional.empty()).nextToken();
        restored.cutOverFrom(isOldDeleted ? Optional.empty() : Optional.of(live));
        restored.append(10, "a", "b", "c", "d", "e");

        RangePage page = follow(restored, token);

        assertThat(page.records()).hasSize(5);
        assertThat(page.lost()).isEmpty();
    }

    @Test
    void conditionThatRestsOnDroppedRecordsIsRefused() {
        RestorableLog restored = cutOverAfterThreeRecords(false);

        assertThat(List.of(3L, 4L, 5L))
                .allSatisfy(seen -> assertThat(writeIf(restored, seen))
                        .isEqualTo(new ConditionalWriteOutcome.Unmet(ConditionalWriteOutcome.Reason.DROPPED, 0, 6)));
        assertThat(writeIf(restored.restoreAs("restored"), 2)).isInstanceOf(ConditionalWriteOutcome.Results.class);
        assertThat(writeIf(restored, 6)).isInstanceOf(ConditionalWriteOutcome.Results.class);
    }

    @Test
    void transactionThatWasOpenAtTheRestoredTimeIsAborted() {
        ProducerEpoch producer = begin(live.process(), "t");
        value(write(live.process(), Optional.of(producer), 0));
        RestorableLog restored = live.restoreAs("restored");
        value(write(live.process(), Optional.of(producer), 1));

        restored.cutOverFrom(Optional.of(live));

        // The marker has an offset that the old table has not used.
        assertThat(restored.head().lastStableOffset()).isEqualTo(6);
        assertCannotCommit(restored, producer);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void transactionThatBeganLaterCannotCommitItsSecondHalf(int laterEpochs) {
        ProducerEpoch producer = begin(live.process(), "t");
        RestorableLog restored = live.restoreAs("restored");
        for (int i = 0; i < laterEpochs; i++) {
            producer = begin(live.process(), "t");
        }
        value(write(live.process(), Optional.of(producer), 0));

        restored.cutOverFrom(Optional.of(live));

        assertThat(write(restored.process(), Optional.of(producer), 0)).isInstanceOf(ResultOrError.Failure.class);
        assertCannotCommit(restored, producer);
    }

    private static void assertCannotCommit(RestorableLog restored, ProducerEpoch producer) {
        assertThat(restored.process()
                        .endTransaction(new EndTransactionRequest("t", producer.producerId(), producer.epoch(), true)))
                .isInstanceOf(ResultOrError.Failure.class);
        assertThat(RestorableLog.offsetsOf(restored.fetchAll(IsolationLevel.READ_COMMITTED, 1 << 20)))
                .containsExactly(0L, 1L);
        value(write(restored.process(), Optional.of(begin(restored.process(), "t")), 0));
        restored.live(1);
        assertThat(restored.audit().findings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void idsOfSchemasAndProducersAreNotGivenOutAgain(boolean isOldDeleted) {
        RestorableLog restored = live.restoreAs("restored");
        SchemaContent content = new SchemaContent(
                SchemaType.AVRO, "\"int\"", Bytes.EMPTY, Optional.empty(), List.of(), Bytes.utf8("h".repeat(32)));
        StoredSchema later =
                live.process().registryStore().addSchema(new StoredSchema(1, content.fingerprint(), content));
        live.process().registryStore().addGuid(later.guid(), 1);
        long producer = newProducer(live);

        restored.cutOverFrom(isOldDeleted ? Optional.empty() : Optional.of(live));

        RegistryStore registry = restored.process().registryStore();
        assertThat(registry.schema(1)).isEqualTo(isOldDeleted ? Optional.empty() : Optional.of(later));
        assertThat(registry.idOf(later.guid())).isEqualTo(isOldDeleted ? Optional.empty() : Optional.of(1));
        assertThat(registry.schemaWithHighestId().orElseThrow().id()).isEqualTo(isOldDeleted ? 5_375_167 : 1);
        assertThat(newProducer(restored)).isGreaterThan(producer + ProducerIdBlock.SIZE);
        assertThat(restored.env.audit().findings()).isEmpty();
    }

    @Test
    void removedUsersAndOldPasswordsDoNotComeBack() {
        AccessStore users = new AccessStore(live.env.items());
        users.putUser("ann", credential(1));
        users.putUser("bob", credential(1));
        RestorableLog restored = live.restoreAs("restored");
        users.removeUser("bob");
        users.putUser("ann", credential(2));
        users.putUser("eve", credential(1));

        restored.cutOverFrom(Optional.of(live));

        AccessStore.Contents now = new AccessStore(restored.env.items()).load();
        assertThat(now.users()).containsOnlyKeys("ann", "eve");
        assertThat(requireNonNull(now.users().get("ann")).salt())
                .isEqualTo(credential(2).salt());
    }

    @Test
    void twoRestoresOfOneBackupWithoutTheOldTableGetDifferentOffsets() {
        RestorableLog second = live.restoreAs("second");
        RestorableLog first = cutOverAfterThreeRecords(true);
        first.append(10, "k1");
        live.passes(Duration.ofSeconds(1));

        second.cutOverFrom(Optional.empty());

        assertThat(second.head().offsets().high())
                .isGreaterThan(first.head().offsets().high());
    }

    @Test
    void deletedTopicJumpsAndMaintenanceJoinsAndCompactsAcrossTwoJumps() {
        RestorableLog first = live.restoreAs("first");
        value(live.process().topics().delete(ORDERS.topic()));
        first.cutOverFrom(Optional.of(live));
        first.append(RestorableLog.LARGE, "k1", "k3");
        first.live(2);
        RestorableLog second = first.restoreAs("second");
        second.cutOverFrom(Optional.empty());
        second.append(RestorableLog.LARGE, "k1", "k4");
        List<Long> offsets = second.offsets();

        assertThat(offsets.get(2) - offsets.get(1)).isGreaterThan(Integer.MAX_VALUE);
        assertThat(offsets.get(4) - offsets.get(3)).isGreaterThan(Integer.MAX_VALUE);
        second.merge();
        second.live(3);
        assertThat(second.env.itemsOf(second.partition))
                .filteredOn(entry -> entry.key().sortKey().startsWith("S#"))
                .hasSize(1);
        second.assertSound();
        second.assertCanBeCopied();
        assertThat(second.offsets()).isEqualTo(offsets);
        second.setPolicy("compact");
        second.append(RestorableLog.LARGE, "k5", "k6", "k7", "k8");
        second.live(3);
        second.assertSound();
        assertThat(second.offsets()).startsWith(offsets.get(1), offsets.get(3), offsets.get(4));
    }

    @Test
    void partitionThatWasAddedLaterKeepsItsOffsetsThroughTwoRestores() {
        RestorableLog first = live.restoreAs("first");
        RestorableLog second = live.restoreAs("second");
        value(live.process().topics().grow(ORDERS.topic(), 3, false));
        TopicPartition added = new TopicPartition(ORDERS.topic(), 2);
        value(TestEnvironment.produce(live.process(), added, batch(Optional.empty(), 0)));

        first.cutOverFrom(Optional.of(live));
        second.cutOverFrom(Optional.of(first));
        second.live(3);
        value(second.process().topics().grow(ORDERS.topic(), 3, false));

        assertThat(value(TestEnvironment.produce(second.process(), added, batch(Optional.empty(), 0)))
                        .baseOffset())
                .isGreaterThan(1);
        assertThat(second.env.fetch(added, 1, 1 << 20).batches()).hasSize(1);
        assertThat(second.audit().findings()).isEmpty();
    }

    @Test
    void goingBackKeepsTheOldRecordsAndRetiresTheRestoredTable() {
        RestorableLog restored = cutOverAfterThreeRecords(false);
        restored.append(10, "k1");

        assertThat(live.cutover(StoreInterceptor.NONE).lacksObjects()).isFalse();
        live.cutOverFrom(Optional.of(restored));

        live.append(10, "k1");
        assertThat(live.offsets()).containsExactly(0L, 1L, 2L, 3L, 4L, 8L);
        assertThat(write(restored.process(), Optional.empty(), 0).toString()).contains("is retired", "the table live");
        live.live(3);
        live.assertSound();
    }

    @Test
    void damagedItemsOfTheOldTableMeanAJump() {
        RestorableLog restored = live.restoreAs("restored");
        ItemUpdate damage = ItemUpdate.builder()
                .remove(PartitionHead.HIGH)
                .remove(TopicItem.PARTITIONS)
                .build();
        List.of(PartitionHead.key(live.partition), TopicItem.key(ORDERS.topic()))
                .forEach(key -> live.env.items().update(key, damage));

        restored.cutOverFrom(Optional.of(live));

        assertThat(restored.head().offsets().high()).isGreaterThan(Integer.MAX_VALUE);
    }

    @Test
    void lagAndSkippedLeaveOutTheGap() {
        QueueName queue = new QueueName(ORDERS.topic(), new GroupId("g"));
        value(live.process().queues().admin().create(queue, Optional.of(0L), List.of()));
        RestorableLog restored = cutOverAfterThreeRecords(true);
        TestProcess log = restored.process();

        assertThat(value(requireNonNull(log.readableRanges(Map.of(ORDERS, 0L)).get(ORDERS)))
                        .endOfRecords())
                .isEqualTo(2);
        restored.append(10, "k1", "k2", "k3");
        assertThat(value(requireNonNull(log.readableRanges(Map.of(ORDERS, 0L)).get(ORDERS)))
                        .lagOf(1))
                .isEqualTo(4);
        assertThat(value(log.queues().admin().describe(queue)).lag()).isEqualTo(5);

        restored.deleteBefore(restored.head().offsets().high() - 2);
        assertThat(value(log.queues().admin().describe(queue))
                        .partitions()
                        .get(0)
                        .skipped())
                .isEqualTo(3);
        assertThat(value(restored.process().queues().receive(queue, Acknowledgements.NONE, limits()))
                        .records())
                .hasSize(2);
        assertThat(value(log.queues().admin().describe(queue))
                        .partitions()
                        .get(0)
                        .skipped())
                .isEqualTo(3);
    }

    @Test
    void keyIndexLeavesOutAJump() {
        RestorableLog restored = cutOverAfterThreeRecords(true);
        restored.append(RestorableLog.LARGE, "k1", "k2");
        TestProcess log = restored.process();
        Topic topic = value(log.topics().describe(ORDERS.topic()));

        assertThat(log.keyIndexes().read(topic, List.of(ORDERS)))
                .containsEntry(0, new KeyIndexStatusReader.Status(0, 2, 2));
        restored.live(2);
        assertThat(log.keyIndexes().read(topic, List.of(ORDERS)))
                .containsEntry(0, new KeyIndexStatusReader.Status(4, 0, 0));
        assertThat(KeyFileList.read(restored.env.items(), restored.partition).files())
                .hasSize(2);
        restored.assertSound();
    }

    @Test
    void trimOfOnlyTheGapIsNoLoss() {
        Optional<String> token = follow(live, Optional.empty()).nextToken();
        RestorableLog restored = cutOverAfterThreeRecords(true);
        restored.deleteBefore(restored.head().offsets().high());
        restored.append(10, "k1");

        assertThat(follow(restored, token).lost()).isEmpty();
        assertThat(follow(restored, token).records()).hasSize(1);
    }

    private static RangePage follow(RestorableLog log, Optional<String> token) {
        RangeSelection all = new RangeSelection(
                ORDERS.topic(), Set.of(), Optional.empty(), Optional.empty(), IsolationLevel.READ_COMMITTED);
        return value(log.process()
                .readRange(new RangeQuery(all, Optional.empty(), RangeQuery.Order.TIME, true), token, limits()));
    }

    private static PageLimits limits() {
        return new PageLimits(100, 4 << 20, _ -> 100, RequestDeadline.NONE);
    }

    private static ScramCredential credential(int salt) {
        return new ScramCredential(new byte[] {(byte) salt}, new byte[64], new byte[64], 4_096);
    }

    private static long newProducer(RestorableLog log) {
        return value(log.process()
                        .initProducer(InitProducerIdParameters.begin(Optional.empty(), Duration.ofMinutes(1))))
                .producerId();
    }

    private static ProducerEpoch begin(TestProcess process, String id) {
        return value(process.initProducer(InitProducerIdParameters.begin(Optional.of(id), Duration.ofMinutes(15))));
    }

    private static ResultOrError<BatchAppendResult> write(
            TestProcess process, Optional<ProducerEpoch> transaction, int sequence) {
        return process.produce(new ProduceRequest(
                        transaction.map(_ -> "t"), List.of(new PartitionBatch(ORDERS, batch(transaction, sequence)))))
                .get(0);
    }

    private static Bytes batch(Optional<ProducerEpoch> transaction, int sequence) {
        return BatchWriter.write(
                List.of(new NewRecord(
                        TestEnvironment.START.toEpochMilli(),
                        Optional.empty(),
                        Optional.of(Bytes.utf8("v")),
                        List.of())),
                CompressionCodec.UNCOMPRESSED,
                transaction.map(
                        producer -> new ProducerIdAndSequence(producer.producerId(), producer.epoch(), sequence)),
                transaction.isPresent());
    }

    private static ConditionalWriteOutcome writeIf(RestorableLog log, long end) {
        ProduceRecordsRequest request = new ProduceRecordsRequest(
                ORDERS.topic(),
                List.of(new ProduceRecordsRequest.RecordWithPartition(Optional.of(0), log.record("k1", 10))),
                Optional.empty(),
                Optional.empty());
        return log.process()
                .conditionalWrites()
                .produce(
                        request,
                        new WriteCondition(WriteCondition.Scope.KEY, Map.of(), Optional.of(end), Optional.empty()),
                        _ -> {});
    }
}
