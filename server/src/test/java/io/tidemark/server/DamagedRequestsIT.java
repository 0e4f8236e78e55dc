package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.server.http.RawHttpClient;
import io.tidemark.store.SeededTestRunner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sends damaged requests to the server. They must not cause a server error, and the server must still answer valid
 * requests afterwards.
 */
@Exhaustive
@Nightly
class DamagedRequestsIT {
    private static final int REQUESTS = SeededTestRunner.size(150, 400);
    private static final int PARALLEL = 10;
    private static final String HEAD = " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n";
    private static final String PREFIX = "/v3/clusters/" + LocalServer.CLUSTER_ID;
    private static final String RECORD = "{\"value\":{\"type\":\"STRING\",\"data\":\"x\"}}";

    /** Valid requests. The tests send copies of them with random damage. */
    private static final List<String> VALID_REQUESTS = List.of(
            post("/topics/t/records", "application/json", RECORD + RECORD),
            post(
                    "/topics/t/records:batch",
                    "application/json",
                    "{\"entries\":[{\"id\":\"1\"," + RECORD.substring(1) + "]}"),
            post("/topics/t/partitions/0/records", "application/octet-stream", "\0\0\0\0\0\0\0\0\0\0\0\61\0\0\0\0\2"),
            post(
                    "/offsets:list",
                    "application/json",
                    "{\"partitions\":[{\"topic_name\":\"t\",\"partition_id\":0,\"timestamp\":-1}]}"),
            post(
                    "/topics/t/records:delete",
                    "application/json",
                    "{\"partitions\":[{\"partition_id\":0,\"before_offset\":0}]}"),
            "POST " + PREFIX + "/topics/t/records" + HEAD
                    + "Content-Type: application/json\r\nTransfer-Encoding: chunked\r\n\r\n2a\r\n" + RECORD
                    + "\r\n0\r\n\r\n",
            "GET " + PREFIX + "/topics/t/partitions/0/records?offset=0&max_bytes=100&max_wait_ms=0" + HEAD + "\r\n",
            "GET " + PREFIX + "/topics/t/partitions/0/offset?offset_type=timestamp&timestamp=1" + HEAD + "\r\n",
            "GET " + PREFIX + "/topics/t/configs" + HEAD + "Accept: application/json\r\n\r\n",
            "POST /2015-03-31/functions/lookup/invocations" + HEAD + "Content-Length: 2\r\n\r\n{}",
            "GET /healthz" + HEAD + "\r\n");

    private static final List<String> TOKENS = List.of(
            "\r\n",
            "\r\n\r\n",
            "\0",
            "\"",
            "{",
            "}",
            "[",
            "%",
            "%2F",
            "%00",
            "%FF",
            "..",
            "//",
            "?",
            "&",
            "=",
            ":",
            "-1",
            "99999999999999999999",
            "1e400",
            "null",
            "\u00FF",
            "\u00C3",
            "Content-Length: 5\r\n",
            "Transfer-Encoding: chunked\r\n",
            "Expect: 100-continue\r\n",
            "Content-Encoding: gzip\r\n",
            "Cookie: ;=;\r\n",
            "X: " + "y".repeat(12_000) + "\r\n",
            "z".repeat(70_000));

    private static LocalServer server;
    private static RawHttpClient http;

    @BeforeAll
    static void start() throws Exception {
        server = LocalServer.start(
                ServerOptions.DEFAULT.withPort(0).withKafkaPort(0).withLocation(new StorageBackend.Memory()));
        http = new RawHttpClient(server.url());
        HttpApiClient.StatusAndBody created =
                new HttpApiClient(server.url()).post("/topics", "{\"topic_name\":\"t\",\"partitions_count\":1}");
        assertThat(created.status()).as(created.body()).isEqualTo(201);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static String post(String path, String type, String body) {
        return "POST " + PREFIX + path + HEAD + "Content-Type: " + type + "\r\nContent-Length: " + body.length()
                + "\r\n\r\n" + body;
    }

    static long[] seeds() {
        return SeededTestRunner.seeds(3);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void damagedRequestNeverCausesAServerError(long seed) throws Exception {
        Random random = new Random(seed);
        List<String> requests = Stream.generate(
                        () -> damaged(VALID_REQUESTS.get(random.nextInt(VALID_REQUESTS.size())), random))
                .limit(REQUESTS)
                .toList();

        List<RawHttpClient.RawResponse> answers = sendAll(requests);

        for (int i = 0; i < REQUESTS; i++) {
            RawHttpClient.RawResponse answer = answers.get(i);
            assertThat(isServersError(answer))
                    .as("seed %d, request %d:%n%s%nanswer:%n%s", seed, i, shown(requests.get(i)), answer.text())
                    .isFalse();
        }
        assertStillServes();
    }

    /** Sends the requests in parallel to save time: each truncated request makes the server wait for more bytes. */
    private static List<RawHttpClient.RawResponse> sendAll(List<String> requests) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(PARALLEL);
        try {
            List<RawHttpClient.RawResponse> answers = new ArrayList<>();
            for (Future<RawHttpClient.RawResponse> answer : threads.invokeAll(requests.stream()
                    .map(request -> (Callable<RawHttpClient.RawResponse>) () -> http.sendDamaged(request))
                    .toList())) {
                answers.add(answer.get());
            }
            return answers;
        } finally {
            threads.shutdownNow();
        }
    }

    /**
     * Returns whether the status is 500 or higher. Ignores 501, which is the correct status for an unknown protocol or
     * transfer encoding.
     */
    private static boolean isServersError(RawHttpClient.RawResponse answer) {
        int status = answer.status().orElse(0);
        return status >= 500 && status != 501;
    }

    /** Damages a request at one to three random positions: removes, repeats, replaces or inserts bytes. */
    private static String damaged(String valid, Random random) {
        String request = valid;
        int times = 1 + random.nextInt(3);
        for (int i = 0; i < times; i++) {
            int at = random.nextInt(request.length() + 1);
            int end = Math.min(request.length(), at + random.nextInt(20));
            String token = TOKENS.get(random.nextInt(TOKENS.size()));
            request = switch (random.nextInt(5)) {
                case 0 -> request.substring(0, at);
                case 1 -> request.substring(0, at) + token + request.substring(at);
                case 2 -> request.substring(0, at) + token + request.substring(end);
                case 3 -> request.substring(0, at) + request.substring(at, end).repeat(3) + request.substring(end);
                default -> withChangedByte(request, at, random);
            };
        }
        return request;
    }

    private static String withChangedByte(String request, int at, Random random) {
        byte[] bytes = request.getBytes(StandardCharsets.ISO_8859_1);
        if (at < bytes.length) {
            bytes[at] = (byte) random.nextInt(256);
        }
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    private static String shown(String request) {
        String start = request.substring(0, Math.min(request.length(), 1000));
        return Arrays.toString(start.split("(?<=\n)")).replace("\r", "\\r").replace("\0", "\\0");
    }

    private static void assertStillServes() throws IOException, InterruptedException {
        HttpApiClient api = new HttpApiClient(server.url());
        HttpApiClient.StatusAndBody produced = api.post("/topics/t/records", RECORD);
        assertThat(produced.json().path("error_code").asInt())
                .as(produced.body())
                .isEqualTo(200);
        long offset = produced.json().path("offset").asLong();
        assertThat(api.get("/topics/t/partitions/0/records?offset=" + offset)
                        .json()
                        .path("next_offset")
                        .asLong())
                .isEqualTo(offset + 1);
    }
}
