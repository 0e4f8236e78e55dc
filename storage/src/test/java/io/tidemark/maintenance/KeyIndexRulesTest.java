package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.KeyFile;
import io.tidemark.layout.KeyFileList;
import io.tidemark.layout.PartitionHead;
import io.tidemark.ops.audit.AuditFinding;
import io.tidemark.ops.audit.AuditRule;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.PartitionReader;
import io.tidemark.partition.TailSealer;
import io.tidemark.produce.ConditionCheck;
import io.tidemark.produce.ConditionalWriteOutcome;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.range.ConflictSearch;
import io.tidemark.range.RangePage;
import io.tidemark.range.RangeQuery;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.Item;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.SilencedLogger;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicConfigChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One case for each rule of the key index in the architecture. */
@ResourceLock(SilencedLogger.LOCK)
@SuppressWarnings("UnnecessaryLambda") // the predicates are combined
final class KeyIndexRulesTest {

    @RegisterExtension
    static final SilencedLogger LOG = SilencedLogger.of("io.tidemark");

    private static final Predicate<StoreCall> OF_FILE = call -> call.key().endsWith(".keys");
    private static final Predicate<StoreCall> OF_INDEX =
            OF_FILE.or(call -> call.key().endsWith(" K"));
    private static final Predicate<StoreCall> OF_RECORDS =
            call -> call.kind() == StoreCall.CallType.GET_OBJECT && !OF_FILE.test(call);
    private static final ProducerEpoch PRODUCER = new ProducerEpoch(7, (short) 0);

    private final CompactedTopicEnvironment log = new CompactedTopicEnvironment(
            1, "cleanup.policy", "delete", "min.cleanable.dirty.ratio", "0", TopicConfig.KEY_INDEX, "true");

    private void index(String... records) {
        log.append(records);
        log.merge();
        log.run(Set.of());
    }

    private List<Long> read(String key, StoreInterceptor calls, RangeQuery.Order order) {
        return CompactedTopicEnvironment.recordsOf(
                        log.readPages(log.process(calls), order, 10, Optional.of(Bytes.utf8(key))))
                .stream()
                .map(StoredRecord::offset)
                .sorted()
                .toList();
    }

    private List<Long> read(String key) {
        List<Long> offsets = read(key, StoreInterceptor.NONE, RangeQuery.Order.TIME);
        assertThat(read(key, StoreInterceptor.NONE, RangeQuery.Order.NEWEST)).isEqualTo(offsets);
        return offsets;
    }

    private void assertNewKeyNeedsNoScan(FaultInjector calls) {
        assertThat(read("new", calls, RangeQuery.Order.TIME)).isEmpty();
        assertThat(calls.calls()).isNotEmpty().noneMatch(OF_RECORDS);
    }

    private List<KeyFile> files() {
        return KeyFileList.read(log.items(), log.partition).files();
    }

    private void removeConfig() {
        TestEnvironment.value(log.process()
                .topics()
                .alterConfigs(log.topic.name(), List.of(TopicConfigChange.reset(TopicConfig.KEY_INDEX))));
    }

    @Test
    void offsetsWithoutAFileOrFilterAreScanned() {
        index("a=v@1", "b=v@2");
        log.append("a=v@3");
        log.merge();
        log.append("a=v@4");
        new TailSealer(new PartitionHeadStore(log.items()), Runnable::run).seal(log.partition, log.head(log.partition));
        log.append("a=v@5");

        assertThat(read("a")).containsExactly(0L, 2L, 3L, 4L);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 10, -1, -9})
    void damagedFileIsScannedReportedAndBuiltAgain(int position) {
        index("a=v@1", "b=v@2");
        log.damageObject(log.keyFiles().get(0), position);

        assertThat(List.of(read("a"), read("b"))).containsExactly(List.of(0L), List.of(1L));
        assertThat(log.audit().findings()).extracting(AuditFinding::rule).contains(AuditRule.KEY_INDEX_IS_CORRECT);

        log.run(Set.of(MaintenanceStepName.INDEX_KEYS));
        log.assertAudited("mended");
        assertNewKeyNeedsNoScan(new FaultInjector());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sweepMendsAMissingFileOrADamagedListOfAQuietPartition(boolean isList) {
        index("a=v@1");
        log.live(Duration.ofHours(2));
        if (isList) {
            log.items().put(KeyFileList.key(log.partition), new Item(Map.of("files", ItemValue.of(7))), List.of());
        } else {
            log.objects().delete(log.keyFiles());
        }
        assertThat(read("a")).containsExactly(0L);

        log.live(Duration.ofDays(3));

        assertThat(log.keyFiles()).hasSize(1);
        assertNewKeyNeedsNoScan(new FaultInjector());
    }

    @Test
    void fileThatIsJoinedDuringAReadCausesNoScan() {
        index("a=v@1");

        log.append("b=v@2");
        log.merge();

        assertNewKeyNeedsNoScan(new FaultInjector().beforeFirst(OF_FILE, () -> log.run(Set.of())));
    }

    @Test
    void nameHasFourPartsAndIsNewForTheSameOffsets() {
        index("a=v@1");
        // As after a restore of the table.
        log.items().delete(KeyFileList.key(log.partition), List.of());
        log.run(Set.of());

        assertThat(log.keyFiles()).hasSize(2).allMatch(key -> key.split("/", -1).length == 4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void readerWithAnOlderHeadIsToldOfEntriesThatWereDropped(boolean isJoined) {
        index("a=v@1", "b=v@2");
        FaultInjector calls = new FaultInjector().beforeFirst(OF_INDEX, () -> {
            log.deleteBefore(1);
            if (isJoined) {
                index("c=v@3");
            } else {
                log.live(Duration.ofDays(2));
            }
        });

        assertThat(log.readPages(log.process(calls), RangeQuery.Order.TIME, 10, Optional.of(Bytes.utf8("a"))))
                .flatMap(RangePage::lost)
                .containsExactly(new RangePage.LostOffsets(0, 0, 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void conditionSeesAnOpenTransactionAndReadsNothingForANewKey(boolean isMerged) {
        log.appendIn(PRODUCER, "a=open@1");
        log.passes(Duration.ofHours(isMerged ? 25 : 1));
        log.run(Set.of());
        FaultInjector calls = new FaultInjector();

        assertThat(check("a", StoreInterceptor.NONE)).contains(ConditionalWriteOutcome.Reason.OPEN_TRANSACTION);
        assertThat(check("new", calls)).isEmpty();
        assertThat(calls.calls()).noneMatch(OF_RECORDS);
    }

    private Optional<ConditionalWriteOutcome.Reason> check(String key, StoreInterceptor calls) {
        ConditionCheck check = ConflictSearch.factory(
                        new PartitionReader(new PartitionHeadStore(log.items()), log.objects(calls)), log.environment())
                .create(log.topic, 0, 0, Set.of(Bytes.utf8(key)), RequestDeadline.NONE, _ -> {});
        assertThat(check.checkPart(log.head(log.partition)))
                .isEqualTo(check.unmet().isEmpty());
        return check.unmet().map(ConditionalWriteOutcome.Unmet::reason);
    }

    @ParameterizedTest
    @EnumSource(RangeQuery.Order.class)
    void abortsAreLoadedBeforeSegments(RangeQuery.Order order) {
        log.appendIn(PRODUCER, "a=aborted@1");
        log.end(PRODUCER, false);
        index("b=v@2");
        log.setPolicy("compact");
        FaultInjector calls = new FaultInjector().beforeFirst(call -> call.key().contains(" A#"), () -> {
            for (int pass = 0; pass < 3; pass++) {
                log.append("b=v@3");
                log.merge();
                log.compact();
            }
        });

        assertThat(read("a", calls, order)).isEmpty();
        assertThat(new LimitedCompactionRunner(log).abortedTransactionKeys()).isEmpty();
    }

    @Test
    @Exhaustive
    void abortsBetweenHitsAreNotLoaded() {
        for (int i = 0; i < 400; i++) {
            ProducerEpoch producer = new ProducerEpoch(7, (short) i);
            log.appendIn(producer, (i % 398 < 2 ? "a" : "other") + "=v@1");
            log.end(producer, i % 398 == 0);
        }
        index("b=v@2");
        FaultInjector calls = new FaultInjector();

        assertThat(read("a", calls, RangeQuery.Order.TIME))
                .containsExactly(0L, 796L)
                .isEqualTo(read("a"));
        assertThat(calls.calls()).filteredOn(call -> call.key().contains(" A#")).hasSize(2);
    }

    @Test
    void failuresOfTheIndexStopNoSealMergeOrSweep() {
        index("a=v@1");
        log.append("a=v@2");
        log.passes(Duration.ofDays(2));
        log.run(new FaultInjector().fail(OF_RECORDS), MaintenanceStepName.SEAL);
        assertThat(log.offsets().sealed()).isEqualTo(2);
        assertThat(read("a")).containsExactly(0L, 1L);

        assertThat(log.runDue(new FaultInjector().fail(OF_INDEX)).done())
                .containsKeys(MaintenanceStepName.MERGE, MaintenanceStepName.SWEEP);
    }

    @Test
    void damagedSegmentIsLeftToReadersAndLaterOnesAreIndexed() {
        log.append("a=v@1");
        log.merge();
        log.damageObject(log.segments().get(0).objectKey(log.partition), -1);

        index("b=v@2");

        assertThat(files()).extracting(KeyFile::entries).containsExactly(-1, 1);
        assertThatThrownBy(() -> read("a")).hasMessageContaining("damaged");
    }

    @Test
    void switchWorksOnAQuietTopicAndCostsNothingWithout() {
        removeConfig();
        log.append("a=v@1");
        log.passes(Duration.ofDays(2));
        FaultInjector calls = new FaultInjector();
        log.runDue(calls);
        read("a", calls, RangeQuery.Order.NEWEST);
        assertThat(calls.calls()).isNotEmpty().noneMatch(OF_INDEX);

        log.configure(TopicConfig.KEY_INDEX, "true");
        log.runDue(calls);
        assertThat(calls.calls())
                .filteredOn(OF_INDEX.and(StoreCall::isWrite))
                .as("one file, and the list")
                .hasSize(2);
        assertNewKeyNeedsNoScan(new FaultInjector());

        log.configure(TopicConfig.KEY_INDEX, "false");
        log.runDue(calls);
        assertThat(log.keyFiles()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sweepDeletesTheIndexWithItsConfigOrTopic(boolean deletesTopic) {
        index("a=v@1");
        if (deletesTopic) {
            TestEnvironment.value(log.process().topics().delete(log.topic.name()));
        } else {
            removeConfig();
        }

        log.live(Duration.ofDays(3));

        assertThat(log.keyFiles()).isEmpty();
        assertThat(files()).isEmpty();
    }

    @Test
    void auditFindsARecordThatAFileOrFilterLacks() {
        index("a=v@1");
        KeyFileList list = KeyFileList.read(log.items(), log.partition);
        new KeyFileList("orders", 1, List.of(new KeyFile(files().get(0).id(), 0, 1, 0, 0, 1)), list.stored())
                .write(log.items(), log.partition);
        log.append("a=v@2");
        BatchReferencePage page =
                new BatchReferencePage(1, log.head(log.partition).tail()).withKeys(log.partition, List.of(Set.of()));
        log.items().put(BatchReferencePage.key(log.partition, 1), page.encode(), List.of());
        log.live(Duration.ofHours(1));

        assertThat(log.audit().findings())
                .extracting(AuditFinding::detail)
                .containsExactly(
                        "the index is missing the key at offset 0", "the index is missing the key at offset 1");
    }

    /** Memory for three entries makes many small steps, across a multiple of 2^24. */
    @Test
    void filesAreBuiltAndRebuiltInSmallStepsAndEndAtTheirLimit() {
        long base = 3 * KeyFile.MAX_OFFSETS - 20;
        ItemUpdate.Builder head = ItemUpdate.builder();
        List.of(PartitionHead.LOW, PartitionHead.HIGH, PartitionHead.SEALED, PartitionHead.MERGED)
                .forEach(offset -> head.set(offset, ItemValue.of(base)));
        log.items().update(PartitionHead.key(log.partition), head.build());
        log.appendRaw(
                BatchWriter.plain(
                        IntStream.range(0, 30)
                                .mapToObj(i -> new NewRecord(
                                        i, Optional.of(Bytes.utf8("k" + i % 22)), Optional.of(Bytes.EMPTY), List.of()))
                                .toList(),
                        Optional.empty()),
                base);
        log.merge();

        indexInSmallSteps(base + 3, base + 25);
        assertThat(files()).extracting(KeyFile::entries).containsExactly(20, 10);

        log.setPolicy("compact");
        log.compact();
        indexInSmallSteps(base + 25);
        assertThat(files())
                .as("at most one rebuild a day")
                .extracting(KeyFile::entries)
                .containsExactly(20, 10);
        log.passes(IndexKeysStep.REBUILD_AGE);
        indexInSmallSteps(base + 25);
        assertThat(files()).extracting(KeyFile::entries).containsExactly(12, 10);
        assertThat(log.keyFiles()).hasSize(2);
    }

    @Test
    void rebuildEndsAlthoughEachStepHasNewRecordsToIndex() {
        index(IntStream.range(0, 12).mapToObj(i -> "k" + i + "=v@1").toArray(String[]::new));
        log.setPolicy("compact");
        log.append("k11=new@2");
        log.merge();
        log.compact();

        List<Boolean> isRebuilding = new ArrayList<>();
        for (int visit = 0; visit < 6; visit++) {
            MaintenanceStepInput job = new MaintenanceStepInput(
                    log.topic,
                    log.partition,
                    log.head(log.partition),
                    log.now(),
                    log.now().plusSeconds(1));
            for (int step = 0; step < 2; step++) {
                new IndexKeysStep(log.items(), log.objects(), log.environment(), 48, false, () -> false).run(job);
            }
            isRebuilding.add(files().stream().anyMatch(file -> file.builtMs() == 0));
            log.append("more=v@3");
            log.merge();
        }

        assertThat(isRebuilding).containsSubsequence(true, false);
    }

    @Test
    void stepThatSeesAPauseLeavesItsFilesToTheSweep() {
        log.append("k=v@1");
        log.merge();
        log.run(StoreInterceptor.NONE, MaintenanceStepName.INDEX_KEYS);
        List<String> before = log.keyFiles();
        log.configure(TopicConfig.KEY_INDEX, "false");
        Topic changed = TestEnvironment.value(log.process().topics().describe(log.topic.name()));

        new IndexKeysStep(log.items(), log.objects(), log.environment(), 48, false, () -> true)
                .run(new MaintenanceStepInput(
                        changed,
                        log.partition,
                        log.head(log.partition),
                        log.now(),
                        log.now().plusSeconds(1)));

        assertThat(files()).isEmpty();
        assertThat(log.keyFiles()).isNotEmpty().isEqualTo(before);
        log.passes(Duration.ofDays(2));
        log.swept();
        assertThat(log.keyFiles()).isEmpty();
    }

    private void indexInSmallSteps(Long... offsetsOfK3) {
        MaintenanceStepInput job = new MaintenanceStepInput(
                log.topic,
                log.partition,
                log.head(log.partition),
                log.now(),
                log.now().plusSeconds(1));
        while (new IndexKeysStep(log.items(), log.objects(), log.environment(), 48, false, () -> false).run(job)
                instanceof MaintenanceStepResult.Done) {
            assertThat(read("k3")).containsExactly(offsetsOfK3);
            log.assertAudited("after a step");
        }
    }
}
