package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.system.UnderLoad;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;

/** Tests an in-memory server whose memory is full. */
@UnderLoad
class FullMemoryIT {
    private static final ProducerRecord<byte[], byte[]> RECORD = new ProducerRecord<>("t", new byte[900_000]);

    /** This many copies of {@link #RECORD} (900 MB) do not fit into the memory of the server. */
    private static final int TOO_MANY = 1_000;

    @Test
    void writesFailWhileTheMemoryIsFullAndReadsStillWork() throws Exception {
        try (ServerProcess server = ServerProcess.start("--port", "0", "--kafka-port", "0", "--in-memory")) {
            String address = kafkaAddress(server);
            Map<String, Object> configs =
                    Map.of("bootstrap.servers", address, "retries", 0, "enable.idempotence", false);
            try (KafkaProducer<byte[], byte[]> producer =
                    new KafkaProducer<>(configs, new ByteArraySerializer(), new ByteArraySerializer())) {
                for (int i = 0; i < 3; i++) {
                    assertThat(firstFailure(producer))
                            .isInstanceOf(RetriableException.class)
                            .hasMessageContaining("service's memory is full");
                }
            }
            assertThat(readFirst(address)).isEqualTo(RECORD.value());
        }
    }

    private static String kafkaAddress(ServerProcess server) throws IOException {
        return server.line().orElseThrow().replaceAll(".* at (\\S+) after .*", "$1");
    }

    private static Throwable firstFailure(KafkaProducer<byte[], byte[]> producer) throws InterruptedException {
        for (int i = 0; i < TOO_MANY; i++) {
            try {
                producer.send(RECORD).get();
            } catch (ExecutionException e) {
                return Objects.requireNonNull(e.getCause());
            }
        }
        throw new AssertionError("the memory was never full");
    }

    private static byte[] readFirst(String address) {
        TopicPartition partition = new TopicPartition(RECORD.topic(), 0);
        try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", address), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            return consumer.poll(Duration.ofMinutes(1)).iterator().next().value();
        }
    }
}
