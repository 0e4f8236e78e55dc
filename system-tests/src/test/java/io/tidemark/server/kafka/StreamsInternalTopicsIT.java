package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.admin.NewTopic;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicName;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KGroupedStream;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.StreamJoined;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** New topics have unlimited retention by default. That must not keep the internal topics of Kafka Streams growing. */
@Nightly
final class StreamsInternalTopicsIT {
    private static final Duration HOUR = Duration.ofHours(1);

    @ParameterizedTest
    @ValueSource(strings = {"classic", "streams"})
    void internalTopicsExpireOrAreCompactedAsOnABroker(String protocol, @TempDir Path state) {
        try (TestServer server = new TestServer();
                KafkaStreams streams = new KafkaStreams(topology().build(), config(server, protocol, state))) {
            server.process().topics().create(new NewTopic("clicks", Optional.of(1), Map.of()));

            streams.start();
            ConditionWaiter.holds(
                    "the internal topics exist", () -> internalTopics(server).size() == 5);

            assertThat(configOf(server, "app-totals-changelog").isCompacted()).isTrue();
            // Streams keeps a changelog for a day longer than its window.
            assertThat(configOf(server, "app-hours-changelog").retentionTime()).contains(Duration.ofHours(25));
            assertThat(configOf(server, "app-pairs-this-join-store-changelog").retentionTime())
                    .contains(Duration.ofHours(26));
            // Streams asks for unlimited retention on a broker too, and deletes the records that it has processed.
            assertThat(configOf(server, "app-pages-repartition").overrides()).containsEntry("retention.ms", "-1");
        }
    }

    private static StreamsBuilder topology() {
        StreamsBuilder builder = new StreamsBuilder();
        KStream<String, String> clicks = builder.stream("clicks");
        KGroupedStream<String, String> pages = clicks.groupBy((_, page) -> page, Grouped.as("pages"));
        pages.count(Materialized.as("totals"));
        pages.windowedBy(TimeWindows.ofSizeWithNoGrace(HOUR)).count(Materialized.as("hours"));
        clicks.join(clicks, String::concat, JoinWindows.ofTimeDifferenceWithNoGrace(HOUR), StreamJoined.as("pairs"));
        return builder;
    }

    private static StreamsConfig config(TestServer server, String protocol, Path state) {
        return new StreamsConfig(Map.of(
                "application.id",
                "app",
                "bootstrap.servers",
                server.bootstrapServers(),
                "group.protocol",
                protocol,
                "state.dir",
                state.toString(),
                "dsl.store.suppliers.class",
                "org.apache.kafka.streams.state.BuiltInDslStoreSuppliers$InMemoryDslStoreSuppliers",
                "default.key.serde",
                Serdes.StringSerde.class,
                "default.value.serde",
                Serdes.StringSerde.class));
    }

    private static TopicConfig configOf(TestServer server, String topic) {
        return server.process()
                .topics()
                .describe(new TopicName(topic))
                .orElseThrow(refusal -> new IllegalStateException(refusal.message()))
                .config();
    }

    private static List<Topic> internalTopics(TestServer server) {
        return server.process().topics().all().stream()
                .filter(topic -> topic.name().value().startsWith("app-"))
                .toList();
    }
}
