import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * The Java writer and copier of {@code replace_servers.py}. Any error ends the process. usage: Client SETTINGS
 * write|copy NAME
 */
public class Client {
    private static final int MAX_UNANSWERED = 2;

    public static void main(String[] arguments) throws Exception {
        Properties settings = settings(arguments[0]);
        if (arguments[1].equals("write")) {
            write(settings, arguments[2]);
        } else {
            copy(settings, arguments[2]);
        }
    }

    static Properties settings(String file) throws IOException {
        Properties settings = new Properties();
        try (Reader text = Files.newBufferedReader(Path.of(file))) {
            settings.load(text);
        }
        return settings;
    }

    static boolean shouldGoOn() throws IOException {
        return System.in.available() == 0;
    }

    private static void write(Properties settings, String name) throws Exception {
        AtomicLong lastMs = new AtomicLong();
        Semaphore room = new Semaphore(MAX_UNANSWERED);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            int partitions = producer.partitionsFor("input").size();
            for (int number = 0; shouldGoOn(); number++) {
                room.acquire();
                String value = name + "/" + number;
                long sentMs = System.currentTimeMillis();
                producer.send(new ProducerRecord<>("input", number % partitions, null, value), (stored, failure) -> {
                    if (failure != null) {
                        failure.printStackTrace();
                        Runtime.getRuntime().halt(1);
                    }
                    long answeredMs = System.currentTimeMillis();
                    System.out.println(value + " " + sentMs + " " + answeredMs);
                    lastMs.set(answeredMs - sentMs);
                    room.release();
                });
                Thread.sleep(Math.min(Math.max(300, lastMs.get()), 3_000));
            }
        }
    }

    private static void copy(Properties settings, String name) throws Exception {
        settings.putAll(Map.of(
                "group.id", name,
                "transactional.id", name,
                "enable.auto.commit", "false",
                "auto.offset.reset", "earliest",
                "isolation.level", "read_committed"));
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
                var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            consumer.subscribe(List.of("input"));
            while (shouldGoOn()) {
                ConsumerRecords<String, String> records = consumer.poll(Duration.ofMillis(200));
                if (records.isEmpty()) {
                    continue;
                }
                producer.beginTransaction();
                Map<TopicPartition, OffsetAndMetadata> next = new HashMap<>();
                for (ConsumerRecord<String, String> record : records) {
                    producer.send(new ProducerRecord<>(name, record.value()));
                    next.put(new TopicPartition("input", record.partition()), new OffsetAndMetadata(record.offset() + 1));
                }
                producer.sendOffsetsToTransaction(next, consumer.groupMetadata());
                producer.commitTransaction();
                Thread.sleep(2_000);
            }
        }
    }
}
