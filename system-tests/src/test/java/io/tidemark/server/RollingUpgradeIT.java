package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.server.ReleaseHost.Release;
import io.tidemark.server.kafka.TopicCopier;
import io.tidemark.server.kafka.TopicCopyChecker;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsTestEndpoint;
import io.tidemark.store.aws.NeedsAws;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replaces two hosts of the last release one by one with today's code, and then goes back. All the time, a Kafka producer
 * writes, a group copies its records in transactions, a subscription delivers the copies, and workers take jobs from a queue.
 * Between the replacements, each host compacts a topic that the other one has written.
 */
@NeedsAws
final class RollingUpgradeIT {
    private static final int COPIES_PER_STEP = SeededTestRunner.size(50, 1_000);
    private static final int JOBS_PER_APPEND = 10;
    private static final int KEYS = 3;

    private final AwsSettings stores = AwsTestEndpoint.newStores();
    private final QueueLedger ledger = new QueueLedger();
    private final List<QueueWorker> workers = new ArrayList<>();
    private final Path deliveries;

    private int jobs;
    private int prices;

    RollingUpgradeIT(@TempDir Path directory) throws IOException {
        deliveries = Files.createFile(directory.resolve("deliveries"));
    }

    @Test
    void nothingIsLostOrDoubledOnTheWayUpAndBack() throws Exception {
        Release last = Release.last();
        try (ReleaseHost first = new ReleaseHost(last, stores, deliveries);
                ReleaseHost second = new ReleaseHost(last, stores, deliveries);
                TopicCopyChecker checker = new TopicCopyChecker(first.broker() + "," + second.broker());
                TopicCopier copier = TopicCopier.start(first.broker() + "," + second.broker(), "classic", 0)) {
            List<ReleaseHost> hosts = List.of(first, second);
            createQueueSubscriptionAndPrices(first.api());
            hosts.forEach(host -> workers.add(QueueWorker.overHttp(host::api, ledger)));
            checker.awaitCopies(COPIES_PER_STEP, List.of(copier));
            assertBothWork(first, second);

            for (Release next : List.of(Release.today(), last)) {
                for (ReleaseHost host : hosts) {
                    abandonJobs(host);
                    host.replaceWith(next);
                    eraseAKey(host);
                    checker.awaitCopies(COPIES_PER_STEP, List.of(copier));
                    assertBothWork(first, second);
                }
            }

            assertDeliveredInOrder(checker.finish(List.of(copier)));
            assertEachJobIsAccepted(first);
        } finally {
            workers.forEach(QueueWorker::stop);
        }
        for (Release release : List.of(last, Release.today())) {
            try (ServerProcess audit = release.command(stores, "audit --deep")) {
                assertThat(audit.output()).as(audit.errors()).contains("findings  none");
            }
        }
    }

    private static void createQueueSubscriptionAndPrices(HttpApiClient api) {
        answer(() -> api.post("/topics", "{\"topic_name\":\"jobs\"}"));
        answer(() -> api.post("/topics", "{\"topic_name\":\"people\"}"));
        answer(() -> api.post("/groups/packers/configs:alter", """
            {"data":[{"name":"share.record.lock.duration.ms","value":"10000"},
                     {"name":"share.delivery.count.limit","value":"10"}]}"""));
        answer(() -> api.put(QueueWorker.QUEUE, "{\"start\":\"earliest\"}"));
        answer(() -> api.put("/topics/" + TopicCopier.OUTPUT + "/subscriptions/mail", """
            {"function":"arn:aws:lambda:us-east-1:123456789012:function:mail","start":"earliest"}"""));
        answer(() -> api.post("/topics", """
            {"topic_name":"prices","configs":[{"name":"cleanup.policy","value":"compact"},{"name":"segment.ms","value":"1"},
                                              {"name":"min.cleanable.dirty.ratio","value":"0"}]}"""));
    }

    private void assertBothWork(ReleaseHost first, ReleaseHost second) {
        assertCompacts(first, second);
        assertCompacts(second, first);
        List<Integer> before = workers.stream().map(QueueWorker::accepted).toList();
        ConditionWaiter.holds("the worker of each host accepts jobs", () -> {
            if (jobs - ledger.handled() < JOBS_PER_APPEND) {
                appendJobs(first);
                appendJobs(second);
            }
            return IntStream.range(0, workers.size())
                    .allMatch(i -> workers.get(i).accepted() > before.get(i));
        });
        int seen = delivered().length();
        for (ReleaseHost host : List.of(first, second)) {
            ConditionWaiter.holds("each host delivers", () -> {
                host.requireDeliverer();
                return delivered().indexOf(host.name(), seen) >= 0;
            });
        }
    }

    /** One host writes each key twice. The other one runs maintenance, until the writer reads only the newest values. */
    private void assertCompacts(ReleaseHost writer, ReleaseHost maintainer) {
        String records = IntStream.range(prices, prices + 2 * KEYS)
                .mapToObj(n -> "{\"key\":{\"type\":\"JSON\",\"data\":%d},\"value\":{\"type\":\"JSON\",\"data\":%d}}"
                        .formatted(n % KEYS, n))
                .collect(Collectors.joining("\n"));
        append(writer, "prices", records);
        prices += 2 * KEYS;

        maintain(maintainer, """
            {"topics":["prices","jobs","%s","%s"]}""".formatted(TopicCopier.INPUT, TopicCopier.OUTPUT));
        List<Integer> left = ConditionWaiter.until(
                () -> {
                    // On a slow emulator, a run can use up its time before it reaches the compaction.
                    for (String step : List.of("seal", "merge", "compact")) {
                        maintain(maintainer, "{\"topics\":[\"prices\"],\"steps\":[\"" + step + "\"]}");
                    }
                    return values(writer, "prices");
                },
                values -> values.size() <= KEYS);

        assertThat(left).isEqualTo(numbers(prices - KEYS, prices));
    }

    /** Today's release stores a record of the erasure, and the last release must run next to it. */
    private static void eraseAKey(ReleaseHost host) {
        answer(() -> host.api().post("/topics/people/keys:erase", """
            {"partition_id":0,"key":{"type":"STRING","data":"ann"}}"""));
    }

    private static void maintain(ReleaseHost host, String event) {
        HttpRequest request = HttpRequest.newBuilder(
                        host.url().resolve("/2015-03-31/functions/maintenance/invocations"))
                .POST(HttpRequest.BodyPublishers.ofString(event))
                .build();
        JsonNode report = answer(() -> {
            try (HttpClient client = HttpClient.newHttpClient()) {
                HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
                return new HttpApiClient.StatusAndBody(response.statusCode(), response.body());
            }
        });
        assertThat(report.get("failed")).as("%s", report).isEmpty();
    }

    /** Receives jobs as a worker that ends with its host. Another release must hand them out again. */
    private void abandonJobs(ReleaseHost host) {
        ConditionWaiter.holds("a worker holds jobs", () -> {
            appendJobs(host);
            JsonNode held = answer(() -> host.api().post(QueueWorker.RECEIVE, "{\"limit\":3}"))
                    .path("data");
            held.forEach(job -> ledger.delivered(
                    job.at("/value/data").asInt(), job.path("delivery_count").asInt()));
            return !held.isEmpty();
        });
    }

    private void appendJobs(ReleaseHost host) {
        append(
                host,
                "jobs",
                IntStream.range(jobs, jobs + JOBS_PER_APPEND)
                        .mapToObj("{\"value\":{\"type\":\"JSON\",\"data\":%d}}"::formatted)
                        .collect(Collectors.joining("\n")));
        jobs += JOBS_PER_APPEND;
    }

    private void assertEachJobIsAccepted(ReleaseHost host) {
        JsonNode queue = ConditionWaiter.until(
                () -> {
                    workers.forEach(QueueWorker::requireRunning);
                    return answer(() -> host.api().get(QueueWorker.QUEUE));
                },
                status -> status.path("lag").asLong(-1) == 0);

        assertThat(queue.path("dead_letters").asLong(-1)).isZero();
        ledger.assertAccepted(jobs);
        assertThat(values(host, "jobs")).isEqualTo(numbers(0, jobs));
    }

    /** The number of a copy decides its partition. No deliverer was killed, so none has a reason to repeat a record. */
    private void assertDeliveredInOrder(int copies) {
        List<Integer> delivered = ConditionWaiter.until(
                () -> delivered()
                        .lines()
                        .map(line -> Integer.valueOf(line.split(" ", 2)[1]))
                        .toList(),
                numbers -> numbers.size() >= copies);

        assertThat(delivered).containsExactlyInAnyOrderElementsOf(numbers(0, copies));
        assertThat(delivered.stream().collect(Collectors.groupingBy(number -> number % TopicCopyChecker.PARTITIONS)))
                .allSatisfy((_, numbers) -> assertThat(numbers).isSorted());
    }

    /** Returns the whole lines that the deliverers have written. */
    private String delivered() {
        String text = contentOf(deliveries.toFile());
        return text.substring(0, text.lastIndexOf('\n') + 1);
    }

    private static void append(ReleaseHost host, String topic, String records) {
        assertThat(succeed(() -> host.api().post("/topics/" + topic + "/records", records))
                        .several())
                .hasSize((int) records.lines().count())
                .allMatch(report -> report.path("error_code").asInt() == 200);
    }

    private static List<Integer> values(ReleaseHost host, String topic) {
        List<Integer> values = new ArrayList<>();
        long offset = 0;
        while (true) {
            String path = "/topics/" + topic + "/partitions/0/records?offset=" + offset;
            JsonNode page = answer(() -> host.api().get(path));
            page.path("data")
                    .forEach(record -> values.add(record.at("/value/data").asInt(-1)));
            offset = page.required("next_offset").asLong();
            if (offset >= page.required("high_watermark").asLong()) {
                return values;
            }
        }
    }

    private static List<Integer> numbers(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }

    private static JsonNode answer(Callable<HttpApiClient.StatusAndBody> request) {
        return succeed(request).json();
    }

    private static HttpApiClient.StatusAndBody succeed(Callable<HttpApiClient.StatusAndBody> request) {
        try {
            HttpApiClient.StatusAndBody answer = request.call();
            assertThat(answer.status()).as(answer.body()).isBetween(200, 204);
            return answer;
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }
}
