import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.tidemark.lake.DirectoryCatalog;
import io.tidemark.topic.TopicName;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.types.Types;

/**
 * Writes the sample of release 0.6.0. Arguments: the sample's directory, and the release's script. It adds quotas, a
 * queue with a wait, a queue with a function, and repairs of tables to what the sample of release 0.5.0 has.
 */
public class WriteRelease060 extends WriteRelease050 {
    private static final String SORTERS = "/topics/tasks/queues/sorters";
    private static final String SHIPPERS = "/topics/parcels/queues/shippers";

    public static void main(String[] arguments) throws Exception {
        write(arguments, () -> null);
    }

    /** @param more the requests of a later release */
    static void write(String[] arguments, Callable<?> more) throws Exception {
        Path tables = Path.of(arguments[0], "data", "tables");
        // No server runs after this, so the repair stays due.
        WriteLayout3.lastStep = log -> log.tableAdmin().repair(new TopicName("repairing"));
        WriteRelease050.write(arguments, () -> {
            more.call();
            writeQuotas();
            writeRefusedTable(tables, "repairing");
            writeRefusedTable(tables, "repaired");
            send("POST", "/topics/repaired/table:repair", "");
            await("/topics/repaired/table", table -> table.path("refused_columns").isEmpty());
            writeQueueWithFunction();
            writeQueueWithWait();
            return null;
        });
    }

    private static void writeQuotas() throws Exception {
        send("POST", "/quotas:alter", """
                {"user_name":"shop","producer_byte_rate":1000000}""");
        send("POST", "/quotas:alter", """
                {"user_name":"shop","client_id":"import","producer_byte_rate":200000,"consumer_byte_rate":300000}""");
    }

    /** The table gets two rows. Between them, another program adds a column of each kind that Spark refuses. */
    private static void writeRefusedTable(Path tables, String name) throws Exception {
        String table = "/topics/" + name + "/table";
        createTopic(name, 1);
        write(name, 0, "{\"id\":1}");
        send("PUT", "/topics/" + name + "/configs/tidemark.table.enable", "{\"value\":\"true\"}");
        await(table, found -> found.has("metadata_location") && found.path("lag").asLong() == 0);
        new BaseTable(new DirectoryCatalog(tables).open(name), name)
                .updateSchema()
                .addColumn("opens", Types.TimeType.get())
                .addColumn("_file", Types.StringType.get())
                .commit();
        write(name, 0, "{\"id\":2}");
        await(table, found -> found.path("refused_columns").size() == 2 && found.path("lag").asLong() == 0);
    }

    /** The function has accepted offset 0, and made 1 a dead letter. Then it is gone, so the redrive and offset 2 wait. */
    private static void writeQueueWithFunction() throws Exception {
        HttpServer function = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        function.createContext("/", call -> {
            try (call) {
                boolean isFirst = new String(call.getRequestBody().readAllBytes()).contains("\"offset\":0");
                call.sendResponseHeaders(isFirst ? 200 : 500, -1);
            }
        });
        function.start();
        try {
            createTopic("parcels", 1);
            send("PUT", SHIPPERS, "{\"retry_backoff_ms\":0}");
            send("PUT", SHIPPERS + "/function", """
                    {"function":"http://127.0.0.1:%d/","concurrency":3,"batch_size":1,"decode":true}"""
                    .formatted(function.getAddress().getPort()));
            write("parcels", 0, "{\"parcel\":0}");
            write("parcels", 0, "{\"parcel\":1}");
            await(SHIPPERS, queue -> queue.toString().matches(".*\"lag\":0,\"held\":0,.*\"dead_letters\":1.*"));
        } finally {
            function.stop(0);
        }
        write("parcels", 0, "{\"parcel\":2}");
        send("POST", SHIPPERS + ":redrive", "");
        await(SHIPPERS, queue -> queue.at("/function/last_error").asText().contains("cannot connect"));
    }

    /** Offset 0 is accepted, 1 is a dead letter with a reason, and 2 waits for 15 minutes. */
    private static void writeQueueWithWait() throws Exception {
        createTopic("tasks", 1);
        send("PUT", SORTERS, "{\"retry_backoff_ms\":900000}");
        for (int task = 0; task < 3; task++) {
            write("tasks", 0, "{\"job\":" + task + "}");
        }
        JsonNode lock = send("POST", SORTERS + "/deliveries:receive", "{\"max_wait_ms\":20000}").findValue("lock");
        send("POST", SORTERS + "/deliveries:acknowledge", """
                {"acknowledgements":[{"lock":%1$s,"type":"ACCEPT","offsets":[0]},
                                     {"lock":%1$s,"type":"REJECT","offsets":[1],"reason":"no such shelf"},
                                     {"lock":%1$s,"type":"RELEASE","offsets":[2]}]}""".formatted(lock));
        keep("reasons", send("GET", "/topics/dlq.sorters/partitions/0/records?offset=earliest", ""));
    }

    static void await(String path, Predicate<JsonNode> isDone) throws Exception {
        for (int poll = 0; !isDone.test(send("GET", path, "")); poll++) {
            if (poll == 600) {
                throw new IllegalStateException("waited in vain: " + send("GET", path, ""));
            }
            Thread.sleep(200);
        }
    }
}
