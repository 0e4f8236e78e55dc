package io.tidemark.wire;

import java.util.List;
import java.util.Optional;

/**
 * The permissions of the caller.
 *
 * @param mayCreateTopics True if there is at least one name with which the caller may create a topic.
 * @param mayCreateQueues True if the caller may read at least one topic and one group.
 * @param mayRegisterSchemas True if the caller may write to at least one topic.
 * @param topicOperations Present only with the parameter {@code topic_name}.
 * @param groupOperations Present only with the parameter {@code group_id}.
 */
@ResourceKind("Rights")
@Schema(name = "Rights")
public record CallerPermissions(
        Metadata metadata,
        boolean mayCreateTopics,
        boolean mayCreateQueues,
        boolean mayRegisterSchemas,
        List<String> clusterOperations,
        Optional<List<String>> topicOperations,
        Optional<List<String>> groupOperations)
        implements Resource {}
