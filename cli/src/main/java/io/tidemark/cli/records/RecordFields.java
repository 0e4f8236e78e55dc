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
import java.util.List;
import java.util.Optional;

/** Finds a field of a record by a path of {@code --where}. Numbers keep their spelling. The page does the same, in fields.js. */
final class RecordFields {
    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .build();

    private RecordFields() {}

    /** Returns the JSON of a field, on one line. Several values, as in an array of objects, become an array. */
    static Optional<String> find(ReadRecord record, String name) {
        String path = Condition.fullPath(name);
        List<String> found = new ArrayList<>();
        if (path.startsWith("headers.")) {
            for (JsonNode header : record.headers()) {
                if (path.equals("headers." + header.path("name").asText())) {
                    boolean isBinary = !header.has("text") && header.hasNonNull("value");
                    found.add(String.valueOf(
                            isBinary
                                    ? TextNode.valueOf(
                                            "base64:" + header.path("value").asText())
                                    : header.get("text")));
                }
            }
        } else {
            Payload part = path.startsWith("key") ? record.key() : record.value();
            if (!path.contains(".")) {
                return part.isNull()
                        ? Optional.empty()
                        : Optional.of(TextNode.valueOf(part.shown()).toString());
            }
            String text = part.shown();
            try (JsonParser json = JSON.createParser(text)) {
                json.nextToken();
                collect(json, text, path.substring(path.indexOf('.')), found);
                if (json.nextToken() != null) {
                    return Optional.empty();
                }
            } catch (IOException notJson) {
                return Optional.empty();
            }
        }
        return found.size() > 1
                ? Optional.of("[" + String.join(",", found) + "]")
                : found.stream().findFirst();
    }

    /** Reads the value at which the parser stands. The rest of the path is empty, or begins with a dot. */
    private static void collect(JsonParser json, String text, String rest, List<String> found) throws IOException {
        if (rest.isEmpty()) {
            int start = (int) json.currentTokenLocation().getCharOffset();
            json.skipChildren().finishToken();
            found.add(text.substring(start, (int) json.currentLocation().getCharOffset())
                    .replaceAll("[\\r\\n\\t]\\s*", ""));
        } else if (json.isExpectedStartArrayToken()) {
            while (json.nextToken() != JsonToken.END_ARRAY) {
                collect(json, text, rest, found);
            }
        } else if (json.isExpectedStartObjectToken()) {
            while (json.nextToken() != JsonToken.END_OBJECT) {
                String step = "." + json.currentName();
                json.nextToken();
                if (rest.equals(step) || rest.startsWith(step + ".")) {
                    collect(json, text, rest.substring(step.length()), found);
                } else {
                    json.skipChildren();
                }
            }
        }
    }
}
