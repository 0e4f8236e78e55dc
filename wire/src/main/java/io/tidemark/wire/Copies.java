package io.tidemark.wire;

import java.util.List;

/**
 * The other topics and Iceberg tables that may hold copies of a topic's records.
 *
 * @param topicsWithTable The topics that have an Iceberg table, among this topic and the topics named like those in
 *     {@code dead_letter_topics}. The list can include deleted topics and damaged tables.
 * @param deadLetterTopics All topics named {@code dlq.*} or {@code TOPIC.SUBSCRIPTION.dead}, and the dead-letter topics
 *     of the latter. A dead letter's headers identify its source topic.
 * @param hiddenDeadLetterTopics The number of additional dead-letter topics that the caller is not allowed to see.
 */
public record Copies(
        List<String> topicsWithTable,
        List<String> deadLetterTopics,
        @Range(min = 0) int hiddenDeadLetterTopics) {}
