package io.tidemark.cli.input;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.tidemark.cli.input.InputException.BadRow;
import io.tidemark.schemas.record.RecordPart;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads JSON objects. A line of a JSON Lines file is copied unchanged. Other objects lose only the white space between
 * their parts. Other lines of a JSON Lines file go to {@link TextAmongObjects}.
 */
final class JsonRecordParser implements RecordParser {
    /** Python writes NaN and Infinity into its JSON. */
    static final JsonFactory JSON = JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .build();

    /** The names of the fields of one object are kept in memory, each with the names of the objects around it. */
    private static final int MAX_FIELDS = 100_000;

    private static final int MAX_PREFIX_CHARS = 500;

    private static final int MAX_BANNER_LINES = 1_000;

    private record Line(long number, String text) {}

    private final InputFormat format;
    private final Optional<String> arrayField;
    private final TimeAndKeyFields fields;
    private final Optional<SchemaStep> schemas;
    private final BadRows badRows;
    private final long loadedUnfiltered;
    private final boolean hasSubject;
    private final TextAmongObjects otherLines;

    /** The text above the first record. That record decides whether it is a banner, and gives it its time. */
    private final List<Line> banner = new ArrayList<>();

    private boolean hasExports;
    private long goodRecords;
    private long keptAborted;

    JsonRecordParser(
            InputFormat format,
            Optional<String> arrayField,
            TimeAndKeyFields fields,
            Optional<SchemaStep> schemas,
            BadRows badRows,
            long loadedUnfiltered,
            TextAmongObjects otherLines) {
        this.otherLines = otherLines;
        this.format = format;
        this.arrayField = arrayField;
        this.fields = fields;
        this.schemas = schemas;
        this.hasSubject = schemas.flatMap(SchemaStep::optionForJson).isPresent();
        this.loadedUnfiltered = loadedUnfiltered;
        this.badRows = badRows;
    }

    /** Returns whether the line begins with a brace and a quote. Node.js and Python print their objects differently. */
    static boolean beginsLikeObject(String line) {
        return line.startsWith("{\"")
                || (line.startsWith("{") && line.substring(1).stripLeading().startsWith("\""));
    }

    /** Returns the fields if the line is one whole JSON object. */
    static Optional<Map<String, String>> fieldsOf(String line) {
        try {
            return line.startsWith("{") ? Optional.of(read(0, line, new ArrayList<>())) : Optional.empty();
        } catch (IOException | BadRow _) {
            return Optional.empty();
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
        BufferedReader lines = text.lines(this::acceptsText);
        long number = 0;
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            number++;
            line = badRows.unmarked(line);
            if (acceptsText()) {
                line = badRows.decoded(number, line);
            }
            if (!line.isBlank()) {
                takeLine(number, line, text.hasEnded(), records);
            }
            if (banner.isEmpty()) {
                text.beginRecord(number + 1);
            }
        }
        refuseBanner(records);
        otherLines.finish(records);
    }

    private void takeLine(long number, String line, boolean lacksEnd, Consumer<InputRecord> records)
            throws IOException {
        String json = line.strip();
        // A line without an end can still become a JSON line. And if the first ones are bad, the user must correct
        // them.
        boolean mustBeJson = json.startsWith("{") && (lacksEnd || !otherLines.hasObject());
        if (acceptsText() && !mustBeJson && !beginsLikeObject(json)) {
            takeText(number, line, records);
            return;
        }
        Optional<InputRecord> record;
        try {
            record = encodedRecord(number, json);
        } catch (BadRow e) {
            boolean isInsideText = otherLines.isOpen() && Character.isWhitespace(line.charAt(0));
            // The bad line itself may have shown that the file is an export, which accepts no text.
            if (acceptsText()
                    && !mustBeJson
                    && (isInsideText || badRows.keepsAsText() || otherLines.isStrayObject(json))) {
                takeText(number, line, records);
            } else {
                badRows.add(e);
            }
            return;
        }
        if (record.isPresent()) {
            otherLines.finish(records);
            otherLines.continueBelow(json, record.get());
            finishBanner(records);
            records.accept(record.get());
        }
    }

    private void takeText(long number, String line, Consumer<InputRecord> records) throws IOException {
        if (otherLines.hasObject()) {
            otherLines.add(number, line, records);
            return;
        }
        banner.add(new Line(number, line));
        if (banner.size() > MAX_BANNER_LINES) {
            refuseBanner(records);
        }
    }

    private void finishBanner(Consumer<InputRecord> records) throws IOException {
        if (!acceptsText()) {
            refuseBanner(records);
        }
        for (Line line : banner) {
            otherLines.add(line.number(), line.text(), records);
        }
        otherLines.finish(records);
        banner.clear();
    }

    /** Reads the lines as JSON, which makes each a bad row with its reason. */
    private void refuseBanner(Consumer<InputRecord> records) throws IOException {
        for (Line line : banner) {
            goodRecord(line.number(), line.text().strip()).ifPresent(records);
        }
        banner.clear();
    }

    /** Text has no schema, and in an export it shows that the file is damaged. */
    @Override
    public boolean acceptsText() {
        return format == InputFormat.JSONL && !hasExports && !hasSubject;
    }

    @Override
    public Optional<InputRecord> openRecord() {
        return otherLines.openRecord();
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
                        copyRecord(text, parser).ifPresent(records);
                    }
                } else {
                    copyRecord(text, parser).ifPresent(records);
                }
                while (!parser.getParsingContext().inRoot()) {
                    parser.nextToken();
                }
            }
        } catch (JsonProcessingException e) {
            // The end of a broken object cannot be found, so --skip-bad does not help.
            throw invalid(parser.currentLocation().getLineNr(), e);
        }
    }

    private static void findArray(JsonParser parser, String path) throws IOException {
        for (String name : path.split("\\.", -1)) {
            if (!moveToField(parser, name)) {
                throw new InputException("there is no field " + InputException.quote(path) + " for --records.");
            }
        }
        if (!parser.isExpectedStartArrayToken()) {
            throw new InputException("the field " + InputException.quote(path) + " for --records is not an array.");
        }
    }

    /** Moves to the value of a field of the current object. Returns false if there is no such field. */
    private static boolean moveToField(JsonParser parser, String name) throws IOException {
        if (!parser.getParsingContext().inObject()) {
            return false;
        }
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            boolean isFound = parser.currentName().equalsIgnoreCase(name);
            parser.nextToken();
            if (isFound) {
                return true;
            }
            parser.skipChildren();
        }
        return false;
    }

    private Optional<InputRecord> copyRecord(FileText text, JsonParser parser) throws IOException {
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
        return goodRecord(line, copy.toString());
    }

    private Optional<InputRecord> goodRecord(long line, String json) throws IOException {
        try {
            return encodedRecord(line, json);
        } catch (BadRow e) {
            badRows.add(e);
            return Optional.empty();
        }
    }

    private Optional<InputRecord> encodedRecord(long line, String json) throws IOException {
        badRows.requireText(line, json);
        Map<RecordPart, SchemaStep.Decoded> decoded = new EnumMap<>(RecordPart.class);
        Optional<InputRecord> good = record(line, json, decoded)
                .map(input -> schemas.map(
                                step -> input.with(step.apply(input, decoded, reason -> new BadRow(line, reason))))
                        .orElse(input));
        if (good.isPresent()) {
            goodRecords++;
        }
        return good;
    }

    /** Returns empty for a record of an aborted transaction. */
    private Optional<InputRecord> record(long line, String json, Map<RecordPart, SchemaStep.Decoded> decoded)
            throws IOException {
        List<String> arrays = new ArrayList<>();
        try {
            Map<String, String> values = read(line, json, arrays);
            boolean isExport = fields.acceptsExports() && ExportedRecord.isOne(values);
            hasExports |= isExport;
            if (isExport && ExportedRecord.isAborted(values)) {
                if (goodRecords >= loadedUnfiltered) {
                    badRows.addAborted(line);
                    return Optional.empty();
                }
                keptAborted++;
            }
            return Optional.of(isExport ? ExportedRecord.read(line, json, decoded) : fields.record(line, json, values));
        } catch (JsonProcessingException e) {
            throw invalid(line, e);
        } catch (BadRow e) {
            throw arrays.isEmpty() || fields.hasChosen() ? e : e.withAdvice(JsonEnvelope.askForRecords(arrays.get(0)));
        }
    }

    private static Map<String, String> read(long line, String json, List<String> arrays) throws IOException {
        Map<String, String> values = new LinkedHashMap<>();
        try (JsonParser parser = JSON.createParser(json)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new BadRow(
                        line, InputException.quote(json) + " is not a JSON object, so it has no timestamp field.");
            }
            collect(parser, "", values, arrays);
            if (parser.nextToken() != null) {
                throw new BadRow(line, "the line has more than one JSON value. Pass --format json.");
            }
        }
        return values;
    }

    /** Collects the fields of an object. The name of a field in an inner object is its path, such as meta.sent. */
    private static void collect(JsonParser parser, String prefix, Map<String, String> values, List<String> arrays)
            throws IOException {
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            // The time and the key of a huge object are most likely among its outermost fields.
            int limit = prefix.isEmpty() ? 2 * MAX_FIELDS : MAX_FIELDS;
            if (prefix.length() > MAX_PREFIX_CHARS || values.size() + arrays.size() >= limit) {
                parser.nextToken();
                parser.skipChildren();
                continue;
            }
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

    private static BadRow invalid(long line, JsonProcessingException problem) {
        String reason =
                problem.getOriginalMessage().replaceAll("(?s)[:(] ?(was expecting|expected|start marker).*", "");
        if (reason.contains("0xfeff")) {
            return new BadRow(
                    line, "a byte order mark shows that several files were concatenated. Load them one by one.", false);
        }
        return new BadRow(
                line,
                "this is not valid JSON: " + InputException.quote(reason.strip())
                        + ". Correct it, or pass a different --format.");
    }

    @Override
    public List<String> notes() {
        if (!hasExports) {
            List<String> notes = new ArrayList<>(fields.notes());
            otherLines.addNotes(notes);
            return notes;
        }
        List<String> notes = new ArrayList<>(List.of("export of tidemark read, with keys, headers and timestamps"));
        RecordParser.noteCount(notes, "aborted records that an earlier release loaded as committed", keptAborted);
        return notes;
    }
}
