package io.tidemark.server.kafka.admin;

import static io.tidemark.server.kafka.network.ErrorTexts.shortened;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.server.kafka.permission.EntryPermissions;
import io.tidemark.topic.TopicName;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/** Helps to answer admin requests, which have one error for each topic or other resource. */
public final class AdminErrors {
    static final String REPEATED = "The request contains this entry more than once.";

    private AdminErrors() {}

    /** Returns the error of a result; {@link ApiError#NONE} for a success. */
    public static ApiError of(ResultOrError<?> result) {
        return result instanceof ResultOrError.Failure<?> refused
                ? new ApiError(
                        refused.details().error().code(),
                        shortened(refused.details().message()))
                : ApiError.NONE;
    }

    /** Checks the permission on the resource of some configs. Returns the error if it is denied. */
    static Optional<ApiError> denial(EntryPermissions permissions, ConfigResource resource) {
        return switch (resource.type()) {
            case TOPIC -> permissions.check(ResourceType.TOPIC, resource.name());
            case GROUP -> permissions.check(ResourceType.GROUP, resource.name());
            default -> permissions.check(ResourceType.CLUSTER, Resource.CLUSTER_NAME);
        };
    }

    /** Returns the keys that several entries have. Kafka refuses all of these entries. */
    static <T, K> Set<K> repeated(Collection<T> entries, Function<T, K> key) {
        Set<K> seen = new HashSet<>();
        return entries.stream().map(key).filter(each -> !seen.add(each)).collect(Collectors.toSet());
    }

    /** Parses the name of a topic that must exist. As in Kafka, an invalid name is just an unknown topic. */
    static ResultOrError<TopicName> existingName(String name) {
        ResultOrError<TopicName> parsed = TopicName.parse(name);
        return parsed instanceof ResultOrError.Failure<TopicName> refused
                ? ResultOrError.failure(
                        KafkaError.UNKNOWN_TOPIC_OR_PARTITION, refused.details().message())
                : parsed;
    }
}
