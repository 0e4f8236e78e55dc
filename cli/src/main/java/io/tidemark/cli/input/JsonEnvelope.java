package io.tidemark.cli.input;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.Optional;
import java.util.regex.Pattern;

/** Recognises a JSON object that is no record, but has the records in an array. */
final class JsonEnvelope {
    private static final Pattern CLOUD_TRAIL = Pattern.compile(
            "\\s*\\{\\s*\"Records\"\\s*:\\s*\\[\\s*(?:]|\\{(?=.*?\"eventVersion\")(?=.*?\"eventTime\"))",
            Pattern.DOTALL);

    /** The name of a time at which a page of results was made. */
    private static final Pattern TIME_OF_PAGE =
            Pattern.compile("(?i).*(?:generat|export|fetch|retriev|queried|as_?of).*");

    private static final Pattern NAME_OF_TIME =
            Pattern.compile("(?i:t|ts|time|timestamp|date|created|.*_at)|.*[a-z]At");

    private final TimeSpellings spellings;
    private Optional<String> array = Optional.empty();
    private boolean hasTimeOfPage;

    private JsonEnvelope(TimeSpellings spellings) {
        this.spellings = spellings;
    }

    static boolean isCloudTrail(String beginning) {
        return CLOUD_TRAIL.matcher(beginning).lookingAt();
    }

    /** Returns the field that has the records. Throws if the user must say whether there is one. */
    static Optional<String> recordsField(
            String beginning, InputFormat format, InputOptions options, TimeSpellings spellings) {
        if (options.records.isPresent()) {
            return options.records;
        }
        if (format == InputFormat.JSON && isCloudTrail(beginning)) {
            return Optional.of("Records");
        }
        Optional<String> array = options.time.isEmpty() ? likelyArray(beginning, spellings) : Optional.empty();
        if (array.isPresent()) {
            throw new InputException("the JSON object contains an array with timestamps." + askForRecords(array.get())
                    + " If the object itself is the record, specify its timestamp field with --time.");
        }
        return Optional.empty();
    }

    static String askForRecords(String array) {
        return " If the records are in " + InputException.quote(array) + ", specify that field with --records.";
    }

    /**
     * Returns the field of the first object that has an array of objects with times. Records can have such arrays too.
     * So the object must be the only one, or be a page of results.
     */
    private static Optional<String> likelyArray(String beginning, TimeSpellings spellings) {
        JsonEnvelope envelope = new JsonEnvelope(spellings);
        try (JsonParser parser = JsonRecordParser.JSON.createParser(beginning)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                return Optional.empty();
            }
            envelope.readObject(parser, "", Optional.empty());
            boolean isOnly = beginning
                    .substring((int) parser.currentLocation().getCharOffset())
                    .isBlank();
            return isOnly || envelope.hasTimeOfPage ? envelope.array : Optional.empty();
        } catch (IOException _) {
            // The object goes on after the sample. If it is invalid instead, the pass over the file says so.
            return envelope.array;
        }
    }

    /** @param inArray the outermost array that contains this object */
    private void readObject(JsonParser parser, String prefix, Optional<String> inArray) throws IOException {
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = parser.currentName();
            String path = inArray.isPresent() ? name : prefix + name;
            JsonToken value = parser.nextToken();
            if (value == JsonToken.START_OBJECT) {
                readObject(parser, path + ".", inArray);
            } else if (value == JsonToken.START_ARRAY) {
                readArray(parser, inArray.orElse(path));
            } else if (inArray.isEmpty()) {
                hasTimeOfPage |= TIME_OF_PAGE.matcher(name).matches()
                        && spellings.looksLikeTime(name, parser.getText().strip());
            } else if (array.isEmpty() && mayBeTime(name, parser.getText().strip())) {
                array = inArray;
            }
        }
    }

    private boolean mayBeTime(String name, String text) {
        return NAME_OF_TIME.matcher(name).matches()
                || spellings.looksLikeTime(name, text)
                || TimeAdvice.resemblesDate(text, 0);
    }

    private void readArray(JsonParser parser, String path) throws IOException {
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            if (parser.isExpectedStartObjectToken()) {
                readObject(parser, "", Optional.of(path));
            } else if (parser.isExpectedStartArrayToken()) {
                readRow(parser, path);
            }
        }
    }

    /** Only a page of results has rows that are arrays. In a record, they are a series of measurements. */
    private void readRow(JsonParser parser, String path) throws IOException {
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            if (hasTimeOfPage
                    && array.isEmpty()
                    && spellings.looksLikeTime("time", parser.getText().strip())) {
                array = Optional.of(path);
            }
            parser.skipChildren();
        }
    }
}
