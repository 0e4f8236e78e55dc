package io.tidemark.server.kafka.admin;

import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.server.config.ServerTopicConfigSynonyms.ALL_TOPIC_CONFIG_SYNONYMS;

import io.tidemark.server.kafka.cluster.Broker;
import io.tidemark.server.kafka.network.NetworkLimits;
import io.tidemark.topic.DescribedTopicConfig;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicDefaults;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.server.config.ConfigSynonym;
import org.apache.kafka.server.config.ServerConfigs;
import org.apache.kafka.server.log.remote.storage.RemoteLogManagerConfig;
import org.apache.kafka.storage.internals.log.CleanerConfig;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.jspecify.annotations.Nullable;

/**
 * The configs that this server reports as a broker. They are those of Kafka that have a true value here; frameworks
 * and consoles read them. Types, texts and defaults come from Kafka's definitions.
 */
public final class BrokerConfigs {
    private static final Map<String, ConfigKey> DEFINITIONS = definitions();

    /** The settings of the group coordinator that apply. Share groups have their own configs, and there are no files. */
    private static final Pattern GROUP_SETTING = Pattern.compile(
            "group\\.(consumer|streams|initial|min|max)\\..*|offset\\.metadata\\.max\\.bytes|offsets\\.(retention\\..*|topic\\.num\\.partitions)");

    /** The server gets its id when it joins the others, so these values are looked up for each request. */
    private static final Set<String> ID_NAMES = Set.of("broker.id", "node.id");

    private final Set<String> names = new TreeSet<>();

    /** The values that this server sets. The other configs have Kafka's default. */
    private final Map<String, String> chosen = new HashMap<>();

    private final Supplier<Broker> self;
    private final boolean hasBootstrapBroker;

    /**
     * Collects the configs of a server.
     *
     * @param groupSettings the values of all settings of Kafka's group coordinator
     */
    public BrokerConfigs(
            Supplier<Broker> self,
            SecurityProtocol protocol,
            BrokerSettings settings,
            NetworkLimits limits,
            TopicDefaults topics,
            Map<String, ?> groupSettings) {
        this.self = self;
        this.hasBootstrapBroker = settings.bootstrapAddress().isPresent();
        for (DescribedTopicConfig config : TopicConfig.DEFAULTS.described()) {
            if (config.hasEffect()) {
                names.addAll(namesOf(config.name()));
            }
        }
        // Tidemark's own topic configs have no broker config that sets their default.
        topics.differencesFromKafka()
                .forEach((name, value) -> namesOf(name).stream().findFirst().ifPresent(first -> set(first, value)));
        groupSettings.forEach((name, value) -> {
            if (GROUP_SETTING.matcher(name).matches() && !definition(name).internalConfig) {
                set(name, value);
            }
        });
        set(
                "advertised.listeners",
                protocol.name + "://"
                        + Utils.formatAddress(self.get().host(), self.get().port()));
        set("auto.create.topics.enable", settings.createsTopics());
        settings.rack().ifPresent(rack -> set("broker.rack", rack));
        set("connections.max.idle.ms", limits.maxIdle().toMillis());
        set("default.replication.factor", 1);
        set("delete.topic.enable", true);
        set("max.connections", limits.maxConnections());
        set("min.insync.replicas", 1);
        names.addAll(ID_NAMES);
        set("num.partitions", topics.partitionCount());
        set("offsets.topic.replication.factor", 1);
        set("socket.request.max.bytes", limits.maxRequestBytes());
        set("transaction.max.timeout.ms", settings.maxTransactionTimeout().toMillis());
        set("transaction.state.log.min.isr", 1);
        set("transaction.state.log.replication.factor", 1);
        set("unclean.leader.election.enable", false);
    }

    /** Returns whether this is the id of the bootstrap address. A request for that broker reaches any server. */
    boolean isBootstrapBroker(String id) {
        return hasBootstrapBroker && id.equals(Integer.toString(Broker.BOOTSTRAP_ID));
    }

    private static Map<String, ConfigKey> definitions() {
        // Kafka defines these in libraries that the server does not contain.
        ConfigDef others = new ConfigDef()
                .define(
                        "advertised.listeners",
                        ConfigDef.Type.LIST,
                        null,
                        LOW,
                        "The address at which clients reach this server.")
                .define(
                        "auto.create.topics.enable",
                        ConfigDef.Type.BOOLEAN,
                        true,
                        LOW,
                        "Whether a topic is created when a client asks for it.")
                .define(
                        "connections.max.idle.ms",
                        ConfigDef.Type.LONG,
                        600_000,
                        LOW,
                        "Idle connections are closed after this time.")
                .define(
                        "default.replication.factor",
                        ConfigDef.Type.INT,
                        1,
                        LOW,
                        "The replication factor of a new topic. The stores replicate the data.")
                .define(
                        "max.connections",
                        ConfigDef.Type.INT,
                        Integer.MAX_VALUE,
                        LOW,
                        "The maximum number of connections. Above it, the server closes the least"
                                + " recently used connection.")
                .define("node.id", ConfigDef.Type.INT, null, LOW, "The id of this server.")
                .define("num.partitions", ConfigDef.Type.INT, 1, LOW, "The number of partitions of a new topic.")
                .define(
                        "socket.request.max.bytes",
                        ConfigDef.Type.INT,
                        100 << 20,
                        LOW,
                        "The maximum size of a Produce request.")
                .define(
                        "transaction.max.timeout.ms",
                        ConfigDef.Type.INT,
                        900_000,
                        LOW,
                        "The maximum transaction timeout that a producer can request.")
                .define(
                        "transaction.state.log.min.isr",
                        ConfigDef.Type.INT,
                        2,
                        LOW,
                        "Always 1. The stores replicate transactions.")
                .define(
                        "transaction.state.log.replication.factor",
                        ConfigDef.Type.SHORT,
                        (short) 3,
                        LOW,
                        "Always 1. The stores replicate transactions.")
                .define(
                        "unclean.leader.election.enable",
                        ConfigDef.Type.BOOLEAN,
                        false,
                        LOW,
                        "Always false. No server has an incomplete copy.");
        Map<String, ConfigKey> all = new HashMap<>();
        Stream.of(
                        others,
                        ServerConfigs.CONFIG_DEF,
                        LogConfig.SERVER_CONFIG_DEF,
                        CleanerConfig.CONFIG_DEF,
                        RemoteLogManagerConfig.configDef(),
                        GroupCoordinatorConfig.CONFIG_DEF)
                .forEach(each -> all.putAll(each.configKeys()));
        return all;
    }

    private void set(String name, @Nullable Object value) {
        names.add(name);
        String text = value instanceof String given ? given : ConfigDef.convertToString(value, definition(name).type);
        if (text != null && !defaultValue(name).equals(Optional.of(text))) {
            chosen.put(name, text);
        }
    }

    Set<String> names() {
        return Collections.unmodifiableSet(names);
    }

    static ConfigKey definition(String name) {
        return Objects.requireNonNull(DEFINITIONS.get(name), name);
    }

    /** Returns the value of a config. Empty if a config in another unit applies, as for {@code log.retention.ms}. */
    Optional<String> value(String name) {
        return chosen(name).or(() -> defaultValue(name));
    }

    /** Returns the values that a config of this server can come from. The first one applies. */
    List<DescribeConfigsSynonym> synonyms(String name) {
        return synonyms(name, chosen(name));
    }

    private Optional<String> chosen(String name) {
        return ID_NAMES.contains(name)
                ? Optional.of(Integer.toString(self.get().id()))
                : Optional.ofNullable(chosen.get(name));
    }

    /** Returns the broker's values that a config of a topic falls back to. A topic keeps the defaults of its creation. */
    static List<DescribeConfigsSynonym> defaultsOf(TopicConfig topic, String name) {
        List<String> alike = namesOf(name);
        return alike.isEmpty()
                ? List.of()
                : synonyms(alike.get(0), Optional.ofNullable(topic.defaults().get(name)));
    }

    private static List<DescribeConfigsSynonym> synonyms(String name, Optional<String> chosen) {
        return Stream.concat(
                        chosen.map(value -> synonym(name, value, ConfigSource.STATIC_BROKER_CONFIG)).stream(),
                        defaultValue(name).map(value -> synonym(name, value, ConfigSource.DEFAULT_CONFIG)).stream())
                .toList();
    }

    static DescribeConfigsSynonym synonym(String name, String value, ConfigSource source) {
        return new DescribeConfigsSynonym().setName(name).setValue(value).setSource(source.id());
    }

    /** Returns the broker's names for a topic config, such as {@code log.retention.ms} and {@code log.retention.hours}. */
    private static List<String> namesOf(String topicConfig) {
        return ALL_TOPIC_CONFIG_SYNONYMS.getOrDefault(topicConfig, List.of()).stream()
                .map(ConfigSynonym::name)
                .toList();
    }

    private static Optional<String> defaultValue(String name) {
        ConfigKey key = definition(name);
        return Optional.ofNullable(key.hasDefault() ? ConfigDef.convertToString(key.defaultValue, key.type) : null);
    }
}
