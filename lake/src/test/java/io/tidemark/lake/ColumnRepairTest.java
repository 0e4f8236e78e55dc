package io.tidemark.lake;

import static io.tidemark.lake.LakeFixture.ORDERS;
import static io.tidemark.registry.subject.SchemaType.AVRO;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.common.Bytes;
import io.tidemark.lake.Steps.Step;
import io.tidemark.log.DeleteRecordsRequest;
import io.tidemark.log.DeleteRecordsRequest.PartitionDeletion;
import io.tidemark.record.NewRecord;
import io.tidemark.store.SilencedLogger;
import io.tidemark.topic.RefusedColumns;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.SchemaParser;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Repairs a table that has the columns of release 0.5.0. A single quote stands for a double one. */
class ColumnRepairTest {
    @RegisterExtension
    static final SilencedLogger QUIET = SilencedLogger.of("io.tidemark.lake");

    @RegisterExtension
    static final SilencedLogger QUIET_ICEBERG = SilencedLogger.of("org.apache.iceberg");

    private static final TopicName TOPIC = new TopicName(ORDERS);
    private static final String TIME = "{'type':'long','connect.name':'io.debezium.time.MicroTime'}";
    private static final String KEY = "{'type':'record','name':'K','fields':[{'name':'at','type':$T}]}";
    private static final String VALUE = """
            {'type':'record','name':'R','fields':[{'name':'a','type':$T},{'name':'_file','type':['long','string']},
              {'name':'all','type':{'type':'map','values':{'type':'array','items':$T}}},
              {'name':'in','type':{'type':'array','items':['null',{'type':'record','name':'I','fields':[
                {'name':'b','type':['null',$T]},{'name':'_pos','type':'long'}]}]}}]}""";

    /** What the row of the record with the number # has after a repair. */
    private static final String ROW = "a=100000# _file_=# all={k=[#]} in=[#|7|00:00:00.00000#, null, null|8|null]"
            + " a__time=00:00:01.00000# _file__string=null all__map_list_time={k=[00:00:00.00000#]}"
            + " kafka_identity=K{'at':'#'} kafka_key_at=00:00:00.00000#";

    private final Path folder;
    private final List<String> expected = new ArrayList<>();
    private LakeFixture lake;
    private int folders;

    ColumnRepairTest(@TempDir Path folder) {
        this.folder = folder;
        this.lake = newLake();
    }

    private LakeFixture newLake() {
        expected.clear();
        LakeFixture fresh = new LakeFixture(folder.resolve("lake-" + folders++));
        fresh.create(ORDERS, 1, "");
        fresh.set(TopicConfig.TABLE_SCHEMA, "true");
        return fresh;
    }

    /** Starts a table with the columns and tags that release 0.5.0 gives it, and with this many files. */
    private void startOldTable(int files) {
        lake = newLake();
        append();
        lake.run();
        TableLayout today = TableLayout.of(lake.catalog().open(ORDERS).current());
        UnaryOperator<String> older = json -> json.replace("_file___", "_file__")
                .replaceAll("_file_\\b", "_file")
                .replace(",\"time\"]", "]");
        lake = newLake();
        lake.run();
        lake.table()
                .updateSchema()
                .unionByNameWith(SchemaParser.fromJson(older.apply(SchemaParser.toJson(TimeColumns.asTimes(today)))))
                .commit();
        lake.table()
                .updateProperties()
                .set(ColumnTags.PROPERTY, older.apply(today.tags().encode()))
                .commit();
        for (int i = 0; i < files; i++) {
            append();
            lake.run();
        }
    }

    private void append() {
        String number = Integer.toString(expected.size() % 9 + 1);
        String value =
                "{'a':100000#,'_file':{'long':#},'all':{'k':[#]},'in':[{'b':#,'_pos':7},null,{'b':null,'_pos':8}]}";
        NewRecord record = new NewRecord(
                -1,
                Optional.of(encode(KEY, "{'at':" + number + "}")),
                Optional.of(encode(VALUE, value.replace("#", number))),
                List.of());
        lake.append(ORDERS, 0, List.of(record));
        expected.add(ROW.replace("#", number));
    }

    private Bytes encode(String schema, String json) {
        return lake.register(AVRO, schema.replace("$T", TIME).replace('\'', '"'))
                .apply(json.replace('\'', '"'));
    }

    private List<String> rows() {
        return lake.rows().stream()
                .peek(row -> assertThat(row.getField("kafka_error")).isNull())
                .map(row -> row.struct().fields().stream()
                        .skip(TableSchema.FIXED.size())
                        .map(Types.NestedField::name)
                        .map(name -> name + "=" + LakeTest.shown(row.getField(name)))
                        .collect(Collectors.joining(" "))
                        .replace('"', '\''))
                .toList();
    }

    private void requestRepair() {
        assertThat(lake.log.tableAdmin().repair(TOPIC)).isTrue();
    }

    private RefusedColumns refused() {
        return lake.progress(ORDERS).refusedColumns();
    }

    private void assertRepaired(String where) {
        assertThat(lake.run().failedTables()).as(where).isEmpty();
        assertThat(refused()).as(where).isEqualTo(RefusedColumns.NONE);
        assertThat(rows()).as(where).isEqualTo(expected);
    }

    /** Lets a run write one copy. */
    private Path copyOneFile() {
        List<Path> before = lake.files("orders/data");
        AtomicInteger checks = new AtomicInteger();
        lake.process(Lake.Limits.DEFAULT).run(() -> checks.getAndIncrement() == 0);
        List<Path> added = new ArrayList<>(lake.files("orders/data"));
        added.removeAll(before);
        assertThat(added).hasSize(1);
        return added.get(0);
    }

    @Test
    void newTableHasNoColumnThatSparkRefuses() {
        append();
        lake.run();

        assertThat(lake.table().schema().toString()).doesNotContainPattern("optional time\\b|<time>");
        assertThat(refused()).isEqualTo(RefusedColumns.NONE);
        assertThat(rows()).containsExactly(expected.get(0).replace("_file__string", "_file___string"));
    }

    @Test
    void repairKeepsTheValuesOfDeletedRecordsAndNewRecordsFillTheSameColumns() {
        startOldTable(2);
        value(lake.log
                .deleteRecords(new DeleteRecordsRequest(TOPIC, List.of(new PartitionDeletion(0, Optional.empty()))))
                .get(0));
        assertThat(refused().reasons())
                .containsExactly(
                        entry("_file", "RESERVED_NAME"),
                        entry("a__time", "TIME"),
                        entry("all__map_list_time", "TIME"),
                        entry("in[].b__time", "TIME"),
                        entry("kafka_key_at", "TIME"));
        List<Optional<Long>> ages =
                lake.liveFiles().stream().map(DataFileNames::copiedMs).toList();
        lake.clock.advance(Duration.ofMinutes(1));

        requestRepair();
        assertRepaired("after the repair");

        assertThat(lake.liveFiles()).map(DataFileNames::copiedMs).containsExactlyInAnyOrderElementsOf(ages);
        assertThat(lake.table().snapshots()).hasSize(1);
        append();
        assertRepaired("after one more record");
    }

    @Test
    @Exhaustive
    @Nightly
    void columnsStayUntilAUserAsksAlsoIfTheTopicIsDeleted() {
        startOldTable(1);
        value(lake.log.topics().delete(TOPIC));
        lake.run();
        assertThat(refused().reasons()).hasSize(5);

        requestRepair();

        assertRepaired("without the topic");
    }

    @Test
    @Exhaustive
    @Nightly
    void eachRunGoesOnWithTheCopiesOfEarlierOnesAndSkipsFilesWithoutTimes() {
        startOldTable(0);
        lake.set(TopicConfig.TABLE_SCHEMA, "false");
        lake.append(0, "plain");
        lake.run();
        String plain = lake.liveFiles().get(0).location();
        lake.set(TopicConfig.TABLE_SCHEMA, "true");
        for (int i = 0; i < 2; i++) {
            append();
            lake.run();
        }
        requestRepair();

        List<String> copies = List.of(copyOneFile().toString(), copyOneFile().toString());
        assertThat(refused().repairRequestedAt()).isPresent();
        lake.run();

        assertThat(lake.liveFiles())
                .map(DataFile::location)
                .hasSize(3)
                .contains(plain)
                .containsAll(copies);
        assertThat(rows()).endsWith(expected.get(0), expected.get(1));
    }

    @Test
    @Exhaustive
    @Nightly
    void copyThatIsCutOffIsWrittenAgain() throws IOException {
        startOldTable(2);
        requestRepair();
        Path copy = copyOneFile();

        Files.write(copy, Arrays.copyOf(Files.readAllBytes(copy), 500));

        assertRepaired("after a stop within a file");
    }

    @Test
    @Exhaustive
    @Nightly
    void copiesAreNotUsedAfterTheTableHasGotAColumn() {
        startOldTable(2);
        requestRepair();
        copyOneFile();

        lake.table().updateSchema().addColumn("later", Types.LongType.get()).commit();
        expected.replaceAll(row -> row + " later=null");

        assertRepaired("with the ids of the copy taken");
    }

    @Test
    @Exhaustive
    @Nightly
    void copyThatASweepMaySoonDeleteEndsTheRepair() {
        startOldTable(2);
        requestRepair();
        copyOneFile();
        lake.clock.advance(Duration.ofHours(11));
        lake.world.passes(Duration.ofHours(11));

        assertThat(lake.run().failedTables()).containsExactly(ORDERS);

        assertThat(lake.progress(ORDERS).error().orElseThrow()).contains("did not finish within 10 hours");
        assertThat(refused().repairRequestedAt()).isEmpty();
        assertThat(refused().reasons()).hasSize(4);
    }

    @Test
    @Exhaustive
    @Nightly
    void deleteFileOfAnotherProgramEndsTheRepair() {
        startOldTable(1);
        lake.addDeleteFile(folder.resolve("deletes.parquet"));
        requestRepair();

        lake.run();

        assertThat(lake.progress(ORDERS).error().orElseThrow()).contains("delete files");
        assertThat(refused().repairRequestedAt()).isEmpty();
        assertThat(refused().reasons()).hasSize(4);
    }

    @Test
    @Exhaustive
    @Nightly
    void stopBeforeEachWriteLosesNoValue() {
        forEachStep(this::requestRepair, Step::isWrite, _ -> {
            throw new IllegalStateException("the process has stopped");
        });
    }

    @Test
    @Exhaustive
    @Nightly
    void rivalThatCopiesARecordBeforeEachCommitLosesNoValue() {
        forEachStep(this::requestRepair, step -> step.name().equals("commit"), once(() -> {
            append();
            AtomicInteger checks = new AtomicInteger();
            lake.process(Lake.Limits.DEFAULT).run(() -> checks.getAndIncrement() == 0);
        }));
    }

    /** The copier compares only its position, as release 0.5.0 does. The repair must make that fail. */
    @Test
    @Exhaustive
    @Nightly
    void copierThatBeganBeforeTheRepairCannotCommitTheOldColumns() {
        forEachStep(this::append, step -> step.name().matches("commit|write data"), once(() -> {
            lake.set(TopicConfig.TABLE_ENABLE, "false");
            requestRepair();
            lake.run();
            lake.set(TopicConfig.TABLE_ENABLE, "true");
        }));
    }

    private Consumer<Step> once(Runnable rival) {
        AtomicInteger lastLake = new AtomicInteger(-1);
        return _ -> {
            if (lastLake.getAndSet(folders) != folders) {
                rival.run();
            }
        };
    }

    /** Lets a fault happen before each of the wanted steps of a run, and before all steps after it. */
    private void forEachStep(Runnable prepare, Predicate<Step> isWanted, Consumer<Step> fault) {
        for (int chosen = 0; ; chosen++) {
            startOldTable(1);
            prepare.run();
            AtomicInteger left = new AtomicInteger(chosen);
            lake.process(new Steps() {
                        @Override
                        <T> T handle(int number, Step step, Supplier<T> action) {
                            if ((isWanted.test(step) ? left.decrementAndGet() : left.get()) < 0) {
                                fault.accept(step);
                            }
                            return action.get();
                        }
                    })
                    .run(() -> true);
            if (left.get() >= 0) {
                assertThat(chosen).isGreaterThan(1);
                return;
            }
            assertThat(rows()).isNotEmpty().allMatch(row -> row.contains("a__time=00:00:01.00000"));
            assertRepaired("step " + chosen);
        }
    }
}
