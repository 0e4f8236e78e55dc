package io.tidemark.benchmarks;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Writes to topics with {@code flush.messages=1} on two servers, in turns. Each producer has its own partition. Prints
 * pairs for benchmarks/pairs.sh. The arguments are the numbers of pairs, of records in a turn and of producers, and the
 * addresses of both servers.
 *
 * <p>Kafka's performance tool needs a JVM for each producer. Eight of them would leave the servers no CPU time.
 */
public final class SyncedProduceReport {
    private static final int RECORD_BYTES = 1_000;
    private static final int WARM_UP_PAIRS = 2;

    private final int producers;
    private final int recordsOfEach;

    private SyncedProduceReport(int records, int producers) {
        this.producers = producers;
        this.recordsOfEach = records / producers;
    }

    public static void main(String[] arguments) throws InterruptedException, ExecutionException {
        int producers = Integer.parseInt(arguments[2]);
        SyncedProduceReport report = new SyncedProduceReport(Integer.parseInt(arguments[1]), producers);
        String row = "produce with %d producer%s, against a broker that syncs"
                .formatted(producers, producers == 1 ? "" : "s");
        for (int pair = -WARM_UP_PAIRS; pair < Integer.parseInt(arguments[0]); pair++) {
            double[] rates = new double[2];
            for (int server : pair % 2 == 0 ? List.of(0, 1) : List.of(1, 0)) {
                rates[server] = report.megabytesPerSecond(arguments[3 + server], "synced-" + producers + "-" + pair);
            }
            if (pair >= 0) {
                System.out.println(row + "\tMB/s\t" + rates[0] + "\t" + rates[1]);
            }
        }
    }

    private double megabytesPerSecond(String address, String topic) throws InterruptedException, ExecutionException {
        Map<String, Object> configs = Map.of("bootstrap.servers", address);
        try (Admin admin = Admin.create(configs)) {
            admin.createTopics(
                            List.of(new NewTopic(topic, producers, (short) 1).configs(Map.of("flush.messages", "1"))))
                    .all()
                    .get();
        }
        List<KafkaProducer<byte[], byte[]>> clients = Stream.generate(
                        () -> new KafkaProducer<>(configs, new ByteArraySerializer(), new ByteArraySerializer()))
                .limit(producers)
                .toList();
        ExecutorService threads = Executors.newFixedThreadPool(producers);
        try {
            // The first record is not timed, because it waits for the connection and for the new partition.
            sendWithAll(threads, clients, topic, 1);
            long start = System.nanoTime();
            sendWithAll(threads, clients, topic, recordsOfEach);
            double seconds = (System.nanoTime() - start) / 1e9;
            // Kafka's tools also count 2^20 bytes as a megabyte.
            return (double) producers * recordsOfEach * RECORD_BYTES / (1 << 20) / seconds;
        } finally {
            threads.shutdownNow();
            clients.forEach(KafkaProducer::close);
        }
    }

    private static void sendWithAll(
            ExecutorService threads, List<KafkaProducer<byte[], byte[]>> clients, String topic, int count)
            throws InterruptedException, ExecutionException {
        List<Future<?>> tasks = new ArrayList<>();
        for (int partition = 0; partition < clients.size(); partition++) {
            KafkaProducer<byte[], byte[]> client = clients.get(partition);
            var record = new ProducerRecord<byte[], byte[]>(topic, partition, null, new byte[RECORD_BYTES]);
            tasks.add(threads.submit(() -> {
                for (Future<?> answer :
                        Stream.generate(() -> client.send(record)).limit(count).toList()) {
                    answer.get();
                }
                return null;
            }));
        }
        for (Future<?> task : tasks) {
            task.get();
        }
    }
}
