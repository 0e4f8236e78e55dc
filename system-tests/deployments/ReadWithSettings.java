import java.io.FileReader;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Joins a group with the settings of a file, and prints the first record of a topic. Arguments: FILE TOPIC */
public final class ReadWithSettings {
    public static void main(String[] arguments) throws Exception {
        Properties settings = new Properties();
        try (FileReader file = new FileReader(arguments[0])) {
            settings.load(file);
        }
        settings.put("group.id", "java");
        settings.put("auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(arguments[1]));
            ConsumerRecords<String, String> records = consumer.poll(Duration.ofMinutes(2));
            System.out.println(records.iterator().next().value());
            consumer.commitSync();
        }
    }
}
