package io.tidemark.lake;

import static io.tidemark.lake.LakeFixture.ORDERS;
import static io.tidemark.simulation.TestEnvironment.value;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.ExpandingBatches;
import io.tidemark.record.NewRecord;
import io.tidemark.record.RecordHeader;
import io.tidemark.simulation.InterceptedObjectStore;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.SilencedLogger;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.store.StoreUnavailableException.Kind;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LakeTest {
    @RegisterExtension
    static final SilencedLogger QUIET = SilencedLogger.of("io.tidemark.lake");

    private final LakeFixture lake;

    LakeTest(@TempDir Path root) {
        lake = new LakeFixture(root);
    }

    @Test
    void recordsBecomeRowsWithAllTheirParts() {
        lake.create(
                ORDERS, 1, "id long, price decimal(18,2), at timestamp, ok boolean, rate double, city string /to/city");
        String json = """
                {"id":7,"price":"1.5","at":"2026-09-21T16:15:00+02:00","ok":true,"rate":0.25,"to":{"city":"Köln"}}""";
        Bytes binary = Bytes.wrap(new byte[] {0, -1, 2});
        List<RecordHeader> headers =
                List.of(new RecordHeader("h", Optional.of(binary)), new RecordHeader("h", Optional.empty()));
        lake.append(
                ORDERS,
                0,
                List.of(
                        new NewRecord(1_000, Optional.of(binary), Optional.of(Bytes.utf8(json)), headers),
                        new NewRecord(-1, Optional.of(Bytes.EMPTY), Optional.empty(), List.of()),
                        new NewRecord(0, Optional.empty(), Optional.of(binary), List.of())));

        LakeReport report = lake.run();

        assertThat(report.rows()).isEqualTo(3);
        assertThat(report.rowsWithError()).isEqualTo(1);
        assertThat(lake.rows().stream().map(LakeTest::shown))
                .containsExactly(
                        "0|0|1970-01-01T00:00:01Z|00ff02|" + json + "|null|[h|00ff02, h|null]|null"
                                + "|7|1.50|2026-09-21T14:15Z|true|0.25|Köln",
                        "0|1|null||null|null|[]|null|null|null|null|null|null|null",
                        "0|2|1970-01-01T00:00Z|null|null|00ff02|[]|kafka_value: not JSON|null|null|null|null|null|null");
    }

    static String shown(Object value) {
        if (value instanceof Record row) {
            return IntStream.range(0, row.size())
                    .mapToObj(i -> shown(row.get(i)))
                    .collect(joining("|"));
        }
        if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .map(entry -> entry.getKey() + "=" + shown(entry.getValue()))
                    .collect(joining(", ", "{", "}"));
        }
        if (value instanceof List<?> list) {
            return list.stream().map(LakeTest::shown).toList().toString();
        }
        return value instanceof ByteBuffer bytes
                ? HexFormat.of().formatHex(Bytes.copyOf(bytes).toByteArray())
                : String.valueOf(value);
    }

    @Test
    void recordThatInflatesBeyondTheLimitIsARowWithoutContent() {
        lake.create(ORDERS, 1, "");
        List<NewRecord> records = List.of(LakeFixture.record(0, "x".repeat(17 << 20)), LakeFixture.record(0, "small"));
        Bytes batch = BatchWriter.write(records, CompressionCodec.ZSTD, Optional.empty(), false);
        value(TestEnvironment.produce(lake.log, LakeFixture.partition(ORDERS, 0), batch));

        assertThat(lake.run().rowsWithError()).isEqualTo(1);

        assertThat(lake.rows().stream().map(LakeTest::shown))
                .containsExactly(
                        "0|0|1970-01-01T00:00Z|null|null|null|[]|the record is larger than 16 MiB, or has more than 100,000 headers",
                        "0|1|1970-01-01T00:00Z|null|small|null|[]|null");
    }

    @Test
    void recordWithTooManyHeadersIsARowWithoutContent() {
        lake.create(ORDERS, 1, "");
        value(TestEnvironment.produce(
                lake.log, LakeFixture.partition(ORDERS, 0), ExpandingBatches.withHeaders(100_001)));

        assertThat(lake.run().rowsWithError()).isEqualTo(1);

        assertThat(lake.rows().stream().map(LakeTest::shown))
                .singleElement()
                .asString()
                .contains("|[]|", "100,000 headers");
    }

    @Test
    void onlyCommittedRecordsAreCopiedAndAnOpenTransactionHoldsBackItsPartition() {
        lake.create(ORDERS, 2, "");
        lake.append(0, "a");
        lake.begin(0, "aborted").accept(false);
        lake.begin(0, "committed").accept(true);
        Consumer<Boolean> open = lake.begin(0, "open");
        lake.append(0, "behind");
        lake.append(1, "other");

        lake.run();
        assertThat(lake.copied()).containsExactly("0 0 a", "0 3 committed", "1 0 other");

        open.accept(true);
        lake.run();
        lake.assertExact("after the commit");
    }

    @Test
    void abortedRecordsMoveThePositionWithoutAFile() {
        lake.create(ORDERS, 1, "");
        lake.begin(0, "a", "b").accept(false);

        lake.run();

        assertThat(lake.progress(ORDERS).nextOffsets()).containsExactly(3L);
        assertThat(lake.files("orders/data")).isEmpty();
    }

    @Test
    void fileThatEndsInsideTransactionsLosesNoAbort() {
        lake.create(ORDERS, 1, "");
        Consumer<Boolean> aborted = lake.begin(0, "aborted");
        lake.append(0, "a");
        Consumer<Boolean> committed = lake.begin(0, "committed");
        Consumer<Boolean> abortedLater = lake.begin(0, "aborted later");
        aborted.accept(false);
        lake.append(0, "b");
        committed.accept(true);
        abortedLater.accept(false);

        lake.process(new Lake.Limits(1, 1)).run(() -> true);

        assertThat(lake.liveFiles()).hasSize(3);
        lake.assertExact("one batch in each file");
    }

    @Test
    void topicWithoutNewRecordsCostsNoWrite() {
        lake.create(ORDERS, 2, "id long");
        lake.create("empty", 1, "");
        lake.append(0, "{}");
        lake.run();

        for (int day = 0; day < 3; day++) {
            Steps steps = new Steps();
            assertThat(lake.process(steps).run(() -> true)).isEqualTo(new LakeReport(0, 0, 0, 0, List.of(), false));
            assertThat(steps.writes()).isEmpty();
            lake.clock.advance(Duration.ofDays(1));
        }
    }

    @Test
    void addedColumnIsNullInOlderRowsAndNeedsNoNewRecord() {
        lake.create(ORDERS, 1, "id long");
        lake.append(0, "{\"id\":1,\"city\":\"Oslo\"}");
        lake.run();

        lake.declare("id long, city string");
        lake.run();
        assertThat(lake.progress(ORDERS).columns()).hasToString("id long, city string");
        assertThat(lake.table().schema().findField("city")).isNotNull();

        lake.append(0, "{\"id\":2,\"city\":\"Rome\"}");
        lake.run();
        assertThat(lake.rows().stream().map(row -> row.getField("id") + " " + row.getField("city")))
                .containsExactly("1 null", "2 Rome");
    }

    @Test
    void runWithAnOlderConfigFillsTheColumnsThatARivalHasAdded() {
        lake.create(ORDERS, 1, "id long");

        runWithInterruption("read current", () -> {
            lake.declare("id long, city string");
            lake.run();
            lake.append(0, "{\"id\":1,\"city\":\"Oslo\"}");
        });

        assertThat(lake.rows().stream().map(row -> row.getField("city"))).containsExactly("Oslo");
    }

    @Test
    void recordGetsAColumnThatWasAddedBeforeItAndDuringTheRun() {
        lake.create(ORDERS, 1, "id long");

        runWithInterruption("read current", () -> {
            lake.declare("id long, city string");
            lake.append(0, "{\"id\":1,\"city\":\"Oslo\"}");
        });
        lake.run();

        assertThat(lake.rows().stream().map(row -> row.getField("city"))).containsExactly("Oslo");
    }

    @Test
    void recordAfterAPauseDuringTheRunIsNotCopied() {
        lake.create(ORDERS, 1, "");

        LakeReport report = runWithInterruption("read current", () -> {
            value(lake.log
                    .topics()
                    .alterConfigs(
                            new TopicName(ORDERS), List.of(TopicConfigChange.set(TopicConfig.TABLE_ENABLE, "false"))));
            lake.append(0, "a");
        });

        assertThat(report.failedTables()).isEmpty();
        assertThat(lake.rows()).isEmpty();
    }

    /** Runs a process, and runs the action just before its first step with this name. */
    private LakeReport runWithInterruption(String stepName, Runnable action) {
        AtomicBoolean happened = new AtomicBoolean();
        LakeReport report = lake.process(new Steps() {
                    @Override
                    <T> T handle(int number, Step step, Supplier<T> call) {
                        if (step.name().equals(stepName) && !happened.getAndSet(true)) {
                            action.run();
                        }
                        return call.get();
                    }
                })
                .run(() -> true);
        assertThat(happened).isTrue();
        return report;
    }

    @Test
    void addedPartitionsAreCopiedFromTheirStart() {
        lake.create(ORDERS, 1, "");
        lake.append(0, "a");
        lake.run();
        value(lake.log.topics().grow(new TopicName(ORDERS), 40, false));
        IntStream.range(0, 40).forEach(partition -> lake.append(partition, "b"));

        lake.run();

        lake.assertExact("40 partitions");
        assertThat(lake.liveFiles()).hasSize(2);
    }

    @Test
    void newTableBeginsAtTheLogStartInsideABatchWithoutAGap() {
        lake.create(ORDERS, 1, "");
        lake.append(0, "a", "b", "c");
        lake.world.deleteBefore(LakeFixture.partition(ORDERS, 0), 2);

        assertThat(lake.run().missedOffsets()).isZero();
        assertThat(lake.copied()).containsExactly("0 2 c");
    }

    @Test
    void recordsDeletedBeforeTheCopyAreCountedAndOlderRowsStay() {
        lake.create(ORDERS, 1, "");
        lake.append(0, "a");
        lake.run();
        lake.append(0, "b", "c", "d");
        lake.world.deleteBefore(LakeFixture.partition(ORDERS, 0), 3);

        assertThat(lake.run().missedOffsets()).isEqualTo(2);
        assertThat(lake.run().missedOffsets()).isZero();
        assertThat(lake.progress(ORDERS).missedOffsets()).isEqualTo(2);
        assertThat(lake.copied()).containsExactly("0 0 a", "0 3 d");
    }

    @Test
    void failingTableIsSkippedAndItsErrorEndsWithTheNextGoodRun() throws IOException {
        List.of("a", "b", "c").forEach(topic -> {
            lake.create(topic, 1, "");
            lake.append(topic, 0, List.of(LakeFixture.record(1, "x")));
        });
        Path inTheWay = Files.writeString(lake.root.resolve("b"), "not a folder");

        LakeReport report = lake.run();
        assertThat(report.failedTables()).containsExactly("b");
        assertThat(report.rows()).isEqualTo(2);
        assertThat(lake.progress("b").error().orElseThrow()).contains(inTheWay.toString());

        Files.delete(inTheWay);
        assertThat(lake.run().rows()).isEqualTo(1);
        assertThat(lake.progress("b").error()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "tidemark.next, x, tidemark.next is missing or invalid",
        "tidemark.topic-id, other, a topic with a different id",
        "tidemark.columns, id string, has the column 'id string'"
    })
    void tableThatDoesNotMatchItsTopicStopsWithAnError(String property, String value, String error) {
        lake.create(ORDERS, 1, "id long");
        lake.append(0, "{}");
        lake.run();
        lake.table().updateProperties().set(property, value).commit();
        lake.append(0, "{}");

        assertThat(lake.run().failedTables()).containsExactly(ORDERS);
        assertThat(lake.progress(ORDERS).error().orElseThrow()).contains(error);
        assertThat(lake.rows()).hasSize(1);
    }

    @Test
    void tableThatIsAheadOfItsTopicStopsWithAnError() {
        lake.create(ORDERS, 1, "");
        lake.append(0, "a", "b");
        lake.run();
        lake.table().newAppend().set(CopyPosition.NEXT, "5").commit();

        assertThat(lake.run().failedTables()).containsExactly(ORDERS);
        assertThat(lake.progress(ORDERS).error().orElseThrow())
                .contains("up to offset 4, but the partition's end offset is 2");
    }

    @Test
    void columnThatAnotherProgramAddsIsNullAndOneThatItRemovesStopsTheTable() {
        lake.create(ORDERS, 1, "");
        lake.run();
        lake.table()
                .updateSchema()
                .addColumn("note", Types.IntegerType.get())
                .moveFirst("note")
                .commit();
        lake.append(0, "a");
        lake.run();
        lake.assertExact("with another column");

        lake.table().updateSchema().deleteColumn("kafka_key").commit();
        lake.append(0, "b");
        lake.run();
        assertThat(lake.progress(ORDERS).error().orElseThrow()).contains("changed the column kafka_key");
    }

    @Test
    void recordsOfANewTopicWithTheSameNameStayOutOfTheOldTable() {
        lake.create(ORDERS, 1, "");
        lake.run();

        LakeReport report = runWithInterruption("read current", () -> {
            value(lake.log.topics().delete(new TopicName(ORDERS)));
            lake.create(ORDERS, 1, "");
            lake.append(0, "new");
            lake.world.passes(Duration.ofMinutes(1));
        });
        assertThat(report.failedTables()).isEmpty();
        assertThat(lake.run().failedTables()).containsExactly(ORDERS);
        assertThat(lake.rows()).isEmpty();

        lake.drop(ORDERS);
        lake.run();
        lake.run();
        lake.assertExact("after the drop");
    }

    @Test
    void dropDeletesAllFilesOfThisTableOnly() {
        lake.create(ORDERS, 1, "");
        lake.create("orders2", 1, "");
        lake.append(0, "a");
        lake.run();

        lake.drop(ORDERS);
        lake.run();

        assertThat(lake.root.resolve(ORDERS)).doesNotExist();
        assertThat(lake.root.resolve("orders2/view.sql")).exists();
        assertThat(lake.log.tables().jobs()).hasSize(1);
    }

    @Test
    void copyThatIsOvertakenByADropDoesNotBringTheTableBack() {
        lake.create(ORDERS, 1, "");
        lake.run();
        lake.append(0, "a");

        LakeReport report = runWithInterruption("write manifest", () -> {
            lake.drop(ORDERS);
            lake.run();
        });

        assertThat(report.failedTables()).isEmpty();
        assertThat(lake.exists()).isFalse();
    }

    @Test
    void processThatStalledForADayCommitsNothing() {
        lake.create(ORDERS, 1, "");
        lake.run();
        lake.append(0, "a");

        runWithInterruption("write manifest", () -> lake.clock.advance(Duration.ofDays(1)));

        assertThat(lake.rows()).isEmpty();
        assertThat(lake.run().rows()).isEqualTo(1);
    }

    @Test
    void runWithLittleTimeCommitsWhatItHasRead() {
        lake.create(ORDERS, 1, "");
        List.of("a", "b", "c").forEach(value -> lake.append(0, value));
        AtomicInteger checks = new AtomicInteger();

        LakeReport report = lake.process(Lake.Limits.DEFAULT).run(() -> checks.getAndIncrement() == 0);

        assertThat(report.hasMore()).isTrue();
        assertThat(lake.copied()).containsExactly("0 0 a");
        assertThat(lake.run().hasMore()).isFalse();
        lake.assertExact("after the next run");
    }

    /** In each run, the table lets only so many batches be read that the second fetch fails. */
    @Test
    @Exhaustive
    void runThatIsThrottledCommitsWhatItHasRead() {
        lake.create(ORDERS, 1, "");
        for (int i = 0; i < 2_500; i++) {
            lake.append(0, "r" + i);
        }
        AtomicInteger batchesLeft = new AtomicInteger();
        ItemStore table = new ForwardingItemStore(lake.world.items()) {
            @Override
            public Map<ItemKey, Item> getAllEventuallyConsistent(Set<ItemKey> keys) {
                if (batchesLeft.addAndGet(-keys.size()) < 0) {
                    throw new StoreUnavailableException(Effect.NONE, Kind.THROTTLED, "the table throttles");
                }
                return super.getAllEventuallyConsistent(keys);
            }
        };
        TestProcess log = new TestProcess(
                new InterceptedObjectStore(lake.world.objects(), StoreInterceptor.NONE),
                table,
                lake.world.environment());

        List<Integer> copied = new ArrayList<>();
        for (int run = 0; run < 3; run++) {
            batchesLeft.set(1_200);
            new Lake(log.services(), lake.catalog(), lake.clock).run(() -> true);
            copied.add(lake.copied().size());
            lake.world.passes(Duration.ofMinutes(1));
        }

        assertThat(copied).containsExactly(1_001, 2_002, 2_500);
        assertThat(lake.copied()).isEqualTo(lake.expected);
    }

    @Test
    void recordsBeforeADamagedBatchAreCopiedAndTheTableStopsThere() {
        lake.create(ORDERS, 1, "");
        List.of("a", "b", "damaged", "c").forEach(value -> lake.append(0, value));
        lake.world.damageBatch(LakeFixture.partition(ORDERS, 0), 2);

        assertThat(lake.run().failedTables()).containsExactly(ORDERS);
        assertThat(lake.copied()).containsExactly("0 0 a", "0 1 b");
        assertThat(lake.progress(ORDERS).error().orElseThrow()).contains("offset 2 is damaged");
    }

    @Test
    void backlogOfOneTableDoesNotHoldUpAnother() {
        lake.create(ORDERS, 1, "");
        lake.create("small", 1, "");
        IntStream.range(0, 6).forEach(_ -> lake.append(0, "a"));
        lake.append("small", 0, List.of(LakeFixture.record(1, "x")));

        lake.process(new Lake.Limits(1, 1)).run(() -> lake.files("orders/data").size() < 3);

        assertThat(lake.progress(ORDERS).nextOffsets()).containsExactly(3L);
        assertThat(lake.progress("small").nextOffsets()).containsExactly(1L);
    }

    @Test
    @Exhaustive
    void lowestOffsetAtOrAfterATimeEqualsListOffsets() {
        Random random = new Random(7);
        int batches = Boolean.getBoolean("tidemark.thorough") ? 3_000 : 120;
        lake.create(ORDERS, 3, "");
        for (int i = 0; i < batches; i++) {
            long around = 1_000 + i * 10L;
            lake.append(
                    ORDERS,
                    random.nextInt(3),
                    Stream.generate(() -> LakeFixture.record(
                                    random.nextInt(20) == 0 ? -1 : around + random.nextInt(-300, 300), "x"))
                            .limit(random.nextInt(1, 6))
                            .toList());
            if (i % 10 == 9) {
                lake.run();
            }
        }
        List<Record> rows = lake.rows();

        for (int i = 0; i < batches * 3; i++) {
            int partition = i % 3;
            long timeMs = random.nextInt(1_500 + batches * 10);
            Optional<Long> lowest = rows.stream()
                    .filter(row -> row.getField("kafka_partition").equals(partition)
                            && row.getField("kafka_timestamp") instanceof OffsetDateTime time
                            && time.toInstant().toEpochMilli() >= timeMs)
                    .map(row -> (Long) row.getField("kafka_offset"))
                    .min(Long::compare);
            assertThat(lowest)
                    .as("partition %d at %d", partition, timeMs)
                    .isEqualTo(value(TestEnvironment.list(lake.log, LakeFixture.partition(ORDERS, partition), timeMs))
                            .offset());
        }
    }
}
