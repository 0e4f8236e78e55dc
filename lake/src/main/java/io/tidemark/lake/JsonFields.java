package io.tidemark.lake;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds the fields at some JSON Pointers in one pass over a JSON text. Not thread-safe. */
final class JsonFields {
    private static final int MAX_DEPTH = 1_000;

    /** The log limits the size of a value. A long field must not keep the other fields from their columns. */
    private static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(MAX_DEPTH)
                    .maxNumberLength(Integer.MAX_VALUE)
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .build())
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    private final Node root = new Node();
    private final @Nullable String[] found;
    private final boolean[] isPresent;
    private final @Nullable String[] capitalized;

    /**
     * A location in the JSON text, with the numbers of the pointers that end here, and of all that pass or end here.
     */
    private static final class Node {
        final Map<String, Node> children = new HashMap<>();
        final List<Integer> ending = new ArrayList<>();
        final List<Integer> passing = new ArrayList<>();
    }

    JsonFields(List<String> pointers) {
        found = new String[pointers.size()];
        isPresent = new boolean[pointers.size()];
        capitalized = new String[pointers.size()];
        for (int i = 0; i < pointers.size(); i++) {
            Node node = root;
            node.passing.add(i);
            for (String step : pointers.get(i).substring(1).split("/", -1)) {
                node = node.children.computeIfAbsent(step.replace("~1", "/").replace("~0", "~"), _ -> new Node());
                node.passing.add(i);
            }
            node.ending.add(i);
        }
    }

    /** Reads a text, whose fields {@link #text} then returns. Returns the reason if it cannot be read. */
    Optional<String> read(String text) {
        Arrays.fill(isPresent, false);
        Arrays.fill(capitalized, null);
        char[] json = (text.startsWith("\uFEFF") ? text.substring(1) : text).toCharArray();
        try (JsonParser parser = JSON.createParser(json)) {
            if (parser.nextToken() != null) {
                visit(root, parser, json);
                if (parser.nextToken() == null) {
                    return Optional.empty();
                }
            }
            return Optional.of("not JSON");
        } catch (StreamConstraintsException _) {
            return Optional.of("nested deeper than " + MAX_DEPTH + " levels");
        } catch (IOException _) {
            return Optional.of("not JSON");
        }
    }

    /**
     * Returns the content of a string, or the JSON text of any other value as it was written. Returns null if the field
     * is missing or null.
     */
    @Nullable
    String text(int pointer) {
        return found[pointer];
    }

    /** If the field is missing, returns the name of one that differs from it only by capital letters, or else null. */
    @Nullable
    String capitalizedName(int pointer) {
        return isPresent[pointer] ? null : capitalized[pointer];
    }

    private void visit(@Nullable Node node, JsonParser parser, char[] json) throws IOException {
        if (node == null) {
            parser.skipChildren();
            return;
        }
        // If an object has a name twice, the last one counts.
        for (int pointer : node.passing) {
            found[pointer] = null;
        }
        JsonToken token = parser.currentToken();
        String text = null;
        if (token.isStructStart()) {
            int start = (int) parser.currentLocation().getCharOffset() - 1;
            visitChildren(node, parser, json);
            if (!node.ending.isEmpty()) {
                text = new String(json, start, (int) parser.currentLocation().getCharOffset() - start);
            }
        } else if (token != JsonToken.VALUE_NULL) {
            text = parser.getText();
        }
        for (int pointer : node.ending) {
            found[pointer] = text;
            isPresent[pointer] = true;
        }
    }

    private void visitChildren(Node node, JsonParser parser, char[] json) throws IOException {
        if (node.children.isEmpty()) {
            parser.skipChildren();
        } else if (parser.currentToken() == JsonToken.START_OBJECT) {
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                String name = parser.currentName();
                Node child = node.children.get(name);
                Node meant = child == null ? node.children.get(name.toLowerCase(Locale.ROOT)) : null;
                if (meant != null) {
                    meant.ending.forEach(pointer -> capitalized[pointer] = name);
                }
                parser.nextToken();
                visit(child, parser, json);
            }
        } else {
            for (int index = 0; parser.nextToken() != JsonToken.END_ARRAY; index++) {
                visit(node.children.get(Integer.toString(index)), parser, json);
            }
        }
    }
}
