package io.tidemark.ops.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.delivery.SubscriptionService;
import io.tidemark.layout.AclItem;
import io.tidemark.layout.BucketMark;
import io.tidemark.layout.GroupItem;
import io.tidemark.layout.MaintenancePause;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.ProducerIdBlock;
import io.tidemark.layout.QuotaItem;
import io.tidemark.layout.Subscription;
import io.tidemark.layout.TopicItem;
import io.tidemark.layout.TransactionItem;
import io.tidemark.layout.UnfinishedCopy;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.ops.audit.AuditReport;
import io.tidemark.ops.migration.ReleasedSample;
import io.tidemark.partition.SizeRoutingObjectStore;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.TransactionalId;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.PlainObjects;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemValue;
import io.tidemark.store.SilencedLogger;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoredObject;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.sweep.DeletedTopicPurge;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicPartition;
import io.tidemark.transaction.InitProducerIdParameters;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@ResourceLock(SilencedLogger.LOCK)
final class LogCopyTest {
    @RegisterExtension
    static final SilencedLogger LOG = SilencedLogger.of("io.tidemark");

    private static final Duration DAY = Duration.ofDays(1);
    private static final MaintenanceRequest DUE = MaintenanceRequest.due(Duration.ofMinutes(5));
    private static final long[] LARGE = LongStream.range(0, 400).toArray();

    /** Stands for a user or an ACL. The copy does not look into such items. */
    private static final ItemKey REVOKED = new ItemKey("U", "revoked");

    private static final Item REVOKED_ITEM = ProducerIdBlock.first().encode();

    private final SweepEnvironment source = new SweepEnvironment(1);
    private final Topic topic = source.create("orders", 2, Map.of("retention.ms", "-1", TopicConfig.KEY_INDEX, "true"));
    private SweepEnvironment target = new SweepEnvironment(2);

    private void fill() {
        source.append(topic, 0, LARGE);
        source.mergeAll();
        for (int i = 0; i < 17; i++) {
            source.append(topic, 1, i % 4 == 0 ? LARGE : new long[] {i});
        }
    }

    private void giveOutProducerIds() {
        source.items().put(ProducerIdBlock.key(), new ProducerIdBlock(5_000).encode(), List.of());
    }

    /** Gives the source an item that a copy writes before all others but the purge entries, and selects that write. */
    private Predicate<StoreCall> firstItemOfTheLog() {
        giveOutProducerIds();
        return write(ProducerIdBlock.key());
    }

    private ItemStore table(StoreInterceptor calls) {
        return new ForwardingItemStore(target.items(calls)) {
            @Override
            public Optional<String> tableName() {
                return Optional.of("target");
            }
        };
    }

    private TestProcess deployment(StoreInterceptor calls) {
        return new TestProcess(target.objects(calls), table(calls), target.environment());
    }

    private LogCopy.Summary copy(StoreInterceptor reads, StoreInterceptor writes, int maxKeys) {
        return copy(new LogCopy.Stores(source.objects(reads), source.items(reads), ""), writes, maxKeys);
    }

    private LogCopy.Summary copy(LogCopy.Stores from, StoreInterceptor writes, int maxKeys) {
        return copier(from, writes, maxKeys).run(true, _ -> {});
    }

    private LogCopy copier(LogCopy.Stores from, StoreInterceptor writes, int maxKeys) {
        return new LogCopy(
                from,
                new LogCopy.Stores(target.objects(writes), table(writes), "bucket"),
                target.environment(),
                (_, _) -> _ -> {},
                maxKeys);
    }

    /** Needs four rounds for the objects of {@link #fill}. */
    private LogCopy.Summary copy(StoreInterceptor writes) {
        return copy(StoreInterceptor.NONE, writes, 5);
    }

    private static Map<ItemKey, Item> logOf(TestEnvironment stores) {
        Map<ItemKey, Item> all = stores.scan();
        all.keySet()
                .removeIf(key -> key.partitionKey().equals("N") && key.sortKey().matches("id|run|sweep|sweeping"));
        return all;
    }

    private void assertCopied() {
        assertThat(logOf(target)).isEqualTo(logOf(source));
        assertThat(target.readAll(topic, 0)).isEqualTo(source.readAll(topic, 0));
        assertThat(target.readAll(topic, 1)).isEqualTo(source.readAll(topic, 1));
    }

    @Test
    void lostBatchBelowTheLogStartIsNotNeeded() {
        source.append(topic, 0, LARGE);
        source.objects().delete(source.keys("data/"));
        source.append(topic, 0, LARGE);
        source.deleteBefore(new TopicPartition(topic.name(), 0), LARGE.length);

        assertThat(copy(StoreInterceptor.NONE).audit().findings()).isEmpty();
        assertCopied();
    }

    @Test
    void pauseOfMaintenanceStaysBehind() {
        source.append(topic, 0, LARGE);
        MaintenancePause.begin(SweepEnvironment.named("source", source.items()), source.clock());

        copy(StoreInterceptor.NONE);

        assertThat(target.readAll(topic, 0)).isEqualTo(1);
        assertThat(target.items().get(MaintenancePause.KEY)).isEmpty();
    }

    @Test
    void targetCarriesOutAnErasureRequestOfTheSource() {
        TopicPartition first = new TopicPartition(topic.name(), 0);
        NewRecord record = new NewRecord(1, Optional.of(Bytes.utf8("k")), Optional.of(Bytes.utf8("v")), List.of());
        TestEnvironment.value(TestEnvironment.produce(
                source.process(),
                first,
                BatchWriter.write(List.of(record), CompressionCodec.UNCOMPRESSED, Optional.empty(), false)));
        TestEnvironment.value(source.process().erasures().erase(first, Bytes.utf8("k"), RequestDeadline.NONE));

        assertThat(copy(StoreInterceptor.NONE).audit().findings()).isEmpty();
        assertCopied();
        assertThat(deployment(StoreInterceptor.NONE).maintain(DUE).failed()).isEmpty();

        assertThat(target.fetch(first, 0, 1 << 20).batches())
                .extracting(batch -> batch.baseOffset())
                .containsExactly(1L);
    }

    private static Predicate<StoreCall> write(ItemKey key) {
        return call -> call.isWrite() && call.isFor(key);
    }

    private void stopAt(Predicate<StoreCall> call) {
        assertThatThrownBy(() -> copy(new FaultInjector().fail(call))).isInstanceOf(StoreUnavailableException.class);
    }

    @Test
    void copyOnlyReadsItsSourceAndLeavesItsOrphans() {
        fill();
        FaultInjector reads = new FaultInjector();

        LogCopy.Summary summary = copy(reads, new FaultInjector().loseAtRandom(new Random(1), 60), 5);

        assertCopied();
        assertThat(reads.calls()).isNotEmpty().noneMatch(StoreCall::isWrite);
        assertThat(source.audit().orphanObjects()).isOne();
        assertThat(summary.audit().orphanObjects()).isZero();
        assertThat(summary.audit().findings()).isEmpty();
        assertThat(deployment(StoreInterceptor.NONE).maintain(DUE).failed()).isEmpty();
    }

    @Test
    @Exhaustive
    void copyGoesOnDaysAfterAStopAtAnyCall() {
        fill();
        FaultInjector counted = new FaultInjector();
        copy(counted);
        for (int at = 1; at < counted.count(); at++) {
            if (!counted.calls().get(at - 1).isWrite()) {
                continue;
            }
            target = new SweepEnvironment(at);
            FaultInjector first = new FaultInjector().stopAt(at, FaultInjector.Stop.AFTER);
            assertThatThrownBy(() -> copy(first)).isInstanceOf(StoreUnavailableException.class);
            TestProcess functions = deployment(StoreInterceptor.NONE);
            for (int day = 0; day < 3; day++) {
                target.passes(DAY.multipliedBy(2));
                functions.maintain(DUE);
            }
            FaultInjector second = new FaultInjector();

            assertThat(copy(second).audit().findings()).isEmpty();

            assertCopied();
            assertThat(second.calls().stream().filter(call -> call.kind() == StoreCall.CallType.PUT_OBJECT))
                    .noneMatch(first.calls().subList(0, at)::contains);
        }
    }

    @Test
    void unfinishedCopyFailsTheAuditAndTakesNoTopic() {
        stopAt(call -> call.kind() == StoreCall.CallType.DELETE && call.isFor(UnfinishedCopy.KEY));

        assertThat(target.audit().text()).contains("COPY_IS_FINISHED");
        assertThat(target.process().topics().all()).containsExactly(topic);
        assertThat(target.process().topics().create(new NewTopic("new", Optional.of(1), Map.of())))
                .asString()
                .contains(UnfinishedCopy.MESSAGE);
    }

    @Test
    void stopAmongTheTopicsIsFinishedWithAnySourceAndKeepsWhatClientsDid() {
        Topic deleted = source.create("deleted", 1);
        Topic late = source.create("late", 1);
        stopAt(call -> call.kind() == StoreCall.CallType.DELETE && call.key().contains("purge#"));
        target.items().delete(TopicItem.key(late.name()), List.of());
        target.append(topic, 0, 5);
        target.process().topics().delete(deleted.name());
        source.append(topic, 1, 5);

        assertThatThrownBy(() -> copy(StoreInterceptor.NONE))
                .hasMessageContainingAll("now finished", "does not have the changes");

        assertThat(target.readAll(topic, 0)).isOne();
        assertThat(target.process().topics().all()).containsExactly(late, topic);
        assertThat(target.audit().findings()).isEmpty();
    }

    @Test
    void requestsOfASecondRunThatLandAgainAfterItsEndChangeNothing() {
        fill();
        stopAt(firstItemOfTheLog());
        source.append(topic, 0, 5);
        List<Runnable> late = new ArrayList<>();
        copy(new StoreInterceptor() {
            @Override
            public <T> T intercept(StoreCall call, Supplier<T> action) {
                if (call.isWrite() && (call.kind() == StoreCall.CallType.DELETE) != call.isFor(UnfinishedCopy.KEY)) {
                    late.add(() -> assertThat(action.get()).isNotNull());
                }
                return action.get();
            }
        });

        late.forEach(Runnable::run);

        assertThat(late).hasSizeGreaterThan(4);
        assertCopied();
    }

    @Test
    void itemThatTheSourceHasDeletedSinceAStoppedRunLeavesTheTarget() {
        source.items().put(REVOKED, REVOKED_ITEM, List.of());
        stopAt(_ -> target.items().get(REVOKED).isPresent());
        source.items().delete(REVOKED, List.of());

        copy(StoreInterceptor.NONE);

        assertCopied();
    }

    @Test
    void targetWithAclsQuotasGroupConfigsOrTransactionalIdsIsRefusedAndKeepsThem() {
        Map<ItemKey, String> settings = Map.of(
                new ItemKey("U", AclItem.range(1).from() + "a"),
                "ACLs",
                QuotaItem.key(),
                "quotas",
                new ItemKey(GroupItem.PARTITION_KEY, "packers"),
                "group configs",
                TransactionItem.key(new TransactionalId("pay")),
                "producer ids");

        settings.forEach((key, name) -> {
            target.items().put(key, REVOKED_ITEM, List.of());
            assertThatThrownBy(() -> copy(StoreInterceptor.NONE)).hasMessageContainingAll("The target has", name);
            assertThat(target.items().get(key)).isPresent();
            target.items().delete(key, List.of());
        });
    }

    @Test
    void frozenRunStopsWhenAnotherHasFinished() {
        fill();
        FaultInjector frozen = new FaultInjector()
                .beforeFirst(call -> call.key().contains("purge#"), () -> {
                    copy(StoreInterceptor.NONE);
                    target.items()
                            .put(ProducerIdBlock.key(), ProducerIdBlock.first().encode(), List.of());
                });

        assertThatThrownBy(() -> copy(frozen)).hasMessageContaining("taken over");

        assertThat(target.items().get(ProducerIdBlock.key())).isPresent();
    }

    /** The pause begins after the store has answered a read. Before a write, it would only make that request a late one. */
    @Test
    @Exhaustive
    void runThatIsSuspendedAfterAnyReadBringsBackNothingThatClientsDeleteLater() {
        Topic deleted = source.create("deleted", 1);
        source.append(deleted, 0, LARGE);
        source.items().put(REVOKED, REVOKED_ITEM, List.of());
        FaultInjector counted = new FaultInjector();
        copy(counted);
        List<Integer> reads = IntStream.range(0, counted.count())
                .filter(at -> !counted.calls().get(at).isWrite())
                .boxed()
                .toList();
        assertThat(reads).hasSizeGreaterThan(50);
        for (int at : reads) {
            target = new SweepEnvironment(at);
            AtomicInteger calls = new AtomicInteger();
            Map<ItemKey, Item> beforeResume = new HashMap<>();
            List<String> objects = new ArrayList<>();
            FaultInjector suspended = new FaultInjector().afterEach(_ -> {
                if (calls.getAndIncrement() == at) {
                    copy(StoreInterceptor.NONE);
                    target.process().topics().delete(deleted.name());
                    target.items().delete(REVOKED, List.of());
                    target.objects().delete(target.keys(ObjectId.KEY_PREFIX));
                    target.passes(Duration.ofSeconds(2));
                    beforeResume.putAll(logOf(target));
                    objects.addAll(target.keys(""));
                }
            });

            Throwable failure = catchThrowable(() -> copy(suspended));

            assertThat(logOf(target)).as("after %s", counted.calls().get(at)).isEqualTo(beforeResume);
            assertThat(target.keys("")).as("after %s", counted.calls().get(at)).isEqualTo(objects);
            assertThat(deployment(StoreInterceptor.NONE).maintain(DUE).failed()).isEmpty();
            if (at != reads.getLast()) {
                assertThat(failure).as("after %s", counted.calls().get(at)).isInstanceOf(CopyException.class);
            }
        }
    }

    @Test
    void runThatIsTakenOverBetweenTwoPagesWritesNoFurtherPage() {
        source.items().put(REVOKED, REVOKED_ITEM, List.of());
        FaultInjector suspended = new FaultInjector().beforeFirst(firstItemOfTheLog(), () -> {
            copy(StoreInterceptor.NONE);
            target.items().delete(REVOKED, List.of());
        });

        assertThatThrownBy(() -> copy(suspended)).hasMessageContaining("taken over");

        assertThat(target.items().get(REVOKED)).isEmpty();
    }

    /** The first pause makes the run read its mark. The second one makes that answer too old. */
    @Test
    void runThatIsSuspendedWhileItChecksItsMarkChecksItAgain() {
        source.items().put(REVOKED, REVOKED_ITEM, List.of());
        AtomicInteger pauses = new AtomicInteger();
        FaultInjector suspended = new FaultInjector().afterEach(call -> {
            if (call.isFor(REVOKED) && pauses.compareAndSet(0, 1)) {
                target.passes(DAY);
            } else if (call.isFor(UnfinishedCopy.KEY) && pauses.compareAndSet(1, 2)) {
                copy(StoreInterceptor.NONE);
                target.items().delete(REVOKED, List.of());
                target.passes(DAY);
            }
        });

        assertThatThrownBy(() -> copy(suspended)).hasMessageContaining("taken over");

        assertThat(target.items().get(REVOKED)).isEmpty();
    }

    /** Both runs have found the same mark, and the second one is still in its audit. */
    @Test
    void runThatIsTakenOverBeforeItsTopicsBringsNoneBack() {
        stopAt(write(TopicItem.key(topic.name())));
        AtomicBoolean isFirst = new AtomicBoolean(true);
        FaultInjector suspended = new FaultInjector().afterEach(call -> {
            if (call.key().contains("purge#") && isFirst.getAndSet(false)) {
                stopAt(each -> each.kind() == StoreCall.CallType.DELETE && each.isFor(UnfinishedCopy.KEY));
                TestEnvironment.value(target.process().topics().delete(topic.name()));
            }
        });

        assertThatThrownBy(() -> copy(suspended)).hasMessageContaining("taken over");

        assertThat(target.process().topics().all()).isEmpty();
    }

    @Test
    void topicThatALateRequestBringsBackStopsNoSweepAndCanBeDeletedAgain() {
        fill();
        TestProcess functions = deployment(StoreInterceptor.NONE);
        FaultInjector suspended = new FaultInjector().beforeFirst(write(TopicItem.key(topic.name())), () -> {
            copy(StoreInterceptor.NONE);
            target.process().topics().delete(topic.name());
            functions.maintain(DUE);
        });
        assertThatThrownBy(() -> copy(suspended)).hasMessageContaining("taken over");
        assertThat(target.process().topics().all()).containsExactly(topic);

        for (int day = 0; day < 4; day++) {
            target.passes(DAY);
            assertThat(functions.maintain(DUE).failed()).isEmpty();
        }

        assertThat(target.keys("")).singleElement().asString().startsWith(BucketMark.KEY_PREFIX);
        assertThat(target.audit().text()).contains("the head is missing");
        TestEnvironment.value(target.process().topics().delete(topic.name()));
        assertThat(target.audit().findings()).isEmpty();
    }

    /** Removes the waiting topics, as if the target had no mark. */
    private void purgeDespiteTheMark() {
        ItemStore withoutMark = new ForwardingItemStore(target.items()) {
            @Override
            public Optional<Item> get(ItemKey key) {
                return key.equals(UnfinishedCopy.KEY) ? Optional.empty() : super.get(key);
            }
        };
        target.passes(DAY);
        assertThat(new DeletedTopicPurge(withoutMark, target.environment())
                        .run(target.now(), () -> false)
                        .entries())
                .isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"N producer-ids", "P#"})
    void purgeInTheTargetFailsTheCopyAndTheTargetTakesTheNextOne(String written) {
        fill();
        giveOutProducerIds();
        FaultInjector writes = new FaultInjector()
                .beforeFirst(call -> call.isWrite() && call.key().startsWith(written), this::purgeDespiteTheMark);

        assertThatThrownBy(() -> copy(writes)).hasMessageContainingAll("or deleted", "run this command again");

        assertThat(target.process().topics().all()).isEmpty();
        copy(StoreInterceptor.NONE);
        assertCopied();
    }

    @Test
    void itemThatLeavesTheTargetBeforeTheTopicsFailsTheCopy() {
        source.items().put(REVOKED, REVOKED_ITEM, List.of());
        FaultInjector writes = new FaultInjector().afterEach(call -> {
            if (write(REVOKED).test(call)) {
                target.items().delete(REVOKED, List.of());
            }
        });

        assertThatThrownBy(() -> copy(writes)).hasMessageContainingAll("or deleted", "run this command again");

        assertThat(target.process().topics().all()).isEmpty();
    }

    @Test
    void topicThatIsPurgedBetweenTwoRunsFailsTheSecond() {
        fill();
        stopAt(write(TopicItem.key(topic.name())));
        purgeDespiteTheMark();

        assertThatThrownBy(() -> copy(StoreInterceptor.NONE)).hasMessageContainingAll("orders", "new target");

        assertThat(UnfinishedCopy.isIn(target.items())).isFalse();
    }

    @Test
    void topicThatArrivesWithAnEarlierEndFailsTheCopy() {
        ItemKey key = PartitionHead.key(topic.partition(1));
        Item empty = source.items().get(key).orElseThrow();
        source.append(topic, 1, 5);
        FaultInjector writes = new FaultInjector()
                .beforeFirst(
                        write(TopicItem.key(topic.name())), () -> target.items().put(key, empty, List.of()));

        assertThatThrownBy(() -> copy(writes)).hasMessageContainingAll("orders", "new target");
    }

    @Test
    void recordThatAClientWritesAfterItsTopicHasArrivedDoesNotFailTheCopy() {
        fill();
        stopAt(call -> call.kind() == StoreCall.CallType.DELETE && call.isFor(UnfinishedCopy.KEY));
        target.append(topic, 1, 5);

        assertThat(copy(StoreInterceptor.NONE).audit().findings()).isEmpty();

        assertThat(target.readAll(topic, 1)).isEqualTo(18);
    }

    /** The item is already in the target, so only another reading of the source shows the change. */
    @Test
    void sourceThatChangesBehindTheCopiedItemsFailsTheCopy() {
        source.items().put(REVOKED, REVOKED_ITEM, List.of());
        FaultInjector writes = new FaultInjector()
                .beforeFirst(write(REVOKED), () -> source.items().delete(REVOKED, List.of()));

        assertThatThrownBy(() -> copy(writes)).hasMessageContaining("source changed");

        assertThat(target.process().topics().all()).isEmpty();
    }

    /** Only the hash of what was written shows this change. */
    @Test
    void sourceThatChangesAndChangesBackFailsTheCopy() {
        FaultInjector writes = new FaultInjector()
                .beforeFirst(firstItemOfTheLog(), () -> source.items().put(REVOKED, REVOKED_ITEM, List.of()))
                .afterEach(call -> {
                    if (write(REVOKED).test(call)) {
                        source.items().delete(REVOKED, List.of());
                    }
                });

        assertThatThrownBy(() -> copy(writes)).hasMessageContaining("source changed");

        copy(StoreInterceptor.NONE);
        assertCopied();
    }

    @Test
    void firstMarkThatLandsAfterTheEndIsRemovedByTheNextRun() {
        copy(StoreInterceptor.NONE);
        target.items()
                .put(
                        UnfinishedCopy.KEY,
                        new UnfinishedCopy("bucket", 1, UnfinishedCopy.Phase.CLEAR, 1).encode(),
                        List.of());

        assertThatThrownBy(() -> copy(StoreInterceptor.NONE)).hasMessageContaining("abandoned");

        assertCopied();
    }

    @Test
    void sweepThatBeganBeforeTheCopyDeletesNothingOfIt() {
        fill();
        target.passes(DAY.multipliedBy(9));
        deployment(StoreInterceptor.NONE).maintain(DUE);
        target.passes(DAY);
        FaultInjector frozen = new FaultInjector()
                .beforeFirst(
                        call -> call.kind() == StoreCall.CallType.LIST_OBJECTS
                                && call.key().startsWith("data/"),
                        () -> copy(StoreInterceptor.NONE));

        deployment(frozen).maintain(DUE);

        assertThat(target.readAll(topic, 1)).isEqualTo(17);
    }

    @ParameterizedTest
    @ValueSource(strings = {"segments/", "N producer-ids"})
    void sourceThatChangesFailsTheCopyAndTheTargetTakesTheNextOne(String written) {
        fill();
        giveOutProducerIds();
        Topic gone = source.create("gone", 1);
        FaultInjector writes = new FaultInjector()
                .beforeFirst(
                        call -> call.isWrite() && call.key().startsWith(written), () -> source.append(topic, 0, 5));

        assertThatThrownBy(() -> copy(writes)).hasMessageContainingAll("source changed", "stopped server", "restored");

        assertThat(target.process().topics().all()).isEmpty();
        source.process().topics().delete(gone.name());
        copy(StoreInterceptor.NONE);
        assertCopied();
    }

    @Test
    void eachMissingObjectButAKeyFileFailsTheCopy() {
        TestEnvironment.produce(source.process(), new TopicPartition(topic.name(), 0), batchOfKey(Optional.empty()));
        fill();
        source.sweepAllOrphans();
        assertThat(source.keys("")).anyMatch(key -> key.endsWith(".keys"));
        for (String key : source.keys("")) {
            target = new SweepEnvironment(2);
            Bytes content = source.objects().get(key, 0, 1 << 20).orElseThrow();
            source.objects().delete(List.of(key));
            if (key.endsWith(".keys")) {
                assertThat(copy(StoreInterceptor.NONE).audit().findings()).isEmpty();
            } else {
                assertThatThrownBy(() -> copy(StoreInterceptor.NONE)).hasMessageContainingAll(key, "grace");
            }
            source.objects().putIfAbsent(key, content);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lostObjectWhoseLastRecordIsAtTheLogStartIsNeeded(boolean isMerged) {
        source.append(topic, 0, LARGE);
        if (isMerged) {
            source.mergeAll();
        }
        source.deleteBefore(new TopicPartition(topic.name(), 0), LARGE.length - 1);
        source.objects().delete(source.keys(""));

        assertThatThrownBy(() -> copy(StoreInterceptor.NONE)).hasMessageContainingAll("The object", "grace");
    }

    @ParameterizedTest
    @CsvSource({"10000, 0", "10000, 5", "9000000, 0", "9000000, 8500000"})
    void objectThatGoesOrShrinksAfterTheListingFailsTheCopy(int sizeBytes, int leftBytes) {
        source.append(topic, 0, LARGE);
        String key = source.keys("data/").get(0);
        replaceInSource(key, sizeBytes);
        FaultInjector reads = new FaultInjector()
                .beforeFirst(
                        call -> call.kind() == StoreCall.CallType.GET_OBJECT, () -> replaceInSource(key, leftBytes));

        assertThatThrownBy(() -> copy(reads, StoreInterceptor.NONE, 5)).hasMessageContainingAll(key, "grace");
        assertThat(target.exists(key)).isFalse();
    }

    private void replaceInSource(String key, int sizeBytes) {
        source.objects().delete(List.of(key));
        if (sizeBytes > 0) {
            source.objects().putIfAbsent(key, Bytes.wrap(new byte[sizeBytes]));
        }
    }

    @Test
    void sourceThatIsAnUnfinishedCopyIsRefused() {
        source.items()
                .put(
                        UnfinishedCopy.KEY,
                        new UnfinishedCopy("", 1, UnfinishedCopy.Phase.CONTENT, 1).encode(),
                        List.of());

        assertThatThrownBy(() -> copy(StoreInterceptor.NONE)).hasMessageContaining("itself an unfinished copy");
    }

    @Test
    void topicWhoseDeletionHasStoppedHalfWayDoesNotArrive() {
        Topic deleted = source.create("deleted", 1);
        source.append(deleted, 0, LARGE);
        TestProcess stopping =
                source.process(new FaultInjector().fail(call -> call.kind() == StoreCall.CallType.DELETE));
        assertThatThrownBy(() -> stopping.topics().delete(deleted.name()))
                .isInstanceOf(StoreUnavailableException.class);
        assertThat(source.items().get(TopicItem.key(deleted.name()))).isPresent();

        assertThat(copy(StoreInterceptor.NONE).topics()).isOne();

        assertThat(target.process().topics().all()).containsExactly(topic);
        assertThat(target.keys("data/")).isEmpty();
    }

    @Test
    void topicThatAppearsInTheTargetFailsTheCopy() {
        SweepEnvironment other = new SweepEnvironment(3);
        ItemKey key = TopicItem.key(other.create("orders", 1).name());
        FaultInjector writes = new FaultInjector()
                .beforeFirst(
                        firstItemOfTheLog(),
                        () -> target.items().put(key, other.items().get(key).orElseThrow(), List.of()));

        assertThatThrownBy(() -> copy(writes)).hasMessageContaining("wrote to the target");
    }

    @ParameterizedTest
    @CsvSource({"T, a, topics", "RS, 1, schemas", "U, user#ann, users", "N, producer-ids, producer ids"})
    void usedTargetIsRefusedAndNotChanged(String partitionKey, String sortKey, String cause) {
        target.items()
                .put(new ItemKey(partitionKey, sortKey), ProducerIdBlock.first().encode(), List.of());
        FaultInjector writes = new FaultInjector();

        assertThatThrownBy(() -> copy(writes)).hasMessageContaining(cause);

        assertThat(writes.calls()).isNotEmpty().noneMatch(StoreCall::isWrite);
    }

    @Test
    void bucketOfAnotherLogIsRefused() {
        target.garbage(DAY);
        assertThatThrownBy(() -> copy(StoreInterceptor.NONE)).hasMessageContaining("belongs to another log");
        target.objects().putIfAbsent(BucketMark.key(1), new BucketMark("id", "live").encode());
        assertThatThrownBy(() -> copy(StoreInterceptor.NONE)).hasMessageContaining("belongs to the table live");
    }

    @Test
    void producerIdThatTheTargetGivesOutMeanwhileFailsTheCopy() {
        source.items().put(ProducerIdBlock.key(), new ProducerIdBlock(5_000).encode(), List.of());
        FaultInjector writes = new FaultInjector()
                .beforeFirst(
                        write(ProducerIdBlock.key()),
                        () -> target.process()
                                .initProducer(InitProducerIdParameters.begin(Optional.empty(), Duration.ofMinutes(1))));

        assertThatThrownBy(() -> copy(writes)).hasMessageContaining("wrote to the target");

        copy(StoreInterceptor.NONE);
        assertCopied();
    }

    /** The sample has subscriptions, open transactions, and the function of a queue with an open redrive. */
    @Test
    @Exhaustive
    void backgroundFunctionsChangeNothingMeanwhileAndCallNobodyAfterwards(@TempDir Path directory) throws IOException {
        ReleasedSample sample = ReleasedSample.ofRelease("0.6.0", directory);
        try (EmbeddedStore stored = EmbeddedStore.open(sample.data())) {
            SubscriptionService subscriptions =
                    new TestProcess(stored.objects(), stored.items(), source.environment()).subscriptions();
            Subscription first = subscriptions.listAll(_ -> true).get(0);
            subscriptions.seekToTime(first.topic(), first.name().value(), 0, _ -> true);
            TestEnvironment.value(
                    subscriptions.resume(first.topic(), first.name().value()));
            TestEnvironment.value(
                    subscriptions.redrive(first.topic(), first.name().value()));
            TestEnvironment.value(subscriptions.replay(
                    first.topic(),
                    first.name().value(),
                    new Subscription.Replay.Selection(0, Long.MAX_VALUE, ""),
                    /* restarts= */ false));
            LogCopy.Stores from = new LogCopy.Stores(stored.objects(), stored.items(), "");
            copy(from, StoreInterceptor.NONE, 100);
            Map<ItemKey, Item> undisturbed = logOf(target);
            target = new SweepEnvironment(3);
            target.clock().setMillis(sample.clock().millis());
            TestProcess functions = deployment(StoreInterceptor.NONE);
            functions.maintain(DUE);
            List<Object> started = new ArrayList<>();

            LogCopy.Summary summary = copy(
                    from,
                    new FaultInjector().beforeEach((call, _) -> {
                        if (call.isWrite() && !call.key().startsWith("D#")) {
                            target.passes(DAY);
                            functions.maintain(DUE);
                            functions.subscriptions().wakeDueAndMeasureLag(started::add);
                            functions.queueFunctions().wakeDueAndMeasureLag(started::add);
                            functions.subscriptions().wakeForItems(List.copyOf(undisturbed.keySet()), started::add);
                            functions.queueFunctions().wakeForItems(List.copyOf(undisturbed.keySet()), started::add);
                        }
                    }),
                    100);

            assertThat(logOf(target)).isEqualTo(undisturbed);
            functions.subscriptions().wakeForItems(List.copyOf(undisturbed.keySet()), started::add);
            functions.queueFunctions().wakeForItems(List.copyOf(undisturbed.keySet()), started::add);
            assertThat(started).isEmpty();
            assertThat(functions.tables().jobs()).isEmpty();
            assertThat(functions.tables().list()).isEmpty();
            assertThat(summary.nextCommands())
                    .extracting(command -> command.words().get(0))
                    .containsOnly("subscriptions", "queues", "tables");

            LogCopy.Stores backup = new LogCopy.Stores(target.objects(), target.items(), "");
            target = new SweepEnvironment(4);
            assertThat(copy(backup, StoreInterceptor.NONE, 100).nextCommands()).isEqualTo(summary.nextCommands());
            functions.subscriptions().resume(first.topic(), first.name().value());
            functions.subscriptions().pause(first.topic(), first.name().value());
            target = new SweepEnvironment(5);
            assertThat(copy(backup, StoreInterceptor.NONE, 100).nextCommands())
                    .contains(new LogCopy.NextCommand(
                            List.of(
                                    "subscriptions",
                                    "resume",
                                    first.topic().value(),
                                    first.name().value()),
                            true));
        }
    }

    @Test
    void emptyTableWithTheBucketOfAnotherLogIsRefused() {
        fill();
        LogCopy.Stores mistyped = new LogCopy.Stores(source.objects(), table(StoreInterceptor.NONE), "");
        target = new SweepEnvironment(3);

        assertThatThrownBy(() -> copy(mistyped, StoreInterceptor.NONE, 5)).hasMessageContaining("has no topics");
        assertThat(target.scan()).isEmpty();
    }

    @Test
    @Exhaustive
    void segmentOfSeveralPartsArrivesWhole() {
        byte[] value = new byte[1_000_000];
        new Random(1).nextBytes(value);
        for (int i = 0; i < 26; i++) {
            TestEnvironment.produce(
                    source.process(),
                    new TopicPartition(topic.name(), 0),
                    BatchWriter.plain(
                            List.of(new NewRecord(i, Optional.empty(), Optional.of(Bytes.wrap(value)), List.of())),
                            Optional.empty()));
        }
        source.mergeAll();

        assertThat(copy(StoreInterceptor.NONE).bytes()).isGreaterThan(26_000_000);
        assertThat(target.readAll(topic, 0)).isEqualTo(26);
    }

    /** Both partitions have a batch in each object. */
    @Test
    @Exhaustive
    void tenTimesTheDataTakesAtMostTwelveTimesTheRequests() {
        TestProcess writer = source.process();
        ProduceRequest request = new ProduceRequest(
                Optional.empty(),
                IntStream.range(0, 2)
                        .mapToObj(partition -> new PartitionBatch(
                                new TopicPartition(topic.name(), partition), SweepEnvironment.batch(LARGE)))
                        .toList());
        List<Integer> requests = new ArrayList<>();
        int written = 0;
        for (int objects : List.of(320, 3_200)) {
            for (; written < objects; written++) {
                writer.produce(request);
            }
            target = new SweepEnvironment(2);
            FaultInjector calls = new FaultInjector();
            assertThat(copy(calls, calls, UsedObjects.MAX_KEYS).audit().findings())
                    .isEmpty();
            assertThat(calls.count(StoreCall.CallType.PUT_OBJECT))
                    .as("with the mark")
                    .isEqualTo(objects + 1L);
            requests.add(calls.count());
        }

        assertThat(requests.get(1)).isLessThanOrEqualTo(12 * requests.get(0));
    }

    /**
     * With a short delete.retention.ms, the erasure request ends while the other topic still uses the shared object.
     */
    @ParameterizedTest
    @ValueSource(strings = {"86400000", "60000"})
    void erasedBytesArriveOnlyWithConfirmationAndOnlyForTwoDays(String deleteRetentionMs) {
        Topic people = source.create("people", 1, Map.of("delete.retention.ms", deleteRetentionMs));
        TopicPartition person = new TopicPartition(people.name(), 0);
        source.process()
                .produce(new ProduceRequest(
                        Optional.empty(),
                        List.of(
                                new PartitionBatch(person, batchOfKey(Optional.of(Bytes.utf8("secret")))),
                                new PartitionBatch(
                                        new TopicPartition(topic.name(), 0), SweepEnvironment.batch(LARGE)))));
        assertThat(risksOfANewCopy()).isEmpty();
        TestEnvironment.value(source.process().erasures().erase(person, Bytes.utf8("k"), RequestDeadline.NONE));
        assertThat(risksOfANewCopy())
                .containsExactly(
                        source.clock().instant().plus(DAY.multipliedBy(2)).truncatedTo(ChronoUnit.SECONDS));
        List<Boolean> hasSecret = new ArrayList<>();
        List<Boolean> hasAsked = new ArrayList<>();

        for (int hours : List.of(0, 2, 20, 26)) {
            for (int hour = 0; hour < hours; hour++) {
                source.passes(Duration.ofHours(1));
                source.process().maintain(DUE);
            }
            hasAsked.add(!risksOfANewCopy().isEmpty());
            hasSecret.add(target.keys("").stream()
                    .map(key -> PlainObjects.read(target.objects(), key))
                    .anyMatch(content -> content.utf8().contains("secret")));
        }

        assertThat(hasSecret).containsExactly(true, true, true, false);
        assertThat(hasAsked).isEqualTo(hasSecret);
        source.append(topic, 0, LARGE);
        assertThat(risksOfANewCopy()).isEmpty();
    }

    private List<Instant> risksOfANewCopy() {
        target = new SweepEnvironment(2);
        List<Instant> risks = new ArrayList<>();
        LogCopy copy = copier(new LogCopy.Stores(source.objects(), source.items(), ""), StoreInterceptor.NONE, 5);
        assertThat(copy.run(true, risks::add).audit().findings()).isEmpty();
        return risks;
    }

    private static Bytes batchOfKey(Optional<Bytes> value) {
        return BatchWriter.plain(
                List.of(new NewRecord(1, Optional.of(Bytes.utf8("k")), value, List.of())), Optional.empty());
    }

    @Test
    void quickAuditReadsOnlyTheBatchesThatItsListingLacks() {
        fill();
        FaultInjector calls = new FaultInjector().beforeFirst(write(TopicItem.key(topic.name())), () -> {
            List<StoredObject> copied =
                    SizeRoutingObjectStore.bucketOf(target.objects()).list(ObjectId.KEY_PREFIX, "", 2);
            target.objects().delete(copied.stream().map(StoredObject::key).toList());
            target.objects()
                    .putIfAbsent(
                            copied.get(0).key(),
                            Bytes.wrap(new byte[(int) copied.get(0).sizeBytes() - 1]));
        });

        AuditReport audit = copier(new LogCopy.Stores(source.objects(), source.items(), ""), calls, 5)
                .run(false, _ -> {})
                .audit();

        assertThat(audit.findings()).hasSize(2);
        assertThat(audit.text()).contains("is missing", "is too short");
        assertThat(calls.calls())
                .filteredOn(call -> call.kind() == StoreCall.CallType.GET_OBJECT
                        && call.key().startsWith(ObjectId.KEY_PREFIX))
                .hasSize(2);
    }

    @Test
    void storedMarkNeverChanges() {
        assertThat(new UnfinishedCopy("b", 7, UnfinishedCopy.Phase.CONTENT, 9)
                        .encode()
                        .attributes())
                .isEqualTo(Map.of(
                        "v",
                        ItemValue.of(2),
                        "bucket",
                        ItemValue.of("b"),
                        "source",
                        ItemValue.of(7),
                        "phase",
                        ItemValue.of("CONTENT"),
                        "revision",
                        ItemValue.of(9)));
    }
}
