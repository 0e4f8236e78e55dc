package io.tidemark.functions.shipped;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Fills the topics of {@link CompressedSearchBenchmark} with Kafka's producer. Each order is a line of JSON with 300 bytes. */
public final class ProducedOrders {
    static final int VALUE_BYTES = 300;

    static final List<Orders> TOPICS = List.of(
            new Orders("zstd-small", "zstd", 120_000, /* hasSmallBatches= */ true),
            new Orders("lz4-small", "lz4", 120_000, /* hasSmallBatches= */ true),
            // One page of a search has room for these values.
            new Orders("zstd-full", "zstd", 400_000, /* hasSmallBatches= */ false));

    private static final List<String> CITIES = List.of("Oslo", "Bern", "Turin", "Toronto", "Lisbon", "Rome", "Lyon");

    /** @param hasSmallBatches whether a batch has 3, 4 or 5 records. Otherwise it has the producer's default size. */
    record Orders(String topic, String codec, int records, boolean hasSmallBatches) {
        static final int MEAN_OF_SMALL_BATCHES = 4;

        double megabytes() {
            return records / 1e6 * VALUE_BYTES;
        }
    }

    private ProducedOrders() {}

    /** @param arguments the Kafka address of a server that has the topics */
    public static void main(String[] arguments) {
        TOPICS.forEach(orders -> write(arguments[0], orders));
    }

    private static void write(String server, Orders orders) {
        Random random = new Random(1);
        AtomicInteger written = new AtomicInteger();
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", server, "compression.type", orders.codec(), "linger.ms", 10_000),
                new StringSerializer(),
                new StringSerializer())) {
            for (int n = 0; n < orders.records(); n++) {
                var _ = producer.send(
                        new ProducerRecord<>(orders.topic(), 0, SampleDeployment.START_MS + n, null, order(n, random)),
                        (_, failure) -> written.addAndGet(failure == null ? 1 : 0));
                if (orders.hasSmallBatches() && List.of(2, 6, 11).contains(n % 12)) {
                    producer.flush();
                }
            }
        }
        if (written.get() != orders.records()) {
            throw new IllegalStateException(orders.topic() + " has got only " + written + " records");
        }
    }

    private static String order(int number, Random random) {
        String start = """
                {"id":%d,"trace":"%s","customer":"customer-%d","time":"%s","city":"%s","paid":%b,"total":%d.%d,\
                "items":[{"product":"product-%d","count":%d}],"note":\"""".formatted(
                        number,
                        new UUID(random.nextLong(), random.nextLong()),
                        random.nextInt(100_000),
                        Instant.ofEpochMilli(SampleDeployment.START_MS + number),
                        number == 1 ? SampleDeployment.RARE_CITY : CITIES.get(random.nextInt(CITIES.size())),
                        random.nextBoolean(),
                        random.nextInt(500),
                        random.nextInt(100),
                        random.nextInt(1_000),
                        1 + random.nextInt(9));
        String note =
                "Leave it at the door, or ring twice. If nobody is at home, the neighbours in number 12 take parcels.";
        return start + note.substring(0, VALUE_BYTES - 2 - start.length()) + "\"}";
    }
}
