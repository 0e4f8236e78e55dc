package io.tidemark.lake;

import static io.tidemark.lake.LakeFixture.ORDERS;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.layout.RowRemoval;
import io.tidemark.log.PartitionOffsets;
import io.tidemark.record.NewRecord;
import io.tidemark.record.RecordHeader;
import io.tidemark.store.SilencedLogger;
import io.tidemark.topic.StoredTable;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicName;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.TableProperties;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The key of a record is the first letter of its value. */
class RowRemovalTest {
    @RegisterExtension
    static final SilencedLogger QUIET = SilencedLogger.of("io.tidemark.lake");

    /** Each turn reads one file. */
    private static final Lake.Limits TINY = new Lake.Limits(1, 64 << 20);

    private final Path root;
    private LakeFixture lake;

    RowRemovalTest(@TempDir Path root) {
        this.root = root;
        this.lake = new LakeFixture(root.resolve("first"));
        lake.create(ORDERS, 2, "");
    }

    private void append(int partition, String... values) {
        lake.append(
                ORDERS,
                partition,
                Stream.of(values)
                        .map(value -> new NewRecord(
                                lake.world.clock().millis(),
                                Optional.of(Bytes.utf8(value.substring(0, 1))),
                                Optional.of(Bytes.utf8(value)),
                                List.of()))
                        .toList());
    }

    private void copy(int partition, String... values) {
        append(partition, values);
        run();
    }

    private void run() {
        assertThat(lake.run().failedTables())
                .as(() -> lake.progress(ORDERS).toString())
                .isEmpty();
    }

    private void runAfterADay() {
        lake.clock.advance(Duration.ofHours(25));
        run();
        run();
    }

    private Topic topic() {
        return value(lake.log.topics().describe(new TopicName(ORDERS)));
    }

    private void order(int partition, String key) {
        value(lake.log
                .erasures()
                .erase(LakeFixture.partition(ORDERS, partition), Bytes.utf8(key), RequestDeadline.NONE));
    }

    private void erase(String key) {
        erase(key, "");
    }

    private void erase(String key, String origin) {
        List<Long> ends = LogCopier.offsetsOf(lake.log.log().partitions(), topic()).stream()
                .map(PartitionOffsets::highWatermark)
                .toList();
        lake.log.tableAdmin().erase(topic().name(), Optional.of(topic()), Bytes.utf8(key), origin, ends);
    }

    private List<RowRemoval> requests() {
        return lake.log.tables().removals(lake.log.tables().list().get(0));
    }

    @Test
    void keyLeavesTheRowsAtOnceAndItsFilesADayLater() {
        copy(0, "a1", "b1");
        copy(1, "b2");
        List<Path> before =
                lake.liveFiles().stream().map(DataFile::location).map(Path::of).toList();
        append(1, "a2");
        order(0, "a");
        erase("a");
        append(0, "a3");

        run();

        assertThat(lake.copied()).containsExactly("0 1 b1", "0 3 a3", "1 0 b2");
        assertThat(requests()).hasSize(1);
        runAfterADay();
        assertThat(requests()).isEmpty();
        assertThat(lake.table().snapshots()).hasSize(1);
        assertThat(lake.files("orders/data"))
                .hasSize(3)
                .doesNotContain(before.get(0))
                .contains(before.get(1));
    }

    @Test
    void requestWithAnOriginRemovesOnlyTheDeadLettersOfThatTopic() {
        lake.append(ORDERS, 0, List.of(letter("a1", "users"), letter("a2", "jobs"), letter("b1", "users")));
        copy(0, "a3");
        lake.append(ORDERS, 1, List.of(letter("a4", null), letter("a5", "users2"), letter("a6", "users")));

        erase("a", "users");
        erase("a", "unused");
        run();
        assertThat(lake.copied()).containsExactly("0 1 a2", "0 2 b1", "0 3 a3", "1 0 a4", "1 1 a5");

        erase("a", ORDERS);
        run();
        assertThat(lake.copied()).containsExactly("0 1 a2", "0 2 b1", "1 1 a5");
    }

    private NewRecord letter(String value, @Nullable String origin) {
        return new NewRecord(
                lake.world.clock().millis(),
                Optional.of(Bytes.utf8(value.substring(0, 1))),
                Optional.of(Bytes.utf8(value)),
                List.of(
                        new RecordHeader("trace", Optional.of(Bytes.utf8("users"))),
                        new RecordHeader(
                                "__dlq.errors.topic",
                                Optional.ofNullable(origin).map(Bytes::utf8))));
    }

    @Test
    @Exhaustive
    void pausedTableLosesItsRowsAndThoseThatItCopiesAfterThePause() {
        copy(0, "a1", "b1");
        lake.set(TopicConfig.TABLE_ENABLE, "false");
        append(0, "a2", "b2");
        erase("a");

        run();
        assertThat(lake.copied()).containsExactly("0 1 b1");
        runAfterADay();
        assertThat(lake.files("orders/data")).hasSize(1);
        Steps idle = new Steps();
        lake.process(idle).run(() -> true);
        assertThat(idle.writes()).isEmpty();

        lake.set(TopicConfig.TABLE_ENABLE, "true");
        run();
        assertThat(lake.copied()).containsExactly("0 1 b1", "0 3 b2");
    }

    @Test
    @Exhaustive
    void rowsOfAnOpenTransactionsPartitionGoWhenTheyArrive() {
        copy(0, "b1");
        Consumer<Boolean> end = lake.begin(0, "open");
        append(0, "a1");
        erase("a");
        runAfterADay();
        runAfterADay();

        end.accept(true);
        run();

        assertThat(lake.copied()).containsExactly("0 0 b1", "0 1 open");
    }

    @Test
    @Exhaustive
    void tableThatIsCreatedDuringAnErasureGetsNoRowOfTheKey() {
        append(1, "a1", "b1");
        order(1, "a");
        erase("a");

        run();

        assertThat(lake.copied()).containsExactly("1 1 b1");
    }

    @Test
    @Exhaustive
    void tableOfAnEarlierTopicWithTheNameLosesTheKeyAtAllOffsets() {
        copy(1, "b1", "a1");
        value(lake.log.topics().delete(new TopicName(ORDERS)));
        lake.world.create(ORDERS, 1, Map.of());

        erase("a");
        run();

        assertThat(lake.copied()).containsExactly("1 0 b1");
    }

    @Test
    @Exhaustive
    void gapLosesTheRowsOfAllKeysInOnePartition() {
        copy(0, "a1", "b1", "c1");
        append(1, "a2", "b2");
        lake.append(1, "no key");
        copy(1, "d2");

        lake.log.tables().request(RowRemoval.ofGap(topic().partition(1), 1, 3));
        run();

        assertThat(lake.copied()).containsExactly("0 0 a1", "0 1 b1", "0 2 c1", "1 0 a2", "1 3 d2");
    }

    @Test
    @Exhaustive
    void rollbackBringsNoRowBack() {
        copy(0, "a1", "b1");
        long before = lake.table().currentSnapshot().snapshotId();
        erase("a");
        run();

        lake.table().manageSnapshots().rollbackTo(before).commit();
        run();

        assertThat(lake.copied()).containsExactly("0 1 b1");
        runAfterADay();
        assertThat(requests()).isEmpty();
    }

    @Test
    @Exhaustive
    void oldSnapshotGoesAlthoughTheCurrentOneHasNoRow() {
        copy(0, "a1");
        lake.table().newDelete().deleteFile(lake.liveFiles().get(0)).commit();

        erase("a");
        run();
        runAfterADay();

        assertThat(lake.files("orders/data")).isEmpty();
    }

    @Test
    @Exhaustive
    void newRequestsDoNotHoldUpAnOlderOneInShortRuns() {
        for (int i = 0; i < 4; i++) {
            copy(0, "a" + i, "b" + i);
        }
        erase("a");

        for (int i = 0; i < 6; i++) {
            AtomicInteger checks = new AtomicInteger();
            lake.process(TINY).run(() -> checks.getAndIncrement() == 0);
            erase(Integer.toString(i));
        }

        assertThat(lake.copied()).containsExactly("0 1 b0", "0 3 b1", "0 5 b2", "0 7 b3");
    }

    @Test
    @Exhaustive
    void mergeBetweenTwoRunsHidesNoRow() {
        for (int i = 0; i < 9; i++) {
            copy(0, "a" + i, "b" + i);
        }
        erase("a");
        AtomicInteger checks = new AtomicInteger();
        append(0, "b9");
        lake.process(TINY).run(() -> checks.getAndIncrement() == 0);

        IcebergTable table = new IcebergTable(
                ORDERS, lake.catalog().open(ORDERS), lake.catalog().files(), lake.clock);
        assertThat(FileMerger.mergeOnce(table, 64 << 20, Optional.empty(), lake.clock.instant(), () -> true))
                .isTrue();
        run();

        assertThat(lake.copied()).hasSize(10).allMatch(row -> row.contains(" b"));
    }

    @Test
    @Exhaustive
    void stopBeforeEachWriteLosesNoOtherRow() {
        for (int chosen = 0; ; chosen++) {
            lake = new LakeFixture(root.resolve("stop" + chosen));
            lake.create(ORDERS, 2, "");
            copy(0, "a1", "b1");
            erase("a");
            AtomicInteger writesLeft = new AtomicInteger(chosen);

            LakeReport report = lake.process(new Steps() {
                        @Override
                        <T> T handle(int number, Step step, Supplier<T> action) {
                            if (step.isWrite() && writesLeft.getAndDecrement() <= 0) {
                                throw new IllegalStateException("the process has stopped");
                            }
                            return action.get();
                        }
                    })
                    .run(() -> true);
            run();
            runAfterADay();

            assertThat(lake.copied()).containsExactly("0 1 b1");
            assertThat(lake.files("orders/data")).hasSize(1);
            assertThat(requests()).isEmpty();
            if (report.failedTables().isEmpty()) {
                assertThat(chosen).isGreaterThan(4);
                return;
            }
        }
    }

    @Test
    @Exhaustive
    void tagIsAnObstacleAndAnErrorUntilItIsRemoved() {
        copy(0, "a1", "b1");
        lake.table()
                .manageSnapshots()
                .createTag("audit", lake.table().currentSnapshot().snapshotId())
                .commit();
        run();
        assertThat(lake.progress(ORDERS).obstacle().orElseThrow()).contains("tag or branch audit");
        erase("a");

        assertThat(lake.run().failedTables()).containsExactly(ORDERS);

        assertThat(lake.progress(ORDERS).error().orElseThrow()).contains("Erased rows are still stored", "audit");
        assertThat(lake.copied()).containsExactly("0 1 b1");
        lake.table().manageSnapshots().removeTag("audit").commit();
        runAfterADay();
        assertThat(lake.progress(ORDERS).obstacle()).contains("");
        assertThat(lake.files("orders/data")).hasSize(1);
    }

    @Test
    @Exhaustive
    void disabledCleanupAndDeleteFilesAreObstacles() {
        copy(0, "a1", "b1");
        lake.table().updateProperties().set(TableProperties.GC_ENABLED, "false").commit();
        run();
        assertThat(lake.progress(ORDERS).obstacle().orElseThrow()).contains("gc.enabled=false");
        lake.addDeleteFile(lake.root.resolve("orders/data/deletes.parquet"));
        erase("a");

        assertThat(lake.run().failedTables()).containsExactly(ORDERS);

        assertThat(lake.progress(ORDERS).obstacle().orElseThrow()).contains("delete files");
        assertThat(lake.progress(ORDERS).error().orElseThrow()).contains("Cannot remove rows");
    }

    @Test
    @Exhaustive
    void dropDeletesTheRequests() {
        copy(0, "a1");
        erase("a");
        StoredTable table = lake.log.tables().list().get(0);

        lake.drop(ORDERS);
        lake.run();

        assertThat(lake.log.tables().removals(table)).isEmpty();
    }
}
