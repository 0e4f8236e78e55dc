package io.tidemark.cli;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.tidemark.cli.client.Output;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Runs some commands against a port of its own, or starts the server that the arguments describe, and ends. The start
 * script puts the classes that this loads into a class data archive, with which each later start is faster.
 */
public final class Rehearsal {
    /** It passes for a list of clusters, of topics, of partitions and of configs. */
    private static final String LIST = """
            {"metadata": {}, "data": [{"cluster_id": "c", "topic_name": "t", "metadata": {}, "source": "DEFAULT_CONFIG"}]}""";

    private static final String PAGE = """
            {"kind": "KafkaRecordPage", "data": [{"offset": 0, "value": {"type": "STRING", "data": "{}"}}]}""";

    private Rehearsal() {}

    public static void main(String[] arguments) throws IOException {
        if (arguments.length > 0) {
            Main.prepare(List.of(arguments));
            Runtime.getRuntime().halt(Main.run(List.of(arguments), new Output(System.out), new Output(System.err)));
        }
        Main.prepare(List.of("topics"));
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0), 0);
        server.createContext("/", Rehearsal::answer);
        Path file = Files.writeString(Files.createTempFile("tidemark", ".log"), "2026-01-01T00:00:00Z started\n");
        server.start();
        try {
            String url = "--url=http://127.0.0.1:" + server.getAddress().getPort();
            for (String format : List.of("--format=table", "--format=jsonl")) {
                run("topics", format, url);
                run("read", "t", "--from=2026-01-01", format, url);
            }
            run("topics", "describe", "t", url);
            run("load", "t", file.toString(), "--dry-run");
            run("--help");
        } finally {
            server.stop(0);
            Files.delete(file);
        }
    }

    private static void answer(HttpExchange exchange) throws IOException {
        boolean isRead = exchange.getRequestURI().getPath().contains("/records");
        byte[] body = (isRead ? PAGE : LIST).getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(200, body.length);
        try (OutputStream out = exchange.getResponseBody()) {
            out.write(body);
        }
    }

    private static void run(String... arguments) {
        if (Main.run(List.of(arguments), new Output(OutputStream.nullOutputStream()), new Output(System.err)) != 0) {
            throw new IllegalStateException("this command has failed: " + List.of(arguments));
        }
    }
}
