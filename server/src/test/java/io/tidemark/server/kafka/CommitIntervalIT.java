package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.produce.pacing.EarlyFlushCause;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.RawBatchBuilder;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the commit interval over the network. An interval of ten years shows that a request does not wait for it. */
final class CommitIntervalIT {
    private static final String TOPIC = "orders";
    private static final String PARSED_REQUESTS = "kafka_parsed_requests";
    private static final short VERSION_WITH_TOPIC_NAMES = 9;
    private static final Duration YEARS = Duration.ofDays(3_650);

    private final FaultInjector calls = new FaultInjector();

    @Test
    void stoppingServerFlushesAndAnswersTheRequestsThatWait() throws Exception {
        try (TestServer server = start(YEARS);
                RawClient client = new RawClient(server.port())) {
            assertThat(offset(client, client.send(produce())))
                    .as("an idle server")
                    .isZero();
            ConditionWaiter.holds("the first request is released", () -> server.usedBytes(PARSED_REQUESTS) == 0);
            RequestHeader waiting = client.send(produce());
            ConditionWaiter.holds("the request has arrived", () -> server.usedBytes(PARSED_REQUESTS) > 0);

            server.restart();

            assertThat(offset(client, waiting)).isEqualTo(1);
        }
    }

    /** librdkafka without idempotence sends a small request for each partition, and does not wait for answers. */
    @Test
    void serverKeepsReadingWhileHundredsOfRequestsOfAConnectionWait() throws Exception {
        try (TestServer server = start(YEARS);
                RawClient client = new RawClient(server.port())) {
            // After a request with acks=0, the server never takes the client for a narrow one (see ClientPace).
            // An early flush for that reason would split the requests, and the rest would wait for the interval.
            client.send(produce((short) 0));
            long uploads = ConditionWaiter.until(() -> calls.count(CallType.PUT_OBJECT), count -> count > 0);
            List<RequestHeader> sent = new ArrayList<>();
            for (int i = 0; i < 512; i++) {
                sent.add(client.send(produce()));
            }

            for (int i = 0; i < sent.size(); i++) {
                assertThat(offset(client, sent.get(i))).isEqualTo(1 + i);
            }
            assertThat(calls.count(CallType.PUT_OBJECT)).isEqualTo(uploads + 1);
            assertThat(server.earlyRequests(EarlyFlushCause.NARROW)).isZero();
        }
    }

    /** The last batches do not fill the window. They wait for the end of the interval, or of the server. */
    @ParameterizedTest
    @ValueSource(strings = {"gzip", "snappy", "lz4", "zstd"})
    @Exhaustive
    void compressedBacklogOfAJavaProducerDoesNotWait(String codec) throws Exception {
        AtomicInteger acknowledged = new AtomicInteger();
        try (TestServer server = start(YEARS)) {
            KafkaProducer<String, String> producer =
                    server.producer(Map.of("compression.type", codec, "linger.ms", 10_000));
            try {
                // An idle server answers at once. If the window were half full then, that answer would ask for a pause
                // until the end of the interval.
                var first = producer.send(new ProducerRecord<>(TOPIC, "begins the interval"));
                producer.flush();
                first.get();
                for (int i = 0; i < 10_000; i++) {
                    var _ = producer.send(
                            new ProducerRecord<>(TOPIC, "GET /index.html 200 ".repeat(5) + i),
                            (_, failure) -> acknowledged.addAndGet(failure == null ? 1 : 0));
                }

                ConditionWaiter.holds("most records are acknowledged", () -> acknowledged.get() >= 8_000);
            } finally {
                producer.close(Duration.ZERO);
            }
        }
    }

    /** The pause keeps the callers from being prompt. While they are held, a record waits for the next interval. */
    @Test
    @Exhaustive
    void threadsThatShareAJavaProducerAreReleasedAndStaySo() throws Exception {
        try (TestServer server = start(Duration.ofMillis(250));
                KafkaProducer<String, String> producer = server.producer(Map.of("linger.ms", 0))) {
            AtomicBoolean isDone = new AtomicBoolean();
            AtomicInteger sent = new AtomicInteger();
            Callable<Boolean> caller = () -> {
                while (!isDone.get()) {
                    sent.incrementAndGet();
                    producer.send(new ProducerRecord<>(TOPIC, "v")).get();
                    Thread.sleep(25);
                }
                return true;
            };
            List<FutureTask<Boolean>> callers = List.of(new FutureTask<>(caller), new FutureTask<>(caller));
            callers.forEach(task -> new Thread(task).start());
            try {
                // Probes without gain would take several minutes for so many requests.
                ConditionWaiter.holds("they are released", () -> server.earlyRequests(EarlyFlushCause.PROBE) >= 100);
            } finally {
                isDone.set(true);
            }
            for (FutureTask<Boolean> task : callers) {
                task.get();
            }

            assertThat(producer.send(new ProducerRecord<>(TOPIC, "last")).get().offset())
                    .isEqualTo(sent.get());
        }
    }

    @Test
    void streamingJavaProducerIsPausedAndLosesNothing() throws Exception {
        try (TestServer server = start(Duration.ofMillis(300));
                KafkaProducer<String, String> producer = server.producer(Map.of())) {
            AtomicInteger sent = new AtomicInteger();

            ConditionWaiter.holds("the producer reports a pause", () -> {
                var _ = producer.send(new ProducerRecord<>(TOPIC, "v" + sent.incrementAndGet()));
                return producer.metrics().entrySet().stream()
                        .anyMatch(metric -> metric.getKey().name().equals("produce-throttle-time-max")
                                && (double) metric.getValue().metricValue() > 0);
            });

            assertThat(producer.send(new ProducerRecord<>(TOPIC, "last")).get().offset())
                    .isEqualTo(sent.get());
        }
    }

    @Test
    void transactionsAreReadOnceTheirWaitingMarkersAreWritten() throws Exception {
        try (TestServer server = start(Duration.ofMillis(100));
                KafkaProducer<String, String> producer = server.producer(Map.of("transactional.id", "t"));
                KafkaConsumer<String, String> consumer =
                        server.consumer(Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest"))) {
            producer.initTransactions();
            for (String value : List.of("a", "aborted", "b", "c")) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(TOPIC, value)).get();
                if (value.equals("aborted")) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }

            TopicPartition partition = new TopicPartition(TOPIC, 0);
            assertThat(consumer.endOffsets(List.of(partition))).containsEntry(partition, 8L);
            consumer.assign(List.of(partition));
            List<String> values = new ArrayList<>();
            ConditionWaiter.holds("the records are read", () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(read -> values.add(read.value()));
                return values.size() >= 3;
            });
            assertThat(values).containsExactly("a", "b", "c");
        }
    }

    private TestServer start(Duration interval) throws ExecutionException, InterruptedException {
        TestServer server = new TestServer(calls, interval);
        try (Admin admin = server.admin()) {
            admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1))).all().get();
        }
        return server;
    }

    private static ProduceRequest produce() {
        return produce((short) -1);
    }

    private static ProduceRequest produce(short acks) {
        Bytes batch = RawBatchBuilder.plain("v", System.currentTimeMillis());
        ProduceRequestData data = new ProduceRequestData().setAcks(acks).setTimeoutMs(30_000);
        data.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(TOPIC)
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                                .setRecords(MemoryRecords.readableRecords(batch.asByteBuffer())))));
        return new ProduceRequest(data, VERSION_WITH_TOPIC_NAMES);
    }

    private static long offset(RawClient client, RequestHeader sent) throws IOException {
        PartitionProduceResponse response = ((ProduceResponse) client.receive(sent))
                .data()
                .responses()
                .iterator()
                .next()
                .partitionResponses()
                .get(0);
        assertThat(response.errorCode()).isZero();
        return response.baseOffset();
    }
}
