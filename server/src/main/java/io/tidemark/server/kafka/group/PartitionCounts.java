package io.tidemark.server.kafka.group;

import io.tidemark.server.kafka.network.ClientPattern;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.errors.InvalidRegularExpression;

/**
 * The topics that the coordinator knows.
 *
 * @param version changes whenever {@code byName} does
 */
record PartitionCounts(long version, Map<String, Integer> byName) {
    /** Returns 0 for an unknown topic. */
    int of(String topic) {
        return byName.getOrDefault(topic, 0);
    }

    List<String> matching(String pattern) {
        try {
            return byName.keySet().stream()
                    .filter(ClientPattern.of(pattern).compile())
                    .toList();
        } catch (InvalidRegularExpression storedByEarlierRelease) {
            return List.of();
        }
    }
}
