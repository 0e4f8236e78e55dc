package io.tidemark.server.kafka.admin;

import io.tidemark.admin.GroupStore;
import io.tidemark.admin.TopicAdmin;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.server.kafka.cluster.ClusterMembership;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.records.NamedTopics;
import io.tidemark.topic.ConfigType;
import io.tidemark.topic.DescribedTopicConfig;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicConfigKey;
import io.tidemark.topic.TopicConfigKeys;
import io.tidemark.topic.TopicName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.ListConfigResourcesRequest;
import org.apache.kafka.common.requests.ListConfigResourcesResponse;
import org.apache.kafka.storage.internals.log.LogConfig;

/** Answers DescribeConfigs and ListConfigResources requests, which read the configs of topics, groups and this server. */
public final class DescribeConfigsApi {
    private static final Map<String, ConfigKey> KAFKA_TOPIC_KEYS = LogConfig.configKeys();

    /** The objects and the bytes of one config with its synonyms, without its value. */
    private static final int CONFIG_BYTES = 256;

    private final TopicAdmin topics;
    private final ClusterMembership servers;
    private final BrokerConfigs broker;
    private final GroupConfigDescriber groups;

    public DescribeConfigsApi(TopicAdmin topics, GroupStore groups, ClusterMembership servers, BrokerConfigs broker) {
        this.topics = topics;
        this.groups = new GroupConfigDescriber(groups, broker);
        this.servers = servers;
        this.broker = broker;
    }

    public AbstractResponse answer(DescribeConfigsRequest request, ClientRequestContext source) {
        DescribeConfigsResponseData response = new DescribeConfigsResponseData();
        NamedTopics named = new NamedTopics(
                topics,
                request.data().resources().stream()
                        .filter(resource -> resource.resourceType() == ConfigResource.Type.TOPIC.id())
                        .count(),
                source.responseSize());
        for (DescribeConfigsResource resource :
                new LinkedHashSet<>(request.data().resources())) {
            ConfigResource asked =
                    new ConfigResource(ConfigResource.Type.forId(resource.resourceType()), resource.resourceName());
            response.results()
                    .add(AdminErrors.denial(source.entries(), asked)
                            .map(denial -> result(resource, denial))
                            .orElseGet(() -> describe(resource, request.data(), named, source)));
        }
        return new DescribeConfigsResponse(response);
    }

    private DescribeConfigsResult describe(
            DescribeConfigsResource resource,
            DescribeConfigsRequestData request,
            NamedTopics named,
            ClientRequestContext source) {
        ResultOrError<List<DescribeConfigsResourceResult>> configs = configs(resource, named);
        DescribeConfigsResult result = result(resource, AdminErrors.of(configs));
        Set<String> wanted = new HashSet<>(Objects.requireNonNullElse(resource.configurationKeys(), List.of()));
        if (configs instanceof ResultOrError.Success<List<DescribeConfigsResourceResult>> found) {
            for (DescribeConfigsResourceResult config : found.value()) {
                if (wanted.isEmpty() || wanted.contains(config.name())) {
                    source.responseSize().add(sizeOf(config, request.includeDocumentation()));
                    result.configs()
                            .add(config.setSynonyms(request.includeSynonyms() ? config.synonyms() : List.of())
                                    .setDocumentation(request.includeDocumentation() ? config.documentation() : null));
                }
            }
        }
        return result;
    }

    private static long sizeOf(DescribeConfigsResourceResult config, boolean hasDocumentation) {
        String documentation = hasDocumentation ? config.documentation() : null;
        return CONFIG_BYTES
                + 4L * Objects.toString(config.value(), "").length()
                + Objects.toString(documentation, "").length();
    }

    private static DescribeConfigsResult result(DescribeConfigsResource resource, ApiError error) {
        return new DescribeConfigsResult()
                .setResourceType(resource.resourceType())
                .setResourceName(resource.resourceName())
                .setErrorCode(error.error().code())
                .setErrorMessage(error.message());
    }

    private ResultOrError<List<DescribeConfigsResourceResult>> configs(
            DescribeConfigsResource resource, NamedTopics named) {
        ConfigResource.Type type = ConfigResource.Type.forId(resource.resourceType());
        String name = resource.resourceName();
        if (type == ConfigResource.Type.TOPIC) {
            return TopicName.parse(name)
                    .then(named::get)
                    .map(topic -> topic.config().described().stream()
                            .map(config -> topicConfig(topic.config(), config))
                            .toList());
        }
        if (type == ConfigResource.Type.BROKER && name.isEmpty()) {
            // This asks for the configs that were changed for all brokers while they run.
            return ResultOrError.of(List.of());
        }
        if (type == ConfigResource.Type.BROKER
                && (name.equals(Integer.toString(servers.self().id())) || broker.isBootstrapBroker(name))) {
            return ResultOrError.of(
                    broker.names().stream().map(this::brokerConfig).toList());
        }
        if (type == ConfigResource.Type.GROUP && !name.isEmpty()) {
            return ResultOrError.of(groups.describe(name));
        }
        return ResultOrError.failure(
                KafkaError.INVALID_REQUEST,
                "There are no configs for " + type + " \"" + name + "\". Specify a topic, a group, or broker "
                        + servers.self().id() + ".");
    }

    private static DescribeConfigsResourceResult topicConfig(TopicConfig topic, DescribedTopicConfig config) {
        List<DescribeConfigsSynonym> synonyms = new ArrayList<>(BrokerConfigs.defaultsOf(topic, config.name()));
        if (!config.isDefault()) {
            synonyms.add(0, BrokerConfigs.synonym(config.name(), config.value(), ConfigSource.TOPIC_CONFIG));
        }
        TopicConfigKey key = TopicConfigKeys.find(config.name()).orElseThrow();
        return defined(key.name(), key.type(), key.description(), KAFKA_TOPIC_KEYS)
                .setValue(config.value())
                .setConfigSource(TopicConfigConverter.source(topic, config))
                .setSynonyms(synonyms);
    }

    private DescribeConfigsResourceResult brokerConfig(String name) {
        List<DescribeConfigsSynonym> synonyms = broker.synonyms(name);
        ConfigKey key = BrokerConfigs.definition(name);
        return defined(name, key.type, key.documentation)
                .setValue(broker.value(name).orElse(null))
                .setReadOnly(true)
                .setConfigSource(
                        synonyms.isEmpty()
                                ? ConfigSource.DEFAULT_CONFIG.id()
                                : synonyms.get(0).source())
                .setSynonyms(synonyms);
    }

    /** A config without a description of its own gets Kafka's. */
    static DescribeConfigsResourceResult defined(
            String name, ConfigType type, Optional<String> description, Map<String, ConfigKey> ofKafka) {
        String text = description.orElseGet(() -> Objects.requireNonNull(ofKafka.get(name), name).documentation);
        return defined(name, TopicConfigConverter.typeOf(type), text);
    }

    private static DescribeConfigsResourceResult defined(String name, ConfigDef.Type type, String documentation) {
        return new DescribeConfigsResourceResult()
                .setName(name)
                .setConfigType(
                        DescribeConfigsResponse.ConfigType.valueOf(type.name()).id())
                .setDocumentation(documentation);
    }

    /** Lists the resources that have configs. As in Kafka, a group is not listed while it has none of its own. */
    public AbstractResponse list(ListConfigResourcesRequest request, ClientRequestContext source) {
        Set<Byte> types = request.data().resourceTypes().isEmpty()
                ? request.supportedResourceTypes()
                : Set.copyOf(request.data().resourceTypes());
        if (!request.supportedResourceTypes().containsAll(types)) {
            return request.getErrorResponse(Errors.UNSUPPORTED_VERSION.exception());
        }
        ListConfigResourcesResponseData response = new ListConfigResourcesResponseData();
        for (byte type : types) {
            names(ConfigResource.Type.forId(type), source)
                    .forEach(name -> response.configResources()
                            .add(new ListConfigResourcesResponseData.ConfigResource()
                                    .setResourceType(type)
                                    .setResourceName(name)));
        }
        return new ListConfigResourcesResponse(response);
    }

    private Stream<String> names(ConfigResource.Type type, ClientRequestContext source) {
        return switch (type) {
            case TOPIC ->
                source.responseSize().allTopics(topics).stream()
                        .map(topic -> topic.name().value());
            case GROUP ->
                groups.configuredGroups().map(id -> {
                    source.responseSize().add(CONFIG_BYTES + 2L * id.length());
                    return id;
                });
            case BROKER -> servers.all().stream().map(server -> Integer.toString(server.id()));
            default -> Stream.empty();
        };
    }
}
