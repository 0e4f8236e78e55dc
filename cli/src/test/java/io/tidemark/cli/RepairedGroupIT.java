package io.tidemark.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.server.LocalServer;
import io.tidemark.server.ServerOptions;
import io.tidemark.server.StartupException;
import io.tidemark.server.StorageBackend;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RepairedGroupIT {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @TempDir
    Path data;

    @ParameterizedTest
    @ValueSource(ints = {20, 0})
    void groupWithKafkasDefaultsGetsAllRecordsAfterALostFirstBatch(int sound) throws Exception {
        try (LocalServer server = start();
                KafkaConsumer<String, String> consumer = consumer(server)) {
            CommandResult.of("topics", "create", "orders", "--url=" + server.url());
            write(server, "lost".repeat(3_000));
            for (int i = 0; i < sound; i++) {
                write(server, "sound");
            }
            consumer.commitSync(Map.of(ORDERS, new OffsetAndMetadata(0)));
        }
        Path pack = data.resolve("packed/1");
        byte[] bytes = Files.readAllBytes(pack);
        bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf("lost")] ^= 1;
        Files.write(pack, bytes);

        assertThat(CommandResult.of("repair", "--data=" + data, "--give-up", "--yes")
                        .out())
                .contains("lost: offset 0,", "repaired  orders-0");

        try (LocalServer server = start();
                KafkaConsumer<String, String> consumer = consumer(server)) {
            write(server, "new");
            consumer.assign(List.of(ORDERS));
            List<Long> offsets = new ArrayList<>();
            while (consumer.position(ORDERS) < sound + 2) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> offsets.add(record.offset()));
            }
            assertThat(offsets)
                    .isEqualTo(LongStream.rangeClosed(1, sound + 1).boxed().toList());
        }
    }

    private LocalServer start() throws StartupException {
        return LocalServer.start(
                ServerOptions.DEFAULT.withPort(0).withKafkaPort(0).withLocation(new StorageBackend.Directory(data)));
    }

    private static void write(LocalServer server, String value) {
        assertThat(CommandResult.of("write", "orders", value, "--url=" + server.url())
                        .status())
                .isZero();
    }

    private static KafkaConsumer<String, String> consumer(LocalServer server) {
        return new KafkaConsumer<>(
                Map.of("bootstrap.servers", server.kafkaAddress(), "group.id", "billing"),
                new StringDeserializer(),
                new StringDeserializer());
    }
}
