package io.tidemark.admin;

import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.StoreLayout;
import io.tidemark.record.KafkaError;
import io.tidemark.record.ResultOrError;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.TopicConfig;
import java.time.Clock;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Refuses a config until the layout of the store says that every process knows it. Thread-safe. */
final class ConfigLayoutGate {
    /** Layout 3 knows the configs of these features, but not all of their values. */
    private static final int LAYOUT_OF_NEWER_TABLES = 4;

    private final StoreLayout layout;

    ConfigLayoutGate(ItemStore items, Clock clock) {
        this.layout = new StoreLayout(items, clock);
    }

    /** Returns {@code wanted}, or INVALID_CONFIG. Reads the store only if something is added that needs a layout. */
    ResultOrError<TopicConfig> check(TopicConfig current, TopicConfig wanted) {
        Map<String, Integer> added = layoutsByFeature(wanted);
        added.keySet().removeAll(layoutsByFeature(current).keySet());
        for (Map.Entry<String, Integer> feature : added.entrySet()) {
            int needed = feature.getValue();
            if (needed > ItemFormatVersion.CURRENT && !layout.reaches(needed)) {
                return ResultOrError.failure(
                        KafkaError.INVALID_CONFIG,
                        feature.getKey() + " needs layout " + needed + ", because a process of an earlier release"
                                + " would take the topic for damaged. Upgrade all processes, then run"
                                + " `tidemark migrate`.");
            }
        }
        return ResultOrError.of(wanted);
    }

    private static Map<String, Integer> layoutsByFeature(TopicConfig config) {
        Map<String, Integer> layouts = new TreeMap<>();
        Stream.concat(config.overrides().keySet().stream(), config.defaults().keySet().stream())
                .forEach(name -> layouts.put("The config " + name, TopicConfig.layoutNeededFor(name)));
        if (config.isTableEnabled() && config.isCompacted()) {
            layouts.put("A table of a compacted topic", LAYOUT_OF_NEWER_TABLES);
        }
        if (config.tableColumns().list().stream()
                .anyMatch(column -> column.zone().isPresent())) {
            layouts.put("A column with a zone", LAYOUT_OF_NEWER_TABLES);
        }
        return layouts;
    }
}
