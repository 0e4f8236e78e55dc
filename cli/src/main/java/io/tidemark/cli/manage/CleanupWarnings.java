package io.tidemark.cli.manage;

import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What a new cleanup policy does to stored records, although the command does not say so. */
final class CleanupWarnings {
    private static final String POLICY = "cleanup.policy";

    private CleanupWarnings() {}

    /** Reads the topic's configs, so call this before the changes apply. */
    static List<String> of(ApiClient api, String topic, ConfigChanges changes) {
        if (!changes.names(POLICY)) {
            return List.of();
        }
        String policy = changes.values().getOrDefault(POLICY, "delete");
        String unknown = "A new cleanup.policy can start retention, or stop recent erasures. Check the configs of "
                + topic + ".";
        return TopicLeftovers.unlessRefused(unknown, () -> {
            Map<String, String> before = new HashMap<>();
            api.list(ApiCall.topicPath(topic) + "/configs")
                    .forEach(config -> before.put(
                            config.path("name").asText(), config.path("value").asText()));
            String oldPolicy = before.getOrDefault(POLICY, "delete");
            boolean startsRetention = policy.contains("delete") && !oldPolicy.contains("delete");
            List<String> warnings = new ArrayList<>();
            for (String limit : List.of("retention.ms", "retention.bytes")) {
                String value = before.getOrDefault(limit, "-1");
                if (startsRetention && !changes.names(limit) && !value.startsWith("-")) {
                    warnings.add("Maintenance now deletes the records beyond " + limit + "=" + value
                            + ". To keep them, run at once: tidemark topics configure " + topic + " " + limit + "=-1");
                }
            }
            if (oldPolicy.contains("compact") && !policy.contains("compact")) {
                warnings.add("Without compaction, tombstones no longer erase. Repeat each recent erasure of " + topic
                        + " with \"tidemark erase --history\", even if it had that option.");
            }
            return warnings;
        });
    }
}
