package io.tidemark.ops.repair;

import static io.tidemark.ops.repair.RestorableLog.LARGE;
import static io.tidemark.ops.repair.RestorableLog.ORDERS;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.Sha256;
import io.tidemark.layout.ErasureRecord;
import io.tidemark.layout.ErasureRequests;
import io.tidemark.layout.UnfinishedCopy;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.PlainObjects;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemValue;
import io.tidemark.store.SilencedLogger;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The live table has the keys ann and bob in a segment, and both again in its tail. */
@ResourceLock(SilencedLogger.LOCK)
final class RepeatedErasureTest {
    @RegisterExtension
    static final SilencedLogger LOG = SilencedLogger.of("io.tidemark");

    private final RestorableLog live = newLog();

    private static RestorableLog newLog() {
        RestorableLog log = new RestorableLog(1, "delete");
        log.adopt();
        log.append(LARGE, "ann", "bob");
        log.merge();
        log.append(10, "ann", "bob");
        return log;
    }

    private static void erase(RestorableLog log, String key) {
        value(log.process().erasures().erase(ORDERS, Bytes.utf8(key), RequestDeadline.NONE));
    }

    /** Erases a key as release 0.12.0 does, which stores no record. */
    private static void eraseWithoutRecord(RestorableLog log, String key) {
        value(log.process().erasures().repeat(ORDERS, Bytes.utf8(key)));
    }

    /** Returns the keys, with a minus before that of a tombstone. */
    private static List<String> keysOf(RestorableLog log) {
        return log.records().stream()
                .map(record -> (record.value().isEmpty() ? "-" : "")
                        + record.key().orElseThrow().utf8())
                .toList();
    }

    private static ErasurePlan plan(RestorableLog restored, RestorableLog replaced) {
        return restored.cutover(StoreInterceptor.NONE).planErasures(Optional.of(replaced.table(StoreInterceptor.NONE)));
    }

    private static List<ItemKey> erasureRecordsOf(RestorableLog log) {
        return ItemIterator.stream(log.env.items(), ErasureRecord.all(), (key, _) -> key)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void keyIsGoneAtTheCutoverAndItsLaterWritesStay(int daysAfterErasure) {
        RestorableLog restored = live.restoreAs("restored");
        erase(live, "ann");
        live.live(daysAfterErasure);
        restored.repair(Optional.of(live));
        ErasurePlan plan = plan(restored, live);

        restored.cutOverFrom(Optional.of(live));

        assertThat(plan.keysByTopic()).containsExactly(entry(ORDERS.topic(), 1));
        assertThat(plan.isComplete()).isTrue();
        assertThat(keysOf(restored)).containsExactly("bob", "bob", "-ann");
        restored.append(10, "ann");
        restored.live(3);
        assertThat(keysOf(restored)).containsExactly("bob", "bob", "ann");
        assertThat(restored.audit().findings()).isEmpty();
    }

    @Test
    void bytesOfTheKeyAreGoneAfterSixDaysAlthoughItsErasureIsStillRecorded() {
        live.append(LARGE, "customer-17", "customer-18");
        RestorableLog restored = live.restoreAs("restored");
        erase(live, "customer-17");

        restored.cutOverFrom(Optional.of(live));
        restored.live(6);

        assertThat(erasureRecordsOf(restored)).isNotEmpty();
        assertThat(storedBytes(restored))
                .contains("customer-18")
                .doesNotContain(
                        "customer-17",
                        latin1(Sha256.of(Bytes.utf8("customer-17").asByteBuffer())));
    }

    private static String storedBytes(RestorableLog log) {
        StringBuilder all = new StringBuilder(log.env.scan().toString());
        log.env.objects().list("segments/", "", 1_000).stream()
                .map(object -> PlainObjects.read(log.env.objects(), object.key()))
                .forEach(bytes -> all.append(latin1(bytes)));
        log.env.scan().values().stream()
                .flatMap(item -> item.attributes().values().stream())
                .forEach(value -> all.append(value instanceof ItemValue.Blob blob ? latin1(blob.value()) : ""));
        return all.toString();
    }

    private static String latin1(Bytes bytes) {
        return new String(bytes.toByteArray(), StandardCharsets.ISO_8859_1);
    }

    @Test
    void erasureBeforeTheBackupIsNotRepeatedAndEndsWithoutAFailure() {
        erase(live, "ann");
        live.append(10, "ann");
        RestorableLog restored = live.restoreAs("restored");
        assertThat(plan(restored, live).keysByTopic()).isEmpty();
        erase(live, "ann");

        restored.cutOverFrom(Optional.of(live));

        assertThat(keysOf(restored)).containsExactly("bob", "bob", "-ann", "-ann");
        restored.live(3);
        assertThat(ErasureRequests.read(restored.env.items(), restored.partition)
                        .requests())
                .isEmpty();
    }

    @Test
    void secondRestoreRepeatsTheErasuresOfBothEarlierLogs() {
        RestorableLog first = live.restoreAs("first");
        RestorableLog second = live.restoreAs("second");
        erase(live, "ann");
        first.cutOverFrom(Optional.of(live));
        erase(first, "bob");

        ErasurePlan plan = plan(second, first);
        second.cutOverFrom(Optional.of(first));

        assertThat(plan.keysByTopic()).containsExactly(entry(ORDERS.topic(), 2));
        assertThat(plan.isComplete()).isTrue();
        assertThat(keysOf(second)).containsExactlyInAnyOrder("-ann", "-bob");
    }

    @Test
    void rollbackKeepsAWriteAfterTheFirstErasureAndRepeatsAnErasureOfTheRestoredLog() {
        RestorableLog restored = live.restoreAs("restored");
        erase(live, "ann");
        live.append(10, "ann");
        restored.cutOverFrom(Optional.of(live));
        erase(restored, "bob");

        assertThat(plan(live, restored).isComplete()).isTrue();
        live.cutOverFrom(Optional.of(restored));
        live.live(3);

        assertThat(keysOf(live)).containsExactly("ann");
    }

    @Test
    void laterWriteInALogThatHasMissedTheErasureStaysAndGetsNoTombstone() {
        RestorableLog restored = live.restoreAs("restored");
        erase(live, "ann");
        restored.cutOverFrom(Optional.empty());
        restored.append(10, "ann");
        live.cutOverFrom(Optional.of(restored));

        restored.cutOverFrom(Optional.of(live));

        assertThat(keysOf(restored)).containsExactly("bob", "bob", "ann");
        restored.live(3);
        assertThat(keysOf(restored)).containsExactly("bob", "bob", "ann");
        assertThat(restored.audit().findings()).isEmpty();
    }

    @Test
    void erasureFromANewTopicWithTheSameNameSparesALaterWriteInALogThatHasMissedIt() {
        RestorableLog restored = live.restoreAs("restored");
        value(live.process().topics().delete(ORDERS.topic()));
        Topic again = live.env.create("orders", 1, Map.of());
        live.process().erasures().eraseFromBackups(again, Bytes.utf8("ann"), List.of(0L));
        live.passes(Duration.ofMinutes(1));
        restored.cutOverFrom(Optional.empty());
        restored.append(10, "ann");
        live.cutOverFrom(Optional.of(restored));

        restored.cutOverFrom(Optional.of(live));

        assertThat(keysOf(restored)).containsExactly("bob", "bob", "ann");
    }

    @Test
    void erasureIsRepeatedInATopicThatWasDeletedAfterIt() {
        RestorableLog restored = live.restoreAs("restored");
        erase(live, "ann");
        value(live.process().topics().delete(ORDERS.topic()));
        live.passes(Duration.ofHours(2));
        live.maintain(StoreInterceptor.NONE);

        restored.cutOverFrom(Optional.of(live));

        assertThat(keysOf(restored)).containsExactly("bob", "bob", "-ann");
    }

    @ParameterizedTest
    @CsvSource({"dlq.packers, __dlq.errors.", "orders.mail.dead, tidemark-"})
    void deadLetterThatWasDeletedBeforeTheErasureDoesNotReturn(String name, String prefix) {
        TopicPartition deadLetters = new TopicPartition(new TopicName(name), 0);
        live.env.create(name, 1, Map.of("retention.ms", "-1"));
        List<NewRecord> records = List.of(
                deadLetter("ann", prefix, "orders"),
                deadLetter("ann", prefix, "other"),
                deadLetter("bob", prefix, "orders"));
        value(TestEnvironment.produce(live.process(), deadLetters, BatchWriter.plain(records, Optional.empty())));
        RestorableLog restored = live.restoreAs("restored");
        value(live.process().topics().delete(deadLetters.topic()));
        erase(live, "ann");

        restored.cutOverFrom(Optional.of(live));
        restored.live(2);

        assertThat(restored.env.fetch(deadLetters, 0, 1 << 20).batches())
                .flatExtracting(batch -> batch.records())
                .extracting(StoredRecord::offset)
                .containsExactly(1L, 2L);
    }

    @Test
    void delayedDeadLetterOfAnErasedRecordDoesNotTakeThatOfALaterWriteAlong() {
        TopicPartition deadLetters = new TopicPartition(new TopicName("dlq.packers"), 0);
        live.env.create("dlq.packers", 1, Map.of("retention.ms", "-1"));
        RestorableLog restored = live.restoreAs("restored");
        erase(live, "ann");
        value(live.process().erasures().erase(deadLetters, Bytes.utf8("ann"), RequestDeadline.NONE));
        restored.cutOverFrom(Optional.empty());
        long later = restored.head().offsets().high();
        restored.append(10, "ann");
        String prefix = "__dlq.errors.";
        List<NewRecord> records =
                List.of(deadLetter("ann", prefix, "orders", later), deadLetter("ann", prefix, "orders", 0));
        long first = value(TestEnvironment.produce(
                        restored.process(), deadLetters, BatchWriter.plain(records, Optional.empty())))
                .baseOffset();
        live.cutOverFrom(Optional.of(restored));

        restored.cutOverFrom(Optional.of(live));
        restored.live(3);

        assertThat(restored.env.fetch(deadLetters, first, 1 << 20).batches())
                .flatExtracting(batch -> batch.records())
                .extracting(StoredRecord::offset)
                .containsExactly(first);
    }

    private NewRecord deadLetter(String key, String prefix, String origin) {
        return deadLetter(key, prefix, origin, 1);
    }

    private NewRecord deadLetter(String key, String prefix, String origin, long offset) {
        NewRecord record = live.record(key, 10);
        List<RecordHeader> headers = Stream.of(
                        entry("topic", origin), entry("partition", "0"), entry("offset", "" + offset))
                .map(each -> new RecordHeader(prefix + each.getKey(), Optional.of(Bytes.utf8(each.getValue()))))
                .toList();
        return new NewRecord(record.timestampMs(), record.key(), record.value(), headers);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void erasureWithoutARecordIsReportedAlsoBehindARecordedOne(boolean isFollowed) {
        RestorableLog before = live.restoreAs("before");
        eraseWithoutRecord(live, "ann");
        RestorableLog after = live.restoreAs("after");
        if (isFollowed) {
            erase(live, "bob");
        }

        assertThat(plan(before, live).unrecorded()).containsExactly(ORDERS.topic());
        assertThat(plan(after, live).isComplete()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void erasureWithoutARecordIsReportedAfterItsTopicWasPurged(boolean hasRecord) {
        RestorableLog restored = live.restoreAs("restored");
        if (hasRecord) {
            erase(live, "ann");
        } else {
            eraseWithoutRecord(live, "ann");
        }
        value(live.process().topics().delete(ORDERS.topic()));
        live.live(1);

        assertThat(plan(restored, live).isComplete()).isEqualTo(hasRecord);
    }

    @Test
    void topicThatRelease0120HasPurgedIsReported() {
        RestorableLog restored = live.restoreAs("restored");
        value(live.process().topics().delete(ORDERS.topic()));
        live.live(1);
        assertThat(plan(restored, live).isComplete()).isTrue();

        // That release writes nothing under this partition key.
        ItemIterator.stream(live.env.items(), ItemRangeQuery.allOf(ErasureRecord.PARTITION_KEY, 10), (key, _) -> key)
                .forEach(key -> live.env.items().delete(key, List.of()));

        assertThat(plan(restored, live).unrecorded()).containsExactly(ORDERS.topic());
    }

    @Test
    void erasureInAnotherTopicDuringTheSearchDoesNotRepeatThatSearch() {
        assertThat(objectReadsOfACutover(true)).isEqualTo(objectReadsOfACutover(false));
    }

    private static long objectReadsOfACutover(boolean erasesMeanwhile) {
        RestorableLog old = newLog();
        RestorableLog restored = old.restoreAs("restored");
        erase(old, "ann");
        old.env.create("other", 1, Map.of());
        TopicPartition other = new TopicPartition(new TopicName("other"), 0);
        FaultInjector calls = new FaultInjector();
        if (erasesMeanwhile) {
            calls.beforeFirst(
                    call -> call.isFor(UnfinishedCopy.KEY) && call.isWrite(),
                    () -> value(old.process().erasures().erase(other, Bytes.utf8("eve"), RequestDeadline.NONE)));
        }
        restored.cutOverFrom(Optional.of(old), calls);
        return calls.calls().stream()
                .filter(call -> call.kind() == StoreCall.CallType.GET_OBJECT)
                .count();
    }

    @Test
    void recordExpiresAfter35DaysAndAnOlderBackupIsReported() {
        RestorableLog restored = live.restoreAs("restored");
        erase(live, "ann");

        live.passes(Duration.ofDays(34));
        live.maintain(StoreInterceptor.NONE);
        assertThat(erasureRecordsOf(live)).hasSize(1);
        live.passes(Duration.ofDays(2));
        live.maintain(StoreInterceptor.NONE);

        assertThat(live.env.scan().keySet()).noneMatch(key -> key.partitionKey().equals(ErasureRecord.PARTITION_KEY));
        assertThat(plan(restored, live).isBackupTooOld()).isTrue();
        assertThat(plan(live.restoreAs("recent"), live).isComplete()).isTrue();
    }

    @Test
    void missingOldTableIsReported() {
        RestorableLog restored = live.restoreAs("restored");

        assertThat(restored.cutover(StoreInterceptor.NONE)
                        .planErasures(Optional.empty())
                        .isReplacedLogUnknown())
                .isTrue();
    }

    @Test
    void erasureDuringTheSearchIsRepeatedAndNoWriterGetsInBeforeTheEnd() {
        RestorableLog restored = live.restoreAs("restored");
        erase(live, "ann");
        var writer = restored.process();
        restored.tryAppend(writer);
        FaultInjector calls = new FaultInjector()
                .beforeFirst(call -> call.isFor(UnfinishedCopy.KEY) && call.isWrite(), () -> erase(live, "bob"))
                .beforeFirst(
                        call -> call.isWrite() && call.isFor(ErasureRequests.key(live.partition)),
                        () -> assertThat(restored.tryAppend(writer)).isEmpty());

        restored.cutOverFrom(Optional.of(live), calls);

        assertThat(keysOf(restored)).containsExactlyInAnyOrder("k1", "-ann", "-bob");
    }

    @Test
    @Exhaustive
    void cutoverThatDiesAtAnyWriteIsCompletedByTheNext() {
        for (FaultInjector.Stop stop : FaultInjector.Stop.values()) {
            int write = 1;
            while (survivesDeathAt(write, stop)) {
                write++;
            }
            assertThat(write).isGreaterThan(30);
        }
    }

    /** Returns whether the cutover has come to this write. */
    private static boolean survivesDeathAt(int write, FaultInjector.Stop stop) {
        RestorableLog old = newLog();
        RestorableLog restored = old.restoreAs("restored");
        erase(old, "ann");

        boolean hasDied = RestoreSimulationTest.isKilledAtWrite(
                write, stop, kill -> restored.cutOverFrom(Optional.of(old), kill));
        restored.cutOverFrom(Optional.of(old));

        assertThat(keysOf(restored)).as("write %d", write).contains("-ann").doesNotContain("ann");
        assertThat(erasureRecordsOf(restored)).containsAll(erasureRecordsOf(old));
        restored.live(2);
        assertThat(keysOf(restored)).as("write %d", write).containsExactly("bob", "bob");
        assertThat(restored.audit().findings()).isEmpty();
        return hasDied;
    }
}
