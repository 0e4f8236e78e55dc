package io.tidemark.server.kafka.admin;

import io.tidemark.admin.GroupStore;
import io.tidemark.queue.group.GroupConfig;
import io.tidemark.queue.group.GroupConfigKey;
import io.tidemark.queue.group.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/** Describes the configs of groups as a broker does: with their types, texts and sources. */
final class GroupConfigDescriber {
    private static final Map<String, ConfigDef.ConfigKey> KAFKA_KEYS =
            org.apache.kafka.coordinator.group.GroupConfig.CONFIG_DEF.configKeys();

    private final GroupStore groups;
    private final BrokerConfigs broker;

    GroupConfigDescriber(GroupStore groups, BrokerConfigs broker) {
        this.groups = groups;
        this.broker = broker;
    }

    /** Returns the ids of the groups that have a config of their own. */
    Stream<String> configuredGroups() {
        return groups.all()
                .filter(group -> !group.config().overrides().isEmpty())
                .map(group -> group.id().value());
    }

    List<DescribeConfigsResourceResult> describe(String groupId) {
        GroupConfig config =
                GroupId.isValid(groupId) ? groups.fresh(new GroupId(groupId)).config() : GroupConfig.DEFAULTS;
        return config.described().stream().map(key -> describe(config, key)).toList();
    }

    private DescribeConfigsResourceResult describe(GroupConfig config, GroupConfigKey key) {
        List<DescribeConfigsSynonym> synonyms = new ArrayList<>(defaultsOf(key));
        if (config.isSet(key)) {
            synonyms.add(0, BrokerConfigs.synonym(key.configName(), config.value(key), ConfigSource.GROUP_CONFIG));
        }
        return DescribeConfigsApi.defined(key.configName(), key.type(), key.description(), KAFKA_KEYS)
                .setValue(synonyms.get(0).value())
                .setConfigSource(synonyms.get(0).source())
                .setSynonyms(synonyms);
    }

    private List<DescribeConfigsSynonym> defaultsOf(GroupConfigKey key) {
        String name = key.isKnownToKafka()
                ? org.apache.kafka.coordinator.group.GroupConfig.brokerSynonym(key.configName())
                        .orElse(key.configName())
                : key.configName();
        return broker.names().contains(name)
                ? broker.synonyms(name)
                : List.of(BrokerConfigs.synonym(name, key.defaultValue(), ConfigSource.DEFAULT_CONFIG));
    }
}
