package io.tidemark.lake;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.common.Bytes;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.schemas.record.RecordEncoder;
import io.tidemark.schemas.registry.SchemaDefinition;
import io.tidemark.schemas.registry.SchemaRegistry;
import io.tidemark.simulation.ManualClock;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.topic.TableColumns;
import io.tidemark.topic.TableProgress;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.InitProducerIdParameters;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.FileMetadata;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.data.parquet.GenericParquetReaders;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.parquet.Parquet;

/** A log in memory and a directory of tables. It knows which records the table "orders" must have. */
final class LakeFixture {
    static final String ORDERS = "orders";

    final TestEnvironment world = new TestEnvironment(1);
    final TestProcess log = world.process();
    final ManualClock clock = ManualClock.atSystemTime();
    final Path root;

    /** "partition offset value" of each committed record of the topic "orders". */
    final List<String> expected = new ArrayList<>();

    private int transactions;
    private int subjects;

    LakeFixture(Path root) {
        this.root = root;
    }

    void create(String topic, int partitions, String columns) {
        Map<String, String> configs = Map.of(TopicConfig.TABLE_ENABLE, "true", TopicConfig.TABLE_COLUMNS, columns);
        value(log.topics().create(new NewTopic(topic, Optional.of(partitions), configs)));
    }

    void declare(String columns) {
        set(TopicConfig.TABLE_COLUMNS, columns);
    }

    void set(String config, String value) {
        value(log.topics().alterConfigs(new TopicName(ORDERS), List.of(TopicConfigChange.set(config, value))));
    }

    static NewRecord record(long timestampMs, String value) {
        return new NewRecord(timestampMs, Optional.empty(), Optional.of(Bytes.utf8(value)), List.of());
    }

    private List<NewRecord> records(String... values) {
        return Stream.of(values)
                .map(value -> record(world.clock().millis(), value))
                .toList();
    }

    static TopicPartition partition(String topic, int partition) {
        return new TopicPartition(new TopicName(topic), partition);
    }

    /** Returns the offset of the first record. */
    long append(String topic, int partition, List<NewRecord> records) {
        Bytes batch = BatchWriter.plain(records, Optional.empty());
        return value(TestEnvironment.produce(log, partition(topic, partition), batch))
                .baseOffset();
    }

    void append(int partition, String... values) {
        expect(partition, append(ORDERS, partition, records(values)), values);
    }

    /** Runs the log's maintenance after some time. */
    void maintainAfter(Duration time) {
        world.passes(time);
        assertThat(world.runDue(StoreInterceptor.NONE).failed()).isEmpty();
    }

    /** Registers a schema, and returns what encodes JSON with it. */
    Function<String, Bytes> register(SchemaType type, String schema) {
        return register("subject-" + subjects++, type, schema);
    }

    /** @throws io.tidemark.schemas.format.SchemaException unless it can read the subject's last version */
    Function<String, Bytes> register(String subject, SchemaType type, String schema) {
        SchemaRegistry registry = new SchemaRegistry(log.registryStore());
        int id = registry.registrar()
                .register(subject, new SchemaDefinition(type, schema, List.of()))
                .id();
        RecordEncoder encoder = new RecordEncoder(registry.lookup().byId(id).orElseThrow(), registry.lookup());
        return json -> encoder.encode(Bytes.utf8(json));
    }

    private void expect(int partition, long baseOffset, String... values) {
        for (int i = 0; i < values.length; i++) {
            expected.add(partition + " " + (baseOffset + i) + " " + values[i]);
        }
    }

    /** Appends records in a new transaction. The result ends it: with true it commits. */
    Consumer<Boolean> begin(int partition, String... values) {
        String id = "transaction-" + transactions++;
        ProducerEpoch producer =
                value(log.initProducer(InitProducerIdParameters.begin(Optional.of(id), Duration.ofMinutes(1))));
        Bytes batch = BatchWriter.write(
                records(values),
                CompressionCodec.UNCOMPRESSED,
                Optional.of(new ProducerIdAndSequence(producer.producerId(), producer.epoch(), 0)),
                true);
        ProduceRequest request =
                new ProduceRequest(Optional.of(id), List.of(new PartitionBatch(partition(ORDERS, partition), batch)));
        long baseOffset = value(log.produce(request).get(0)).baseOffset();
        return commits -> {
            value(log.endTransaction(new EndTransactionRequest(id, producer.producerId(), producer.epoch(), commits)));
            if (commits) {
                expect(partition, baseOffset, values);
            }
        };
    }

    DirectoryCatalog catalog() {
        return new DirectoryCatalog(root, new DirectoryFiles(false), false);
    }

    /** Starts a process whose every call to the log's stores and to the files is one of these steps. */
    Lake process(Steps steps) {
        return new Lake(world.process(steps).services(), new DirectoryCatalog(root, steps.files(), false), clock);
    }

    Lake process(Lake.Limits limits) {
        return new Lake(world.process().services(), catalog(), clock, limits);
    }

    /** Runs a new process to its end. */
    LakeReport run() {
        return process(Lake.Limits.DEFAULT).run(() -> true);
    }

    TableProgress progress(String table) {
        return log.tables().list().stream()
                .filter(stored -> stored.name().equals(table))
                .findFirst()
                .orElseThrow()
                .progress();
    }

    void drop(String topic) {
        assertThat(value(log.tableAdmin().drop(new TopicName(topic)))).isTrue();
    }

    boolean exists() {
        return catalog().open(ORDERS).current() != null;
    }

    Table table() {
        return new BaseTable(catalog().open(ORDERS), ORDERS, _ -> {});
    }

    /** Commits what a DELETE in Athena leaves. */
    void addDeleteFile(Path deletes) {
        table().newRowDelta()
                .addDeletes(FileMetadata.deleteFileBuilder(PartitionSpec.unpartitioned())
                        .ofPositionDeletes()
                        .withPath(deletes.toString())
                        .withFileSizeInBytes(8)
                        .withRecordCount(1)
                        .build())
                .commit();
    }

    List<DataFile> liveFiles() {
        return IcebergTable.liveFiles(
                catalog().open(ORDERS).current(), catalog().files());
    }

    List<Record> rows() {
        List<Record> rows = new ArrayList<>();
        forEachRow(table(), rows::add);
        rows.sort(Comparator.comparing((Record row) -> (Integer) row.getField("kafka_partition"))
                .thenComparing(row -> (Long) row.getField("kafka_offset")));
        return rows;
    }

    /** Reads as a query engine does: with Iceberg's scan, and with another reader than the one that merges. */
    static void forEachRow(Table table, Consumer<Record> action) {
        try (CloseableIterable<FileScanTask> tasks = table.newScan().planFiles()) {
            for (FileScanTask task : tasks) {
                try (CloseableIterable<Record> rows = Parquet.read(table.io().newInputFile(task.file()))
                        .project(table.schema())
                        .createReaderFunc(stored -> GenericParquetReaders.buildReader(table.schema(), stored))
                        .build()) {
                    rows.forEach(action);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the rows in the form of {@link #expected}. */
    List<String> copied() {
        return rows().stream()
                .map(row -> row.getField("kafka_partition") + " " + row.getField("kafka_offset") + " "
                        + row.getField("kafka_value"))
                .toList();
    }

    void assertExact(String where) {
        assertThat(copied().stream().sorted().toList())
                .as(where)
                .isEqualTo(expected.stream().sorted().toList());
    }

    List<Path> files(String folder) {
        List<Path> files = new ArrayList<>();
        catalog().files().listPrefix(root.resolve(folder) + "/").forEach(file -> files.add(Path.of(file.location())));
        return files;
    }

    /** Makes all files old enough for the sweep. */
    void ageFiles() throws IOException {
        for (Path file : files("")) {
            Files.setLastModifiedTime(file, FileTime.from(clock.instant().minus(Duration.ofHours(25))));
        }
    }

    static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> paths = Files.walk(from)) {
            for (Path path : paths.toList()) {
                Files.copy(path, to.resolve(from.relativize(path)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    /** Returns a converter that fills only the fixed and the declared columns. */
    static RowConverter converterOf(TableColumns columns) {
        TableLayout layout = new TableLayout(TableSchema.of(columns), ColumnTags.decode(Map.of()));
        return new RowConverter(layout, columns, Optional.empty(), /* hasDerived= */ false);
    }
}
