package io.tidemark.server.kafka.records;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.admin.TopicListPage;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.record.UnreadableDataException;
import io.tidemark.server.kafka.network.ResponseSize;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the topics that one request names, as they are now. A few are read one by one. For more, it reads the list of
 * all topics, as far as that is cheaper. So a long request costs at most about as much as that list. Not thread-safe.
 */
public final class NamedTopics {
    private static final int FEW = 20;

    /** A full page of the list costs about as many read units as this many single topics. */
    private static final int TOPICS_FOR_A_PAGE = 50;

    private static final Logger LOG = LoggerFactory.getLogger(NamedTopics.class);

    private final TopicAdmin topics;
    private final Map<TopicName, ResultOrError<Topic>> found = new HashMap<>();
    private boolean isListed;

    /** @param count how many names the caller may ask for */
    public NamedTopics(TopicAdmin topics, long count, ResponseSize size) {
        this.topics = topics;
        Optional<String> next = Optional.empty();
        try {
            for (long left = count; left > FEW && !isListed; left -= TOPICS_FOR_A_PAGE) {
                TopicListPage page = size.pageOfTopics(topics, next);
                page.topics().forEach(topic -> found.put(topic.name(), ResultOrError.of(topic)));
                next = page.next();
                isListed = next.isEmpty();
            }
        } catch (UnreadableDataException e) {
            // A damaged topic must fail only the requests that name it.
            LOG.debug("reading topics one by one, because the topic list contains a damaged topic", e);
        }
    }

    /** Holds topics that the caller has just listed, and reads no more. */
    public NamedTopics(TopicAdmin topics, List<Topic> all) {
        this.topics = topics;
        this.isListed = true;
        all.forEach(topic -> found.put(topic.name(), ResultOrError.of(topic)));
    }

    /** Works like {@link #get}. As in Kafka's requests for groups, an invalid name is just an unknown topic. */
    public ResultOrError<Topic> existing(String name) {
        return TopicName.parse(name) instanceof ResultOrError.Success<TopicName> valid
                ? get(valid.value())
                : unknown(name);
    }

    /** Returns the topic, or UNKNOWN_TOPIC_OR_PARTITION. */
    public ResultOrError<Topic> get(TopicName name) {
        return found.computeIfAbsent(name, _ -> isListed ? unknown(name.value()) : topics.describe(name));
    }

    private static ResultOrError<Topic> unknown(String name) {
        return ResultOrError.failure(KafkaError.UNKNOWN_TOPIC_OR_PARTITION, "There is no topic " + name + ".");
    }
}
