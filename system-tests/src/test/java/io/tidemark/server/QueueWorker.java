package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A thread that accepts the records of the queue {@code packers} on the topic {@code jobs}, and outlives its hosts. */
final class QueueWorker {
    static final String QUEUE = "/topics/jobs/queues/packers";
    static final String RECEIVE = QUEUE + "/deliveries:receive";

    /** How long a batch takes. So a worker almost always holds records. */
    private static final long WORK_MS = 200;

    private static final int BATCH = 5;

    private final QueueLedger ledger;
    private final AtomicInteger accepted = new AtomicInteger();
    private final FutureTask<Boolean> task;
    private volatile boolean isStopped;

    private interface Loop {
        void run(QueueWorker worker) throws InterruptedException;
    }

    private QueueWorker(QueueLedger ledger, Loop loop) {
        this.ledger = ledger;
        this.task = new FutureTask<>(() -> {
            loop.run(this);
            return true;
        });
    }

    static QueueWorker overHttp(Supplier<HttpApiClient> host, QueueLedger ledger) {
        return new QueueWorker(ledger, worker -> worker.receiveOverHttp(host)).started();
    }

    static QueueWorker shareConsumer(String brokers, String acquireMode, QueueLedger ledger) {
        Map<String, Object> configs = Map.of(
                "bootstrap.servers", brokers,
                "group.id", "packers",
                "max.poll.records", BATCH,
                "share.acquire.mode", acquireMode);
        return new QueueWorker(ledger, worker -> worker.consume(configs)).started();
    }

    private QueueWorker started() {
        Thread thread = new Thread(task, "queue-worker");
        thread.setDaemon(true);
        thread.start();
        return this;
    }

    /** Returns how many of its acceptances were confirmed. */
    int accepted() {
        requireRunning();
        return accepted.get();
    }

    /** Throws what has ended the worker. */
    void requireRunning() {
        try {
            assertThat(task.isDone() && task.get()).as("the worker has ended").isFalse();
        } catch (ExecutionException | InterruptedException e) {
            throw new AssertionError("a worker has failed", e);
        }
    }

    void stop() {
        isStopped = true;
    }

    private void receiveOverHttp(Supplier<HttpApiClient> host) throws InterruptedException {
        Map<String, List<Integer>> held = new LinkedHashMap<>();
        while (!isStopped) {
            Set<Integer> finished = ledger.confirmed();
            String acknowledgements = held.keySet().stream()
                    .map(lock -> "{\"type\":\"ACCEPT\",\"lock\":\"" + lock + "\"}")
                    .collect(Collectors.joining(","));
            HttpApiClient.StatusAndBody answer;
            try {
                answer = host.get()
                        .post(RECEIVE, "{\"limit\":" + BATCH + ",\"acknowledgements\":[" + acknowledgements + "]}");
            } catch (IOException e) {
                answer = new HttpApiClient.StatusAndBody(503, e.toString());
            }
            if (answer.status() >= 500) {
                Thread.sleep(WORK_MS);
                continue;
            }
            assertThat(answer.status()).as(answer.body()).isEqualTo(200);
            JsonNode json = answer.json();
            int index = 0;
            for (List<Integer> records : held.values()) {
                if (!json.path("results").path(index++).asText().equals("LOCK_LOST")) {
                    confirm(records);
                }
            }
            held.clear();
            for (JsonNode record : json.path("data")) {
                int number = record.at("/value/data").asInt(-1);
                assertThat(finished).as("accepted before this request").doesNotContain(number);
                ledger.handling(number, record.path("delivery_count").asInt());
                held.computeIfAbsent(record.path("lock").asText(), _ -> new ArrayList<>())
                        .add(number);
            }
            Thread.sleep(held.isEmpty() ? json.path("retry_after_ms").asLong() : WORK_MS);
        }
    }

    /** A commit accepts all records of the last poll. */
    private void consume(Map<String, Object> configs) throws InterruptedException {
        KafkaShareConsumer<String, String> consumer =
                new KafkaShareConsumer<>(configs, new StringDeserializer(), new StringDeserializer());
        try {
            consumer.subscribe(List.of("jobs"));
            while (!isStopped) {
                Map<Integer, List<Integer>> held = new HashMap<>();
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(WORK_MS))) {
                    int number = Integer.parseInt(record.value());
                    ledger.handling(number, record.deliveryCount().orElseThrow());
                    held.computeIfAbsent(record.partition(), _ -> new ArrayList<>())
                            .add(number);
                }
                Thread.sleep(WORK_MS);
                consumer.commitSync().forEach((partition, error) -> {
                    if (error.isEmpty()) {
                        confirm(held.getOrDefault(partition.partition(), List.of()));
                    }
                });
            }
        } finally {
            consumer.close(Duration.ZERO);
        }
    }

    private void confirm(List<Integer> records) {
        ledger.confirm(records);
        accepted.addAndGet(records.size());
    }
}
