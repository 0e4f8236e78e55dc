package io.tidemark.server.kafka.records;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.common.ResultOrError;
import io.tidemark.server.kafka.permission.EntryPermissions;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.util.UUID;
import org.apache.kafka.common.Uuid;

/** Finds the name of the topic in a request. Newer requests contain the id of the topic, and older ones its name. */
public final class TopicNameResolver {
    private final TopicAdmin topics;

    public TopicNameResolver(TopicAdmin topics) {
        this.topics = topics;
    }

    /**
     * Returns the name of a topic that the caller may use. The errors are TOPIC_AUTHORIZATION_FAILED,
     * INVALID_TOPIC_EXCEPTION for an invalid name, and UNKNOWN_TOPIC_ID for an unknown id.
     *
     * @param id the id; {@link Uuid#ZERO_UUID} if the request contains a name
     */
    public ResultOrError<TopicName> name(String name, Uuid id, EntryPermissions permissions) {
        if (id.equals(Uuid.ZERO_UUID)) {
            return permissions.topic(name);
        }
        return permissions.topic(name, id, () -> topics.find(id(id))).map(Topic::name);
    }

    public static TopicId id(Uuid id) {
        return new TopicId(new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits()));
    }

    public static Uuid uuid(TopicId id) {
        return new Uuid(id.value().getMostSignificantBits(), id.value().getLeastSignificantBits());
    }
}
