package io.tidemark.queue.group;

import io.tidemark.common.ResultOrError;
import io.tidemark.topic.ConfigType;
import io.tidemark.topic.DeadLetterNames;
import io.tidemark.topic.TopicName;
import java.util.Optional;

/** The name of a topic for dead letters, or an empty text for none. The prefix keeps them out of all other topics. */
final class DeadLetterTopicType implements ConfigType {
    @Override
    public Optional<String> normalized(String given) {
        return Optional.of(given.trim())
                .filter(name -> name.isEmpty()
                        || (DeadLetterNames.isForQueues(name)
                                && TopicName.parse(name) instanceof ResultOrError.Success));
    }

    @Override
    public String expected() {
        return "a topic name that begins with '" + DeadLetterNames.QUEUE_PREFIX + "', or an empty string";
    }
}
