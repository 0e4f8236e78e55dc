package io.tidemark.server.kafka.permission;

import static org.apache.kafka.common.resource.ResourceType.TOPIC;

import io.tidemark.api.invocation.Permissions;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Checks the topics, groups and other entries of one request, for the operation that {@link RequestPermissions} gives.
 * A handler must check an entry before it looks for it, or the answer would tell whether it exists. Thread-safe.
 */
public final class EntryPermissions {
    private final Permissions caller;
    private final AclOperation operation;
    private final Set<ResourceType> types;

    EntryPermissions(Permissions caller, AclOperation operation, Set<ResourceType> types) {
        this.caller = caller;
        this.operation = operation;
        this.types = types;
    }

    /** Checks an entry that the caller has named. A denial is logged and counted. */
    public boolean allows(ResourceType type, String name) {
        return caller.allows(operation, inRule(type), name);
    }

    /** Checks an entry that the server has found, for example for a list. A denial is no event. */
    public boolean allowsQuietly(ResourceType type, String name) {
        return caller.allowsQuietly(operation, inRule(type), name);
    }

    /** Like {@link #allows}, but returns the error for a denied entry. */
    public Optional<ApiError> check(ResourceType type, String name) {
        return allows(type, name) ? Optional.empty() : Optional.of(denial(type));
    }

    /** Refuses the whole request if one of these topics is denied. */
    public void requireTopics(Collection<String> names) {
        if (!names.stream().allMatch(name -> allows(TOPIC, name))) {
            throw denial(TOPIC).exception();
        }
    }

    /** Checks a topic, and then parses its name. */
    public ResultOrError<TopicName> topic(String name) {
        return allows(TOPIC, name) ? TopicName.parse(name) : deniedTopic();
    }

    /**
     * Checks a topic and looks it up. An id is looked up first, because permissions are given by name.
     *
     * @param id the id; {@link Uuid#ZERO_UUID} if the request has only the name
     */
    public ResultOrError<Topic> topic(String name, Uuid id, Supplier<ResultOrError<Topic>> lookUp) {
        if (id.equals(Uuid.ZERO_UUID)) {
            return allows(TOPIC, name) ? lookUp.get() : deniedTopic();
        }
        return lookUp.get()
                .then(found -> allows(TOPIC, found.name().value()) ? ResultOrError.of(found) : deniedTopic());
    }

    /** Returns the same checks for DESCRIBE, which decides how much a denial may tell. */
    public EntryPermissions toDescribe() {
        return new EntryPermissions(caller, AclOperation.DESCRIBE, types);
    }

    public <T> ResultOrError<T> deniedTopic() {
        return ResultOrError.failure(
                KafkaError.TOPIC_AUTHORIZATION_FAILED, denial(TOPIC).message());
    }

    public ApiError denial(ResourceType type) {
        return PermissionRule.denial(operation, type);
    }

    private ResourceType inRule(ResourceType type) {
        if (!types.contains(type)) {
            throw new IllegalArgumentException("the rule of this request has no permission on each " + type);
        }
        return type;
    }
}
