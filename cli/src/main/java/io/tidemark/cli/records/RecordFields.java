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
import java.util.List;
import java.util.Map;

/** Finds fields by paths of {@code --where}, as the page's fields.js does. Numbers keep their spelling. Not thread-safe. */
final class RecordFields {
    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .build();

    private final Map<String, Field> byPath = new HashMap<>();
    private final List<Field> columns;

    /** A path that is wanted, or that leads to one. */
    private static final class Field {
        /** A name can have dots, so several names can lead to one field. */
        final Map<String, Field> inner = new HashMap<>();

        /** The JSON of its values in the present record. */
        final List<String> found = new ArrayList<>();

        boolean isWanted;
    }

    RecordFields(List<String> names) {
        columns = names.stream().map(Condition::fullPath).map(this::want).toList();
    }

    private Field want(String path) {
        for (int dot = path.indexOf('.'); dot >= 0; dot = path.indexOf('.', dot + 1)) {
            for (int end = dot + 1; end <= path.length(); end++) {
                if (end == path.length() || path.charAt(end) == '.') {
                    at(path.substring(0, dot)).inner.put(path.substring(dot + 1, end), at(path.substring(0, end)));
                }
            }
        }
        at(path).isWanted = true;
        return at(path);
    }

    private Field at(String path) {
        return byPath.computeIfAbsent(path, any -> new Field());
    }

    /** Returns the JSON of each field on one line, or an empty text. Several values, as in an array of objects, become an array. */
    String[] find(ReadRecord record) {
        collect(at("key"), record.key());
        collect(at("value"), record.value());
        if (!at("headers").inner.isEmpty()) {
            record.headers().forEach(this::collect);
        }
        String[] fields = new String[columns.size()];
        for (int i = 0; i < fields.length; i++) {
            List<String> all = columns.get(i).found;
            fields[i] = all.size() == 1 ? all.get(0) : all.isEmpty() ? "" : "[" + String.join(",", all) + "]";
        }
        columns.forEach(field -> field.found.clear());
        return fields;
    }

    private void collect(JsonNode header) {
        Field field = at("headers").inner.get(header.path("name").asText());
        if (field != null && field.isWanted) {
            boolean isBinary = !header.has("text") && header.hasNonNull("value");
            JsonNode shown =
                    isBinary ? TextNode.valueOf("base64:" + header.path("value").asText()) : header.get("text");
            field.found.add(String.valueOf(shown));
        }
    }

    private static void collect(Field part, Payload payload) {
        if (!part.inner.isEmpty() && !collectInside(part, payload.shown())) {
            part.inner.values().forEach(field -> field.found.clear());
        }
        if (part.isWanted && !payload.isNull()) {
            part.found.add(TextNode.valueOf(payload.shown()).toString());
        }
    }

    /** Returns whether the text is JSON. */
    private static boolean collectInside(Field part, String text) {
        try (JsonParser json = JSON.createParser(text)) {
            json.nextToken();
            collectInside(part, json, text);
            return json.nextToken() == null;
        } catch (IOException notJson) {
            return false;
        }
    }

    /** Reads the value at which the parser stands. */
    private static void collectInside(Field outer, JsonParser json, String text) throws IOException {
        if (json.isExpectedStartArrayToken()) {
            while (json.nextToken() != JsonToken.END_ARRAY) {
                collectInside(outer, json, text);
            }
        } else if (json.isExpectedStartObjectToken()) {
            while (json.nextToken() != JsonToken.END_OBJECT) {
                Field field = outer.inner.get(json.currentName());
                boolean isContainer = json.nextToken().isStructStart();
                int start = (int) json.currentTokenLocation().getCharOffset();
                if (field != null && !field.inner.isEmpty()) {
                    collectInside(field, json, text);
                }
                json.skipChildren();
                if (field != null && field.isWanted) {
                    json.finishToken();
                    String found =
                            text.substring(start, (int) json.currentLocation().getCharOffset());
                    field.found.add(isContainer ? found.replaceAll("[\\r\\n\\t]\\s*", "") : found);
                }
            }
        }
    }
}
