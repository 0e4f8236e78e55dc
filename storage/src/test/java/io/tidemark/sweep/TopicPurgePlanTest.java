package io.tidemark.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.PendingTopicPurge;
import io.tidemark.layout.PendingTopicPurge.Cause;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TopicPurgePlanTest {
    private static final TopicName NAME = new TopicName("orders");
    private static final TopicId ID = TopicId.parse("0f8fad5b-d9cb-469f-a165-70867728950e");
    private static final TopicId OTHER = TopicId.parse("7c9e6679-7425-40de-944b-e07fc1f90ae7");
    private static final Instant WRITTEN_AT = Instant.parse("2026-03-04T05:06:07.089Z");

    /**
     * Tests what maintenance does with a stored request to delete the items of a topic.
     *
     * <p>Columns: last operation on the topic; state of the topic; age of the request in ms; expected action. The state
     * {@code other} means that the topic is gone, and a different topic now has its name. 3600000 ms is one hour, the
     * time that maintenance waits for running operations.
     */
    @ParameterizedTest
    @CsvSource({
        "CREATING, live,     3599999, WAIT",
        "CREATING, live,     3600000, DELETE_ENTRY",
        "CREATING, none,     3599999, WAIT",
        "CREATING, none,     3600000, DELETE_ITEMS",
        "CREATING, other,    3599999, WAIT",
        "CREATING, other,    3600000, DELETE_ITEMS",
        "CREATING, deleting, 3600000, DELETE_ITEMS",
        "DELETING, live,     3599999, WAIT",
        "DELETING, live,     3600000, DELETE_ENTRY",
        "DELETING, none,           0, DELETE_ITEMS",
        "DELETING, other,          0, DELETE_ITEMS",
        "DELETING, deleting, 3599999, WAIT",
        "DELETING, deleting, 3600000, DELETE_ITEMS",
        "PURGED,   none,     3599999, WAIT",
        "PURGED,   none,     3600000, DELETE_ITEMS_AND_ENTRY",
        "PURGED,   other,    3600000, DELETE_ITEMS_AND_ENTRY",
        "PURGED,   live,     3600000, DELETE_ENTRY",
    })
    void purgePlanDependsOnTopicStateAndElapsedTime(Cause cause, String topic, long ageMs, TopicPurgePlan expected) {
        PendingTopicPurge entry = new PendingTopicPurge(ID, NAME, 3, cause, WRITTEN_AT);

        assertThat(TopicPurgePlan.of(entry, topic(topic), WRITTEN_AT.plusMillis(ageMs)))
                .isEqualTo(expected);
    }

    private static Optional<Topic> topic(String state) {
        TopicId id = state.equals("other") ? OTHER : ID;
        return state.equals("none")
                ? Optional.empty()
                : Optional.of(new Topic(
                        NAME, id, 3, TopicConfig.DEFAULTS, WRITTEN_AT, state.equals("deleting"), Optional.empty()));
    }
}
