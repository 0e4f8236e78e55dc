package io.tidemark.cli.records;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.api.search.Condition;
import io.tidemark.client.page.Payload;
import io.tidemark.client.page.ReadRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds the fields of a record by paths of {@code --where}. Numbers keep their spelling. The page does the same, in fields.js. */
final class RecordFields {
    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .build();

    private final List<String> paths;
    private final Set<String> wanted;

    /** For the path of an object, the paths of its fields that are wanted or lead to one. A name can have dots. */
    private final Map<String, Map<String, String>> parents = new HashMap<>();

    RecordFields(List<String> names) {
        paths = names.stream().map(Condition::fullPath).toList();
        wanted = new HashSet<>(paths);
        for (String path : paths) {
            for (int dot = path.indexOf('.'); dot >= 0; dot = path.indexOf('.', dot + 1)) {
                Map<String, String> inner = parents.computeIfAbsent(path.substring(0, dot), any -> new HashMap<>());
                for (int end = dot + 1; end <= path.length(); end++) {
                    if (end == path.length() || path.charAt(end) == '.') {
                        inner.put(path.substring(dot + 1, end), path.substring(0, end));
                    }
                }
            }
        }
    }

    /** Returns the JSON of each field, on one line. Several values, as in an array of objects, become an array. */
    List<Optional<String>> find(ReadRecord record) {
        Map<String, List<String>> found = new HashMap<>();
        collect("key", record.key(), found);
        collect("value", record.value(), found);
        for (JsonNode header : parents.containsKey("headers") ? record.headers() : List.<JsonNode>of()) {
            boolean isBinary = !header.has("text") && header.hasNonNull("value");
            JsonNode shown =
                    isBinary ? TextNode.valueOf("base64:" + header.path("value").asText()) : header.get("text");
            add(found, "headers." + header.path("name").asText(), String.valueOf(shown));
        }
        List<Optional<String>> fields = new ArrayList<>(paths.size());
        for (String path : paths) {
            fields.add(Optional.ofNullable(found.get(path))
                    .map(all -> all.size() == 1 ? all.get(0) : "[" + String.join(",", all) + "]"));
        }
        return fields;
    }

    private void collect(String name, Payload part, Map<String, List<String>> found) {
        if (parents.containsKey(name) && !collectInside(name, part.shown(), found)) {
            found.keySet().removeIf(path -> path.startsWith(name));
        }
        if (wanted.contains(name) && !part.isNull()) {
            add(found, name, TextNode.valueOf(part.shown()).toString());
        }
    }

    /** Returns whether the text is JSON. */
    private boolean collectInside(String name, String text, Map<String, List<String>> found) {
        try (JsonParser json = JSON.createParser(text)) {
            json.nextToken();
            collectInside(name, json, text, found);
            return json.nextToken() == null;
        } catch (IOException notJson) {
            return false;
        }
    }

    /** Reads the value at which the parser stands, and which has this path. */
    private void collectInside(String path, JsonParser json, String text, Map<String, List<String>> found)
            throws IOException {
        if (json.isExpectedStartArrayToken()) {
            while (json.nextToken() != JsonToken.END_ARRAY) {
                collectInside(path, json, text, found);
            }
        } else if (json.isExpectedStartObjectToken()) {
            Map<String, String> steps = parents.getOrDefault(path, Map.of());
            while (json.nextToken() != JsonToken.END_OBJECT) {
                String inner = steps.getOrDefault(json.currentName(), "");
                boolean isContainer = json.nextToken().isStructStart();
                int start = (int) json.currentTokenLocation().getCharOffset();
                if (parents.containsKey(inner)) {
                    collectInside(inner, json, text, found);
                }
                json.skipChildren();
                if (wanted.contains(inner)) {
                    json.finishToken();
                    String value =
                            text.substring(start, (int) json.currentLocation().getCharOffset());
                    add(found, inner, isContainer ? value.replaceAll("[\\r\\n\\t]\\s*", "") : value);
                }
            }
        }
    }

    private static void add(Map<String, List<String>> found, String path, String json) {
        found.computeIfAbsent(path, any -> new ArrayList<>(1)).add(json);
    }
}
