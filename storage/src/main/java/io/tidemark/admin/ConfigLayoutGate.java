package io.tidemark.admin;

import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.StoreLayout;
import io.tidemark.record.KafkaError;
import io.tidemark.record.ResultOrError;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.TopicConfig;
import java.time.Clock;
import java.util.Set;
import java.util.TreeSet;

/** Refuses a config until the layout of the store says that every process knows it. Thread-safe. */
final class ConfigLayoutGate {
    private final StoreLayout layout;

    ConfigLayoutGate(ItemStore items, Clock clock) {
        this.layout = new StoreLayout(items, clock);
    }

    /** Returns {@code wanted}, or INVALID_CONFIG. Reads the store only if a config is added that needs a layout. */
    ResultOrError<TopicConfig> check(TopicConfig current, TopicConfig wanted) {
        Set<String> added = names(wanted);
        added.removeAll(names(current));
        for (String name : added) {
            int needed = TopicConfig.layoutNeededFor(name);
            if (needed > ItemFormatVersion.CURRENT && !layout.reaches(needed)) {
                return ResultOrError.failure(
                        KafkaError.INVALID_CONFIG,
                        "The config " + name + " needs layout " + needed + ", because a process of an earlier release"
                                + " would take the topic for damaged. Upgrade all processes, then run"
                                + " `tidemark migrate`.");
            }
        }
        return ResultOrError.of(wanted);
    }

    private static Set<String> names(TopicConfig config) {
        Set<String> names = new TreeSet<>(config.overrides().keySet());
        names.addAll(config.defaults().keySet());
        return names;
    }
}
