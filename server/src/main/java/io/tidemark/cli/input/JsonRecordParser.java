package io.tidemark.cli.input;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads JSON objects. A line of a JSON Lines file is copied unchanged. Other objects lose only the white space between
 * their parts.
 */
final class JsonRecordParser implements RecordParser {
    private static final JsonFactory JSON = new JsonFactory();

    private final InputFormat format;
    private final Optional<String> arrayField;
    private final TimeAndKeyFields fields;
    private boolean hasExports;

    JsonRecordParser(InputFormat format, Optional<String> arrayField, TimeAndKeyFields fields) {
        this.format = format;
        this.arrayField = arrayField;
        this.fields = fields;
    }

    /** Returns whether the line is one whole JSON object. */
    static boolean isObject(String line) {
        try (JsonParser parser = JSON.createParser(line)) {
            return parser.nextToken() == JsonToken.START_OBJECT
                    && parser.skipChildren().nextToken() == null;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void parse(FileText text, Consumer<InputRecord> records) throws IOException {
        if (format == InputFormat.JSONL) {
            parseLines(text, records);
        } else {
            parseDocument(text, records);
        }
        fields.finish();
    }

    private void parseLines(FileText text, Consumer<InputRecord> records) throws IOException {
        BufferedReader lines = new BufferedReader(text);
        long number = 0;
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            number++;
            text.beginRecord(number + 1);
            if (!line.isBlank()) {
                records.accept(record(number, line.strip()));
            }
        }
    }

    private void parseDocument(FileText text, Consumer<InputRecord> records) throws IOException {
        JsonParser parser = JSON.createParser(text);
        try {
            while (parser.nextToken() != null) {
                if (arrayField.isPresent()) {
                    findArray(parser, arrayField.get());
                }
                if (parser.isExpectedStartArrayToken()) {
                    while (parser.nextToken() != JsonToken.END_ARRAY) {
                        records.accept(copyRecord(text, parser));
                    }
                } else {
                    records.accept(copyRecord(text, parser));
                }
                while (!parser.getParsingContext().inRoot()) {
                    parser.nextToken();
                }
            }
        } catch (JsonProcessingException e) {
            throw invalid(parser.currentLocation().getLineNr(), e);
        }
    }

    private static void findArray(JsonParser parser, String path) throws IOException {
        for (String name : path.split("\\.", -1)) {
            boolean isFound = false;
            while (!isFound && parser.getParsingContext().inObject() && parser.nextToken() == JsonToken.FIELD_NAME) {
                isFound = parser.currentName().equalsIgnoreCase(name);
                parser.nextToken();
                if (!isFound) {
                    parser.skipChildren();
                }
            }
            if (!isFound) {
                throw new InputException("there is no field " + InputException.quote(path) + " for --records.");
            }
        }
        if (!parser.isExpectedStartArrayToken()) {
            throw new InputException("the field " + InputException.quote(path) + " of --records is not an array.");
        }
    }

    private InputRecord copyRecord(FileText text, JsonParser parser) throws IOException {
        long line = parser.currentTokenLocation().getLineNr();
        text.beginRecord(line);
        StringWriter copy = new StringWriter();
        try (JsonGenerator generator = JSON.createGenerator(copy)) {
            do {
                if (parser.currentToken().isNumeric()) {
                    generator.writeNumber(parser.getText());
                } else {
                    generator.copyCurrentEvent(parser);
                }
            } while (!generator.getOutputContext().inRoot() && parser.nextToken() != null);
        }
        return record(line, copy.toString());
    }

    private InputRecord record(long line, String json) throws IOException {
        Map<String, String> values = new LinkedHashMap<>();
        List<String> arrays = new ArrayList<>();
        try (JsonParser parser = JSON.createParser(json)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new InputException(
                        line, InputException.quote(json) + " is not a JSON object, so it has no field with a time.");
            }
            collect(parser, "", values, arrays);
            if (parser.nextToken() != null) {
                throw new InputException(line, "the line has more than one JSON value. Give --format json.");
            }
        } catch (JsonProcessingException e) {
            throw invalid(line, e);
        }
        try {
            return fields.acceptsExports() && ExportedRecord.isOne(values)
                    ? exported(line, json)
                    : fields.record(line, json, values);
        } catch (InputException e) {
            throw arrays.isEmpty() || !fields.notes().isEmpty()
                    ? e
                    : new InputException(e.getMessage() + " If the records are in "
                            + InputException.quote(arrays.get(0)) + ", name it with --records.");
        }
    }

    private InputRecord exported(long line, String json) throws IOException {
        hasExports = true;
        try (JsonParser parser = JSON.createParser(json)) {
            return ExportedRecord.read(line, json, parser);
        } catch (JsonProcessingException e) {
            throw invalid(line, e);
        }
    }

    /** Collects the fields of an object. The name of a field in an inner object is its path, such as meta.sent. */
    private static void collect(JsonParser parser, String prefix, Map<String, String> values, List<String> arrays)
            throws IOException {
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = prefix.isEmpty() ? parser.currentName() : prefix + parser.currentName();
            switch (parser.nextToken()) {
                case START_OBJECT -> collect(parser, name + ".", values, arrays);
                case START_ARRAY -> {
                    arrays.add(name);
                    parser.skipChildren();
                }
                case VALUE_NULL -> values.put(name, "");
                default -> values.put(name, parser.getText());
            }
        }
    }

    private static InputException invalid(long line, JsonProcessingException problem) {
        String reason =
                problem.getOriginalMessage().replaceAll("(?s)[:(] ?(was expecting|expected|start marker).*", "");
        return new InputException(
                line,
                "this is not valid JSON: " + InputException.quote(reason.strip())
                        + ". Correct it, or give another --format.");
    }

    @Override
    public List<String> notes() {
        return hasExports ? List.of("output of tidemark read, with keys, headers and times") : fields.notes();
    }
}
