package io.tidemark.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** Warns of calls that succeed, but may not do what the program means. Thread-safe. */
final class Warnings {
    private static final int MAX_REMEMBERED = 1000;

    /** What this process has warned of: a topic for its texts, a group for its wait, a search, or a topic and a group for their letters. */
    private static final Set<Object> WARNED = ConcurrentHashMap.newKeySet();

    /** Spares most texts the parser. */
    private static final Pattern LIKE_JSON =
            Pattern.compile("(?s)-?[\\d.]+([eE][+-]?\\d+)?|true|false|null|[\"\\[{].*[\"\\]}]");

    private Warnings() {}

    static void ofUnsetWait(String group) {
        once(
                List.of(group),
                "The group " + group + " sets no wait, so a short outage can use up all deliveries of a record."
                        + " Set tidemark.retry.backoff.ms with \"tidemark groups configure\", to 10s or 0.");
    }

    static void ifJson(String text, String topic) {
        if (isNew(topic)
                && LIKE_JSON.matcher(text.strip()).matches()
                && TopicRecord.parse(text).isPresent()) {
            once(
                    topic,
                    "A text for " + topic + " is valid JSON, so a read parses it: \"1.10\" gives a number."
                            + " To keep texts, use withForm(Form.TEXT).");
        }
    }

    static void ifUncompared(Cursor start, JsonNode uncompared) {
        if (uncompared.isMissingNode()) {
            return;
        }
        JsonNode example = uncompared.path("example");
        String mark = start.query().path("decimal_mark").asText("");
        String search = "In " + start.topic() + ", the filters on "
                + example.path("field").asText() + (mark.isEmpty() ? "" : " with a decimal " + mark);
        String offer = " For numbers such as 1,200 add decimalMark(\"point\"), and for 800,50 \"comma\".";
        once(
                search,
                search + " leave out records whose value could not be compared: " + uncompared.path("count")
                        + " so far, such as " + example.path("value") + "."
                        + (mark.isEmpty() && example.path("expected").asText().equals("number") ? offer : ""));
    }

    static void ifOfOtherTopic(TopicRecord letter, String topic, String group) {
        letter.headers().stream()
                .filter(header -> header.getKey().equals("__dlq.errors.topic"))
                .flatMap(header -> header.getValue().stream())
                .map(origin -> new String(origin, StandardCharsets.UTF_8))
                .filter(origin -> !origin.equals(topic))
                .forEach(origin -> once(
                        List.of(topic, group),
                        "The worker for the dead letters of " + topic
                                + " also finishes those of other topics with the group " + group + ", such as " + origin
                                + ". Give each topic its own group."));
    }

    /** @param partitions -1 leaves the number open, as in the API */
    static void ifSettingsDiffer(Api api, String topic, int partitions, Map<String, String> configs) {
        String path = "/topics/" + Api.segment(topic);
        List<String> differences = new ArrayList<>();
        try {
            int count = api.json("GET", path, null).path("partitions_count").asInt();
            if (partitions != -1 && count != partitions) {
                differences.add("partitions is " + count + ", not " + partitions);
            }
            JsonNode answer = configs.isEmpty() ? Json.object() : api.json("GET", path + "/configs", null);
            Map<String, String> found = new HashMap<>();
            for (JsonNode config : answer.path("data")) {
                found.put(config.path("name").asText(), config.path("value").asText("unset"));
            }
            configs.forEach((name, given) -> {
                String actual = found.getOrDefault(name, "unset");
                if (given != null && !meaning(actual).equals(meaning(given))) {
                    differences.add(name + " is " + actual + ", not " + given);
                }
            });
        } catch (TidemarkException e) {
            differences.add("its settings cannot be compared (" + e.reason() + ")");
        }
        if (!differences.isEmpty()) {
            String all = String.join("; ", differences);
            Api.LOG.log(Level.WARNING, "The topic " + topic + " exists, and create does not change it: " + all + ".");
        }
    }

    /** The server gives numbers, flags and lists in its own spelling. */
    private static Object meaning(String value) {
        String text = value.strip().replaceAll("\\s*,\\s*", ",");
        try {
            return text.matches("(?i)true|false") ? Boolean.valueOf(text) : Double.valueOf(text);
        } catch (NumberFormatException e) {
            return text;
        }
    }

    private static boolean isNew(Object subject) {
        return !WARNED.contains(subject) && WARNED.size() < MAX_REMEMBERED;
    }

    private static void once(Object subject, String message) {
        if (isNew(subject) && WARNED.add(subject)) {
            Api.LOG.log(Level.WARNING, message);
        }
    }
}
