import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;

/**
 * Writes the sample of release 0.5.0. Arguments: the sample's directory, and the release's script. Requests to its server
 * add a queue, configs of a group and a filter to what the sample of layout 4 has.
 */
public class WriteRelease050 {
    private static final String QUEUE = "/topics/jobs/queues/packers";
    private static final String SUBSCRIPTION = "/topics/sales/subscriptions/paid";
    private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static String url;
    private static Path answers;

    public static void main(String[] arguments) throws Exception {
        write(arguments, () -> null);
    }

    /** @param more the requests of a later release */
    static void write(String[] arguments, Callable<?> more) throws Exception {
        Path sample = Path.of(arguments[0]);
        answers = Files.createDirectory(sample.resolve("http"));
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        url = "http://127.0.0.1:" + port;
        Process server = new ProcessBuilder(
                        arguments[1], "local", "--data", sample.resolve("data").toString(), "--port", "" + port, "--kafka-port", "0")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            if (server.inputReader().lines().noneMatch(line -> line.startsWith("Tidemark is ready"))) {
                throw new IllegalStateException("the server has not started");
            }
            more.call();
            writeSubscription();
            writeQueue();
            Files.writeString(answers.resolve("time.txt"), "" + System.currentTimeMillis());
            keep("queue", send("GET", QUEUE, ""));
            keep("configs", send("GET", "/groups/packers/configs", ""));
            keep("letters", send("GET", "/topics/dlq.packers/partitions/0/records?offset=earliest", ""));
            keep("subscription", send("GET", SUBSCRIPTION, ""));
        } finally {
            server.toHandle().destroy();
            server.waitFor();
        }
        WriteLayout4.main(arguments);
    }

    /** It is paused before its three records. The filter passes the first and the last. */
    private static void writeSubscription() throws Exception {
        createTopic("sales", 1);
        send("PUT", SUBSCRIPTION, """
                {"function":"%s/never-called","filters":[{"value":{"type":["paid"]}}],"batch_window_ms":500}"""
                .formatted(url));
        send("POST", SUBSCRIPTION + ":pause", "{}");
        for (String type : new String[] {"paid", "open", "paid"}) {
            write("sales", 0, "{\"type\":\"" + type + "\"}");
        }
    }

    /**
     * In partition 0, the offsets 0 and 5 are accepted, 1 is a dead letter, and 4 is released. One lock holds 2 and 3, and
     * another 6 and 7. Nobody has received 8 and 9, or the record of partition 5. With six partitions, a queue has a board.
     */
    private static void writeQueue() throws Exception {
        createTopic("jobs", 6);
        send("POST", "/groups/packers/configs:alter", """
                {"data":[{"name":"share.record.lock.duration.ms","value":"3600000"},
                         {"name":"share.delivery.count.limit","value":"7"},
                         {"name":"consumer.session.timeout.ms","value":"20000"}]}""");
        for (int job = 0; job < 10; job++) {
            write("jobs", 0, "{\"job\":" + job + "}");
        }
        send("PUT", QUEUE, "{\"start\":\"earliest\"}");
        JsonNode first = receive(4);
        JsonNode second = receive(2);
        keep("received", receive(2));
        acknowledge(first, "ACCEPT", 0);
        acknowledge(first, "REJECT", 1);
        acknowledge(second, "RELEASE", 4);
        acknowledge(second, "ACCEPT", 5);
        write("jobs", 5, "{\"job\":10}");
    }

    private static JsonNode receive(int records) throws Exception {
        JsonNode answer = send("POST", QUEUE + "/deliveries:receive", "{\"max_wait_ms\":20000,\"limit\":" + records + "}");
        if (answer.findValues("lock").size() != records) {
            throw new IllegalStateException("expected " + records + " records: " + answer);
        }
        return answer;
    }

    private static void acknowledge(JsonNode received, String type, int offset) throws Exception {
        send("POST", QUEUE + "/deliveries:acknowledge", """
                {"acknowledgements":[{"lock":%s,"type":"%s","offsets":[%d]}]}"""
                .formatted(received.findValue("lock"), type, offset));
    }

    static void createTopic(String name, int partitions) throws Exception {
        send("POST", "/topics", """
                {"topic_name":"%s","partitions_count":%d,"configs":[{"name":"retention.ms","value":"-1"}]}"""
                .formatted(name, partitions));
    }

    static void write(String topic, int partition, String json) throws Exception {
        send("POST", "/topics/" + topic + "/records", """
                {"partition_id":%d,"value":{"type":"JSON","data":%s}}""".formatted(partition, json));
    }

    static void keep(String name, JsonNode answer) throws Exception {
        Files.writeString(answers.resolve(name + ".json"), answer.toString());
    }

    static JsonNode send(String method, String path, String body, String... headers) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + "/v3/clusters/local" + path))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        HttpResponse<String> response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() >= 300) {
            throw new IllegalStateException(method + " " + path + " has failed: " + response.body());
        }
        return new ObjectMapper().readTree(response.body());
    }
}
