package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.server.kafka.network.NetworkLimits;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.ManualClock;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.SeededTestRunner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the server avoids unnecessary store calls, and writes objects in parallel. */
@Exhaustive
@Nightly
final class StoreCallsIT {
    /** Counts the server's store calls by kind, such as GET or PUT. */
    private static final class CallCounter implements StoreInterceptor {
        private final Map<CallType, Integer> calls = new ConcurrentHashMap<>();
        private final Set<CallType> callsOfNetworkThread = ConcurrentHashMap.newKeySet();
        private boolean isLocal;

        @Override
        public boolean isLocal() {
            return isLocal;
        }

        @Override
        public <T> T intercept(StoreCall call, Supplier<T> action) {
            calls.merge(call.kind(), 1, Integer::sum);
            if (Thread.currentThread().getName().equals("kafka-network")) {
                callsOfNetworkThread.add(call.kind());
            }
            return action.get();
        }

        int count(CallType kind) {
            return calls.getOrDefault(kind, 0);
        }
    }

    /**
     * Holds the first upload until the thread of the second upload can get no further. A server that does not keep the
     * order has then appended the later batch. A server that uploads one object after the other never gets there.
     */
    private static final class SlowFirstUpload implements StoreInterceptor {
        private final AtomicInteger begun = new AtomicInteger();
        private final CompletableFuture<Thread> secondUploader = new CompletableFuture<>();

        @Override
        public <T> T intercept(StoreCall call, Supplier<T> action) {
            int number = call.kind() == CallType.PUT_OBJECT ? begun.incrementAndGet() : 0;
            if (number == 1) {
                ConditionWaiter.holds("a second object is stored", secondUploader::isDone);
                ConditionWaiter.until(
                        secondUploader.join()::getState,
                        state -> state != Thread.State.RUNNABLE && state != Thread.State.BLOCKED);
            }
            T result = action.get();
            if (number == 2) {
                secondUploader.complete(Thread.currentThread());
            }
            return result;
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void batchesOfAProducerStayInOrderWhenTheyAreUploadedInParallel(boolean isIdempotent) throws Exception {
        SlowFirstUpload uploads = new SlowFirstUpload();
        // Each record has its own batch and its own request. A slow machine must not cause a retry.
        Map<String, Object> configs =
                Map.of("batch.size", 1, "linger.ms", 0, "enable.idempotence", isIdempotent, "request.timeout.ms", (int)
                        ConditionWaiter.PATIENCE.toMillis());
        try (TestServer server = new TestServer(NetworkLimits.DEFAULT, uploads);
                KafkaProducer<String, String> producer = server.producer(configs)) {
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            sent.add(producer.send(new ProducerRecord<>("parallel", 0, "key", "value-0")));
            // Requests that arrive together would share the first object.
            ConditionWaiter.holds("the first upload has begun", () -> uploads.begun.get() == 1);
            for (int i = 1; i < 20; i++) {
                sent.add(producer.send(new ProducerRecord<>("parallel", 0, "key", "value-" + i)));
            }

            for (int i = 0; i < sent.size(); i++) {
                assertThat(sent.get(i).get().offset()).isEqualTo(i);
            }
            // A retry could repair a wrong order, or cause the second upload.
            assertThat(retries(producer)).as("records that were sent again").isEqualTo(0.0);
        }
    }

    private static Object retries(KafkaProducer<String, String> producer) {
        return producer.metrics().values().stream()
                .filter(metric -> metric.metricName().group().equals("producer-metrics")
                        && metric.metricName().name().equals("record-retry-total"))
                .findFirst()
                .orElseThrow()
                .metricValue();
    }

    @Test
    void consumerAtTheEndOfTheLogGetsItsRecordsFromTheCache() throws Exception {
        CallCounter calls = new CallCounter();
        try (TestServer server = new TestServer(NetworkLimits.DEFAULT, calls);
                KafkaProducer<String, String> producer = server.producer(Map.of());
                KafkaConsumer<String, String> consumer = server.consumer(Map.of())) {
            List<TopicPartition> partitions = List.of(new TopicPartition("tail", 0));
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            for (int i = 0; i < 10; i++) {
                producer.send(new ProducerRecord<>("tail", 0, "key", "x".repeat(1_000 * i)))
                        .get();
                assertThat(consumer.poll(ConditionWaiter.PATIENCE)).hasSize(1);
            }
        }
        assertThat(calls.count(CallType.PUT_OBJECT)).isEqualTo(10);
        assertThat(calls.count(CallType.GET_OBJECT)).isZero();
    }

    @Test
    void consumerThatKeepsUpReadsNoHeadAndOnlyAPageAfterASeal() throws Exception {
        int seals = 2;
        FaultInjector calls = new FaultInjector();
        TopicPartition partition = new TopicPartition("tail", 0);
        // On a clock that stands still, no cached head becomes too old on a slow machine.
        try (TestServer server = new TestServer(ManualClock.atSystemTime(), calls);
                KafkaProducer<String, String> producer = server.producer(Map.of("enable.idempotence", false));
                KafkaConsumer<String, String> consumer = server.consumer(Map.of())) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            int before = 0;
            for (int i = 0; i <= 16 * seals; i++) {
                producer.send(new ProducerRecord<>("tail", 0, "key", "value")).get();
                assertThat(consumer.poll(ConditionWaiter.PATIENCE)).hasSize(1);
                if (i == 0) {
                    before = calls.count();
                }
            }

            assertThat(calls.calls().stream().skip(before))
                    .filteredOn(call -> !call.isWrite() && !call.key().startsWith("T "))
                    .hasSizeLessThanOrEqualTo(seals)
                    .allMatch(
                            call -> call.kind() == CallType.QUERY && call.key().contains(" B#"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void serverReadsEachObjectOnceForALaggingConsumer(boolean hasLocalStores) throws Exception {
        CallCounter calls = new CallCounter();
        calls.isLocal = hasLocalStores;
        TopicPartition partition = new TopicPartition("behind", 0);
        try (TestServer server = new TestServer(NetworkLimits.DEFAULT, calls);
                KafkaServer other = server.another();
                KafkaProducer<String, String> producer =
                        server.producer(Map.of("bootstrap.servers", other.bootstrapServers()));
                RawClient consumer = new RawClient(server.port())) {
            // Another server appends the batches, so they are not in the cache of this server.
            for (int i = 0; i < 4; i++) {
                producer.send(new ProducerRecord<>("behind", 0, "key", "x".repeat(10_000)))
                        .get();
            }

            consumer.call(fetchOfOneBatch(partition, 0));
            if (!hasLocalStores) {
                ConditionWaiter.holds("the second batch is prefetched", () -> calls.count(CallType.GET_OBJECT) >= 2);
            }
            for (int offset = 1; offset < 4; offset++) {
                FetchResponse answer = (FetchResponse) consumer.call(fetchOfOneBatch(partition, offset));
                assertThat(FetchResponse.recordsOrFail(answer.data()
                                        .responses()
                                        .get(0)
                                        .partitions()
                                        .get(0))
                                .records())
                        .extracting(record -> record.offset())
                        .containsExactly((long) offset);
            }
        }

        assertThat(calls.count(CallType.GET_OBJECT)).isEqualTo(4);
        // The server's network thread may read local stores itself. It must not call remote stores, because waiting for
        // AWS would block other connections.
        assertThat(calls.callsOfNetworkThread)
                .isEqualTo(hasLocalStores ? Set.of(CallType.GET, CallType.GET_OBJECT) : Set.of());
    }

    @ParameterizedTest
    @CsvSource({"1, 128, false, true", "1, 129, false, false", "2, 1, false, false", "1, 1, true, false"})
    void onlyAPredictedFetchOfFewBatchesFromOnePartitionRunsOnTheNetworkThread(
            int partitions, int batches, boolean hasOtherConsumer, boolean usesNetworkThread) throws Exception {
        CallCounter calls = new CallCounter();
        calls.isLocal = true;
        int bytesPerBatch = 1_073;
        TopicPartition first = new TopicPartition("first", 0);
        TopicPartition second = new TopicPartition("second", 0);
        try (TestServer server = new TestServer(NetworkLimits.DEFAULT, calls);
                RawClient consumer = new RawClient(server.port())) {
            try (KafkaProducer<String, String> producer = server.producer(Map.of("batch.size", 1))) {
                for (int i = 0; i < 3 * batches; i++) {
                    var _ = producer.send(new ProducerRecord<>("first", 0, "key", "x".repeat(1_000)));
                }
                for (int i = 0; i < 3; i++) {
                    producer.send(new ProducerRecord<>("second", 0, "key", "x".repeat(1_000)))
                            .get();
                }
            }
            List<TopicPartition> fetched = List.of(first, second).subList(0, partitions);
            consumer.call(fetch(fetched, 0, batches * bytesPerBatch));
            if (hasOtherConsumer) {
                consumer.call(fetch(List.of(second), 0, bytesPerBatch));
            }
            calls.callsOfNetworkThread.clear();

            consumer.call(fetch(fetched, batches, batches * bytesPerBatch));

            assertThat(calls.callsOfNetworkThread.contains(CallType.GET)).isEqualTo(usesNetworkThread);
        }
    }

    private static FetchRequest fetchOfOneBatch(TopicPartition partition, long offset) {
        return fetch(List.of(partition), offset, 15_000);
    }

    private static FetchRequest fetch(List<TopicPartition> partitions, long offset, int maxBytes) {
        short versionWithTopicNames = 12;
        FetchRequest.PartitionData data =
                new FetchRequest.PartitionData(Uuid.ZERO_UUID, offset, -1, maxBytes, Optional.empty());
        Map<TopicPartition, FetchRequest.PartitionData> requested = new LinkedHashMap<>();
        partitions.forEach(partition -> requested.put(partition, data));
        return FetchRequest.Builder.forConsumer(versionWithTopicNames, 0, 1, requested)
                .build();
    }

    @Test
    void serverPollsAllIdlePartitionsWithOneStoreCall() throws Exception {
        int idleSeconds = SeededTestRunner.size(5, 20);
        CallCounter calls = new CallCounter();
        try (TestServer server = new TestServer(NetworkLimits.DEFAULT, calls);
                Admin admin = server.admin();
                KafkaConsumer<String, String> consumer = server.consumer(Map.of())) {
            admin.createTopics(List.of(new NewTopic("idle", 12, (short) 1)))
                    .all()
                    .get();
            List<TopicPartition> partitions = IntStream.range(0, 12)
                    .mapToObj(partition -> new TopicPartition("idle", partition))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            assertThat(consumer.poll(Duration.ofSeconds(2))).isEmpty();
            calls.calls.clear();

            assertThat(consumer.poll(Duration.ofSeconds(idleSeconds))).isEmpty();
        }
        // No other process writes, so the server polls every 2 seconds. One GET_ALL call reads all partitions, or two
        // if
        // they were first read at different times.
        assertThat(calls.count(CallType.GET_ALL)).isBetween(1, idleSeconds + 2);
        assertThat(calls.count(CallType.GET)).isLessThan(10);
    }
}
