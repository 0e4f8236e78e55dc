import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tidemark.testing.TidemarkServer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/** Reaches more of Kafka's classes than the guide's example: the codecs, the parser of large records, and a group. */
class RoundTripTest {
    @Test
    void largeRecordOfEachCodecReachesAGroup() throws Exception {
        String value = "x".repeat(5_000);
        try (TidemarkServer server = TidemarkServer.start()) {
            for (String codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
                Map<String, Object> config = Map.of(
                        "bootstrap.servers", server.bootstrapServers(),
                        "compression.type", codec,
                        "group.id", codec,
                        "auto.offset.reset", "earliest");
                try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
                        var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
                    producer.send(new ProducerRecord<>(codec, value)).get();
                    consumer.subscribe(List.of(codec));
                    assertEquals(value, consumer.poll(Duration.ofMinutes(5)).iterator().next().value());
                    consumer.commitSync();
                }
            }
        }
    }
}
