package io.tidemark.benchmarks.bill;

import io.tidemark.benchmarks.bill.Workload.Arrivals;
import io.tidemark.benchmarks.bill.Workload.Backlog;
import io.tidemark.benchmarks.bill.Workload.Callers;
import io.tidemark.benchmarks.bill.Workload.Commits;
import io.tidemark.benchmarks.bill.Workload.Library;
import io.tidemark.benchmarks.bill.Workload.Lists;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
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
    private static final Duration SHORT_CONNECTION = Duration.ofSeconds(10);
    private static final Duration TIMER = Duration.ofSeconds(1);
    private static final double BURST_SECONDS = 1;
    private static final double BURST_PAUSE_SECONDS = 3;
    private static final int LIST_RECORDS = 1_000;
    private static final int KEY_BYTES = 8;

    /** The backlog of a bulk producer: enough for many full requests, and sent in a moment at the end of the run. */
    private static final int BULK_BUFFER_BYTES = 512 << 10;

    private final Setup setup;
    private final Workload workload;
    private final String address;
    private final SlowMotion time;
    private final Tally tally;
    private final byte[] value;
    private final List<Thread> producers = new ArrayList<>();
    private final List<Thread> consumers = new ArrayList<>();
    private final Map<Integer, Integer> assignedPartitions = new ConcurrentHashMap<>();
    private volatile boolean isProducing;
    private volatile boolean isConsuming = true;

    @FunctionalInterface
    private interface Client {
        void run() throws ExecutionException, InterruptedException, IOException;
    }

    Clients(Setup setup, String address, SlowMotion time, Tally tally) {
        this.setup = setup;
        this.workload = setup.workload();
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
        isProducing = true;
        if (workload.library() != Library.JAVA) {
            producers.add(start(() -> new ScriptProducers(setup, time, tally).run(address, () -> isProducing)));
            return;
        }
        for (int i = 0; i < workload.producers(); i++) {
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
        if (workload.has(Arrivals.TRANSACTIONS)) {
            config.put("isolation.level", "read_committed");
        }
        return new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    private void consume(int number) {
        try (KafkaConsumer<byte[], byte[]> consumer =
                consumer("group-" + number / workload.readers().members())) {
            consumer.subscribe(List.of(TOPIC), new RebalanceGuard());
            while (isConsuming) {
                tally.consumed(consumer.poll(Duration.ofMillis(500)).count());
                assignedPartitions.put(number, consumer.assignment().size());
            }
        }
    }

    /** Fails the run if a group does not stay as it is. */
    private final class RebalanceGuard implements ConsumerRebalanceListener {
        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            if (isProducing) {
                tally.failed(new IllegalStateException("a consumer has lost the partitions " + partitions));
            }
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}
    }

    private void produce(int number) throws ExecutionException, InterruptedException {
        if (workload.has(Arrivals.SHORT_CONNECTIONS)) {
            time.sleep(SHORT_CONNECTION.multipliedBy(number).dividedBy(workload.producers()));
        }
        for (int seed = number; isProducing; seed += workload.producers()) {
            try (KafkaProducer<byte[], byte[]> producer = connect(number)) {
                JavaProducer first = new JavaProducer(producer, seed);
                first.stream(setup.earlierRate(), setup.earlierStream());
                List<Thread> sharing = IntStream.range(
                                1, workload.habit() instanceof Callers callers ? callers.threads() : 1)
                        .mapToObj(thread -> start(() -> new JavaProducer(producer, thread).run()))
                        .toList();
                first.run();
                for (Thread thread : sharing) {
                    thread.join();
                }
            }
        }
    }

    private KafkaProducer<byte[], byte[]> connect(int number) {
        Map<String, Object> config = config(PRODUCER_TIMERS);
        if (workload.has(Arrivals.TRANSACTIONS) || workload.habit() instanceof Commits) {
            config.put("transactional.id", "producer-" + number);
        }
        if (workload.habit() instanceof Backlog backlog) {
            config.put("buffer.memory", BULK_BUFFER_BYTES);
            config.put("compression.type", backlog.codec());
            config.put("max.in.flight.requests.per.connection", backlog.requestsInFlight());
        }
        if (workload.has(Arrivals.ONE_IN_FLIGHT)) {
            config.put("max.in.flight.requests.per.connection", 1);
        }
        if (!setup.wantsAnswers()) {
            config.put("acks", "0");
        }
        KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
        producer.partitionsFor(TOPIC);
        if (config.containsKey("transactional.id")) {
            producer.initTransactions();
        }
        return producer;
    }

    /** The loop of one thread. */
    private final class JavaProducer {
        private final KafkaProducer<byte[], byte[]> producer;
        private final int number;
        private final Random random;
        private final double rate = (double) workload.rate() / workload.producers();
        private long nextArrivalNanos = time.nanos();

        JavaProducer(KafkaProducer<byte[], byte[]> producer, int number) {
            this.producer = producer;
            this.number = number;
            // Neighbouring seeds would begin with similar numbers.
            this.random = new Random(new SplittableRandom(number).nextLong());
        }

        /** Returns when the producers stop, or when a short connection ends. */
        void run() throws ExecutionException, InterruptedException {
            if (workload.has(Arrivals.SHORT_CONNECTIONS)) {
                stream(rate, SHORT_CONNECTION);
            } else if (workload.has(Arrivals.TRANSACTIONS)) {
                runTransactions();
            } else {
                if (workload.isIrregular()) {
                    nextArrivalNanos += random.nextLong(TIMER.toNanos());
                }
                for (long step = 1; isProducing; step++) {
                    sendNext(step);
                }
            }
        }

        void stream(double recordsPerSecond, Duration length) {
            long endNanos = nextArrivalNanos + length.toNanos();
            while (isProducing && nextArrivalNanos < endNanos) {
                sendNextArrival(recordsPerSecond);
            }
        }

        private void sendNext(long step) throws ExecutionException, InterruptedException {
            if (workload.habit() instanceof Callers callers) {
                send().get();
                if (callers.workEvery() > 0 && step % callers.workEvery() == 0) {
                    time.sleep(WORK);
                }
            } else if (workload.habit() instanceof Lists) {
                for (Future<RecordMetadata> answer :
                        Stream.generate(this::send).limit(LIST_RECORDS).toList()) {
                    answer.get();
                }
            } else if (workload.habit() instanceof Backlog) {
                var _ = send(new ProducerRecord<>(TOPIC, value));
            } else if (workload.habit() instanceof Commits) {
                producer.beginTransaction();
                var _ = send();
                producer.commitTransaction();
            } else if (workload.has(Arrivals.TIMER)) {
                time.sleepUntil(nextArrivalNanos);
                var _ = send();
                if (step % Math.round(rate) == 0) {
                    nextArrivalNanos += TIMER.toNanos();
                }
            } else if (workload.has(Arrivals.BURSTS)) {
                stream(rate * (BURST_SECONDS + BURST_PAUSE_SECONDS) / BURST_SECONDS, randomTime(BURST_SECONDS));
                nextArrivalNanos += randomTime(BURST_PAUSE_SECONDS).toNanos();
            } else {
                sendNextArrival(rate);
            }
        }

        private Duration randomTime(double meanSeconds) {
            return Duration.ofNanos((long) (random.nextExponential() * meanSeconds * 1e9));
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
                    sendNextArrival(rate);
                }
                time.sleepUntil(endNanos);
                producer.sendOffsetsToTransaction(
                        Map.of(new TopicPartition(TOPIC, number), new OffsetAndMetadata(offset)), group);
                producer.commitTransaction();
            }
        }

        private void sendNextArrival(double recordsPerSecond) {
            time.sleepUntil(nextArrivalNanos);
            var _ = send();
            nextArrivalNanos += randomTime(1 / recordsPerSecond).toNanos();
        }

        private Future<RecordMetadata> send() {
            byte[] key = new byte[KEY_BYTES];
            random.nextBytes(key);
            return send(new ProducerRecord<>(TOPIC, null, time.millis(), key, value));
        }

        private Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record) {
            long sentNanos = time.nanos();
            tally.sent();
            return producer.send(record, (_, failure) -> {
                if (failure == null) {
                    tally.acknowledged(time.nanos() - sentNanos);
                } else {
                    tally.failed(failure);
                }
            });
        }
    }
}
