package io.tidemark.client;

import io.tidemark.wire.TopicConfigList;
import io.tidemark.wire.TopicData;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares the settings that {@code create} was given with those of the topic that exists. */
final class Settings {
    private static final String POLICY = "cleanup.policy";
    private static final String TIME = "retention.ms";

    private Settings() {}

    /**
     * Throws if the topic retains less data than requested, and warns of other differences.
     *
     * @param partitions -1 leaves the number open, as in the API
     */
    static void compare(Api api, String topic, int partitions, Map<String, String> configs) {
        String path = "/topics/" + Api.segment(topic);
        List<String> differences = new ArrayList<>();
        Map<String, String> asked = new HashMap<>(configs);
        asked.values().removeIf(given -> given == null);
        Map<String, String> found = new HashMap<>();
        try {
            int count = api.get(path, TopicData.class).partitionsCount();
            if (partitions != -1 && count != partitions) {
                differences.add("partitions is " + count + ", not " + partitions);
            }
            if (!asked.isEmpty()) {
                api.get(path + "/configs", TopicConfigList.class)
                        .data()
                        .forEach(config -> found.put(config.name(), config.value()));
            }
            asked.forEach((name, given) -> {
                String actual = found.getOrDefault(name, "unset");
                if (!normalized(actual).equals(normalized(given))) {
                    differences.add(name + " is " + actual + ", not " + given);
                }
            });
        } catch (TidemarkException e) {
            if (e.status() != 403) {
                throw e;
            }
            differences.add("its settings cannot be compared (" + e.reason() + ")");
        }
        String less = configsThatRetainLess(found, asked)
                .map(name -> name + " is " + found.get(name))
                .collect(Collectors.joining("; "));
        if (!less.isEmpty()) {
            throw new TidemarkException(
                    "The topic " + topic + " exists, and retains less data than create requests: " + less
                            + ". Change that with \"tidemark topics configure\", or pass the current settings of the topic.");
        }
        if (!differences.isEmpty()) {
            String all = String.join("; ", differences);
            Api.LOG.log(Level.WARNING, "The topic " + topic + " exists, and create does not change it: " + all + ".");
        }
    }

    /**
     * Returns the configs that would delete records that the caller wants to keep. A caller who requests a retention
     * time is assumed to want no other limit.
     */
    private static Stream<String> configsThatRetainLess(Map<String, String> found, Map<String, String> asked) {
        String policy = found.getOrDefault(POLICY, "");
        String wanted = asked.getOrDefault(POLICY, "delete");
        Map<String, String> limits = wanted.contains("delete") ? asked : Map.of(TIME, "-1");
        Stream<String> lower = Stream.of(TIME, "retention.bytes")
                .filter(name -> policy.contains("delete") && (limits.containsKey(TIME) || limits.containsKey(name)))
                .filter(name -> limit(found.get(name)) < limit(limits.get(name)));
        boolean compacts = policy.contains("compact")
                && !wanted.contains("compact")
                && (asked.containsKey(TIME) || asked.containsKey(POLICY));
        return compacts ? Stream.concat(lower, Stream.of(POLICY)) : lower;
    }

    private static double limit(@Nullable String value) {
        return value != null && normalized(value) instanceof Double number && number >= 0
                ? number
                : Double.POSITIVE_INFINITY;
    }

    /** Normalizes a value, because the server can format numbers, booleans and lists differently than the caller. */
    private static Object normalized(String value) {
        String text = value.strip().replaceAll("\\s*,\\s*", ",");
        try {
            return text.matches("(?i)true|false") ? Boolean.valueOf(text) : Double.valueOf(text);
        } catch (NumberFormatException _) {
            return text;
        }
    }
}
