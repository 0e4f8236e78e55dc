package io.tidemark.api.logs;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.tidemark.api.json.TimestampParser;
import io.tidemark.common.Bytes;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the time of a record from a field of its JSON value. */
public final class TimeField {
    private static final JsonFactory PARSERS = JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS, JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS)
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    private static final Pattern NUMBER = Pattern.compile("\\d{1,19}(\\.\\d{1,30})?([eE][+-]?\\d{1,2})?");

    private final String path;

    /** @param path the name of the field. A dot leads into an object, or is part of a name. */
    public TimeField(String path) {
        this.path = path;
    }

    /** Returns the time in epoch milliseconds, unless the field is missing or unreadable. */
    public Optional<Long> read(Bytes value) {
        // Decoding first replaces invalid UTF-8, which would otherwise hide the fields after it.
        try (JsonParser parser = PARSERS.createParser(value.utf8())) {
            parser.nextToken();
            return find(parser, path).flatMap(TimeField::parse);
        } catch (IOException notJson) {
            return Optional.empty();
        }
    }

    /** Returns whether the body is a JSON array, or has more after its first JSON value, as JSON lines do. */
    public static boolean isBatch(Bytes body) {
        try (JsonParser parser = PARSERS.createParser(body.utf8())) {
            if (parser.nextToken() == JsonToken.START_ARRAY) {
                return true;
            }
            parser.skipChildren();
            return parser.nextToken() != null;
        } catch (IOException notJson) {
            return false;
        }
    }

    /** Looks into the value at the parser's current token. If the field is not there, the value is consumed. */
    private static Optional<String> find(JsonParser parser, String path) throws IOException {
        if (!parser.hasToken(JsonToken.START_OBJECT)) {
            parser.skipChildren();
            return Optional.empty();
        }
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            parser.nextToken();
            if (path.equals(name) && parser.currentToken().isScalarValue()) {
                return Optional.of(parser.getText());
            }
            if (path.startsWith(name + ".")) {
                Optional<String> found = find(parser, path.substring(name.length() + 1));
                if (found.isPresent()) {
                    return found;
                }
            } else {
                parser.skipChildren();
            }
        }
        return Optional.empty();
    }

    private static Optional<Long> parse(String text) {
        if (!NUMBER.matcher(text).matches()) {
            return TimestampParser.parse(text);
        }
        // For the years 1973 to 5138, the number of digits tells the unit. Other numbers are not epoch times.
        BigDecimal number = new BigDecimal(text);
        return switch (number.precision() - number.scale()) {
            case 9, 10, 11 -> Optional.of(number.movePointRight(3).longValue());
            case 12, 13, 14 -> Optional.of(number.longValue());
            case 15, 16, 17 -> Optional.of(number.movePointLeft(3).longValue());
            case 18, 19 -> Optional.of(number.movePointLeft(6).longValue());
            default -> Optional.empty();
        };
    }
}
