package io.tidemark.cli;

import io.tidemark.admin.NewTopic;
import io.tidemark.cli.input.DurationConverter;
import io.tidemark.server.ServerOptions;
import io.tidemark.topic.TopicDefaults;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The server's options for new topics. */
final class TopicOptions {
    @Option(
            names = "--default-partitions",
            paramLabel = "COUNT",
            converter = PartitionCount.class,
            description = "default number of partitions for new topics (default 1)")
    int partitions = NewTopic.DEFAULT_PARTITIONS;

    @Option(
            names = "--default-retention",
            paramLabel = "TIME",
            converter = Retention.class,
            description = "default retention for new topics, such as 12h, 30d or forever (default:"
                    + " forever). Existing topics are not affected")
    Optional<Duration> retention = Optional.empty();

    @Option(
            names = "--no-auto-create-topics",
            description = "do not create a topic automatically when a Kafka client uses an unknown name"
                    + " (on AWS, the server never does)")
    boolean noAutoCreate;

    ServerOptions applyTo(ServerOptions options) {
        Map<String, String> configs = retention
                .map(time -> Map.of("retention.ms", Long.toString(time.toMillis())))
                .orElse(Map.of());
        return options.withTopicDefaults(new TopicDefaults(partitions, configs)).withCreatesTopics(!noAutoCreate);
    }

    static final class PartitionCount extends NumberInRange {
        PartitionCount() {
            super(1, NewTopic.MAX_PARTITIONS);
        }
    }

    /** Reads a time as the value of {@code retention.ms}. It needs a unit, because a wrong guess would delete records. */
    static final class Retention extends DurationConverter {
        Retention() {
            super(
                    Optional.empty(),
                    Duration.ofMillis(1),
                    LONGEST,
                    "is neither forever nor a time with a unit (ms, s, m, h, d, w or y), such as 30d");
        }

        @Override
        public Duration convert(String text) {
            return text.equalsIgnoreCase("forever") || text.equals("-1") ? Duration.ofMillis(-1) : super.convert(text);
        }
    }
}
