package io.tidemark.api.search;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.api.logformat.LogFormats;
import io.tidemark.api.logformat.ParsedLine;
import io.tidemark.common.Bytes;
import java.io.IOException;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * The fields of a value that is not JSON, written as a JSON object.
 *
 * @param json empty if no format fits
 */
record LineJson(Optional<Bytes> json, Optional<UnparsedText> unparsed) {
    static LineJson of(Bytes line, LogFormats formats) {
        Optional<ParsedLine> parsed = formats.parse(line);
        if (parsed.isEmpty()) {
            return new LineJson(Optional.empty(), unparsed(line, formats));
        }
        StringJoiner json = new StringJoiner(",", "{", "}");
        parsed.get().fields().forEach(field -> json.add(member(field.name(), field.value())));
        Optional<UnparsedText> unparsed = Optional.empty();
        if (parsed.get().rest().isPresent()) {
            Bytes rest = parsed.get().rest().get();
            String text = rest.utf8().strip();
            if (!isObject(text)) {
                json.add(member(ParsedLine.MESSAGE, rest));
                unparsed = unparsed(rest, formats);
            } else if (text.contains("\"")) {
                json.add(text.substring(1, text.length() - 1));
            }
        }
        return new LineJson(Optional.of(Bytes.utf8(json.toString())), unparsed);
    }

    private static Optional<UnparsedText> unparsed(Bytes text, LogFormats formats) {
        return formats.reportsUnparsedText() ? Optional.of(new UnparsedText(text)) : Optional.empty();
    }

    private static String member(String name, Bytes value) {
        return TextNode.valueOf(name) + ":" + TextNode.valueOf(value.utf8());
    }

    private static boolean isObject(String text) {
        try (JsonParser json = EventFilter.JSON_OF_SEARCH.createParser(text)) {
            return json.nextToken() == JsonToken.START_OBJECT
                    && json.skipChildren().nextToken() == null;
        } catch (IOException notJson) {
            return false;
        }
    }
}
