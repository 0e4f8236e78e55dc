package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.Nightly;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsTestEndpoint;
import io.tidemark.store.aws.NeedsAws;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Eight writers add to five counters, by reading and writing on condition. They use two servers and the functions of the
 * deployment package, beside a Kafka producer with other keys.
 */
@NeedsAws
@Nightly
final class ConditionalCountersIT {
    private static final int WRITERS = 8;
    private static final int COUNTERS = 5;
    private static final int ADDITIONS_PER_WRITER = 2 * COUNTERS;
    private static final String TOPICS = "/v3/clusters/" + LocalServer.CLUSTER_ID + "/topics";
    private static final ObjectMapper MAPPER = new ObjectMapper();

    /** On a busy machine, a check can use up its time. It has then stored nothing, and the writer takes another turn. */
    private static final int UNFINISHED_CHECK = 40901;

    private final AwsSettings stores = AwsTestEndpoint.newStores();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<URI> hosts = new ArrayList<>();
    private final Set<URI> winners = ConcurrentHashMap.newKeySet();
    private final AtomicInteger additions = new AtomicInteger();
    private final AtomicInteger conflicts = new AtomicInteger();
    private final Semaphore otherRecords = new Semaphore(0);

    @AutoClose("shutdownNow")
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @Test
    void eachCounterHasExactlyTheNumbersFromOneOn() throws Exception {
        int kafkaPort = FreePort.find();
        try (ServerProcess first = startServer(kafkaPort);
                ServerProcess second = startServer(FreePort.find());
                PackagedFunctions functions =
                        PackagedFunctions.start(stores, stores.endpoint().orElseThrow(), "PRODUCE", "FETCH")) {
            hosts.addAll(List.of(first.url(), second.url(), functions.gateway().url()));
            post(
                    hosts.get(0),
                    "",
                    "{\"topic_name\":\"counters\",\"partitions_count\":2,"
                            + "\"configs\":[{\"name\":\"tidemark.key.index\",\"value\":\"true\"}]}");

            List<Future<Boolean>> writers = IntStream.range(0, WRITERS)
                    .mapToObj(writer -> threads.submit(() -> addAll(writer)))
                    .toList();
            Future<Integer> others = threads.submit(() -> produceOtherKeys(kafkaPort, writers));
            for (Future<Boolean> writer : writers) {
                awaitEnd(writer);
            }

            assertThat(others.get()).isGreaterThan(1);
            for (int counter = 0; counter < COUNTERS; counter++) {
                assertThat(read(hosts.get(0), counter, "order=partition").numbers())
                        .containsExactlyElementsOf(IntStream.rangeClosed(1, WRITERS * ADDITIONS_PER_WRITER / COUNTERS)
                                .boxed()
                                .toList());
            }
            assertThat(winners).containsExactlyInAnyOrderElementsOf(hosts);
            assertThat(conflicts).hasPositiveValue();
        }
    }

    private ServerProcess startServer(int kafkaPort) throws IOException {
        return ServerProcess.start(
                "--port=0",
                "--kafka-port=" + kafkaPort,
                "--advertise=127.0.0.1:" + kafkaPort,
                "--endpoint=" + stores.endpoint().orElseThrow(),
                "--table=" + stores.table(),
                "--bucket=" + stores.bucket());
    }

    /** Waits as long as any writer makes progress, however slow the machine is. */
    private void awaitEnd(Future<Boolean> writer) throws Exception {
        while (!writer.isDone()) {
            int before = additions.get();
            ConditionWaiter.holds(
                    "more than " + before + " additions", () -> additions.get() > before || writer.isDone());
        }
        writer.get();
    }

    /** Sends one record for each turn of a writer. Without that limit, it would slow all tests on the emulator. */
    private int produceOtherKeys(int kafkaPort, List<Future<Boolean>> writers) throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", "127.0.0.1:" + kafkaPort);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            int sent = 0;
            while (!writers.stream().allMatch(Future::isDone)) {
                if (otherRecords.tryAcquire(100, TimeUnit.MILLISECONDS)) {
                    producer.send(new ProducerRecord<>("counters", "other-" + sent++, "0"))
                            .get();
                }
            }
            return sent;
        }
    }

    /** Four writers begin with the same counter, so that they meet. Each turn reads at one host, and writes at the next. */
    private boolean addAll(int writer) throws IOException, InterruptedException {
        for (int added = 0, turn = writer; added < ADDITIONS_PER_WRITER; turn++) {
            int counter = (added + writer / 4) % COUNTERS;
            Read last = read(hosts.get(turn % hosts.size()), counter, "order=newest&limit=1");
            otherRecords.release();
            URI host = hosts.get((turn + 1) % hosts.size());
            String body = """
                {"entries":[{"id":"1","key":{"type":"STRING","data":"counter-%d"},"value":{"type":"JSON","data":%d}}],
                 "condition":{"scope":"key","end_offsets":%s,"topic_id":%s}}""".formatted(
                            counter,
                            last.numbers().stream().findFirst().orElse(0) + 1,
                            last.firstPage().required("end_offsets"),
                            last.firstPage().required("topic_id"));
            HttpResponse<String> answer = post(host, "/counters/records:batch", body);
            if (answer.statusCode() == 412) {
                conflicts.incrementAndGet();
            } else if (MAPPER.readTree(answer.body()).path("error_code").asInt() != UNFINISHED_CHECK) {
                assertThat(MAPPER.readTree(answer.body()).path("successes"))
                        .as(answer.body())
                        .hasSize(1);
                winners.add(host);
                additions.incrementAndGet();
                added++;
            }
        }
        return true;
    }

    private record Read(JsonNode firstPage, List<Integer> numbers) {}

    /** With a limit, it stops after the first record. */
    private Read read(URI host, int counter, String order) throws IOException, InterruptedException {
        String path = TOPICS + "/counters/records?isolation_level=read_committed&value_format=json&key=counter-"
                + counter + "&" + order + "&page_token=";
        List<JsonNode> pages = new ArrayList<>();
        List<Integer> numbers = new ArrayList<>();
        String token = "";
        do {
            JsonNode page = MAPPER.readTree(
                    send(HttpRequest.newBuilder(host.resolve(path + token))).body());
            pages.add(page);
            page.required("data")
                    .forEach(record -> numbers.add(record.at("/value/data").asInt()));
            token = page.path("next_page_token").asText();
        } while (!token.isEmpty() && (numbers.isEmpty() || !order.contains("limit")));
        return new Read(pages.get(0), numbers);
    }

    private HttpResponse<String> post(URI host, String path, String body) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(host.resolve(TOPICS + path))
                .header("Content-Type", "application/json")
                .header("Idempotency-Key", UUID.randomUUID().toString())
                .POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    /** Sends the same request again after status 503, or if a host has closed a connection that it took for idle. */
    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        int closed = 0;
        while (true) {
            try {
                HttpResponse<String> answer = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
                if (answer.statusCode() != 503) {
                    return answer;
                }
            } catch (IOException e) {
                if (++closed > WRITERS) {
                    throw new IOException("No answer from " + request.build().uri(), e);
                }
            }
        }
    }
}
