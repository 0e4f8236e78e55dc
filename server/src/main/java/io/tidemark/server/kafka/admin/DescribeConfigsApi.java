package io.tidemark.server.kafka.admin;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.record.KafkaError;
import io.tidemark.record.KafkaErrorDetails;
import io.tidemark.record.ResultOrError;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.topic.DescribedTopicConfig;
import io.tidemark.topic.TopicName;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/** Answers DescribeConfigs requests, which read the configs of topics and of this server. */
public final class DescribeConfigsApi {
    private final TopicAdmin topics;
    private final Broker broker;
    private final BrokerSettings settings;

    public DescribeConfigsApi(TopicAdmin topics, Broker broker, BrokerSettings settings) {
        this.topics = topics;
        this.broker = broker;
        this.settings = settings;
    }

    public AbstractResponse answer(DescribeConfigsRequest request, ClientRequestContext source) {
        boolean withSynonyms = request.data().includeSynonyms();
        DescribeConfigsResponseData response = new DescribeConfigsResponseData();
        for (DescribeConfigsResource resource :
                new LinkedHashSet<>(request.data().resources())) {
            response.results().add(describe(resource, withSynonyms));
        }
        return new DescribeConfigsResponse(response);
    }

    private DescribeConfigsResult describe(DescribeConfigsResource resource, boolean withSynonyms) {
        DescribeConfigsResult result = new DescribeConfigsResult()
                .setResourceType(resource.resourceType())
                .setResourceName(resource.resourceName());
        ResultOrError<List<DescribeConfigsResourceResult>> configs = configs(resource);
        if (configs instanceof ResultOrError.Failure<List<DescribeConfigsResourceResult>> refused) {
            KafkaErrorDetails refusal = refused.details();
            return result.setErrorCode(refusal.error().code()).setErrorMessage(refusal.message());
        }
        Optional<List<String>> wanted = Optional.ofNullable(resource.configurationKeys());
        for (DescribeConfigsResourceResult config :
                ((ResultOrError.Success<List<DescribeConfigsResourceResult>>) configs).value()) {
            if (wanted.filter(names -> !names.contains(config.name())).isEmpty()) {
                result.configs().add(withSynonyms ? config.setSynonyms(List.of(synonym(config))) : config);
            }
        }
        return result;
    }

    private ResultOrError<List<DescribeConfigsResourceResult>> configs(DescribeConfigsResource resource) {
        ConfigResource.Type type = ConfigResource.Type.forId(resource.resourceType());
        String name = resource.resourceName();
        if (type == ConfigResource.Type.TOPIC) {
            return TopicName.parse(name)
                    .then(topics::describe)
                    .map(topic -> topic.config().described().stream()
                            .map(DescribeConfigsApi::topicConfig)
                            .toList());
        }
        if (type == ConfigResource.Type.BROKER && (name.isEmpty() || name.equals(Integer.toString(broker.id())))) {
            return ResultOrError.of(settings.configs().entrySet().stream()
                    .map(config -> brokerConfig(config.getKey(), config.getValue()))
                    .toList());
        }
        return ResultOrError.failure(
                KafkaError.INVALID_REQUEST,
                "There are no configs for " + type + " \"" + name + "\". Ask for a topic, or for broker " + broker.id()
                        + ".");
    }

    private static DescribeConfigsResourceResult topicConfig(DescribedTopicConfig config) {
        return new DescribeConfigsResourceResult()
                .setName(config.name())
                .setValue(config.value())
                .setConfigSource(TopicConfigConverter.source(config));
    }

    private static DescribeConfigsResourceResult brokerConfig(String name, String value) {
        return new DescribeConfigsResourceResult()
                .setName(name)
                .setValue(value)
                .setReadOnly(true)
                .setConfigSource(ConfigSource.STATIC_BROKER_CONFIG.id());
    }

    private static DescribeConfigsSynonym synonym(DescribeConfigsResourceResult config) {
        return new DescribeConfigsSynonym()
                .setName(config.name())
                .setValue(config.value())
                .setSource(config.configSource());
    }
}
