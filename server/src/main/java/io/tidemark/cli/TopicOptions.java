package io.tidemark.cli;

import io.tidemark.admin.NewTopic;
import io.tidemark.server.ServerOptions;
import io.tidemark.topic.TopicDefaults;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The server's options for new topics. */
final class TopicOptions {
    @Option(
            names = "--default-partitions",
            paramLabel = "COUNT",
            converter = PartitionCount.class,
            description = "number of partitions of a new topic, unless its creator chooses (default 1)")
    int partitions = NewTopic.DEFAULT_PARTITIONS;

    @Option(
            names = "--default-retention",
            paramLabel = "TIME",
            converter = RetentionMs.class,
            description =
                    "how long a new topic keeps records, such as 12h, 30d or forever (default 7d). Existing topics do not change")
    Optional<Long> retentionMs = Optional.empty();

    @Option(
            names = "--no-auto-create-topics",
            description =
                    "do not create a topic when a Kafka client uses an unknown name (on AWS, the server never does)")
    boolean noAutoCreate;

    ServerOptions applyTo(ServerOptions options) {
        Map<String, String> configs =
                retentionMs.map(ms -> Map.of("retention.ms", ms.toString())).orElse(Map.of());
        return options.withTopicDefaults(new TopicDefaults(partitions, configs)).withCreatesTopics(!noAutoCreate);
    }

    static final class PartitionCount extends NumberInRange {
        PartitionCount() {
            super(1, NewTopic.MAX_PARTITIONS);
        }
    }

    /** Reads a time as the value of {@code retention.ms}. It needs a unit, because a wrong guess would delete records. */
    static final class RetentionMs implements ITypeConverter<Long> {
        private static final Pattern TIME = Pattern.compile("([1-9][0-9]{0,10})(ms|s|m|h|d)");

        @Override
        public Long convert(String text) {
            if (text.equals("forever") || text.equals("-1")) {
                return -1L;
            }
            Matcher time = TIME.matcher(text);
            if (!time.matches()) {
                throw new TypeConversionException(
                        text + " is neither forever nor a time with a unit (ms, s, m, h or d), such as 30d");
            }
            TimeUnit unit = switch (time.group(2)) {
                case "ms" -> TimeUnit.MILLISECONDS;
                case "s" -> TimeUnit.SECONDS;
                case "m" -> TimeUnit.MINUTES;
                case "h" -> TimeUnit.HOURS;
                default -> TimeUnit.DAYS;
            };
            return unit.toMillis(Long.parseLong(time.group(1)));
        }
    }
}
