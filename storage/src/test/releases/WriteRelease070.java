import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Writes the sample of release 0.7.0. Arguments: the sample's directory, and the release's script. It adds a topic that
 * has grown, and a paused function of a queue, to what the sample of release 0.6.0 has.
 */
public final class WriteRelease070 extends WriteRelease060 {
    private static final String PRINTERS = "/topics/labels/queues/printers";

    public static void main(String[] arguments) throws Exception {
        write(arguments, () -> {
            writeGrownTopic();
            writePausedFunction();
            return null;
        });
    }

    /** A write on condition goes to the only partition. Then the topic gets two more, and the key moves. */
    private static void writeGrownTopic() throws Exception {
        createTopic("seats", 1);
        keep("claimed", send("POST", "/topics/seats/records:batch", """
                {"entries":[{"id":"a","key":{"type":"STRING","data":"a"},"value":{"type":"STRING","data":"Ann"}}],
                 "condition":{"scope":"key","end_offset":0}}""", "Idempotency-Key", "ann-1"));
        send("PATCH", "/topics/seats", "{\"partitions_count\":3}");
    }

    /** The offsets 0 to 3 are dead letters, and a refusal has halved the calls of their redrive. Offset 4 comes in the pause. */
    private static void writePausedFunction() throws Exception {
        AtomicInteger status = new AtomicInteger(500);
        HttpServer function = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        function.createContext("/", call -> {
            try (call) {
                call.getRequestBody().readAllBytes();
                call.getResponseHeaders().set("Retry-After", "900");
                call.sendResponseHeaders(status.get(), -1);
            }
        });
        function.start();
        try {
            createTopic("labels", 1);
            send("PUT", PRINTERS, "{\"retry_backoff_ms\":0}");
            send("PUT", PRINTERS + "/function", """
                    {"function":"http://127.0.0.1:%d/","batch_size":4}""".formatted(function.getAddress().getPort()));
            for (int label = 0; label < 4; label++) {
                write("labels", 0, "{\"label\":" + label + "}");
            }
            await(PRINTERS, queue -> queue.toString().matches(".*\"lag\":0,\"held\":0,.*\"dead_letters\":4.*"));
            status.set(503);
            send("POST", PRINTERS + ":redrive", "");
            await(PRINTERS, queue -> queue.at("/function/last_error").asText().contains("503"));
            send("POST", PRINTERS + ":pause", "");
        } finally {
            function.stop(0);
        }
        write("labels", 0, "{\"label\":4}");
    }
}
