package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.Nightly;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.client.UnreliableProxy;
import io.tidemark.lake.DirectoryCatalog;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.SnapshotsTable;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.NoSuchNamespaceException;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.inmemory.InMemoryFileIO;
import org.apache.iceberg.rest.RESTCatalog;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the tables of a server with local data, through the commands. */
final class LocalTablesIT {
    @TempDir
    Path directory;

    private URI url = URI.create("");

    @Test
    @Nightly
    void maintenanceCopiesAndDropsATableAndLoadsIcebergOnlyForThat() throws Exception {
        Path classes = directory.resolve("classes.log");
        Path table = directory.resolve("data/tables/orders");
        List<String> command = new ArrayList<>(ServerJavaCommand.of(
                "--port", "0", "--kafka-port", "0", "--maintenance-interval", "off", "--data", directory + "/data"));
        command.add(1, "-Xlog:class+load:file=" + classes);
        try (ServerProcess server = ServerProcess.run(command)) {
            url = server.url();
            run("load", "orders", "../docs/sample/orders.csv");
            maintain();
            assertThat(run("tables")).isEmpty();
            assertThat(result("tables", "pause", "orders").err()).contains("has no table");
            assertThat(Files.readString(classes))
                    .contains("io.tidemark.maintenance.MaintenanceReport ")
                    .doesNotContain("org.apache.iceberg", "org.apache.parquet", "org.apache.hadoop");

            assertThat(result("tables", "enable", "orders", "--columns", "id int")
                            .err())
                    .contains("unknown type 'int'");
            run("tables", "enable", "orders", "--columns", "id long, price decimal(9,2)");
            assertThat(run("tables", "--format", "table")).containsPattern("orders +ACTIVE +6\n");
            assertThat(result("tables", "wait", "orders", "--timeout", "0").err())
                    .contains("still behind");
            maintain();

            assertThat(run("tables", "wait", "orders", "--timeout", "0"))
                    .contains("duckdb -init " + table.resolve("view.sql"));
            assertThat(table.resolve("view.sql")).content().contains(".parquet");
            assertThat(run("tables", "describe", "orders", "--format", "table"))
                    .containsPattern("orders +ACTIVE +0 +0 +\\S+metadata.json\n")
                    .containsPattern("price +decimal\\(9,2\\) +/price\n");
            assertThat(call("GET", "/metrics"))
                    .contains("tidemark_table_rows_total 6.0", "tidemark_table_rows_with_error_total 1.0");
            assertThat(Files.readString(classes)).contains("org.apache.iceberg");

            run("tables", "pause", "orders");
            run("write", "orders", "x");
            maintain();
            assertThat(result("tables", "wait", "orders").err()).contains("PAUSED");

            run("tables", "drop", "orders");
            maintain();
            assertThat(run("tables")).isEmpty();
            assertThat(table).doesNotExist();
            assertThat(server.errors()).doesNotContain("WARN", "SEVERE", "ERROR");
        }
    }

    @Test
    void eraseReachesAPausedTableAlthoughTheTopicHasLostTheRecord() throws Exception {
        try (LocalServer server = startIn(directory.resolve("data"))) {
            url = server.url();
            run("topics", "create", "people", "-p", "1", "tidemark.table.enable=true");
            Stream.of("ann", "bob", "ann").forEach(key -> run("write", "people", "v", "--key", key));
            maintain();
            run("tables", "pause", "people", "--yes");
            run("topics", "trim", "people", "-p", "0", "-o", "3", "--yes");

            CommandResult erased = result("erase", "people", "--key", "ann", "--yes");
            maintain();

            assertThat(erased.status()).as(erased.err()).isZero();
            assertThat(new ObjectMapper()
                            .readTree(call("GET", "/iceberg/v1/namespaces/tidemark/tables/people"))
                            .findValuesAsText("total-records"))
                    .startsWith("3")
                    .endsWith("1");
        }
    }

    @Test
    void icebergsClientReadsTablesThroughTheCatalogAndCannotWrite() throws Exception {
        try (LocalServer server = LocalServer.start(
                        ServerOptions.DEFAULT.withPort(0).withKafkaPort(0).withLocation(new StorageBackend.Memory()));
                RESTCatalog catalog = new RESTCatalog()) {
            url = server.url();
            run("load", "New-orders", "../docs/sample/orders.csv");
            run("tables", "enable", "New-orders", "--columns", "id long");
            maintain();
            catalog.initialize("log", Map.of("uri", url + "/iceberg", "io-impl", InMemoryFileIO.class.getName()));
            Namespace namespace = Namespace.of("tidemark");
            TableIdentifier orders = TableIdentifier.of(namespace, "new_orders");

            assertThat(catalog.listNamespaces()).containsExactly(namespace);
            assertThat(catalog.listNamespaces(namespace)).isEmpty();
            assertThat(catalog.namespaceExists(Namespace.of("other"))).isFalse();
            assertThat(catalog.listTables(namespace)).containsExactly(orders);
            assertThat(catalog.tableExists(orders)).isTrue();
            Table table = catalog.loadTable(orders);
            assertThat(table.schema().findField("id")).isNotNull();
            assertThat(table.currentSnapshot().summary()).containsEntry("total-records", "6");
            assertThat(catalog.loadTable(TableIdentifier.parse("tidemark.new_orders.snapshots")))
                    .isInstanceOf(SnapshotsTable.class);
            assertThatThrownBy(() -> catalog.loadTable(TableIdentifier.of(namespace, "a b")))
                    .isInstanceOf(NoSuchTableException.class);
            assertThatThrownBy(() -> catalog.listTables(Namespace.of("other")))
                    .isInstanceOf(NoSuchNamespaceException.class);
            assertThatThrownBy(() -> catalog.dropTable(orders)).isInstanceOf(UnsupportedOperationException.class);
            assertThat(call("DELETE", "/iceberg/v1/namespaces/tidemark/tables/new_orders"))
                    .contains("ForbiddenException", "read-only");

            run("tables", "drop", "New-orders");
            assertThat(catalog.tableExists(orders)).isFalse();
        }
    }

    @Test
    @Nightly
    void serverInMemoryDeletesItsTablesWhenItStops() throws Exception {
        Path view;
        try (LocalServer server = LocalServer.start(
                ServerOptions.DEFAULT.withPort(0).withKafkaPort(0).withLocation(new StorageBackend.Memory()))) {
            url = server.url();
            run("topics", "create", "orders", "tidemark.table.enable=true");
            maintain();
            view = Path.of(
                    run("tables", "wait", "orders", "--timeout", "0").strip().replaceFirst(".* -init ", ""));
            assertThat(view).exists();
        }
        assertThat(view).doesNotExist();
    }

    @Test
    @Nightly
    void waitTellsOfMissedRecordsAndFailsForADamagedTable() throws Exception {
        try (LocalServer server = LocalServer.start(
                ServerOptions.DEFAULT.withPort(0).withKafkaPort(0).withLocation(new StorageBackend.Memory()))) {
            url = server.url();
            run("topics", "create", "orders", "tidemark.table.enable=true");
            maintain();
            run("tables", "pause", "orders");
            run("write", "orders", "x");
            assertThat(result("topics", "trim", "orders", "-o", "end").err())
                    .contains("Not all of these records have been copied", "--yes");
            call("POST", "/v3/clusters/local/topics/orders/records:delete", """
                    {"partitions": [{"partition_id": 0, "before_offset": 1}]}""");
            run("tables", "enable", "orders");
            maintain();

            String answer = run("tables", "wait", "orders", "--timeout", "0").strip();
            assertThat(answer).contains("deleted before they were copied: 1.").doesNotContain("all records");

            Files.writeString(Path.of(answer.replaceFirst(".* -init ", "")).resolveSibling("current"), "lost");
            maintain();
            CommandResult damaged = result("tables", "wait", "orders", "--timeout", "0");
            assertThat(damaged.status()).isNotZero();
            assertThat(damaged.err()).contains("its last update failed", "lost");
        }
    }

    @Test
    @Nightly
    void pausedTableAndTableOfADeletedTopicFollowAMovedDirectory(@TempDir Path parent) throws Exception {
        List<String> topics = List.of("paused", "deleted");
        try (LocalServer server = startIn(parent.resolve("old"))) {
            url = server.url();
            for (String topic : topics) {
                run("topics", "create", topic, "tidemark.table.enable=true");
                run("write", topic, "x");
            }
            maintain();
            run("tables", "pause", "paused");
            call("DELETE", "/v3/clusters/local/topics/deleted");
        }
        Path moved = Files.move(parent.resolve("old"), parent.resolve("moved"));

        try (LocalServer server = startIn(moved)) {
            url = server.url();
            maintain();
            for (String topic : topics) {
                Path table = moved.resolve("tables").resolve(topic);
                assertThat(run("tables", "describe", topic))
                        .contains(table.resolve("metadata").toString());
                assertThat(table.resolve("view.sql"))
                        .content()
                        .contains(table.resolve("data").toString());
            }
        }
    }

    @Test
    @Nightly
    void describeAndAMetricShowThatRetentionWaitsForAFailingTable() throws Exception {
        try (LocalServer server = startIn(directory)) {
            url = server.url();
            Path inTheWay = Files.writeString(directory.resolve("tables"), "not a folder");
            run("topics", "create", "orders", "retention.ms=-1", "tidemark.table.enable=true");
            run("write", "orders", "x", "--time", "2020-01-01");
            // A changed config makes the partition due at once.
            call("POST", "/v3/clusters/local/topics/orders/configs:alter", """
                    {"data": [{"name": "retention.ms", "value": "1"}]}""");
            maintain();

            assertThat(run("tables", "describe", "orders", "--format", "table"))
                    .contains("Data is held", "1 partition,");
            assertThat(call("GET", "/metrics")).containsPattern("tidemark_table_holds_total [1-9]");

            Files.delete(inTheWay);
            maintain();
            assertThat(run("tables", "describe", "orders", "--format", "table")).doesNotContain("Data is held");
            assertThat(call("GET", "/metrics")).contains("tidemark_table_rows_total 1.0");
        }
    }

    @Test
    @Nightly
    void waitEndsOnATopicThatAlwaysHasANewRecord() throws Exception {
        try (LocalServer server = startIn(directory);
                UnreliableProxy busy = new UnreliableProxy(server.url().toString(), request -> {
                    assertThatCode(this::maintain).doesNotThrowAnyException();
                    run("write", "orders", "x");
                    return request <= 2 ? UnreliableProxy.Fate.FORWARD : UnreliableProxy.Fate.FAIL_BEFORE;
                })) {
            url = server.url();
            run("topics", "create", "orders", "tidemark.table.enable=true");

            CommandResult waited =
                    CommandResult.of("tables", "wait", "orders", "--url", busy.url() + "/v3/clusters/local");

            assertThat(waited.status()).as(waited.err()).isZero();
            assertThat(busy.requests()).isEqualTo(2);
        }
    }

    @Test
    @Nightly
    void repairPrintsTheNewNameOfEachReservedColumn() throws Exception {
        try (LocalServer server = startIn(directory);
                UnreliableProxy maintained = new UnreliableProxy(server.url().toString(), _ -> {
                    assertThatCode(this::maintain).doesNotThrowAnyException();
                    return UnreliableProxy.Fate.FORWARD;
                })) {
            url = server.url();
            run("topics", "create", "orders", "tidemark.table.enable=true");
            maintain();
            Table table = new BaseTable(new DirectoryCatalog(directory.resolve("tables")).open("orders"), "orders");
            for (String name : List.of("_file", "_file_", "_pos")) {
                table.updateSchema().addColumn(name, Types.StringType.get()).commit();
            }
            run("write", "orders", "x");

            CommandResult repaired =
                    CommandResult.of("tables", "repair", "orders", "--url", maintained.url() + "/v3/clusters/local");

            assertThat(repaired.out())
                    .as(repaired.err())
                    .contains("Renamed _file to _file___2.", "Renamed _pos to _pos_.");
        }
    }

    private static LocalServer startIn(Path data) throws StartupException {
        return LocalServer.start(
                ServerOptions.DEFAULT.withPort(0).withKafkaPort(0).withLocation(new StorageBackend.Directory(data)));
    }

    /** On a busy machine, one run may not have enough time for the tables. */
    private void maintain() throws IOException, InterruptedException {
        String before;
        do {
            before = unfinishedRuns();
            assertThat(call("POST", "/2015-03-31/functions/maintenance/invocations"))
                    .contains("partitions_visited");
        } while (!unfinishedRuns().equals(before));
    }

    private String unfinishedRuns() throws IOException, InterruptedException {
        return call("GET", "/metrics")
                .lines()
                .filter(line -> line.startsWith("tidemark_table_unfinished_runs_total "))
                .findFirst()
                .orElseThrow();
    }

    private String call(String method, String path) throws IOException, InterruptedException {
        return call(method, path, "");
    }

    private String call(String method, String path, String json) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(url.resolve(path))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(json))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private String run(String command, String... arguments) {
        CommandResult result = result(command, arguments);
        assertThat(result.status()).as(result.err()).isZero();
        return result.out();
    }

    private CommandResult result(String command, String... arguments) {
        return CommandResult.of(
                command,
                Stream.concat(Stream.of(arguments), Stream.of("--url", url.toString()))
                        .toArray(String[]::new));
    }
}
