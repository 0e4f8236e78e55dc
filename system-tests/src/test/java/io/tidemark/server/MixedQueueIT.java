package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Nightly;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsTestEndpoint;
import io.tidemark.store.aws.FaultProxy;
import io.tidemark.store.aws.NeedsAws;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Lets all kinds of workers share one queue: over HTTP on two servers and on a function of the deployment package, and as
 * Kafka's share consumers. Kills each of the three processes while a worker holds records from it.
 */
@NeedsAws
@Nightly
final class MixedQueueIT {
    /** With more than four, the HTTP workers use the board. */
    private static final int PARTITIONS = 5;

    private static final int RECORDS_PER_APPEND = 20;
    private static final int BACKLOG = 100;

    private final AwsSettings stores = AwsTestEndpoint.newStores();
    private final QueueLedger ledger = new QueueLedger();
    private final List<Host> hosts = new ArrayList<>();
    private final List<QueueWorker> workers = new ArrayList<>();

    /** The emulator has one thread, which must not wait for the rest of a killed process's request. */
    @AutoClose
    private final FaultProxy proxy = new FaultProxy(stores.endpoint().orElseThrow());

    private int produced;

    /** A process with the HTTP API. Its successor has another port. */
    private static final class Host {
        private final Callable<ServerProcess> starter;
        private ServerProcess process;
        private volatile URI url;
        private volatile HttpApiClient client;

        Host(Callable<ServerProcess> starter) throws Exception {
            this.starter = starter;
            start();
        }

        void start() throws Exception {
            process = starter.call();
            url = process.url();
            client = new HttpApiClient(url);
        }

        void kill() throws IOException, InterruptedException {
            ProcessHandle.of(process.pid())
                    .ifPresent(parent -> parent.children().forEach(ProcessHandle::destroyForcibly));
            process.kill();
            process.close();
        }
    }

    @Test
    void eachRecordIsAcceptedAlthoughServersAndFunctionsAreKilled() throws Exception {
        List<Integer> kafkaPorts = List.of(FreePort.find(), FreePort.find());
        try {
            for (int port : kafkaPorts) {
                hosts.add(new Host(() -> startServer(port)));
            }
            hosts.add(new Host(
                    () -> PackagedFunctions.start(stores, proxy.uri(), "QUEUES").gateway()));
            createQueue();
            hosts.forEach(host -> workers.add(QueueWorker.overHttp(() -> host.client, ledger)));
            String brokers =
                    kafkaPorts.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
            workers.add(QueueWorker.shareConsumer(brokers, "batch_optimized", ledger));
            workers.add(QueueWorker.shareConsumer(brokers, "record_limit", ledger));
            feedUntilEachWorkerHasAccepted(hosts.get(0));

            for (Host victim : hosts) {
                Host server = hosts.get(victim == hosts.get(0) ? 1 : 0);
                abandonRecords(victim, server);
                victim.kill();
                append(server);
                victim.start();
                feedUntilEachWorkerHasAccepted(server);
            }

            JsonNode drained = ConditionWaiter.until(
                    this::status, queue -> queue.path("lag").asLong(-1) == 0);
            assertThat(drained.path("dead_letters").asLong(-1)).isZero();
            ledger.assertAccepted(produced);
            assertThat(ConditionWaiter.until(this::metrics, text -> text.contains("tidemark_queue_lag{")))
                    .contains("tidemark_queue_lag{group=\"packers\",topic=\"jobs\"}");
        } finally {
            for (QueueWorker worker : workers) {
                worker.stop();
            }
            for (Host host : hosts) {
                host.kill();
            }
        }
    }

    private ServerProcess startServer(int kafkaPort) throws IOException {
        return ServerProcess.start(
                "--port",
                "0",
                "--kafka-port",
                Integer.toString(kafkaPort),
                "--advertise",
                "127.0.0.1:" + kafkaPort,
                "--endpoint",
                proxy.uri().toString(),
                "--table",
                stores.table(),
                "--bucket",
                stores.bucket(),
                "--queue-lag-metric");
    }

    private void createQueue() throws IOException, InterruptedException {
        HttpApiClient admin = hosts.get(0).client;
        succeed(admin.post("/topics", "{\"topic_name\":\"jobs\",\"partitions_count\":" + PARTITIONS + "}"));
        succeed(admin.post("/groups/packers/configs:alter", """
            {"data":[{"name":"share.record.lock.duration.ms","value":"10000"},
                     {"name":"share.delivery.count.limit","value":"10"},
                     {"name":"share.heartbeat.interval.ms","value":"1000"},
                     {"name":"share.session.timeout.ms","value":"15000"}]}"""));
        succeed(admin.put(QueueWorker.QUEUE, "{\"start\":\"earliest\",\"retry_backoff_ms\":0}"));
    }

    /** Keeps a backlog, so that the next kill finds the workers busy. */
    private void feedUntilEachWorkerHasAccepted(Host server) {
        List<Integer> before = workers.stream().map(QueueWorker::accepted).toList();
        ConditionWaiter.holds("each worker accepts records", () -> {
            while (produced - ledger.handled() < BACKLOG) {
                append(server);
            }
            return IntStream.range(0, workers.size())
                    .allMatch(i -> workers.get(i).accepted() > before.get(i));
        });
    }

    /** Receives records as a worker that dies with its host. */
    private void abandonRecords(Host host, Host server) {
        ConditionWaiter.holds("a worker holds records", () -> {
            append(server);
            JsonNode records = answer(() -> host.client.post(QueueWorker.RECEIVE, "{\"limit\":3}"))
                    .path("data");
            records.forEach(record -> ledger.delivered(
                    record.at("/value/data").asInt(),
                    record.path("delivery_count").asInt()));
            return !records.isEmpty();
        });
    }

    private void append(Host server) {
        int partition = produced / RECORDS_PER_APPEND % PARTITIONS;
        String records = IntStream.range(produced, produced + RECORDS_PER_APPEND)
                .mapToObj(number ->
                        "{\"partition_id\":%d,\"value\":{\"type\":\"JSON\",\"data\":%d}}".formatted(partition, number))
                .collect(Collectors.joining("\n"));
        answer(() -> server.client.post("/topics/jobs/records", records));
        produced += RECORDS_PER_APPEND;
    }

    private JsonNode status() {
        workers.forEach(QueueWorker::requireRunning);
        return answer(() -> hosts.get(0).client.get(QueueWorker.QUEUE));
    }

    private String metrics() {
        try (InputStream text = hosts.get(0).url.resolve("/metrics").toURL().openStream()) {
            return new String(text.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static JsonNode answer(Callable<HttpApiClient.StatusAndBody> request) {
        try {
            return succeed(request.call()).json();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private static HttpApiClient.StatusAndBody succeed(HttpApiClient.StatusAndBody answer) {
        assertThat(answer.status()).as(answer.body()).isBetween(200, 204);
        return answer;
    }
}
