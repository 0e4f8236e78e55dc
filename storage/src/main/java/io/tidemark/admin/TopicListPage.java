package io.tidemark.admin;

import io.tidemark.topic.Topic;
import java.util.List;
import java.util.Optional;

/**
 * One page of the topic list.
 *
 * @param next page token for the next request; empty on the last page
 */
public record TopicListPage(List<Topic> topics, Optional<String> next) {
    public TopicListPage {
        topics = List.copyOf(topics);
    }
}
