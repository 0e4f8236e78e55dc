package io.tidemark.queue.group;

import io.tidemark.common.ResultOrError;
import io.tidemark.topic.ConfigType;
import io.tidemark.topic.TopicName;
import java.util.Optional;

/** The name of a topic for dead letters, or an empty text for none. The prefix keeps them out of all other topics. */
final class DeadLetterTopicName implements ConfigType {
    private static final String PREFIX = "dlq.";

    @Override
    public Optional<String> normalized(String given) {
        return Optional.of(given.trim())
                .filter(name -> name.isEmpty()
                        || (name.startsWith(PREFIX) && TopicName.parse(name) instanceof ResultOrError.Success));
    }

    @Override
    public String expected() {
        return "a topic name that begins with '" + PREFIX + "', or nothing";
    }
}
