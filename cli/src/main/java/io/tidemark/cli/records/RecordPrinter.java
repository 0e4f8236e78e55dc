package io.tidemark.cli.records;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.api.logformat.LogFormats;
import io.tidemark.api.search.Condition;
import io.tidemark.cli.client.Listing;
import io.tidemark.cli.client.Output;
import io.tidemark.cli.client.Terminal;
import io.tidemark.cli.client.TopicPages;
import io.tidemark.cli.client.ZoneOption;
import io.tidemark.client.page.Payload;
import io.tidemark.client.page.ReadRecord;
import io.tidemark.common.Bytes;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Prints records. Nothing in a record acts on a terminal, or becomes a formula in a spreadsheet. Thread-safe. */
final class RecordPrinter {
    private static final int MAX_COLUMN_WIDTH = 36;
    private static final int MAX_HELD_BYTES = 16 << 20;
    private static final DateTimeFormatter MINUTE = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:|xxx", Locale.ROOT);

    /** Deeper values are printed as strings, because programs such as jq refuse them. */
    private static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxNestingDepth(90).build())
            .build();

    private final Output out;
    private final Format format;
    private final boolean isTerminal;
    private final ZoneId zone;

    /** The fields that are printed in place of key and value. */
    private final List<String> fields;

    /** Empty without fields, so that a plain read does not load the parser. */
    private final Optional<PrintedFields> finder;

    private final Set<String> unseenFields;
    private final int[] widths;
    private Optional<ReadRecord> example = Optional.empty();
    private boolean hasHeader;

    // A formatter is slow, so the texts around the seconds are kept until the minute changes.
    private OffsetDateTime minute = OffsetDateTime.MIN;
    private String[] aroundSeconds = {};

    enum Format {
        TABLE,
        JSONL,
        /** The same as JSONL. */
        JSON,
        CSV,
        VALUE
    }

    /** The options that choose the format. A command includes them as a mixin. */
    static final class FormatOption {
        @Option(
                names = "--format",
                paramLabel = "FORMAT",
                description = "table, jsonl (or json), csv or value (default: table on a terminal, else jsonl)")
        Format format = Terminal.showsOutput() ? Format.TABLE : Format.JSONL;

        @Option(
                names = "--fields",
                paramLabel = "FIELD",
                split = ",",
                description = "print these fields as columns instead of the key and value, such as key,city,user.id")
        List<String> fields = new ArrayList<>();

        private List<String> names() {
            return fields.stream()
                    .map(String::strip)
                    .map(Condition::textOf)
                    .map(this::columnName)
                    .distinct()
                    .toList();
        }

        /** Returns the parameters with which the API adds these fields to each record. */
        Map<String, String> parameters(ParseOption parse) {
            Map<String, String> parameters = new HashMap<>();
            if (!fields.isEmpty()) {
                parameters.put(
                        "fields", JsonNodeFactory.instance.pojoNode(names()).toString());
                parameters.putAll(parse.parameters());
            }
            return parameters;
        }

        RecordPrinter printer(CommandSpec spec, ZoneOption times, ParseOption parse) {
            List<String> names = names();
            if (names.contains("") || names.contains("*") || (!names.isEmpty() && format == Format.VALUE)) {
                throw new ParameterException(
                        spec.commandLine(),
                        "--fields requires field names such as city,user.id, and the format table," + " csv or jsonl");
            }
            ZoneId zone = format == Format.TABLE || format == Format.CSV ? times.zone() : ZoneOffset.UTC;
            LogFormats lineFormats = LogFormats.of(parse.formats);
            try {
                return new RecordPrinter(Output.of(spec), format, names, lineFormats, zone, Terminal.showsOutput());
            } catch (IllegalArgumentException e) {
                throw new ParameterException(spec.commandLine(), "--fields " + e.getMessage(), e);
            }
        }

        /** A field with the name of one of the first three columns gets its full path, such as value.time. */
        private String columnName(String field) {
            boolean collides = format == Format.CSV && field.matches("(?i)time|partition|offset");
            return collides ? Condition.fullPath(field) : field;
        }
    }

    RecordPrinter(
            Output out, Format format, List<String> fields, LogFormats lineFormats, ZoneId zone, boolean isTerminal) {
        this.out = out;
        this.format = format;
        this.fields = fields;
        this.finder = fields.isEmpty() ? Optional.empty() : Optional.of(new PrintedFields(fields, lineFormats));
        this.unseenFields = new LinkedHashSet<>(fields);
        this.widths = new int[fields.isEmpty() ? 2 : fields.size()];
        this.isTerminal = isTerminal;
        this.zone = zone;
    }

    /** A page whose records have a schema must be read again as JSON, which a search would pay for with a second scan. */
    TopicPages.Form pageForm(boolean isSearch) {
        if (format == Format.VALUE && !isTerminal) {
            return TopicPages.Form.RAW;
        }
        // The first page decides the widths of a table.
        return isSearch || format == Format.TABLE ? TopicPages.Form.JSON : TopicPages.Form.TEXT;
    }

    /** Leaves out the first line of a CSV, because an earlier run has printed it. */
    synchronized void continueOutput() {
        hasHeader |= format == Format.CSV;
    }

    synchronized void print(List<ReadRecord> records) {
        if (example.isEmpty()) {
            example = records.stream().findFirst();
        }
        if (!hasHeader && (format == Format.CSV || !records.isEmpty())) {
            hasHeader = true;
            printHeader(records);
        }
        switch (format) {
            case TABLE -> records.forEach(r -> row(time(r), "" + r.partition(), "" + r.offset(), tableCells(r)));
            case JSONL, JSON -> jsonLines(records).forEach(this::line);
            case CSV -> records.forEach(r -> csvRow(time(r), r.partition() + "," + r.offset(), csvCells(r)));
            case VALUE -> records.forEach(record -> value(record.value()));
        }
        out.send();
    }

    /** To check whether values are JSON takes most of the time of an export, so all cores do it if the lines fit into memory. */
    private Stream<List<Bytes>> jsonLines(List<ReadRecord> records) {
        long bytes = records.stream()
                .mapToLong(record -> (long) record.key().size() + record.value().size())
                .sum();
        return fields.isEmpty() && bytes <= MAX_HELD_BYTES
                ? records.parallelStream().map(this::json).toList().stream()
                : records.stream().map(this::json);
    }

    /**
     * Names the fields that were missing in all printed records. They are probably misspelled.
     *
     * @param withAllFields reads a record again
     */
    synchronized void warnOfUnseenFields(
            PrintWriter errors, ParseOption parse, Function<ReadRecord, RecordSample> withAllFields) {
        if (example.isEmpty() || unseenFields.isEmpty()) {
            return;
        }
        RecordSample sample = withAllFields.apply(example.get());
        unseenFields.forEach(name -> errors.println(Terminal.safe(
                "tidemark: no printed record has the field " + name + "." + sample.adviceOnMissing(name, parse))));
    }

    private void printHeader(List<ReadRecord> first) {
        if (format == Format.CSV) {
            csvRow("time", "partition,offset", fields.isEmpty() ? List.of("key", "value") : fields);
        } else if (format == Format.TABLE) {
            List<String> names = fields.isEmpty() ? List.of("KEY", "VALUE") : fields;
            Arrays.setAll(widths, i -> names.get(i).length());
            for (ReadRecord record : first) {
                List<String> cells = tableCells(record);
                Arrays.setAll(
                        widths,
                        i -> Math.max(
                                widths[i],
                                Math.min(MAX_COLUMN_WIDTH, cells.get(i).length())));
            }
            row("TIME", "PARTITION", "OFFSET", names);
        }
    }

    /** A missing field, JSON's null and a null key or value all give null. */
    private List<@Nullable String> csvCells(ReadRecord record) {
        List<@Nullable String> cells = new ArrayList<>(widths.length);
        if (fields.isEmpty()) {
            cells.add(record.key().isNull() ? null : record.key().shown());
            cells.add(record.value().isNull() ? null : record.value().shown());
            return cells;
        }
        for (String json : fieldsOf(record)) {
            cells.add(json.isEmpty() || json.equals("null") ? null : textOf(json));
        }
        return cells;
    }

    /** Spares a string without escapes the parser. */
    private static String textOf(String json) {
        return json.startsWith("\"") && json.indexOf('\\') < 0
                ? json.substring(1, json.length() - 1)
                : Condition.textOf(json);
    }

    /** Returns the JSON of each field, or an empty string if the record lacks it. */
    private List<String> fieldsOf(ReadRecord record) {
        List<String> found = finder.orElseThrow().of(record);
        unseenFields.removeIf(name -> !found.get(fields.indexOf(name)).isEmpty());
        return found;
    }

    private List<String> tableCells(ReadRecord record) {
        return fields.isEmpty()
                ? List.of(record.key().shown(), shownValue(record))
                : Stream.concat(
                                fieldsOf(record).stream().map(RecordPrinter::textOf),
                                record.flags().stream().map(flag -> "(" + flag + ")"))
                        .toList();
    }

    private String time(ReadRecord record) {
        if (record.timestampMs() < 0) {
            return "";
        }
        OffsetDateTime time = OffsetDateTime.ofInstant(Instant.ofEpochMilli(record.timestampMs()), zone);
        if (!minute.equals(time.withSecond(0).withNano(0))) {
            minute = time.withSecond(0).withNano(0);
            aroundSeconds = MINUTE.format(minute).split("\\|", -1);
        }
        String digits = Integer.toString(100_000 + 1_000 * time.getSecond() + time.getNano() / 1_000_000);
        return aroundSeconds[0] + digits.substring(1, 3) + "." + digits.substring(3) + aroundSeconds[1];
    }

    private static String shownValue(ReadRecord record) {
        return record.flags().stream().map(flag -> "(" + flag + ") ").collect(Collectors.joining())
                + (record.value().isNull() && record.flags().isEmpty()
                        ? "(null)"
                        : record.value().shown())
                + record.value()
                        .decoded()
                        .flatMap(Payload.Decoded::error)
                        .map(error -> " (not decoded: " + error + ")")
                        .orElse("");
    }

    private void row(String time, String partition, String offset, List<String> cells) {
        int padded = Math.min(widths.length, cells.size() - 1);
        out.line("%-29s  %9s  %8s  ".formatted(time, partition, offset)
                + IntStream.range(0, cells.size())
                        .mapToObj(i -> Listing.padded(Terminal.safe(cells.get(i)), i < padded ? widths[i] : 0))
                        .collect(Collectors.joining("  ")));
    }

    private void csvRow(String time, String position, List<? extends @Nullable String> cells) {
        StringBuilder row = new StringBuilder(200).append(time).append(',').append(position);
        for (String text : cells) {
            CsvCell.append(row.append(','), text);
        }
        line(row.toString());
    }

    private void line(List<Bytes> parts) {
        out.line(
                isTerminal
                        ? List.of(Bytes.utf8(Terminal.safe(Bytes.concat(parts).utf8())))
                        : parts);
    }

    private void line(String text) {
        out.line(isTerminal ? Terminal.safe(text) : text);
    }

    private void value(Payload value) {
        if (isTerminal) {
            Arrays.stream(value.shown().split("\r?\n", -1)).forEach(this::line);
        } else {
            out.line(List.of(bytesOf(value)));
        }
    }

    private static Bytes bytesOf(Payload payload) {
        ByteBuffer part = payload.binary();
        return part == null
                ? Bytes.wrap(payload.bytes())
                : Bytes.wrap(part.array()).slice(part.arrayOffset() + part.position(), part.remaining());
    }

    /** Writes the record as the API does, but always on one line, and so that {@code load} gets the same bytes back. */
    private List<Bytes> json(ReadRecord record) {
        List<Bytes> parts = new ArrayList<>();
        StringBuilder json = new StringBuilder(200)
                .append("{\"partition_id\":")
                .append(record.partition())
                .append(",\"offset\":")
                .append(record.offset())
                .append(",\"timestamp\":")
                .append(record.timestampMs());
        if (fields.isEmpty()) {
            appendParts(parts, json, record);
        } else {
            List<String> values = fieldsOf(record);
            json.append(IntStream.range(0, fields.size())
                    .filter(i -> !values.get(i).isEmpty())
                    .mapToObj(i -> TextNode.valueOf(fields.get(i)) + ":" + values.get(i))
                    .collect(Collectors.joining(",", ",\"fields\":{", "}")));
        }
        record.flags().forEach(flag -> json.append(",\"").append(flag).append("\":true"));
        parts.add(Bytes.utf8(json.append('}').toString()));
        return parts;
    }

    private static void appendParts(List<Bytes> parts, StringBuilder json, ReadRecord record) {
        Payload headers = record.headerData();
        json.append(",\"timestamp_type\":\"").append(record.timestampType()).append("\",\"headers\":");
        json.append(headers.isNull() ? "[]" : headers.binary() == null ? headers.string() : record.headers());
        append(parts, json.append(",\"key\":"), record.key());
        append(parts, json.append(",\"value\":"), record.value());
        record.key().decoded().ifPresent(key -> json.append(",\"decoded_key\":").append(key.json()));
        record.value()
                .decoded()
                .ifPresent(value -> json.append(",\"decoded_value\":").append(value.json()));
    }

    /** A value that is JSON becomes a part of its own, so that it is not copied. */
    private static void append(List<Bytes> parts, StringBuilder json, Payload payload) {
        Optional<String> text = payload.text();
        if (payload.isNull()) {
            json.append("{\"type\":\"BINARY\",\"data\":null}");
        } else if (text.isPresent() && isJsonOnOneLine(text.get())) {
            parts.add(Bytes.utf8(json.append("{\"type\":\"JSON\",\"data\":").toString()));
            parts.add(bytesOf(payload));
            json.replace(0, json.length(), "}");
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
            while (parser.nextToken() != null && !parser.getParsingContext().inRoot()) {
                parser.finishToken(); // Jackson reads a string much faster than it skips one.
            }
            return parser.nextToken() == null;
        } catch (IOException _) {
            return false;
        }
    }
}
