package io.tidemark.benchmarks.bill;

import io.tidemark.benchmarks.bill.Workload.Sender;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** The producers and consumers of a workload. Only their timers differ from the defaults, by the slow motion. */
final class Clients {
    static final String TOPIC = "billed";

    private static final Map<String, Integer> PRODUCER_TIMERS = Map.of(
            "linger.ms", 5,
            "retry.backoff.ms", 100,
            "retry.backoff.max.ms", 1_000,
            "request.timeout.ms", 30_000,
            "delivery.timeout.ms", 120_000,
            "max.block.ms", 60_000,
            "metadata.max.age.ms", 300_000);
    private static final Map<String, Integer> CONSUMER_TIMERS = Map.of(
            "fetch.max.wait.ms", 500,
            "auto.commit.interval.ms", 5_000,
            "heartbeat.interval.ms", 3_000,
            "session.timeout.ms", 45_000,
            "request.timeout.ms", 30_000,
            "metadata.max.age.ms", 300_000);

    private static final Duration TRANSACTION = Duration.ofMillis(100);
    private static final Duration WORK = Duration.ofMillis(30);
    private static final int LIST_RECORDS = 1_000;
    private static final int KEY_BYTES = 8;

    /** The backlog of a bulk producer: enough for many full requests, and sent in a moment at the end of the run. */
    private static final int BULK_BUFFER_BYTES = 512 << 10;

    private final Workload workload;
    private final String address;
    private final SlowMotion time;
    private final Tally tally;
    private final byte[] value;
    private final List<Thread> producers = new ArrayList<>();
    private final List<Thread> consumers = new ArrayList<>();
    private final Map<Integer, Integer> assignedPartitions = new ConcurrentHashMap<>();
    private volatile boolean isProducing = true;
    private volatile boolean isConsuming = true;

    @FunctionalInterface
    private interface Client {
        void run() throws ExecutionException, InterruptedException, IOException;
    }

    Clients(Workload workload, String address, SlowMotion time, Tally tally) {
        this.workload = workload;
        this.address = address;
        this.time = time;
        this.tally = tally;
        this.value = new byte[workload.recordBytes()];
    }

    void startConsumers() {
        for (int i = 0; i < consumerCount(); i++) {
            int number = i;
            consumers.add(start(() -> consume(number)));
        }
    }

    private int consumerCount() {
        return workload.readers().groups() * workload.readers().members();
    }

    /** Returns whether each consumer has its share of the partitions. */
    boolean areGroupsBalanced() {
        return assignedPartitions.values().stream()
                        .filter(count -> count * workload.readers().members() == workload.partitions())
                        .count()
                == consumerCount();
    }

    void startProducers() {
        if (workload.sender() == Sender.LIBRDKAFKA || workload.sender() == Sender.IDEMPOTENT_LIBRDKAFKA) {
            producers.add(start(this::runLibrdkafka));
            return;
        }
        for (int i = 0; i < (workload.sender() == Sender.SHARING ? 1 : workload.producers()); i++) {
            int number = i;
            producers.add(start(() -> produce(number)));
        }
    }

    private Thread start(Client client) {
        Thread thread = new Thread(() -> {
            try {
                client.run();
            } catch (ExecutionException | InterruptedException | IOException | RuntimeException e) {
                tally.failed(e);
            }
        });
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    /** Returns when all records that were sent have their answers. */
    void stopProducers() throws InterruptedException {
        isProducing = false;
        for (Thread producer : producers) {
            producer.join();
        }
    }

    void stopConsumers() throws InterruptedException {
        isConsuming = false;
        for (Thread consumer : consumers) {
            consumer.join();
        }
    }

    private Map<String, Object> config(Map<String, Integer> timers) {
        Map<String, Object> config = new HashMap<>(Map.of("bootstrap.servers", address));
        timers.forEach((name, defaultMs) -> config.put(name, Integer.toString(defaultMs * time.factor())));
        return config;
    }

    private KafkaConsumer<byte[], byte[]> consumer(String group) {
        Map<String, Object> config = config(CONSUMER_TIMERS);
        config.put("group.id", group);
        config.put("auto.offset.reset", "earliest");
        if (workload.sender() == Sender.TRANSACTIONS) {
            config.put("isolation.level", "read_committed");
        }
        return new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    private void consume(int number) {
        try (KafkaConsumer<byte[], byte[]> consumer =
                consumer("group-" + number / workload.readers().members())) {
            consumer.subscribe(List.of(TOPIC));
            while (isConsuming) {
                tally.consumed(consumer.poll(Duration.ofMillis(500)).count());
                assignedPartitions.put(number, consumer.assignment().size());
            }
        }
    }

    private void produce(int number) throws ExecutionException, InterruptedException {
        Map<String, Object> config = config(PRODUCER_TIMERS);
        switch (workload.sender()) {
            case TRANSACTIONS, COMMITTING_EACH -> config.put("transactional.id", "producer-" + number);
            case BULK -> config.put("buffer.memory", BULK_BUFFER_BYTES);
            case BULK_GZIP -> config.putAll(Map.of("buffer.memory", BULK_BUFFER_BYTES, "compression.type", "gzip"));
            case BULK_ONE_IN_FLIGHT ->
                config.putAll(Map.of("buffer.memory", BULK_BUFFER_BYTES, "max.in.flight.requests.per.connection", 1));
            default -> {}
        }
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.partitionsFor(TOPIC);
            if (config.containsKey("transactional.id")) {
                producer.initTransactions();
            }
            List<Thread> sharing = IntStream.range(1, workload.sender() == Sender.SHARING ? workload.producers() : 1)
                    .mapToObj(thread -> start(() -> new JavaProducer(producer, thread).run()))
                    .toList();
            new JavaProducer(producer, number).run();
            for (Thread thread : sharing) {
                thread.join();
            }
        }
    }

    /** The loop of one producer. */
    private final class JavaProducer {
        private final KafkaProducer<byte[], byte[]> producer;
        private final int number;
        private final Random random;
        private long nextArrivalNanos = time.nanos();

        JavaProducer(KafkaProducer<byte[], byte[]> producer, int number) {
            this.producer = producer;
            this.number = number;
            this.random = new Random(number);
        }

        void run() throws ExecutionException, InterruptedException {
            if (workload.sender() == Sender.TRANSACTIONS) {
                runTransactions();
            }
            while (isProducing) {
                switch (workload.sender()) {
                    case WAITING, SHARING -> send().get();
                    case WAITING_AND_WORKING -> {
                        send().get();
                        time.sleep(WORK);
                    }
                    case LISTS -> {
                        for (Future<RecordMetadata> answer :
                                Stream.generate(this::send).limit(LIST_RECORDS).toList()) {
                            answer.get();
                        }
                    }
                    case BULK, BULK_GZIP, BULK_ONE_IN_FLIGHT -> {
                        Future<?> unused = send(new ProducerRecord<>(TOPIC, value));
                    }
                    case COMMITTING_EACH -> {
                        producer.beginTransaction();
                        Future<?> unused = send();
                        producer.commitTransaction();
                    }
                    default -> sendNextArrival();
                }
            }
        }

        /** Records that arrive during a commit are sent at the start of the next transaction. */
        private void runTransactions() {
            ConsumerGroupMetadata group;
            try (KafkaConsumer<byte[], byte[]> input = consumer("input")) {
                group = input.groupMetadata();
            }
            for (long offset = 0; isProducing; offset++) {
                producer.beginTransaction();
                long endNanos = time.nanos() + TRANSACTION.toNanos();
                while (nextArrivalNanos < endNanos) {
                    sendNextArrival();
                }
                time.sleepUntil(endNanos);
                producer.sendOffsetsToTransaction(
                        Map.of(new TopicPartition(TOPIC, number), new OffsetAndMetadata(offset)), group);
                producer.commitTransaction();
            }
        }

        private void sendNextArrival() {
            time.sleepUntil(nextArrivalNanos);
            Future<?> unused = send();
            nextArrivalNanos += (long) (random.nextExponential() * 1e9 * workload.producers() / workload.rate());
        }

        private Future<RecordMetadata> send() {
            byte[] key = new byte[KEY_BYTES];
            random.nextBytes(key);
            return send(new ProducerRecord<>(TOPIC, null, time.millis(), key, value));
        }

        private Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record) {
            long sentNanos = time.nanos();
            tally.sent();
            return producer.send(record, (stored, failure) -> {
                if (failure == null) {
                    tally.acknowledged(time.nanos() - sentNanos);
                } else {
                    tally.failed(failure);
                }
            });
        }
    }

    private void runLibrdkafka() throws IOException, InterruptedException {
        Process python = new ProcessBuilder(
                        System.getenv().getOrDefault("TIDEMARK_PYTHON", "/usr/bin/python3"),
                        "benchmarks/librdkafka-producers.py",
                        address,
                        TOPIC,
                        "--producers=" + workload.producers(),
                        "--rate=" + workload.rate(),
                        "--record-bytes=" + workload.recordBytes(),
                        "--slow-motion=" + time.factor(),
                        workload.sender() == Sender.IDEMPOTENT_LIBRDKAFKA ? "--idempotent" : "--no-idempotent")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader lines = python.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                count(line.split(" ", 2));
                if (!isProducing) {
                    python.getOutputStream().close();
                }
            }
            if (python.waitFor() != 0) {
                throw new IOException("librdkafka-producers.py has failed. It needs python3-confluent-kafka.");
            }
        } finally {
            python.destroy();
        }
    }

    private void count(String[] event) throws IOException {
        switch (event[0]) {
            case "sent" -> {
                tally.sent();
                time.wokeLate(Long.parseLong(event[1]));
            }
            case "acknowledged" -> tally.acknowledged(Long.parseLong(event[1]));
            default -> throw new IOException(String.join(" ", event));
        }
    }
}
