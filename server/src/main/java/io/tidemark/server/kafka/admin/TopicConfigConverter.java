package io.tidemark.server.kafka.admin;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.topic.ConfigType;
import io.tidemark.topic.DescribedTopicConfig;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicConfigKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/** Converts topic configs between Kafka's protocol classes and Tidemark's classes. */
final class TopicConfigConverter {
    private TopicConfigConverter() {}

    static ConfigDef.Type typeOf(ConfigType type) {
        return switch (type) {
            case ConfigType.WholeNumberOr number -> typeOf(number.range());
            case ConfigType.WholeNumber number ->
                number.max() > Integer.MAX_VALUE ? ConfigDef.Type.LONG : ConfigDef.Type.INT;
            case ConfigType.Choices _, ConfigType.Names _, ConfigType.Replicas _ -> ConfigDef.Type.LIST;
            case ConfigType.Ratio _ -> ConfigDef.Type.DOUBLE;
            case ConfigType.Flag _ -> ConfigDef.Type.BOOLEAN;
            default -> ConfigDef.Type.STRING;
        };
    }

    /** Returns where a value comes from. A default that is stored with the topic counts as a broker's config. */
    static byte source(TopicConfig configs, DescribedTopicConfig config) {
        if (!config.isDefault()) {
            return ConfigSource.TOPIC_CONFIG.id();
        }
        return configs.defaults().containsKey(config.name())
                ? ConfigSource.STATIC_BROKER_CONFIG.id()
                : ConfigSource.DEFAULT_CONFIG.id();
    }

    /**
     * Converts the operations of an IncrementalAlterConfigs request, which {@link AlterConfigsApi} has checked.
     *
     * @param topic provides the current config values, which APPEND and SUBTRACT need
     */
    static ResultOrError<List<TopicConfigChange>> changes(Topic topic, Collection<AlterableConfig> operations) {
        List<TopicConfigChange> changes = new ArrayList<>();
        for (AlterableConfig wanted : operations) {
            OpType operation = OpType.forId(wanted.configOperation());
            if (operation == OpType.SET) {
                changes.add(TopicConfigChange.set(wanted.name(), wanted.value()));
            } else if (operation == OpType.DELETE) {
                // Like Kafka, accept any name here, even an unknown one.
                if (topic.config().overrides().containsKey(wanted.name())) {
                    changes.add(TopicConfigChange.reset(wanted.name()));
                }
            } else if (TopicConfigKeys.find(wanted.name())
                    .filter(key -> typeOf(key.type()) == ConfigDef.Type.LIST)
                    .isPresent()) {
                changes.add(changeList(topic, wanted, operation == OpType.APPEND));
            } else {
                return ResultOrError.failure(
                        KafkaError.INVALID_CONFIG,
                        operation + " works only for list configs, and " + wanted.name() + " is not a list. Use SET.");
            }
        }
        return ResultOrError.of(changes);
    }

    private static TopicConfigChange changeList(Topic topic, AlterableConfig wanted, boolean appends) {
        Set<String> changed = new LinkedHashSet<>(elements(value(topic, wanted.name())));
        // As in Kafka, an empty value is one empty element.
        Arrays.stream(wanted.value().split(",")).map(String::trim).forEach(appends ? changed::add : changed::remove);
        return TopicConfigChange.set(wanted.name(), String.join(",", changed));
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
