package io.tidemark.cli.manage;

import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.Listing;
import io.tidemark.wire.ConfigChange;
import io.tidemark.wire.GroupConfigChanges;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The configs that a command sets, and those that it gives their defaults. */
record ConfigChanges(Map<String, String> values, List<String> resets) {
    /** Takes the arguments of a command, which are null if the user has given none. Explains times without a unit. */
    static ConfigChanges of(@Nullable Map<String, String> values, @Nullable List<String> resets, Listing listing) {
        Map<String, String> typed = Objects.requireNonNullElse(values, Map.of());
        TypedConfigs.meaningsOfBareTimes(typed).forEach(listing::warn);
        return new ConfigChanges(TypedConfigs.withNumbers(typed), Objects.requireNonNullElse(resets, List.of()));
    }

    boolean isEmpty() {
        return values.isEmpty() && resets.isEmpty();
    }

    /** Returns the call that changes the topic or the group with this path. It requires no confirmation. */
    ApiCall callFor(String path) {
        return ApiCall.json("POST", path + "/configs:alter", new GroupConfigChanges(data(), /* validateOnly= */ false))
                .repeatable();
    }

    List<ConfigChange> data() {
        List<ConfigChange> changes = new ArrayList<>();
        values.forEach((name, value) -> changes.add(ConfigChange.set(name, value)));
        resets.forEach(name -> changes.add(ConfigChange.reset(name)));
        return changes;
    }
}
