package io.tidemark.server.kafka.admin;

import io.tidemark.record.KafkaError;
import io.tidemark.record.ResultOrError;
import io.tidemark.topic.DescribedTopicConfig;
import io.tidemark.topic.DescribedTopicConfig.ConfigValueSource;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfigChange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/** Converts topic configs between Kafka's protocol classes and Tidemark's classes. */
final class TopicConfigConverter {
    private TopicConfigConverter() {}

    static byte source(DescribedTopicConfig config) {
        return config.source() == ConfigValueSource.DYNAMIC_TOPIC_CONFIG
                ? ConfigSource.TOPIC_CONFIG.id()
                : ConfigSource.DEFAULT_CONFIG.id();
    }

    /**
     * Converts one IncrementalAlterConfigs operation to a {@link TopicConfigChange}.
     *
     * @param topic provides the current config value, which APPEND and SUBTRACT need
     */
    static ResultOrError<TopicConfigChange> change(Topic topic, AlterableConfig wanted) {
        OpType operation = OpType.forId(wanted.configOperation());
        if (operation == OpType.DELETE) {
            return ResultOrError.of(TopicConfigChange.reset(wanted.name()));
        }
        if (operation == null || wanted.value() == null) {
            return ResultOrError.failure(
                    KafkaError.INVALID_REQUEST,
                    "The change of " + wanted.name() + " has no value, or an unknown operation.");
        }
        if (operation == OpType.SET) {
            return ResultOrError.of(TopicConfigChange.set(wanted.name(), wanted.value()));
        }
        List<String> changed = new ArrayList<>(elements(value(topic, wanted.name())));
        List<String> given = elements(wanted.value());
        changed.removeAll(given);
        if (operation == OpType.APPEND) {
            changed.addAll(given);
        }
        return ResultOrError.of(TopicConfigChange.set(wanted.name(), String.join(",", changed)));
    }

    private static String value(Topic topic, String name) {
        Optional<DescribedTopicConfig> config = topic.config().described().stream()
                .filter(each -> each.name().equals(name))
                .findFirst();
        return config.map(DescribedTopicConfig::value).orElse("");
    }

    private static List<String> elements(String list) {
        return Arrays.stream(list.split(","))
                .map(String::trim)
                .filter(element -> !element.isEmpty())
                .toList();
    }
}
