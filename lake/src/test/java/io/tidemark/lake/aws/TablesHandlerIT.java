package io.tidemark.lake.aws;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.abort;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.common.Bytes;
import io.tidemark.lake.aws.AwsCalls.Call;
import io.tidemark.layout.StoreLayout;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsStores;
import io.tidemark.store.aws.AwsTestEndpoint;
import io.tidemark.store.aws.NeedsAws;
import io.tidemark.table.TableStatus;
import io.tidemark.topic.RefusedColumns;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.data.parquet.GenericParquetReaders;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.parquet.Parquet;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.glue.GlueClient;
import software.amazon.awssdk.services.glue.model.Column;
import software.amazon.awssdk.services.glue.model.GlueException;

/** Runs the Lambda function against an emulator of Glue, S3 and DynamoDB, which must check Glue's VersionId. */
@NeedsAws
@Isolated("AwsCalls sees the requests of all threads")
final class TablesHandlerIT {
    private static final TopicName ORDERS = new TopicName("orders");
    private static final String CREATE = "glue:CreateTable";
    private static final String UPDATE = "glue:UpdateTable";
    private static final Path PERMISSIONS = Path.of("../infra/modules/tidemark/tables_permissions.json");
    private static final int NOT_IMPLEMENTED = 501;

    private final AwsSettings settings = AwsTestEndpoint.newStores();
    private final String database = settings.table().replace('-', '_');
    private final List<String> metrics = new ArrayList<>();
    private final List<Long> ids = new ArrayList<>();

    @AutoClose
    private final AwsStores stores = AwsTestEndpoint.open(settings);

    @AutoClose
    private final GlueClient glue = GlueClient.builder()
            .region(Region.of(settings.region().orElseThrow()))
            .endpointOverride(settings.endpoint().orElseThrow())
            .httpClientBuilder(UrlConnectionHttpClient.builder())
            .build();

    @AutoClose
    private final TablesHandler function = newFunction();

    private final TestProcess log = new TestProcess(
            stores.objects(),
            stores.items(),
            new RuntimeEnvironment(Clock.systemUTC(), new SecureRandom(), _ -> {}, Runnable::run));

    @BeforeEach
    void createDatabaseAndTopic() {
        try {
            glue.createDatabase(request -> request.databaseInput(input -> input.name(database)));
        } catch (GlueException e) {
            if (e.statusCode() != NOT_IMPLEMENTED) {
                throw e;
            }
            System.err.println(
                    "NOT TESTED: tables in Glue. This emulator has no Glue; system-tests/shared/emulator.py has.");
            abort("the emulator has no Glue");
        }
        createTopic();
    }

    @AfterEach
    void removeFaults() {
        AwsCalls.reset();
    }

    @Test
    void runCopiesRecordsIntoAGlueTableAndAnIdleRunWritesNothing() throws IOException {
        append("");
        append("");

        assertThat(run(function)).containsEntry("rows", 2L);

        assertExact();
        software.amazon.awssdk.services.glue.model.Table entry = glueTables().get(0);
        assertThat(entry.parameters())
                .containsEntry("table_type", "ICEBERG")
                .containsEntry("metadata_location", status().metadataLocation().orElseThrow());
        assertThat(entry.storageDescriptor().columns()).extracting(Column::name).contains("kafka_offset", "id");
        assertThat(status().lag()).contains(0L);
        JsonNode line = new ObjectMapper().readTree(metrics.remove(0));
        assertThat(line.at("/_aws/CloudWatchMetrics/0/Metrics").findValuesAsText("Name"))
                .containsExactly("TableRows");
        assertThat(line.path("TableRows").intValue()).isEqualTo(2);

        assertThat(callsOfRun()).isNotEmpty().allMatch(call -> call.action().matches(".*:(Get|BatchGet|Query|List).*"));
        assertThat(metrics).isEmpty();
    }

    /** The rival commits after the function has read Glue's version, so only that version can stop the function. */
    @Test
    void rivalJustBeforeTheCommitWinsAndNoRowIsLostOrTwice() {
        try (TablesHandler rival = newFunction()) {
            for (String commit : List.of(CREATE, UPDATE)) {
                append("");
                AtomicInteger seen = new AtomicInteger();
                AwsCalls.beforeRequest = atFirst(commit, seen, () -> {
                    append("");
                    run(rival);
                });

                assertThat(run(function)).as(commit).containsEntry("rows", 0L);

                assertThat(seen).hasValueGreaterThan(1);
                assertExact();
            }
        }
    }

    /** The SDK repeats the request, and Glue then reports a conflict with the commit that it has just applied. */
    @Test
    void commitWithALostReplyLeavesTheTableReadableAndExact() {
        for (String commit : List.of(CREATE, UPDATE)) {
            append("");
            AtomicInteger seen = new AtomicInteger();
            AwsCalls.afterReply = atFirst(commit, seen, () -> {
                throw RetryableException.create("the reply is lost");
            });

            run(function);
            assertThat(seen).as(commit).hasValueGreaterThan(1);
            run(function);

            assertExact();
        }
    }

    @Test
    void commitWithALostReplySurvivesIfItsOutcomeCannotBeChecked() {
        append("");
        run(function);
        append("");
        AtomicInteger seen = new AtomicInteger();
        AwsCalls.afterReply = atFirst(UPDATE, seen, () -> {
            throw RetryableException.create("the reply is lost");
        });
        AwsCalls.beforeRequest = call -> {
            if (seen.get() > 1 && !call.action().equals("s3:DeleteObject")) {
                throw new IllegalStateException("the network fails");
            }
        };

        assertThatThrownBy(() -> run(function)).hasMessageContaining("[orders]");

        AwsCalls.reset();
        assertExact();
        assertThat(run(function)).containsEntry("rows", 0L);
    }

    @Test
    void blockedTableFailsTheInvocationUntilADropHasRemovedTheOldEntryAndFiles() {
        append("");
        run(function);
        value(log.topics().delete(ORDERS));
        createTopic();
        assertThatThrownBy(() -> run(function)).hasMessageContaining("[orders]");
        assertThat(metrics).last().asString().contains("\"TablesFailed\":1");

        value(log.tableAdmin().drop(ORDERS));
        run(function);

        assertThat(glueTables()).isEmpty();
        assertThat(stores.objects().list("tables/", "", 1)).isEmpty();
    }

    @Test
    void foreignTableWithTheSameNameIsNeitherWrittenNorDropped() {
        glue.createTable(request -> request.databaseName(database).tableInput(input -> input.name("orders")));
        assertThatThrownBy(() -> run(function)).hasMessageContaining("[orders]");
        assertThat(status().error()).isPresent();

        value(log.tableAdmin().drop(ORDERS));
        run(function);

        assertThat(glueTables())
                .singleElement()
                .matches(entry -> entry.parameters().isEmpty());
    }

    @Test
    void entryThatIsDeletedInGlueIsRegisteredAgain() {
        append("");
        run(function);
        glue.deleteTable(request -> request.databaseName(database).name("orders"));
        append("");

        assertThat(run(function)).containsEntry("rows", 1L);

        assertExact();
    }

    @Test
    void repairReplacesATimeInGlueWithOneCopyOfTheFile() {
        run(function);
        try (GlueTables catalog = new GlueTables(settings, database)) {
            new BaseTable(catalog.open("orders"), "orders")
                    .updateSchema()
                    .addColumn("at", Types.TimeType.get())
                    .commit();
        }
        value(log.topics().alterConfigs(ORDERS, List.of(TopicConfigChange.set(TopicConfig.TABLE_SCHEMA, "true"))));
        append("");
        run(function);
        assertThat(status().refusedColumns().reasons()).containsOnlyKeys("at");

        log.tableAdmin().repair(ORDERS);
        run(function);

        assertThat(status().refusedColumns()).isEqualTo(RefusedColumns.NONE);
        assertThat(stores.objects().list("tables/", "", 100).toString().split("\\.parquet", -1))
                .hasSize(3);
        assertExact();
    }

    @Test
    void newerLayoutIsRefusedAtTheStart() {
        stores.items().put(StoreLayout.key(), StoreLayout.encode(StoreLayout.NEWEST + 1), List.of());

        assertThatThrownBy(this::newFunction).isInstanceOf(UnreadableItemException.class);
    }

    /** Emulators do not check permissions, so no other test finds a missing one. */
    @Test
    void roleAllowsExactlyTheCallsOfTheFunction() throws IOException {
        append("");
        append("");
        append("x".repeat(5_000)); // too large for an item
        Set<Call> called = new HashSet<>(callsOfRun());
        value(log.tableAdmin().drop(ORDERS));
        called.addAll(callsOfRun());
        called.add(new Call("s3:GetObject", "segments")); // needs batches that maintenance has merged
        called.add(new Call("s3:AbortMultipartUpload", "tables")); // needs a failed upload of a large file

        Set<Call> allowed = new HashSet<>();
        for (JsonNode entry : new ObjectMapper().readTree(PERMISSIONS.toFile())) {
            entry.path("actions")
                    .forEach(action -> allowed.add(
                            new Call(action.asText(), entry.path("scope").asText())));
        }
        assertThat(called).containsExactlyInAnyOrderElementsOf(allowed);
    }

    private TablesHandler newFunction() {
        return new TablesHandler(
                Map.of(
                        "AWS_REGION", settings.region().orElseThrow(),
                        "TIDEMARK_ENDPOINT", settings.endpoint().orElseThrow().toString(),
                        "TIDEMARK_TABLE", settings.table(),
                        "TIDEMARK_BUCKET", settings.bucket(),
                        "TIDEMARK_GLUE_DATABASE", database,
                        "TIDEMARK_METRICS_NAMESPACE", "Tidemark"),
                metrics::add);
    }

    private static Map<String, Object> run(TablesHandler handler) {
        return handler.handleRequest(Map.of(), InvocationContext.create());
    }

    private Set<Call> callsOfRun() {
        Set<Call> calls = ConcurrentHashMap.newKeySet();
        AwsCalls.beforeRequest = calls::add;
        run(function);
        AwsCalls.reset();
        return calls;
    }

    private static Consumer<Call> atFirst(String action, AtomicInteger seen, Runnable fault) {
        return call -> {
            if (call.action().equals(action) && seen.getAndIncrement() == 0) {
                fault.run();
            }
        };
    }

    private void createTopic() {
        Map<String, String> configs = Map.of(TopicConfig.TABLE_ENABLE, "true", TopicConfig.TABLE_COLUMNS, "id long");
        value(log.topics().create(new NewTopic(ORDERS.value(), Optional.of(1), configs)));
    }

    private void append(String text) {
        long id = ids.size();
        Bytes json = Bytes.utf8("{\"id\":" + id + ",\"text\":\"" + text + "\"}");
        NewRecord record = new NewRecord(System.currentTimeMillis(), Optional.empty(), Optional.of(json), List.of());
        value(TestEnvironment.produce(
                log, new TopicPartition(ORDERS, 0), BatchWriter.plain(List.of(record), Optional.empty())));
        ids.add(id);
    }

    private TableStatus status() {
        return log.tableAdmin().describe(ORDERS).orElseThrow();
    }

    private List<software.amazon.awssdk.services.glue.model.Table> glueTables() {
        return glue.getTables(request -> request.databaseName(database)).tableList();
    }

    private void assertExact() {
        List<Object> copied = new ArrayList<>();
        try (GlueTables catalog = new GlueTables(settings, database)) {
            Table table = new BaseTable(catalog.open("orders"), "orders", _ -> {});
            try (CloseableIterable<FileScanTask> tasks = table.newScan().planFiles()) {
                for (FileScanTask task : tasks) {
                    try (CloseableIterable<Record> rows = Parquet.read(
                                    table.io().newInputFile(task.file()))
                            .project(table.schema())
                            .createReaderFunc(stored -> GenericParquetReaders.buildReader(table.schema(), stored))
                            .build()) {
                        rows.forEach(row -> copied.add(row.getField("id")));
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        assertThat(copied).containsExactlyInAnyOrderElementsOf(ids);
    }
}
