package io.tidemark.server.kafka;

import static io.tidemark.server.access.SecureServer.ADMIN;
import static io.tidemark.server.access.SecureServer.passwordOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Exhaustive;
import io.tidemark.server.StartupException;
import io.tidemark.server.access.SecureServer;
import io.tidemark.store.ConditionWaiter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Java client on a port with TLS and logins. */
class SecureClientsIT {
    private static SecureServer secure;

    @BeforeAll
    static void start(@TempDir Path directory) throws StartupException {
        secure = SecureServer.start(directory);
    }

    @AfterAll
    static void stop() {
        secure.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"SCRAM-SHA-512", "PLAIN"})
    void clientsProduceAndConsumeInAGroup(String mechanism) throws Exception {
        Map<String, Object> settings = secure.clientSettings(ADMIN);
        if (mechanism.equals("PLAIN")) {
            settings.put("sasl.mechanism", mechanism);
            settings.put(
                    "sasl.jaas.config",
                    "%s required username=\"%s\" password=\"%s\";"
                            .formatted(PlainLoginModule.class.getName(), ADMIN, passwordOf(ADMIN)));
        }
        try (KafkaProducer<byte[], byte[]> producer = producer(settings, Map.of())) {
            producer.send(new ProducerRecord<>(mechanism, new byte[] {1})).get();
        }

        assertThat(consume(settings, mechanism, 1)).containsExactly(new byte[] {1});
    }

    @Test
    @Exhaustive
    void pipelinedProduceRequestsAndLargeFetchesKeepEveryByte() {
        Map<String, Object> settings = secure.clientSettings(ADMIN);
        Random random = new Random(1);
        List<byte[]> values = new ArrayList<>();
        try (KafkaProducer<byte[], byte[]> producer = producer(settings, Map.of("batch.size", 0))) {
            for (int i = 0; i < 200; i++) {
                byte[] value = new byte[random.nextInt(i % 10 == 0 ? 1_000_000 : 40_000)];
                random.nextBytes(value);
                values.add(value);
                var _ = producer.send(new ProducerRecord<>("large", value));
            }
        }
        settings.put("max.partition.fetch.bytes", 16 << 20);

        assertThat(consume(settings, "large", values.size())).containsExactlyElementsOf(values);
    }

    @Test
    @Exhaustive
    void produceRequestAboveTheLimitIsRefusedAndTheNextOneIsStored() throws Exception {
        Map<String, Object> large = Map.of(
                "max.request.size",
                40 << 20,
                "buffer.memory",
                40 << 20,
                "enable.idempotence",
                false,
                "request.timeout.ms",
                300_000,
                "delivery.timeout.ms",
                600_000);
        try (KafkaProducer<byte[], byte[]> producer = producer(secure.clientSettings(ADMIN), large)) {
            Future<RecordMetadata> refused = producer.send(new ProducerRecord<>("oversized", new byte[33 << 20]));

            assertThatThrownBy(refused::get)
                    .hasCauseInstanceOf(RecordTooLargeException.class)
                    .hasMessageContaining("this server accepts at most");
            assertThat(producer.send(new ProducerRecord<>("oversized", new byte[1]))
                            .get()
                            .offset())
                    .isZero();
        }
    }

    @Test
    void wrongPasswordFailsAtOnce() {
        Map<String, Object> settings = secure.clientSettings(ADMIN);
        settings.compute("sasl.jaas.config", (_, jaas) -> String.valueOf(jaas).replace("secret", "guess"));
        try (Admin admin = Admin.create(settings)) {
            assertThatThrownBy(() -> admin.listTopics().names().get())
                    .hasCauseInstanceOf(SaslAuthenticationException.class);
        }
    }

    private static KafkaProducer<byte[], byte[]> producer(Map<String, Object> login, Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(login);
        settings.putAll(more);
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    private static List<byte[]> consume(Map<String, Object> login, String topic, int count) {
        Map<String, Object> settings = new HashMap<>(login);
        settings.putAll(Map.of("group.id", topic, "group.protocol", "consumer", "auto.offset.reset", "earliest"));
        List<byte[]> values = new ArrayList<>();
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(topic));
            ConditionWaiter.holds("all records are read", () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                return values.size() >= count;
            });
            consumer.commitSync();
        }
        return values;
    }
}
