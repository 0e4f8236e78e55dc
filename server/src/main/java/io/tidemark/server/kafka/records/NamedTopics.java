package io.tidemark.server.kafka.records;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.record.KafkaError;
import io.tidemark.record.ResultOrError;
import io.tidemark.server.kafka.network.ResponseSize;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.util.HashMap;
import java.util.Map;

/**
 * Reads the topics that one request names, as they are now. A few are read one by one. For more, it reads the list of
 * all topics, so that the cost follows what is stored, and not what a client asks. Not thread-safe.
 */
public final class NamedTopics {
    /** So many single topics cost as many read units as a list of about 2,000. */
    private static final int FEW = 100;

    private final TopicAdmin topics;
    private final boolean isListed;
    private final Map<TopicName, ResultOrError<Topic>> found = new HashMap<>();

    /** @param count how many names the caller may ask for */
    public NamedTopics(TopicAdmin topics, int count, ResponseSize size) {
        this.topics = topics;
        this.isListed = count > FEW;
        if (isListed) {
            size.allTopics(topics).forEach(topic -> found.put(topic.name(), ResultOrError.of(topic)));
        }
    }

    /** Works like {@link #get}. As in Kafka's requests for groups, an invalid name is just an unknown topic. */
    public ResultOrError<Topic> existing(String name) {
        return TopicName.parse(name) instanceof ResultOrError.Success<TopicName> valid ? get(valid.value()) : unknown();
    }

    /** Returns the topic, or UNKNOWN_TOPIC_OR_PARTITION. */
    public ResultOrError<Topic> get(TopicName name) {
        return found.computeIfAbsent(name, unread -> isListed ? unknown() : topics.describe(name));
    }

    private static ResultOrError<Topic> unknown() {
        return ResultOrError.failure(KafkaError.UNKNOWN_TOPIC_OR_PARTITION, "The topic does not exist.");
    }
}
