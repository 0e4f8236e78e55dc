import java.util.HashMap;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Producer for testing transactions with an older Java client of Kafka (3.9). The test script {@code cases.py} sends it
 * commands on standard input.
 */
public class OlderProducer {
    private static final Map<String, Producer<String, String>> PRODUCERS = new HashMap<>();

    public static void main(String[] arguments) throws InterruptedException {
        Scanner lines = new Scanner(System.in);
        while (lines.hasNextLine()) {
            try {
                run(arguments[0], lines.nextLine().split(" "));
                System.out.println("ok");
            } catch (KafkaException | ExecutionException e) {
                System.out.println("error " + e);
            }
        }
    }

    private static void run(String address, String[] words) throws ExecutionException, InterruptedException {
        Producer<String, String> producer = PRODUCERS.get(words[0]);
        switch (words[1]) {
            case "init" -> PRODUCERS.put(words[0], init(address, words[2], words[3]));
            case "begin" -> producer.beginTransaction();
            case "send" -> producer.send(new ProducerRecord<>(words[2], Integer.valueOf(words[3]), null, words[4]))
                    .get();
            case "offset" -> producer.sendOffsetsToTransaction(
                    Map.of(new TopicPartition(words[3], 0), new OffsetAndMetadata(Long.parseLong(words[4]))),
                    new ConsumerGroupMetadata(words[2]));
            case "commit" -> producer.commitTransaction();
            case "abort" -> producer.abortTransaction();
            default -> throw new IllegalArgumentException(words[1]);
        }
    }

    private static Producer<String, String> init(String address, String transactionalId, String timeoutMs) {
        Map<String, Object> config = Map.of(
                "bootstrap.servers", address,
                "transactional.id", transactionalId,
                "transaction.timeout.ms", timeoutMs,
                "max.block.ms", 300_000);
        Producer<String, String> producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
        producer.initTransactions();
        return producer;
    }
}
