package io.tidemark.cli.input;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.tidemark.cli.input.InputException.BadRow;
import io.tidemark.common.Bytes;
import io.tidemark.produce.ProduceLimits;
import io.tidemark.record.NewRecord;
import io.tidemark.record.RecordHeader;
import io.tidemark.schemas.record.RecordPart;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** Reads a record as {@code tidemark read} and the HTTP API write it, with its key, headers and timestamp. */
public final class ExportedRecord {
    private static final List<String> FIELDS = List.of("partition_id", "offset", "timestamp", "timestamp_type");
    private static final Bytes TOO_LARGE = Bytes.utf8("\"too_large\"");

    private ExportedRecord() {}

    static boolean isOne(Map<String, String> fields) {
        return fields.keySet().containsAll(FIELDS)
                && (fields.containsKey("value.type") || fields.containsKey("too_large"));
    }

    /** Returns whether {@code load} cannot write the record of this line because of its size. */
    public static boolean isTooLarge(Bytes line) throws IOException {
        if (line.size() <= ProduceLimits.MAX_RECORD_BYTES && !line.contains(TOO_LARGE)) {
            return false;
        }
        try {
            return read(0, line.utf8(), new HashMap<>()).record().payloadBytes() > ProduceLimits.MAX_RECORD_BYTES;
        } catch (BadRow _) {
            return true;
        }
    }

    static boolean isAborted(Map<String, String> fields) {
        return "true".equals(fields.get("aborted"));
    }

    /** @param decoded gets the parts that had a schema */
    static InputRecord read(long line, String json, Map<RecordPart, SchemaStep.Decoded> decoded) throws IOException {
        long timestampMs = -1;
        OptionalInt partition = OptionalInt.empty();
        OptionalLong offset = OptionalLong.empty();
        Optional<Bytes> key = Optional.empty();
        Optional<Bytes> value = Optional.empty();
        List<RecordHeader> headers = new ArrayList<>();
        try (JsonParser parser = JsonRecordParser.JSON.createParser(json)) {
            parser.nextToken();
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                parser.nextToken();
                switch (parser.currentName()) {
                    case "timestamp" -> timestampMs = parser.getLongValue();
                    case "partition_id" -> partition = partition(parser);
                    case "offset" -> offset = offset(parser);
                    case "key" -> key = payload(json, parser);
                    case "value" -> value = payload(json, parser);
                    case "decoded_key" -> decoded(json, parser).ifPresent(part -> decoded.put(RecordPart.KEY, part));
                    case "decoded_value" ->
                        decoded(json, parser).ifPresent(part -> decoded.put(RecordPart.VALUE, part));
                    case "headers" -> addHeaders(parser, headers);
                    case "too_large" ->
                        throw new BadRow(
                                line,
                                "this record was too large to export, so the file does not contain"
                                        + " its data. Remove the line.");
                    default -> parser.skipChildren();
                }
            }
        } catch (IllegalArgumentException _) {
            throw new BadRow(line, "a header, or data of type BINARY, is not valid base64.");
        }
        return new InputRecord(line, new NewRecord(timestampMs, key, value, headers), true, partition, offset, false);
    }

    /** Only --keep-partitions needs this field, so another value makes no bad row. */
    private static OptionalInt partition(JsonParser parser) throws IOException {
        parser.skipChildren();
        boolean isInt =
                parser.hasToken(JsonToken.VALUE_NUMBER_INT) && parser.getNumberType() == JsonParser.NumberType.INT;
        return isInt && parser.getIntValue() >= 0 ? OptionalInt.of(parser.getIntValue()) : OptionalInt.empty();
    }

    private static OptionalLong offset(JsonParser parser) throws IOException {
        parser.skipChildren();
        boolean isLong = parser.hasToken(JsonToken.VALUE_NUMBER_INT)
                && parser.getNumberType() != JsonParser.NumberType.BIG_INTEGER;
        return isLong ? OptionalLong.of(parser.getLongValue()) : OptionalLong.empty();
    }

    private static Optional<Bytes> payload(String json, JsonParser parser) throws IOException {
        if (!parser.isExpectedStartObjectToken()) {
            return Optional.empty();
        }
        String type = "";
        Optional<String> text = Optional.empty();
        String source = "";
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            JsonToken token = parser.nextToken();
            if (parser.currentName().equals("data") && token != JsonToken.VALUE_NULL) {
                text = Optional.of(parser.getText());
                source = source(json, parser);
            } else if (parser.currentName().equals("type")) {
                type = parser.getText();
            }
            parser.skipChildren();
        }
        return switch (type) {
            case "BINARY" -> text.map(ExportedRecord::base64);
            case "STRING" -> text.map(Bytes::utf8);
            default -> text.isEmpty() ? Optional.empty() : Optional.of(Bytes.utf8(source));
        };
    }

    private static Optional<SchemaStep.Decoded> decoded(String json, JsonParser parser) throws IOException {
        if (!parser.isExpectedStartObjectToken()) {
            parser.skipChildren();
            return Optional.empty();
        }
        Optional<Bytes> data = Optional.empty();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            parser.nextToken();
            if (parser.currentName().equals("data")) {
                data = Optional.of(Bytes.utf8(source(json, parser)));
            }
            parser.skipChildren();
        }
        return Optional.of(new SchemaStep.Decoded(data));
    }

    /** Returns the present value as it is written, and moves to its end. */
    private static String source(String json, JsonParser parser) throws IOException {
        int start = (int) parser.currentTokenLocation().getCharOffset();
        parser.finishToken();
        return json.substring(
                start, (int) parser.skipChildren().currentLocation().getCharOffset());
    }

    private static void addHeaders(JsonParser parser, List<RecordHeader> headers) throws IOException {
        if (!parser.getParsingContext().inArray()) {
            return;
        }
        while (parser.nextToken() == JsonToken.START_OBJECT) {
            headers.add(header(parser));
        }
    }

    private static RecordHeader header(JsonParser parser) throws IOException {
        Map<String, String> fields = new HashMap<>();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            if (parser.nextToken() == JsonToken.VALUE_STRING) {
                fields.put(parser.currentName(), parser.getText());
            }
            parser.skipChildren();
        }
        Optional<Bytes> value = Optional.ofNullable(fields.get("value"))
                .map(ExportedRecord::base64)
                .or(() -> Optional.ofNullable(fields.get("text")).map(Bytes::utf8));
        return new RecordHeader(fields.getOrDefault("name", ""), value);
    }

    private static Bytes base64(String text) {
        return Bytes.wrap(Base64.getDecoder().decode(text));
    }
}
