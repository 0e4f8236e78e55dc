package io.tidemark.cli.records;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.tidemark.cli.client.Listing;
import io.tidemark.cli.client.Output;
import io.tidemark.cli.client.Terminal;
import io.tidemark.cli.records.ReadRecord.Payload;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.commons.csv.CSVFormat;
import picocli.CommandLine.Option;

/** Prints records. Nothing in a record acts on a terminal, or becomes a formula in a spreadsheet. Thread-safe. */
final class RecordPrinter {
    private static final int MAX_KEY_WIDTH = 36;

    /** Spreadsheets run a cell that begins like this, unless it is a plain number. The page's csv.js has the same rule. */
    private static final Pattern FORMULA =
            Pattern.compile("(?![+-]?(\\d+(\\.\\d*)?|\\.\\d+)([eE][+-]?\\d+)?\\z)(\\s*[=+\\-@＝＋－＠]|[\\t\\r])");

    /** Deeper values are printed as strings, because programs such as jq refuse them. */
    private static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxNestingDepth(90).build())
            .build();

    private final Output out;
    private final Format format;
    private final boolean isTerminal;
    private final DateTimeFormatter localTime;
    private boolean hasHeader;
    private int keyWidth = "KEY".length();

    enum Format {
        TABLE,
        JSONL,
        /** The same as JSONL. */
        JSON,
        CSV,
        VALUE
    }

    /** The option that chooses the format. A command includes it as a mixin. */
    static final class FormatOption {
        @Option(
                names = "--format",
                paramLabel = "FORMAT",
                description = "table, jsonl (or json), csv or value (default: table on a terminal, else jsonl)")
        Format format = Terminal.showsOutput() ? Format.TABLE : Format.JSONL;
    }

    RecordPrinter(Output out, Format format, ZoneId zone, boolean isTerminal) {
        this.out = out;
        this.format = format;
        this.isTerminal = isTerminal;
        this.localTime = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSSxxx", Locale.ROOT)
                .withZone(zone);
    }

    /** Returns whether it prints nothing but the bytes of values. */
    boolean printsRawValues() {
        return format == Format.VALUE && !isTerminal;
    }

    synchronized void print(List<ReadRecord> records) {
        if (!hasHeader && (format == Format.CSV || !records.isEmpty())) {
            hasHeader = true;
            printHeader(records);
        }
        for (ReadRecord record : records) {
            switch (format) {
                case TABLE ->
                    row(
                            time(record),
                            Integer.toString(record.partition()),
                            Long.toString(record.offset()),
                            record.key().shown(),
                            shownValue(record));
                case JSONL, JSON -> line(json(record));
                case CSV ->
                    line(CSVFormat.RFC4180.format(
                            time(record),
                            record.partition(),
                            record.offset(),
                            cell(record.key()),
                            cell(record.value())));
                case VALUE -> value(record.value());
            }
        }
        out.send();
    }

    private void printHeader(List<ReadRecord> first) {
        if (format == Format.CSV) {
            out.line("time,partition,offset,key,value");
        } else if (format == Format.TABLE) {
            first.forEach(record -> keyWidth = Math.max(
                    keyWidth, Math.min(MAX_KEY_WIDTH, record.key().shown().length())));
            row("TIME", "PARTITION", "OFFSET", "KEY", "VALUE");
        }
    }

    private String time(ReadRecord record) {
        return record.timestampMs() < 0 ? "" : localTime.format(Instant.ofEpochMilli(record.timestampMs()));
    }

    private static String shownValue(ReadRecord record) {
        return record.flags().stream().map(flag -> "(" + flag + ") ").collect(Collectors.joining())
                + (record.value().data().isEmpty() && record.flags().isEmpty()
                        ? "(null)"
                        : record.value().shown())
                + record.value()
                        .decoded()
                        .flatMap(ReadRecord.Decoded::error)
                        .map(error -> " (not decoded: " + error + ")")
                        .orElse("");
    }

    private void row(String time, String partition, String offset, String key, String value) {
        out.line("%-29s  %9s  %8s  ".formatted(time, partition, offset) + Listing.padded(Terminal.safe(key), keyWidth)
                + "  " + Terminal.safe(value));
    }

    private void line(String text) {
        out.line(isTerminal ? Terminal.safe(text) : text);
    }

    private void value(Payload value) {
        if (isTerminal) {
            Arrays.stream(value.shown().split("\r?\n", -1)).forEach(this::line);
        } else {
            out.line(value.bytes());
        }
    }

    private static String cell(Payload payload) {
        String text = payload.shown();
        return FORMULA.matcher(text).lookingAt() ? "'" + text : text;
    }

    /** Writes the record as the API does, but always on one line, and so that {@code load} gets the same bytes back. */
    private static String json(ReadRecord record) {
        StringBuilder json = new StringBuilder(200)
                .append("{\"partition_id\":")
                .append(record.partition())
                .append(",\"offset\":")
                .append(record.offset())
                .append(",\"timestamp\":")
                .append(record.timestampMs())
                .append(",\"timestamp_type\":\"")
                .append(record.timestampType())
                .append("\",\"headers\":")
                .append(record.headers());
        append(json.append(",\"key\":"), record.key());
        append(json.append(",\"value\":"), record.value());
        record.key().decoded().ifPresent(key -> json.append(",\"decoded_key\":").append(key.json()));
        record.value()
                .decoded()
                .ifPresent(value -> json.append(",\"decoded_value\":").append(value.json()));
        record.flags().forEach(flag -> json.append(",\"").append(flag).append("\":true"));
        return json.append('}').toString();
    }

    private static void append(StringBuilder json, Payload payload) {
        Optional<String> text = payload.text();
        if (payload.data().isEmpty()) {
            json.append("{\"type\":\"BINARY\",\"data\":null}");
        } else if (text.isPresent() && isJsonOnOneLine(text.get())) {
            json.append("{\"type\":\"JSON\",\"data\":").append(text.get()).append('}');
        } else {
            json.append(text.isEmpty() ? "{\"type\":\"BINARY\",\"data\":\"" : "{\"type\":\"STRING\",\"data\":\"")
                    .append(JsonStringEncoder.getInstance().quoteAsString(text.orElseGet(payload::base64)))
                    .append("\"}");
        }
    }

    private static boolean isJsonOnOneLine(String text) {
        boolean hasBrackets =
                (text.startsWith("{") && text.endsWith("}")) || (text.startsWith("[") && text.endsWith("]"));
        if (!hasBrackets || text.indexOf('\n') >= 0 || text.indexOf('\r') >= 0 || text.indexOf('\t') >= 0) {
            return false;
        }
        try (JsonParser parser = JSON.createParser(text)) {
            parser.nextToken();
            return parser.skipChildren().nextToken() == null;
        } catch (IOException e) {
            return false;
        }
    }
}
