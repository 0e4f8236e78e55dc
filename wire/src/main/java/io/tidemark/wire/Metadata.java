package io.tidemark.wire;

/**
 * Identifies a resource, as in Confluent's REST API v3.
 *
 * @param self The path of the resource's URL.
 * @param resourceName A unique name, such as {@code crn:///kafka=tidemark/topic=orders}.
 */
public record Metadata(String self, String resourceName) {}
